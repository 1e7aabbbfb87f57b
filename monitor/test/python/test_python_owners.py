"""Tests of ownership: a job (a pool's work item, a task or a callback) does not inherit the `with` blocks of another job in the
same thread, whereas an explicit acquire() belongs to the thread, and a semaphore's permit to the whole process."""
import asyncio
import cmd
import contextlib
import heapq
import itertools
import multiprocessing
import queue
import sys
import threading
import unittest
from concurrent.futures import Future, ThreadPoolExecutor
from functools import partial
from multiprocessing.pool import ThreadPool

sys.dont_write_bytecode = True

from runner import Skip, main, same
from serving import ends_the_server, with_server
from test_python import dmonitor
from test_python_blocks import Subject, here, in_new_thread, names
from test_python_primitives import queued, use
from test_python_work_queue import background, raises, restarted
from dmonitor import AlreadyInside, NotInside, SessionLost, aio

REENTRANT = "RLock", "Condition", "transaction", "write"


def executor():
    pool = ThreadPoolExecutor(1)
    return lambda *call: pool.submit(*call).result(30)


def thread_pool():
    pool = ThreadPool(1)
    return lambda function, *arguments: pool.apply(function, arguments)


def to_thread():
    (loop := asyncio.new_event_loop()).set_default_executor(ThreadPoolExecutor(1))
    return lambda *call: loop.run_until_complete(asyncio.to_thread(*call))


def handwritten(start=lambda serve: threading.Thread(target=serve, daemon=True).start()):
    def serve():
        while True:
            future, function, arguments = jobs.get()
            try:
                future.set_result(function(*arguments))
            except Exception as error:
                future.set_exception(error)

    def run(function, *arguments):
        jobs.put((future := Future(), function, arguments))
        return future.result(30)

    jobs = queue.Queue()
    start(serve)
    return run


POOLS = executor, thread_pool, to_thread, handwritten, partial(handwritten, background)


def enter(subject):
    with subject.block():
        pass


def manager(subject):
    return contextlib.contextmanager(subject.steps)()


def check_refusal(server, run):
    for kind in REENTRANT:
        subject = Subject(server, dmonitor, kind)
        steps, wrapped, stack = subject.steps(), manager(subject), contextlib.ExitStack()
        for begin, end in [(partial(next, steps), partial(next, steps, None)),
                           (wrapped.__enter__, partial(wrapped.__exit__, None, None, None)),
                           (partial(stack.enter_context, subject.block()), stack.close)]:
            run(begin)
            raises(AlreadyInside, run, partial(enter, subject))
            raises(AlreadyInside, run, enter, subject)
            raises(AlreadyInside, run, next, subject.steps())
            raises(NotInside, run, partial(subject.write, "c") if kind == "transaction" else subject.object.release)
            run(end)
            run(enter, subject)
        subject.check(check_refusal, "ab")


def test_the_next_job_cannot_continue_a_block(server):
    use(server)
    for pool in executor, thread_pool, to_thread:
        check_refusal(server, pool())


def test_the_functions_of_one_job_or_an_unknown_pool_nest(server):
    def loop(steps):
        for step in steps:
            step()

    def commands(steps):
        shell = cmd.Cmd()
        for shell.do_step in [lambda _, step=step: step() for step in steps]:
            shell.onecmd("step")

    use(server)
    dispatchers = (loop, commands, lambda steps: list(map(handwritten(), steps)), lambda steps: list(map(here, steps)),
                   lambda steps: list(step() for step in steps), lambda steps: ThreadPool(1).map(here, steps, len(steps)))
    for run, dispatch, kind in itertools.product((here, executor()), dispatchers, REENTRANT):
        subject, stack = Subject(server, dmonitor, kind), contextlib.ExitStack()
        steps = subject.steps()
        run(dispatch, [partial(stack.enter_context, subject.block()), partial(enter, subject), stack.close])
        run(dispatch, [partial(next, steps), partial(enter, subject), partial(next, steps, None)])
        subject.check(dispatch, "ab")


def test_a_generators_consumer_nests_in_its_block(server):
    def consume(_):
        enter(subject)
        return 0

    async def in_task(function, *arguments):
        function(*arguments)

    use(server)
    consumers = (lambda steps: list(map(consume, steps)), lambda steps: max(steps, key=consume),
                 lambda steps: list(filter(consume, (each for each in steps))),
                 lambda steps: list(itertools.groupby(steps, consume)))
    runs = here, executor(), thread_pool(), lambda *call: asyncio.run(in_task(*call))
    for run, consumer, kind in itertools.product(runs, consumers, REENTRANT):
        subject = Subject(server, dmonitor, kind)
        run(consumer, subject.steps())
        subject.check(consumer, "ab")


def test_undoing_a_commit_of_an_unknown_owner_is_logged(server):
    def fail(block):
        with block:
            enter(subject)
            raise KeyError

    use(server)
    subject, stack = Subject(server, dmonitor, "transaction"), contextlib.ExitStack()
    stack.enter_context(subject.block())
    with unittest.TestCase().assertLogs("dmonitor", "ERROR"):
        raises(KeyError, fail, stack)
    with unittest.TestCase().assertNoLogs("dmonitor"):
        raises(KeyError, fail, manager(subject))


def test_the_next_job_of_asgiref_cannot_continue_a_block(server):
    try:
        from asgiref.sync import async_to_sync, sync_to_async
    except ImportError:
        raise Skip("asgiref is not installed")

    async def run(*call):
        return await sync_to_async(here)(*call)

    use(server)
    check_refusal(server, lambda *call: asyncio.run(run(*call)))
    check_refusal(server, async_to_sync(run))


def test_the_calls_of_one_asgi_request_share_its_block(server):
    try:
        from asgiref.sync import sync_to_async
    except ImportError:
        raise Skip("asgiref is not installed")

    async def other_request(opened):
        await opened.wait()
        await sync_to_async(raises)(AlreadyInside, enter, subject)

    async def request():  # as Django calls a middleware's hooks and the view
        other = asyncio.create_task(other_request(opened := asyncio.Event()))
        await sync_to_async(stack.enter_context)(subject.block())
        await sync_to_async(enter)(subject)
        await sync_to_async(subject.write)("ab")
        opened.set()
        await other
        await sync_to_async(stack.close)()

    use(server)
    for kind in REENTRANT:
        subject, stack = Subject(server, dmonitor, kind), contextlib.ExitStack()
        asyncio.run(request())
        subject.check(request, "ab")


def test_an_explicit_acquisition_belongs_to_its_thread(server):
    def in_task(function, *arguments):
        async def call():
            return function(*arguments)

        return asyncio.run(call())

    def store():
        with bank.transaction(), lock, prices.write():
            bank.variables["calls"] = bank.variables.get("calls", 0) + 1

    use(server)
    lock, bank, prices = dmonitor.RLock("lock"), dmonitor.DistributedMonitor("bank"), dmonitor.ReadWriteLock("prices")
    for run in executor(), thread_pool(), to_thread(), in_task:
        run(lock.acquire), run(bank.enter), run(prices.acquire_write)
        run(store)
        same((run(lock.acquire, False), in_new_thread(lock.acquire, False)), (True, False))
        run(lock.release), run(lock.release), run(bank.exit), run(prices.release)
        assert not lock.locked()
    with bank:
        same(bank.variables["calls"], 4)


def test_another_task_cannot_continue_a_block(server):
    async def request(subject):
        with subject.block():
            await asyncio.sleep(0)
            enter(subject)

    async def requests(subject):
        return await asyncio.gather(request(subject), request(subject), return_exceptions=True)

    use(server)
    for kind in REENTRANT:
        same(list(map(type, asyncio.run(requests(Subject(server, dmonitor, kind))))), [type(None), AlreadyInside])


def test_a_task_shares_its_block_only_with_its_children(server):
    async def child():
        enter(subject), subject.write("child")

    async def sibling():
        if kind == "transaction":
            raises(NotInside, subject.write, "sibling")
        else:
            raises(NotInside, subject.object.release)
            same(getattr(subject.object, "acquire_write" if kind == "write" else "acquire")(False), False)

    async def holder():
        earlier = asyncio.create_task(sibling())
        with subject.block():
            await asyncio.gather(earlier, child(), asyncio.wait_for(child(), 30))

    class Case(unittest.IsolatedAsyncioTestCase):
        async def asyncSetUp(self):
            self.addCleanup((stack := contextlib.ExitStack()).close)
            stack.enter_context(subject.block())

        async def runTest(self):
            await child()

    use(server)
    for kind in REENTRANT:
        subject = Subject(server, dmonitor, kind)
        asyncio.run(holder())
        same(Case().run().errors, [])


def test_another_callback_cannot_continue_a_transaction(server):
    use(server)
    subject, stack, errors = Subject(server, dmonitor, "transaction"), contextlib.ExitStack(), []
    with contextlib.closing(asyncio.new_event_loop()) as loop, unittest.TestCase().assertLogs("dmonitor", "ERROR"):
        loop.set_exception_handler(lambda _, context: errors.append(type(context["exception"])))
        for _ in range(2):
            loop.call_soon(stack.enter_context, subject.block())
        loop.call_soon(subject.write, "a")
        loop.call_soon(stack.__exit__, EOFError, EOFError(), None)
        loop.run_until_complete(asyncio.sleep(0))
    same(errors, [AlreadyInside])


def test_a_callback_nests_in_a_tasks_lock_but_not_in_its_transaction(server):
    async def holder():
        (loop := asyncio.get_running_loop()).set_exception_handler(lambda _, context: errors.append(type(context["exception"])))
        loop.call_soon(enter, subject)
        with subject.block():
            await asyncio.sleep(0)

    use(server)
    for kind in REENTRANT:
        subject, errors = Subject(server, dmonitor, kind), []
        asyncio.run(holder())
        same(errors, [AlreadyInside] if kind == "transaction" else [], kind)


def test_requests_share_the_block_of_their_lifespan(server):
    try:
        from starlette.applications import Starlette
    except ImportError:
        raise Skip("starlette is not installed")

    @contextlib.asynccontextmanager
    async def lifespan(_):
        with subject.block():
            yield

    async def serve():
        events, replies = asyncio.Queue(), asyncio.Queue()
        application = asyncio.create_task(Starlette(lifespan=lifespan)({"type": "lifespan"}, events.get, replies.put))
        events.put_nowait({"type": "lifespan.startup"})
        same(await replies.get(), {"type": "lifespan.startup.complete"})
        enter(subject)
        events.put_nowait({"type": "lifespan.shutdown"})
        await application

    use(server)
    subject = Subject(server, dmonitor, "RLock")
    asyncio.run(serve())


def test_a_request_waits_while_a_stream_enters_again_in_another_thread(server):
    try:
        from anyio.to_thread import run_sync
    except ImportError:
        raise Skip("anyio is not installed")

    def stream():
        with subject.block():
            yield
            nested()

    def nested():
        with subject.block():
            inside.set()
            queued(server, subject.name)

    async def requests():
        await run_sync(next, steps := stream())
        rest = background(list, steps)
        assert inside.wait(30)
        await asyncio.create_task(run_sync(enter, subject))
        rest.result(30)

    use(server)
    subject, inside = Subject(server, dmonitor, "transaction"), threading.Event()
    asyncio.run(requests())


def test_requests_of_one_task_group_wait_for_each_other(server):
    try:
        from anyio import create_task_group
        from anyio.to_thread import run_sync
    except ImportError:
        raise Skip("anyio is not installed")

    async def first(group):
        await run_sync((dependency := manager(subject)).__enter__)
        await run_sync(enter, subject)
        group.start_soon(run_sync, enter, subject)
        await asyncio.to_thread(queued, server, subject.name)
        await run_sync(dependency.__exit__, None, None, None)

    async def requests():
        async with create_task_group() as group:
            group.start_soon(first, group)

    use(server)
    subject = Subject(server, dmonitor, "transaction")
    asyncio.run(requests())


def test_the_owner_enters_again(server):
    def one_job(subject):
        for _ in range(2):
            with manager(subject), manager(subject):
                enter(subject)
            for _ in subject.steps():
                enter(subject)
            next(steps := subject.steps())
            enter(subject)
            next(steps, None)
            with contextlib.ExitStack() as stack:
                for _ in range(2):
                    stack.enter_context(subject.block())
                    enter(subject)
        with contextlib.ExitStack() as stack:
            for block in subject.block(), manager(subject), None:
                stack.enter_context(block) if block else enter(subject)
        streams = [subject.steps(), subject.steps()]
        for steps in streams * 2:
            here(next, steps, None)
            enter(subject)
        with manager(subject):
            asyncio.run(in_task(subject))

    async def in_task(subject):
        enter(subject)

    def several_jobs(subject):
        with manager(subject):
            yield
            enter(subject)

    use(server)
    for run, kind in itertools.product([here, *[pool() for pool in POOLS]], REENTRANT):
        run(one_job, subject := Subject(server, dmonitor, kind))
        run(next, steps := several_jobs(subject)), run(next, steps, None)
    in_new_thread(list, heapq.merge(subject.steps(), subject.steps(), key=bool))
    run, subject = executor(), Subject(server, dmonitor, "read")
    run(next, steps := subject.steps()), run(enter, subject), run(steps.close)


def available(kind, name):
    permits = getattr(dmonitor, kind)(2, name=name)
    return sum(permits.acquire(False) for _ in range(4))


@ends_the_server
def test_a_restart_adds_no_permit_whichever_caller_releases(server):
    def in_task(kind, name, method):
        async def call():
            await getattr(getattr(aio, kind)(2, name=name), method)()

        asyncio.run(call())

    def in_thread(kind, name, method):
        in_new_thread(getattr(getattr(dmonitor, kind)(2, name=name), method))

    use(server)
    ways = in_task, in_thread
    cases = [(next(names), *case) for case in itertools.product(("Semaphore", "BoundedSemaphore"), ways, ways)]
    for name, kind, acquire, _ in cases * 2:
        acquire(kind, name, "acquire")
    signals = dmonitor.Semaphore(0)
    signals.release(), signals.acquire()
    with restarted(server):
        for name, kind, acquire, release in cases:
            acquire(kind, name, "acquire")
            releases = [background(release, kind, name, "release") for _ in range(3)]
            same(sum(isinstance(each.exception(30), SessionLost) for each in releases), 2, kind)
            same(available(kind, name), 2, kind)
        signals.release()
        assert signals.acquire(False)


if __name__ == "__main__":
    multiprocessing.set_start_method("fork")  # with other methods, ThreadPool starts a resource tracker
    main(with_server)
