"""What semaphores, events, barriers and queues have in common: a monitor, and variables that are gone while nothing is
out of the ordinary, so that the server forgets them."""

import json
from typing import Any

from ._monitor import Monitor
from ._unnamed import Unnamed

# A try waits so long for who is just inside: it fails because of what it asks for, and not because somebody looks.
PATIENCE = 0.1
# So often who waits looks whether those have died whom nobody else would miss.
LOOK_EVERY = 0.25


class Shared:
    def __init__(self, name: str | None, server: str) -> None:
        self._monitor = Monitor(name, server) if name else Unnamed(server)

    @property
    def name(self) -> str:
        """The name that identifies this object on the server.

        An object created without a name has a generated one. Reading the
        generated name disables the automatic removal of the object when its
        creator exits, so call discard() when all processes have finished using
        the object.
        """
        return self._monitor.tell() if isinstance(self._monitor, Unnamed) else self._monitor.name

    def discard(self) -> None:
        """Remove this object's state from the server.

        The server stores the state for as long as it differs from the initial
        state, such as an event that is set or a queue that has items. Call this
        method when all processes have finished using the object. If a process
        uses the object again, it starts from its initial state. The call does
        not wake waiters or release BoundedSemaphore permits that are held.
        """
        with self._monitor:
            self._clear_crashed()
            self._monitor.clear()

    def _clear_crashed(self) -> None:
        """Enter the auxiliary monitors that crashed processes may have held, so that the server forgets them."""

    def _enter(self, timeout: float | None) -> bool:
        return self._monitor.enter(None if timeout is None else max(timeout, PATIENCE))

    def _read(self, variable: str, default: Any) -> Any:
        value = self._monitor.get(variable)
        return default if value is None else json.loads(value)

    def _write(self, variable: str, value: Any, default: Any) -> None:
        if value == default:
            self._monitor.unset(variable)
        else:
            self._monitor.set(variable, json.dumps(value, separators=(",", ":")).encode())

    def _text(self, state: str) -> str:
        return f"<{type(self).__module__}.{type(self).__name__} at {id(self):#x}, {self._monitor.name!r}: {state}>"
