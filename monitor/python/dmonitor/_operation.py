"""The operations of semaphores, events, barriers and queues, as transactions on their monitors.

An exception rolls an operation back. A signal handler that starts an operation first rolls back the one that it has
interrupted, unless that is waiting on a condition. The interrupted operation then starts again. So does an operation whose
session is lost before it commits."""

import errno
import json
import time
from collections.abc import Callable, Iterator
from typing import Any

from ._arguments import final, step, time_left
from ._caller import blocking, current, releasing
from ._library import Error, SessionLost, library
from ._monitor import Monitor
from ._session import Session
from ._visit import WAIT_RESULTS, Visit

# The minimum wait for an object's internal monitor, even in a non-blocking call, because other clients hold it only briefly.
ENTER_SECONDS_MIN = 0.1
# If a permit or item is available and only the internal monitor is busy, a timeout would be misleading. The call then waits for
# the monitor up to this many seconds past its deadline.
CONGESTION_MAX = 60

_to_json = json.JSONEncoder(separators=(",", ":"), check_circular=False).encode


class _Restart(BaseException):
    """Raised to restart an operation that no longer holds its monitor: either a signal handler has rolled the operation back, or
    the server did not reply during a wait."""


class Section(Visit):
    """The critical section of one attempt at an Operation. Variables hold JSON, and are unset when they equal their default."""

    hosting = False  # a barrier's `action` is running; if it calls the same barrier, that call reuses this critical section
    storage_id = b""
    _written = False

    def read(self, variable: str, default: Any) -> Any:
        value = self.get(variable)
        return default if value is None else json.loads(value.decode())

    def write(self, variable: str, value: Any, default: Any) -> None:
        if value == default:
            self.unset(variable)
        else:
            self.set(variable, b"%d" % value if type(value) is int else _to_json(value).encode())

    @property
    def written(self) -> bool:
        """Whether some changes have already reached the server, because waiting on a condition writes them."""
        return self._written or self.wakeup in WAIT_RESULTS or self.wakeup == errno.ECANCELED

    def wait(self, condition: str, deadline: float | None, relay: bool = True) -> bool | None:
        self._written = self.written
        return super().wait(condition, deadline, relay)

    def _waiting(self, timeout_ms: int) -> Iterator[int]:
        return map(library.dmonitor_wait_or_leave, [self.handle], [self._condition], [timeout_ms], [self.relay is not None])

    def _sleep(self, session: Session, waiting: Iterator[int]) -> None:
        super()._sleep(session, waiting)
        if self.wakeup in (errno.ECANCELED, errno.ECONNABORTED):  # the monitor is no longer held
            raise _Restart

    def make_way(self) -> None:
        self.leave()

    def _failure(self, error: int, lost: bool = False) -> BaseException:
        return _Restart() if self.result is not None else super()._failure(error, lost)


class Operation:
    """Runs body(section) until it has committed once, so run() is idempotent.

    If another client still holds the monitor at `deadline`, possible() is asked whether the operation could succeed, for example
    because a permit is free. If so, the wait continues; otherwise run() returns None.

    A commit that got no reply may have been applied, so it is normally not repeated. With `repeatable`, it is repeated if the
    server has since lost its state. With `releases`, the operation runs even if no new thread or connection can be created."""

    section: Section | None = None
    value: Any = None

    def __init__(
        self, monitor: Monitor, body: Callable[[Section], Any], deadline: float | None = None,
        possible: Callable[[], object] = bool, repeatable: bool = True, releases: bool = False,
    ) -> None:
        self._monitor, self._body, self._deadline, self._possible = monitor, body, deadline, possible
        self._repeatable, self._releases = repeatable, releases

    @property
    def committed(self) -> bool:
        return self.section is not None and self.section.committed

    def run(self) -> Any:
        return blocking(self.run_here, (self._monitor.key, self._body.__code__), self._deadline, self._releases)

    def run_here(self) -> Any:
        """Run the body in the calling thread or greenlet."""
        monitor, caller = self._monitor, current()
        outer: Section | None = caller.section
        if outer is not None and not outer.hosting:
            if outer.wakeup != errno.EINPROGRESS:
                outer.leave()
        elif outer is not None and outer.result is None and (outer.name, outer.server) == (monitor.name, monitor.server):
            return self._body(outer)
        monitor.before_use()
        while self.section is None or not self.section.committed:
            earlier, section = self.section, Section(monitor.name, monitor.server, caller)
            try:
                caller.section, self.section, section.releases = section, section, self._releases
                if not self._attempt(section, earlier):
                    return None
            except BaseException:
                releasing(section.close)
                raise
            finally:
                caller.section = outer
        return self.value

    def _attempt(self, section: Section, earlier: Section | None) -> bool:
        """Enter, run the body and commit. `earlier` is the previous attempt. Return False if the operation gives up."""
        session = None
        try:
            if not blocking(lambda: self._enter(section)):
                return False
            assert section.session is not None
            section.storage_id = section.session.storage_id()
            if earlier is not None and earlier.commit and earlier.error and earlier.storage_id == section.storage_id:
                raise earlier.error  # the earlier commit may have succeeded, so a retry could apply it twice
            session = section.session
            self.value = self._body(section)
            self._monitor.before_commit(section)
            releasing(section.release)
        except _Restart:
            pass
        except SessionLost:
            # Retry with a new session, unless the caller must learn of the loss: the monitor was never entered, the session also
            # held other locks, a barrier's action has run, or a commit was sent that must not be repeated.
            if session is None or session.uses or section.hosting or (section.commit and not self._repeatable):
                raise
        finally:
            if not section.committed:
                releasing(section.close)
        return True

    def _enter(self, section: Section) -> bool:
        deadline = self._deadline
        if section.enter(None if deadline is None else step(deadline, max(deadline, time.monotonic() + ENTER_SECONDS_MIN))):
            return True
        if not self._possible():
            return False
        left = time_left(final(deadline))
        if section.enter(None if left is None else time.monotonic() + left + CONGESTION_MAX):
            return True
        raise Error(errno.EBUSY, f"monitor {section.name} has been busy for {CONGESTION_MAX} s: see `dmonitor show`")
