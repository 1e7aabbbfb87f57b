"""A job does not continue what another job holds in the same thread, and a permit belongs to the whole process."""
import asyncio
import contextlib
import heapq
import itertools
import multiprocessing
import queue
import sys
import threading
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
                future.set_result(function(*arguments) if arguments else function())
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
    for pool in POOLS:
        check_refusal(server, pool())
    subject = Subject(server, dmonitor, "RLock")
    raises(AlreadyInside, ThreadPool(1).map, next, [subject.steps(), subject.steps()], 2)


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


def test_the_next_job_can_only_finish_an_explicit_acquisition(server):
    use(server)
    lock, bank = dmonitor.RLock("lock"), dmonitor.DistributedMonitor("bank")
    for run in executor(), thread_pool(), to_thread():
        run(lock.acquire), run(bank.enter)
        raises(AlreadyInside, run, lock.acquire)
        raises(AlreadyInside, run, bank.transaction().__enter__)
        run(bank.variables.clear), run(bank.exit), run(lock.release)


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
