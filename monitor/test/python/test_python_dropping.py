"""Dropping idle objects does not wait for a silent server. The lease is so long that such a wait would fail the test."""
import os
import signal
import subprocess
import sys

sys.dont_write_bytecode = True

from runner import BUILD, main, same, until
from serving import ends_the_server, options, status, with_server

PROGRAM = """
import asyncio, gc, os, sys, threading, dmonitor
from dmonitor import aio

def used(name):
    locks = [getattr(dmonitor, kind)(name=name and kind) for kind in ("Lock", "Condition", "Semaphore", "BoundedSemaphore")]
    locks += dmonitor.DistributedMonitor("m"), dmonitor.ReadWriteLock().read()
    for lock in locks:
        with lock:
            pass
    event, barrier, queues = dmonitor.Event(), dmonitor.Barrier(1), [dmonitor.WorkQueue(name=name) for _ in range(20)]
    event.set(), barrier.wait(), dmonitor.Queue().put(1), [queue.put(1) for queue in queues]
    return [locks, event, barrier, queues, asyncio.run(used_by_a_task(name))]

async def used_by_a_task(name):
    async with (lock := aio.Lock()), (permits := aio.Semaphore()):
        await (queue := aio.WorkQueue(name=name)).put(1)
    return lock, permits, queue

async def clear(objects):
    objects.clear()

plain, cycle, in_thread, in_loop, at_exit = used("a"), used(None), [used("b")], used("c"), [used("d"), used(None)]
cycle.append(cycle)
os.kill(int(sys.argv[1]), int(sys.argv[2]))
del plain, cycle
gc.collect()
local = threading.local()
threading.Thread(target=lambda: setattr(local, "objects", in_thread.pop())).start()
asyncio.run(clear(in_loop))
"""


def drop_after(server, signal_number):
    environment = {**os.environ, "DMONITOR_SERVER": server.ipc, "PYTHONPATH": BUILD + "/python"}
    command = sys.executable, "-Bc", PROGRAM, str(server.pid), str(int(signal_number))
    result = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=30)
    same((result.returncode, result.stderr), (0, ""))


@options("--lease-ms", "60000")
def test_a_frozen_server(server):
    try:
        drop_after(server, signal.SIGSTOP)
    finally:
        os.kill(server.pid, signal.SIGCONT)


@ends_the_server
@options("--lease-ms", "60000", "--journal", "FOLDER/journal", "--sync", "process")
def test_a_server_that_is_down(server):
    drop_after(server, signal.SIGTERM)


@options("--lease-ms", "60000")
def test_a_running_server_keeps_nothing(server):
    drop_after(server, 0)
    until(lambda: (status(server)["sessions"], status(server)["monitors"]) == (0, 0), "the sessions and unnamed objects are gone")


if __name__ == "__main__":
    main(with_server)
