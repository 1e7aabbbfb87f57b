"""Distributed versions of threading.Event and threading.Barrier."""

from collections.abc import Callable
from threading import BrokenBarrierError
from typing import Any

from ._monitor import DEFAULT_SERVER, Monitor, deadline_of, time_left
from ._shared import LOOK_EVERY, Shared


class Event(Shared):
    """A flag that processes can wait for, like threading.Event.

    The flag is initially false. All processes that use the same `name`
    share one event, which is stored on the server at the endpoint `server`.
    Without a name, the event is shared only with the processes that you
    pass it to.
    """

    def __init__(self, name: str | None = None, server: str = DEFAULT_SERVER) -> None:
        super().__init__(name, server)
        self._seen = False

    def is_set(self) -> bool:
        """Return whether the flag is true."""
        with self._monitor:
            self._seen = self._read("set", False)
        return self._seen

    def set(self) -> None:
        """Set the flag to true and wake all waiters."""
        with self._monitor:
            self._write("set", True, False)
            self._monitor.broadcast("set")
        self._seen = True

    def clear(self) -> None:
        """Reset the flag to false."""
        with self._monitor:
            self._write("set", False, False)
        self._seen = False

    def wait(self, timeout: float | None = None) -> bool:
        """Wait until the flag is true.

        Wait for at most `timeout` seconds; None means no limit. Return False on
        timeout. Otherwise return True, even if another thread has already
        cleared the flag again.

        Even with a shorter timeout, the call waits up to 100 ms for another
        client to finish its operation on the event.
        """
        deadline = deadline_of(timeout)
        if not self._enter(timeout):
            return False
        with self._monitor:
            while not self._read("set", False):
                left = time_left(deadline)
                if left == 0:
                    return False
                if self._monitor.wait("set", left):
                    break
            return True

    def __repr__(self) -> str:
        return self._text("set" if self._seen else "unset")


class Barrier(Shared):
    """A reusable barrier for `parties` threads, like threading.Barrier.

    Each thread that calls wait() blocks until `parties` threads, in any
    processes, have called it. If `action` is given, the last thread to
    arrive calls it before the threads are released. `timeout` is the
    default timeout of wait(), in seconds.

    The barrier breaks if a wait times out, `action` raises an exception, a
    thread calls abort(), or a process dies while waiting.

    All processes that use the same `name` share one barrier, which is
    stored on the server at the endpoint `server`. Without a name, the
    barrier is shared only with the processes that you pass it to. All
    processes must pass the same `parties`; the package does not check this.
    """

    def __init__(
        self,
        parties: int,
        action: Callable[[], Any] | None = None,
        timeout: float | None = None,
        *,
        name: str | None = None,
        server: str = DEFAULT_SERVER,
    ) -> None:
        if parties < 1:
            raise ValueError("parties must be >= 1")
        super().__init__(name, server)
        self._parties = parties
        self._action = action
        self._timeout = timeout
        self._note(0)

    # The variables: "round" has the token of who came first, and how many have come; "reset" the round that was reset
    # last; "broken". Who is awakened goes before all who come later: so it sees how its round has ended.

    def wait(self, timeout: float | None = None) -> int:
        """Wait until all parties have arrived, and return the arrival index.

        Each party gets a different index from 0 to parties - 1. If `timeout`
        seconds pass first, the barrier breaks; None selects the timeout given
        to the constructor. Raise BrokenBarrierError if the barrier is already
        broken, or if it breaks or is reset during the wait.
        """
        deadline = deadline_of(self._timeout if timeout is None else timeout)
        with self._monitor:
            current, place = self._read("round", [self._monitor.token, 0])
            self._insist(not self._read("broken", False))
            if place + 1 == self._parties:
                self._clear_crashed()
                self._open()
            else:
                self._write("round", [current, place + 1], None)
                self._note(place + 1)
                with self._presence(current, place):
                    self._await(current, place, deadline)
            return int(place)

    def _note(self, waiters: int) -> None:
        """What repr() tells: how this process has left the barrier."""
        self._seen = f"waiters={waiters}/{self._parties}"

    def _insist(self, whole: bool) -> None:
        if not whole:
            raise BrokenBarrierError(f"the barrier {self._monitor.name} is broken")

    def _presence(self, current: int, place: int) -> Monitor:
        """A monitor that is owned by who waits at ${place}, for as long as it lives."""
        return Monitor(f"{self._monitor.name}/{current}/{place}", self._monitor.server)

    def _next_has_gone(self, current: int, place: int) -> bool:
        now, arrived = self._read("round", [0, 1])
        other = (place + 1) % arrived
        return now == current and other != place and self._presence(current, other).probe()

    def _all_have_left(self, current: int, arrived: int) -> bool:
        """Probe every place, because that also removes those of crashed parties from the server."""
        return all([self._presence(current, place).probe() for place in range(arrived)])

    def _clear_crashed(self) -> None:
        self._all_have_left(*self._read("round", [0, 0]))

    def _await(self, current: int, place: int, deadline: float | None) -> None:
        while not self._read("broken", False) and self._read("round", [0])[0] == current:
            left = time_left(deadline)
            woken = left != 0 and self._monitor.wait("open", LOOK_EVERY if left is None else min(left, LOOK_EVERY))
            if left == 0 or (not woken and self._next_has_gone(current, place)):
                self._break()
        self._insist(not self._read("broken", False) and self._read("reset", 0) != current)

    def _open(self) -> None:
        if self._action:
            try:
                self._action()
            except BaseException:
                self._break()
                raise
        self._monitor.unset("round")
        self._monitor.broadcast("open")
        self._note(0)

    def _break(self) -> None:
        self._seen = "broken"
        self._write("broken", True, False)
        self._monitor.broadcast("open")

    def abort(self) -> None:
        """Break the barrier.

        Current and future calls of wait() raise BrokenBarrierError until the
        barrier is reset.
        """
        with self._monitor:
            self._break()

    def reset(self) -> None:
        """Return the barrier to its empty, unbroken state.

        Threads that are currently waiting get BrokenBarrierError.
        """
        with self._monitor:
            current, arrived = self._read("round", [0, 0])
            self._write("reset", current, 0)
            self._monitor.unset("round")
            self._monitor.unset("broken")
            self._monitor.broadcast("open")
            self._note(0)
            if arrived:
                self._monitor.wait("reset", 0)  # the woken parties go first
                if self._all_have_left(current, arrived) and self._read("reset", 0) == current:
                    self._monitor.unset("reset")

    @property
    def parties(self) -> int:
        """The number of threads required to pass the barrier."""
        return self._parties

    @property
    def n_waiting(self) -> int:
        """The number of threads waiting in all processes; 0 if broken."""
        with self._monitor:
            return 0 if self._read("broken", False) else int(self._read("round", [0, 0])[1])

    @property
    def broken(self) -> bool:
        """Whether the barrier is broken."""
        with self._monitor:
            return bool(self._read("broken", False))

    def __repr__(self) -> str:
        return self._text(self._seen)
