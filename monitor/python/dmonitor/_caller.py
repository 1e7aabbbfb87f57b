"""The thread, greenlet or task that makes a call, and how it waits."""

import copy
import os
import sys
import threading
from collections import defaultdict
from collections.abc import Callable, Hashable
from typing import Any, TypeVar

from ._arguments import time_left
from ._library import NoServer
from ._workers import Job, NativeRLock, thread

T = TypeVar("T")

# The number of greenlets that may make the same call on one name at a time. The others need no thread and no connection.
GREENLETS_PER_CALL = 8


class Process:
    """The state that a forked child must not inherit."""

    def __init__(self) -> None:
        # Protects the session pools and the visits. Its holder makes no calls, so signal handlers do not run meanwhile.
        self.lock = NativeRLock()
        self.main_thread = threading.main_thread().ident
        self.pools: dict[str, Any] = {}
        self.visits: defaultdict[Hashable, dict[Any, None]] = defaultdict(dict)
        self.kept_items: dict[Hashable, list[bytes]] = {}
        self.turns: dict[Hashable, list[Any]] = {}


process = Process()


class Caller:
    section: Any = None  # the visit of the operation in progress
    shares_sessions = True
    delegating = False  # a worker thread is acting for it

    def __init__(self) -> None:
        self.process = process
        self.identity = object()  # unlike threading.get_ident(), it is never reused
        self.groups: dict[str, Any] = {}  # its latest session group for each server
        self.permits: dict[Hashable, Any] = {}  # of plain semaphores


def hub() -> Any:
    """The gevent hub of this thread, or None if the thread runs no greenlets."""
    module = sys.modules.get("gevent._hub_local")
    return None if module is None or thread.job else getattr(module, "get_hub_if_exists", lambda: None)()


def current() -> Caller:
    owner, attribute = thread, "caller"
    if "gevent" in sys.modules and hub() is not None:
        if (greenlet := sys.modules["gevent"].getcurrent()).parent is not None:
            owner, attribute = greenlet, "_dmonitor_caller"
    caller: Caller | None = getattr(owner, attribute, None)
    if caller is None or caller.process is not process:
        setattr(owner, attribute, caller := Caller())
    return Caller() if caller.delegating and not thread.job else caller  # a signal handler must not disturb the worker


def blocking(function: Callable[[], T], kind: Hashable = None, deadline: float | None = None) -> T:
    """Call `function`, which waits for the server, and let other greenlets run meanwhile.

    Calls of one `kind` take turns. After its `deadline` a call no longer waits for other clients, so it then takes turns
    only with other such calls."""
    if "gevent" not in sys.modules or hub() in (None, sys.modules["greenlet"].getcurrent()):
        return function()
    if kind is None:
        return _delegate(function)
    key, turn = (hub(), kind), _new_event()
    turns = process.turns.setdefault(key, [])
    try:
        turns.append(turn)
        if len(turns) <= GREENLETS_PER_CALL or turn.wait(time_left(deadline)):
            if turn.ready() and turn.value is not True:
                raise copy.copy(turn.value)
            return _delegate(function)
    except NoServer as error:  # spare each waiter its own attempt to connect
        if not turn.ready() or turn.value is True:
            for waiter in turns[GREENLETS_PER_CALL:]:
                waiter.set(error)
        raise
    finally:
        turns.remove(turn)
        for following in turns[GREENLETS_PER_CALL - 1:GREENLETS_PER_CALL]:
            following.set(following.value or True)
        if not turns:
            process.turns.pop(key, None)
    return blocking(function, (kind, "overdue"))


def _new_event() -> Any:
    from gevent.event import AsyncResult  # type: ignore[import]

    return AsyncResult()


def _delegate(function: Callable[[], T]) -> T:
    caller, done, watcher = current(), _new_event(), hub().loop.async_()
    job = Job(function, caller)
    try:
        watcher.start(done.set)
        job.then(watcher.send)
        caller.delegating = True
        job.start()
        done.wait()
    except BaseException as interruption:  # the caller can undo the job only when it has ended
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
    process = Process()


os.register_at_fork(after_in_child=_after_fork)
