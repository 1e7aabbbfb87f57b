"""Tests of whether a delivery counts towards max_deliveries when the item's deserialisation is interrupted."""
import asyncio
import itertools
import os
import pickle
import signal
import sys

sys.dont_write_bytecode = True

from runner import main, same
from serving import has, with_server
from test_python import dmonitor
from test_python_interruptions import at_point, time_limit
from test_python_work_queue import background, fail, queues, raises, reaches, work
from dmonitor import aio


def jobs(server, module=dmonitor, serializer=pickle, **settings):
    return module.WorkQueue(name="jobs", server=server.ipc, serializer=serializer, retry_delay=0, **settings)


class Runs:
    """An item whose deserialisation runs `code`."""

    def __init__(self, code):
        self.code = code

    def __reduce__(self):
        return exec, (f"import asyncio, os, signal, sys\n{self.code}",)


class Kills:
    """An item whose deserialisation sends a signal, which is handled only after pickle.loads() has returned."""

    def __reduce__(self):
        return os.kill, (os.getpid(), signal.SIGTERM)


def exit_once(*_):
    signal.signal(signal.SIGTERM, signal.SIG_IGN)
    sys.exit()


def new_worker():
    """Reset the signal handlers and the environment, as if the worker process had restarted."""
    signal.signal(signal.SIGINT, signal.default_int_handler)
    signal.signal(signal.SIGTERM, exit_once)
    os.environ.pop("IMPORTED", None)


def first_time(statement):
    return Runs(f"if 'IMPORTED' not in os.environ: os.environ['IMPORTED'] = '1'; {statement}")


def endings():
    for kind in SystemExit, KeyboardInterrupt, GeneratorExit, BaseException:
        yield Runs(f"raise {kind.__name__}"), kind
    for kind in SystemExit, ImportError, MemoryError, RecursionError:
        yield first_time(f"raise {kind.__name__}"), kind
    yield Runs("raise asyncio.CancelledError"), asyncio.CancelledError
    yield Runs("os.kill(os.getpid(), signal.SIGINT)"), KeyboardInterrupt
    yield Kills(), SystemExit


def outcome(function):
    new_worker()
    try:
        return function()
    except BaseException as error:
        return type(error)


def awaited(function):
    async def call():
        signal.signal(signal.SIGINT, signal.default_int_handler)
        try:
            return await function()
        except BaseException as error:
            return type(error)

    return lambda: asyncio.run(call())


async def work_async(reservation):
    async with reservation as item:
        await asyncio.sleep(0)
        return item


def test_an_item_that_ends_its_worker_fails_at_the_delivery_limit(server):
    queue, raw, tasks = jobs(server, max_deliveries=2), jobs(server, serializer=None), jobs(server, aio)
    for (item, kind), (take, inspect) in itertools.product(endings(), (
        (lambda: work(queue), lambda: queue.reserve_failed().__enter__()), (queue.get, None),
        (awaited(lambda: work_async(tasks.reserve())), awaited(lambda: work_async(tasks.reserve_failed()))),
        (awaited(tasks.get), None),
    )):
        queue.put_many([item, "good"])
        same([outcome(take) for _ in range(3)], [kind, kind, "good"])
        assert not inspect or outcome(inspect) is kind
        with raw.reserve_failed() as data:
            same(data, pickle.dumps(item))
        has(queues(server)[0], ready=0, reserved=0, failed=0)


def test_the_rest_of_a_batch_is_neither_lost_nor_counted(server):
    queue, tasks = jobs(server, max_deliveries=1), jobs(server, aio)
    for (item, kind), take in itertools.product(endings(), (lambda: queue.get_many(9), awaited(lambda: tasks.get_many(9)))):
        queue.put_many([item, range(1), item, "good"])
        same([outcome(take) for _ in range(3)], [kind, kind, [range(1), "good"]])


def test_an_item_that_always_raises_an_error_is_a_bad_item(server):
    queue, tasks = jobs(server, max_deliveries=1), jobs(server, aio)
    for kind in "MemoryError", "RecursionError", "StopIteration":
        for take in lambda: queue.get_many(9), awaited(lambda: tasks.get_many(9)):
            queue.put_many([1, Runs(f"raise {kind}"), 2])
            same([outcome(take) for _ in range(3)], [[1], dmonitor.BadItem, [2]])
        for take in lambda: work(queue), awaited(lambda: work_async(tasks.reserve())):
            queue.put_many([Runs(f"raise {kind}"), 2])
            same([outcome(take) for _ in range(2)], [dmonitor.BadItem, 2])
    has(queues(server)[0], ready=0, reserved=0, failed=12)


def test_waiting_gets_do_not_pass_an_item_around_for_ever(server):
    queue = jobs(server, max_deliveries=1)
    workers = [background(queue.get) for _ in range(2)]
    reaches(server, consumers=2)
    queue.put(Runs("sys.exit()"))
    reaches(server, failed=1)
    same([type(worker.exception()) for worker in workers], [SystemExit] * 2)


def test_an_item_that_makes_asyncio_cancel_its_task_counts(server):
    jobs(server).put(Runs("os.kill(os.getpid(), signal.SIGINT)"))
    new_worker()
    raises(KeyboardInterrupt, asyncio.run, work_async(jobs(server, aio).reserve()))
    same(fail(jobs(server, serializer=None)).deliveries, 2)


def test_an_interruption_never_counts_against_plain_data(server):
    def take():
        with queue.reserve():
            sys.setprofile(None)

    queue = jobs(server, max_deliveries=1)
    for call in take, queue.get:
        queue.put({"plain": [1]})
        for number in itertools.takewhile(lambda number: at_point(number, call, time_limit), itertools.count()):
            has(queues(server)[0], reserved=0, failed=0)
        assert number > 20


def test_a_classic_queue_sets_aside_an_item_that_keeps_ending_its_worker(server):
    queue = dmonitor.Queue(name="jobs", server=server.ipc, serializer=pickle)
    for item, kind, times in (Runs("sys.exit()"), SystemExit, 1), (first_time("1 + ''"), TypeError, 5), (Kills(), SystemExit, 5):
        queue.put(item), queue.put("good")
        same([outcome(queue.get) for _ in range(times + 1)], [kind] * times + ["good"])
        queue.task_done()
        raises(dmonitor.Unfinished, queue.join)
        same(dmonitor.WorkQueue(name="jobs/failed", server=server.ipc, serializer=None).get_nowait(), pickle.dumps(item))


if __name__ == "__main__":
    main(with_server)
