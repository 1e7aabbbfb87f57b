"""One acquisition of a monitor, and the C calls on it. _interruption.py explains why some calls go through map()."""

import copy
import errno
import itertools
import logging
import threading
import time
from collections.abc import Callable, Hashable, Iterator
from contextlib import AbstractContextManager, nullcontext
from ctypes import byref, c_char_p, c_size_t, c_void_p
from typing import Any, cast

from ._arguments import after_interruption, encode, final, milliseconds, time_left
from ._caller import Caller, Hold, blocking, is_running
from ._interruption import start_thread
from ._library import Bytes, Error, SessionLost, failure, library
from ._origin import Origin
from ._session import Session, Use
from ._values import Values

SIGNALS_MAX = 400  # the maximum number of condition signals in one message; signal() broadcasts if asked for more
WATCH_SECONDS = 0.05  # the interval at which the lease is polled for on_lost
WATCH_MARGIN = 0.02  # on_lost is called when the lease has fewer seconds than this left
WAIT_RESULTS = 0, errno.ETIMEDOUT, errno.EINTR  # the results of a wait that has written the variables and reacquired the monitor

UNFINISHED = None, errno.EINPROGRESS, errno.EALREADY  # after these results, the C wait function must be called (again)
_order = itertools.count()


class Visit(Use):
    """The record of one acquisition of a monitor. It remains until the user releases it, even if a session failure has lost the
    monitor. Another thread may have acquired the monitor since, and without this record the late release would unlock that
    thread's acquisition. close() is safe after an interruption of any other method."""

    handle: c_void_p
    key: Hashable = None  # the key under which Process.visits lists this visit
    source: Any = None  # the Monitor object that created this visit
    entry: int | None = None  # the errno result of the C call that enters the monitor
    wakeup: int | None = None  # the errno result of the latest wait
    result: int | None = None  # the errno result of the exit
    recursions = 0  # further acquisitions by recursion or nested transactions
    pinned = False  # only the acquiring caller is expected to release this visit
    is_block = False  # a `with` statement acquired the monitor, and will release it
    exclusive = True
    stays_lost = False  # after the lock is lost, a recursive acquire() raises the error instead of acquiring the lock afresh
    waiting = False  # the owner is still acquiring or waiting, so other threads must not release this visit
    reentered = False  # a signal handler entered the monitor during a wait
    commit = False  # a release has begun; without this flag, close() rolls back
    committed = False
    relay: str | None = None  # the condition waited on; a waiter that is woken but gives up signals it, so no wakeup is lost
    # the exception that reported the monitor's loss; once it is set, the session and the handle are no longer used
    loss: Exception | None = None
    error: Exception | None = None  # the error that release() must raise
    on_lost: object = None  # the on_lost callback of the outermost acquisition
    holds: tuple[Hold, ...] = ()  # blocks that another thread may continue or end
    transactions: tuple[Hold, ...] = ()  # the open transactions, outermost first
    # protects the variables and `transactions`; a real lock only if another thread may end a block (see `holds`)
    guard: AbstractContextManager[object] = nullcontext()
    values: Values | None = None  # set once the owner uses the attribute `variables`
    _condition = b""
    _keeps_abandoned = False
    _exit_function = library.dmonitor_exit

    def __init__(self, name: str, server: str, caller: Caller, dedicated: bool = False) -> None:
        Use.__init__(self, name, server)
        self.caller, self._dedicated, self.order = caller, dedicated, next(_order)

    def _request(self, session: Session, timeout_ms: int) -> None:
        self.handle = session.handle(self.name)
        (self.entry,) = map(library.dmonitor_enter_for, [self.handle], [timeout_ms])
        if self.entry == errno.EINPROGRESS:
            session.waiter = self

    def enter(self, deadline: float | None) -> bool:
        last_chance = None
        while True:
            session = self.session or self.borrow(self.caller, self._dedicated)
            session.prepare_wait()
            self._request(session, -1 if deadline is None else milliseconds(deadline))
            if not (error := self.entry):
                return True
            if error in (errno.EBUSY, errno.ETIMEDOUT):
                return False
            if error == errno.ESTALE and len(session.uses) == 1:  # the lost session held no other lock, so retry with another
                session.lost = True
                self.give_back()
            elif error == errno.EALREADY:
                session.make_way()
            elif error == errno.EINTR:
                last_chance = after_interruption(deadline, last_chance)
            elif error != errno.EINPROGRESS and (error != errno.ECONNABORTED or time_left(final(deadline)) == 0):
                raise self._failure(error)

    @property
    def suspended(self) -> bool:
        """Whether the request is waiting in the server while Python code, such as a signal handler, runs."""
        return self.entry == errno.EINPROGRESS or self.wakeup == errno.EINPROGRESS

    def withdraw(self) -> None:
        """Cancel a C call that was paused so that a signal handler could run. If it was an enter(), the monitor is not held
        afterwards, and enter() retries when the handler returns. If it was a wait(), the monitor is held again."""
        while self.session is not None and self.suspended:
            library.dmonitor_withdraw(self.session.pointer)
            if self.wakeup == errno.EINPROGRESS:
                (self.wakeup,) = self._waiting(0)
                if self.wakeup == errno.ESTALE:
                    self._failure(errno.ESTALE)  # records the loss
                continue
            self._request(self.session, 0)
            self.leave()
            if not self.suspended:
                self.entry, self.result, self.error, self.committed = errno.EINTR, None, None, False

    def make_way(self) -> None:
        """Cancel the suspended call, so that a signal handler can use the session."""
        self.withdraw()

    def leave(self) -> None:
        """Exit the monitor if it is still held. A signal handler may call this in the middle of any other method."""
        if (session := self.session) is not None and session.waiter is self:
            self.withdraw()
        if self.entry != 0 or session is None:
            return
        commit, leaving = self.commit, map(self._exit_function, [self.handle])
        if not commit and self.result is None:
            self._roll_back()
        if self.result is None:
            (self.result,) = leaving
            self.committed = commit & (self.result == 0)
        while self.result == errno.EALREADY:
            session.make_way()
            leaving = map(self._exit_function, [self.handle])
            if self.result == errno.EALREADY:
                (self.result,) = leaving
                self.committed = commit & (self.result == 0)
        if self._keeps_abandoned:
            library.dmonitor_keep_abandoned(self.handle, False)
        if self.result and self.error is None:
            session.lost |= self.result == errno.ESTALE
            self.error = failure(session.pointer, self.result)

    def _roll_back(self) -> None:
        library.dmonitor_rollback(self.handle)
        self.pass_signal_on()
        self._keeps_abandoned = True
        library.dmonitor_keep_abandoned(self.handle, True)

    def pass_signal_on(self) -> None:
        if self.relay is not None and self.wakeup == 0 and self.session is not None:
            library.dmonitor_signal(self.handle, encode(self.relay))

    def close(self) -> None:
        self.leave()
        self.give_back()
        if self.key is not None:
            with self.process.lock:
                visits = self.process.visits[self.key]
                if self in visits:
                    del visits[self]
                if not visits:
                    del self.process.visits[self.key]

    def release(self) -> None:
        """Write the changed variables, exit the monitor, and raise any error."""
        self.commit = True
        self.close()
        if error := self.loss or self.error:
            raise copy.copy(error)  # raise a copy, or the stored exception's traceback would keep the caller's frames alive

    def _failure(self, error: int, lost: bool = False) -> BaseException:
        """Return the exception for the errno value `error`. If the monitor was lost, also record that and give up the session."""
        assert self.session is not None
        reason = failure(self.session.pointer, error)
        if lost or error == errno.ESTALE:
            self.session.lost, self.loss = True, copy.copy(reason)
            self.leave()
            self.give_back()
        return reason

    def _usable(self) -> c_void_p:
        if self.loss is not None:
            raise copy.copy(self.loss)
        if self.wakeup == errno.EINPROGRESS:  # a signal handler has interrupted a wait; end the wait to regain the monitor
            self.withdraw()
        return self.handle

    def call(self, function: Callable[..., int], *arguments: object) -> None:
        while error := function(self._usable(), *arguments):
            if error != errno.EALREADY or self.session is None:
                raise self._failure(error)
            self.session.make_way()

    def _waiting(self, timeout_ms: int) -> Iterator[int]:
        return map(library.dmonitor_wait_for, [self.handle], [self._condition], [timeout_ms])

    def _sleep(self, session: Session, waiting: Iterator[int]) -> None:
        if not self.reentered and self.wakeup in UNFINISHED:
            (self.wakeup,) = waiting
            if self.wakeup == errno.EINPROGRESS:
                session.waiter = self

    def wait(self, condition: str, deadline: float | None, relay: bool = True) -> bool | None:
        """Wait on `condition`. Return True if it was signalled, False on timeout, and None if a POSIX signal handler or an
        owner's crash ended the wait."""
        self._usable()
        self.wakeup, self.relay, self._condition = None, condition if relay else None, encode(condition)
        while (session := self.session) is not None:
            session.prepare_wait()
            if self.wakeup == errno.EALREADY:
                session.make_way()
            self._sleep(session, self._waiting(milliseconds(deadline)))
            if self.wakeup not in (errno.EINPROGRESS, errno.EALREADY):
                break
        abandoned = self.abandoned  # this C call also lets a pending signal handler run before the result is examined
        self._usable()
        if self.wakeup is not None and self.wakeup not in WAIT_RESULTS:
            raise self._failure(self.wakeup, lost=not self.token)
        return False if self.wakeup == errno.ETIMEDOUT else True if self.wakeup == 0 and not abandoned else None

    def signal(self, condition: str, count: int = 1) -> None:
        if count > SIGNALS_MAX:
            return self.broadcast(condition)
        for _ in range(count):
            self.call(library.dmonitor_signal, encode(condition))

    def broadcast(self, condition: str) -> None:
        self.call(library.dmonitor_broadcast, encode(condition))

    def check(self) -> None:
        self.call(library.dmonitor_check)

    def entered(self) -> bool:
        return self.session is not None and bool(library.dmonitor_entered(self.handle))

    @property
    def token(self) -> int:
        return int(library.dmonitor_latest_token(self.handle)) if self.session else 0

    @property
    def remaining(self) -> float:
        return int(library.dmonitor_remaining_ms(self.handle)) / 1000 if self.session else 0.0

    @property
    def abandoned(self) -> bool:
        return self.session is not None and bool(library.dmonitor_abandoned(self.handle))

    def get(self, variable: str) -> bytes | None:
        value, size = Bytes(), c_size_t()
        (error,) = map(library.dmonitor_get, [self._usable()], [encode(variable)], [value], [size])
        data = value[:size.value]  # copy the value before a signal handler can invalidate the pointer
        if error not in (0, errno.ENOENT):
            raise self._failure(error)
        return None if error else cast(bytes, data)

    def set(self, variable: str, value: bytes) -> None:
        self.call(library.dmonitor_set, encode(variable), value, len(value))

    def unset(self, variable: str) -> None:
        self.call(library.dmonitor_unset, encode(variable))

    def variable_after(self, variable: str | None) -> str | None:
        following = c_char_p()
        (error,) = map(library.dmonitor_next, [self._usable()], [variable and variable.encode()], [byref(following)])
        name = following.value
        if error not in (0, errno.ENOENT):
            raise self._failure(error)
        return None if name is None else name.decode()

    def write_back(self) -> None:
        """Write the lists and dictionaries that the owner has changed in place."""
        if self.values is not None and self.loss is None:
            with self.guard:
                self.values.write_back(self)

    def finish_values(self) -> None:
        """Call write_back() before a release. If it fails, the release writes nothing, and raises that error."""
        try:
            self.write_back()
        except (Error, TypeError, ValueError, RecursionError) as error:
            self.undo()
            self.error = error.with_traceback(None)

    def undo(self, level: int = 0) -> None:
        """Discard the changes since the savepoint `level`. Level 0 undoes all unwritten changes, and needs no savepoint."""
        if self.session is not None:
            library.dmonitor_rollback_to(self.handle, level)
            if self.values is not None:
                self.values.undo(self)

    def other_jobs(self) -> list[Origin]:
        """Return the jobs or tasks, other than the current one, that have a `with` block open on this acquisition. An example is
        an earlier thread pool job that left a generator suspended inside a block."""
        holds = [hold for hold in self.holds if hold.caller and hold.origin]
        if not holds:
            return []
        now = Origin()
        # A callback nests in a lock, as with threading. It must not join a transaction, whose rollback would undo its changes.
        protected = [hold for hold in holds if hold in self.transactions or not now.is_callback]
        others = [hold.origin for hold in protected if now.is_other_job(hold.origin)]
        return [] if others and is_running(holds) else others

    def belongs_elsewhere(self, others: list[Origin]) -> bool:
        """Whether this thread may wait for the monitor although it acquired the monitor itself, for the jobs `others`. That would
        normally deadlock. But anyio's thread pool can end those jobs' `with` blocks in any of its threads."""
        return self.movable and bool(others) and all(origin.request for origin in others)

    def begin_transaction(self, hold: Hold) -> None:
        with self.guard:
            self.write_back()
            outer = self.transactions[-1] if self.transactions else None
            hold.guest = outer is not None and outer.streams and not is_running([outer])
            if outer and hold.guest and hold.streams:
                # Share the savepoint: the changes of two generators can interleave, so they cannot be undone separately.
                hold.level = outer.level
            elif hold.nested:
                hold.level = outer.level + 1 if outer else 1
                self.call(library.dmonitor_savepoint, hold.level)
            if outer and outer.origin and outer.origin.task and not outer.streams:
                hold.guest = outer.origin.task != Origin().task
            self.transactions += (hold,)

    def end_transaction(self, hold: Hold, failed: bool) -> None:
        """End the transaction `hold`, and roll it back if it `failed`. With generators, a transaction that began later may still
        be open. The changes of the two are then mixed, so a failure of either one undoes both."""
        with self.guard:
            if hold.nested and hold not in self.transactions:  # after an interruption: it never began, or has already ended
                return
            undo = failed or hold.aborted
            if undo:
                self.undo(hold.level)
            others: tuple[Hold, ...] = ()
            for other in self.transactions:
                if other is not hold:
                    others += (other,)
                    other.joined |= not undo
                    other.inherited |= not undo and (hold.guest or other.level >= hold.level)
                    if other.level >= hold.level:
                        other.level, other.aborted = hold.level, other.aborted or undo
            self.transactions = others
        if undo and (hold.inherited or (hold.joined and hold.origin and not hold.streams and not hold.origin.has_failed())):
            logging.getLogger("dmonitor").error(
                "a transaction on monitor %s failed, which also undid any changes that other code had completed in it", self.name
            )

    def remaining_elsewhere(self) -> float:
        """Read `remaining` safely from another thread, although the holder may close the visit at any time."""
        use = Use(self.name, self.server)
        try:
            return self.remaining if use.share(self) else 0
        finally:
            use.give_back()

    def watch(self, on_lost: Callable[[], object]) -> None:
        """Call `on_lost` in a new thread if ownership becomes uncertain before the release."""
        def run() -> None:
            while (seconds := blocking(self.remaining_elsewhere) - WATCH_MARGIN) > 0:
                time.sleep(min(seconds, WATCH_SECONDS))
                if self.recursions < level:
                    return
            if self.loss or (self.result is None and not self.commit and not self._keeps_abandoned):
                self.error = SessionLost(errno.ESTALE, f"lock {self.name} was lost: its session ended or its lease expired")
                threading.Thread(target=on_lost, name=f"on_lost of {self.name}", daemon=True).start()

        level, self.on_lost = self.recursions, self.on_lost if self.recursions else on_lost
        start_thread(run)
