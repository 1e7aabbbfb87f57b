"""Event, the semaphores and WorkQueue for asyncio. Each wraps the blocking class of the same name."""

import asyncio
import copy
from collections.abc import Awaitable, Callable, Iterable
from contextlib import suppress
from functools import partial
from queue import Empty, Full
from typing import Any, Generic, TypeVar

from . import _plain, events, semaphores, work_queue
from ._aio_block import AsyncBlock
from ._aio_channel import (
    WIDTH, Channel, Named, finish, in_loop, optional, resolve, start_in_background, task_caller, task_owner, until,
)
from ._arguments import Name, deadline_of, delay_ms, seconds_to_wait, sooner, time_left, time_limit
from ._caller import Hold
from ._connection import Connection, Pool
from ._library import Item
from ._shared import Shared
from ._workers import Job
from .queues import Serializer

T = TypeVar("T")
S = TypeVar("S", bound=Shared)


class QueueEmpty(Empty, asyncio.QueueEmpty):
    """Both queue.Empty and asyncio.QueueEmpty."""


class QueueFull(Full, asyncio.QueueFull):
    """Both queue.Full and asyncio.QueueFull."""


class _Wrapper(Named, Generic[S]):
    def __init__(self, blocking: S) -> None:
        self._blocking, self._monitor = blocking, blocking._monitor

    @property
    def _channel(self) -> Channel:
        return self._channel_of(Channel)

    @property
    def name(self) -> str:
        """The object's name, as in the blocking class."""
        return self._blocking.name

    async def discard(self) -> None:
        """Remove the object's state from the server, as in the blocking class."""
        await finish(self._channel.send(self._blocking.discard))


class _EventChannel(Channel):
    """The tasks that wait for one Event. A single job, `watcher`, waits on the server on behalf of all of them."""

    watcher: Job | None = None
    unset = False  # the watcher has seen that the event is not set
    just_set = False  # set() was called in this iteration of the loop
    clearing: Job | None = None  # the job of the latest clear()

    def __init__(self) -> None:
        super().__init__()
        # Maps each waiter's future to the last clear() call before its wait. In the sequence set(), clear(), wait(), the server's
        # notification of the set() can arrive late, and must not wake the new waiter.
        self.waiters: "dict[asyncio.Future[bool], Job | None]" = {}

    def _forget_tasks(self) -> None:
        super()._forget_tasks()
        if self.watcher is not None:
            self.watcher.cancel()
        self.waiters, self.watcher, self.just_set = {}, None, False

    def watch(self, event: events.Event) -> None:
        def wait() -> int | None:
            token = event._wait(sooner(None, 0))
            self.unset = token is None
            return event._wait(None) if token is None else token

        def ended() -> None:
            if self.watcher is not job:
                return
            self.watcher = None
            for future, clearing in list(self.waiters.items()):
                if job.error or clearing is None or (clearing.done and (clearing.value or 0) < job.value):
                    resolve(future, True, copy.copy(job.error))
                    del self.waiters[future]
            # The remaining waiters ignored this wakeup because it may predate their clear(). The next wait on the server starts
            # after those clear() calls, so its wakeup needs no such check.
            self.waiters = dict.fromkeys(self.waiters)
            self.watch(event)

        if self.waiters and self.watcher is None:
            self.unset = False
            job = self.watcher = self.start(wait)
            job.then(in_loop(ended))
        elif not self.waiters and self.watcher is not None:
            self.watcher.cancel()
            self.watcher = None


class Event(_Wrapper[events.Event]):
    """A flag that processes can wait for, like asyncio.Event. The arguments are those of dmonitor.Event."""

    def __init__(self, name: Name | None = None, server: str | None = None) -> None:
        super().__init__(events.Event(name, server))

    @property
    def _channel(self) -> _EventChannel:
        return self._channel_of(_EventChannel)

    def is_set(self) -> bool:
        """Return whether the flag is true. This blocks the loop for one round trip; `await wait(0)` does not."""
        return self._channel.query_blocking(self._blocking.is_set)

    def set(self) -> Awaitable[Any]:
        """Set the flag in the background, and wake all waiters. Await the result to get the confirmation."""
        channel = self._channel
        for future in channel.waiters:
            resolve(future, True)
            future.get_loop().call_soon_threadsafe(bool)  # a no-op that wakes the loop, in case set() runs in a signal handler
        channel.waiters.clear()
        channel.watch(self._blocking)
        if loop := asyncio._get_running_loop():
            channel.just_set = True
            loop.call_soon(setattr, channel, "just_set", False)
        return optional(channel.send(self._blocking.set))

    def clear(self) -> Awaitable[Any]:
        """Reset the flag in the background. Await the result to get the confirmation."""
        channel, event = self._channel, self._blocking
        channel.just_set, channel.clearing = False, channel.send(lambda: event._change(False))
        return optional(channel.clearing)

    async def wait(self, timeout: float | None = None) -> bool:
        """Wait until the flag is true. Return False if `timeout` seconds pass first."""
        channel, deadline = self._channel, deadline_of(timeout)
        if channel.just_set:
            return True
        if time_left(deadline) != 0:
            future: "asyncio.Future[bool]" = asyncio.get_running_loop().create_future()
            try:
                channel.waiters[future] = channel.clearing
                channel.watch(self._blocking)
                if await until(future, deadline) or channel.unset:
                    return future.result()
            finally:
                if future in channel.waiters:
                    del channel.waiters[future]
                    if not channel.waiters:
                        channel.watch(self._blocking)
        return await channel.query(lambda: self._blocking._poll(deadline), deadline)

    def __repr__(self) -> str:
        return self._text("set" if self._blocking._seen else "unset")


class Semaphore(_Wrapper[semaphores.Semaphore], AsyncBlock[None]):
    """A counting semaphore across processes, like asyncio.Semaphore.

    It shares its counter with the dmonitor.Semaphore of the same name. The
    permit of an `async with` block returns if its process is killed.
    """

    _class = semaphores.Semaphore

    def __init__(self, value: int = 1, *, name: Name | None = None, server: str | None = None) -> None:
        super().__init__(self._class(value, name=name, server=server))

    async def acquire(self, blocking: bool = True, timeout: float | None = None) -> bool:
        """Acquire one permit, like dmonitor.Semaphore.acquire()."""
        return await self._acquire(deadline_of(seconds_to_wait(blocking, timeout)), None)

    async def _acquire(self, deadline: float | None, hold: Hold | None) -> bool:
        def undo(job: Job) -> None:
            if job.value:
                self._blocking._release(1, [], hold.presence if hold else None)

        return bool(await self._channel.take_turn("acquire", partial(self._blocking._acquire, hold=hold), deadline, undo))

    def _send_release(self, n: int, hold: Hold) -> Job:
        progress: list[Any] = []
        caller = task_caller(hold.caller)
        caller.hold = hold
        self._blocking._claim(n, caller, progress)
        caller.hold = None
        return (hold.channel or self._channel).send(lambda: self._blocking._release(n, progress, hold.presence), caller)

    def release(self, n: int = 1) -> Awaitable[None]:
        """Release `n` permits in the background. Await the result to get the confirmation, or SessionLost."""
        return optional(self._send_release(n, Hold()))

    def locked(self) -> bool:
        """Return whether no permit is available. This blocks the loop while it asks the server."""
        return not self._channel.query_blocking(self._blocking._is_available)

    async def _enter(self, hold: Hold) -> None:
        await self._acquire(None, hold)
        hold.channel, hold.visit = self._channel, self._blocking._latest(task_owner())

    def _leave(self, hold: Hold, kind: object) -> Job:
        return self._send_release(1, hold)

    def __repr__(self) -> str:
        value = self._blocking._seen
        return self._text(f"unlocked, value:{value}" if value else "locked")


class BoundedSemaphore(Semaphore):
    """dmonitor.BoundedSemaphore for asyncio: the server releases the permits of a process that exits or crashes."""

    _class = semaphores.BoundedSemaphore

    def __init__(self, value: int = 1, *, name: Name | None = None, server: str | None = None) -> None:
        super().__init__(value, name=name, server=server)


class _QueueChannel(Channel):
    width = WIDTH

    def __init__(self) -> None:
        super().__init__()
        self.pools: dict[tuple[int, ...], Pool] = {}  # one pool for each combination of queue settings


class WorkQueue(_Wrapper[work_queue.WorkQueue[T]]):
    """dmonitor.WorkQueue for asyncio, with the same arguments and methods.

        async with jobs.reserve() as job:
            await process(job)

    All other methods are coroutines. A cancelled get or reserve leaves its
    items in the queue. A cancelled put may already have added its items.
    """

    def __init__(
        self, maxsize: int = 0, *, name: Name | None = None, server: str | None = None,
        serializer: Serializer | None = _plain, max_deliveries: int | None = None,
        max_bytes: int | None = None, retry_delay: float | None = None, max_retry_delay: float | None = None,
    ) -> None:
        super().__init__(work_queue.WorkQueue(
            maxsize, name=name, server=server, serializer=serializer, max_deliveries=max_deliveries,
            max_bytes=max_bytes, retry_delay=retry_delay, max_retry_delay=max_retry_delay,
        ))
        self.maxsize = maxsize

    @property
    def _channel(self) -> _QueueChannel:
        channel, settings = self._channel_of(_QueueChannel), self._blocking._settings
        if settings not in channel.pools:
            channel.pools[settings] = Pool(self._monitor.name, self._monitor.server, *settings)
        self._blocking._pool = channel.pools[settings]
        return channel

    async def put(self, item: T, block: bool = True, timeout: float | None = None, *, delay: float | None = None) -> None:
        """Add `item`, now or after `delay` seconds, or raise QueueFull."""
        await self.put_many([item], block, timeout, delay=delay)

    async def put_nowait(self, item: T, *, delay: float | None = None) -> None:
        """Equivalent to put(item, block=False, delay=delay)."""
        await self.put(item, False, delay=delay)

    async def put_many(
        self, items: Iterable[T], block: bool = True, timeout: float | None = None, *, delay: float | None = None
    ) -> None:
        """Add `items` in order. Any exception, including CancelledError, has the attribute `added`."""
        added = [0]
        try:
            deadline, ms = deadline_of(time_limit(block, timeout)), 0 if delay is None else delay_ms("delay", delay)
            send = partial(self._blocking._send, ms, self._blocking._encode_all(items), added)
            if not await self._channel.take_turn("delayed put" if ms else "put", send, deadline):
                raise QueueFull
        except BaseException as error:
            vars(error)["added"] = added[0]
            raise

    async def get(self, block: bool = True, timeout: float | None = None) -> T:
        """Remove and return the oldest item, or raise QueueEmpty."""
        return (await self.get_many(1, block, timeout))[0]

    async def get_nowait(self) -> T:
        """Equivalent to get(block=False)."""
        return await self.get(False)

    async def get_many(self, max_count: int, block: bool = True, timeout: float | None = None) -> list[T]:
        """Wait for one item, and return up to `max_count` items."""
        borrowed: work_queue.Borrowed = []
        deadline, count = deadline_of(time_limit(block, timeout)), work_queue.positive("max_count", max_count)
        channel, receive, undo = self._channel, partial(self._blocking._receive, borrowed), partial(self._blocking._undo, borrowed)
        while taken := await channel.take_turn("get", partial(receive, count), deadline, lambda _: undo()):
            if len(items := await self._decode(taken, undo)) == taken.count.value:
                break
            count = len(items) or 1
            await channel.call(partial(taken.unget, check=True), None, lambda _: undo())
        for pool, connection in borrowed:
            pool.idle += [connection]
        if not taken:
            raise QueueEmpty
        return items

    async def _decode(self, connection: Connection, undo: Callable[[BaseException], None]) -> list[T]:
        try:
            return self._blocking._decode(connection)
        except BaseException as error:
            # If `error` is SystemExit or the like, a cancellation during the clean-up must not replace it.
            with suppress(*[] if isinstance(error, Exception) else [asyncio.CancelledError]):
                await finish(start_in_background(partial(undo, error)))
            raise

    def reserve(self, block: bool = True, timeout: float | None = None) -> "Reservation[T]":
        """Return an asynchronous context manager. An exception or a cancellation in its block releases the item."""
        return Reservation(self, self._blocking.reserve(block, timeout))

    def reserve_failed(self) -> "Reservation[T]":
        """Like reserve(block=False), for the oldest failed item."""
        return Reservation(self, self._blocking.reserve_failed())

    async def retry(self, id: int | None = None) -> int:
        """Make the failed item `id`, or all failed items, ready again, and return their number."""
        return await self._channel.query(lambda: self._blocking.retry(id))

    async def join(self, timeout: float | None = None) -> bool:
        """Wait like dmonitor.WorkQueue.join(). Return False on timeout, and raise Unfinished if items have failed."""
        deadline = deadline_of(time_limit(True, timeout))
        return bool(await self._channel.take_turn("join", self._blocking._join, deadline))

    async def qsize(self) -> int:
        """Return the number of ready items."""
        return await self._channel.query(self._blocking.qsize)

    async def empty(self) -> bool:
        """Return whether no item is ready."""
        return await self.qsize() == 0

    async def full(self) -> bool:
        """Return whether the ready items fill the queue's capacity, and update `maxsize`."""
        full, self.maxsize = await self._channel.query(self._blocking.full), self._blocking.maxsize
        return full

    async def close(self) -> None:
        """Close the idle connections. A later call connects again."""
        await self._channel.query(self._blocking.close)

    def __repr__(self) -> str:
        return self._text(f"maxsize={self.maxsize}")


class Reservation(AsyncBlock[T]):
    """dmonitor.Reservation for `async with`."""

    id: int
    token: int
    deliveries: int
    _releasing: Job | None = None

    def __init__(self, queue: WorkQueue[T], blocking: work_queue.Reservation[T]) -> None:
        self._queue, self._blocking, self._monitor = queue, blocking, queue._monitor

    async def _enter(self, hold: Hold) -> T:
        self._blocking._check_unused()
        # work on a copy: after a cancellation, a worker thread may still be putting the item back
        held = copy.copy(self._blocking)
        held._item = Item()
        kind, deadline = "failed" if held._flags else "get", deadline_of(held._timeout)
        if not (connection := await self._queue._channel.take_turn(kind, held._receive, deadline, lambda _: held._undo())):
            held._undo()
            raise QueueEmpty
        self._blocking, self._releasing = held, None
        self.id, self.token, self.deliveries = held.id, held.token, held.deliveries
        return (await self._queue._decode(connection, held._undo))[0]

    def _leave(self, hold: Hold, kind: object) -> Job:
        return start_in_background(partial(self._blocking._leave, kind is not None), self._releasing)

    def release(self, *, delay: float | None = None) -> Awaitable[None]:
        """Release the item in the background, as in the blocking class. Await the result for the confirmation."""
        self._blocking._delay_ms(delay)  # validate `delay` now, because the caller may never await the result
        self._releasing = start_in_background(partial(self._blocking.release, delay=delay), self._releasing)
        return optional(self._releasing)
