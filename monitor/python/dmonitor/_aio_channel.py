"""How asyncio tasks use one name: they queue in the event loop, and worker threads make the calls of the first ones."""

import asyncio
import copy
import os
import time
from collections import OrderedDict
from collections.abc import Awaitable, Callable, Generator, Hashable
from multiprocessing import util
from typing import Any, TypeVar
from weakref import WeakKeyDictionary, WeakValueDictionary

from . import _caller
from ._arguments import sooner, time_left
from ._caller import Caller
from ._library import Error, NoServer
from ._monitor import Monitor
from ._workers import Job

T = TypeVar("T")

WIDTH = 8  # concurrent requests of one kind on one name, where the server can overlap them
CLEANUP_SECONDS = 1  # a cancelled call waits this long for its clean-up, which then continues in the background
EXIT_SECONDS = 6  # a process that exits waits this long for background jobs

_callers: "WeakKeyDictionary[asyncio.Task[Any], Caller]" = WeakKeyDictionary()
_channels: "WeakValueDictionary[Hashable, Channel]" = WeakValueDictionary()
_background: set[Job] = set()
_undelivered: dict[Job, Callable[[], object]] = {}  # how to undo each call whose task does not have the result yet
_finalizers: list[object] = []


def task_caller() -> Caller:
    """The current task as a caller. Each job needs its own copy, because a task can have several jobs."""
    task = asyncio.current_task() if asyncio._get_running_loop() else None
    caller = Caller()
    if task is not None:
        first = _callers.setdefault(task, caller)
        caller.identity, caller.groups, caller.permits = first.identity, first.groups, first.permits
    caller.shares_sessions = False
    return caller


def in_loop(function: Callable[[], object], if_closed: Callable[[], object] = bool) -> Callable[[], None]:
    """A function for any thread, which has the running loop call `function`."""
    def schedule() -> None:
        try:
            loop.call_soon_threadsafe(function)
        except RuntimeError:
            if_closed()

    loop = asyncio.get_running_loop()
    return schedule


def resolve(future: "asyncio.Future[Any]", value: object = None, error: BaseException | None = None) -> bool:
    if future.done() or future.get_loop().is_closed():
        return False
    if error is None:
        future.set_result(value)
    else:
        future.set_exception(error)
    return True


def outcome(job: Job) -> "asyncio.Future[Any]":
    """The job's result. Cancelling the future does not cancel the job."""
    future = asyncio.get_running_loop().create_future()
    job.then(in_loop(lambda: resolve(future, job.value, job.error), lambda: _abandon(job)))
    return future


async def until(future: "asyncio.Future[T]", deadline: float | None, expire: Callable[[], object] | None = None) -> T:
    """Await `future`. At the deadline, call `expire`, which by default resolves the future with False."""
    if deadline is None:
        return await future
    timer = future.get_loop().call_later(deadline - time.monotonic(), expire or (lambda: resolve(future, False)))
    try:
        return await future
    finally:
        timer.cancel()


def was_granted(future: "asyncio.Future[Any]") -> bool:
    return future.done() and not future.cancelled() and future.exception() is None and bool(future.result())


def start(function: Callable[[], Any], after: Job | None = None, caller: Caller | None = None) -> Job:
    if not _finalizers:  # unlike atexit, this also runs in the children of multiprocessing
        _finalizers.append(util.Finalize(None, _finish_background, exitpriority=0))
    job = Job(function, caller or task_caller())
    if after is None:
        job.start()
    else:
        after.then(job.start)
    return job


def start_in_background(function: Callable[[], Any], after: Job | None = None, caller: Caller | None = None) -> Job:
    """Start a job that runs to its end even if its task is cancelled or the loop is closed."""
    job = start(function, after, caller)
    _background.add(job)
    job.then(lambda: _background.discard(job))
    return job


def _abandon(job: Job) -> Job:
    """Cancel and undo a call, unless that has been done. Return the job to wait for."""
    if (undo := _undelivered.pop(job, None)) is None:
        return job
    job.cancel()
    return start_in_background(undo, job, job.caller)


def _finish_background() -> None:
    for job in list(_undelivered):
        _abandon(job)
    while jobs := set(_background):
        if not next(iter(jobs)).join(EXIT_SECONDS) and jobs <= _background:
            return  # the server does not reply


async def _linger(job: Job) -> None:
    """Wait briefly for a clean-up. Postpone cancellations, which anyio repeats in each iteration of the loop."""
    deadline, cancellation = time.monotonic() + CLEANUP_SECONDS, None
    ended = asyncio.get_running_loop().create_future()
    job.then(in_loop(lambda: resolve(ended)))
    while not ended.done() and time_left(deadline):
        try:
            await asyncio.wait([ended], timeout=time_left(deadline))
        except asyncio.CancelledError as error:
            cancellation = cancellation or error
    if cancellation:
        raise cancellation


async def finish(job: Job) -> None:
    """Await a background job, even for a moment after a cancellation."""
    try:
        await outcome(job)
    except asyncio.CancelledError:
        await _linger(job)
        raise


async def finish_block(job: Job, error: object) -> None:
    """Await the release at the end of an `async with` block. Its failure must not hide a cancellation."""
    try:
        if isinstance(error, asyncio.CancelledError):
            await _linger(job)
        elif not isinstance(error, GeneratorExit):
            await finish(job)
    except Error:
        if not isinstance(error, Error):
            raise


class Done:
    """An awaitable for a call that has already finished."""

    def __await__(self) -> Generator[None, None, None]:
        yield from ()


def optional(job: Job) -> Awaitable[Any]:
    """The result of a method that need not be awaited. Outside a loop, the method blocks instead."""
    if asyncio._get_running_loop():
        return outcome(job)
    job.join()
    job.result()
    return Done()


class Gate:
    """Admits `width` tasks at a time, in FIFO order.

    A timeout ends a task's wait only while an admitted task has found the object unavailable. A busy queue thus does not
    seem empty."""

    def __init__(self, width: int, blocked: int = 0) -> None:
        self.free, self.blocked = width, blocked
        self.waiters: "OrderedDict[asyncio.Future[bool], None]" = OrderedDict()
        self._overdue: "set[asyncio.Future[bool]]" = set()

    async def enter(self, deadline: float | None) -> bool:
        if self.free:
            self.free -= 1
            return True
        future: "asyncio.Future[bool]" = asyncio.get_running_loop().create_future()
        self.waiters[future] = None
        try:
            return await until(future, deadline, lambda: resolve(future, False) if self.blocked else self._overdue.add(future))
        except asyncio.CancelledError:
            if was_granted(future):
                self.leave()
            raise
        finally:
            self.waiters.pop(future, None)
            self._overdue.discard(future)

    def leave(self) -> None:
        while self.waiters:
            if resolve(self.waiters.popitem(last=False)[0], True):
                return
        self.free += 1

    def expire(self) -> None:
        for future in self._overdue:
            resolve(future, False)

    def share_failure(self, error: BaseException) -> None:
        """Spare each waiter its own attempt to reach a server that is down."""
        if isinstance(error, NoServer):
            for future in self.waiters:
                resolve(future, error=copy.copy(error))


class Channel:
    """What all objects of one class and name share within a thread."""

    width = 1
    _latest: Job | None = None
    _loop: asyncio.AbstractEventLoop | None = None

    def __init__(self) -> None:
        self.gates: dict[str, Gate] = {}

    def attach(self) -> None:
        """Forget the pending tasks of an earlier loop, which will never give up their turns."""
        if self._loop is not None and self._loop.is_closed():
            self._forget_tasks()
            self._loop = None
        self._loop = asyncio._get_running_loop() or self._loop

    def _forget_tasks(self) -> None:
        self.gates = {}

    def send(self, function: Callable[[], Any]) -> Job:
        """Make a change in the background. All later calls on the name wait for it."""
        self._latest = start_in_background(function, self._latest)
        self._latest.then(lambda: self)  # keeps the channel alive
        return self._latest

    def start(self, function: Callable[[], Any]) -> Job:
        return start(function, self._latest)

    def ask(self, function: Callable[[], T]) -> T:
        """Make a query that asyncio defines as synchronous. It blocks the loop."""
        if self._latest is not None:
            self._latest.join()
        return function()

    async def call(self, function: Callable[[], T], undo: Callable[[Job], object] | None = None) -> T:
        """Call `function` in a worker thread. If the task does not receive the result, call undo(job) there afterwards."""
        job = self.start(function)
        _undelivered[job] = lambda: undo and undo(job)
        try:
            result: T = await outcome(job)
            if _undelivered.pop(job, None) is None:  # the process is exiting
                raise asyncio.CancelledError
            return result
        except BaseException as error:
            cleanup = _abandon(job)
            if not isinstance(error, GeneratorExit):
                await _linger(cleanup)
            raise

    async def take_turn(
        self, kind: str, attempt: Callable[[float | None], T], deadline: float | None,
        undo: Callable[[Job], object] | None = None,
    ) -> T | None:
        """Wait behind the other calls of `kind`, and then call attempt(deadline), whose result is false on timeout."""
        gate = self.gates.get(kind) or self.gates.setdefault(kind, Gate(WIDTH if kind == "query" else self.width))
        if not await gate.enter(deadline):
            return None
        try:
            if result := await self.call(lambda: attempt(sooner(deadline, 0)), undo):
                return result
            gate.expire()
            if time_left(deadline) == 0:
                return result
            gate.blocked += 1
            try:
                return await self.call(lambda: attempt(deadline), undo)
            finally:
                gate.blocked -= 1
        except NoServer as error:
            gate.share_failure(error)
            raise
        finally:
            gate.leave()

    async def query(self, function: Callable[[], T]) -> T:
        """Make a call that does not wait for other clients."""
        results = await self.take_turn("query", lambda _: [function()], None)
        assert results is not None
        return results[0]


C = TypeVar("C", bound=Channel)


class Named:
    """The base of the asyncio classes."""

    _monitor: Monitor

    def _channel_of(self, kind: type[C]) -> C:
        key = _caller.current().identity, kind, self._monitor.server, self._monitor.name
        channel = self._used = _channels.get(key) or _channels.setdefault(key, kind())
        assert isinstance(channel, kind)
        channel.attach()
        return channel

    def __getstate__(self) -> dict[str, Any]:
        return {name: value for name, value in vars(self).items() if name != "_used"}

    def _text(self, state: str) -> str:
        return f"<{type(self).__module__}.{type(self).__name__} {self._monitor.name!r} object at {id(self):#x} [{state}]>"


def _after_fork() -> None:
    _callers.clear()
    _background.clear()
    _undelivered.clear()
    _finalizers.clear()


os.register_at_fork(after_in_child=_after_fork)
