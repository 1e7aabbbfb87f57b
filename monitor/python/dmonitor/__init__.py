"""Locks, conditions, semaphores and queues shared across machines.

The package is a client of monitor_server, which must be running. All
processes that use the same name on the same server share one object.
All classes share one namespace, so give each object a different name.

Lock, RLock, Condition, Semaphore, BoundedSemaphore, Event, Barrier and
Queue take the same arguments as the classes in the modules threading
and queue, plus `name` and `server`. DistributedMonitor is the
underlying primitive: a lock with named conditions and shared variables.
WorkQueue is a faster queue that redelivers a crashed consumer's items.

    from dmonitor import Lock

    with Lock("printer"):  # one process at a time, on any machine
        print("working")

The default server endpoint is the value of the environment variable
DMONITOR_SERVER when the package is imported, or otherwise
tcp://localhost:5555. The package connects when an object is first used,
not when it is created. With DMONITOR_LEASE_ONLY=1 in the environment,
the server releases a crashed process's locks only when its lease expires.

Threads can share the objects, and you can pass them to forked or
spawned processes. A forked child does not inherit the locks or permits
that its parent holds. Timeouts are in seconds, and Ctrl-C interrupts
any call that is waiting.

A name consists of 1 to 128 characters from A-Z a-z 0-9 . _ : / @ - and
an invalid name raises ValueError when it is first used. A call that
fails in the C library or on the server raises Error or one of its
subclasses. Empty, Full and BrokenBarrierError are the standard
library's exceptions.
"""

from queue import Empty, Full
from threading import BrokenBarrierError

from ._library import AlreadyInside, BadItem, Error, NoRoom, NoServer, NotConfirmed, NotInside, SessionLost
from .events import Barrier, Event
from .locks import Condition, Lock, RLock
from .monitor import DistributedMonitor
from .queues import Queue
from .semaphores import BoundedSemaphore, Semaphore
from .work_queue import Reservation, WorkQueue

_ours = (
    (AlreadyInside, BadItem, Error, NoRoom, NoServer, NotConfirmed, NotInside, SessionLost)
    + (Barrier, BoundedSemaphore, Condition, DistributedMonitor, Event, Lock, Queue, Reservation, RLock, Semaphore, WorkQueue)
)
for _each in _ours:
    _each.__module__ = __name__  # as people import them, and as messages are to name them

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
    "Reservation",
    "Semaphore",
    "SessionLost",
    "WorkQueue",
]
