"""Tests of the Python package together with the package and the server of 0.2.0, built from the history.

    /usr/bin/python3 test_python_released.py SERVER_PROGRAM [TEST]...
"""
import os
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True

from serving import Server, run, same, tests_of, until
from test_python import dmonitor

RELEASE = "4650036"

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
    old = subprocess.Popen([sys.executable, "-c", code], env={**os.environ, "PYTHONPATH": f"{released}/build/python"})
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
    server = Server(f"{released}/build/monitor_server")
    try:
        cooperate(server)
    finally:
        same(server.end(), [])


if __name__ == "__main__":
    archive = subprocess.run(["git", "archive", RELEASE, "Makefile", "monitor", "buffer"], capture_output=True)
    if archive.returncode != 0:
        print(f"skipped: the history does not have commit {RELEASE}\n0 passed, 0 failed, 1 skipped")
        sys.exit(0)
    directory = tempfile.TemporaryDirectory()
    released = directory.name
    subprocess.run(["tar", "x", "-C", released], input=archive.stdout, check=True)
    subprocess.run(["make", "-s", "-C", released, "B=build", "CFLAGS=-O0 -w", "build/python", "build/monitor_server"], check=True)
    run(tests_of(sys.modules[__name__]))
