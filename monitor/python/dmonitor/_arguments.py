"""Validation and conversion of names, endpoints and timeouts."""

import errno
import math
import os
import threading
import time
from numbers import Real
from typing import Any, Union
from uuid import UUID

from ._library import NotConfirmed

OVERDUE_SECONDS = 1  # after its deadline, a call waits this long for a reply

Name = Union[str, bytes, "os.PathLike[Any]", UUID]


def text_of(name: Name) -> str:
    """Validate `name` and convert it to str. The C library later maps it to a name that the server accepts."""
    if not isinstance(name, (str, bytes, os.PathLike, UUID)):
        raise TypeError(f"a name must be a str, bytes, a path or a UUID, not {name!r}")
    text = str(name) if isinstance(name, UUID) else os.fspath(name)
    if not text:
        raise ValueError("the name is empty: pass a name that all users of the object share")
    return encode(text).decode(errors="surrogateescape")


def encode(name: str | bytes) -> bytes:
    data = name if isinstance(name, bytes) else name.encode(errors="surrogateescape")
    if 0 in data:
        raise ValueError(f"invalid name {name!r}: it contains a NUL character")
    return data


def new_name() -> str:
    """A unique name, for an object that is shared by passing it to other processes."""
    return "python/" + os.urandom(12).hex()


def default_server() -> str:
    return os.environ.get("DMONITOR_SERVER") or "tcp://localhost:5555"


def seconds_to_wait(blocking: bool, timeout: float | None) -> float | None:
    """Convert the arguments of acquire() to a timeout, following the module threading. None means no limit."""
    if not blocking and timeout not in (None, -1):
        raise ValueError("can't specify a timeout for a non-blocking call")
    if timeout is not None and not timeout >= 0 and timeout != -1:
        raise ValueError("timeout value must be a non-negative number")
    return 0 if not blocking else None if timeout == -1 else timeout


def time_limit(block: bool, timeout: float | None) -> float | None:
    """Convert the arguments of put() and get() to a timeout, following the module queue."""
    if block and timeout is not None and timeout < 0:
        raise ValueError("'timeout' must be a non-negative number")
    return timeout if block else 0


def delay_ms(name: str, seconds: float) -> int:
    if isinstance(seconds, bool) or not isinstance(seconds, (int, float, Real)):
        raise TypeError(f"{name} must be a number of seconds, not {seconds!r}")
    if not 0 <= seconds <= 10**9:
        raise ValueError(f"invalid {name} {seconds}: expected 0 to 1000000000 seconds")
    # Round up to whole milliseconds. The inner round() keeps a floating-point error from adding a millisecond.
    return max(math.ceil(round(seconds * 1000, 6)), int(seconds > 0))


def deadline_of(timeout: float | None) -> float | None:
    if timeout is not None and timeout > threading.TIMEOUT_MAX:
        raise OverflowError("timeout value is too large")
    return None if timeout is None else time.monotonic() + max(0.0, timeout)


def time_left(deadline: float | None) -> float | None:
    return None if deadline is None else max(0.0, deadline - time.monotonic())


class _Step(float):
    """An intermediate deadline within a longer call, such as the end of one polling interval. When it passes, the call stops
    waiting for other clients. A slow reply from the server is still awaited until `final`, the deadline of the whole call."""

    final: float | None


def final(deadline: float | None) -> float | None:
    """The deadline of the whole call."""
    return deadline.final if isinstance(deadline, _Step) else deadline


def step(deadline: float | None, end: float) -> float:
    result = _Step(end)
    result.final = final(deadline)
    return result


def sooner(deadline: float | None, seconds: float) -> float:
    """Return a _Step deadline that is `seconds` from now, or at `deadline` if that is earlier."""
    return step(deadline, min(math.inf if deadline is None else deadline, time.monotonic() + seconds))


def after_interruption(deadline: float | None, last_chance: float | None) -> float | None:
    """Limit the retries after EINTR, so that frequent signals cannot postpone a timeout for ever. Before each retry, do
    `last_chance = after_interruption(deadline, last_chance)`. The result is None until `deadline` has passed. It then becomes a
    second deadline, OVERDUE_SECONDS later, after which this function raises NotConfirmed."""
    if time_left(last_chance) == 0:
        raise NotConfirmed(errno.ECONNABORTED, "the server did not reply in time; the call had no effect")
    return last_chance or (deadline_of(OVERDUE_SECONDS) if time_left(final(deadline)) == 0 else None)


def milliseconds(deadline: float | None) -> int:
    return -1 if deadline is None else max(0, math.ceil((deadline - time.monotonic()) * 1000))
