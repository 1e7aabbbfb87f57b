"""Distributed versions of threading.Lock, RLock and Condition."""

from collections.abc import Callable
from typing import Any

from ._monitor import DEFAULT_SERVER, Monitor, deadline_of, new_name, time_left


def seconds_to_wait(blocking: bool, timeout: float | None) -> float | None:
    """What acquire() was asked for, as threading understands it: None is without a limit."""
    if not blocking and timeout not in (None, -1):
        raise ValueError("can't specify a timeout for a non-blocking call")
    if timeout is not None and timeout < 0 and timeout != -1:
        raise ValueError("timeout value must be a non-negative number")
    return 0 if not blocking else None if timeout == -1 else timeout


class Lock:
    """A mutual exclusion lock across processes, like threading.Lock.

    All processes that use the same `name` share one lock, which is stored
    on the server at the endpoint `server`. Without a name, the lock is
    shared only with the processes that you pass it to. Waiting threads
    acquire the lock in FIFO order. A `with` statement acquires and releases
    it.

    Any thread of the process that holds the lock may release it, through
    the Lock object that acquired it. The server releases the lock if that
    process exits or crashes. Garbage collection of the object does not
    release the lock.

    If a thread loses the lock with its session, its release raises
    SessionLost and does not affect a thread that has acquired the lock
    since.
    """

    _any_thread = True

    def __init__(self, name: str | None = None, server: str = DEFAULT_SERVER) -> None:
        self._monitor = Monitor(name or new_name(), server, self._any_thread)
        self._conditions = 0

    @property
    def name(self) -> str:
        """The lock's name on the server; generated if none was given."""
        return self._monitor.name

    def acquire(self, blocking: bool = True, timeout: float = -1) -> bool:
        """Acquire the lock, and return True on success.

        If the lock is held, wait for at most `timeout` seconds; -1 means no
        limit. With blocking=False, do not wait for the lock; a timeout is then
        not allowed. Return False if the lock was not acquired.
        """
        return self._monitor.enter(seconds_to_wait(blocking, timeout))

    def release(self) -> None:
        """Release the lock.

        Raise NotInside, a RuntimeError, if this process does not hold the lock
        through this object, and SessionLost if the lock was lost after it was
        acquired.
        """
        self._monitor.exit()

    def locked(self) -> bool:
        """Return whether any thread of any process holds the lock.

        If the lock is free, the test acquires it briefly.
        """
        return self._monitor.inside() or not self._monitor.probe()

    @property
    def remaining(self) -> float:
        """The seconds for which the lock is still certain to be held; needs no round trip.

        Raise NotInside if the lock is not held through this object.
        """
        return self._monitor.remaining

    def wait(self, condition: str, timeout: float | None) -> bool:
        """Implement Condition.wait(); call that method instead."""
        return self._monitor.wait(condition, timeout) is not False

    def __enter__(self) -> bool:
        acquired = self.acquire()
        self._monitor.pin()
        return acquired

    def __exit__(self, kind: object, error: object, trace: object) -> None:
        if kind is None or self._monitor.unwind():
            self.release()

    def __repr__(self) -> str:
        state = "locked" if self._monitor.inside() else "unlocked"
        return f"<{state} {type(self).__module__}.{type(self).__name__} object {self.name!r} at {id(self):#x}>"


class RLock(Lock):
    """A reentrant lock across processes, like threading.RLock.

    The thread that holds the lock may acquire it again through the same
    RLock object. Only that thread may release the lock, and it must call
    release() once for each acquisition. In all other respects an RLock
    behaves like a Lock.
    """

    _any_thread = False

    def acquire(self, blocking: bool = True, timeout: float = -1) -> bool:
        """Acquire the lock, and return True on success.

        If the calling thread already holds the lock, increment the recursion
        level and return immediately. Otherwise behave like Lock.acquire(),
        which describes the arguments. Raise SessionLost if the calling thread
        has lost the lock.
        """
        if not self._monitor.inside():
            return super().acquire(blocking, timeout)
        visit = self._monitor.visit()
        if not visit.entered():
            self._monitor.check()  # waits for a reconnect, or reports the loss
        visit.again += 1
        return True

    def release(self) -> None:
        """Decrement the recursion level, and release the lock at zero.

        Raise NotInside, a RuntimeError, if the calling thread does not hold the
        lock.
        """
        visit = self._monitor.visit()
        if visit.again == 0:
            super().release()
        else:
            visit.again -= 1


class Condition:
    """A condition variable across processes, like threading.Condition.

    `lock` must be a dmonitor.Lock or a dmonitor.RLock. Without `lock`, the
    condition creates an RLock from `name` and `server`. The methods
    acquire() and release(), and the `with` statement, operate on the lock.

    Several conditions can share one lock. With `lock`, `name` identifies
    the condition within that lock, and `server` is ignored. Unnamed
    conditions are identified by the order in which they were created on the
    lock object, so every process must create them in the same order.
    """

    def __init__(self, lock: Lock | None = None, *, name: str | None = None, server: str = DEFAULT_SERVER) -> None:
        if lock is None:
            lock = RLock(name=name, server=server)
            name = None
        elif not isinstance(lock, Lock):
            raise TypeError(f"a Condition requires a dmonitor.Lock or dmonitor.RLock, not {lock!r}")
        self._lock = lock
        lock._conditions += 1
        self._name = name or f"condition/{lock._conditions}"
        self.acquire = lock.acquire
        self.release = lock.release

    def __enter__(self) -> bool:
        return self._lock.__enter__()

    def __exit__(self, kind: object, error: object, trace: object) -> None:
        self._lock.__exit__(kind, error, trace)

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
        while not (result := predicate()) and time_left(deadline) != 0:
            self.wait(time_left(deadline))
        return result

    def notify(self, n: int = 1) -> None:
        """Wake up to `n` waiters, in FIFO order.

        The caller must hold the lock. The waiters continue only after the
        caller releases it.
        """
        self._lock._monitor.signal(self._name, n)

    def notify_all(self) -> None:
        """Wake all current waiters. The caller must hold the lock."""
        self._lock._monitor.broadcast(self._name)

    def __getstate__(self) -> tuple[Lock, str]:
        return self._lock, self._name

    def __setstate__(self, state: tuple[Lock, str]) -> None:
        self._lock, self._name = state
        self.acquire = self._lock.acquire
        self.release = self._lock.release

    def __repr__(self) -> str:
        return f"<{type(self).__module__}.{type(self).__name__} {self._name!r} of {self._lock!r}>"
