"""Lock, Condition and DistributedMonitor for asyncio."""

import asyncio
import copy
import errno
import inspect
from collections import OrderedDict
from collections.abc import Awaitable, Callable
from contextlib import AsyncContextDecorator, suppress
from typing import Any
from weakref import WeakSet

from ._aio_block import AsyncBlock
from ._aio_channel import (
    Channel, Done, Gate, Named, finish, in_loop, optional, outcome, resolve, start_in_background, task_caller, task_owner, until,
    was_granted,
)
from ._arguments import Name, deadline_of, new_name, seconds_to_wait, text_of, time_left
from ._caller import Hold, is_running
from ._library import AlreadyInside, Error, NoServer, NotInside
from ._monitor import Monitor, owned
from ._visit import Visit
from ._workers import Cancelled, Job
from .locks import check_on_lost, timed_out
from .monitor import Ownership, is_interrupt, variables_of

# After a `break` out of an async generator, asyncio needs two loop iterations per nested generator to close it and so release its
# lock. _is_own() waits at most this many iterations for that.
CLOSING_ITERATIONS = 10

_held: "set[_LockChannel]" = set()  # keeps the channels of held locks alive, even if the user drops the Lock objects
_callbacks: "set[asyncio.Future[Any]]" = set()


class _Waiters:
    """The tasks that wait on one condition. Only the first task's wait is sent to the server, on behalf of all of them.

    The server's reply does not distinguish notify() from notify_all(), so every wakeup wakes all of these tasks."""

    closing: Job | None = None

    def __init__(self, channel: "_LockChannel", condition: str, visit: Visit) -> None:
        self.futures: "OrderedDict[asyncio.Future[bool], None]" = OrderedDict()
        self._table, self._condition, self._visit = channel.conditions, condition, visit
        self._table[condition] = self
        self._open = {self: True}  # a flag that end() tests and clears atomically with pop(), so that it runs only once
        visit.commit = True  # mark the lock as released on purpose, so that the wait does not trigger the on_lost callback
        self._job = channel.start(lambda: visit.wait(condition, None))
        self._job.then(in_loop(self._woken, self.end))

    def wake(self, count: int, error: BaseException | None = None) -> int:
        """Wake up to `count` tasks, raising `error` in them if it is given. Return the number of tasks woken."""
        woken = 0
        while self.futures and woken < count:
            woken += resolve(self.futures.popitem(last=False)[0], True, copy.copy(error))
        self.end_if_empty()
        return woken

    def _woken(self) -> None:
        if not all(future.done() for future in self.futures):
            self._visit.relay = None
        self.wake(len(self.futures), self._job.error)

    def end_if_empty(self) -> None:
        if not self.futures:
            self.end()

    def end(self) -> None:
        if self._open.pop(self, False):
            del self._table[self._condition]
            self._job.cancel()
            self.closing = start_in_background(self._close, self._job)

    def _close(self) -> None:
        """Release the monitor, which the shared wait reacquired when it ended. Normally do so without a commit, which passes an
        unused wakeup and the `abandoned` (owner crashed) flag on to other clients. But if the wait was cancelled before it was
        sent, the task's changes to variables are still unwritten, so commit them."""
        self._visit.commit = isinstance(self._job.error, Cancelled)
        if isinstance(self._job.error, Error):
            self._visit.error = self._job.error  # so that the waiter sees the error even if it has already timed out
        self._visit.close()


class _LockChannel(Channel):
    visit: Visit | None = None

    def __init__(self) -> None:
        super().__init__()
        self.gate = Gate(1)
        self.conditions: dict[str, _Waiters] = {}
        self.losers: "WeakSet[Any]" = WeakSet()  # tasks that released the lock in wait() and have not reacquired it
        self._vacated: list[Gate] = []

    def attach(self) -> None:
        super().attach()
        while self._vacated:
            self._vacated.pop().leave()

    def detach(self, collecting: bool = False) -> None:
        """Mark the lock as free in this thread, and admit the next queued task. When called from another thread or during garbage
        collection (`collecting`), schedule the admission in the event loop instead."""
        gate, loop, self.visit = self.gate, self.loop, None
        _held.discard(self)
        if loop is not None and loop is asyncio._get_running_loop() and not collecting:
            return gate.leave()
        self._vacated.append(gate)
        if loop is not None:
            with suppress(RuntimeError):  # the loop is closed
                loop.call_soon_threadsafe(self.attach)

    def send_exit(self, visit: Visit, collecting: bool = False) -> Job:
        visit.finish_values()
        visit.commit = True
        job = self.send(visit.release, visit.caller)
        self.detach(collecting)
        return job

    def _forget_tasks(self) -> None:
        conditions, self.conditions, self.gate = self.conditions, {}, Gate(int(self.visit is None))
        for waiters in list(conditions.values()):
            waiters.end()


class _Lockable(Named, Ownership):
    _on_lost: Callable[[], object] | None = None

    @property
    def _channel(self) -> _LockChannel:
        return self._channel_of(_LockChannel)

    def _visit(self) -> Visit:
        if (visit := self._channel.visit) is None:
            raise self._not_inside()
        return visit

    def _not_inside(self) -> NotInside:
        return NotInside(errno.EPERM, f"no task holds monitor {self._monitor.name}")

    async def _is_own(self) -> bool:
        """Whether this task holds the lock. A generator that the task has left with `break` may still hold it, so first give the
        loop time to close such generators."""
        for _ in range(CLOSING_ITERATIONS):
            visit = self._channel.visit
            if visit is None or not owned([visit], task_owner()):
                return False
            if not any(hold.caller and hold.streams and not is_running([hold]) for hold in visit.holds):
                break
            await asyncio.sleep(0)
        visit = self._channel.visit
        return visit is not None and bool(owned([visit], task_owner()))

    async def _acquire(self, deadline: float | None) -> bool:
        def enter() -> bool:
            if not (entered := visit.enter(deadline)):
                visit.close()
            elif report is not None:
                visit.watch(report)
            return entered

        channel, report = self._channel, in_loop(self._report_loss) if self._on_lost else None
        visit, gate = Visit(self._monitor.name, self._monitor.server, task_caller()), channel.gate
        if not await gate.enter(deadline):
            return False
        try:
            if await channel.call(enter, deadline, lambda _: visit.close()):
                channel.visit = visit
                channel.losers.discard(asyncio.current_task())
                _held.add(channel)
        except NoServer as error:
            gate.share_failure(error)
            raise
        finally:
            if channel.visit is not visit:
                gate.leave()
        return channel.visit is visit

    def _report_loss(self) -> None:
        if self._on_lost and inspect.iscoroutine(result := self._on_lost()):
            _callbacks.add(task := asyncio.ensure_future(result))
            task.add_done_callback(_callbacks.discard)

    def _detach(self) -> Visit:
        visit = self._visit()
        self._channel.detach()
        return visit

    def _has_lost(self) -> bool:
        losers = self._channel.losers
        return bool(losers and asyncio._get_running_loop()) and asyncio.current_task() in losers

    def _release(self) -> Awaitable[None]:
        return Done() if self._has_lost() else optional(self._send_exit())

    def _send_exit(self) -> Job:
        return self._channel.send_exit(self._visit())

    def _join(self, hold: Hold) -> None:
        channel = self._channel
        hold.channel, hold.visit = channel, channel.visit

    def _is_taken(self, visit: Visit, hold: Hold) -> bool:
        """Whether another block or task has taken the lock. The `async with` block `hold` is ending, but it released the lock
        midway, and the lock has since been acquired again as `visit`. If this returns True, the block must not release it."""
        if hold.caller is None:
            return self._has_lost()
        return any(other.caller for other in visit.holds) or (hold.waiting and visit.caller.identity is not hold.caller.identity)

    def _leave(self, hold: Hold, kind: object) -> Job | None:
        channel: _LockChannel = hold.channel or self._channel
        visit = channel.visit
        if visit is None or (visit is not hold.visit and self._is_taken(visit, hold)):
            if kind is None and not hold.waiting and not self._has_lost():
                raise self._not_inside()
            return None
        for unfinished in visit.transactions[:1]:
            visit.end_transaction(unfinished, True)
            hold.aborted = unfinished.aborted = True
        return channel.send_exit(visit, kind is GeneratorExit)

    async def _wait(self, condition: str, timeout: float | None) -> bool:
        channel, deadline, held = self._channel, deadline_of(timeout), self._visit()
        future: "asyncio.Future[bool]" = asyncio.get_running_loop().create_future()
        held.write_back()
        for hold in held.holds:
            hold.waiting = True
        if waiters := channel.conditions.get(condition):
            job = self._send_exit()
            job.then(in_loop(lambda: job.error and resolve(future, error=job.error)))
        else:
            waiters = _Waiters(channel, condition, self._detach())
        waiters.futures[future] = None
        channel.losers.add(asyncio.current_task())
        interruption: BaseException | None = None
        try:
            await until(future, deadline)
        except (asyncio.CancelledError, Exception) as error:
            interruption = error
        finally:
            waiters.futures.pop(future, None)
            waiters.end_if_empty()
        interruption = await self._reacquire(held, waiters.closing) or interruption
        channel.losers.discard(asyncio.current_task())
        if interruption := interruption or copy.copy(held.loss or held.error):
            if was_granted(future):
                self._notify(condition, 1)
            raise interruption
        return future.result()

    async def _reacquire(self, held: Visit, closing: Job | None) -> BaseException | None:
        """Reacquire the lock after a wait, even if the task is cancelled, as asyncio does. Return any cancellation for the caller
        to raise."""
        async def reacquire() -> None:
            if closing is not None:
                await outcome(closing)  # wait for _Waiters._close(), which records any failure to write the variables
            await self._acquire(None)
            visit = self._visit()
            visit.caller, visit.holds, visit.transactions, visit.values = held.caller, held.holds, held.transactions, held.values
            for hold in held.holds:
                hold.visit, hold.waiting = hold.caller and visit, False

        task, cancellation = None, None
        while task is None or task.cancelled():
            task = asyncio.ensure_future(reacquire())
            while not task.done():
                try:
                    await asyncio.wait([task])
                except asyncio.CancelledError as error:
                    cancellation = error
        if cancellation and task.exception():
            raise cancellation
        task.result()
        return cancellation

    def _notify(self, condition: str, count: int) -> None:
        visit, waiters = self._visit(), self._channel.conditions.get(condition)
        visit.signal(condition, count - (waiters.wake(count) if waiters else 0))

    def _notify_all(self, condition: str) -> None:
        self._visit().broadcast(condition)
        if waiters := self._channel.conditions.get(condition):
            waiters.wake(len(waiters.futures))

    def _state(self) -> str:
        return "locked" if self._used in _held else "unlocked"

    def __repr__(self) -> str:
        return self._text(self._state())


class Lock(_Lockable, AsyncBlock[None]):
    """A lock across processes, like asyncio.Lock.

    The arguments and attributes are those of dmonitor.Lock, with which it
    shares the lock of the same name. The event loop calls `on_lost`, which
    may be a coroutine function.
    """

    def __init__(
        self, name: Name | None = None, server: str | None = None, *,
        timeout: float | None = None, on_lost: Callable[[], object] | None = None,
    ) -> None:
        check_on_lost(on_lost)
        self._monitor = Monitor(new_name() if name is None else text_of(name), server)
        self._timeout, self._on_lost = seconds_to_wait(True, timeout), on_lost
        self._conditions = 0

    @property
    def name(self) -> str:
        """The lock's name; generated if none was given."""
        return self._monitor.name

    async def acquire(self, blocking: bool = True, timeout: float | None = None) -> bool:
        """Acquire the lock, like dmonitor.Lock.acquire()."""
        seconds = self._timeout if blocking and timeout is None else seconds_to_wait(blocking, timeout)
        return await self._acquire(deadline_of(seconds))

    def release(self) -> Awaitable[None]:
        """Release the lock in the background. Await the result to get the confirmation, or SessionLost."""
        return self._release()

    def locked(self) -> bool:
        """Return whether any client holds the lock. This may block the loop for one round trip."""
        channel = self._channel
        if channel.visit is not None and channel.visit.entered():
            return True
        return channel.query_blocking(self._monitor.locked)

    async def _enter(self, hold: Hold) -> None:
        if not await self.acquire():
            raise timed_out(self.name, self._timeout)
        self._join(hold)


class Condition(AsyncBlock[None]):
    """A condition variable across processes, like asyncio.Condition.

    The arguments are those of dmonitor.Condition, except that `lock` is a
    dmonitor.aio.Lock. A notification from another process or thread wakes
    all waiting tasks of an event loop, so test the predicate in a loop.
    """

    def __init__(self, lock: Lock | None = None, *, name: Name | None = None, server: str | None = None) -> None:
        if lock is None:
            lock, name = Lock(name, server), None
        elif not isinstance(lock, Lock):
            raise TypeError(f"a Condition requires a dmonitor.aio.Lock, not {lock!r}")
        elif server not in (None, lock._monitor.endpoint):
            raise ValueError(f"the condition's server {server} differs from that of its lock: omit it")
        lock._conditions += 1
        self._lock, self._name = lock, f"condition/{lock._conditions}" if name is None else text_of(name)
        self.acquire, self.release, self.locked = lock.acquire, lock.release, lock.locked

    @property
    def _monitor(self) -> Monitor:  # type: ignore[override]
        return self._lock._monitor

    async def _enter(self, hold: Hold) -> None:
        await self._lock._enter(hold)

    def _leave(self, hold: Hold, kind: object) -> Job | None:
        return self._lock._leave(hold, kind)

    async def wait(self, timeout: float | None = None) -> bool:
        """Release the lock, wait for a notification, and reacquire the lock, even if cancelled. Return False on timeout."""
        return await self._lock._wait(self._name, timeout)

    async def wait_for(self, predicate: Callable[[], Any], timeout: float | None = None) -> Any:
        """Wait until predicate() is true or `timeout` seconds have passed, and return its last result."""
        deadline = deadline_of(timeout)
        while not (result := predicate()) and time_left(deadline) != 0:
            await self.wait(time_left(deadline))
        return result

    def notify(self, n: int = 1) -> None:
        """Wake `n` waiters, those of this event loop first. The caller must hold the lock."""
        self._lock._notify(self._name, n)

    def notify_all(self) -> None:
        """Wake all current waiters. The caller must hold the lock."""
        self._lock._notify_all(self._name)

    def __repr__(self) -> str:
        return f"<{type(self).__module__}.{type(self).__name__} {self._name!r} object at {id(self):#x} [{self._lock._state()}]>"


class DistributedMonitor(_Lockable, AsyncBlock["DistributedMonitor"]):
    """dmonitor.DistributedMonitor for asyncio.

        async with DistributedMonitor("door") as door:
            door.variables["visits"] = door.variables.get("visits", 0) + 1

    Await enter(), exit(), wait() and check(). The other members send no
    message, so they are not coroutines.
    """

    def __init__(self, monitor_name: Name, server_address: str | None = None) -> None:
        self._monitor = Monitor(text_of(monitor_name), server_address)
        self.variables, self.raw = variables_of(self._visit)

    @property
    def monitor_name(self) -> str:
        """The name that identifies the monitor."""
        return self._monitor.name

    @property
    def server_address(self) -> str:
        """The server's endpoint."""
        return self._monitor.endpoint

    async def enter(self, timeout: float | None = None) -> bool:
        """Acquire the monitor. Return False on timeout, and raise AlreadyInside if this task holds it."""
        if await self._is_own():
            raise AlreadyInside(errno.EDEADLK, f"this task already holds monitor {self.monitor_name}")
        return await self._acquire(deadline_of(timeout))

    def exit(self) -> Awaitable[None]:
        """Write the changed variables and release the monitor. Await the result to get the confirmation."""
        return self._release()

    async def _enter(self, hold: Hold) -> "DistributedMonitor":
        await self.enter()
        self._join(hold)
        return self

    def _leave(self, hold: Hold, kind: object) -> Job | None:
        visit = (hold.channel or self._channel).visit
        if is_interrupt(kind) and visit is not None and (visit is hold.visit or not self._is_taken(visit, hold)):
            visit.undo()
        return super()._leave(hold, kind)

    def transaction(self) -> "_Transaction":
        """Like dmonitor.DistributedMonitor.transaction(). A cancellation inside the block also undoes it."""
        return _Transaction(self)

    async def wait(self, condition_name: str, timeout: float | None = None) -> bool:
        """Write the changed variables, and wait like Condition.wait()."""
        return await self._wait(text_of(condition_name), timeout)

    def signal(self, condition_name: str) -> None:
        """Wake one waiter, like Condition.notify()."""
        self._notify(text_of(condition_name), 1)

    def broadcast(self, condition_name: str) -> None:
        """Wake all current waiters on the condition."""
        self._notify_all(text_of(condition_name))

    async def check(self) -> None:
        """Ask the server whether the monitor is still held, and raise an exception if it is not."""
        await finish(self._channel.send(self._visit().check))


class _Transaction(AsyncBlock[DistributedMonitor], AsyncContextDecorator):
    def __init__(self, owner: DistributedMonitor) -> None:
        self._owner, self._monitor = owner, owner._monitor

    async def _enter(self, hold: Hold) -> DistributedMonitor:
        hold.nested = await self._owner._is_own()
        if not hold.nested:
            await self._owner.enter()
        self._owner._join(hold)
        hold.visit.begin_transaction(hold)
        return self._owner

    def _leave(self, hold: Hold, kind: object) -> Job | None:
        visit = hold.channel and hold.channel.visit
        if visit and (visit is hold.visit or not (hold.nested or self._owner._is_taken(visit, hold))):
            visit.end_transaction(hold, kind is not None)
        return None if hold.nested else self._owner._leave(hold, kind)
