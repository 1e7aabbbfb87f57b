"""A monitor as all classes of this package use it, from as many threads as there are."""

import copy
import errno
import itertools
import math
import os
import threading
import time
from collections.abc import Iterable, Iterator
from ctypes import byref, c_char_p, c_size_t, c_void_p, string_at
from dataclasses import dataclass, field
from typing import Any

from . import _session
from ._library import NotInside, failure, library

DEFAULT_SERVER = os.environ.get("DMONITOR_SERVER") or "tcp://localhost:5555"

# The maximum number of reported losses that an object remembers for threads that may never release them.
LOSSES_MAX = 1000


def new_name() -> str:
    """A name that nobody else has, for what is shared by being handed on."""
    return "python/" + os.urandom(12).hex()


def time_left(deadline: float | None) -> float | None:
    return None if deadline is None else max(0.0, deadline - time.monotonic())


def deadline_of(timeout: float | None) -> float | None:
    if timeout is not None and timeout > threading.TIMEOUT_MAX:
        raise OverflowError("timeout value is too large")
    return None if timeout is None else time.monotonic() + max(0.0, timeout)


def milliseconds(deadline: float | None) -> int:
    left = time_left(deadline)
    return -1 if left is None else math.ceil(left * 1000)


@dataclass(eq=False)
class Visit:
    """One acquisition of a monitor. It lasts until its own release, even if the monitor is lost earlier: otherwise that
    release would apply to the next holder."""

    monitor: "Monitor"
    session: _session.Session
    handle: c_void_p
    thread: object
    order: int = field(default_factory=itertools.count().__next__)
    again: int = 0  # the recursion level of an RLock
    pinned: bool = False  # no other thread is expected to release it
    loss: Exception | None = None  # the reported loss, after which the session and the handle are no longer used

    def entered(self) -> bool:
        return self.loss is None and bool(library.dmonitor_entered(self.handle))

    def check_not_lost(self) -> None:
        if self.loss is not None:
            raise copy.copy(self.loss)

    def failure(self, error: int, lost: bool = False) -> Exception:
        """The exception for a failed call on the handle."""
        reason = failure(self.session.pointer, error)
        if (lost or error == errno.ESTALE) and self.loss is None:
            self.loss = copy.copy(reason)  # without the traceback, which would keep the caller's frames alive
            self.give_back(lost=True)
        return reason

    def give_back(self, lost: bool = False) -> None:
        self.session.leave(self.monitor.name)
        _session.give_back(self.session, lost)


def handed_over(visits: Iterable[Visit]) -> list[Visit]:
    """The visits that a thread without a visit of its own may release, unpinned ones first, then in the given order."""
    return sorted((visit for visit in visits if not (visit.pinned and visit.loss)), key=lambda visit: visit.pinned)


class Monitor:
    """One object may be used by many threads, of which one is inside at a time, and by forked processes. ${any_thread}:
    another thread may leave than has entered."""

    def __init__(self, name: str, server: str, any_thread: bool = False) -> None:
        self.name = name
        self.server = server
        self._any_thread = any_thread
        self._visits: list[Visit] = []  # oldest first; at most one still holds the monitor

    def __reduce__(self) -> tuple[Any, ...]:
        return type(self), (self.name, self.server, self._any_thread)

    def __enter__(self) -> "Monitor":
        """Enter, unless the caller has done so with a time-out."""
        if not self.inside():
            self.enter()
        return self

    def __exit__(self, kind: object, error: object, trace: object) -> None:
        if kind is None or self.unwind():
            self.exit()

    def unwind(self) -> bool:
        """Whether a `with` block that an exception ends must still exit. A loss is not reported a second time."""
        visit = self._own()
        if visit is not None and visit.loss is not None and visit.again == 0:
            self._remove(visit)
            return False
        return visit is not None

    def visits(self) -> list[Visit]:
        """The visits of this process. The result is a copy, because other threads change the list."""
        process = _session.process()
        return [visit for visit in self._visits[:] if visit.session.process is process]

    def _caller(self) -> object:
        """A monitor that only its owner can release identifies threads as threading.RLock does."""
        return _session.thread() if self._any_thread else threading.get_ident()

    def _own(self) -> Visit | None:
        """The calling thread's latest visit."""
        caller, process = self._caller(), _session.process()
        for visit in self._visits[::-1]:
            if visit.thread == caller and visit.session.process is process:
                return visit
        return None

    def _remove(self, visit: Visit) -> bool:
        """False: another thread has removed it first."""
        try:
            self._visits.remove(visit)
        except ValueError:
            return False
        return True

    def visit(self) -> Visit:
        """The visit that the caller's calls refer to, which may be lost. If that is ambiguous, a lost visit is preferred
        to its successor, so that the monitor is never released too early."""
        visit = self._own()
        if visit is None and self._any_thread:
            visit = next(iter(handed_over(self.visits())), None)
        if visit is None:
            raise NotInside(errno.EPERM, f"this {'object' if self._any_thread else 'thread'} does not hold monitor {self.name}")
        return visit

    def _holding(self) -> Visit:
        visit = self.visit()
        visit.check_not_lost()
        return visit

    def inside(self) -> bool:
        """Whether the caller is inside, as far as it has been told."""
        if self._any_thread:
            return any(visit.loss is None for visit in self.visits())
        visit = self._own()
        return visit is not None and visit.loss is None

    def pin(self) -> None:
        """Note that the calling thread has entered for a `with` block."""
        if visit := self._own():
            visit.pinned = True

    def _begin(self, visit: Visit) -> None:
        """Record a new visit. A thread that enters again after a reported loss may never release the lost visit."""
        lost = [earlier for earlier in self._visits[:] if earlier.loss is not None]
        for earlier in lost:
            earlier.pinned |= earlier.thread == visit.thread
        if len(lost) > LOSSES_MAX:
            self._remove(lost[0])
        visit.session.held.add(self.name)
        self._visits.append(visit)

    # A signal's handler may throw an exception between any two steps of Python's. Whatever it interrupts below, the
    # library knows whether the monitor is ours, and nobody is to keep what no program knows to be its own.

    def enter(self, timeout: float | None = None) -> bool:
        """Wait for the monitor, ${timeout} seconds at most. False: it was not free in time."""
        deadline = deadline_of(timeout)
        while True:
            session = _session.borrow(self.server, self._any_thread)
            visit, nested = None, self.name in session.held
            try:
                handle = session.handle(self.name)
                error = library.dmonitor_enter_for(handle, milliseconds(deadline))
                if error == 0:
                    visit = Visit(self, session, handle, self._caller())
                    self._begin(visit)
                    return True
            except BaseException:
                if visit is not None:
                    self._remove(visit)
                if not nested:
                    session.leave(self.name)
                _session.give_back(session)
                raise
            reason = failure(session.pointer, error)
            nothing_lost = error == errno.ESTALE and session.uses == 1
            _session.give_back(session, lost=error == errno.ESTALE)
            if error in (errno.EBUSY, errno.ETIMEDOUT):
                return False
            # Interrupted, unanswered, or by a session that had ended while it was idle: once more.
            if not (error == errno.EINTR or nothing_lost or (error == errno.ECONNABORTED and time_left(deadline) != 0)):
                raise reason

    def exit(self) -> None:
        """Let the next one in. What was set is written now."""
        visit = self.visit()
        ours = True
        try:
            while not (ours := self._remove(visit)):
                visit = self.visit()
            visit.check_not_lost()
            if error := library.dmonitor_exit(visit.handle):
                raise visit.failure(error)
        finally:
            if ours and visit.loss is None:
                self._remove(visit)
                visit.give_back()

    def probe(self) -> bool:
        """Whether the monitor is free. If so, the server forgets it, even if its last owner crashed."""
        if not self.enter(0):
            return False
        self.exit()
        return True

    def wait(self, condition: str, timeout: float | None = None) -> bool | None:
        """Let others in until ${condition} is signalled. False: it was not in time. None: something else has ended the
        wait, a signal's handler or an owner's death."""
        visit = self._holding()
        deadline = deadline_of(timeout)
        try:
            self._remove(visit)
            visit.thread = self._caller()
            error = library.dmonitor_wait_for(visit.handle, condition.encode(), milliseconds(deadline))
            if error not in (0, errno.ETIMEDOUT, errno.EINTR):
                raise visit.failure(error, lost=not visit.entered())
        finally:
            visit.pinned |= visit.loss is not None
            if visit not in self._visits:
                self._visits.append(visit)
        return False if error == errno.ETIMEDOUT else None if error or library.dmonitor_abandoned(visit.handle) else True

    def _call(self, function: str, *arguments: object) -> None:
        visit = self._holding()
        if error := getattr(library, function)(visit.handle, *arguments):
            raise visit.failure(error)

    def signal(self, condition: str, count: int = 1) -> None:
        """Wake those that have waited longest."""
        for _ in range(count):
            self._call("dmonitor_signal", condition.encode())

    def broadcast(self, condition: str) -> None:
        """Wake all that wait now."""
        self._call("dmonitor_broadcast", condition.encode())

    def check(self) -> None:
        """Ask the server whether we are inside."""
        self._call("dmonitor_check")

    @property
    def token(self) -> int:
        """The fencing token: it rises with each owner of any monitor."""
        visit = self.visit()
        return 0 if visit.loss else int(library.dmonitor_token(visit.handle))

    @property
    def remaining(self) -> float:
        """The seconds for which ownership is still certain."""
        visit = self.visit()
        return 0.0 if visit.loss else int(library.dmonitor_remaining_ms(visit.handle)) / 1000

    @property
    def abandoned(self) -> bool:
        """Whether the owner before us died inside."""
        visit = self.visit()
        return not visit.loss and bool(library.dmonitor_abandoned(visit.handle))

    @property
    def storage_id(self) -> bytes:
        """A value that changes when the server loses its variables. A journal keeps them across reboots too."""
        server_id: bytes = library.dmonitor_server_id(self._holding().session.pointer)
        return b"kept" if server_id.startswith(b"kept/") else server_id

    def get(self, variable: str) -> bytes | None:
        value, size = c_void_p(), c_size_t()
        visit = self._holding()
        error = library.dmonitor_get(visit.handle, variable.encode(), byref(value), byref(size))
        if error == errno.ENOENT:
            return None
        if error:
            raise visit.failure(error)
        return string_at(value, size.value)

    def set(self, variable: str, value: bytes) -> None:
        self._call("dmonitor_set", variable.encode(), value, len(value))

    def unset(self, variable: str) -> None:
        self._call("dmonitor_unset", variable.encode())

    def clear(self) -> None:
        """Unset all variables."""
        for variable in self.variables():
            self.unset(variable)

    def variables(self) -> Iterator[str]:
        """Their names. They may be set and unset meanwhile."""
        name = c_char_p()
        while True:
            visit = self._holding()
            error = library.dmonitor_next(visit.handle, name, byref(name))
            if error == errno.ENOENT:
                return
            if error:
                raise visit.failure(error)
            yield (name.value or b"").decode()
