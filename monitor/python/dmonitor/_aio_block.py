"""Support for `async with`. An acquisition belongs to its block, even if another task, thread or loop ends the block.

Python never exits a block whose event loop has been closed, so this module releases what such a block holds."""

import asyncio
import sys
import weakref
from collections.abc import Awaitable, Callable
from functools import partial
from typing import TYPE_CHECKING, Any, Generic, TypeVar

from . import _caller
from ._aio_channel import Done, finish_block, on_close, task_owner
from ._block import announce, hold_to_enter, match_explicit_exit, record_entry, undone
from ._caller import Hold
from ._monitor import Monitor
from ._tasks import attach
from ._workers import Job

T = TypeVar("T")


def _end(block: "AsyncBlock[Any]", hold: Hold, kind: object) -> Job | None:
    try:
        return block._leave(hold, kind)
    finally:
        hold.close()


async def _exit(block: "AsyncBlock[Any]", hold: Hold, kind: object, error: object) -> None:
    if hold.caller is None or hold.caller.process is not _caller.process:
        hold.block, hold = None, Hold()
        hold.block = id(block)
        match_explicit_exit(hold, block._monitor, task_owner())
        hold = hold.match or hold
    if job := _end(block, hold, kind):
        await finish_block(job, error)
    if hold.aborted and kind is None:
        raise undone(block._monitor)


def _begin_exit(block: "AsyncBlock[Any]", hold: Hold, kind: object, error: object, trace: object) -> Awaitable[None]:
    if hold.loop_closed:
        return Done()
    hold.keeps = None
    return _exit(block, hold, kind, error)


def _end_if_closed(hold: Hold) -> None:
    if (entry := _caller.process.holds.get(hold)) and entry[1].is_closed() and _caller.process.holds.pop(hold, None):
        hold.loop_closed = True
        _end(entry[0], hold, GeneratorExit)


def _collected(hold: Hold, _: object) -> None:
    """Called when the generator that contains the block is garbage-collected. If the event loop is closed, asyncio will not close
    the generator, so end the block here."""
    hold.keeps = None
    _end_if_closed(hold)


def _end_blocks() -> None:
    """Release what the `async with` blocks of closed event loops still hold. Skip a block inside a generator that still exists
    (hold.keeps is set), because another loop can resume that generator."""
    for hold in [*_caller.process.holds]:
        if hold.keeps is None:
            _end_if_closed(hold)


on_close.append(_end_blocks)


class _Exit:
    def __get__(self, block: "AsyncBlock[Any] | None", owner: object = None) -> Callable[..., Any]:
        if block is None:
            return lambda block, *arguments: self.__get__(block)(*arguments)
        hold = announce(block, sys._getframe(1))
        method = partial(_begin_exit, block, hold)
        if hold.frame:
            hold.keeps = weakref.ref(method, partial(_collected, hold))
        return method


class AsyncBlock(Generic[T]):
    _monitor: Monitor

    async def _enter(self, hold: Hold) -> T:
        """Acquire completely or not at all, and set hold.visit and hold.channel if _leave() needs them."""
        raise NotImplementedError

    def _leave(self, hold: Hold, kind: object) -> Job | None:
        """Start the release. `kind` is the class of the exception that ends the block, or None.

        Any thread may call this, with or without a loop. hold.caller is None if no matching __aenter__() was found."""
        raise NotImplementedError

    async def __aenter__(self) -> T:
        hold = hold_to_enter(self)
        value = await self._enter(hold)
        hold.caller, hold.movable = hold.visit.caller if hold.visit else task_owner(), True
        record_entry(hold, self._monitor)
        if not hold.explicit:
            _caller.process.holds[hold] = self, asyncio.get_running_loop()
        if hold.streams:
            attach(hold, asyncio.current_task())
        return value

    if TYPE_CHECKING:
        async def __aexit__(self, kind: object, error: object, trace: object) -> None: ...
    else:
        __aexit__ = _Exit()
