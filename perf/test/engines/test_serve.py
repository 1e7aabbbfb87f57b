"""serve.py, with a user's launch(): it restarts the server, explains failures, and leaves no process behind.

The runner fails a case that leaves a temporary file."""
import contextlib
import functools
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import textwrap

from checking import folder, in_folder
from runner import ROOT, main, same, true, until

# The server ignores SIGTERM, starts a daemon, and appends both process IDs to a file in its directory.
SERVER = """\
command = "trap '' TERM; (setsid sleep 1000 & echo $! >>pids); echo $$ >>pids; echo ready; exec sleep 1000"
size = os.path.getsize(log.name)
print("noise")
server = subprocess.Popen(["sh", "-c", command], cwd=place.folder, stdout=log)
return server, f"tcp://{place.host}:{place.port}", lambda: os.path.getsize(log.name) > size
"""
SLEEPER = 'subprocess.Popen(["sleep", "1000"])'


@contextlib.contextmanager
def script(body):
    """Start a server script whose launch() function has the given body, beginning on line 3 of engine.py."""
    pathlib.Path(folder, "engine.py").write_text("import os, subprocess, time, serve\ndef launch(place, log):\n" +
                                                 textwrap.indent(body, "    ") + "\nserve.STOP_S = 0.1\nserve.run(launch)\n")
    shutil.rmtree(f"{folder}/run", ignore_errors=True)
    with subprocess.Popen([sys.executable, "-B", f"{folder}/engine.py", "--file", "ignored", "--folder", folder],
                          stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True,
                          env={**os.environ, "PYTHONPATH": f"{ROOT}/perf/engines/servers"}) as process:
        try:
            yield process
        finally:
            process.terminate()


def pids():
    return [int(pid) for file in pathlib.Path(folder).glob("run/pids") for pid in file.read_text().split()]


def exist(processes):
    return [os.path.exists(f"/proc/{pid}") for pid in processes]


def test_a_restart_kills_the_whole_tree_and_keeps_the_directory_and_port():
    with script(SERVER) as process:
        first = process.stdout.readline()
        true(first.startswith("listening tcp://127.0.0.1:"), first)
        process.send_signal(signal.SIGUSR1)
        same(process.stdout.readline(), first)
        started = pids()
        same(exist(started), [False, False, True, True])
    same((process.returncode, exist(started)), (0, [False] * 4))


def test_the_server_inherits_no_blocked_signal():
    with script(f'server = {SLEEPER}\nreturn server, f"tcp://host:{{server.pid}}", lambda: True') as process:
        pid = int(process.stdout.readline().rpartition(":")[2])
        true("SigBlk:\t0000000000000000" in pathlib.Path(f"/proc/{pid}/status").read_text(), "signals are blocked")


def test_sigterm_ends_a_launch_that_hangs():
    with script(SERVER.replace("return", "time.sleep(1000)\nreturn")) as process:
        until(lambda: len(pids()) == 2, "the server has started")
        started = pids()
    same((process.returncode, exist(started)), (0, [False] * 2))


def test_a_server_that_dies_is_reported():
    with script(SERVER) as process:
        process.stdout.readline()
        os.kill(pids()[1], signal.SIGKILL)
        same(process.stdout.readline(),
             f"failed {folder}/engine.py:2: the server was killed by signal 9 during the run; last line of the log: ready\n")
        same(process.wait(), 1)


def test_a_restart_must_keep_the_endpoint():
    with script(f'server = {SLEEPER}\nreturn server, f"tcp://host:{{server.pid}}", lambda: True') as process:
        process.stdout.readline()
        process.send_signal(signal.SIGUSR1)
        true("another endpoint after a restart" in process.stdout.readline(), "the new endpoint was accepted")


def reports(body, expected):
    with script(body) as process:
        line = process.stdout.readline().replace(folder + "/", "")
        true(line.startswith(expected), line)


FAILURES = {
    "an_exception_in_launch": (f"{SLEEPER}\nlog.write(b'one\\ntwo\\n')\nint('x')", "failed engine.py:5: ValueError: invalid "
                               "literal for int() with base 10: 'x'; last line of the log: two\n"),
    "an_exception_in_ready": (f"\nreturn {SLEEPER}, 'tcp://host:1', lambda: 1 / 0", "failed engine.py:4: ZeroDivisionError"),
    "a_wrong_result": (f"return {SLEEPER}", "failed engine.py:2: launch() must return (Popen, endpoint string, ready function)"),
    "a_wrong_endpoint": (f"return {SLEEPER}, 'host', lambda: True", "failed engine.py:2: launch() returned the endpoint 'host'"),
    "an_early_exit": ("return subprocess.Popen('echo no disk; exit 3', shell=True, stdout=log), '', lambda: False",
                      "failed engine.py:2: the server exited with status 3 before it was ready; last line of the log: no disk"),
    "a_missing_program": ("subprocess.Popen(['/nowhere/server'])", "absent /nowhere/server is not installed\n"),
    "a_missing_file": ("open('/nowhere/settings')", "failed engine.py:3: FileNotFoundError"),
    "a_missing_directory": ("subprocess.Popen(['true'], cwd='/nowhere')", "failed engine.py:3: FileNotFoundError"),
}

if __name__ == "__main__":
    main(in_folder, {f"{name}_is_reported": functools.partial(reports, *case) for name, case in FAILURES.items()})
