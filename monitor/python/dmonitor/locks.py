"""Lock, RLock and Condition, as threading has them, between processes on any machine."""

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
    """A lock that one thread of one process has at a time. Any thread of that process may release it. It is free again
    when the process dies."""

    _any_thread = True

    def __init__(self, name: str | None = None, server: str = DEFAULT_SERVER) -> None:
        self._monitor = Monitor(name or new_name(), server, self._any_thread)
        self._conditions = 0

    @property
    def name(self) -> str:
        return self._monitor.name

    def acquire(self, blocking: bool = True, timeout: float = -1) -> bool:
        return self._monitor.enter(seconds_to_wait(blocking, timeout))

    def release(self) -> None:
        self._monitor.exit()

    def locked(self) -> bool:
        """Whether anybody has it."""
        if self._monitor.inside():
            return True
        if not self._monitor.enter(0):
            return True
        self._monitor.exit()
        return False

    def wait(self, condition: str, timeout: float | None) -> bool:
        """For Condition."""
        return self._monitor.wait(condition, timeout) is not False

    def __enter__(self) -> bool:
        return self.acquire()

    def __exit__(self, kind: object, error: object, trace: object) -> None:
        if kind is None or self._monitor.inside():
            self.release()

    def __repr__(self) -> str:
        state = "locked" if self._monitor.inside() else "unlocked"
        return f"<{state} {type(self).__module__}.{type(self).__name__} object {self.name!r} at {id(self):#x}>"


class RLock(Lock):
    """A lock that its owner may acquire again. It is free when the owner has released it as often."""

    _any_thread = False

    def acquire(self, blocking: bool = True, timeout: float = -1) -> bool:
        if not self._monitor.inside():
            return super().acquire(blocking, timeout)
        self._monitor.visit().again += 1
        return True

    def release(self) -> None:
        visit = self._monitor.visit()
        if visit.again == 0:
            super().release()
        else:
            visit.again -= 1


class Condition:
    """A condition variable. Several may share one lock; where each process makes its own, each makes them in the same
    order, or gives them names."""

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
        """Release the lock, wait, and have it again; false: nobody has notified within ${timeout} seconds."""
        return self._lock.wait(self._name, timeout)

    def wait_for(self, predicate: Callable[[], Any], timeout: float | None = None) -> Any:
        """Wait until ${predicate} holds, and give what it returned last."""
        deadline = deadline_of(timeout)
        while not (result := predicate()) and time_left(deadline) != 0:
            self.wait(time_left(deadline))
        return result

    def notify(self, n: int = 1) -> None:
        self._lock._monitor.signal(self._name, n)

    def notify_all(self) -> None:
        self._lock._monitor.broadcast(self._name)

    def __getstate__(self) -> tuple[Lock, str]:
        return self._lock, self._name

    def __setstate__(self, state: tuple[Lock, str]) -> None:
        self._lock, self._name = state
        self.acquire = self._lock.acquire
        self.release = self._lock.release

    def __repr__(self) -> str:
        return f"<{type(self).__module__}.{type(self).__name__} {self._name!r} of {self._lock!r}>"
