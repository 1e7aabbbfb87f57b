"""The thread, greenlet or task that makes a call, and how it waits."""

import copy
import os
import sys
import threading
from collections import defaultdict
from collections.abc import Callable, Hashable, Iterable
from typing import Any, TypeVar

from ._arguments import time_left
from ._library import NoServer, NotConfirmed
from ._workers import Job, NativeRLock, get_ident, thread

T = TypeVar("T")

# The number of greenlets that may make the same call on one object at a time. Further greenlets queue locally, without using a
# thread or a connection.
GREENLETS_PER_CALL = 8
_OVERDUE = object()


class Process:
    """The state that a forked child must not inherit."""

    def __init__(self, main_thread: int | None) -> None:
        # Protects `pools` and `visits`. Code under this lock avoids function calls, at which Python could run a signal handler.
        self.lock = NativeRLock()
        self.main_thread = main_thread
        self.pools: dict[str, Any] = {}
        self.visits: defaultdict[Hashable, dict[Any, None]] = defaultdict(dict)
        self.unreturned_items: dict[Hashable, list[bytes]] = {}
        self.permits: dict[Hashable, dict[Any, None]] = {}  # each Semaphore's unreleased permits, oldest first
        self.presences: defaultdict[Hashable, dict[str, Any]] = defaultdict(dict)  # for each object, by ID; see _claims.py
        self.watched: dict[object, Any] = {}  # the objects whose claims a thread checks while `is_watching`
        self.is_watching = False
        self.closing: dict[Job, str] = {}  # maps each background disconnect job to the name of its queue
        self.silent: set[str] = set()  # servers that timed out during process exit, and are not contacted again
        self.turns: dict[Hashable, list[Any]] = {}
        # The open `with` blocks in generators and coroutines, which may be abandoned without ever being resumed. The value is
        # (context manager, event loop) for `async with`, and otherwise None.
        self.holds: dict[Hold, Any] = {}


# Prefer the native get_ident() in the main thread, because under gevent main_thread().ident is a greenlet's ID.
process = Process(get_ident() if threading.get_native_id() == os.getpid() else threading.main_thread().ident)


class Hold:
    """One execution of a `with` statement, and what it has acquired."""

    block: int | None = None  # the id() of the context manager
    caller: "Caller | None" = None  # the caller that entered the block; None once the block has ended
    monitor: object = None  # during __enter__(), the Monitor whose acquire() must set `visit`
    visit: Any = None
    movable = False  # another thread may end the block
    frame = 0  # the id() of the generator frame that contains the statement
    streams = False  # the block is in an ordinary generator, not in a @contextmanager function
    task: Any = None  # a weak reference to the task for which the block was entered; see _tasks.py
    on_task_end: Any = None
    origin: Any = None  # the thread pool job or task that entered the block; see _origin.py
    # Lets the block end even if its generator is garbage-collected: the generator that implements __exit__, or for `async with` a
    # weak reference whose callback ends the block.
    keeps: object = None
    explicit = False  # __enter__() was called without a `with` statement
    match: "Hold | None" = None  # for a direct __exit__() call, the Hold of the matching __enter__()
    kind: object = None  # the class of the exception that ends the block
    presence: Any = None  # tracks the permit of a Semaphore's block; see _claims.py
    depth: int | None = None  # the recursion depth when __exit__() began

    # These attributes apply only to transactions.
    level = 0  # the number of the transaction's savepoint
    nested = False  # the caller already held the monitor when the transaction began
    guest = False  # this transaction is nested only by accident: the enclosing one belongs to a suspended generator or task
    joined = False  # a nested transaction has succeeded
    inherited = False  # rolling this transaction back would also undo the finished work of another task or generator
    aborted = False  # another block has rolled this transaction back

    # These attributes apply only to `async with`.
    channel: Any = None
    waiting = False  # a wait on a condition has released the lock
    loop_closed = False  # the block was ended because its event loop was closed

    def close(self) -> None:
        self.depth = -1
        self.block = self.caller = self.monitor = self.visit = None
        if self.movable:
            self.keeps = self.channel = None
            process.holds.pop(self, None)
            if self.on_task_end and (task := self.task()):
                task.remove_done_callback(self.on_task_end)
            self.on_task_end = None
        if self.match is not None:
            self.match.close()


def is_running(holds: Iterable[Hold]) -> bool:
    """Whether the current call comes from inside a generator that has one of these `with` blocks open. A generator can move
    between threads, so search the call stack for its frame."""
    wanted = {hold.frame for hold in holds if hold.frame and hold.caller}
    frame = sys._getframe(1) if wanted else None
    while frame is not None and id(frame) not in wanted:
        frame = frame.f_back
    return frame is not None


class Caller:
    hold: Hold | None = None  # the `with` block that this caller is entering or leaving
    section: Any = None  # the current attempt of the caller's Operation, if any; see _operation.py
    shares_sessions = True
    delegating = False  # a worker thread is making a call for this greenlet

    def __init__(self) -> None:
        self.process = process
        self.identity = object()  # unlike threading.get_ident(), it is never reused
        self.groups: dict[str, Any] = {}  # the most recently used session group for each server
        self.permits: dict[Hashable, int] = {}  # for each Semaphore, this caller's acquisitions minus its releases

    @property
    def holder(self) -> "Caller":
        """The caller that entered the current block, which may differ from the one that leaves it. Defaults to self."""
        return self.hold and self.hold.caller or self


def hub() -> Any:
    """The gevent hub of this thread, or None if the thread runs no greenlets."""
    module = sys.modules.get("gevent._hub_local")
    return None if module is None or thread.job else getattr(module, "get_hub_if_exists", lambda: None)()


def current() -> Caller:
    caller: Caller | None = thread.caller
    if caller is not None and caller.process is process and "gevent" not in sys.modules:
        return caller
    owner, attribute = thread, "caller"
    if "gevent" in sys.modules and hub() is not None:
        if (greenlet := sys.modules["gevent"].getcurrent()).parent is not None:
            owner, attribute = greenlet, "_dmonitor_caller"
    caller = getattr(owner, attribute, None)
    if caller is None or caller.process is not process:
        setattr(owner, attribute, caller := Caller())
    # If `delegating` is set, the greenlet is asleep while a worker thread uses its Caller. A call from outside that worker must
    # come from a signal handler, which gets a new Caller so that it does not disturb the worker.
    return Caller() if caller.delegating and not thread.job else caller


def blocking(function: Callable[[], T], kind: Hashable = None, deadline: float | None = None, releases: bool = False) -> T:
    """Call `function`, which waits for the server, and let other greenlets run meanwhile.

    Under gevent, the call runs in a worker thread. At most GREENLETS_PER_CALL calls of one `kind` run at a time, and the rest
    queue. A call that is still queued at its `deadline` must ask the server once anyway. It moves to a second queue, which
    advances quickly because all its calls have expired. With `releases`, the call runs even if no thread can be created."""
    if "gevent" not in sys.modules or hub() in (None, sys.modules["greenlet"].getcurrent()):
        return function()
    if kind is None:
        return _delegate(function, releases)
    key, turn = (hub(), kind), _new_event()
    turns = process.turns.setdefault(key, [])
    try:
        turns.append(turn)
        if len(turns) <= GREENLETS_PER_CALL or turn.wait(time_left(deadline)):
            if turn.ready() and turn.value is not True:
                raise copy.copy(turn.value)
            return _delegate(function, releases)
    except (NoServer, NotConfirmed) as error:  # fail the waiters too, so that each need not try to reach the server
        overdue = isinstance(kind, tuple) and kind[-1] is _OVERDUE
        if (overdue or isinstance(error, NoServer)) and (not turn.ready() or turn.value is True):
            for waiter in turns[GREENLETS_PER_CALL:]:
                waiter.set(error)
        raise
    finally:
        turns.remove(turn)
        for following in turns[GREENLETS_PER_CALL - 1:GREENLETS_PER_CALL]:
            following.set(following.value or True)
        if not turns:
            process.turns.pop(key, None)
    return blocking(function, (kind, _OVERDUE))


def releasing(function: Callable[[], T]) -> T:
    return blocking(function, None, None, True) if "gevent" in sys.modules else function()


def _new_event() -> Any:
    from gevent.event import AsyncResult  # type: ignore[import]

    return AsyncResult()


def _delegate(function: Callable[[], T], releases: bool) -> T:
    caller, done, watcher = current(), _new_event(), hub().loop.async_()
    job = Job(function, caller, releases)
    try:
        watcher.start(done.set)
        job.then(watcher.send)
        caller.delegating = True
        job.start()
        done.wait()
    except BaseException as interruption:  # wait for the job to end before raising, so that the caller can undo its effect
        job.cancel()
        while job.started and not done.ready() and not sys.is_finalizing():
            try:
                done.wait()
            except BaseException as later:
                interruption = later
        raise interruption
    finally:
        caller.delegating = False
        watcher.close()
    result: T = job.result()
    return result


def _after_fork() -> None:
    global process
    process = Process(get_ident())


os.register_at_fork(after_in_child=_after_fork)
