"""Tests of dmonitor.aio."""
import asyncio
import contextlib
import functools
import os
import random
import signal
import sys
import time

sys.dont_write_bytecode = True

from runner import main, process_state, same, until
from serving import ends_the_server, has, options, status, with_server
from test_python import dmonitor, evict, held, killed, start, waits
from test_python_primitives import FOREVER, command, queued, use
from test_python_work_queue import queues, raises, reaches, restarted
from dmonitor import aio

in_thread, spawn = asyncio.to_thread, asyncio.ensure_future


def asynchronous(test):
    @functools.wraps(test)
    def run_test(server):
        async def main():
            asyncio.get_running_loop().set_exception_handler(lambda _, context: unhandled.append(context))
            await test(server)

        unhandled = []
        use(server)
        asyncio.run(main())
        same(unhandled, [])
    return run_test


async def hold(lock):
    async with lock as value:
        return value


async def wait_on(condition, predicate=None):
    async with condition:
        return await (condition.wait_for(predicate) if predicate else condition.wait())


def notify(name, count):
    with (condition := dmonitor.Condition(name=name)):
        condition.notify(count)


@asynchronous
async def test_a_thousand_waiters_share_threads_and_connections(server):
    lock, bounded, jobs = dmonitor.Lock("lock"), dmonitor.BoundedSemaphore(name="bounded"), dmonitor.WorkQueue(name="jobs")
    lock.acquire(), bounded.acquire()
    tested = []
    for wait, ready, wake in (
        (lambda: hold(aio.Lock("lock")), lambda: queued(server, "lock"), lock.release),
        (lambda: aio.Event("event").wait(), lambda: waits(server, "event"), dmonitor.Event("event").set),
        (lambda: hold(aio.Semaphore(0, name="s")), lambda: waits(server, "s"), dmonitor.Semaphore(0, name="s").release),
        (lambda: hold(aio.BoundedSemaphore(name="bounded")), lambda: waits(server, "bounded"), bounded.release),
        (lambda: wait_on(aio.Condition(name="c"), lambda: tested.append(1) or len(tested) > 1000),
         lambda: until(lambda: len(tested) == 1000, "all tasks wait"), lambda: notify("c", 1000)),
        (lambda: aio.WorkQueue(name="jobs").get(), lambda: reaches(server, consumers=8), lambda: jobs.put_many(range(1000))),
    ):
        tasks = [spawn(wait()) for _ in range(1000)]
        await in_thread(ready)
        assert not any(task.done() for task in tasks) and len(os.listdir("/proc/self/task")) < 30
        await in_thread(wake)
        results = await asyncio.gather(*tasks)
        assert status(server)["received"]["HELLO"] < 40
    same(sorted(results), list(range(1000)))


async def cancel_often(work, count):
    """Three tasks compete. Each is cancelled at a random time, and sometimes again during its clean-up."""
    async def repeat():
        while True:
            await work()

    async def cancel():
        for _ in range(count // 3):
            task = spawn(repeat())
            for _ in range(random.choice([1, 1, 2])):
                end = time.monotonic() + random.uniform(0, 0.001)
                while time.monotonic() < end:
                    time.sleep(0)  # lets the worker threads run
                    await asyncio.sleep(0)
                task.cancel()
            with raises(asyncio.CancelledError):
                await task

    await asyncio.gather(cancel(), cancel(), cancel())
    await in_thread(until, lambda: not dmonitor._aio_channel._background, "the clean-up has finished")


@asynchronous
async def test_nine_thousand_cancellations_leave_nothing_held(server):
    async def exclusive(lock):
        async with lock:
            assert not inside
            try:
                inside.append(1)
                await asyncio.sleep(0)
            finally:
                inside.pop()

    async def ping():
        async with condition:
            condition.notify()
            await condition.wait()

    async def transfer():
        async with bank.transaction():
            bank.variables["a"] = bank.variables.get("a", 0) + 1
            await asyncio.sleep(0)
            bank.variables["b"] = bank.variables.get("b", 0) - 1

    inside, condition, bank = [], aio.Condition(), aio.DistributedMonitor("bank")
    locks = aio.Lock(), aio.Semaphore(), aio.BoundedSemaphore()
    for work in *(functools.partial(exclusive, lock) for lock in locks), ping, aio.Event().wait:
        await cancel_often(work, 1500)
        await in_thread(until, lambda: status(server)["monitors"] == 0, f"nothing is held after {work}")
    for lock in *locks, condition:
        assert await lock.acquire(timeout=15)
    await cancel_often(transfer, 1500)
    await transfer()  # ensure one complete transfer: on a busy machine, all earlier ones may have been cancelled
    async with bank:
        assert bank.variables["a"] == -bank.variables["b"] > 0


@asynchronous
async def test_three_thousand_cancellations_lose_no_item(server):
    async def get():
        received.extend(await jobs.get_many(2))

    async def reserve():
        async with jobs.reserve() as item:
            received.append(item)

    jobs, received = aio.WorkQueue[int](name="jobs", max_deliveries=1), []
    await jobs.put_many(range(30000))
    for work in get, reserve:
        before = len(received)
        await cancel_often(work, 1500)
        while len(received) == before:  # on a busy machine, every call may have been cancelled
            await cancel_often(work, 150)
    while not await jobs.empty():
        received += await jobs.get_many(1000)
    assert sorted(received) == list(range(30000))
    has(queues(server)[0], reserved=0, failed=0)


@asynchronous
async def test_timeouts(server):
    lock, jobs, condition = aio.Lock("m", timeout=0.01), aio.WorkQueue(1), aio.Condition()
    with dmonitor.Lock("m"):
        assert lock.locked()
        first = spawn(lock.acquire(timeout=-1))
        for _ in range(2):  # time out first on the server, and then locally behind the task `first`
            with raises(dmonitor.Timeout):
                await hold(lock)
    assert await first and lock.token > 0
    lock.release()
    assert await lock.acquire(False)
    async with condition:
        assert not await condition.wait(0.01) and not await condition.wait_for(bool, 0)
    permits, event = aio.Semaphore(20), aio.Event()
    same(sum(await asyncio.gather(*(permits.acquire(False) for _ in range(50)))), 20)
    same([await permits.acquire(timeout=0.01), await event.wait(0), await event.wait(0.01)], [False] * 3)
    event.set()
    assert await event.wait(1e-5)
    with raises(asyncio.QueueFull) as full:
        await jobs.put_many("ab", timeout=0.01)
    same((full.exception.added, await jobs.full(), await jobs.join(0.01), await jobs.get_nowait()), (1, True, False, "a"))
    for call in [spawn(jobs.get(timeout=0.01)) for _ in range(20)] + [hold(jobs.reserve(False))]:
        with raises(dmonitor.Empty):
            await call


@asynchronous
async def test_a_monitor_is_shared_with_threads(server):
    def answer():
        with dmonitor.DistributedMonitor("m") as other:
            while "question" not in other.variables:
                other.wait("asked")
            other.variables["answer"] = other.variables["question"] * 2
            other.signal("answered")

    monitor, answering = aio.DistributedMonitor("m"), spawn(in_thread(answer))
    await in_thread(waits, server, "m")
    async with monitor.transaction():
        with raises(dmonitor.AlreadyInside):
            await monitor.enter()
        monitor.variables["question"] = 21
        with raises(KeyError):
            async with monitor.transaction():
                monitor.variables["question"] = 0
                raise KeyError
        monitor.signal("asked")
        await monitor.wait("answered")
        await monitor.check()
        same(monitor.variables["answer"], 42)
    await answering
    raises(dmonitor.NotInside, monitor.exit)


@options("--max-all-variable-bytes", "1000")
@asynchronous
async def test_a_wait_reports_a_refused_write(server):
    async with aio.DistributedMonitor("m") as monitor:
        for timeout in 0, 0.0001, None:
            monitor.raw["large"] = bytes(2000)
            with raises(dmonitor.NoRoom):
                asyncio.get_running_loop().call_soon(time.sleep, 0)
                await monitor.wait("c", timeout)
            assert "large" not in monitor.raw


@asynchronous
async def test_a_cancelled_waiter_passes_its_notification_on(server):
    def wait():
        with (other := dmonitor.Condition(name="m")):
            return other.wait(30)

    condition = aio.Condition(name="m")
    for local in False, True:
        first = spawn(wait_on(condition))
        await in_thread(waits, server, "m")
        second = spawn(in_thread(wait))
        await in_thread(waits, server, "m", 2)
        async with condition if local else contextlib.nullcontext():
            condition.notify() if local else notify("m", 1)
            first.cancel()
        assert await second
        await asyncio.wait([first])


@asynchronous
async def test_a_waiter_learns_that_the_owner_crashed(server):
    lock = aio.Lock("m")
    waiting = spawn(wait_on(aio.Condition(lock), lambda: lock.abandoned))
    await in_thread(waits, server, "m")
    with killed(start(server, "Lock('m').acquire()" + FOREVER)):
        assert await waiting


@asynchronous
async def test_a_pulse_wakes_earlier_waiters_only(server):
    event = aio.Event("m")
    for other in event, dmonitor.Event("m"):
        await in_thread(waits, server, "m", 0)
        early = [spawn(event.wait()) for _ in range(3)]
        await in_thread(waits, server, "m")
        other.set(), event.clear()
        same((await event.wait(0.05), await asyncio.gather(*early)), (False, [True] * 3))


@options("--lease-ms", "1500")
@asynchronous
async def test_on_lost_can_cancel_the_holder(server):
    async def on_lost():
        task.cancel()

    task = asyncio.current_task()
    with raises(asyncio.CancelledError):
        async with aio.Lock("m", on_lost=on_lost):
            evict(server, "m")
            await asyncio.sleep(30)
    with raises(dmonitor.SessionLost):
        async with aio.Lock("m"):
            evict(server, "m")


@asynchronous
async def test_failed_items(server):
    jobs = aio.WorkQueue(name="jobs", max_deliveries=2)
    await jobs.put_nowait("job")
    async with (reservation := jobs.reserve()):
        with raises(dmonitor.AlreadyInside):
            await jobs.join()
        reservation.release()
    with raises(KeyError):
        async with reservation:
            raise KeyError
    same((reservation.deliveries, await hold(jobs.reserve_failed()), await jobs.retry(), await jobs.join()), (2, "job", 0, True))
    await jobs.put("job")
    await jobs.discard()
    await jobs.close()
    same(queues(server), [])


@asynchronous
async def test_a_deadlock_between_a_task_and_a_process_is_reported(server):
    async def both():
        async with aio.Lock("a"):
            await in_thread(queued, server, "a")
            await hold(aio.Lock("b"))

    task = spawn(both())
    await in_thread(until, lambda: held(server, "a"), "the task holds a")
    other = start(server, "Lock('b').acquire()\nprint(flush=True)\nLock('a').acquire()")
    await in_thread(queued, server, "b")
    same(command("deadlocks"), 1)
    with killed(other):
        await task


@options("--lease-ms", "60000")
@asynchronous
async def test_calls_without_a_short_timeout_outlast_a_silent_server(server):
    event, jobs, timed = aio.Event(), aio.WorkQueue(), aio.WorkQueue()
    locks = [aio.Lock() for _ in range(8)]
    await asyncio.gather(event.set(), jobs.qsize(), timed.qsize(), *(lock.acquire() for lock in locks))  # opens sessions
    await asyncio.gather(*(lock.release() for lock in locks))
    os.kill(server.pid, signal.SIGSTOP)
    try:
        until(lambda: process_state(server.pid) == "T", "the server has stopped")
        calls = asyncio.gather(event.wait(), aio.Semaphore().acquire(timeout=50), jobs.put(1),
                               in_thread(dmonitor.BoundedSemaphore().acquire))
        with raises(dmonitor.NotConfirmed):
            await timed.put(1, timeout=0.3)
    finally:
        os.kill(server.pid, signal.SIGCONT)
    same(await calls, [True, True, None, True])


@ends_the_server
@asynchronous
async def test_waiters_survive_a_restart(server):
    event, jobs, condition = aio.Event("m"), aio.WorkQueue(name="jobs"), aio.Condition(name="c")
    waiting, notified = asyncio.gather(event.wait(), jobs.get()), spawn(wait_on(condition))
    await in_thread(lambda: (waits(server, "m"), waits(server, "c"), reaches(server, consumers=1)))
    with restarted(server):
        await event.set(), await jobs.put(1)
        same(await waiting, [True, 1])
        with raises(dmonitor.SessionLost):
            await notified
        assert await condition.acquire(False)


def test_tasks_of_a_closed_loop_take_nothing(server):
    use(server)
    loop, lock, jobs = asyncio.new_event_loop(), dmonitor.Lock("m"), dmonitor.WorkQueue(name="jobs")
    loop.set_exception_handler(lambda *_: None)
    with lock:
        calls = aio.Lock("m").acquire(), aio.WorkQueue(name="jobs").get(), wait_on(aio.Condition(name="c"))
        tasks = list(map(loop.create_task, calls))
        loop.run_until_complete(in_thread(lambda: (queued(server, "m"), reaches(server, consumers=1), waits(server, "c"))))
        loop.close()
    jobs.put(1), notify("c", 1)
    same([jobs.get(timeout=15), *(asyncio.run(aio.Lock(name).acquire(timeout=15)) for name in "mc")], [1, True, True], tasks)


@options("--lease-ms", "60000")
@asynchronous
async def test_a_cancelled_block_does_not_wait_for_a_silent_server(server):
    try:
        with raises(asyncio.CancelledError):
            async with aio.Lock("m"):
                os.kill(server.pid, signal.SIGSTOP)
                raise asyncio.CancelledError
    finally:
        os.kill(server.pid, signal.SIGCONT)
    assert not aio.Lock("m").locked()


@options("--lease-ms", "60000")
@asynchronous
async def test_repeated_cancellation_waits_for_the_clean_up(server):
    """anyio's cancel scopes cancel a task again in each iteration of the loop."""
    async def work():
        async with jobs.reserve():
            reserved.set()
            await asyncio.Future()

    dmonitor._aio_channel.CLEANUP_SECONDS = 50
    jobs, reserved = aio.WorkQueue(name="jobs", retry_delay=0), asyncio.Event()
    await jobs.put(1)
    task = spawn(work())
    await reserved.wait()
    os.kill(server.pid, signal.SIGSTOP)
    try:
        until(lambda: process_state(server.pid) == "T", "the server has stopped")
        for _ in range(20):
            assert task.cancel()
            await asyncio.sleep(0)
    finally:
        os.kill(server.pid, signal.SIGCONT)
    await asyncio.wait([task])
    same((task.cancelled(), await jobs.get_nowait()), (True, 1))


def test_background_changes_finish_before_a_process_exits(server):
    code = """
import asyncio, multiprocessing
from dmonitor import aio
permits = aio.Semaphore(0, name="m")
async def main():
    for _ in range(100):
        permits.release()
asyncio.run(main())
multiprocessing.get_context("fork").Process(target=lambda: asyncio.run(main())).start()
asyncio.run(main())
"""
    same(start(server, code).wait(40), 0)
    with dmonitor.DistributedMonitor("m", server.ipc) as monitor:
        same(monitor.variables["value"], 300)


if __name__ == "__main__":
    main(with_server)
