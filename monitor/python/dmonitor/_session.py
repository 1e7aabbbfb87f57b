"""Sessions, of which the library wants one for each thread that is at work.

A session is borrowed to enter a monitor and given back after leaving it. As long as a thread has one it enters other
monitors through the same, so that the server sees who waits for what while it holds what.
"""

import atexit
import errno
import os
import sys
import threading
from ctypes import byref, c_void_p

from ._library import INTERRUPTIBLE, Options, failure, library

# Those that nobody uses, and the handles of one: beyond so many the oldest are closed.
IDLE_MAX = 64
HANDLES_MAX = 256


class Session:
    """A connection to the server, which one thread uses at a time."""

    def __init__(self, server: str) -> None:
        self.server = server
        self.process = _process
        self.uses = 0
        self.held: set[str] = set()  # monitors whose handles are in use, even if the session is lost
        self._handles: dict[str, c_void_p] = {}
        self.pointer = c_void_p()
        name = "".join(character for character in os.path.basename(sys.argv[0]) if character.isprintable())
        options = Options(label=name[:60].encode(errors="replace") or None, flags=INTERRUPTIBLE)
        while (error := library.dmonitor_connect(server.encode(), byref(options), byref(self.pointer))) == errno.EINTR:
            pass  # here Python runs the signal's handler
        if error:
            raise failure(None, error)

    def handle(self, name: str) -> c_void_p:
        """The monitor ${name}. Its variables are kept with the handle: a grant brings only what has changed."""
        handle = self._handles.get(name)
        if handle is None:
            self._close_unused()
            handle = c_void_p()
            error = library.dmonitor_open(self.pointer, name.encode(), 0, byref(handle))
            if error:
                raise failure(self.pointer, error)
            self._handles[name] = handle
        return handle

    def leave(self, name: str) -> None:
        """Be outside the monitor ${name}, if we are not."""
        handle = self._handles.get(name)
        if handle is not None:
            library.dmonitor_exit(handle)
        self.held.discard(name)

    def _close_unused(self) -> None:
        if len(self._handles) < HANDLES_MAX:
            return
        for name, handle in list(self._handles.items()):
            if name not in self.held:
                del self._handles[name]
                library.dmonitor_close(byref(handle))

    def end(self) -> int:
        """Say goodbye, and give up what is still held; gives an error number."""
        result: int = library.dmonitor_disconnect(byref(self.pointer))
        return result


class _Thread(threading.local):
    def __init__(self) -> None:
        self.sessions: dict[str, Session] = {}
        self.identity = object()


_process = object()  # another one after each fork(): what the parent has is not the child's
_idle: dict[str, list[Session]] = {}
_used: set[Session] = set()  # so what was entered stays so, though nobody has kept the lock's object
_thread = _Thread()


def process() -> object:
    """What tells this process from its parent."""
    return _process


def thread() -> object:
    """The calling thread's identity. Unlike threading.get_ident(), it is never reused for a later thread."""
    return _thread.identity


def _take_idle(server: str) -> Session | None:
    try:
        return _idle.setdefault(server, []).pop()
    except IndexError:
        return None


def borrow(server: str, alone: bool) -> Session:
    """The session through which this thread is inside somewhere, or else an idle one, or a new one. ${alone}: one that
    nobody else uses, so that any thread may go on with it."""
    session = None if alone else _thread.sessions.get(server)
    if session is None:
        session = _take_idle(server) or Session(server)
        if not alone:
            _thread.sessions[server] = session
    session.uses += 1
    _used.add(session)
    return session


def give_back(session: Session, lost: bool = False) -> None:
    """The end of one use of ${session}."""
    if session.process is not _process:
        return
    session.uses -= 1
    if (session.uses == 0 or lost) and _thread.sessions.get(session.server) is session:
        del _thread.sessions[session.server]
    if session.uses > 0:
        return
    _used.discard(session)
    idle = _idle.setdefault(session.server, [])
    if lost or len(idle) >= IDLE_MAX:
        session.end()
    else:
        idle.append(session)


def _end_all() -> None:
    for idle in _idle.values():
        while idle and idle.pop().end() != errno.ETIMEDOUT:
            pass


def _begin_anew() -> None:
    global _process, _thread
    _process, _thread = object(), _Thread()
    _idle.clear()
    _used.clear()


atexit.register(_end_all)
os.register_at_fork(after_in_child=_begin_anew)
