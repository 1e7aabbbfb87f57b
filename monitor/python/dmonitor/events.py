"""Distributed versions of threading.Event and threading.Barrier."""

from collections.abc import Callable
from contextlib import suppress
from threading import BrokenBarrierError
from typing import Any

from ._arguments import Name, deadline_of, sooner, time_left
from ._caller import blocking, releasing
from ._claims import LOOK_EVERY
from ._interruption import complete
from ._library import Error
from ._monitor import Monitor
from ._operation import Operation, Section
from ._shared import Shared
from ._visit import Visit

# Each waiter at a barrier polls for crashed waiters. Beyond this many waiters, the polling interval grows in proportion, so that
# the load on the server stops growing.
LOOKERS_MAX = 16


class Event(Shared):
    """A flag that processes can wait for, like threading.Event.

    The flag is initially false. All processes that use the same `name`
    share one event, which is stored on the server at the endpoint `server`.
    Without a name, the event is shared only with the processes that you
    pass it to.
    """

    def __init__(self, name: Name | None = None, server: str | None = None) -> None:
        super().__init__(name, server)
        self._seen = False

    def is_set(self) -> bool:
        """Return whether the flag is true."""
        return self._poll(None)

    isSet = is_set

    def _poll(self, deadline: float | None) -> bool:
        self._seen = self._peek("set", False, deadline)
        return self._seen

    def set(self) -> None:
        """Set the flag to true and wake all waiters."""
        self._change(True)

    def clear(self) -> None:
        """Reset the flag to false."""
        self._change(False)

    def _change(self, flag: bool) -> int:
        """Set the event's flag to `flag`, and return the fencing token of that critical section."""
        def change(section: Section) -> int:
            section.write("set", flag, False)
            if flag:
                section.broadcast("set")
            return section.token

        token: int = Operation(self._monitor, change).run()
        self._seen = flag
        return token

    def wait(self, timeout: float | None = None) -> bool:
        """Wait until the flag is true.

        Wait for at most `timeout` seconds; None means no limit. Return False on
        timeout. Otherwise return True, even if another thread has already
        cleared the flag again.
        """
        deadline = deadline_of(timeout)
        if time_left(deadline) == 0:
            return self._poll(deadline)
        return self._wait(deadline) is not None

    def _wait(self, deadline: float | None) -> int | None:
        """Wait for the event. Return the fencing token of the critical section that saw it set (0 if unknown), or None on
        timeout."""
        woken = False

        def wait(section: Section) -> int | None:
            nonlocal woken
            while not (woken or section.read("set", False)):
                if time_left(deadline) == 0:
                    return None
                woken = section.wait("set", deadline, relay=False) is True
            return section.token

        operation = Operation(self._monitor, wait, deadline)
        token: int | None = blocking(operation.run_here)
        return token if operation.committed else 0 if woken or self.is_set() else None

    def __repr__(self) -> str:
        return self._text("set" if self._seen else "unset")


class _Party:
    """The progress of one call of Barrier.wait(), which survives a restart of its operation."""

    round = index = 0
    arrival: Section | None = None
    presence: Visit | None = None

    def has_arrived(self) -> bool:
        return self.arrival is not None and (self.arrival.written or self.arrival.hosting)

    def occupy(self, monitor: Monitor) -> bool:
        """Lock `monitor` as a sign of life: the server unlocks it if this process dies, which the other waiters can detect.
        Return False if its previous owner crashed."""
        presence = self.presence = monitor.new_visit()
        presence.commit = True
        return blocking(lambda: presence.enter(None)) and not presence.abandoned

    def leave(self) -> None:
        if self.presence is not None:
            releasing(self.presence.close)


class Barrier(Shared):
    """A reusable barrier for `parties` threads, like threading.Barrier.

    Each thread that calls wait() blocks until `parties` threads, in any
    processes, have called it. If `action` is given, the last thread to
    arrive calls it before the threads are released. `timeout` is the
    default timeout of wait(), in seconds.

    The barrier breaks if a wait times out or is ended by an exception,
    `action` raises an exception, a thread calls abort(), or a process dies
    while waiting.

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
        name: Name | None = None,
        server: str | None = None,
    ) -> None:
        if parties < 1:
            raise ValueError("parties must be >= 1")
        super().__init__(name, server)
        self._parties = parties
        self._action = action
        self._timeout = timeout
        self._note(0)

    # A round is one use of the barrier, from the first arrival until the waiters are released. Its ID is the first arrival's
    # fencing token, which is unique. The server stores three variables: "round" is [ID, number of arrivals], "reset" is the ID of
    # the latest round that reset() ended, and "broken" is a flag. Woken waiters get the monitor before new arrivals do, so they
    # read these variables before the next round changes them.

    def wait(self, timeout: float | None = None) -> int:
        """Wait until all parties have arrived, and return the arrival index.

        Each party gets a different index from 0 to parties - 1. If `timeout`
        seconds pass first, the barrier breaks; None selects the timeout given
        to the constructor. Raise BrokenBarrierError if the barrier is already
        broken, or if it breaks or is reset during the wait.
        """
        deadline = deadline_of(self._timeout if timeout is None else timeout)
        party = _Party()
        operation = Operation(self._monitor, lambda section: self._take_part(section, party, deadline), repeatable=False)
        try:
            passed = operation.run_here() if self._action else blocking(operation.run_here)
        except BaseException:
            party.leave()
            if party.has_arrived() and not operation.committed:
                with suppress(Error):
                    Operation(self._monitor, lambda section: self._give_up(section, party)).run()
            raise
        if not passed:
            raise BrokenBarrierError(f"the barrier {self._monitor.name} is broken")
        return party.index

    def _take_part(self, section: Section, party: _Party, deadline: float | None) -> bool:
        if not party.has_arrived():
            party.leave()
            party.round, party.index = section.read("round", [section.token, 0])
            party.arrival = section
            if section.read("broken", False):
                return False
            if party.index + 1 >= self._parties:
                opened = self._open(section, party)
                party.leave()
                return opened
            section.write("round", [party.round, party.index + 1], None)
            self._note(party.index + 1)
            party.occupy(self._presence(party.round, party.index))
        self._await(section, party, deadline)
        passed = section.read("round", [0])[0] != party.round and section.read("reset", 0) != party.round
        party.leave()
        return bool(passed)

    def _note(self, waiters: int) -> None:
        """Remember the latest known state for repr()."""
        self._seen = f"waiters={waiters}/{self._parties}"

    def _presence(self, current: int, index: int) -> Monitor:
        """Return the monitor that the party with this arrival index holds while it waits. It is free if the party crashed."""
        return Monitor(f"{self._monitor.name}/{current}/{index}", self._monitor.server)

    def _absences(self, current: int, arrived: int) -> list[bool]:
        """Return, for each thread that has arrived, whether it has since left or crashed. Check all of them even if the caller
        needs only one, because the check also frees the monitor that a crashed thread left on the server."""
        return [self._presence(current, index).probe() for index in range(arrived)]

    def _is_filling(self, section: Section, party: _Party) -> bool:
        return not section.read("broken", False) and section.read("round", [0])[0] == party.round

    def _give_up(self, section: Section, party: _Party) -> None:
        if self._is_filling(section, party):
            self._break(section)

    def _await(self, section: Section, party: _Party, deadline: float | None) -> None:
        poll = False
        while self._is_filling(section, party):
            arrived = section.read("round", None)[1]
            if time_left(deadline) == 0 or (poll and self._presence(party.round, (party.index + 1) % arrived).probe()):
                return self._break(section)
            if section.abandoned and self._action_has_crashed(party.round):
                return self._break(section)
            until = sooner(deadline, LOOK_EVERY * max(1, arrived / LOOKERS_MAX))
            poll = not blocking(lambda: section.wait("open", until, relay=False))

    def _action_has_crashed(self, current: int) -> bool:
        """Whether the last thread to arrive crashed in `action`. It holds a separate monitor during the action, and the server
        reports a crash to that monitor's next owner, so acquire it to find out."""
        last = _Party()
        try:
            return not last.occupy(self._presence(current, self._parties - 1))
        finally:
            last.leave()

    def _open(self, section: Section, party: _Party) -> bool:
        presence = self._presence(party.round, party.index)
        if any(self._absences(party.round, party.index)) or (self._action and not party.occupy(presence)):
            self._break(section)
            return False
        if self._action:
            section.hosting = section.result is None
            # A dummy read. If a signal handler has rolled this operation back, the read raises and restarts it, so that the
            # action does not run without the lock.
            section.get("round")
            try:
                self._action()
            except BaseException:
                self._break(section)
                section.commit = True
                raise
        section.unset("round")
        section.broadcast("open")
        self._note(0)
        return True

    def _break(self, section: Section) -> None:
        self._seen = "broken"
        section.write("broken", True, False)
        section.broadcast("open")

    def abort(self) -> None:
        """Break the barrier.

        Current and future calls of wait() raise BrokenBarrierError until the
        barrier is reset.
        """
        Operation(self._monitor, self._break).run()

    def reset(self) -> None:
        """Return the barrier to its empty, unbroken state.

        Threads that are currently waiting get BrokenBarrierError.
        """
        def reset(section: Section) -> Any:
            ended = section.read("round", [0, 0])
            section.write("reset", ended[0], 0)
            section.unset("round")
            section.unset("broken")
            section.broadcast("open")
            return ended

        def forget(section: Section) -> None:
            if all(self._absences(current, arrived)) and section.read("reset", 0) == current:
                section.unset("reset")

        current, arrived = Operation(self._monitor, reset).run()
        self._note(0)
        if arrived:
            # The woken waiters must read "reset" before forget() deletes it. They will, because the monitor is granted in FIFO
            # order and they are already queued.
            complete(Operation(self._monitor, forget).run)

    def _discard(self) -> None:
        self.reset()

    def _waiting(self) -> int | None:
        """The number of waiters, or None if the barrier is broken or one of them has crashed."""
        while not self._peek("broken", False):
            current, arrived = self._peek("round", [0, 0])
            if all(self._presence(current, index).locked() for index in range(arrived)):
                return int(arrived)
            if self._peek("round", [0])[0] == current:
                break
        return None

    @property
    def parties(self) -> int:
        """The number of threads required to pass the barrier."""
        return self._parties

    @property
    def n_waiting(self) -> int:
        """The number of threads waiting in all processes; 0 if broken."""
        return self._waiting() or 0

    @property
    def broken(self) -> bool:
        """Whether the barrier is broken."""
        return self._waiting() is None

    def __repr__(self) -> str:
        return self._text(self._seen)
