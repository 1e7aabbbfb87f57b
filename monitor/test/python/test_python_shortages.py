"""Tests of the Python package when it runs out of file descriptors or threads, or cannot reach the server."""
import asyncio
import importlib.util
import os
import signal
import sys
from concurrent.futures import ThreadPoolExecutor

sys.dont_write_bytecode = True

from relay import Relay
from runner import Skip, main, process_state, same, until
from serving import Kept, options, status, with_server
from test_python import dmonitor, start, waits
from test_python_primitives import use
from test_python_work_queue import queues, reaches
from dmonitor import aio

# A program that enters `with` blocks, and runs out of threads or descriptors before it leaves them. It keeps no idle worker
# threads or sessions, whose reuse would hide the shortage.
SHORTAGE = """
import asyncio, contextlib, dmonitor, os, resource, sys
from dmonitor import _session, _workers, aio
_workers.IDLE_SECONDS, _session.IDLE_MAX = 0.01, 0

def blocks(module):
    yield from (module.DistributedMonitor("bank").transaction(), module.WorkQueue(name="jobs").reserve())
    if module is dmonitor:
        yield from (RLock("RLock"), ReadWriteLock("rw").write())
    # The last block ends first, before another one has left an idle session.
    yield from (getattr(module, kind)(name=kind) for kind in ("Lock", "Condition", "BoundedSemaphore", "Semaphore"))

def no_thread(*_):
    raise RuntimeError("can't start new thread")

def run_short():
    while _workers._idle:
        pass
    if sys.argv[1] == "threads":
        _workers._start_new_thread = no_thread
    else:
        resource.setrlimit(resource.RLIMIT_NOFILE, (256, 256))
        with contextlib.suppress(OSError):
            while True:
                os.dup(0)

def blocking():
    with contextlib.ExitStack() as stack:
        list(map(stack.enter_context, blocks(dmonitor)))
        run_short()

async def asynchronous():
    async with contextlib.AsyncExitStack() as stack:
        for block in blocks(aio):
            await stack.enter_async_context(block)
        run_short()

WorkQueue(name="jobs").put("job")
"""


def releases_everything(server, code):
    for shortage in "descriptors", "threads":
        with start(server, f"import sys; sys.argv.append({shortage!r})" + SHORTAGE + code + "\nprint('left', flush=True)\ninput()",
                   stdin=-1) as child:
            same(child.stdout.readline(), "left\n", shortage)
            for name in "Lock", "RLock", "Condition", "BoundedSemaphore/0", "bank", "rwlock:rw":
                assert not dmonitor.Lock(name, server.ipc).locked(), (shortage, name)
            same(dmonitor.Semaphore(name="Semaphore", server=server.ipc)._peek("value", 1), 1, shortage)
            assert not any(queue["reserved"] or queue["ready"] for queue in queues(server)), shortage
            child.kill()


def test_threads_release_without_descriptors(server):
    releases_everything(server, "blocking()")


def test_tasks_release_without_descriptors_or_threads(server):
    releases_everything(server, "asyncio.run(asynchronous())")


def test_greenlets_release_without_descriptors_or_threads(server):
    if not importlib.util.find_spec("gevent"):
        raise Skip("gevent is not installed")
    releases_everything(server, "import gevent\ngevent.spawn(blocking).get()")


def reserve(jobs, **how):
    with jobs.reserve(**how):
        pass


def outcome(call):
    try:
        return call()
    except Exception as error:
        return type(error)


def open_sessions(count):
    """Fill the session pool from `count` concurrent threads, so that later calls need not connect."""
    barrier = dmonitor.Barrier(count)
    with ThreadPoolExecutor(count) as pool:
        list(pool.map(lambda _: barrier.wait(), range(count)))


def stop(pid):
    os.kill(pid, signal.SIGSTOP)
    until(lambda: process_state(pid) == "T", "the server has stopped")


def test_an_outage_is_neither_empty_nor_full(_):
    async def crowd():
        return await asyncio.gather(*(tasks.get_nowait() for _ in range(100)), *(tasks.put(0, timeout=0.01) for _ in range(100)),
                                    return_exceptions=True)

    with Kept() as server:
        jobs = [dmonitor.WorkQueue(name="jobs", server=server.ipc) for _ in range(5)]
        jobs[0].put_many(range(100))
        tasks = aio.WorkQueue(name="jobs", server=server.ipc)
        [pool] = tasks._channel.pools.values()
        pool.idle += [dmonitor._connection.Connection(*pool.arguments) for _ in range(40)]
        same({connection.length() for connection in pool.idle} | {each.qsize() for each in jobs}, {100})
        server.kill()
        calls = (jobs[0].get_nowait, lambda: jobs[1].put_nowait(0), lambda: reserve(jobs[2], timeout=0.1),
                 lambda: jobs[3].get_many(9, timeout=0.1), lambda: jobs[4].join(0.1))
        with ThreadPoolExecutor(len(calls)) as threads:
            futures = [threads.submit(call) for call in calls]
            errors = asyncio.run(crowd()) + [future.exception() for future in futures]
        same(set(map(type, errors)), {dmonitor.NotConfirmed})
        server.start()
        # A call that was sent before its session noticed the outage reports an unknown outcome, and may take effect now.
        changes = [-1] * 100 + [1] * 100 + [-1, 1, -1, -9, 0]
        unknown = [change for change, error in zip(changes, errors) if "may or may not" in str(error)]
        difference = jobs[0].qsize() - 100
        assert sum(min(0, each) for each in unknown) <= difference <= sum(max(0, each) for each in unknown), (difference, unknown)
        for connection in list(dmonitor._connection.connections.values()):
            connection.close()


@options("--lease-ms", "600000")
def test_timeouts_end_waits_that_began_before_an_outage(server):
    use(server)
    bounded, full, jobs = dmonitor.BoundedSemaphore(name="bounded"), dmonitor.Queue(1, name="full"), dmonitor.WorkQueue(name="jobs")
    bounded.acquire(), full.put(1)
    waiting = {
        "plain": lambda: dmonitor.Semaphore(0, name="plain").acquire(timeout=2), "bounded": lambda: bounded.acquire(timeout=2),
        "event": lambda: dmonitor.Event("event").wait(2), "empty": lambda: dmonitor.Queue(name="empty").get(timeout=2),
        "full": lambda: full.put(2, timeout=2),
    }
    open_sessions(8)
    with ThreadPoolExecutor(8) as pool:
        results = [pool.submit(outcome, call) for call in (*waiting.values(), lambda: jobs.get(timeout=2))]
        for name in waiting:
            waits(server, name)
        reaches(server, consumers=1)
        stop(server.pid)
        try:
            results.append(pool.submit(outcome, lambda: dmonitor.Event("event").wait(0)))
            same([result.result(30) for result in results], [dmonitor.NotConfirmed] * 7)
        finally:
            os.kill(server.pid, signal.SIGCONT)
    bounded.release()
    for name in waiting:
        until(lambda: status(server, name)["owner"] is None and not status(server, name)["waiters_length"], f"{name} is free")
    same([bounded.acquire(timeout=15), full.get(), full.qsize()], [True, 1, 0])


def test_a_long_round_trip_is_no_outage(server):
    queue = dmonitor.Queue(name="m", server=Relay(server.tcp, 600).endpoint)
    same([queue.qsize(), outcome(lambda: queue.get(timeout=1.5))], [0, dmonitor.Empty])


def test_frequent_signals_delay_neither_a_connection_nor_a_timeout(_):
    with Kept() as server:
        lock, jobs, event = dmonitor.Lock("m", server.ipc), dmonitor.WorkQueue(server=server.ipc), dmonitor.Event("e", server.ipc)
        signal.signal(signal.SIGALRM, lambda *_: None)
        signal.setitimer(signal.ITIMER_REAL, 0.005, 0.005)
        stop(server.process.pid)
        same(outcome(lock.acquire), dmonitor.NoServer)
        os.kill(server.process.pid, signal.SIGCONT)
        same([lock.locked(), jobs.qsize()], [False, 0])
        server.kill()
        for call in jobs.get_nowait, lambda: event.wait(0), lambda: lock.acquire(timeout=0.1), lambda: lock.acquire(False):
            same(outcome(call), dmonitor.NotConfirmed)
        signal.setitimer(signal.ITIMER_REAL, 0)
        server.start()
        jobs.close()


@options("--lease-ms", "600000")
def test_timeouts_end_calls_behind_a_pending_release(server):
    async def run():
        lock, event, permits = aio.Lock(), aio.Event(), aio.BoundedSemaphore(4)
        await asyncio.gather(lock.acquire(), permits.acquire(), event.clear())
        stop(server.pid)
        try:
            releases = lock.release(), permits.release(), event.clear()
            calls = lock.acquire(timeout=0.1), *(permits.acquire(timeout=0.1) for _ in range(50)), event.wait(0.1), event.wait(0)
            same(set(map(type, await asyncio.gather(*calls, return_exceptions=True))), {dmonitor.NotConfirmed})
        finally:
            os.kill(server.pid, signal.SIGCONT)
        await asyncio.gather(*releases)
        assert await lock.acquire(False)

    use(server)
    open_sessions(8)
    asyncio.run(run())


if __name__ == "__main__":
    main(with_server, jobs=3)
