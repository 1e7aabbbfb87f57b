"""Distributed versions of threading.Semaphore and BoundedSemaphore."""

import errno
import threading
from collections import deque
from contextlib import ExitStack, suppress
from weakref import WeakKeyDictionary

from . import _session
from ._library import Error, SessionLost
from ._monitor import DEFAULT_SERVER, Monitor, Visit, deadline_of, handed_over, time_left
from ._shared import LOOK_EVERY, Shared
from .locks import seconds_to_wait


class _Thread(threading.local):
    def __init__(self) -> None:
        # For each Semaphore, the storage IDs at this thread's latest unreleased acquisitions.
        self.acquired: WeakKeyDictionary[Monitor, deque[bytes]] = WeakKeyDictionary()


_thread = _Thread()


class Semaphore(Shared):
    """A counting semaphore across processes, like threading.Semaphore.

    The counter of available permits starts at `value`. acquire() decrements
    it, waiting while it is 0, and release() increments it. A `with`
    statement acquires and releases one permit.

    Any process may call release(), even without a previous acquire(). The
    semaphore therefore does not track holders, and the permits of a process
    that crashes are not restored. To recover such permits, use a
    BoundedSemaphore.

    All processes that use the same `name` share one semaphore, which is
    stored on the server at the endpoint `server`. Without a name, the
    semaphore is shared only with the processes that you pass it to. All
    processes must pass the same `value`; the package does not check this.
    """

    def __init__(self, value: int = 1, *, name: str | None = None, server: str = DEFAULT_SERVER) -> None:
        if value < 0:
            raise ValueError("semaphore initial value must be >= 0")
        super().__init__(name, server)
        self._initial = value
        self._seen = value  # when this process has last changed it

    def _change(self, value: int) -> None:
        self._write("value", value, self._initial)
        self._seen = value

    def acquire(self, blocking: bool = True, timeout: float | None = None) -> bool:
        """Acquire one permit, and return True on success.

        If no permit is available, wait for at most `timeout` seconds; None
        means no limit. With blocking=False, do not wait for a permit. Return
        False if no permit was acquired.

        Even a non-blocking call, or one with a shorter timeout, waits up to
        100 ms for another client to finish its operation on the semaphore.
        """
        timeout = seconds_to_wait(blocking, timeout)
        deadline = deadline_of(timeout)
        if not self._enter(timeout):
            return False
        with self._monitor:
            while (value := self._read("value", self._initial)) == 0:
                if time_left(deadline) == 0:
                    return False
                self._monitor.wait("released", time_left(deadline))
            self._change(value - 1)
            storage_id = self._monitor.storage_id
        _thread.acquired.setdefault(self._monitor, deque(maxlen=self._initial)).append(storage_id)
        return True

    def release(self, n: int = 1) -> None:
        """Add `n` permits and wake up to `n` waiters.

        Raise ValueError if `n` is less than 1. A server that restarts without a
        journal resets the counter. Permits that the calling thread acquired
        before such a restart are therefore not added again, and the call raises
        SessionLost.
        """
        if n < 1:
            raise ValueError("n must be one or more")
        acquired = _thread.acquired.get(self._monitor, deque())
        with self._monitor:
            lost = sum(acquired.pop() != self._monitor.storage_id for _ in range(min(n, len(acquired))))
            self._change(self._read("value", self._initial) + n - lost)
            self._monitor.signal("released", n - lost)
        if lost:
            raise SessionLost(errno.ESTALE, f"a permit of semaphore {self._monitor.name} was lost: the server has restarted")

    def __enter__(self) -> bool:
        return self.acquire()

    def __exit__(self, kind: object, error: object, trace: object) -> None:
        self.release()

    def __repr__(self) -> str:
        return self._text(f"value={self._seen}")


def _exit_all(permits: list[Visit]) -> None:
    """Release all of them, even if some raise an exception."""
    with ExitStack() as stack:
        for permit in permits:
            stack.callback(permit.monitor.exit)


class BoundedSemaphore(Semaphore):
    """A semaphore with `value` permits that tracks their holders.

    The permits of a process are released when it exits or crashes, because
    each permit is a separate monitor that the process holds. Each held
    permit uses one connection to the server.

    The interface is that of threading.BoundedSemaphore, but a process can
    release only the permits that it acquired itself. Any of its threads may
    release them, through the object that acquired them. A `with` statement
    acquires and releases one permit.

    All processes that use the same `name` share one semaphore, which is
    stored on the server at the endpoint `server`. Without a name, the
    semaphore is shared only with the processes that you pass it to. All
    processes must pass the same `value`; the package does not check this.
    """

    def __init__(self, value: int = 1, *, name: str | None = None, server: str = DEFAULT_SERVER) -> None:
        super().__init__(value, name=name, server=server)
        self._permits = [Monitor(f"{self._monitor.name}/{number}", server, any_thread=True) for number in range(value)]

    def _take(self, taken: list[int], after_long: bool) -> int | None:
        """A permit that nobody has, or whose owner has died."""
        for number, permit in enumerate(self._permits):
            if (after_long or number not in taken) and not permit.visits() and permit.enter(0):
                return number
        return None

    def acquire(self, blocking: bool = True, timeout: float | None = None) -> bool:
        """Acquire one permit, and return True on success.

        If no permit is available, wait for at most `timeout` seconds; None
        means no limit. With blocking=False, do not wait for a permit. Return
        False if no permit was acquired.

        Even a non-blocking call, or one with a shorter timeout, waits up to
        100 ms for another client to finish its operation on the semaphore.
        """
        timeout = seconds_to_wait(blocking, timeout)
        deadline = deadline_of(timeout)
        if not self._enter(timeout):
            return False
        number = None
        try:
            with self._monitor:
                look = False
                while (number := self._take(taken := self._read("taken", []), look)) is None:
                    left = time_left(deadline)
                    if look and left == 0:
                        return False
                    look = left == 0 or not self._monitor.wait("released", LOOK_EVERY if left is None else min(left, LOOK_EVERY))
                self._change_taken(sorted({*taken, number}))
        except BaseException:
            if number is not None:
                with suppress(Error):
                    self._permits[number].exit()
            raise
        return True

    def __enter__(self) -> bool:
        acquired = self.acquire()
        for visit in self._own()[:1]:
            visit.pinned = True
        return acquired

    def _visits(self) -> list[Visit]:
        return [visit for permit in self._permits for visit in permit.visits()]

    def _own(self) -> list[Visit]:
        """The calling thread's permits, latest first."""
        thread = _session.thread()
        return sorted((visit for visit in self._visits() if visit.thread is thread), key=lambda visit: -visit.order)

    def _choose(self, n: int) -> list[Visit]:
        """The permits to release. Among other threads' permits the lost ones go first, so that a thread that is still
        working keeps a valid one."""
        chosen = self._own()
        if len(chosen) < n:
            chosen += handed_over(sorted((visit for visit in self._visits() if visit not in chosen), key=Visit.entered))
        if len(chosen) < n:
            raise ValueError(f"semaphore {self._monitor.name} was released more times than this object acquired it")
        return chosen[:n]

    def release(self, n: int = 1) -> None:
        """Release `n` permits and wake up to `n` waiters.

        Raise ValueError if `n` is less than 1, or if this process holds fewer
        than `n` permits through this object. The calling thread's own permits
        are released first. Raise SessionLost if one of the permits was lost
        after it was acquired; the others are released anyway.
        """
        if n < 1:
            raise ValueError("n must be one or more")
        try:
            self._monitor.enter()
        except Error:
            if len(own := self._own()) < n:
                raise
            _exit_all(own[:n])  # waiters find these permits without a signal
            return
        with self._monitor:
            chosen = self._choose(n)
            released = [self._permits.index(visit.monitor) for visit in chosen]
            try:
                _exit_all(chosen)
            finally:
                taken = [number for number in self._read("taken", []) if number not in released]
                # The last live holder removes the permits of crashed ones.
                while taken and not self._visits() and self._is_free(taken[-1]):
                    released.append(taken.pop())
                self._change_taken(taken)
                self._monitor.signal("released", len(released))

    def _is_free(self, number: int) -> bool:
        with suppress(Error):
            return number < len(self._permits) and self._permits[number].probe()
        return False

    def _clear_crashed(self) -> None:
        for number in self._read("taken", []):
            self._is_free(number)

    def _change_taken(self, taken: list[int]) -> None:
        self._write("taken", taken, [])
        self._seen = self._initial - len(taken)

    def __repr__(self) -> str:
        return self._text(f"value={self._seen}/{self._initial}")
