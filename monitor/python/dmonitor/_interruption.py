"""Protection against asynchronous exceptions, such as KeyboardInterrupt or a task's time limit.

CPython runs signal handlers when a function starts, after a call (since 3.11, only of a C function), and at jumps.
The package relies on three rules:

- State is recorded before the step that creates it, and clean-up is idempotent, so it can simply be repeated.
- Consecutive statements without a call or a jump are not interrupted.
- `(result,) = map(function, [argument])` stores the result of a C function before a handler can run. A plain call does not.
"""

import _thread
from collections.abc import Callable, Generator
from contextlib import suppress
from functools import partial
from typing import TYPE_CHECKING, Any, Generic, TypeVar

from . import _caller
from ._library import Error

T = TypeVar("T")


def complete(step: Callable[..., object], *arguments: object) -> None:
    """Run the idempotent `step` to its end, even if an asynchronous exception interrupts it."""
    try:
        step(*arguments)
    except Error:
        raise
    except BaseException:
        with suppress(Error, ValueError):
            step(*arguments)
        raise


def start_thread(function: Callable[[], object]) -> None:
    """Call `function` in a new daemon thread, or in a greenlet if gevent has patched the module _thread.

    Before Python 3.12, a thread has its creator's ID until it first runs, so PyThreadState_SetAsyncExc can hit it instead of
    the creator. Thread.start() then hangs. Here the thread begins inside a `try`, and hands the exception to its creator."""
    def run() -> Generator[None, None, None]:
        try:
            yield
        except BaseException as error:
            misdirected.append(error)
        started.release()
        if not misdirected:
            function()

    misdirected: list[BaseException] = []
    started, steps = _thread.allocate_lock(), run()
    started.acquire()
    next(steps)
    _thread.start_new_thread(next, (steps, None))
    started.acquire()
    if misdirected:
        raise misdirected.pop()


def _exits(block: "Block[Any]") -> Generator[int, object, None]:
    """Receive None and the three arguments of __exit__, one at a time, and then leave `block`."""
    depth: int | None = 0
    first, process = True, _caller.process
    while True:
        failed = True
        try:
            if first:
                depth = None
                yield 0
            failed = (yield 0) is not None
            yield 0
            yield 0
            depth = block._depth()
            if depth or process is _caller.process:  # a forked child holds nothing
                block._leave(failed)
        except (Error, GeneratorExit):
            raise
        except BaseException:
            if depth is None or 0 < depth == block._depth():
                with suppress(Error):
                    block._leave(failed)
            raise
        yield 0
        depth, first = None, False


class _Exit:
    """An __exit__ that cannot be interrupted before it has begun.

    A signal that arrives at the end of a `with` block would raise its exception at the start of an ordinary method, outside
    any `try`. A generator can be resumed inside a `try` instead. max() is a C function that passes each of its arguments to
    the generator; all keys are equal, so it returns the first argument, None."""

    def __get__(self, block: "Block[Any] | None", owner: object = None) -> Callable[..., Any]:
        if block is None:
            return lambda block, *arguments: self.__get__(block)(*arguments)
        exits = _exits(block)
        next(exits)
        return partial(max, None, key=exits.send)


class Block(Generic[T]):
    """A context manager that leaves nothing held, wherever an exception interrupts it."""

    def _depth(self) -> int:
        """The number of acquisitions that the caller has not released."""
        raise NotImplementedError

    def _enter(self) -> T:
        """Acquire completely or not at all."""
        raise NotImplementedError

    def _leave(self, failed: bool) -> None:
        """Release completely or not at all. `failed` means that an exception ends the block."""
        raise NotImplementedError

    def __enter__(self) -> T:
        depth = self._depth()
        try:
            return self._enter()
        except BaseException:
            if self._depth() > depth:
                with suppress(Error):
                    self._leave(True)
            raise

    if TYPE_CHECKING:
        def __exit__(self, kind: object, error: object, trace: object) -> None: ...
    else:
        __exit__ = _Exit()
