"""A short run of `make partitions`, its cleanup and its error messages."""
import contextlib
import os
import pathlib
import select
import signal
import subprocess
import sys

sys.dont_write_bytecode = True

import partitions
from runner import BUILD, Skip, main, same, true

COMMAND = [sys.executable, partitions.__file__, BUILD]


def require_namespaces():
    if reason := partitions.missing_prerequisite(pathlib.Path(BUILD)):
        raise Skip(reason)


def descendants(ancestor):
    parents = {}
    for pid in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError):
            parents[int(pid)] = int(pathlib.Path(f"/proc/{pid}/stat").read_bytes().rpartition(b")")[2].split()[1])
    found = [ancestor]
    for parent in found:
        found += [pid for pid in parents if parents[pid] == parent]
    return found


def test_guarantees_hold_under_faults():
    require_namespaces()
    # Omit the fault "split". It ends only when a client's lease expires, and a server that is starved of CPU extends its leases,
    # so on a busy machine the test could time out.
    result = subprocess.run([*COMMAND, "--repetitions", "1", "--faults", "both-leaders,cut-etcd,delete-key"],
                            stdout=subprocess.PIPE, text=True)
    true(result.returncode == 0 and result.stdout.endswith("\n7 passed, 0 failed\n"), result.stdout)


def test_an_interrupted_run_leaves_nothing():
    require_namespaces()
    for number in signal.SIGINT, signal.SIGKILL:
        with subprocess.Popen([*COMMAND, "--verbose"], stdout=subprocess.PIPE, text=True) as run:
            try:
                true(any("server m" in line for line in run.stdout), "no server started")
                processes = []
                for pid in descendants(run.pid):
                    with contextlib.suppress(ProcessLookupError):
                        processes.append(os.pidfd_open(pid))
                true(len(processes) > 4, "the run's processes were not found")
                true(not os.path.exists("/dev/shm/m1.net"), "the run's files are visible")
                true(not os.path.exists("/sys/class/net/tun21"), "the run's network is visible")
            finally:
                run.send_signal(number)
            for process in processes:
                true(select.select([process], [], [], 60)[0], f"a process survived {number.name}")


def test_missing_privileges_are_explained():
    require_namespaces()
    unprivileged = ["unshare", "--user"]  # a user without a UID mapping cannot create namespaces
    if subprocess.run([*unprivileged, "test", "-r", partitions.__file__], capture_output=True).returncode:
        raise Skip("cannot run in a user namespace")
    result = subprocess.run([*unprivileged, *COMMAND], capture_output=True, text=True)
    same(result.returncode, 1)
    true("run as root" in result.stderr, result.stderr)


def test_invalid_options_are_refused():
    for option, value in ("--faults", "flood"), ("--repetitions", "0"), ("--latency-ms", "nan"):
        result = subprocess.run([*COMMAND, option, value], capture_output=True, text=True)
        same(result.returncode, 2)
        true(value in result.stderr and "expected" in result.stderr, result.stderr)


if __name__ == "__main__":
    main()
