"""Locks, conditions, semaphores and queues shared across machines.

The package is a client of monitor_server, which must be running. All
processes that use the same name on the same server share one object.
Most classes share one namespace, so give each object a different name.

Lock, RLock, Condition, Semaphore, BoundedSemaphore, Event, Barrier and
Queue take the same arguments as the classes in the modules threading
and queue, plus `name` and `server`. DistributedMonitor is the
underlying primitive: a lock with named conditions and shared variables.
WorkQueue is a faster queue that redelivers a crashed consumer's items.
ReadWriteLock admits many readers or one writer. The classes also work
with gevent, and dmonitor.aio has classes for asyncio.

    from dmonitor import Lock

    with Lock("printer"):  # one process at a time, on any machine
        print("working")

The default server endpoint is the value of the environment variable
DMONITOR_SERVER, or otherwise tcp://localhost:5555. An object reads it and
connects when it is first used, not when it is created. With
DMONITOR_LEASE_ONLY=1 in the environment, the server releases a crashed
process's locks only when its lease expires.

Threads can share the objects, and you can pass them to forked or
spawned processes. A forked child does not inherit the locks or permits
that its parent holds. Timeouts are in seconds, and Ctrl-C interrupts
any call that is waiting.

A name is any non-empty text, a path or a UUID. A call that
fails in the C library or on the server raises Error or one of its
subclasses. Empty, Full and BrokenBarrierError are the standard
library's exceptions.
"""

from queue import Empty, Full
from threading import BrokenBarrierError

from ._library import AlreadyInside, BadItem, Error, NoRoom, NoServer, NotConfirmed, NotInside, SessionLost, Timeout, Unfinished
from .events import Barrier, Event
from .locks import Condition, Lock, RLock
from .monitor import DistributedMonitor
from .queues import Queue, ShutDown
from .rwlock import ReadWriteLock
from .semaphores import BoundedSemaphore, Semaphore
from .work_queue import Reservation, WorkQueue

__version__ = "0.8.0"

__all__ = [
    "AlreadyInside",
    "BadItem",
    "Barrier",
    "BoundedSemaphore",
    "BrokenBarrierError",
    "Condition",
    "DistributedMonitor",
    "Empty",
    "Error",
    "Event",
    "Full",
    "Lock",
    "NoRoom",
    "NoServer",
    "NotConfirmed",
    "NotInside",
    "Queue",
    "RLock",
    "ReadWriteLock",
    "Reservation",
    "Semaphore",
    "SessionLost",
    "ShutDown",
    "Timeout",
    "Unfinished",
    "WorkQueue",
]

for _each in map(globals().__getitem__, __all__):
    if _each.__module__.startswith(__name__):
        _each.__module__ = __name__  # so that tracebacks and repr() show the public module name
