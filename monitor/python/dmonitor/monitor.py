"""The monitor itself: a lock, conditions and variables under one name."""

import json
from collections.abc import Callable, Iterator, MutableMapping
from typing import Any

from ._monitor import DEFAULT_SERVER, Monitor


class _Variables(MutableMapping[str, Any]):
    """A monitor's variables, in one of two forms. Only for who is inside."""

    def __init__(self, monitor: Monitor, write: Callable[[Any], bytes], read: Callable[[bytes], Any]) -> None:
        self._monitor = monitor
        self._write = write
        self._read = read

    def __getitem__(self, name: str) -> Any:
        value = self._monitor.get(name)
        if value is None:
            raise KeyError(name)
        return self._read(value)

    def __setitem__(self, name: str, value: Any) -> None:
        self._monitor.set(name, self._write(value))

    def __delitem__(self, name: str) -> None:
        if self._monitor.get(name) is None:
            raise KeyError(name)
        self._monitor.unset(name)

    def clear(self) -> None:
        self._monitor.clear()

    def __iter__(self) -> Iterator[str]:
        return self._monitor.variables()

    def __len__(self) -> int:
        return sum(1 for _ in self)

    def __repr__(self) -> str:
        return repr(dict(self)) if self._monitor.inside() else f"<variables of {self._monitor.name}, which is not entered>"


def _to_json(value: Any) -> bytes:
    return json.dumps(value, separators=(",", ":"), ensure_ascii=False).encode()


def _from_json(value: bytes) -> Any:
    try:
        return json.loads(value)
    except ValueError:
        raise ValueError(f"the variable is not valid JSON (it starts with {value[:40]!r}): read it through .raw") from None


class DistributedMonitor:
    """A monitor that processes on any machine share by its name.

    with DistributedMonitor("door") as door:
        door.variables["visits"] = door.variables.get("visits", 0) + 1
    """

    def __init__(self, monitor_name: str, server_address: str = DEFAULT_SERVER) -> None:
        self._monitor = Monitor(monitor_name, server_address)
        #: Values as JSON: numbers, strings, lists, dictionaries, None. Changing a list does not write it: assign it again.
        self.variables: MutableMapping[str, Any] = _Variables(self._monitor, _to_json, _from_json)
        #: The same variables as bytes, as programs in C have them.
        self.raw: MutableMapping[str, bytes] = _Variables(self._monitor, bytes, bytes)

    @property
    def monitor_name(self) -> str:
        return self._monitor.name

    @property
    def server_address(self) -> str:
        return self._monitor.server

    def enter(self, timeout: float | None = None) -> bool:
        """Become the owner, after those who have waited longer. False: not within ${timeout} seconds; 0 only tries."""
        return self._monitor.enter(timeout)

    def exit(self) -> None:
        """Let in who has waited longest. What was set is written now, all of it."""
        self._monitor.exit()

    def __enter__(self) -> "DistributedMonitor":
        self._monitor.enter()
        return self

    def __exit__(self, kind: object, error: object, trace: object) -> None:
        self._monitor.__exit__(kind, error, trace)

    def wait(self, condition_name: str, timeout: float | None = None) -> bool:
        """Let others in, and come back after a signal; false: after ${timeout} seconds without one. Test in a loop what
        you wait for: others may have been inside since, and a wait also ends when an owner has died."""
        return self._monitor.wait(condition_name, timeout) is not False

    def signal(self, condition_name: str) -> None:
        """Wake who has waited longest on this condition."""
        self._monitor.signal(condition_name)

    def broadcast(self, condition_name: str) -> None:
        """Wake all who wait on this condition now."""
        self._monitor.broadcast(condition_name)

    def check(self) -> None:
        """Ask the server whether we are inside; NotInside if it does not think so."""
        self._monitor.check()

    @property
    def token(self) -> int:
        """The fencing token of this stay: it rises with each owner, over all monitors of the server."""
        return self._monitor.token

    @property
    def abandoned(self) -> bool:
        """Whether the owner before us died inside, so that what the monitor guards may be half done."""
        return self._monitor.abandoned

    def __reduce__(self) -> tuple[Any, ...]:
        return type(self), (self.monitor_name, self.server_address)

    def __repr__(self) -> str:
        return f"{type(self).__name__}({self.monitor_name!r}, {self.server_address!r})"
