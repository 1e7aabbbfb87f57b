"""Tests of the Python package together with the packages and servers of 0.2.0, 0.3.0 and 0.6.0, built from the git history."""
import errno
import os
import signal
import subprocess
import sys
import threading
from concurrent.futures import ThreadPoolExecutor

sys.dont_write_bytecode = True

from relay import Relay
from runner import SCRATCH, Skip, main, same, until
from serving import Kept, Server, has, queue_status, with_server
from test_python import dmonitor

RELEASED, WITH_QUEUES, PREVIOUS = SCRATCH + "/0.2.0", SCRATCH + "/0.3.0", SCRATCH + "/0.6.0"
COMMITS = {RELEASED: "4650036", WITH_QUEUES: "5edce7a", PREVIOUS: "07000b7"}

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


def cooperate(server, release):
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
    old = subprocess.Popen([sys.executable, "-c", code], env={**os.environ, "PYTHONPATH": f"{release}/build/python"})
    ours["work"](False, marker, *dmonitor.Queue(name="old").get())
    dmonitor.Queue(name="new").put(made := ours["objects"]())
    ours["work"](True, marker, *made)
    until(dmonitor.Lock("held").locked, "the old program holds the lock")
    with dmonitor.Lock("any text"):
        dmonitor.Event("done").set()
    same((old.wait(), dmonitor.Event("done").is_set()), (0, True))


def cooperate_on_the_server_of(release):
    server = Server(f"{release}/build/monitor_server")
    try:
        cooperate(server, release)
    finally:
        same(server.end(), [])


def test_old_and_new_programs_share_objects(server):
    cooperate(server, RELEASED)


def test_they_also_do_on_an_old_server(_):
    cooperate_on_the_server_of(RELEASED)


def test_programs_of_the_previous_release_share_objects_with_new_ones(server):
    cooperate(server, PREVIOUS)


def test_they_also_do_on_the_previous_server(_):
    cooperate_on_the_server_of(PREVIOUS)


def test_an_old_consumer_receives_delayed_and_retried_items(server):
    jobs = dmonitor.WorkQueue(name="q", server=server.ipc, retry_delay=0.01, max_bytes=1000)
    jobs.put("job", delay=0.01)
    code = f"""import dmonitor
jobs = dmonitor.WorkQueue(name="q", server={server.ipc!r})
with (first := jobs.reserve()):
    first.release()
with (second := jobs.reserve()) as job:
    print(job, second.deliveries, second.id == first.id)
"""
    same(subprocess.check_output([sys.executable, "-c", code], env={"PYTHONPATH": f"{WITH_QUEUES}/build/python"}), b"job 2 True\n")


def roll_back(kept, how=signal.SIGTERM):
    kept.kill(how)
    command = [f"{WITH_QUEUES}/build/monitor_server", *kept.command()[1:]]
    kept.command = lambda: command


def test_old_servers_refuse_a_journal_whose_log_is_in_use(_):
    with Kept() as kept:
        dmonitor.Lock("door", kept.ipc).acquire()
        roll_back(kept, signal.SIGKILL)
        kept.refused("format version 101")
        kept.command()[0] = f"{RELEASED}/build/monitor_server"
        kept.refused("101")


def test_an_old_server_refuses_a_journal_with_a_delay(_):
    with Kept() as kept:
        dmonitor.WorkQueue(name="q", server=kept.ipc).put("job", delay=1)
        roll_back(kept)
        kept.refused("format version 3")


def test_an_old_server_never_ignores_a_delay_even_after_a_rollback(_):
    def drop_the_first_delay(data):
        if b"delay_ms\":3" not in data or sent.is_set():
            return data
        relay.silent = True
        sent.set()
        return b""

    sent = threading.Event()
    with Kept("--bind", "tcp://127.0.0.1:*") as kept, ThreadPoolExecutor() as pool:
        relay = Relay(kept.process.stdout.readline().split()[1], requests=drop_the_first_delay)
        jobs = dmonitor.WorkQueue(name="q", server=relay.endpoint, retry_delay=0)
        jobs.put("first")
        in_flight = pool.submit(jobs.put, "delayed", delay=3600)
        assert sent.wait(30)
        relay.stop()
        roll_back(kept)
        kept.start()
        relay.target, relay.silent = int(kept.process.stdout.readline().rsplit(":")[-1]), False
        relay.start()
        assert isinstance(in_flight.exception(30), dmonitor.Error)
        same(pool.submit(jobs.put, "delayed", delay=3600).exception(30).errno, errno.ENOTSUP)
        has(queue_status(kept, "q"), ready=1)


def build_releases():
    for folder, commit in COMMITS.items():
        included = [".ci", "perf/bench/benchmarks.mk"] if folder == PREVIOUS else []  # by its Makefile
        archive = subprocess.run(["git", "archive", commit, "Makefile", "monitor", "buffer", *included], capture_output=True)
        if archive.returncode != 0:
            raise Skip(f"the history does not have commit {commit}")
        os.mkdir(folder)
        subprocess.run(["tar", "x", "-C", folder], input=archive.stdout, check=True)
        subprocess.run(["make", "-s", "-C", folder, "B=build", "CFLAGS=-O0 -w", "build/python", "build/monitor_server"], check=True)


if __name__ == "__main__":
    main(with_server, setup=build_releases)
