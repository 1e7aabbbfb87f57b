"""The connections of a WorkQueue, and the C calls on them.

A session allows only one pending request, so each call and each reservation borrows a whole connection.

The server keeps a queue's settings while any handle to it is open, so a WorkQueue must be able to close its handles. It could not
do that on a session that another thread is using, so each WorkQueue has its own pool."""

import errno
import logging
import weakref
from collections.abc import Callable
from contextlib import suppress
from ctypes import byref, c_int64, c_size_t, c_void_p
from functools import cache, partial
from multiprocessing import util
from typing import Any

from . import _caller, _session
from ._arguments import after_interruption, deadline_of, encode, final, milliseconds, time_left
from ._caller import blocking, releasing
from ._library import Error, NotConfirmed, failure, library, unpack_items
from ._workers import Job, checkpoint, thread

# How long an exiting process waits for background disconnects. One takes over 2 s only if it is still transferring data.
CLOSING_SECONDS = 60


def _disconnect(session: _session.Session, handle: c_void_p) -> None:
    if session.process is _caller.process:
        library.bounded_buffer_close(byref(handle))
        session.end()


def _disconnect_later(session: _session.Session, handle: c_void_p, name: str) -> None:
    """Disconnect in a worker thread, because garbage collection must not wait for the server."""
    if session.process is _caller.process and session.pointer:
        job, closing = Job(partial(_disconnect, session, handle), releases=True), session.process.closing
        job.then(partial(closing.pop, job, None))
        closing[job] = name
        job.start()


def _await_disconnects(name: str | None, seconds: float) -> None:
    deadline = deadline_of(seconds)
    for job, queue in _caller.process.closing.copy().items():
        if job.started and name in (None, queue):
            job.join(time_left(deadline) or 0)


class Connection:
    """A session with one handle to a queue. It connects on first use, and disconnects when it is garbage-collected."""

    session: _session.Session
    identity: tuple[bytes, str]  # (server ID, queue name), which identifies the queue even if the server has several addresses
    batch: Any  # the Item array of the latest get, or the Item of a reservation
    started: bytes | None = None  # the last item in `batch` whose deserialisation has begun

    def __init__(self, name: str, server: str, capacity: int = 0, *others: int) -> None:
        # `_settings` has the layout of struct bounded_buffer_settings.
        self._name, self._server, self._settings = name, server, (c_int64 * 6)(capacity, 0, *others)
        self._finalizer: weakref.finalize | None = None
        self.handle = c_void_p()
        self.count = c_size_t()  # the number of items in the latest transfer
        self.count_pointer = byref(self.count)
        # (caller, queue) while an item is reserved. join() checks this, because that caller would wait for its own item for ever.
        self.holder: object = None
        connections[id(self)] = self

    def close(self) -> None:
        finalizer, handle, self._finalizer, self.handle = self._finalizer, self.handle, None, c_void_p()
        if finalizer is not None:
            _disconnect(self.session, handle)
            finalizer.detach()

    def open(self) -> int:
        """Replace the handle with one that has the queue's current settings; return an errno value."""
        if self._finalizer is None:
            # Use a new pointer object: an interrupted open() may have left a finalizer that will close the old one.
            self.handle = c_void_p()
            self.session = _session.Session(self._server)
            finalizer = weakref.finalize(self, _disconnect_later, self.session, self.handle, self._name)
            finalizer.atexit = False  # do not disconnect at exit, when a daemon thread may still be using the session
            self._finalizer = finalizer
            self.identity = library.dmonitor_server_id(self.session.pointer), self._name
            _end_at_exit(self.session.process)
        # Let garbage-collected connections close first: their open handles keep the queue's old settings in force.
        _await_disconnects(self._name, 1)
        self.session.prepare_wait(False)
        old, name = c_void_p(self.handle.value), encode(self._name)
        error: int = library.bounded_buffer_open_queue_with(self.session.pointer, name, self._settings, byref(self.handle))
        if not error:
            library.bounded_buffer_close(byref(old))
        return error

    def call(
        self, function: Callable[["Connection", int], int], deadline: float | None = None,
        reconnect: bool = True, gets: bool = False,
    ) -> bool:
        """Repeat function(self, timeout_ms) until it succeeds, as long as repeating is safe. Return False at the deadline."""
        last_chance = None
        while True:
            error = (0 if self.handle else self.open()) or self._request(function, deadline)
            if not error:
                return True
            if error == errno.ETIMEDOUT:
                if library.dmonitor_unreachable(self.session.pointer):
                    cause = library.dmonitor_error(self.session.pointer).decode(errors="replace")
                    raise NotConfirmed(errno.ECONNABORTED, f"the server is unreachable, and nothing was changed: {cause}")
                return False
            if error == errno.ENOENT and reconnect:  # the queue was discarded, so open it again
                library.bounded_buffer_close(byref(self.handle))
            elif error == errno.ESTALE and reconnect:
                self.close()
            elif error == errno.EINTR:
                last_chance = after_interruption(deadline, last_chance)
            else:
                reason = failure(self.session.pointer, error)
                if not (error == errno.ECONNABORTED and gets and milliseconds(final(deadline)) and self._has_restarted()):
                    raise reason

    def _request(self, function: Callable[["Connection", int], int], deadline: float | None) -> int:
        session, timeout_ms = self.session, -1 if deadline is None else milliseconds(deadline)
        session.prepare_wait()
        extra_ms = -1 if deadline is None or (end := final(deadline)) is None else max(0, milliseconds(end) - timeout_ms)
        if session.extra_reply_ms != extra_ms:
            session.extra_reply_ms = None
            library.bounded_buffer_extend_reply_timeout(session.pointer, extra_ms)
            session.extra_reply_ms = extra_ms
        try:
            while (error := function(self, timeout_ms)) == errno.EINPROGRESS:
                timeout_ms = milliseconds(deadline)
            return error
        except BaseException:
            if library.dmonitor_withdraw(session.pointer):
                function(self, 0)
            raise

    def _has_restarted(self) -> bool:
        """Whether the server has restarted and lost its items. Repeating a get whose reply never came could normally lose the
        items that the first attempt removed. After such a restart they are gone anyway, so repeating is safe."""
        if thread.job is not None and thread.job.cancelled:  # a cancelled call cannot report NotConfirmed, so log a warning
            logging.getLogger("dmonitor").warning(
                "the server has not confirmed a cancelled get on queue %s: if the session expires, an item may be lost", self._name
            )
        checkpoint()
        other = _session.Session(self._server)
        try:
            return other.storage_id() != self.session.storage_id()
        finally:
            other.end()

    def unget(self, check: bool = False, fail: bool = False) -> int:
        """Return the items of the latest transfer to the queue, with `fail` as failed items. Return an errno value, or with
        `check` raise it."""
        function = library.bounded_buffer_fail if fail else library.bounded_buffer_unget
        error = releasing(lambda: function(self.handle)) if self.count.value else 0
        self.count.value, self.started = 0, None
        if error and check:
            raise failure(self.session.pointer, error)
        return int(error)

    def count_delivery(self, data: bytes) -> None:
        """Count a failed delivery for the item `data`, which an interrupted get has put back. Reserving and releasing the item
        does that. A get reports no item IDs, so reserve a batch, release the item with the same bytes, and put the rest back
        uncounted. Wait up to a second for items, because another consumer may be holding this one briefly."""
        batch, count = self.batch, self.count_pointer
        with suppress(Error):
            self.call(lambda _, ms: library.bounded_buffer_reserve(self.handle, batch, len(batch), 0, ms, count), deadline_of(1))
        if data in (payloads := unpack_items(batch, self.count.value)):
            library.bounded_buffer_release(self.handle, byref(batch[payloads.index(data)]), 1)
        self.unget()

    def length(self) -> int:
        length = c_size_t()
        self.call(lambda *_: library.bounded_buffer_length(self.handle, byref(length)))
        return length.value


class Pool:
    """The idle connections of one WorkQueue. It needs no lock, so signal handlers can use it.

    Return a connection with `pool.idle += [connection]`, not with append(). Python can run a signal handler after any call. If
    the handler raised there, get() would lose the item that it has already removed from the queue."""

    def __init__(self, name: str, server: str, *settings: int) -> None:
        self.arguments: tuple[Any, ...] = (name, server, *settings)
        self.process = _caller.process
        self.idle: list[Connection] = []
        _pools[id(self)] = self

    def borrow(self) -> Connection:
        del self.idle[:-_session.IDLE_MAX]
        try:
            connection = self.idle.pop()
        except IndexError:
            connection = Connection(*self.arguments)
        connection.count.value, connection.started = 0, None
        return connection

    def pop(self) -> Connection | None:
        try:
            return self.idle.pop()
        except IndexError:
            return None

    def close(self) -> None:
        """Close the idle connections. Also wait briefly for the queue's garbage-collected ones, which keep its settings."""
        while connection := self.pop():
            blocking(connection.close)
        blocking(partial(_await_disconnects, self.arguments[0], 1))


connections: weakref.WeakValueDictionary[int, Connection] = weakref.WeakValueDictionary()
_pools: weakref.WeakValueDictionary[int, Pool] = weakref.WeakValueDictionary()


@cache
def _end_at_exit(process: _caller.Process) -> None:
    # Unlike atexit handlers, util.Finalize also runs in multiprocessing's child processes.
    util.Finalize(None, _end_all, exitpriority=-3)


def _end_all() -> None:
    for reference in _pools.valuerefs():
        while (pool := reference()) and (connection := pool.pop()):
            if connection._finalizer and connection._finalizer.detach():
                connection.session.end_at_exit()
    _await_disconnects(None, CLOSING_SECONDS)
