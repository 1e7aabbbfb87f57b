"""The runner of all Python tests, and the assertions that they share.

    /usr/bin/python3 FILE BUILD/monitor_server [CASE... | --list]

Run it from the top of the tree, with */test/support and perf/bench in PYTHONPATH, as .ci/run-tests does. A CASE is the name of
a function without "test_", or a shell pattern. Without a CASE, DMONITOR_TEST_OMIT_SLOW=1 omits the cases that are marked @slow.

Each case runs in its own process, process group and TMPDIR. It fails if it exceeds its time limit, or leaves a process or a
temporary file behind. Importing this module makes the build's package `dmonitor` importable."""
import collections
import contextlib
import ctypes
import fnmatch
import functools
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import traceback

ROOT = pathlib.Path(__file__).resolve().parents[3]
BUILD = os.path.abspath(sys.argv[1] if sys.argv[1:] else "build").removesuffix("/monitor_server")
SCRATCH = os.path.join(tempfile.gettempdir(), "test-" + os.urandom(4).hex())  # exists while main() runs cases
sys.path.insert(0, BUILD + "/python")

# A background job of .ci/jobs.py may get almost no CPU time for an hour. That queue knows when, and stops the job if it hangs.
CASE_SECONDS = 86400 if os.environ.get("DMONITOR_TEST_BACKGROUND") else 300
EXIT_SECONDS = 60  # how long a case's leftover processes get to exit
PASSED, FAILED, SKIPPED = 0, 1, 77
STOP_SIGNALS = {signal.SIGINT, signal.SIGTERM, signal.SIGHUP}
WRAPPED = "DMONITOR_TEST_WRAPPED"
PR_SET_PDEATHSIG, PR_SET_CHILD_SUBREAPER = 1, 36
prctl = ctypes.CDLL(None).prctl


class Skip(Exception):
    """This machine cannot run all of the test case. If it can run some parts, raise Skip after those."""


class Failure(Exception):
    """A failure that is reported without a traceback."""


def slow(test):
    """Mark a case that takes too long for `make check`. The other configurations of its file still run it."""
    test.is_slow = True
    return test


def same(got, expected, about=""):
    if got != expected:
        raise AssertionError(f"{about}\n      got      {got!r}\n      expected {expected!r}")


def true(condition, what):
    if not condition:
        raise AssertionError(what)


def until(condition, what, seconds=15):
    """Wait for a condition and return its value. `what` describes it, as a text or a function that returns one."""
    began = time.monotonic()
    while not (value := condition()):
        waited = time.monotonic() - began
        if waited > seconds:
            raise AssertionError(f"never came true: {what() if callable(what) else what}")
        time.sleep(min(max(waited / 20, 0.002), 0.01))
    return value


def process_fields(pid):
    """The fields of /proc/PID/stat after the name: state, parent, process group, ..."""
    with open(f"/proc/{pid}/stat", "rb") as stat:
        return stat.read().rpartition(b")")[2].decode().split()


def process_state(pid):
    return process_fields(pid)[0]


def living_processes():
    """Yield the ID, the parent and the process group of each process that is not a zombie."""
    for pid in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError, ValueError):
            state, parent, group, *_ = process_fields(pid)
            if state not in "ZX":
                yield int(pid), int(parent), int(group)


def die_with_parent(number=signal.SIGKILL):
    prctl(PR_SET_PDEATHSIG, number)


def rerun_under(*wrapper):
    """For a `setup` function: run the cases under a command such as unshare. Returns only in the wrapped process."""
    if WRAPPED in os.environ:
        return
    with subprocess.Popen([*wrapper, sys.executable, *sys.argv], env={**os.environ, WRAPPED: "1", "TMPDIR": SCRATCH},
                          preexec_fn=die_with_parent) as process:
        try:
            sys.exit(process.wait())
        finally:
            process.kill()


def fork(function):
    """Call `function` in a new process and process group, and return the process ID. The function's result is the exit status."""
    if pid := os.fork():
        return pid
    status = FAILED
    try:
        os.setpgid(0, 0)
        status = function()
        sys.stdout.flush()
    except Exception:
        traceback.print_exc()
    finally:
        os._exit(status)


def exits(which, seconds):
    """Reap the child `which`, or all children if it is -1, and yield each ID and status. SIGCHLD must be blocked."""
    deadline = time.monotonic() + seconds
    with contextlib.suppress(ChildProcessError):
        while True:
            pid, status = os.waitpid(which, os.WNOHANG)
            if pid:
                yield pid, os.waitstatus_to_exitcode(status)
            elif not signal.sigtimedwait({signal.SIGCHLD}, max(deadline - time.monotonic(), 0)):
                raise TimeoutError


def outcome(function):
    """Call a function. Returns PASSED, FAILED or SKIPPED, and the details."""
    try:
        function()
        return PASSED, ""
    except Skip as reason:
        return SKIPPED, str(reason)
    except Failure as failure:
        return FAILED, str(failure)
    except BaseException:
        return FAILED, traceback.format_exc()[-8000:].strip()


def in_child(function, seconds, reap_orphans=False):
    """Call a function in a new process, and pass on its Skip or failure. Returns the ID of its process group."""
    def call():
        signal.pthread_sigmask(signal.SIG_SETMASK, [])
        for number in STOP_SIGNALS:
            signal.signal(number, signal.default_int_handler if number == signal.SIGINT else signal.SIG_DFL)
        status, details = outcome(function)
        if status != PASSED:
            os.write(report.fileno(), details.encode(errors="replace"))
        return status

    signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGCHLD})
    with tempfile.TemporaryFile("w+", errors="replace") as report:
        child = fork(call)
        try:
            status = next(status for pid, status in exits(-1 if reap_orphans else child, seconds) if pid == child)
        except TimeoutError:
            os.killpg(child, signal.SIGKILL)
            raise Failure(f"not done after {seconds} s") from None
        report.seek(0)
        if status != PASSED:
            raise (Skip if status == SKIPPED else Failure)(report.read() or f"the case ended with status {status}")
    return child


def kill_descendants():
    """Kill children until none is left. The caller is a subreaper, so it inherits and kills their descendants too."""
    with contextlib.suppress(ChildProcessError):
        while True:
            if os.waitpid(-1, os.WNOHANG)[0] == 0:
                for pid, parent, _ in living_processes():
                    if parent == os.getpid():
                        os.kill(pid, signal.SIGKILL)
                time.sleep(0.002)


def run_guarded(case, directory):
    in_child(case, CASE_SECONDS, reap_orphans=True)
    try:
        list(exits(-1, EXIT_SECONDS))
    except TimeoutError:
        raise Failure("the case left processes behind") from None
    if left := os.listdir(directory):
        raise Failure(f"the case left temporary files behind: {left}")


def report(name, status, details, seconds=0):
    indented = details.replace("\n", "\n    ")
    sys.stdout.write({PASSED: f"ok   {name} ({seconds:.2f} s)\n", FAILED: f"FAIL {name}\n    {indented}\n",
                      SKIPPED: f"skipped: {name}: {' '.join(details.split())}\n"}[status])
    sys.stdout.flush()
    return status


def supervise(name, case):
    """Run and report one case. This process adopts the case's orphans, and cleans up even if the runner is killed."""
    def abort(*_):
        kill_descendants()
        shutil.rmtree(SCRATCH, ignore_errors=True)
        os._exit(FAILED)

    began = time.monotonic()
    for number in STOP_SIGNALS:
        signal.signal(number, abort)
    die_with_parent(signal.SIGTERM)
    prctl(PR_SET_CHILD_SUBREAPER, 1)
    directory = os.environ["TMPDIR"] = tempfile.tempdir = f"{SCRATCH}/{os.getpid()}"
    os.environ["XDG_STATE_HOME"] = f"{directory}/state"  # a default journal that a case forgets is a leftover
    os.environ.pop("STATE_DIRECTORY", None)
    os.mkdir(directory)
    os.chmod(directory, 0o1777)  # some servers run as another user
    status, details = outcome(lambda: run_guarded(case, directory))
    kill_descendants()
    shutil.rmtree(directory, ignore_errors=True)
    return report(name, status, details, time.monotonic() - began)


def run_cases(cases, jobs):
    """Yield the status of each case."""
    waiting, running = list(cases), {}
    try:
        while waiting or running:
            if waiting and len(running) < jobs:
                name = waiting.pop(0)
                print(f"run  {name}", flush=True)
                running[fork(lambda: supervise(name, cases[name]))] = name
                continue
            pid, status = os.wait()
            if name := running.pop(pid, None):
                status = os.waitstatus_to_exitcode(status)
                yield status if status in (PASSED, FAILED, SKIPPED) else report(name, FAILED, f"its supervisor ended with {status}")
    finally:
        for pid in running:
            os.kill(pid, signal.SIGTERM)
            os.waitpid(pid, 0)


def select(names, patterns):
    for pattern in patterns:
        if not fnmatch.filter(names, pattern):
            sys.exit(f"{sys.argv[0]}: no case matches {pattern!r}; its cases are:\n  " + "\n  ".join(names))
    return [name for name in names if not patterns or any(fnmatch.fnmatch(name, pattern) for pattern in patterns)]


def main(fixture=lambda test: test(), cases=(), setup=lambda: None, jobs=1):
    """Run the functions test_* of the main module and the dictionary `cases`, `jobs` at a time, and exit.

    `fixture(test)` calls one test, in the case's process. `setup()` runs once before the first case, may keep files in SCRATCH,
    and may raise Skip for all cases."""
    if not sys.argv[1:] or sys.argv[1].startswith("-"):
        sys.exit(f"usage: {sys.argv[0]} BUILD/monitor_server [CASE... | --list]")
    tests = {name.removeprefix("test_"): test for name, test in vars(sys.modules["__main__"]).items()
             if name.startswith("test_") and callable(test)} | dict(cases)
    if sys.argv[2:] == ["--list"]:
        print(*tests, sep="\n")
        sys.exit()
    if os.environ.pop("DMONITOR_TEST_OMIT_SLOW", "") and not sys.argv[2:]:
        tests = {name: test for name, test in tests.items() if not hasattr(test, "is_slow")}
    selected = {name: functools.partial(fixture, tests[name]) for name in select(tests, sys.argv[2:])}
    for number in STOP_SIGNALS:
        signal.signal(number, lambda number, _: sys.exit(128 + number))
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    os.mkdir(SCRATCH)
    try:
        os.chmod(SCRATCH, 0o755)
        setup()
        with contextlib.closing(run_cases(selected, jobs)) as statuses:
            counts = collections.Counter(statuses)
    except Skip as reason:
        counts = collections.Counter(report(name, SKIPPED, str(reason)) for name in selected)
    finally:
        shutil.rmtree(SCRATCH, ignore_errors=True)
    print(f"{counts[PASSED]} passed, {counts[FAILED]} failed, {counts[SKIPPED]} skipped")
    sys.exit(counts[FAILED] > 0)
