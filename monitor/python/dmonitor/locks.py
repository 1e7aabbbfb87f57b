"""Distributed versions of threading.Lock, RLock and Condition."""

import errno
import inspect
from collections.abc import Callable
from typing import Any

from ._arguments import Name, deadline_of, new_name, seconds_to_wait, text_of, time_left
from ._block import Block
from ._interruption import complete
from ._library import Timeout
from ._monitor import Monitor
from ._visit import Visit
from .monitor import Ownership


def timed_out(name: str, timeout: float | None) -> Timeout:
    return Timeout(errno.ETIMEDOUT, f"lock {name} was not acquired within {timeout} s")


def check_on_lost(on_lost: Callable[[], object] | None) -> None:
    """Raise TypeError now if `on_lost` cannot be called without arguments, rather than when the lock is lost."""
    try:  # check only the signatures of Python functions, because those of compiled functions are unreliable
        if on_lost is not None and (not callable(on_lost) or inspect.isfunction(getattr(on_lost, "__func__", on_lost))):
            inspect.signature(on_lost, follow_wrapped=False).bind()
    except TypeError:
        raise TypeError(f"on_lost must be callable without arguments, and {on_lost!r} is not") from None


class Lock(Ownership, Block[bool]):
    """A mutual exclusion lock across processes, like threading.Lock.

    All processes that use the same `name` share one lock, which is stored
    on the server at the endpoint `server`. Without a name, the lock is
    shared only with the processes that you pass it to. Waiting threads
    acquire the lock in FIFO order. A `with` statement acquires and releases
    it, and raises Timeout if it has waited for `timeout` seconds.

    Any thread of the process that holds the lock may release it. The server
    releases the lock if that process exits or crashes. Garbage collection
    of the object does not release the lock.

    If a thread loses the lock with its session, its release raises
    SessionLost and does not affect a thread that has acquired the lock
    since. A background thread calls `on_lost`, without arguments, as soon
    as the lock is known to be lost or its lease is about to expire.
    """

    _any_thread = True
    # Defaults for objects that version 0.2 has pickled.
    _timeout: float | None = None
    _on_lost: Callable[[], object] | None = None

    def __init__(
        self, name: Name | None = None, server: str | None = None, *,
        timeout: float | None = None, on_lost: Callable[[], object] | None = None,
    ) -> None:
        check_on_lost(on_lost)
        if on_lost is not None and inspect.iscoroutinefunction(on_lost):
            raise TypeError("on_lost is a coroutine function: use dmonitor.aio.Lock")
        self._monitor = Monitor(new_name() if name is None else text_of(name), server, self._any_thread)
        self._timeout, self._on_lost = seconds_to_wait(True, timeout), on_lost
        self._conditions = 0

    @property
    def name(self) -> str:
        """The lock's name; generated if none was given."""
        return self._monitor.name

    def acquire(self, blocking: bool = True, timeout: float | None = None) -> bool:
        """Acquire the lock, and return True on success.

        If the lock is held, wait for at most `timeout` seconds; -1 means no
        limit, and None selects the constructor's timeout. With blocking=False,
        do not wait for the lock; a timeout is then not allowed. Return False if
        the lock was not acquired.
        """
        seconds = self._timeout if blocking and timeout is None else seconds_to_wait(blocking, timeout)
        return self._monitor.enter(seconds, not self._any_thread, self._on_lost)

    def release(self) -> None:
        """Release the lock.

        Raise NotInside, a RuntimeError, if the caller does not hold the lock,
        and SessionLost if the lock was lost after it was acquired.
        """
        complete(self._monitor.exit, [])

    def locked(self) -> bool:
        """Return whether any thread of any process holds the lock."""
        return self._monitor.locked()

    def wait(self, condition: str, timeout: float | None) -> bool:
        """Implement Condition.wait(); call that method instead."""
        return self._monitor.wait(condition, timeout)

    def _visit(self) -> Visit:
        return self._monitor.visit()

    def _enter(self) -> bool:
        if self.acquire() is False:
            raise timed_out(self.name, self._timeout)
        return True

    def _leave(self, failed: bool) -> None:
        if not failed or self._monitor.unwind():
            self.release()

    def __repr__(self) -> str:
        state = "locked" if self._monitor.inside() else "unlocked"
        return f"<{state} {type(self).__module__}.{type(self).__name__} object {self.name!r} at {id(self):#x}>"


class RLock(Lock):
    """A reentrant lock across processes, like threading.RLock.

    The thread that holds the lock may acquire it again, through any RLock
    object of that name; this raises SessionLost if it has lost the lock.
    Only that thread may release the lock, and it must call release() once
    for each acquisition. In all other respects an RLock behaves like a Lock.
    """

    _any_thread = False


class Condition(Block[bool]):
    """A condition variable across processes, like threading.Condition.

    `lock` must be a dmonitor.Lock or a dmonitor.RLock. Without `lock`, the
    condition creates an RLock from `name` and `server`. The methods
    acquire() and release(), and the `with` statement, operate on the lock.

    Several conditions can share one lock. With `lock`, `name` identifies
    the condition within that lock, and `server` is ignored. Unnamed
    conditions are identified by the order in which they were created on the
    lock object, so every process must create them in the same order.
    """

    def __init__(self, lock: Lock | None = None, *, name: Name | None = None, server: str | None = None) -> None:
        if lock is None:
            lock = RLock(name=name, server=server)
            name = None
        elif not isinstance(lock, Lock):
            raise TypeError(f"a Condition requires a dmonitor.Lock or dmonitor.RLock, not {lock!r}")
        self._lock, self._monitor = lock, lock._monitor
        lock._conditions += 1
        self._name = f"condition/{lock._conditions}" if name is None else text_of(name)
        self.acquire = lock.acquire
        self.release = lock.release

    def locked(self) -> bool:
        """Return whether any thread of any process holds the lock."""
        return self._lock.locked()

    def _enter(self) -> bool:
        return self._lock._enter()

    def _leave(self, failed: bool) -> None:
        self._lock._leave(failed)

    def wait(self, timeout: float | None = None) -> bool:
        """Release the lock, wait for a notification, and reacquire the lock.

        The caller must hold the lock. Return False if no notification arrived
        within `timeout` seconds, and otherwise True; None means no limit. The
        caller holds the lock again in both cases, so the call can take longer
        than the timeout. An RLock is released completely, and its recursion
        level is then restored.

        Spurious wakeups are possible. Test the predicate in a loop, or use
        wait_for().
        """
        return self._lock.wait(self._name, timeout)

    def wait_for(self, predicate: Callable[[], Any], timeout: float | None = None) -> Any:
        """Wait until predicate() returns a true value.

        The caller must hold the lock. Wait for at most `timeout` seconds; None
        means no limit. Return the predicate's last result, which is false on
        timeout.
        """
        deadline = deadline_of(timeout)
        result = predicate()
        while not result:
            self.wait(time_left(deadline))
            result = predicate()
            if time_left(deadline) == 0:
                break
        return result

    def notify(self, n: int = 1) -> None:
        """Wake up to `n` waiters, in FIFO order.

        The caller must hold the lock. The waiters continue only after the
        caller releases it.
        """
        self._lock._visit().signal(self._name, n)

    def notify_all(self) -> None:
        """Wake all current waiters. The caller must hold the lock."""
        self._lock._visit().broadcast(self._name)

    notifyAll = notify_all

    def __getstate__(self) -> tuple[Lock, str]:
        return self._lock, self._name

    def __setstate__(self, state: tuple[Lock, str]) -> None:
        self._lock, self._name = state
        self._monitor = self._lock._monitor
        self.acquire = self._lock.acquire
        self.release = self._lock.release

    def __repr__(self) -> str:
        return f"<{type(self).__module__}.{type(self).__name__} {self._name!r} of {self._lock!r}>"
