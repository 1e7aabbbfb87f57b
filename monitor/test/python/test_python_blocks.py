"""A `with` block owns what it has acquired, whichever thread, task or loop ends it."""
import asyncio
import contextlib
import gc
import itertools
import sys
from concurrent.futures import ThreadPoolExecutor
from unittest import TestCase

sys.dont_write_bytecode = True

from runner import Skip, main, same, until
from serving import ends_the_server, status, with_server
from test_python import dmonitor, waits
from test_python_primitives import queued, use
from test_python_work_queue import background, queues, raises, restarted
from dmonitor import aio

names = map("m{}".format, itertools.count())


def in_new_thread(function, *arguments):
    return background(function, *arguments).result(30)


class Subject:
    """A primitive under test, with a unique name. Its generator enters a `with` block, writes "a", yields, and writes "b"."""

    def __init__(self, server, module, kind, name=None):
        self.server, self.module, self.kind, self.name = server, module, kind, name or next(names)
        self.monitor = module.DistributedMonitor(self.name)
        self.object = self.make()
        if kind == "reserve":
            dmonitor.WorkQueue(name=self.name, retry_delay=0).put("job")

    def make(self):
        if self.kind in ("monitor", "transaction"):
            return self.monitor
        classes = {"read": "ReadWriteLock", "write": "ReadWriteLock", "reserve": "WorkQueue"}
        return getattr(self.module, classes.get(self.kind, self.kind))(name=self.name)

    def block(self):
        return getattr(self.object, self.kind)() if self.kind in ("transaction", "read", "write", "reserve") else self.object

    def write(self, variable):
        if self.object is self.monitor:
            self.monitor.variables[variable] = 1

    def is_free(self):
        """Ask the server, so that the objects under test cannot hide a leak."""
        if self.kind == "reserve":
            return not any(queue["reserved"] for queue in queues(self.server) if queue["name"] == self.name)
        if self.kind == "Semaphore":
            return dmonitor.Semaphore(name=self.name)._peek("value", 1) == 1
        name = {"BoundedSemaphore": "{}/0", "read": "rwlock:{}/1", "write": "rwlock:{}"}.get(self.kind, "{}").format(self.name)
        return not dmonitor.Lock(name).locked()

    def check(self, ending, written):
        """Check the state after the block has ended. `written` lists the variables expected without a rollback: "ab" if the block
        completed. If it did not, a transaction must store nothing, and a reserved item must be back in its queue."""
        about = f"{self.module.__name__} {self.kind}, {ending.__name__}"
        until(self.is_free, f"{about}: it is released")
        if self.kind == "reserve":
            same(dmonitor.WorkQueue(name=self.name).qsize(), int(written != "ab"), about)
        elif self.object is self.monitor:
            with dmonitor.DistributedMonitor(self.name) as monitor:
                same("".join(sorted(monitor.variables)), written if written == "ab" or self.kind == "monitor" else "", about)

    def steps(self, cycle=None):
        with self.block():
            self.write("a")
            yield
            self.write("b")

    async def async_steps(self, cycle=None):
        async with self.block():
            self.write("a")
            yield
            self.write("b")


COMMON = "Lock", "Condition", "Semaphore", "BoundedSemaphore", "monitor", "transaction", "reserve"
KINDS = *COMMON, "RLock", "read", "write"


def begun(subject, run=in_new_thread, cycle=None):
    run(next, steps := subject.steps(cycle))
    assert not subject.is_free(), subject.kind
    return steps


def here(function, *arguments):
    return function(*arguments)


def normally(subject):
    next(begun(subject, here), None)
    return "ab"


def by_an_exception(subject):
    raises(KeyError, begun(subject, here).throw, KeyError())
    return "a"


def in_another_thread(subject):
    next(begun(subject), None)
    return "ab"


def by_an_exception_in_another_thread(subject):
    raises(KeyError, begun(subject).throw, KeyError())
    return "a"


def while_the_first_thread_waits(subject):
    event, started = dmonitor.Event(next(names)), []
    waiting = background(lambda: (started.append(begun(subject, here)), event.wait()))
    waits(subject.server, event.name)
    in_new_thread(started[0].close)
    event.set()
    waiting.result(30)
    return "a"


def by_an_exit_stack_in_another_thread(subject):
    stack = contextlib.ExitStack()
    in_new_thread(lambda: (stack.enter_context(subject.block()), subject.write("a")))
    with raises(KeyError), stack:
        raise KeyError
    return "a"


def by_collection(subject):
    begun(subject)
    return "a"


def by_collection_of_a_cycle(subject):
    cycle = []
    cycle.append(begun(subject, cycle=cycle))
    del cycle
    gc.collect()
    return "a"


def by_collection_inside_the_package(subject):
    steps = begun(subject)
    with dmonitor._caller.process.lock:
        del steps
    return "a"


async def async_begun(subject, cycle=None):
    await asyncio.ensure_future(anext(steps := subject.async_steps(cycle)))
    assert not subject.is_free(), subject.kind
    return steps


@contextlib.contextmanager
def new_loop():
    """Yield run_until_complete() of a new loop. Unlike asyncio.run(), this neither cancels tasks nor closes generators at the
    end."""
    with contextlib.closing(asyncio.new_event_loop()) as loop:
        loop.set_exception_handler(lambda *_: None)
        yield loop.run_until_complete


async def normally_in_another_task(subject):
    await anext(await async_begun(subject), None)
    return "ab"


async def by_an_exception_in_another_task(subject):
    with raises(KeyError):
        await (await async_begun(subject)).athrow(KeyError())
    return "a"


async def stay(subject, entered):
    async with subject.block():
        subject.write("a")
        entered.set()
        await asyncio.Future()


async def staying(subject):
    task = asyncio.ensure_future(stay(subject, entered := asyncio.Event()))
    await entered.wait()
    return [task]


async def by_cancellation(subject):
    (tasks := await staying(subject))[0].cancel()
    await asyncio.wait(tasks)
    return "a"


async def by_an_exit_stack_in_another_task(subject):
    stack = contextlib.AsyncExitStack()
    await asyncio.ensure_future(stack.enter_async_context(subject.block()))
    subject.write("a")
    with raises(KeyError):
        async with stack:
            raise KeyError
    return "a"


async def in_the_loop_of_another_thread(subject):
    async def close():
        await steps.aclose()

    steps = await async_begun(subject)
    await asyncio.to_thread(asyncio.run, close())
    return "a"


async def by_collection_of_its_generator(subject):
    cycle = []
    cycle.append(await async_begun(subject, cycle))
    del cycle
    await asyncio.to_thread(until, lambda: gc.collect() >= 0 and subject.is_free(), "the loop closes the generator")
    return "a"


async def by_collection_of_its_task(subject):
    asyncio.get_running_loop().set_exception_handler(lambda *_: None)
    await staying(subject)
    await asyncio.to_thread(until, lambda: gc.collect() >= 0 and subject.is_free(), "the task is collected")
    return "a"


async def by_a_task_that_leaves_its_generator_in_a_cycle(subject):
    async def handler():
        cycle = []
        cycle.append(subject.async_steps(cycle))
        await anext(cycle[0])

    gc.disable()
    await asyncio.ensure_future(handler())
    await asyncio.to_thread(until, subject.is_free, "the package collects the generator")
    gc.enable()
    return "a"


def by_closing_its_loop(subject):
    with new_loop() as run:
        subject.tasks = run(staying(subject))
    return "a"


def by_collection_after_its_loop(subject):
    with new_loop() as run:
        steps = run(async_begun(subject))
    assert not subject.is_free()
    del steps
    return "a"


def in_a_later_loop(subject):
    with new_loop() as run:
        steps = run(async_begun(subject))
    with new_loop() as run:
        run(anext(steps, None))
    return "ab"


ENDINGS = (normally, by_an_exception, in_another_thread, by_an_exception_in_another_thread, while_the_first_thread_waits,
           by_an_exit_stack_in_another_thread, by_collection, by_collection_of_a_cycle, by_collection_inside_the_package)
ASYNC_ENDINGS = (normally_in_another_task, by_an_exception_in_another_task, by_cancellation, by_an_exit_stack_in_another_task,
                 in_the_loop_of_another_thread, by_collection_of_its_generator, by_collection_of_its_task, by_closing_its_loop,
                 by_a_task_that_leaves_its_generator_in_a_cycle, by_collection_after_its_loop, in_a_later_loop)


async def use_again(subject):
    async def enter():
        async with subject.block():
            pass

    if subject.kind != "reserve":
        await asyncio.wait_for(enter(), 30)


async def and_again(ending, subject):
    written = await ending(subject)
    await use_again(subject)
    return written


def after_a_lost_session(server, module, kinds, begin, end):
    """Check that a block whose session was lost reports the loss when it ends, and does not release the next holder's lock."""
    old = [Subject(server, module, kind) for kind in kinds]
    steps = list(map(begin, old))
    with restarted(server):
        for subject, first in zip(old, steps):
            successor = Subject(server, dmonitor, subject.kind, subject.name)
            second = begun(successor)
            raises((dmonitor.SessionLost, dmonitor.NotConfirmed), end, first)
            assert not successor.is_free(), subject.kind
            next(second, None)
            successor.check(after_a_lost_session, "ab")


@ends_the_server
def test_each_block_ends_in_each_way(server):
    use(server)
    gc.freeze()  # makes the many garbage collections below cheap
    sys.unraisablehook = (ignored := []).append
    for ending, kind in itertools.product(ENDINGS, KINDS):
        subject = Subject(server, dmonitor, kind)
        subject.check(ending, ending(subject))
    after_a_lost_session(server, dmonitor, KINDS, begun, next)
    same(ignored, [])


@ends_the_server
def test_each_asynchronous_block_ends_in_each_way(server):
    use(server)
    gc.freeze()
    dmonitor._tasks.ORPHAN_SECONDS = 0.01
    sys.unraisablehook = (ignored := []).append
    for ending, kind in itertools.product(ASYNC_ENDINGS, COMMON):
        subject = Subject(server, aio, kind)
        subject.check(ending, asyncio.run(and_again(ending, subject)) if asyncio.iscoroutinefunction(ending) else ending(subject))
        asyncio.run(use_again(subject))
    with new_loop() as run:
        after_a_lost_session(server, aio, COMMON, lambda subject: run(async_begun(subject)), lambda steps: run(anext(steps)))
    same(ignored, [])


def test_a_block_releases_its_own_permit(server):
    def held():
        return [status(server, f"m/{number}")["owner"] is not None for number in range(2)]

    def steps():
        with permits:
            yield

    permits = dmonitor.BoundedSemaphore(2, name="m", server=server.ipc)
    with permits:
        next(later := steps())
    same(held(), [False, True])
    in_new_thread(later.close)
    same(held(), [False, False])


def test_a_resumed_generator_enters_again(server):
    def steps():
        with lock, bank.transaction():
            yield
            with lock, raises(KeyError), bank.transaction():
                bank.variables["undone"] = 1
                raise KeyError
            bank.variables["kept"] = 1

    lock, bank = dmonitor.RLock("lock", server.ipc), dmonitor.DistributedMonitor("bank", server.ipc)
    in_new_thread(next, generator := steps())
    in_new_thread(next, generator, None)
    with lock, bank:
        same(dict(bank.variables), {"kept": 1})


def test_requests_in_the_thread_pool_of_anyio(server):
    """FastAPI runs dependencies, endpoints and streamed replies in this pool. Sequential requests reuse the same thread."""
    try:
        from anyio.to_thread import run_sync
    except ImportError:
        raise Skip("anyio is not installed")

    def endpoint(block):
        with block:
            pass

    async def stream(subject, started, hang_up):
        cycle = []
        cycle.append(subject.steps(cycle))
        await run_sync(next, cycle[0])
        if subject.kind != "monitor":
            await run_sync(endpoint, subject.block())
        started.set()
        await hang_up.wait()

    async def requests(subject):
        first = asyncio.ensure_future(stream(subject, started := asyncio.Event(), hang_up := asyncio.Event()))
        await started.wait()
        second = asyncio.ensure_future(run_sync(endpoint, subject.object.write() if subject.kind == "read" else subject.block()))
        name = {"write": "rwlock:{}", "read": "rwlock:{}/1"}.get(subject.kind, "{}").format(subject.name)
        await asyncio.to_thread(queued, server, name)
        hang_up.set()
        await asyncio.gather(first, second)

    use(server)
    gc.freeze(), gc.disable()
    dmonitor._tasks.ORPHAN_SECONDS = 0.01
    for kind in "RLock", "Condition", "monitor", "transaction", "write", "read":
        asyncio.run(requests(Subject(server, dmonitor, kind)))


def test_a_thread_enters_again_while_another_ends_its_block(server):
    use(server)
    sys.setswitchinterval(1e-6)
    pool = ThreadPoolExecutor(1)
    for kind in "RLock", "transaction", "write":
        subject = Subject(server, dmonitor, kind)
        for _ in range(700):
            next(steps := subject.steps())
            ending = pool.submit(next, steps, None)
            with subject.block():
                ending.result(30)
                assert not subject.is_free(), kind


def test_a_transaction_after_break_is_not_nested(server):
    async def run():
        subject = Subject(server, aio, "transaction")
        async for _ in subject.async_steps():
            break
        async with subject.block():
            subject.write("later")
        async with subject.monitor:
            same(list(subject.monitor.variables), ["later"])

    use(server)
    asyncio.run(run())


def test_undoing_a_finished_transaction_is_logged(server):
    use(server)
    steps = begun(subject := Subject(server, dmonitor, "transaction"), here)
    with subject.block():
        subject.write("later")
    with TestCase().assertLogs("dmonitor"):
        steps.close()


def test_overlapping_transactions_write_no_half(server):
    """Two generators in one thread each open a transaction, so the second is nested in the first. However their steps interleave,
    each must store all of its writes or none."""
    def transfer(name):
        with bank.transaction():
            for step in "123":
                bank.variables[name + step] = 1
                yield

    dmonitor._visit.logging.disable()
    bank = dmonitor.DistributedMonitor("bank", server.ipc)
    for moves in sorted(set(itertools.permutations("aaabbb"))):
        for failing in "a", "b", "":
            generators, left, errors = {name: transfer(name) for name in "ab"}, {"a": 3, "b": 3}, set()
            for name in moves:
                left[name] -= 1
                try:
                    if left[name]:
                        next(generators[name])
                    else:
                        generators[name].close() if name == failing else list(generators[name])
                except dmonitor.Error:
                    errors.add(name)
            with bank:
                counts = {name: sum(variable[0] == name for variable in bank.variables) for name in "ab"}
                bank.variables.clear()
            for name, count in counts.items():
                assert count in ((0,) if name in (failing, *errors) else (0, 3) if failing else (3,)), (moves, failing, counts)


def test_nested_context_managers_fail_separately(server):
    @contextlib.contextmanager
    def transaction(name):
        with bank.transaction():
            bank.variables[name] = 1
            yield

    bank = dmonitor.DistributedMonitor("bank", server.ipc)
    with transaction("kept"), raises(KeyError), transaction("undone"):
        raise KeyError
    with bank:
        same(list(bank.variables), ["kept"])


def test_a_block_does_not_commit_an_unfinished_transaction(server):
    async def steps():
        async with bank.transaction():
            bank.variables["half"] = 1
            yield

    async def consume():
        for block in bank, bank.transaction():
            with raises(dmonitor.Error):
                async with block:
                    await anext(generator := steps())
            await generator.aclose()
            async with bank:
                same(dict(bank.variables), {})

    bank = aio.DistributedMonitor("bank", server.ipc)
    asyncio.run(consume())


def test_closing_a_loop_undoes_calls_whose_results_have_arrived(server):
    use(server)
    lock, jobs, permits = dmonitor.Lock("m"), dmonitor.WorkQueue(name="jobs"), dmonitor.Semaphore(0, name="s")
    lock.acquire()
    with new_loop() as run:
        async def begin():
            calls = aio.Lock("m").acquire(), aio.WorkQueue(name="jobs").get(), aio.Semaphore(0, name="s").acquire()
            tasks = list(map(asyncio.ensure_future, calls))
            await asyncio.to_thread(lambda: (queued(server, "m"), waits(server, "s"), until(
                lambda: queues(server) and queues(server)[0]["consumers"], "the get waits")))
            return tasks

        tasks = run(begin())
        lock.release(), jobs.put("job"), permits.release()
        until(lambda: [job.done for job in dmonitor._aio_channel._undelivered] == [True] * 3, "the results have arrived")
    same([lock.acquire(timeout=15), jobs.get(timeout=15), permits.acquire(timeout=15)], [True, "job", True], tasks)


def test_many_blocks_of_a_thread_share_a_session(server):
    use(server)
    with contextlib.ExitStack() as stack:
        for number in range(200):
            stack.enter_context(dmonitor.RLock(f"row {number}"))
        assert status(server)["sessions"] < 20
    same(status(server)["monitors"], 0)


if __name__ == "__main__":
    main(with_server)
