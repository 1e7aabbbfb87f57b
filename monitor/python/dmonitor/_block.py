"""Context manager support. An acquisition belongs to its `with` block, even if another thread or task ends the block."""

import errno
import sys
from collections.abc import Callable, Generator
from contextlib import suppress
from functools import partial
from types import FrameType
from typing import TYPE_CHECKING, Any, Generic, TypeVar

from . import _caller
from ._caller import Caller, Hold, current
from ._interruption import complete
from ._library import Error
from ._monitor import Monitor
from ._origin import GENERATOR, SUSPENDS, Origin
from ._tasks import attach
from ._visit import Visit
from ._workers import Job, NativeRLock, thread

T = TypeVar("T")

EXPLICIT_MAX = 1000  # the maximum number of unmatched direct __enter__() calls that an object remembers


def announce(block: object, frame: FrameType) -> Hold:
    """Create the Hold for a `with` statement, and leave it in a thread-local variable for __enter__(). This runs when Python
    looks up __exit__, just before it calls __enter__, so both methods share the Hold."""
    hold = thread.announced = Hold()
    hold.block = id(block)
    if flags := frame.f_code.co_flags & SUSPENDS:
        hold.movable = True
        if flags & GENERATOR:
            hold.frame = id(frame)
            hold.streams = frame.f_back is None or frame.f_back.f_globals.get("__name__") != "contextlib"
    return hold


def hold_to_enter(block: object) -> Hold:
    hold, thread.announced = thread.announced, None
    if hold is None or hold.block != id(block):
        hold = Hold()
        hold.block, hold.movable, hold.explicit = id(block), True, True
    return hold


def record_entry(hold: Hold, monitor: Monitor) -> None:
    """Record a block that another thread or an explicit __exit__() may end."""
    if visit := hold.visit:
        visit.holds = (*[other for other in visit.holds if other.caller], hold) if visit.holds else (hold,)
    if hold.explicit:
        monitor.entered.append(hold)
        del monitor.entered[:-EXPLICIT_MAX]


def match_explicit_exit(hold: Hold, monitor: Monitor, caller: Caller) -> None:
    """Find the direct __enter__() call that a direct __exit__() call pairs with, and store its Hold in hold.match. Prefer the
    caller's latest entry on the same object, and otherwise take the oldest entry of any caller."""
    entered = [
        other for other in [*monitor.entered]
        if other.caller and other.caller.process is caller.process and not (other.visit and other.visit.commit)
    ]
    for other in [each for each in entered if each.caller and each.caller.identity is caller.identity][::-1] + entered:
        if other.block == hold.block:
            other.block, hold.match = None, other
            with suppress(ValueError):
                monitor.entered.remove(other)
            return


def undone(monitor: Monitor) -> Error:
    return Error(
        errno.ECANCELED,
        f"changes to monitor {monitor.name} were undone, because this block overlapped a transaction that failed or is"
        " unfinished: close each generator that is inside a transaction before you leave the enclosing block",
    )


def _exits(block: "Block[Any]", hold: Hold) -> Generator[int, object, None]:
    """The generator that implements __exit__ (see _Exit). It is sent None and then each of the three arguments of __exit__, and
    then leaves `block`."""
    first, process = True, _caller.process
    while True:
        kind: object = BaseException
        try:
            if first:
                yield 0
            kind = yield 0
            yield 0
            yield 0
            if kind is GeneratorExit and (thread.job or process.lock._is_owned()):
                # The garbage collector has interrupted this package's own code, so release in another thread.
                Job(partial(block._end, hold, True, process), releases=True).start()
            else:
                block._end(hold, kind is not None, process)
        except (Error, GeneratorExit):
            raise
        except BaseException:
            with suppress(Error):
                block._end(hold, kind is not None, process)
            raise
        yield 0
        first, hold = False, Hold()  # reached only if the user has saved the bound __exit__ and calls it again
        hold.block = id(block)


class _Exit:
    """An __exit__ that cannot be interrupted before it has begun.

    A signal that arrives at the end of a `with` block would raise its exception at the start of an ordinary method, outside
    any `try`. A generator can be resumed inside a `try` instead. max() is a C function that passes each of its arguments to
    the generator; all keys are equal, so it returns the first argument, None."""

    def __get__(self, block: "Block[Any] | None", owner: object = None) -> Callable[..., Any]:
        if block is None:
            return lambda block, *arguments: self.__get__(block)(*arguments)
        hold = announce(block, sys._getframe(1))
        exits = _exits(block, hold)
        next(exits)
        if hold.movable:
            hold.keeps = exits  # otherwise the garbage collector could finalise `exits` before the user's generator
        return partial(max, None, key=exits.send)


class Block(Generic[T]):
    """A context manager that leaves nothing held, wherever an exception interrupts it.

    During __enter__() and __exit__(), current().hold is the Hold of that `with` statement."""

    _monitor: Monitor

    def _depth(self, caller: Caller) -> int:
        """The number of acquisitions that the caller has not released."""
        depth = 0
        if self._monitor.key in caller.process.visits:
            for visit in self._monitor.own(caller):
                depth += 1 + visit.recursions
        return depth

    def _latest(self, caller: Caller) -> Visit | None:
        """Return the caller's latest unreleased acquisition, or None."""
        own = self._monitor.own(caller)
        return own[-1] if own else None

    def _enter(self) -> T:
        """Acquire completely or not at all."""
        raise NotImplementedError

    def _leave(self, failed: bool) -> None:
        """Release completely or not at all. `failed` means that an exception ends the block."""
        if not failed or self._monitor.unwind():
            complete(self._monitor.exit, [])

    def __enter__(self) -> T:
        caller, hold = current(), hold_to_enter(self)
        outer, depth = caller.hold, self._depth(caller)
        try:
            caller.hold, hold.caller, hold.monitor = hold, caller, self._monitor
            value = self._enter()
            if visit := hold.visit or self._latest(caller):
                visit.pinned, hold.visit = True, visit
            if hold.movable:
                if visit and not visit.holds:
                    # Another thread may end the block while this thread uses the monitor, so a real lock is needed.
                    visit.guard = NativeRLock()
                hold.origin = Origin(acquires=True)
                attach(hold, hold.origin.request and hold.origin.request())
                record_entry(hold, self._monitor)
                if not hold.explicit:
                    caller.process.holds[hold] = None
            return value
        except BaseException:
            if self._depth(caller) > depth:
                with suppress(Error):
                    self._leave(True)
            hold.close()
            raise
        finally:
            caller.hold = outer

    def _end(self, hold: Hold, failed: bool, process: _caller.Process) -> None:
        """Leave the block. After an interruption, it is safe to call this again: the release happens only once."""
        caller = current()
        outer, entry, first = caller.hold, hold, hold.depth is None
        if hold.caller is None:
            if first and hold.match is None:
                match_explicit_exit(hold, self._monitor, caller)
            entry, hold.block = hold.match or hold, None
        if process is not caller.process:  # a forked child holds nothing of its parent's
            first, entry.caller, entry.visit = False, None, None
            hold.depth = hold.depth or self._depth(caller)
        visit = entry.visit
        if first and visit and visit.commit:  # the user has already released this acquisition inside the block
            visit = entry.visit = self._latest(entry.caller or caller)
        try:
            caller.hold = entry
            depth = self._depth(caller) if visit is None else 0 if visit.commit else 1 + visit.recursions
            if first:
                hold.depth = depth
            if first or 0 < depth == hold.depth:
                self._leave(failed)
        except Error:
            hold.close()
            raise
        finally:
            caller.hold = outer
        hold.close()
        if entry.aborted and not failed:
            raise undone(self._monitor)

    if TYPE_CHECKING:
        def __exit__(self, kind: object, error: object, trace: object) -> None: ...
    else:
        __exit__ = _Exit()
