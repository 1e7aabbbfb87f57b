"""Support for `with` statements. A block inside a generator can begin in one thread and end in another, so each block records
what it acquired, and releases exactly that."""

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
    """Create the record (Hold) that the __enter__() and __exit__() of one `with` statement share. Python looks up __exit__ just
    before it calls __enter__(). That lookup calls this function, which leaves the record in a thread-local variable for
    __enter__() to pick up."""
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
    """Pair an __exit__() call made without a `with` statement, as ExitStack does, with its __enter__() call, and store that
    call's record in hold.match. Choose this caller's latest unmatched __enter__() on the object, or else the oldest of any
    caller."""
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
    """The body of __exit__, written as a generator (_Exit explains why). One __exit__ call sends it four values: None, the
    exception's class, the exception and the traceback. After the fourth, it releases `block`."""
    first, process = True, _caller.process
    while True:
        kind: object = BaseException
        try:
            if first:
                yield 0
            kind = hold.kind = yield 0
            yield 0
            yield 0
            if kind is GeneratorExit and (thread.job or process.lock._is_owned()):
                # The garbage collector is closing the user's generator, and has interrupted this package's own code to do so.
                # Reentering that code is unsafe, so release in another thread.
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

    Python can raise KeyboardInterrupt at the very start of a method, before its first `try`. In an ordinary __exit__, that would
    leave the lock held. So the release runs in a generator that is already paused inside a `try`.

    The generator must be resumed from C, because a Python wrapper would have the same gap. max(None, *arguments, key=send) does
    that: it sends each argument to the generator. The generator always yields 0, so max() returns its first argument, None, and
    the block's exception propagates."""

    def __get__(self, block: "Block[Any] | None", owner: object = None) -> Callable[..., Any]:
        if block is None:
            return lambda block, *arguments: self.__get__(block)(*arguments)
        hold = announce(block, sys._getframe(1))
        exits = _exits(block, hold)
        next(exits)
        if hold.movable:
            # Keep `exits` reachable. If the user's generator is garbage-collected inside the block, it calls __exit__, so the
            # collector must not have closed `exits` first.
            hold.keeps = exits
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
                    # Another thread may end the block while this one uses the monitor, so replace the no-op guard with a mutex.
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
            caller.hold, entry.kind = entry, hold.kind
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
