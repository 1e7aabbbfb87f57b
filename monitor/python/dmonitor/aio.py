"""Locks, conditions, events, semaphores and work queues for asyncio.

    from dmonitor import aio

    async with aio.Lock("printer"):
        await print_page()

The classes have the interfaces of those in asyncio, and share their state
with the blocking dmonitor classes of the same name. A cancelled call holds
nothing and loses no item. The tasks that wait for one name share a few
threads and connections.
"""

from ._aio_locks import Condition, DistributedMonitor, Lock
from ._aio_shared import BoundedSemaphore, Event, QueueEmpty, QueueFull, Reservation, Semaphore, WorkQueue

__all__ = [
    "BoundedSemaphore",
    "Condition",
    "DistributedMonitor",
    "Event",
    "Lock",
    "QueueEmpty",
    "QueueFull",
    "Reservation",
    "Semaphore",
    "WorkQueue",
]

for _name in __all__:
    globals()[_name].__module__ = __name__
