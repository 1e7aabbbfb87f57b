"""Declares libdmonitor's functions, and maps its error numbers to exceptions.

The binding uses ctypes, which ships with Python, releases the GIL during a call, and needs no compiler.
"""

import ctypes
import errno
import itertools
import os
import struct
from ctypes import POINTER, c_bool, c_char, c_char_p, c_int, c_int64, c_size_t, c_uint, c_uint64, c_void_p
from pathlib import Path
from typing import Any

INTERRUPTIBLE = 1 << 2  # DMONITOR_INTERRUPTIBLE
NO_SPIN = 1 << 5  # DMONITOR_NO_SPIN
Bytes = POINTER(c_char)  # slicing this pointer copies the bytes


class Error(OSError):
    """Base class for errors from the C library or the server.

    The attribute `errno` holds the error code, and `strerror` the error
    message.
    """


class NoServer(Error, ConnectionError):
    """No server replied at the endpoint within 5 seconds."""


class SessionLost(Error, ConnectionError):
    """The client's session on the server was lost.

    The server restarted without a journal, was unreachable for too long, or
    evicted this client. The error message gives the cause if it is known.
    The monitors and locks of that session are no longer held. The changes
    of the current critical section were not written, unless an exit or a
    wait had already sent them; then check the state before you retry. The
    next call opens a new session.
    """


class NotConfirmed(Error):
    """The server did not reply in time; the call's outcome is unknown."""


class Timeout(Error, TimeoutError):
    """A `with` statement did not acquire its lock within the lock's timeout."""


class NoRoom(Error):
    """The call would exceed a server limit, and nothing was written."""


class NotInside(Error, RuntimeError):
    """The call requires the caller to hold the monitor or lock."""


class AlreadyInside(Error, RuntimeError):
    """The calling thread tried to enter a monitor that it already holds.

    Waiting for the monitor would deadlock. So would WorkQueue.join() inside
    a reserve() block of the same queue.
    """


class BadItem(Error, ValueError):
    """An item of a queue cannot be deserialised.

    The attribute `data` holds the item's bytes, and the message says where
    the server keeps the item.
    """

    data: bytes


class Unfinished(Error):
    """join() has ended, but some items were not processed.

    A WorkQueue has failed items, or a consumer of a Queue has crashed
    between get() and task_done().
    """


class Item(ctypes.Structure):
    """struct bounded_buffer_item"""

    _fields_ = [("bytes", c_char_p), ("size_bytes", c_size_t), ("id", c_uint64), ("token", c_uint64), ("deliveries", c_uint64)]


# The layout of an Item: address, size, and 24 skipped bytes. The module struct converts a batch several times as fast as ctypes.
_ITEM = struct.Struct("PN24x")
_MEMORY: Any = ctypes.cast(1, Bytes)  # all memory as a byte array; index 0 is address 1, because ctypes rejects a NULL pointer


def pack_items(data: bytes, sizes: list[int]) -> Any:
    """Return an array of Item that points into `data`, which is split into pieces of the given `sizes`."""
    contents = c_char_p(data)
    addresses = itertools.accumulate(sizes, initial=c_void_p.from_buffer(contents).value)
    items: Any = (Item * len(sizes)).from_buffer_copy(b"".join(map(_ITEM.pack, addresses, sizes)))
    items.contents = contents  # keep `data` alive for as long as the array points into it
    return items


def unpack_items(items: Any, count: int) -> list[bytes]:
    """Copies of the contents of the first `count` items."""
    if count == 1:
        address, size = _ITEM.unpack_from(items)
        return [_MEMORY[address - 1:address - 1 + size]]
    return [_MEMORY[address - 1:address - 1 + size] for address, size in itertools.islice(_ITEM.iter_unpack(items), count)]


class Options(ctypes.Structure):
    """struct dmonitor_options"""

    _fields_ = [
        ("process_id", c_char_p),
        ("label", c_char_p),
        ("connect_timeout_ms", c_int64),
        ("lease_ms", c_int64),
        ("poll_interval_ms", c_int64),
        ("flags", c_uint),
        ("history_path", c_char_p),
    ]


def _load() -> ctypes.CDLL:
    """Load the library that pip installed in this package's directory, or else the system's library."""
    bundled = Path(__file__).with_name("libdmonitor.so.0")
    try:
        return ctypes.CDLL(str(bundled) if bundled.exists() else bundled.name)
    except OSError as error:
        raise ImportError(
            f"cannot load libdmonitor: install the package libdmonitor0, or run"
            f" 'sudo make install-lib' in the dmonitor source tree ({error})"
        ) from None


library = _load()

_HANDLE, _TEXT, _TIME = c_void_p, c_char_p, c_int64
_FUNCTIONS: tuple[tuple[Any, ...], ...] = (
    ("connect", c_int, _TEXT, POINTER(Options), POINTER(_HANDLE)),
    ("disconnect", c_int, POINTER(_HANDLE)),
    ("open", c_int, _HANDLE, _TEXT, c_uint, POINTER(_HANDLE)),
    ("close", c_int, POINTER(_HANDLE)),
    ("enter_for", c_int, _HANDLE, _TIME),
    ("exit", c_int, _HANDLE),
    ("exit_async", c_int, _HANDLE),
    ("wait_for", c_int, _HANDLE, _TEXT, _TIME),
    ("wait_or_leave", c_int, _HANDLE, _TEXT, _TIME, c_bool),
    ("signal", c_int, _HANDLE, _TEXT),
    ("broadcast", c_int, _HANDLE, _TEXT),
    ("set", c_int, _HANDLE, _TEXT, c_void_p, c_size_t),
    ("get", c_int, _HANDLE, _TEXT, POINTER(Bytes), POINTER(c_size_t)),
    ("unset", c_int, _HANDLE, _TEXT),
    ("next", c_int, _HANDLE, _TEXT, POINTER(c_char_p)),
    ("check", c_int, _HANDLE),
    ("entered", c_bool, _HANDLE),
    ("abandoned", c_bool, _HANDLE),
    ("remaining_ms", c_int64, _HANDLE),
    ("token", c_uint64, _HANDLE),
    ("latest_token", c_uint64, _HANDLE),
    ("keep_abandoned", c_bool, _HANDLE, c_bool),
    ("rollback", c_int, _HANDLE),
    ("savepoint", c_int, _HANDLE, c_uint),
    ("rollback_to", c_int, _HANDLE, c_uint),
    ("locked", c_int, _HANDLE, POINTER(c_bool)),
    ("peek_for", c_int, _HANDLE, _TEXT, c_void_p, c_size_t, POINTER(c_size_t), _TIME),
    ("suspend_after", None, _HANDLE, _TIME),
    ("withdraw", c_bool, _HANDLE),
    ("unreachable", c_bool, _HANDLE),
    ("interrupt_on", None, c_int),
    ("rwlock_open", c_int, _HANDLE, _TEXT, POINTER(_HANDLE)),
    ("rwlock_close", c_int, POINTER(_HANDLE)),
    ("rwlock_read_for", c_int, _HANDLE, _TIME),
    ("rwlock_write_for", c_int, _HANDLE, _TIME),
    ("rwlock_unlock", c_int, _HANDLE),
    ("rwlock_abandoned", c_bool, _HANDLE),
    ("rwlock_monitor", _HANDLE, _HANDLE),
    ("error", _TEXT, _HANDLE),
    ("server_id", _TEXT, _HANDLE),
)
_ITEMS = _COUNT = c_void_p  # declared as void *, which ctypes converts faster than POINTER(Item) and POINTER(c_size_t)
_BUFFER_FUNCTIONS: tuple[tuple[Any, ...], ...] = (
    ("open_queue_with", c_int, _HANDLE, _TEXT, POINTER(c_int64), POINTER(_HANDLE)),
    ("close", c_int, POINTER(_HANDLE)),
    ("discard", c_int, _HANDLE),
    ("length", c_int, _HANDLE, _COUNT),
    ("capacity", c_size_t, _HANDLE),
    ("put_many", c_int, _HANDLE, _ITEMS, c_size_t, _TIME, _COUNT),
    ("put_delayed", c_int, _HANDLE, _ITEMS, c_size_t, _TIME, _TIME, _COUNT),
    ("get_many", c_int, _HANDLE, _ITEMS, c_size_t, _TIME, _COUNT),
    ("reserve", c_int, _HANDLE, _ITEMS, c_size_t, c_uint, _TIME, _COUNT),
    ("ack", c_int, _HANDLE, _ITEMS, c_size_t),
    ("release", c_int, _HANDLE, _ITEMS, c_size_t),
    ("release_delayed", c_int, _HANDLE, _ITEMS, c_size_t, _TIME),
    ("unget", c_int, _HANDLE),
    ("fail", c_int, _HANDLE),
    ("join", c_int, _HANDLE, _TIME),
    ("retry", c_int, _HANDLE, c_uint64, _COUNT),
    ("extend_reply_timeout", None, _HANDLE, _TIME),
)
for _prefix, _table in ("dmonitor_", _FUNCTIONS), ("bounded_buffer_", _BUFFER_FUNCTIONS):
    for _name, _result, *_arguments in _table:
        _function = getattr(library, _prefix + _name)
        _function.restype, _function.argtypes = _result, _arguments

_KINDS = {
    errno.EHOSTUNREACH: NoServer,
    errno.ESTALE: SessionLost,
    errno.ECONNABORTED: NotConfirmed,
    errno.ENOSPC: NoRoom,
    errno.EMSGSIZE: NoRoom,
    errno.EPERM: NotInside,
    errno.EDEADLK: AlreadyInside,
    errno.ENOTEMPTY: Unfinished,
}


def failure(session: c_void_p | None, number: int) -> Exception:
    """Return the exception for the error `number` of the latest call on `session`."""
    text = library.dmonitor_error(session).decode(errors="replace") or os.strerror(number)
    if number in (errno.EINVAL, errno.ENAMETOOLONG):
        return ValueError(text)
    if number == errno.ENOMEM:
        return MemoryError(text)
    return _KINDS.get(number, Error)(number, text)
