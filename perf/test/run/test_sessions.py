"""Every server that the harness starts has its own session, and exits with the harness."""
import contextlib
import functools
import os
import pathlib
import shutil
import signal
import subprocess

from checking import PROGRAM, folder, in_folder
from runner import living_processes, main, process_state, same, true, until
from stored_runs import read

SERVERS = {"monitor": "monitor_server", "zeromq": "echo_server", "redis": "redis-server"}


def descendants(pid):
    with contextlib.suppress(OSError):
        for child in pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text().split():
            yield int(child)
            yield from descendants(child)


def find(harness, name):
    for pid in descendants(harness.pid):
        with contextlib.suppress(OSError):
            command, words = (pathlib.Path(f"/proc/{pid}", file).read_text() for file in ("comm", "cmdline"))
            if command.strip() == name and words and "--version" not in words:
                return pid
    return None


@contextlib.contextmanager
def running(engine, keys="duration = 60 s\nwarmup_time = 1 s"):
    """Start the harness in a new process group. Yield its Popen object and the process ID of its server."""
    path = pathlib.Path(folder, "sessions.ini")
    path.write_text(f"[scenario a]\nengine = {engine}\nrepetitions = 1\nproduce_time = 10 ms\n{keys}\n")
    with subprocess.Popen([PROGRAM, "run", path, "-o", folder, "--no-plots"], stdout=subprocess.DEVNULL,
                          stderr=subprocess.DEVNULL, preexec_fn=os.setpgrp) as harness:
        try:
            until(lambda: find(harness, SERVERS[engine]), "the server starts")
            yield harness, find(harness, SERVERS[engine])
        finally:
            harness.kill()


def server_exits(engine, number):
    """Send signal `number` to the harness's process group, as a terminal would. The server is outside that group, but must exit
    too."""
    with running(engine) as (harness, server):
        same(os.getsid(server), server)
        os.killpg(harness.pid, number)
        until(lambda: all(pid != server for pid, _, _ in living_processes()), "the server exits")


def test_a_run_continues_after_ctrl_z_and_is_repeated():
    with running("monitor", "items = 50") as (harness, server):
        os.killpg(harness.pid, signal.SIGTSTP)
        until(lambda: process_state(harness.pid) == "T", "the harness stops")
        true(process_state(server) in ("R", "S", "D"), "the server keeps running")
        os.killpg(harness.pid, signal.SIGCONT)
        same(harness.wait(), 0)
    same([(row["status"], "suspended" in row["quality_codes"]) for row in read("latest")], [("interrupted", True), ("ok", False)])


if __name__ == "__main__":
    main(in_folder, {f"{engine}_server_exits_after_{number.name.lower()}": functools.partial(server_exits, engine, number)
                     for engine in SERVERS if engine != "redis" or shutil.which("redis-server")
                     for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP, signal.SIGKILL)})
