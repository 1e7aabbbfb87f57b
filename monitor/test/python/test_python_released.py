"""Tests of the Python package together with the package and the server of 0.2.0, built from the history."""
import os
import subprocess
import sys

sys.dont_write_bytecode = True

from runner import SCRATCH, Skip, main, same, until
from serving import Server, with_server
from test_python import dmonitor

RELEASE = "4650036"
RELEASED = SCRATCH + "/released"

# Both versions run this at the same time, on objects that the other version has pickled.
WORK = """
from dmonitor import *
def objects():
    return Lock(), Condition(), Semaphore(), BoundedSemaphore(), Barrier(2), Event(), Queue(2)
def work(first, marker, *shared):
    import os
    *locks, barrier, event, queue = shared
    for lock in locks:
        barrier.wait()
        for _ in range(100):
            with lock:
                os.mkdir(marker)
                event.is_set()
                os.rmdir(marker)
    for number in range(100):
        assert not queue.put(number) if first else queue.get() == number and not queue.task_done()
    queue.join()
    event.set() if first else event.wait()
"""


def cooperate(server):
    os.environ["DMONITOR_SERVER"] = server.ipc
    marker, ours = server.folder + "/inside", {}
    exec(WORK, ours)
    code = f"""{WORK}
Queue(name="old").put(made := objects())
work(True, {marker!r}, *made)
work(False, {marker!r}, *Queue(name="new").get())
Lock("held").acquire()
Event("done").wait()
"""
    old = subprocess.Popen([sys.executable, "-c", code], env={**os.environ, "PYTHONPATH": f"{RELEASED}/build/python"})
    ours["work"](False, marker, *dmonitor.Queue(name="old").get())
    dmonitor.Queue(name="new").put(made := ours["objects"]())
    ours["work"](True, marker, *made)
    until(dmonitor.Lock("held").locked, "the old program holds the lock")
    with dmonitor.Lock("any text"):
        dmonitor.Event("done").set()
    same((old.wait(), dmonitor.Event("done").is_set()), (0, True))


def test_old_and_new_programs_share_objects(server):
    cooperate(server)


def test_they_also_do_on_an_old_server(_):
    server = Server(f"{RELEASED}/build/monitor_server")
    try:
        cooperate(server)
    finally:
        same(server.end(), [])


def build_release():
    archive = subprocess.run(["git", "archive", RELEASE, "Makefile", "monitor", "buffer"], capture_output=True)
    if archive.returncode != 0:
        raise Skip(f"the history does not have commit {RELEASE}")
    os.mkdir(RELEASED)
    subprocess.run(["tar", "x", "-C", RELEASED], input=archive.stdout, check=True)
    subprocess.run(["make", "-s", "-C", RELEASED, "B=build", "CFLAGS=-O0 -w", "build/python", "build/monitor_server"], check=True)


if __name__ == "__main__":
    main(with_server, setup=build_release)
