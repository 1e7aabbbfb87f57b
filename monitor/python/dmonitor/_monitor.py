"""A monitor as all classes of this package use it, from as many threads as there are."""

import errno
import math
import os
import threading
import time
from collections.abc import Iterator
from ctypes import byref, c_char_p, c_size_t, c_void_p, string_at
from dataclasses import dataclass
from typing import Any

from . import _session
from ._library import NotInside, failure, library

DEFAULT_SERVER = os.environ.get("DMONITOR_SERVER") or "tcp://localhost:5555"


def new_name() -> str:
    """A name that nobody else has, for what is shared by being handed on."""
    return "python/" + os.urandom(12).hex()


def time_left(deadline: float | None) -> float | None:
    return None if deadline is None else max(0.0, deadline - time.monotonic())


def deadline_of(timeout: float | None) -> float | None:
    if timeout is not None and timeout > threading.TIMEOUT_MAX:
        raise OverflowError("timeout value is too large")
    return None if timeout is None else time.monotonic() + max(0.0, timeout)


def _milliseconds(deadline: float | None) -> int:
    left = time_left(deadline)
    return -1 if left is None else math.ceil(left * 1000)


@dataclass
class Visit:
    """One stay in a monitor, from entering to leaving. A wait goes out and comes back within it."""

    session: _session.Session
    handle: c_void_p
    thread: int
    again: int = 0  # how often who may do so has entered within it

    def entered(self) -> bool:
        result: bool = library.dmonitor_entered(self.handle)
        return result


class Monitor:
    """One object may be used by many threads, of which one is inside at a time, and by forked processes. ${any_thread}:
    another thread may leave than has entered."""

    def __init__(self, name: str, server: str, any_thread: bool = False) -> None:
        self.name = name
        self.server = server
        self._any_thread = any_thread
        self._visit: Visit | None = None

    def __reduce__(self) -> tuple[Any, ...]:
        return type(self), (self.name, self.server, self._any_thread)

    def __enter__(self) -> "Monitor":
        """Enter, unless the caller has done so with a time-out."""
        if not self.inside():
            self.enter()
        return self

    def __exit__(self, kind: object, error: object, trace: object) -> None:
        """After an exception there may be nothing left to leave: then that one says why."""
        if kind is None or self.inside():
            self.exit()

    def inside(self) -> bool:
        """Whether the caller is inside."""
        visit = self._visit
        return (
            visit is not None
            and visit.session.process is _session.process()
            and (self._any_thread or visit.thread == threading.get_ident())
        )

    def visit(self) -> Visit:
        """The caller's stay in the monitor."""
        visit = self._visit
        if visit is None or not self.inside():
            raise NotInside(errno.EPERM, f"this {'object' if self._any_thread else 'thread'} does not hold monitor {self.name}")
        return visit

    # A signal's handler may throw an exception between any two steps of Python's. Whatever it interrupts below, the
    # library knows whether the monitor is ours, and nobody is to keep what no program knows to be its own.

    def enter(self, timeout: float | None = None) -> bool:
        """Wait for the monitor, ${timeout} seconds at most. False: it was not free in time."""
        deadline = deadline_of(timeout)
        while True:
            session = _session.borrow(self.server, self._any_thread)
            try:
                handle = session.handle(self.name)
                error = library.dmonitor_enter_for(handle, _milliseconds(deadline))
                if error == 0:
                    self._visit = Visit(session, handle, threading.get_ident())
                    return True
            except BaseException:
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
        lost = False
        try:
            self._visit = None
            error = library.dmonitor_exit(visit.handle)
            if error:
                lost = error == errno.ESTALE
                raise failure(visit.session.pointer, error)
        finally:
            visit.session.leave(self.name)
            _session.give_back(visit.session, lost)

    def wait(self, condition: str, timeout: float | None = None) -> bool | None:
        """Let others in until ${condition} is signalled. False: it was not in time. None: something else has ended the
        wait, a signal's handler or an owner's death."""
        visit = self.visit()
        deadline = deadline_of(timeout)
        try:
            self._visit = None
            error = library.dmonitor_wait_for(visit.handle, condition.encode(), _milliseconds(deadline))
            if error not in (0, errno.ETIMEDOUT, errno.EINTR):
                raise failure(visit.session.pointer, error)
        finally:
            if visit.entered():
                self._visit = visit
            else:
                _session.give_back(visit.session, lost=True)
        return False if error == errno.ETIMEDOUT else None if error or library.dmonitor_abandoned(visit.handle) else True

    def _call(self, function: str, *arguments: object) -> None:
        visit = self.visit()
        error = getattr(library, function)(visit.handle, *arguments)
        if error:
            raise failure(visit.session.pointer, error)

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
        result: int = library.dmonitor_token(self.visit().handle)
        return result

    @property
    def abandoned(self) -> bool:
        """Whether the owner before us died inside."""
        result: bool = library.dmonitor_abandoned(self.visit().handle)
        return result

    def get(self, variable: str) -> bytes | None:
        value, size = c_void_p(), c_size_t()
        visit = self.visit()
        error = library.dmonitor_get(visit.handle, variable.encode(), byref(value), byref(size))
        if error == errno.ENOENT:
            return None
        if error:
            raise failure(visit.session.pointer, error)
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
            visit = self.visit()
            error = library.dmonitor_next(visit.handle, name, byref(name))
            if error == errno.ENOENT:
                return
            if error:
                raise failure(visit.session.pointer, error)
            yield (name.value or b"").decode()
