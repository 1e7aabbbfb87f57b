"""Runs blocking C calls in worker threads for asyncio. To save threads, the tasks that use the same lock, queue or other object
queue up in the event loop, and only the first few get a thread."""

import asyncio
import contextvars
import copy
import errno
import itertools
import os
import time
from collections import OrderedDict
from collections.abc import Awaitable, Callable, Generator, Hashable
from functools import partial
from multiprocessing import util
from typing import Any, TypeVar
from weakref import WeakKeyDictionary, WeakSet, WeakValueDictionary, finalize

from . import _caller
from ._arguments import time_left
from ._caller import Caller
from ._library import Error, NoServer, NotConfirmed
from ._monitor import Monitor
from ._workers import Job, new_eventfd

T = TypeVar("T")

WIDTH = 8  # the maximum number of concurrent requests of one kind on one object, if the server can overlap them
CLEANUP_SECONDS = 1  # a cancelled call waits this long for its clean-up, which then continues in the background
EXIT_SECONDS = 6  # a process that exits waits this long for background jobs
# A call that is queued behind background changes fails once it is GRACE_SECONDS past its deadline and those changes have made no
# progress for STALL_SECONDS.
GRACE_SECONDS, STALL_SECONDS = 0.25, 1
# When a call finds an object unavailable, up to this many queued calls whose deadlines have passed reuse that result instead of
# asking the server; see take_turn().
SHARED_MAX = 256

_callers: "WeakKeyDictionary[asyncio.Task[Any], Caller]" = WeakKeyDictionary()
_channels: "WeakValueDictionary[Hashable, Channel]" = WeakValueDictionary()
_background: set[Job] = set()
# For each call whose task does not have the result yet: its loop, and how to undo it.
_undelivered: dict[Job, tuple[asyncio.AbstractEventLoop, Callable[[], object]]] = {}
_finalizers: list[object] = []
_watched: "WeakSet[asyncio.AbstractEventLoop]" = WeakSet()
_never_readable: list[int] = []
on_close: list[Callable[[], None]] = []  # these run whenever a loop has been closed


def task_owner() -> Caller:
    """Return the Caller that identifies the current task as an owner of locks and permits."""
    task = asyncio.current_task() if asyncio._get_running_loop() else None
    return Caller() if task is None else _callers.get(task) or _callers.setdefault(task, Caller())


class _JobCaller(Caller):
    shares_sessions = False

    def __init__(self, owner: Caller) -> None:
        self.process, self.identity, self.groups, self.permits = owner.process, owner.identity, owner.groups, owner.permits


def task_caller(owner: Caller | None = None) -> Caller:
    """Return a new Caller for one worker thread call. It owns the same locks as the current task, or as `owner`. A Caller also
    stores the state of the call in progress, so concurrent calls each need their own."""
    return _JobCaller(owner or task_owner())


def in_loop(function: Callable[[], object], if_closed: Callable[[], object] = bool) -> Callable[[], None]:
    """Return a thread-safe callback that schedules `function` in the current loop, or calls `if_closed` if that is closed."""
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
    """Return a future for the job's result. Cancelling the future does not cancel the job."""
    def deliver() -> None:
        try:
            loop.call_soon_threadsafe(resolve, future, job.value, job.error)
        except RuntimeError:  # the loop is closed
            _abandon(job)

    loop = asyncio.get_running_loop()
    future = loop.create_future()
    job.then(deliver)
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


def start(function: Callable[[], Any], after: Job | None = None, caller: Caller | None = None, releases: bool = False) -> Job:
    if not _finalizers:  # unlike atexit handlers, util.Finalize also runs in multiprocessing's child processes
        _finalizers.append(util.Finalize(None, _finish_background, exitpriority=0))
    job = Job(function, caller or task_caller(), releases)
    if releases:
        _background.add(job)
        job.callbacks.append(partial(_background.discard, job))
    if after is None:
        job.start()
    else:
        after.then(job.start)
    return job


def start_in_background(function: Callable[[], Any], after: Job | None = None, caller: Caller | None = None) -> Job:
    """Start a job that runs to its end even if its task is cancelled or the loop is closed."""
    return start(function, after, caller, True)


def _abandon(job: Job) -> Job:
    """Cancel `job` and start a job that undoes its effect. Return the new job, or `job` itself if there is nothing to undo."""
    if (entry := _undelivered.pop(job, None)) is None:
        return job
    job.cancel()
    return start_in_background(entry[1], job, job.caller)


def _watch(loop: asyncio.AbstractEventLoop) -> None:
    """Arrange for clean-up when `loop` closes. asyncio has no hook for that, but a closing loop drops its I/O callbacks. So
    register a callback on a descriptor that never becomes readable, and clean up when the callback object is freed. A timer
    callback would work too, but would slow down every iteration of the loop."""
    def never() -> None:
        pass

    if loop not in _watched:
        if not _never_readable:
            _never_readable.append(new_eventfd())
        contextvars.Context().run(loop.add_reader, _never_readable[0], never)  # do not retain the task's context
        _watched.add(loop)
        finalize(never, _clean_up_after_loops).atexit = False


def _clean_up_after_loops() -> None:
    for job, (loop, _) in _undelivered.copy().items():
        if loop.is_closed():
            _abandon(job)
    for function in on_close:
        function()
    for reference in _channels.valuerefs():
        if channel := reference():
            channel.forget_closed_loop()


def _finish_background() -> None:
    for job in list(_undelivered):
        _abandon(job)
    while jobs := set(_background):
        if not next(iter(jobs)).join(EXIT_SECONDS) and jobs <= _background:
            return  # give up: no job has finished within EXIT_SECONDS


async def _linger(job: Job) -> None:
    """Wait up to CLEANUP_SECONDS for the clean-up `job`. If the task is cancelled meanwhile, keep waiting and raise
    CancelledError at the end. The anyio library repeats a cancellation in every loop iteration, so otherwise its tasks would
    never wait."""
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
    """Await a background job. After a cancellation, wait up to CLEANUP_SECONDS for the job before raising."""
    try:
        await outcome(job)
    except asyncio.CancelledError:
        await _linger(job)
        raise


async def finish_block(job: Job, error: object) -> None:
    """Await the release `job` at the end of an `async with` block. `error` is the block's exception, if any. If the block was
    cancelled, ignore a failed release, so that the cancellation propagates."""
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
    """Return an awaitable for `job` that the user may ignore. Outside an event loop, block until the job is done."""
    if asyncio._get_running_loop():
        return outcome(job)
    job.join()
    job.result()
    return Done()


class Gate:
    """Admits `width` tasks at a time, in FIFO order."""

    def __init__(self, width: int) -> None:
        self.free = width
        self.waiters: "OrderedDict[asyncio.Future[bool], None]" = OrderedDict()

    async def enter(self, deadline: float | None) -> bool:
        if self.free:
            self.free -= 1
            return True
        future: "asyncio.Future[bool]" = asyncio.get_running_loop().create_future()
        self.waiters[future] = None
        try:
            return await until(future, deadline)
        except asyncio.CancelledError:
            if was_granted(future):
                self.leave()
            raise
        finally:
            self.waiters.pop(future, None)

    def leave(self) -> None:
        while self.waiters:
            if resolve(self.waiters.popitem(last=False)[0], True):
                return
        self.free += 1

    def share_failure(self, error: BaseException) -> None:
        """Fail all waiters with `error`, so that each need not try to reach a server that is down."""
        for future in self.waiters:
            resolve(future, error=copy.copy(error))


class Channel:
    """Orders the calls that one thread's tasks make on one object on the server. For example, all Lock("a") instances in a thread
    share one Channel."""

    width = 1
    key: Hashable = None
    loop: asyncio.AbstractEventLoop | None = None
    _latest: Job | None = None
    _progress = 0.0  # the monotonic time at which a job of send() last started or finished

    def __init__(self) -> None:
        self.gates: dict[Hashable, Gate] = {}

    def attach(self) -> None:
        loop = asyncio._get_running_loop()
        if loop is not self.loop:
            self.forget_closed_loop()
            if loop is not None:
                _watch(loop)
                self.loop = loop

    def forget_closed_loop(self) -> None:
        """Reset the queues if the loop has been closed, because its pending tasks would block them for ever."""
        if self.loop is not None and self.loop.is_closed():
            self.loop = None
            self._forget_tasks()

    def _forget_tasks(self) -> None:
        self.gates = {}

    def send(self, function: Callable[[], Any], caller: Caller | None = None) -> Job:
        """Run `function`, which changes the object's state, in the background. Later calls on this channel wait for it."""
        if self._latest is None or self._latest.done:
            self._latest, self._progress = None, time.monotonic()
        job = self._latest = start_in_background(function, self._latest, caller)
        job.then(self._note_progress)  # the bound method also keeps this channel alive until the job is done
        return job

    def _note_progress(self) -> None:
        self._progress = time.monotonic()

    def start(self, function: Callable[[], Any]) -> Job:
        return start(function, self._latest)

    def query_blocking(self, function: Callable[[], T]) -> T:
        """Call `function` after any pending changes, blocking the loop. This is for methods like locked(), which are not
        coroutines in asyncio."""
        if self._latest is not None:
            self._latest.join()
        return function()

    async def _follow(self, change: Job, deadline: float) -> None:
        ended = asyncio.get_running_loop().create_future()
        change.then(in_loop(lambda: resolve(ended)))
        while not change.done:
            if not (seconds := time_left(max(deadline + GRACE_SECONDS, self._progress + STALL_SECONDS))):
                raise NotConfirmed(errno.ECONNABORTED, "the server has not confirmed an earlier change; the call had no effect")
            await asyncio.wait([ended], timeout=seconds)

    async def call(self, function: Callable[[], T], deadline: float | None, undo: Callable[[Job], object] | None) -> T:
        """Call `function` in a worker thread. The call may succeed although the task never gets the result, for example after a
        cancellation. A worker thread then calls undo(job) to give back whatever was acquired."""
        earlier = self._latest
        if deadline is not None and earlier is not None and not earlier.done:
            await self._follow(earlier, deadline)
        job = start(function, None if earlier is None or earlier.done else earlier)
        _undelivered[job] = asyncio.get_running_loop(), lambda: undo and undo(job)
        try:
            result: T = await outcome(job)
            if _undelivered.pop(job, None) is None:  # the process is exiting, and its exit handler is undoing the call
                raise asyncio.CancelledError
            return result
        except BaseException as error:
            cleanup = _abandon(job)
            if not isinstance(error, GeneratorExit):
                await _linger(cleanup)
            raise

    def _gate(self, key: Hashable, kind: str) -> Gate:
        return self.gates.get(key) or self.gates.setdefault(key, Gate(WIDTH if kind == "query" else self.width))

    async def take_turn(
        self, kind: str, attempt: Callable[[float | None], T], deadline: float | None,
        undo: Callable[[Job], object] | None = None,
    ) -> T | None:
        """Wait behind the other calls of `kind`, and then call attempt(deadline), whose result is false on timeout.

        A call may reach its deadline while it is still queued in this process. It must not simply time out, because the item or
        permit may be available. So it moves to a second queue and asks the server once, without waiting. If nothing is available,
        the calls that were already behind it in that queue share the result and time out too."""
        gate = self._gate(kind, kind)
        if overdue := not await gate.enter(deadline):
            gate = self._gate((kind, "overdue"), kind)
            if not await gate.enter(None):
                return None
        try:
            others = list(itertools.islice(gate.waiters, SHARED_MAX)) if overdue else []
            if not (result := await self.call(lambda: attempt(deadline), deadline, undo)):
                for other in others:
                    resolve(other, False)
            return result
        except (NoServer, NotConfirmed) as error:
            if overdue or isinstance(error, NoServer):
                gate.share_failure(error)
            raise
        finally:
            gate.leave()

    async def query(self, function: Callable[[], T], deadline: float | None = None) -> T:
        """Make a call that does not wait for other clients."""
        results = await self.take_turn("query", lambda _: [function()], deadline)
        assert results is not None
        return results[0]


C = TypeVar("C", bound=Channel)


class Named:
    """The base of the asyncio classes."""

    _monitor: Monitor
    _used: Channel | None = None

    def _channel_of(self, kind: type[C]) -> C:
        key = _caller.current().identity, kind, self._monitor.server, self._monitor.name
        channel = self._used
        if channel is None or channel.key != key:
            channel = self._used = _channels.get(key) or _channels.setdefault(key, kind())
            channel.key = key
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
    _channels.clear()
    _never_readable.clear()


os.register_at_fork(after_in_child=_after_fork)
