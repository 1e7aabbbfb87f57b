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

from ._library import Error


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

    This avoids a race in Thread.start(). Before Python 3.12, a new thread has its creator's ID until it first runs. An exception
    sent to the creator with PyThreadState_SetAsyncExc can therefore kill the new thread, and Thread.start() then waits for ever.
    Here the new thread resumes a generator that is already inside a `try`. It catches such an exception, and the creator raises
    it."""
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
