"""What was made without a name is to be gone from the server when nobody can name it any more.

Who made it removes it at its own end, if it is alone with it then: all children have ended that were forked meanwhile,
and nobody has told the name. A pipe says so. Each child has its writing end for as long as it lives, and writes to it
before it tells a name.

An object that is garbage-collected before any fork, and whose name was never told, is removed earlier: by the next
operation on an unnamed object of the same server. A finaliser cannot safely use a session itself."""

import os
import posix
from collections.abc import Callable
from contextlib import suppress
from multiprocessing import util

from . import _caller
from ._arguments import new_name
from ._library import Error
from ._monitor import Monitor
from ._operation import Operation
from ._session import replies_at_exit
from ._visit import Visit

UNSETS_MAX = 400  # this many of the longest names fit into one message

Remover = Callable[[str, str], bool]  # removes an object, given its name and server; returns whether it succeeded

_left: dict[str, tuple[str, Remover]] = {}  # this process's objects that have state on a server, by name
_collected: dict[str, list[str]] = {}  # for each server, those of these names that no object has any more
_forks = 0
_pipe: tuple[int, int] | None = None
_pipes_of_ancestors: list[tuple[int, int]] = []


class Unnamed(Monitor):
    """A monitor of which others know by being handed it."""

    _forks = -1

    def __init__(self, server: str | None) -> None:
        super().__init__(new_name(), server)
        self._maker: object = _caller.process
        self._forks = _forks
        _open_pipe()

    def __del__(self) -> None:
        if self._forks == _forks and self.name in _left:
            _collected.setdefault(self.server, []).append(self.name)

    def before_use(self) -> None:
        remove_collected(self.server)

    def before_commit(self, visit: Visit) -> None:
        self.remove_with(None if visit.variable_after(None) is None else _clear)

    def remove_with(self, remover: Remover | None) -> None:
        """Record how to remove the object's state from the server, or that it has none."""
        if remover is None:
            _left.pop(self.name, None)
        elif self._maker is _caller.process:
            _left[self.name] = self.server, remover

    def tell(self) -> str:
        """Its name, for whoever may use it later."""
        if self._maker not in (None, _caller.process):
            _tell_ancestors()
        self._maker = None
        _left.pop(self.name, None)
        return self.name

    def __reduce__(self) -> tuple[type[Monitor], tuple[str, str]]:
        return Monitor, (self.tell(), self.server)


def _open_pipe() -> None:
    global _pipe
    if _pipe is None:
        _pipe = os.pipe()
        for end in _pipe:
            os.set_blocking(end, False)
        # After multiprocessing has waited for the children that it has started.
        util.Finalize(None, _remove_left, args=_pipe, exitpriority=-1)


def _tell_ancestors() -> None:
    while _pipes_of_ancestors:
        reading, writing = _pipes_of_ancestors.pop()
        with suppress(BlockingIOError):  # it is full: enough was said
            os.write(writing, b".")
        os.close(writing)
        os.close(reading)


def clear_some(visit: Visit) -> bool:
    """Unset as many variables as fit into one message. Return True if none is left."""
    variable = None
    for _ in range(UNSETS_MAX):
        if (variable := visit.variable_after(variable)) is None:
            return True
        visit.unset(variable)
    return False


def _clear(name: str, server: str) -> bool:
    while (cleared := Operation(Monitor(name, server), clear_some, deadline=0).run()) is False:
        pass
    return bool(cleared)


def _remove(name: str) -> None:
    if entry := _left.get(name):
        server, remover = entry
        if remover(name, server):
            _left.pop(name, None)


def remove_collected(server: str) -> None:
    with suppress(IndexError, Error):  # another thread took the last one; what fails is tried again at exit
        while collected := _collected.get(server):
            _remove(collected.pop())


def _remove_left(reading: int, writing: int) -> None:
    posix.close(writing)  # gevent's os.close() would defer this
    with suppress(BlockingIOError, Error):  # a child lives; the server does not
        if posix.read(reading, 1):
            return
        servers = {name: server for name, (server, _) in _left.copy().items()}
        reachable = set(filter(replies_at_exit, set(servers.values())))
        for name, server in servers.items():
            if server in reachable:
                _remove(name)


def _count_fork() -> None:
    global _forks
    _forks += 1


def _begin_anew() -> None:
    """In a child. It keeps both ends: to write where nobody reads would end it."""
    global _pipe
    _left.clear()
    _collected.clear()
    if _pipe is not None:
        _pipes_of_ancestors.append(_pipe)
        _pipe = None


os.register_at_fork(before=_count_fork, after_in_child=_begin_anew)
