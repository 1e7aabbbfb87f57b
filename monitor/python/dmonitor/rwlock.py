"""ReadWriteLock: the read-write lock of dmonitor_sync.h."""

import errno
from ctypes import c_void_p

from ._arguments import Name, deadline_of, new_name, seconds_to_wait, text_of
from ._block import Block
from ._caller import current
from ._interruption import complete
from ._library import AlreadyInside, library
from ._monitor import Monitor
from ._session import Session
from ._visit import Visit
from .locks import timed_out


class _Visit(Visit):
    stays_lost = True
    _exit_function = library.dmonitor_rwlock_unlock

    def _request(self, session: Session, timeout_ms: int) -> None:
        function = library.dmonitor_rwlock_write_for if self.exclusive else library.dmonitor_rwlock_read_for
        self.handle = session.rwlock(self.name)
        (self.entry,) = map(function, [self.handle], [timeout_ms])
        if self.entry == errno.EINPROGRESS:
            session.waiter = self

    def _usable(self) -> c_void_p:
        """Return the handle of the underlying monitor through which the lock is held."""
        return c_void_p(library.dmonitor_rwlock_monitor(super()._usable()))

    def entered(self) -> bool:
        return bool(library.dmonitor_entered(self._usable()))

    def _roll_back(self) -> None:
        """Do nothing, because a read-write lock has no variables."""


class _Monitor(Monitor):
    """Acquisitions are recorded by name and class, so this empty subclass keeps ReadWriteLock("a") apart from RLock("a")."""


class ReadWriteLock:
    """A lock that many readers or one writer can hold, in FIFO order.

        with ReadWriteLock("prices").read():
            print("reading")

    It is the lock that dmonitor_rwlock_open() opens in C under the same
    name, and is unrelated to a Lock of that name. `name`, `server` and
    `timeout` are as for Lock. The server releases the lock of a process
    that exits or crashes.

    Only the thread that acquired the lock may release it. That thread may
    acquire it again, except that a reader cannot become a writer: two such
    readers would deadlock, so the attempt raises AlreadyInside. If the thread
    has lost the lock, acquiring it again raises SessionLost.
    """

    def __init__(self, name: Name | None = None, server: str | None = None, *, timeout: float | None = None) -> None:
        self._monitor = _Monitor(new_name() if name is None else text_of(name), server)
        self._timeout = seconds_to_wait(True, timeout)

    @property
    def name(self) -> str:
        """The lock's name; generated if none was given."""
        return self._monitor.name

    def read(self, timeout: float | None = None) -> "Block[ReadWriteLock]":
        """Return a context manager that holds the lock for reading, or raises Timeout."""
        return _Access(self, False, timeout)

    def write(self, timeout: float | None = None) -> "Block[ReadWriteLock]":
        """Return a context manager that holds the lock for writing, or raises Timeout."""
        return _Access(self, True, timeout)

    def acquire_read(self, blocking: bool = True, timeout: float | None = None) -> bool:
        """Acquire the lock for reading, like Lock.acquire()."""
        return self._acquire(False, blocking, timeout)

    def acquire_write(self, blocking: bool = True, timeout: float | None = None) -> bool:
        """Acquire the lock for writing, like Lock.acquire()."""
        return self._acquire(True, blocking, timeout)

    def _acquire(self, writes: bool, blocking: bool, timeout: float | None) -> bool:
        seconds = self._timeout if blocking and timeout is None else seconds_to_wait(blocking, timeout)
        deadline = None if seconds is None else deadline_of(seconds)
        monitor, caller = self._monitor, current()
        if monitor.key in caller.process.visits:
            if seconds == 0 and monitor.is_busy():
                return False
            reading = [own for own in monitor.own() if not own.exclusive and not own.loss]
            if writes and not all(own.belongs_elsewhere(own.other_jobs()) for own in reading):
                raise AlreadyInside(errno.EDEADLK, f"this thread holds {self.name} for reading: release it before writing")
            if monitor.reenter(caller, recursive=True):
                return True
        visit = _Visit(monitor.name, monitor.server, caller, dedicated=True)
        visit.exclusive = writes
        return monitor.acquire(visit, deadline)

    def release(self) -> None:
        """Release the calling thread's latest acquisition, like RLock.release()."""
        complete(self._monitor.exit, [])

    @property
    def abandoned(self) -> bool:
        """Whether a writer failed while holding the lock. Only the next holder gets True."""
        visit = self._monitor.visit()
        return visit.session is not None and bool(library.dmonitor_rwlock_abandoned(visit.handle))

    def __repr__(self) -> str:
        return f"<{type(self).__module__}.{type(self).__name__} object {self.name!r} at {id(self):#x}>"


class _Access(Block[ReadWriteLock]):
    def __init__(self, lock: ReadWriteLock, writes: bool, timeout: float | None) -> None:
        self._lock, self._writes, self._timeout = lock, writes, lock._timeout if timeout is None else timeout
        self._monitor = lock._monitor

    def _enter(self) -> ReadWriteLock:
        if not self._lock._acquire(self._writes, True, self._timeout):
            raise timed_out(self._lock.name, self._timeout)
        return self._lock
