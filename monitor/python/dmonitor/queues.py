"""A distributed version of queue.Queue."""

import errno
import json
import math
import pickle
import queue
from collections.abc import Callable, Iterable
from contextlib import suppress
from ctypes import byref
from queue import Empty, Full
from typing import Any, Generic, Protocol, TypeVar

from . import _caller, _claims, _plain
from ._arguments import Name, deadline_of, time_left, time_limit
from ._connection import Connection
from ._interruption import complete
from ._library import BadItem, Error, Item, NoRoom, SessionLost, Unfinished, library
from ._operation import Operation, Section
from ._shared import Shared
from ._unnamed import UNSETS_MAX

T = TypeVar("T")
# If an exception interrupts get() while it deserialises an item, get() puts the item back. The item itself may be the cause, so
# it is set aside after this many attempts.
INTERRUPTIONS_MAX = 5
# A process records its unfinished tasks for at most this many objects, because each takes a connection.
TRACKED_MAX = 64

# queue.ShutDown exists only since Python 3.13, so define a substitute for older versions.
ShutDown: type[Exception] = getattr(queue, "ShutDown", None) or type(
    "ShutDown", (Exception,), {"__module__": "dmonitor", "__doc__": "Raised by put() and get() after Queue.shutdown()."}
)


class Serializer(Protocol):
    """The interface of a queue's serializer, such as pickle, json or marshal."""

    def dumps(self, item: Any, /) -> Any: ...

    def loads(self, data: Any, /) -> Any: ...


def _unchanged(item: Any, /) -> Any:
    return item


class QueueBase(Shared, Generic[T]):
    """The methods that Queue and WorkQueue have in common."""

    put: Callable[..., None]
    get: Callable[..., T]
    qsize: Callable[..., int]

    def __init__(
        self, maxsize: int = 0, *, name: Name | None = None, server: str | None = None, serializer: Serializer | None = _plain
    ) -> None:
        if isinstance(maxsize, str):
            raise TypeError(f"maxsize must be a number; to name the queue, write {type(self).__name__}(name={maxsize!r})")
        if isinstance(serializer, str):
            raise TypeError(f"serializer must be None or have dumps() and loads(); pass the module, not {serializer!r}")
        super().__init__(name, server)
        self.maxsize = maxsize
        self._dumps, self._loads = (_unchanged, _unchanged) if serializer is None else (serializer.dumps, serializer.loads)

    def _encode_all(self, items: Iterable[Any]) -> list[bytes]:
        return [
            data if isinstance(data, bytes) else data.encode() if isinstance(data, str) else bytes(memoryview(data))
            for data in map(self._dumps, items)
        ]

    def _is_readable(self, data: bytes, plain: bool = False) -> bool:
        """Whether `data` can be deserialised. Callers use this after an exception to find out whether the item was the cause.
        Application code, such as __setstate__(), might fail only sometimes, so with `plain`, an item that needs such code counts
        as unreadable."""
        with suppress(Exception):
            if plain and self._loads is pickle.loads:
                _plain.loads(data)
            elif plain and self._loads not in (_plain.loads, json.loads, _unchanged):
                return False
            else:
                self._loads(data)
            return True
        return False

    def _bad_item(self, data: bytes, cause: BaseException, place: str) -> BadItem:
        error = BadItem(
            errno.EBADMSG,
            f"cannot deserialise the item that starts with {data[:40]!r} in queue {self._monitor.name}: {cause};"
            f" use the same serializer as its producer, or serializer=None for bytes ({place})",
        )
        error.data = data
        return error

    def put_nowait(self, item: T) -> None:
        """Add `item`, or raise Full. Equivalent to put(item, block=False)."""
        self.put(item, block=False)

    def get_nowait(self) -> T:
        """Remove and return the oldest item, or raise Empty.

        Equivalent to get(block=False).
        """
        return self.get(block=False)

    def empty(self) -> bool:
        """Return whether the queue currently has no item that a get could return."""
        return self.qsize() == 0

    def __repr__(self) -> str:
        return self._text(f"maxsize={self.maxsize}")


class Queue(QueueBase[T]):
    """A FIFO queue across processes, like queue.Queue.

    The queue is full when it contains `maxsize` items, or when the server
    has no space for the next item. If `maxsize` is 0 or less, only the
    space on the server limits the queue. The items of one queue can occupy
    at most 1 MiB in total.

    All processes that use the same `name` share one queue, which is stored
    on the server at the endpoint `server`. Without a name, the queue is
    shared only with the processes that you pass it to. All processes must
    pass the same `maxsize`; the package does not check this.

    `serializer` is an object or module with the functions dumps(), which
    converts an item to bytes or str, and loads(), which converts bytes to
    an item; None means raw bytes. The default pickles plain data and common
    value types, and put() raises TypeError for other classes. Those need
    serializer=pickle, with which any producer can run code in the consumers.
    """

    # The variable "queue" is [the first item's number, the next free number, the count of unfinished tasks]. Of the tasks
    # whose items are gone, "claims" has those of running consumers (see _claims.py), and "dropped" counts those that join() no
    # longer waits for. "lost" counts the dropped ones that the next join() must report, and "reported" those that one has
    # reported, so that other waiting calls report them too.

    _crowded = _swept = False

    def _state(self, section: Section) -> list[int]:
        state: list[int] = section.read("queue", [0, 0, 0])
        return state

    def _change(self, section: Section, first: int, following: int, unfinished: int) -> None:
        at_rest = first == following and unfinished == 0
        section.write("queue", [0, 0, 0] if at_rest else [first, following, unfinished], [0, 0, 0])

    def _length(self, section: Section) -> int:
        first, following, _ = self._state(section)
        return following - first

    def _put(self, data: bytes) -> None:
        section = _caller.current().section
        first, following, unfinished = self._state(section)
        section.set(f"item/{following}", data)
        self._change(section, first, following + 1, unfinished + 1)

    def _get(self) -> bytes:
        section = _caller.current().section
        first, following, unfinished = self._state(section)
        data = section.get(f"item/{first}") or b""
        section.unset(f"item/{first}")
        self._change(section, first + 1, following, unfinished)
        return data

    def _put_if_room(self, section: Section, data: bytes) -> bool:
        length = self._length(section)
        try:
            if not 0 < self.maxsize <= length:
                self._put(data)
                return True
        except NoRoom:
            if length == 0:
                raise
        # To learn whether waiting for space can help, write the item plus the bytes of the queue's bookkeeping, and roll back.
        # EMSGSIZE means that the item would not even fit into an empty queue.
        try:
            section.set("item/0", data + b"queue[0,1,1]")
        except NoRoom as error:
            if error.errno == errno.EMSGSIZE:
                raise NoRoom(error.errno, f"an item of {len(data)} bytes can never fit into queue {section.name}") from None
        section.call(library.dmonitor_rollback)
        return False

    @property
    def is_shutdown(self) -> bool:
        """Whether shutdown() has been called."""
        return bool(self._peek("shutdown", False))

    def put(self, item: T, block: bool = True, timeout: float | None = None) -> None:
        """Add `item` to the end of the queue.

        If the queue is full, wait for at most `timeout` seconds and then raise
        Full; None means no limit. With block=False, ignore `timeout` and do not
        wait for space. Raise NoRoom if the item would not even fit into an
        empty queue.
        """
        def add(section: Section) -> bool:
            while not section.read("shutdown", False):
                if self._put_if_room(section, data):
                    section.signal("not_empty")
                    if section.written and not 0 < self.maxsize <= self._length(section):
                        section.signal("not_full")  # wake the next producer: removing a large item can make room for several
                    return True
                if time_left(deadline) == 0:
                    return False
                section.wait("not_full", deadline)
            raise ShutDown

        deadline = deadline_of(time_limit(block, timeout))
        (data,) = self._encode_all([item])
        if not Operation(self._monitor, add, deadline, lambda: not self.full() or self.is_shutdown, repeatable=False).run():
            raise Full

    def get(self, block: bool = True, timeout: float | None = None) -> T:
        """Remove and return the oldest item.

        If the queue is empty, wait for at most `timeout` seconds and then raise
        Empty; None means no limit. With block=False, ignore `timeout` and do
        not wait for an item. If the item cannot be deserialised, move it to the
        WorkQueue NAME/failed and raise BadItem.
        """
        unreturned, data, interruptions, started = self._unreturned(), None, 0, False

        def take(section: Section) -> bytes | None:
            nonlocal interruptions
            while self._length(section) == 0:
                if section.read("shutdown", False):
                    raise ShutDown
                if time_left(deadline) == 0:
                    return None
                section.wait("not_empty", deadline)
            section.signal("not_full")
            if interruptions := section.read("interrupted", 0):
                section.unset("interrupted")
            data = self._get()
            if tracks:
                self._claim(section, created)
            return data

        created: list[_claims.Presence] = []
        deadline, tracks = deadline_of(time_limit(block, timeout)), True
        operation = Operation(self._monitor, take, deadline, lambda: self.qsize() or self.is_shutdown)
        try:
            with _caller.process.lock:
                if unreturned:
                    data = unreturned[0]
                    del unreturned[0]
            if data is None:
                try:
                    data = operation.run()
                except NoRoom:  # a full server must still give out its items
                    _claims.withdraw(created)
                    tracks, operation = False, Operation(self._monitor, take, deadline, lambda: self.qsize() or self.is_shutdown)
                    data = operation.run()
            if data is not None:
                self._sweep()
                started = True
                item: T = self._loads(data)
                return item
        except BaseException as error:
            data = operation.value if operation.committed else data
            if data is None:
                _claims.withdraw(created)
                raise
            suspect = started and not self._is_readable(data, plain=True)
            is_bad = suspect
            try:
                is_bad = suspect and not self._is_readable(data)  # which may raise SystemExit again
            finally:
                if (is_bad or (suspect and interruptions + 1 >= INTERRUPTIONS_MAX)) and self._set_aside(data):
                    place = f"the item is now in WorkQueue {self._monitor.name}/failed"
                else:
                    self._put_back(data, interruptions + suspect)
                    place = "the item is still in the queue"
            if is_bad and isinstance(error, Exception):
                raise self._bad_item(data, error, place) from error
            raise
        raise Empty

    def _claim(self, section: Section, created: list[_claims.Presence]) -> None:
        self._crowded = len(_claims.read(section)) >= _claims.LOOK_CLAIMS
        if len(section.process.presences) < TRACKED_MAX or _claims.own(section):
            _claims.leave_at_exit(section.process)
            if presence := _claims.add(section, created, math.inf):
                presence.leaves_at_exit = True

    def _sweep(self) -> None:
        """Settle the claims of earlier consumers once. They would pile up in a program that never calls join()."""
        if self._crowded and not self._swept:
            self._swept = True
            with suppress(Error):
                _claims.settle_ended(self._monitor, self._drop_tasks)

    def _drop_tasks(self, section: Section, crashed: int, exited: int) -> None:
        section.write("dropped", section.read("dropped", 0) + crashed + exited, 0)
        section.write("lost", section.read("lost", 0) + crashed, 0)
        section.broadcast("all_done")

    def _unclaim(self, section: Section) -> None:
        """Match the claims to the tasks whose items are gone, after their number has fallen. A task_done() does not name its task,
        so assume that it is this process's, or else another running consumer's, and only then a dropped one."""
        first, following, unfinished = self._state(section)
        claims, dropped = _claims.read(section), section.read("dropped", 0)
        keys = [presence.id for presence in _claims.own(section) if presence.id in claims]
        excess = sum(claims.values()) + dropped - max(0, unfinished - (following - first))
        for key in [*keys, *claims]:
            settled = max(0, min(excess, claims[key]))
            claims[key], excess = claims[key] - settled, excess - settled
        _claims.write(section, claims)
        if excess > 0:
            section.write("dropped", dropped := dropped - excess, 0)
            for name in "lost", "reported":
                section.write(name, min(section.read(name, 0), dropped), 0)
        if unfinished <= dropped:
            section.broadcast("all_done")

    def _set_aside(self, data: bytes) -> bool:
        """Move an item that get() has removed to the WorkQueue NAME/failed. Return False if that fails."""
        def put(connection: Connection, timeout_ms: int) -> int:
            return int(library.bounded_buffer_put_many(connection.handle, byref(item), 1, timeout_ms, connection.count_pointer))

        def drop(section: Section) -> None:
            for presence in _claims.own(section)[-1:]:
                _claims.remove(section, presence)
            self._drop_tasks(section, 1, 0)

        item, connection = Item(data, len(data)), Connection(f"{self._monitor.name}/failed", self._monitor.server)
        try:
            _caller.blocking(lambda: connection.call(put))
        except Error:
            return False
        finally:
            _caller.releasing(connection.close)
        with suppress(Error):
            Operation(self._monitor, drop, repeatable=False).run()
        return True

    def _unreturned(self) -> list[bytes]:
        """The items that an interrupted get() removed and could not put back on the server. This process keeps them."""
        return _caller.process.unreturned_items.get((self._monitor.server, self._monitor.name), [])

    def _put_back(self, data: bytes, interruptions: int) -> None:
        def prepend(section: Section) -> None:
            first, following, unfinished = self._state(section)
            section.set(f"item/{first - 1}", data)
            section.write("interrupted", interruptions, 0)
            self._change(section, first - 1, following, max(unfinished, following - first + 1))
            self._unclaim(section)
            section.signal("not_empty")

        try:
            Operation(self._monitor, prepend).run()
        except Error:
            _caller.process.unreturned_items.setdefault((self._monitor.server, self._monitor.name), []).append(data)

    def task_done(self) -> None:
        """Report that an item returned by get() has been processed.

        Raise ValueError if the method is called more times than items were
        added to the queue.
        """
        complete(self._task_done, [])

    def _task_done(self, progress: list[Operation]) -> None:
        def count(section: Section) -> bool:
            first, following, unfinished = self._state(section)
            self._change(section, first, following, max(0, unfinished - 1))
            self._unclaim(section)
            return unfinished > 0

        if not progress:
            progress += [Operation(self._monitor, count, repeatable=False)]
        if not progress[0].run():
            raise ValueError("task_done() called too many times")

    def join(self) -> None:
        """Wait until task_done() has been called for every item added.

        Do not wait for the items of a consumer that has exited. If it crashed,
        or an item could not be deserialised, the next call raises Unfinished.
        Raise SessionLost if the server loses the items meanwhile.
        """
        storages = set()

        def wait(section: Section) -> int:
            storages.add(section.storage_id)
            earlier = section.read("reported", 0)
            while (total := section.read("lost", 0) + section.read("reported", 0)) <= earlier:
                if len(storages) > 1 or self._state(section)[2] <= section.read("dropped", 0):
                    return 0
                earlier = total
                with _claims.watching(self._monitor, self._drop_tasks):
                    section.wait("all_done", None, relay=False)
            section.write("lost", 0, 0)
            section.write("reported", total, 0)
            return int(total - earlier)

        if lost := Operation(self._monitor, wait).run():
            raise Unfinished(
                errno.ENOTEMPTY,
                f"{lost} of the tasks of queue {self._monitor.name} will never be done: a consumer has crashed, or could not"
                " deserialise its item; use a WorkQueue to have such items delivered again",
            )
        if len(storages) > 1:
            raise SessionLost(errno.ESTALE, f"the items of queue {self._monitor.name} were lost: the server has restarted")

    def shutdown(self, immediate: bool = False) -> None:
        """Make put() raise ShutDown, and get() too once the queue is empty.

        This includes waiting calls. With `immediate`, remove the items and
        count them as done. The queue stays shut down until discard().
        """
        def shut_down(section: Section) -> bool:
            finished = not immediate or self._drop_some(section)
            section.write("shutdown", True, False)
            for condition in "not_empty", "not_full", "all_done":
                section.broadcast(condition)
            return finished

        while not Operation(self._monitor, shut_down).run():
            pass

    def _drop_some(self, section: Section) -> bool:
        """Remove the oldest items. Return True if none is left."""
        first, following, unfinished = self._state(section)
        count = min(following - first, UNSETS_MAX)
        for number in range(first, first + count):
            section.unset(f"item/{number}")
        self._change(section, first + count, following, max(0, unfinished - count))
        return count == following - first

    def _discard_some(self, section: Section) -> bool:
        self._unreturned().clear()
        if not (self._drop_some(section) and super()._discard_some(section)):
            return False
        section.broadcast("not_full")
        section.broadcast("all_done")
        return True

    @property
    def unfinished_tasks(self) -> int:
        """The number of task_done() calls that join() would wait for."""
        return max(0, int(self._peek("queue", [0, 0, 0])[2] - self._peek("dropped", 0)))

    def qsize(self) -> int:
        """Return the number of items; other clients may change it at any time."""
        first, following, _ = self._peek("queue", [0, 0, 0])
        return int(following - first) + len(self._unreturned())

    def full(self) -> bool:
        """Return whether the queue currently has `maxsize` items or more.

        Always return False if `maxsize` is 0 or less. The result ignores the
        space on the server, so put() may still block.
        """
        return 0 < self.maxsize <= self.qsize()
