"""A queue in the server, with batches and acknowledgements."""

import errno
import operator
import pickle
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from ctypes import byref, c_size_t
from queue import Empty, Full
from typing import Any

from . import _session
from ._connection import Connection, Pool, connections
from ._library import AlreadyInside, BadItem, Error, Item, NotInside, failure, library
from ._monitor import DEFAULT_SERVER, deadline_of
from ._unnamed import Unnamed, remove_collected
from .queues import QueueBase, Serializer, time_limit

BATCH_ITEMS, BATCH_BYTES = 1000, 1 << 20  # the limits of one message
SETTING_MAX = 2**31 - 1
FAILED = 1 << 1  # BOUNDED_BUFFER_FAILED


def _positive(name: str, value: int, maximum: int = 2**63 - 1) -> int:
    if not 1 <= operator.index(value) <= maximum:
        raise ValueError(f"invalid {name} {value}: expected 1 to {maximum}")
    return value


def _message(payloads: list[bytes], first: int) -> list[Item]:
    """As many items from the index `first` as fit into one message. Signal handlers can then run between messages."""
    items: list[Item] = []
    size = 0
    for payload in payloads[first:first + BATCH_ITEMS]:
        size += len(payload)
        if items and size > BATCH_BYTES:
            break
        items.append(Item(payload, len(payload)))
    return items


def _discard(name: str, server: str) -> bool:
    connection = Connection(name, server)  # without settings, which might conflict with the queue's
    return connection.call(lambda _: library.bounded_buffer_discard(connection.handle))


class WorkQueue(QueueBase):
    """A FIFO queue whose puts and gets take one round trip to the server.

    reserve() processes an item safely: if the consumer raises an exception
    or crashes, the server delivers the item again. After `max_deliveries`
    deliveries the item fails, and stays on the server until you retry or
    delete it. There is no task_done().

    The first client that specifies `maxsize` or `max_deliveries` fixes the
    setting, and a different value raises Error on first use. The defaults
    accept the queue's settings, which are initially no size limit and five
    deliveries.

    `name`, `server` and `serializer` are as for Queue. The default, pickle,
    lets any client that can put an item run code in the consumers. Use
    serializer=json, or None for raw bytes, if you do not trust all clients
    or share the queue with C, C++ or the dmonitor command.
    """

    def __init__(
        self,
        maxsize: int = 0,
        *,
        name: str | None = None,
        server: str = DEFAULT_SERVER,
        serializer: Serializer | None = pickle,
        max_deliveries: int | None = None,
    ) -> None:
        super().__init__(maxsize, name=name, server=server, serializer=serializer)
        if name and "\0" in name:
            raise ValueError(f"invalid queue name {name!r}: it contains a NUL character")
        capacity = _positive("maxsize", maxsize, SETTING_MAX) if maxsize > 0 else 0
        deliveries = 0 if max_deliveries is None else _positive("max_deliveries", max_deliveries, SETTING_MAX)
        self._pool = Pool(self._monitor.name, server, capacity, deliveries)

    def _borrow(self) -> tuple[Pool, Connection]:
        if isinstance(self._monitor, Unnamed):
            self._monitor.remove_with(_discard)
            remove_collected(self._monitor.server)
        if self._pool.process is not _session.process():
            self.close()
        pool = self._pool
        return pool, pool.borrow()

    @contextmanager
    def _connected(self) -> Iterator[Connection]:
        pool, connection = self._borrow()
        try:
            yield connection
        finally:
            pool.idle += [connection]

    def _decode(self, item: Item) -> Any:
        data = item.data()
        try:
            return self._loads(data)
        except Exception:
            try:
                self._loads(data)
            except Exception as cause:
                error = BadItem(
                    errno.EBADMSG,
                    f"cannot deserialise the item that starts with {data[:40]!r} in queue {self._monitor.name}: {cause};"
                    " use the same serializer as its producer",
                )
                error.data = data
                raise error from cause
            raise  # the item is valid, so the exception came from elsewhere, such as a signal handler

    def put(self, item: Any, block: bool = True, timeout: float | None = None) -> None:
        """Add `item` to the end of the queue.

        If the queue is full, wait for at most `timeout` seconds and then raise
        Full; None means no limit. With block=False, ignore `timeout` and do not
        wait. Raise NoRoom if the item is too large or the server is full, and
        NotConfirmed if it is unknown whether the item was added.
        """
        self.put_many([item], block, timeout)

    def put_many(self, items: Iterable[Any], block: bool = True, timeout: float | None = None) -> None:
        """Add `items` in order, like put(); `timeout` limits the whole call.

        The call takes one round trip per 1,000 items or 1 MiB, and is not
        atomic. An exception that ends it, including KeyboardInterrupt, has the
        attribute `added`: the number of items that were certainly added.
        """
        added, latest = 0, c_size_t()

        def send(timeout_ms: int) -> int:
            nonlocal added
            message = _message(payloads, added)
            batch = (Item * len(message))(*message)
            latest.value = 0
            try:
                return int(library.bounded_buffer_put_many(connection.handle, batch, len(batch), timeout_ms, byref(latest)))
            finally:
                added += latest.value

        try:
            deadline = deadline_of(time_limit(block, timeout))
            payloads = [self._encode(item) for item in items]
            with self._connected() as connection:
                while added < len(payloads):
                    if not connection.call(send, deadline):
                        raise Full
        except BaseException as error:
            vars(error)["added"] = added
            raise

    def get(self, block: bool = True, timeout: float | None = None) -> Any:
        """Remove and return the oldest item. It is lost if the caller crashes.

        If the queue is empty, wait for at most `timeout` seconds and then raise
        Empty; None means no limit. With block=False, ignore `timeout` and do
        not wait. If the item cannot be deserialised, remove it and raise
        BadItem, which holds its bytes.
        """
        return self.get_many(1, block, timeout)[0]

    def get_many(self, max_count: int, block: bool = True, timeout: float | None = None) -> list[Any]:
        """Wait for one item like get(), and return up to `max_count` items.

        A batch has at most 1,000 items and 1 MiB. It ends before an item that
        cannot be deserialised; the next call raises BadItem for that item.
        """
        deadline = deadline_of(time_limit(block, timeout))
        max_count = min(_positive("max_count", max_count), BATCH_ITEMS)
        batch, count = (Item * max_count)(), c_size_t()
        pool, connection = self._borrow()

        def take(timeout_ms: int) -> int:
            return int(library.bounded_buffer_get_many(connection.handle, batch, max_count, timeout_ms, byref(count)))

        try:
            while connection.call(take, deadline):
                items = []
                try:
                    for index in range(count.value):
                        items.append(self._decode(batch[index]))
                    return items
                except BadItem:
                    if count.value == 1:
                        count.value = 0
                        raise
                    max_count = len(items) or 1
                count.value = 0
                if error := library.bounded_buffer_unget(connection.handle):
                    raise failure(connection.session.pointer, error)
            raise Empty
        except BaseException as interruption:
            if count.value and library.bounded_buffer_unget(connection.handle):
                interruption.add_note(f"the session was lost: {count.value} items of queue {self._monitor.name} may be lost")
            raise
        finally:
            pool.idle += [connection]

    def reserve(self, block: bool = True, timeout: float | None = None) -> "Reservation":
        """Return a context manager that waits like get() and yields the item.

            with jobs.reserve() as job:
                process(job)

        The end of the block acknowledges the item. An exception or a crash
        releases it for another delivery. An item that cannot be deserialised
        is released too, and the `with` statement raises BadItem.
        """
        return Reservation(self, 0, time_limit(block, timeout))

    def reserve_failed(self) -> "Reservation":
        """Like reserve(block=False), for the oldest failed item.

        Acknowledging the item deletes it, and releasing it leaves it failed.
        """
        return Reservation(self, FAILED, 0)

    def retry(self, id: int | None = None) -> int:
        """Make the failed item `id`, or all failed items, ready again.

        Reset their delivery counts, and return the number of these items.
        """
        wanted, count = 0 if id is None else _positive("id", id), c_size_t()
        with self._connected() as connection:
            connection.call(lambda _: library.bounded_buffer_retry(connection.handle, wanted, byref(count)))
        return count.value

    def join(self, timeout: float | None = None) -> bool:
        """Wait until no item is ready or reserved; failed items do not count.

        Return False if `timeout` seconds pass first. Raise AlreadyInside if the
        calling thread has reserved an item of this queue, and SessionLost if
        the session is lost meanwhile, because the items may be lost with it.
        Raise Error if another client discards the queue meanwhile.
        """
        deadline = deadline_of(time_limit(True, timeout))
        with self._connected() as connection:
            connection.length()  # replaces a session that was lost earlier
            holder = _session.thread(), connection.identity()
            if any((held := reference()) and held.holder == holder for reference in connections.valuerefs()):
                raise AlreadyInside(
                    errno.EDEADLK, f"cannot join queue {self._monitor.name}: leave this thread's reserve() block first"
                )
            return connection.call(lambda ms: library.bounded_buffer_join(connection.handle, ms), deadline, reconnect=False)

    def qsize(self) -> int:
        """Return the number of ready items; reserved and failed ones do not count."""
        with self._connected() as connection:
            return connection.length()

    def full(self) -> bool:
        """Return whether the ready items currently fill the queue's capacity."""
        with self._connected() as connection:
            if self.maxsize <= 0:  # another client may have set the capacity since the handle was opened
                connection.call(lambda _: connection.open())
            return connection.length() >= int(library.bounded_buffer_capacity(connection.handle))

    def discard(self) -> None:
        """Remove the queue with its items and settings from the server.

        A waiting join() raises Error. Other waiting and later calls from Python
        continue on a new, empty queue.
        """
        _discard(self._monitor.name, self._monitor.server)
        self.close()
        if isinstance(self._monitor, Unnamed):
            self._monitor.remove_with(None)

    def close(self) -> None:
        """Close this object's connections, as garbage collection does.

        The items stay on the server. Calls and reservations that are in
        progress finish normally, and a later call connects again.
        """
        pool, self._pool = self._pool, Pool(*self._pool.arguments)
        while connection := pool.pop():
            connection.close()


class Reservation:
    """The context manager that WorkQueue.reserve() returns.

    Entering it reserves an item and sets three attributes: `id` is the same
    in every delivery of the item, `token` is the fencing token of this
    delivery, and `deliveries` counts the deliveries, including this one.
    """

    id: int
    token: int
    deliveries: int

    def __init__(self, queue: WorkQueue, flags: int, timeout: float | None) -> None:
        self._queue, self._flags, self._timeout = queue, flags, timeout
        self._held: tuple[Pool, Connection, Item] | None = None

    def __enter__(self) -> Any:
        if self._held is not None:
            raise AlreadyInside(errno.EDEADLK, "this reservation already holds an item: call reserve() again")
        item, count = Item(), c_size_t()
        pool, connection = self._queue._borrow()

        def take(timeout_ms: int) -> int:
            return int(library.bounded_buffer_reserve(connection.handle, item, 1, self._flags, timeout_ms, byref(count)))

        try:
            if not connection.call(take, deadline_of(self._timeout)):
                raise Empty
            self.id, self.token, self.deliveries = item.id, item.token, item.deliveries
            value = self._queue._decode(item)
            connection.holder = _session.thread(), connection.identity()
            self._held = pool, connection, item
            return value
        except BadItem:
            if count.value:
                library.bounded_buffer_release(connection.handle, item, 1)
            raise
        except BaseException:
            if count.value:
                library.bounded_buffer_unget(connection.handle)
            raise
        finally:
            if self._held is None:
                pool.idle += [connection]

    def __exit__(self, kind: object, error: object, trace: object) -> None:
        # The server releases the item of a lost session, so that failure need not hide the block's exception.
        try:
            self._finish(library.bounded_buffer_ack if kind is None else library.bounded_buffer_release)
        except NotInside:
            pass
        except Error:
            if kind is None:
                raise

    def _finish(self, function: Callable[..., int]) -> None:
        process = _session.process()
        held, self._held = self._held, None
        if held is None or held[0].process is not process:
            raise NotInside(errno.EPERM, "this reservation holds no item: call release() once, inside its with block")
        pool, connection, item = held
        connection.holder = None
        try:
            if error := function(connection.handle, item, 1):
                reason = failure(connection.session.pointer, error)
                reason.add_note(f"item {item.id} may be delivered again")
                connection.close()
                raise reason
        finally:
            pool.idle += [connection]

    def release(self) -> None:
        """Release the item now, as an exception in the block would."""
        self._finish(library.bounded_buffer_release)
