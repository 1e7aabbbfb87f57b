"""ReadWriteLock: the read-write lock of dmonitor_sync.h."""

import errno

from ._arguments import Name, deadline_of, new_name, seconds_to_wait, text_of
from ._caller import current
from ._interruption import Block, complete
from ._library import AlreadyInside, library
from ._monitor import Monitor
from ._session import Session
from ._visit import Visit
from .locks import timed_out


class _Visit(Visit):
    writes = False
    _exit_function = library.dmonitor_rwlock_unlock

    def _request(self, session: Session, timeout_ms: int) -> None:
        function = library.dmonitor_rwlock_write_for if self.writes else library.dmonitor_rwlock_read_for
        self.handle = session.rwlock(self.name)
        (self.entry,) = map(function, [self.handle], [timeout_ms])

    def _roll_back(self) -> None:
        """The holder has no variables."""


class _Monitor(Monitor):
    """A separate class keeps its visits apart from those of a monitor of the same name."""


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
    readers would deadlock, so the attempt raises AlreadyInside.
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
        deadline = deadline_of(self._timeout if blocking and timeout is None else seconds_to_wait(blocking, timeout))
        if own := self._monitor.own():
            assert isinstance(own[-1], _Visit)
            if writes and not own[-1].writes:
                raise AlreadyInside(errno.EDEADLK, f"this thread holds {self.name} for reading: release it before writing")
            own[-1].again += 1
            return True
        for earlier in self._monitor.granted():
            if earlier.caller is current():
                earlier.leave()  # a signal handler has interrupted the release
        visit = _Visit(self.name, self._monitor.server, current(), dedicated=True)
        visit.writes = writes
        return self._monitor.acquire(visit, deadline)

    def release(self) -> None:
        """Release the calling thread's latest acquisition, like RLock.release()."""
        complete(self._monitor.exit, [])

    @property
    def abandoned(self) -> bool:
        """Whether a writer failed while holding the lock. Only the next holder gets True."""
        return bool(library.dmonitor_rwlock_abandoned(self._monitor.visit().handle))

    def __repr__(self) -> str:
        return f"<{type(self).__module__}.{type(self).__name__} object {self.name!r} at {id(self):#x}>"


class _Access(Block[ReadWriteLock]):
    def __init__(self, lock: ReadWriteLock, writes: bool, timeout: float | None) -> None:
        self._lock, self._writes, self._timeout = lock, writes, lock._timeout if timeout is None else timeout

    def _depth(self) -> int:
        return self._lock._monitor.depth()

    def _enter(self) -> ReadWriteLock:
        if not self._lock._acquire(self._writes, True, self._timeout):
            raise timed_out(self._lock.name, self._timeout)
        return self._lock

    def _leave(self, failed: bool) -> None:
        self._lock._monitor.leave_block(failed)
