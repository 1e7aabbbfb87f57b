"""The pool of sessions. The C library allows one call per session at a time.

A thread uses one session for all the locks that only it can release. A lock that another thread may release gets its own session,
because the first thread may be blocked in a call at that moment.

One thread's sessions form a group, with the client IDs X, X+1, X+2 and so on. `dmonitor deadlocks` treats them as one client."""

import errno
import os
import signal
import sys
import time
from collections.abc import Callable
from ctypes import byref, c_void_p
from multiprocessing import util
from typing import Any

from . import _caller
from ._arguments import encode
from ._library import INTERRUPTIBLE, NO_SPIN, Error, Options, failure, library
from ._workers import Job, checkpoint, get_ident, thread

IDLE_MAX = 64  # idle sessions per server
HANDLES_MAX = 256  # cached handles per session
# A `with` block in a generator may end in another thread, so it gets its own session. Beyond this many for one caller, the blocks
# share a session.
MOVABLE_MAX = 16
RETRY_SECONDS = 0.01
EXIT_CONNECT_MS = 1000

# Python runs signal handlers only in the main thread, between C calls. A blocking C call in that thread is therefore suspended
# (it returns EINPROGRESS) after each signal. It is also suspended at this interval, in case a signal went to another thread or
# arrived just before the call.
SLICE_MS = 500


def _printable(text: str) -> bytes:
    return "".join(filter(str.isprintable, text))[:60].encode()


class Session:
    """A connection to the server. With a `group`, it connects on first use; otherwise it connects at once."""

    extra_reply_ms: int | None = 0  # the argument of the latest bounded_buffer_extend_reply_timeout()
    waiter: Any = None  # the Visit whose C call was most recently suspended (returned EINPROGRESS)
    _suspends: bool | None = False
    _storage_id = b""

    def __init__(self, server: str, group: "Group | None" = None) -> None:
        self.server = server
        self.process = _caller.process
        self.uses: dict[Use, None] = {}
        self.lost = False
        self.pointer = c_void_p()
        self._handles: dict[str, c_void_p] = {}
        self._rwlock, self._rwlock_name = c_void_p(), ""
        if group is None:
            self.connect(None)

    def connect(self, group: "Group | None", timeout_ms: int = 0) -> None:
        label = _printable(os.path.basename("".join(sys.argv[:1]))) or None
        flags = INTERRUPTIBLE | (NO_SPIN if thread.job else 0)  # busy-waiting in a worker would take CPU time from the event loop

        def attempt(pointer: c_void_p) -> bool:
            checkpoint()
            options = Options(process_id=group and group.next_id(), label=label, connect_timeout_ms=timeout_ms, flags=flags)
            if (error := library.dmonitor_connect(self.server.encode(), byref(options), byref(pointer))) not in (0, errno.EINTR):
                raise failure(None, error)
            return not error

        while not self.pointer and not attempt(self.pointer):
            if not thread.job:
                self._connect_in_worker(attempt)

    def _connect_in_worker(self, attempt: Callable[[c_void_p], bool]) -> None:
        """Connect in a worker thread, because frequent signals could interrupt every attempt in this thread."""
        def block_signals_and_connect() -> None:
            mask = signal.pthread_sigmask(signal.SIG_BLOCK, signal.valid_signals())
            try:
                attempt(pointer)
            finally:
                signal.pthread_sigmask(signal.SIG_SETMASK, mask)

        pointer, job = c_void_p(), Job(block_signals_and_connect)
        try:
            job.start()
            job.join()
            if job.started:
                job.result()
            if not self.pointer:  # a signal handler may have connected this session meanwhile
                self.pointer, pointer = pointer, self.pointer
        finally:
            job.cancel()
            job.then(lambda: library.dmonitor_disconnect(byref(pointer)))

    def prepare_wait(self, may_suspend: bool = True) -> None:
        """Call this before a C function that can wait for other clients. In the main thread, it lets the function return
        EINPROGRESS so that signal handlers can run. In a worker thread, it checks for cancellation."""
        suspends = may_suspend and get_ident() == self.process.main_thread
        if not suspends:
            checkpoint()
        if suspends is not self._suspends:
            self._suspends = None
            library.dmonitor_suspend_after(self.pointer, SLICE_MS * suspends)
            self._suspends = suspends

    def make_way(self) -> None:
        """Free the session after EALREADY. That error means that an unfinished C call, paused so that signal handlers can run,
        still occupies it. In the main thread, the caller is such a handler and cannot wait, so cancel the paused call. Other
        threads just sleep briefly before they retry."""
        if get_ident() == self.process.main_thread:
            self.waiter.make_way()
        else:
            time.sleep(RETRY_SECONDS)

    def handle(self, name: str) -> c_void_p:
        """Return a cached handle for the monitor `name`. A handle caches the variables, so the server need only send changes."""
        handle = self._handles.get(name)
        if not handle:
            if len(self._handles) >= HANDLES_MAX:
                for unused in self._handles.keys() - {use.name for use in list(self.uses)}:
                    library.dmonitor_close(byref(self._handles.pop(unused, c_void_p())))
            handle = self._handles[name] = c_void_p()
            if error := library.dmonitor_open(self.pointer, encode(name), 0, byref(handle)):
                raise failure(self.pointer, error)
        return handle

    def rwlock(self, name: str) -> c_void_p:
        """Return a handle for the read-write lock `name`. Only one is cached, because an open handle keeps the server from
        freeing the lock."""
        if name != self._rwlock_name or not self._rwlock:
            library.dmonitor_rwlock_close(byref(self._rwlock))
            self._rwlock_name = name
            if error := library.dmonitor_rwlock_open(self.pointer, encode(name), byref(self._rwlock)):
                raise failure(self.pointer, error)
        return self._rwlock

    def storage_id(self) -> bytes:
        """Return an ID that changes when the server loses its state. It is constant for a server with a journal."""
        if not self._storage_id:
            server_id: bytes = library.dmonitor_server_id(self.pointer)
            self._storage_id = b"kept" if server_id.startswith(b"kept/") else server_id
        return self._storage_id

    def end(self) -> int:
        """Disconnect, and return an errno value."""
        library.dmonitor_rwlock_close(byref(self._rwlock))
        return int(library.dmonitor_disconnect(byref(self.pointer)))

    def end_at_exit(self) -> None:
        if self.server not in self.process.silent and self.end() == errno.ETIMEDOUT:
            self.process.silent.add(self.server)


def replies_at_exit(server: str) -> bool:
    if server not in (silent := _caller.process.silent):
        try:
            (session := Session(server, Group())).connect(None, EXIT_CONNECT_MS)
            session.end_at_exit()
        except Error:
            silent.add(server)
    return server not in silent


class Group:
    """A set of sessions that belongs to one caller at a time."""

    owner: object = None
    shared: Session | None = None
    uses = connects = 0

    def __init__(self) -> None:
        self.idle: list[Session] = []
        # As in the C library's default ID, share the first digits with an enclosing `dmonitor take`.
        digits = _printable(os.environ.get("DMONITOR_WORKER", ""))[:8] + os.urandom(8).hex().encode()
        self._id = b"%s-%d-%s" % (_printable(os.uname().nodename), os.getpid(), digits[:16])

    def next_id(self) -> bytes:
        with _caller.process.lock:
            number, self.connects = self.connects, self.connects + 1
        return b"%s+%d" % (self._id, number) if number else self._id


class Pool:
    spare: Session | None = None  # opened in advance, so that a release works even if no new connection can be opened
    spare_is_stale = False  # another session has been lost since `spare` connected, so `spare` may be lost too

    def __init__(self) -> None:
        self.groups: list[Group] = []  # the groups without an owner, oldest first
        self.idle_sessions = 0
        # Unlike atexit handlers, util.Finalize also runs in multiprocessing's child processes.
        util.Finalize(None, self._end, exitpriority=-2)

    def replace_spare(self, new: Session | None, end: Callable[[Session], object] = Session.end) -> None:
        with _caller.process.lock:
            old = self.spare if self.spare is not None and not self.spare.uses else None
            self.spare, self.spare_is_stale = new, False
        if old is not None:
            end(old)

    def _end(self) -> None:
        with _caller.process.lock:
            groups, self.groups = self.groups, []
        self.replace_spare(None, Session.end_at_exit)
        for session in [session for group in groups for session in group.idle]:
            session.end_at_exit()


class Use:
    """Borrows a pooled session for the monitor `name`. give_back() is idempotent, and is safe after an interrupted borrow()."""

    session: Session | None = None
    # Another thread may do the release. Prefer a separate session, because the acquiring thread may then be blocked in a call on
    # its usual one.
    movable = False
    releases = False  # the call releases something, so it may use the spare session
    _group: Group | None = None
    _surplus: tuple[Session, ...] = ()

    def __init__(self, name: str, server: str) -> None:
        self.name, self.server = name, server
        self.process = _caller.process
        self._pool: Pool = self.process.pools.get(server) or self.process.pools.setdefault(server, Pool())

    def borrow(self, caller: _caller.Caller, dedicated: bool) -> Session:
        group = self._join_group(caller)
        shared = not dedicated and caller.shares_sessions and not (self.movable and group.uses <= MOVABLE_MAX)
        if shared and group.shared and group.shared.waiter and group.shared.waiter.suspended:
            shared = False  # this is a signal handler, and the call that it interrupted occupies the shared session
        with self.process.lock:
            session = group.shared if shared and group.shared and not group.shared.lost else None
            if session is not None:
                self.session, session.uses[self] = session, None
            elif group.idle:
                session = group.idle[-1]
                del group.idle[-1]
                self._pool.idle_sessions -= 1
                self.session, session.uses[self] = session, None
        if session is None:
            session = Session(self.server, group)
            self.session, session.uses[self] = session, None
        if shared:
            group.shared = session
        return session if session.pointer else self._connect(session, group)

    def _connect(self, session: Session, group: Group) -> Session:
        while True:
            try:
                session.connect(group)
                return session
            except Error:
                with self.process.lock:
                    spare = self._pool.spare if self.releases else None
                    if spare is None:
                        raise
                    if not spare.uses:
                        self.session, spare.uses[self], session.lost = spare, None, True
                        return spare
            time.sleep(RETRY_SECONDS)

    def provide_spare(self) -> None:
        """Open a spare connection for a later release. A held Semaphore permit, unlike a lock, keeps no connection reserved.
        Without the spare, a process that ran out of file descriptors might be unable to return the permit."""
        if self._pool.spare is None or self._pool.spare_is_stale:
            self._pool.replace_spare(Session(self.server))

    def _join_group(self, caller: _caller.Caller) -> Group:
        pool = self._pool
        while True:
            with self.process.lock:
                group: Group | None = caller.groups[self.server] if self.server in caller.groups else None
                if group is not None and group.owner is caller.identity:
                    self._group, group.uses = group, group.uses + 1
                    return group
                if pool.groups:
                    group = caller.groups[self.server] = pool.groups[-1]
                    del pool.groups[-1]
                    self._group, group.owner, group.uses = group, caller.identity, 1
                    return group
            new = Group()
            with self.process.lock:
                pool.groups += [new]

    def share(self, other: "Use") -> bool:
        """Keep the session of `other` from being closed or reused. Return False if it has none."""
        with self.process.lock:
            if other.session is not None and other._group is not None:
                self.session, self._group, other.session.uses[self] = other.session, other._group, None
                other._group.uses += 1
        return self.session is not None

    def give_back(self) -> None:
        """Return the session to the pool. Python can run a signal handler at any call or jump, so related assignments below have
        neither between them. A handler therefore never sees a half-finished update."""
        pool = self._pool
        with self.process.lock:
            session, group = self.session, self._group
            if session is not None and group is not None:
                if pool.idle_sessions >= IDLE_MAX and pool.groups:  # evict the oldest group
                    while pool.groups[0].idle:
                        self._surplus += (pool.groups[0].idle[0],)
                        del pool.groups[0].idle[0]
                        pool.idle_sessions -= 1
                    del pool.groups[0]
                if session.uses == {self: None}:
                    if group.shared is session:
                        group.shared = None
                    if session.lost:
                        pool.spare, pool.spare_is_stale = None if session is pool.spare else pool.spare, True
                    if session is pool.spare:
                        pass
                    elif session.lost or pool.idle_sessions >= IDLE_MAX:
                        self._surplus += (session,)
                    else:
                        group.idle += [session]
                        pool.idle_sessions += 1
                self.session = None
                del session.uses[self]
            if group is not None and group.uses > 1:
                self._group, group.uses = None, group.uses - 1
            elif group is not None:
                pool.groups += [group] if group.idle else []
                self._group, group.owner, group.uses = None, None, 0
        for surplus in self._surplus:
            surplus.end()
