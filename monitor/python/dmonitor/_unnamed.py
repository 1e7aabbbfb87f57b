"""Removes unnamed objects from the server once no process can refer to them.

An unnamed object has a generated name. Reading or pickling that name "publishes" it: any process might then use the object, so it
is never removed automatically. Otherwise only forked children can use it, and the creator removes it at exit if they have all
exited.

The creator learns about its children through a pipe. Each child inherits the write end, and writes a byte before it publishes a
name. End-of-file without data therefore means that all children have exited and none has published a name.

An unpublished object that is garbage-collected before any fork is removed earlier. A finaliser cannot safely contact the server,
so the next operation on an unnamed object of the same server does the removal."""

import os
import posix
from collections.abc import Callable
from contextlib import suppress
from multiprocessing import util

from . import _caller, _claims
from ._arguments import new_name
from ._library import Error
from ._monitor import Monitor
from ._operation import Operation
from ._session import replies_at_exit
from ._visit import Visit

UNSETS_MAX = 400  # the number of variable deletions that fit into one message, even with names of maximum length

Remover = Callable[[str, str], bool]  # removes an object, given its name and server; returns whether it succeeded

_stored: dict[str, tuple[str, Remover]] = {}  # this process's objects that have state on a server, by name
_collected: dict[str, list[str]] = {}  # for each server, the names in _stored whose objects were garbage-collected
_forks = 0
_pipe: tuple[int, int] | None = None
_pipes_of_ancestors: list[tuple[int, int]] = []


class Unnamed(Monitor):
    """A monitor with a generated name, which other processes receive through fork or pickle."""

    _forks = -1

    def __init__(self, server: str | None) -> None:
        super().__init__(new_name(), server)
        self._creator: object = _caller.process
        self._forks = _forks
        _open_pipe()

    def __del__(self) -> None:
        if self._forks == _forks and self.name in _stored:
            _collected.setdefault(self.server, []).append(self.name)

    def before_use(self) -> None:
        remove_collected(self.server)

    def before_commit(self, visit: Visit) -> None:
        self.remove_with(None if visit.variable_after(None) is None else _clear)

    def remove_with(self, remover: Remover | None) -> None:
        """Register the function that removes this object's state from the server. None means that there is no state."""
        if remover is None:
            _stored.pop(self.name, None)
        elif self._creator is _caller.process:
            _stored[self.name] = self.server, remover

    def publish(self) -> str:
        """Return the name, and disable automatic removal, because any process may now use the object."""
        if self._creator not in (None, _caller.process):
            _notify_ancestors()
        self._creator = None
        _stored.pop(self.name, None)
        return self.name

    def __reduce__(self) -> tuple[type[Monitor], tuple[str, str]]:
        return Monitor, (self.publish(), self.server)


def _open_pipe() -> None:
    global _pipe
    if _pipe is None:
        _pipe = os.pipe()
        for end in _pipe:
            os.set_blocking(end, False)
        # A negative priority runs after multiprocessing has joined its child processes.
        util.Finalize(None, _remove_at_exit, args=_pipe, exitpriority=-1)


def _notify_ancestors() -> None:
    while _pipes_of_ancestors:
        reading, writing = _pipes_of_ancestors.pop()
        with suppress(BlockingIOError):  # if the pipe is full, the ancestor will find a byte in it anyway
            os.write(writing, b".")
        os.close(writing)
        os.close(reading)


def clear_some(visit: Visit) -> bool:
    """Unset as many variables as fit into one message. Return True if none is left."""
    variable = None
    for _ in range(UNSETS_MAX):
        if (variable := visit.variable_after(variable)) is None:
            for presence in _claims.own(visit):
                presence.end()
            return True
        visit.unset(variable)
    return False


def _clear(name: str, server: str) -> bool:
    while (cleared := Operation(Monitor(name, server), clear_some, deadline=0).run()) is False:
        pass
    return bool(cleared)


def _remove(name: str) -> None:
    if entry := _stored.get(name):
        server, remover = entry
        if remover(name, server):
            _stored.pop(name, None)


def remove_collected(server: str) -> None:
    with suppress(IndexError, Error):  # another thread may empty the list; failed removals are retried at exit
        while collected := _collected.get(server):
            _remove(collected.pop())


def _remove_at_exit(reading: int, writing: int) -> None:
    posix.close(writing)  # gevent's os.close() would defer this
    with suppress(BlockingIOError, Error):  # a child is still running, or the server is unreachable
        if posix.read(reading, 1):
            return
        servers = {name: server for name, (server, _) in _stored.copy().items()}
        reachable = set(filter(replies_at_exit, set(servers.values())))
        for name, server in servers.items():
            if server in reachable:
                _remove(name)


def _count_fork() -> None:
    global _forks
    _forks += 1


def _after_fork() -> None:
    """Reset the state in a forked child. It keeps the pipe's read end open too, so that a write cannot raise SIGPIPE."""
    global _pipe
    _stored.clear()
    _collected.clear()
    if _pipe is not None:
        _pipes_of_ancestors.append(_pipe)
        _pipe = None


os.register_at_fork(before=_count_fork, after_in_child=_after_fork)
