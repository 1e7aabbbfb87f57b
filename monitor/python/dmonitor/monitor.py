"""DistributedMonitor: a named lock with conditions and shared variables."""

import operator
from collections.abc import Callable, Iterator, MutableMapping
from typing import Any, TypeVar

from ._arguments import Name, text_of
from ._block import Block
from ._caller import Hold, blocking, current
from ._interruption import complete
from ._library import Error
from ._monitor import Monitor
from ._values import Values
from ._visit import Visit

T = TypeVar("T")


class _Variables(MutableMapping[str, Any]):
    """A mapping of a monitor's variables, as JSON values or as bytes.

    The caller must hold the monitor.
    """

    def __init__(self, visit: Callable[[], Visit], read: Callable[[Visit, str], Any], write: Callable[..., None]) -> None:
        self._visit, self._read, self._write = visit, read, write

    def _call(self, method: Callable[..., T], *arguments: object) -> T:
        visit = self._visit()
        if not visit.holds:
            return method(visit, *arguments)
        with visit.guard:
            return method(visit, *arguments)

    def __getitem__(self, name: str) -> Any:
        return self._call(self._read, name)

    def __contains__(self, name: object) -> bool:
        return isinstance(name, str) and self._call(Visit.get, name) is not None

    def __setitem__(self, name: str, value: Any) -> None:
        self._call(self._write, name, value)

    def __delitem__(self, name: str) -> None:
        if name not in self:
            raise KeyError(name)
        self._call(_delete, name)

    def clear(self) -> None:
        for name in self:
            self._call(_delete, name)

    def __iter__(self) -> Iterator[str]:
        name = None
        while (name := self._call(Visit.variable_after, name)) is not None:
            yield name

    def __len__(self) -> int:
        return sum(1 for _ in self)

    def __repr__(self) -> str:
        try:
            return repr(dict(self))
        except Error:
            return "<variables of a monitor that is not entered>"


def _values(visit: Visit) -> Values:
    visit.values = visit.values or Values()
    return visit.values


def _read_json(visit: Visit, name: str) -> Any:
    return _values(visit).read(visit, name)


def _write_json(visit: Visit, name: str, value: Any) -> None:
    _values(visit).write(visit, name, value)


def _read_raw(visit: Visit, name: str) -> bytes:
    if visit.values is not None:
        visit.values.write_back(visit, [name])
    if (data := visit.get(name)) is None:
        raise KeyError(name)
    return data


def _write_raw(visit: Visit, name: str, value: Any) -> None:
    visit.set(name, _to_bytes(value))
    _values(visit).forget(name)


def _delete(visit: Visit, name: str) -> None:
    visit.unset(name)
    _values(visit).forget(name)


def _to_bytes(value: Any) -> bytes:
    try:
        operator.index(value)  # bytes() would turn a number into that many zeros
    except TypeError:
        return bytes(value)
    raise TypeError(f"a raw variable takes bytes, not the number {value!r}: convert it, or assign it through .variables")


def variables_of(visit: Callable[[], Visit]) -> tuple[MutableMapping[str, Any], MutableMapping[str, bytes]]:
    """Return the mappings for the attributes `variables` and `raw`."""
    return _Variables(visit, _read_json, _write_json), _Variables(visit, _read_raw, _write_raw)


def is_interrupt(kind: object) -> bool:
    """Whether the exception class `kind` stands for Ctrl-C, which can strike between any two writes."""
    return isinstance(kind, type) and issubclass(kind, KeyboardInterrupt)


class Ownership:
    """The properties that only the holder of a monitor or lock may read. Other callers get NotInside."""

    def _visit(self) -> Visit:
        raise NotImplementedError

    @property
    def token(self) -> int:
        """The fencing token of the current critical section.

        Tokens increase with every change of owner, across all monitors of the
        server. An external resource can reject a stale owner by refusing tokens
        lower than the highest one that it has seen. The value is 0 while the
        lease is expired.
        """
        visit = self._visit()
        return visit.token if visit.remaining else 0

    @property
    def remaining(self) -> float:
        """The seconds for which the caller's ownership is still certain.

        This is the time until the lease expires unless a heartbeat renews it,
        or 0 if it has expired. Reading it does not contact the server, and also
        works while the library reconnects.
        """
        return self._visit().remaining

    @property
    def abandoned(self) -> bool:
        """Whether the previous owner failed while holding the monitor.

        If so, external resources that the monitor protects may be partly
        updated.
        """
        return self._visit().abandoned


class DistributedMonitor(Ownership, Block["DistributedMonitor"]):
    """A named lock with condition variables and shared variables.

    All processes that use the same `monitor_name` on the server at
    `server_address` share one monitor. A thread enters the monitor to lock
    it and exits to unlock it; in between, the thread is the owner. A `with`
    statement enters and exits:

        with DistributedMonitor("door") as door:
            door.variables["visits"] = door.variables.get("visits", 0) + 1

    The attribute `variables` is a mapping of the monitor's variables, whose
    values are stored as JSON. You can also change a list or a dictionary in
    place, but read it again after a wait. The attribute `raw` maps the same
    variables to bytes, as C programs see them.

    The server applies the owner's changes atomically at the next exit or
    wait, even if an exception ends the `with` block; transaction() undoes
    them instead. If the owner crashes first, or KeyboardInterrupt ends the
    block, the server applies none.

    Only the owner may access the variables, read `token`, `remaining` and
    `abandoned`, or call any method other than enter(). Other threads get
    NotInside.
    """

    def __init__(self, monitor_name: Name, server_address: str | None = None) -> None:
        self._monitor = Monitor(text_of(monitor_name), server_address)
        self.variables, self.raw = variables_of(self._monitor.visit)

    @property
    def monitor_name(self) -> str:
        """The name that identifies the monitor on the server."""
        return self._monitor.name

    @property
    def server_address(self) -> str:
        """The server's endpoint, such as tcp://localhost:5555."""
        return self._monitor.endpoint

    def enter(self, timeout: float | None = None) -> bool:
        """Acquire the monitor, and return True on success.

        The server grants the monitor to waiting clients in FIFO order. Return
        False if `timeout` seconds pass first. None means no limit, and 0
        succeeds only if the monitor is free. Raise AlreadyInside if the calling
        thread already holds the monitor.
        """
        return self._monitor.enter(timeout)

    def exit(self) -> None:
        """Write the changed variables atomically and release the monitor.

        The first client in the entry queue becomes the next owner. The monitor
        is released even if the call raises NoRoom (no variable was written and
        no signal was delivered) or NotConfirmed (the variables may or may not
        have been written).
        """
        complete(self._monitor.exit, [])

    def transaction(self) -> "Block[DistributedMonitor]":
        """Return a context manager that undoes its block after an exception.

        The `with` statement enters the monitor, unless the caller already holds
        it. An exception discards the variable changes and the signals of the
        block. Transactions can be nested. wait() writes all earlier changes, so
        they can no longer be undone.
        """
        return _Transaction(self)

    def _visit(self) -> Visit:
        return self._monitor.visit()

    def _enter(self) -> "DistributedMonitor":
        self._monitor.enter()
        return self

    def _leave(self, failed: bool) -> None:
        caller = current()
        if failed and caller.hold and is_interrupt(caller.hold.kind) and (visit := caller.hold.visit or self._latest(caller)):
            with visit.guard:
                visit.undo()
            visit.pass_signal_on()
        super()._leave(failed)

    def wait(self, condition_name: str, timeout: float | None = None) -> bool:
        """Release the monitor, wait for a signal, and reacquire the monitor.

        The call writes the changed variables, as exit() does. A condition is
        identified by `condition_name` and needs no declaration.

        Return False if no signal arrived within `timeout` seconds, and
        otherwise True; None means no limit. The caller holds the monitor again
        in both cases, so the call can take longer than the timeout.

        Test the predicate in a loop. Other clients may have held the monitor in
        between, and a wait also returns True when an owner fails or a POSIX
        signal handler interrupts the wait.
        """
        return self._monitor.wait(text_of(condition_name), timeout)

    def signal(self, condition_name: str) -> None:
        """Wake the client that has waited longest on the condition.

        The caller keeps the monitor, and the signal takes effect at the
        caller's next exit or wait. A signal without a waiter has no effect.
        """
        self._visit().signal(text_of(condition_name))

    def broadcast(self, condition_name: str) -> None:
        """Wake all current waiters on the condition.

        The caller keeps the monitor, and the broadcast takes effect at the
        caller's next exit or wait.
        """
        self._visit().broadcast(text_of(condition_name))

    def check(self) -> None:
        """Ask the server whether the caller still holds the monitor.

        Return None if it does; otherwise raise NotInside, or SessionLost if the
        session was lost. The call costs one round trip. Use it just before you
        access a resource that cannot check fencing tokens.
        """
        blocking(self._visit().check)

    def __reduce__(self) -> tuple[Any, ...]:
        return type(self), (self.monitor_name, self.server_address)

    def __repr__(self) -> str:
        return f"{type(self).__name__}({self.monitor_name!r}, {self.server_address!r})"


class _Transaction(Block[DistributedMonitor]):
    def __init__(self, owner: DistributedMonitor) -> None:
        self._owner, self._monitor = owner, owner._monitor

    def _enter(self) -> DistributedMonitor:
        caller = current()
        hold = caller.hold or Hold()
        hold.nested = self._monitor.key in caller.process.visits
        if not (hold.nested and self._monitor.reenter(caller, recursive=True)):
            hold.nested = False
            self._monitor.enter()
        if hold.nested or hold.movable:  # otherwise no savepoint is needed: a failure undoes the whole critical section
            (hold.visit or self._latest(caller) or self._monitor.visit()).begin_transaction(hold)
        return self._owner

    def _leave(self, failed: bool) -> None:
        caller = current()
        hold = caller.hold or Hold()
        if (visit := hold.visit or self._latest(caller)) and (failed or visit.transactions):
            visit.end_transaction(hold, failed)
        if not failed or self._monitor.unwind():
            complete(self._monitor.exit, [])
