"""A distributed version of queue.Queue."""

import pickle
from collections.abc import Callable
from queue import Empty, Full
from typing import Any, Protocol

from ._library import NoRoom
from ._monitor import DEFAULT_SERVER, deadline_of, time_left
from ._shared import Shared


class Serializer(Protocol):
    """The interface of a queue's serializer, such as pickle, json or marshal."""

    def dumps(self, item: Any, /) -> Any: ...

    def loads(self, data: Any, /) -> Any: ...


def time_limit(block: bool, timeout: float | None) -> float | None:
    if block and timeout is not None and timeout < 0:
        raise ValueError("'timeout' must be a non-negative number")
    return timeout if block else 0


def _unchanged(item: Any, /) -> Any:
    return item


class QueueBase(Shared):
    """The methods that Queue and WorkQueue have in common."""

    put: Callable[..., None]
    get: Callable[..., Any]
    qsize: Callable[..., int]

    def __init__(
        self, maxsize: int = 0, *, name: str | None = None, server: str = DEFAULT_SERVER, serializer: Serializer | None = pickle
    ) -> None:
        if isinstance(maxsize, str):
            raise TypeError(f"maxsize must be a number; to name the queue, write {type(self).__name__}(name={maxsize!r})")
        if isinstance(serializer, str):
            raise TypeError(f"serializer must be None or have dumps() and loads(); pass the module, not {serializer!r}")
        super().__init__(name, server)
        self.maxsize = maxsize
        self._dumps, self._loads = (_unchanged, _unchanged) if serializer is None else (serializer.dumps, serializer.loads)

    def _encode(self, item: Any) -> bytes:
        data = self._dumps(item)
        return data if isinstance(data, bytes) else data.encode() if isinstance(data, str) else bytes(memoryview(data))

    def put_nowait(self, item: Any) -> None:
        """Add `item`, or raise Full. Equivalent to put(item, block=False)."""
        self.put(item, block=False)

    def get_nowait(self) -> Any:
        """Remove and return the oldest item, or raise Empty.

        Equivalent to get(block=False).
        """
        return self.get(block=False)

    def empty(self) -> bool:
        """Return whether the queue currently has no items."""
        return self.qsize() == 0

    def __repr__(self) -> str:
        return self._text(f"maxsize={self.maxsize}")


class Queue(QueueBase):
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
    an item. The default is pickle, so any client that can write to the
    queue can make a process that calls get() run arbitrary code. If you do
    not trust all clients, use serializer=json, or None for raw bytes.
    """

    # "queue" has the numbers of the first item and of the next one to come, and how many are unfinished.

    def _state(self) -> list[int]:
        state: list[int] = self._read("queue", [0, 0, 0])
        return state

    def _change(self, first: int, following: int, unfinished: int) -> None:
        at_rest = first == following and unfinished == 0
        self._write("queue", [0, 0, 0] if at_rest else [first, following, unfinished], [0, 0, 0])

    def _qsize(self) -> int:
        first, following, _ = self._state()
        return following - first

    def _put(self, data: bytes) -> None:
        first, following, unfinished = self._state()
        self._monitor.set(f"item/{following}", data)
        self._change(first, following + 1, unfinished + 1)

    def _get(self) -> bytes:
        first, following, unfinished = self._state()
        data = self._monitor.get(f"item/{first}") or b""
        self._monitor.unset(f"item/{first}")
        self._change(first + 1, following, unfinished)
        return data

    def _put_if_room(self, data: bytes) -> bool:
        if 0 < self.maxsize <= self._qsize():
            return False
        try:
            self._put(data)
        except NoRoom:
            if self._qsize() == 0:
                raise
            return False
        return True

    def put(self, item: Any, block: bool = True, timeout: float | None = None) -> None:
        """Add `item` to the end of the queue.

        If the queue is full, wait for at most `timeout` seconds and then raise
        Full; None means no limit. With block=False, ignore `timeout` and do not
        wait for space. Raise NoRoom if the server has no space for the item
        although the queue is empty.

        Even a non-blocking call, or one with a shorter timeout, waits up to
        100 ms for another client to finish its operation on the queue.
        """
        timeout = time_limit(block, timeout)
        deadline = deadline_of(timeout)
        data = self._encode(item)
        if not self._enter(timeout):
            raise Full
        with self._monitor:
            while not self._put_if_room(data):
                if time_left(deadline) == 0:
                    raise Full
                self._monitor.wait("not_full", time_left(deadline))
            self._monitor.signal("not_empty")

    def get(self, block: bool = True, timeout: float | None = None) -> Any:
        """Remove and return the oldest item.

        If the queue is empty, wait for at most `timeout` seconds and then raise
        Empty; None means no limit. With block=False, ignore `timeout` and do
        not wait for an item.

        Even a non-blocking call, or one with a shorter timeout, waits up to
        100 ms for another client to finish its operation on the queue.
        """
        timeout = time_limit(block, timeout)
        deadline = deadline_of(timeout)
        if not self._enter(timeout):
            raise Empty
        with self._monitor:
            while self._qsize() == 0:
                if time_left(deadline) == 0:
                    raise Empty
                self._monitor.wait("not_empty", time_left(deadline))
            data = self._get()
            self._monitor.signal("not_full")
        return self._loads(data)

    def task_done(self) -> None:
        """Report that an item returned by get() has been processed.

        Raise ValueError if the method is called more times than items were
        added to the queue.
        """
        with self._monitor:
            first, following, unfinished = self._state()
            if unfinished == 0:
                raise ValueError("task_done() called too many times")
            self._change(first, following, unfinished - 1)
            if unfinished == 1:
                self._monitor.broadcast("all_done")

    def join(self) -> None:
        """Wait until task_done() has been called for every item added."""
        with self._monitor:
            while self._state()[2] > 0:
                self._monitor.wait("all_done")

    def qsize(self) -> int:
        """Return the number of items; other clients may change it at any time."""
        with self._monitor:
            return self._qsize()

    def full(self) -> bool:
        """Return whether the queue currently has `maxsize` items or more.

        Always return False if `maxsize` is 0 or less. The result ignores the
        space on the server, so put() may still block.
        """
        return 0 < self.maxsize <= self.qsize()
