"""Tests of the Python package under gevent and gunicorn."""
import http.client
import importlib.util
import os
import pathlib
import socket
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

sys.dont_write_bytecode = True

from runner import Skip, main, same
from serving import status, with_server
from test_python import PACKAGE, dmonitor

PATCH, IMPORT = "from gevent import monkey; monkey.patch_all()\n", "from dmonitor import *\n"
HELPERS = """
import gevent, os, random, signal, time
def together(*functions):
    return [greenlet.get() for greenlet in list(map(gevent.spawn, functions))]
inside = []
def exclusive(lock):
    with lock:
        assert not inside
        try:
            inside.append(1)
            gevent.sleep(0)
        finally:
            inside.pop()
LOCKS = Lock(), RLock(), Condition(), Semaphore(), BoundedSemaphore(), DistributedMonitor("door")
"""


def environment(server):
    return {**os.environ, "PYTHONPATH": PACKAGE, "PYTHONDONTWRITEBYTECODE": "1", "DMONITOR_SERVER": server.ipc}


def succeeds(server, code, setup=PATCH + IMPORT):
    done = subprocess.run([sys.executable, "-c", setup + HELPERS + code], env=environment(server), stderr=subprocess.PIPE)
    same(done.returncode or len(done.stderr), 0, setup + done.stderr.decode())


def test_greenlets_wait_for_each_other_however_gevent_was_set_up(server):
    code = """
for lock in *LOCKS, ReadWriteLock().write():
    together(*[lambda: exclusive(lock)] * 20)
for queue in Queue(1), WorkQueue(1):
    assert together(*[queue.get] * 20, *[lambda: queue.put(1)] * 20) == [1] * 20 + [None] * 20
event, condition, barrier = Event(), Condition(), Barrier(20, lambda: gevent.sleep(0.01))
assert sorted(together(*[barrier.wait] * 20)) == list(range(20))
def wait():
    with condition:
        event.set()
        return condition.wait()
def notify():
    with event.wait() and condition:
        condition.notify()
assert together(notify, wait) == [None, True]
event.clear()
signal.signal(signal.SIGALRM, lambda *_: event.set())
signal.setitimer(signal.ITIMER_REAL, 0.05)
assert event.wait()
"""
    for setup in PATCH + IMPORT, IMPORT + "Lock().acquire()\n" + PATCH, IMPORT:
        succeeds(server, code, setup)


def test_a_thousand_greenlets_share_connections(server):
    succeeds(server, "for lock in Lock(), BoundedSemaphore():\n    together(*[lambda: exclusive(lock)] * 1000)")
    assert status(server)["received"]["HELLO"] < 100


def test_killed_greenlets_hold_nothing_and_lose_nothing(server):
    succeeds(server, """
def repeat(work):
    while True:
        work()
def kill_often(work, results):
    kills, deadline = 0, time.monotonic() + 30
    while kills < 60 or not results:  # on a busy machine, the first kills may all precede a result
        assert time.monotonic() < deadline, "no call was completed"
        kills += 1
        greenlets = [gevent.spawn(repeat, work) for _ in range(3)]
        gevent.sleep(random.uniform(0, 0.003))
        gevent.killall(greenlets)
        assert all(isinstance(greenlet.value, gevent.GreenletExit) for greenlet in greenlets)
for lock in LOCKS:
    kill_often(lambda: (exclusive(lock), completed.append(1)), completed := [])
    exclusive(lock)
def reserve():
    with queue.reserve() as item:
        received.append(item)
def get():
    received.append(queue.get())
for queue, work in (Queue(), get), (WorkQueue(), get), (WorkQueue(), reserve):
    received = []
    for number in range(1000):
        queue.put(number)
    kill_often(work, received)
    assert sorted(received + [queue.get() for _ in range(queue.qsize())]) == list(range(1000))
    with gevent.Timeout(0.01, False):
        raise AssertionError(work())
""")
    same(status(server)["monitors"], 0)


def test_an_item_that_signals_its_worker_fails(server):
    succeeds(server, """
class Kills:
    def __reduce__(self):
        return os.kill, (os.getpid(), signal.SIGINT)
signal.signal(signal.SIGINT, signal.default_int_handler)
gevent.sleep(0)
queue = WorkQueue(max_deliveries=1, serializer=__import__("pickle"))
for take in queue.reserve().__enter__, lambda: queue.get_many(9):
    queue.put_many([Kills(), "good"])
    try:
        raise AssertionError(take())
    except KeyboardInterrupt:
        assert queue.qsize() == 1 and queue.get() == "good"
""")


def test_greenlets_share_a_failed_attempt_to_connect(server):
    succeeds(server, f"""
def fails():
    try:
        Lock("m", "ipc://{server.folder}/absent", on_lost=gevent.getcurrent().kill).acquire()
    except NoServer:
        return True
assert all(together(*[fails] * 200))
""")


APPLICATION = """
import pathlib, time
from dmonitor import BoundedSemaphore, Lock, WorkQueue
permits, jobs, counter = BoundedSemaphore(3, name="permits"), WorkQueue(name="jobs"), pathlib.Path("counter")
with Lock(counter):  # with --preload, the workers inherit connections
    jobs.qsize()
def application(environment, respond):
    with permits, Lock(counter, timeout=30):
        number = int(counter.read_text())
        time.sleep(0.001)
        counter.write_text(str(number + 1))
    jobs.put(number)
    respond("200 OK", [])
    return []
"""


def test_gunicorn_with_each_kind_of_worker(server):
    def request(_):
        connection = http.client.HTTPConnection(*listener.getsockname())
        connection.request("GET", "/", headers={"Connection": "close"})
        return connection.getresponse().status

    folder = pathlib.Path(server.folder)
    (folder / "site_.py").write_text(APPLICATION)
    for worker in "sync", "gthread --threads 4", "gevent":
        for preload in "", "--preload":
            (folder / "counter").write_text("0")
            listener = socket.create_server(("127.0.0.1", 0))
            words = f"-m gunicorn -w 2 -k {worker} {preload} -b fd://{listener.fileno()} --graceful-timeout 3 site_".split()
            with subprocess.Popen([sys.executable, *words], cwd=folder, env=environment(server), text=True,
                                  pass_fds=[listener.fileno()], stderr=subprocess.PIPE) as gunicorn:
                try:
                    statuses = set(ThreadPoolExecutor(12).map(request, range(60)))
                finally:
                    gunicorn.terminate()
                log = gunicorn.communicate()[1]
            numbers = dmonitor.WorkQueue(name="jobs", server=server.ipc).get_many(99, block=False)
            same((statuses, sorted(numbers), "Traceback" in log), ({200}, list(range(60)), False), log)


def need_gevent():
    if not all(map(importlib.util.find_spec, ["gevent", "gunicorn"])):
        raise Skip("python3-gevent or gunicorn is not installed")


if __name__ == "__main__":
    main(with_server, setup=need_gevent)
