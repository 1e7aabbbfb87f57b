"""Native threads that make the blocking calls of greenlets and asyncio tasks. They start on demand and exit when idle.

One more thread stays in reserve, for releases when the process can get no thread or file descriptor."""

import _thread
import ctypes
import os
import posix  # used instead of os, whose gevent-patched functions would create an event loop in each worker
import sys
from _queue import SimpleQueue  # type: ignore[import]  # gevent patches the one in queue
from collections.abc import Callable
from contextlib import suppress
from typing import Any

from ._library import Error, library

IDLE_SECONDS = 2

_libc = ctypes.CDLL(None, use_errno=True)


def _native(name: str) -> Any:
    """A member of the module _thread, even if gevent has replaced it."""
    monkey = sys.modules.get("gevent.monkey")
    return monkey.get_original("_thread", name) if monkey else getattr(_thread, name)


_allocate_lock, _start_new_thread = _native("allocate_lock"), _native("start_new_thread")
NativeRLock, NativeLocal, get_ident = _native("RLock"), _native("_local"), _native("get_ident")


if sys.version_info >= (3, 14):
    class _RLock(NativeRLock):
        """An RLock whose __enter__ is in Python. After a C __enter__, Python 3.14 can run a signal handler before the block
        begins, and an exception from the handler would leave the lock held."""

        def __enter__(self) -> None:
            (_,) = map(self.acquire, [True])

    NativeRLock = _RLock


class _Thread(NativeLocal):  # type: ignore[misc,valid-type]
    job: "Job | None" = None
    caller: Any = None
    announced: Any = None  # the Hold that _block.announce() has prepared for the next __enter__()


thread = _Thread()


class Cancelled(BaseException):
    """Ends a cancelled job, in the way that KeyboardInterrupt ends a call in the main thread."""


def checkpoint() -> None:
    """Raise Cancelled if the current job was cancelled; call this before each wait for other clients. It raises only once, so
    that the job's clean-up code can still wait."""
    job = thread.job
    if job is not None and job.cancelled:
        job.cancelled = False
        raise Cancelled


class Job:
    """One call of `function` in a worker thread, on behalf of `caller`. With `releases`, the job runs even if no new thread can
    be created."""

    value: Any = None
    error: BaseException | None = None
    started = cancelled = done = False
    _worker: "_Worker | None" = None

    def __init__(self, function: Callable[[], Any], caller: Any = None, releases: bool = False) -> None:
        self._function, self.caller, self._releases = function, caller, releases
        self.callbacks: list[Callable[[], object]] = []  # called when the job is done; after start(), add to it only with then()
        self._lock = NativeRLock()

    def start(self) -> None:
        try:
            if not _reserve:
                _start_new_thread(_serve_in_reserve, (jobs := SimpleQueue(),))
                _reserve.append(jobs)
            worker = _take_idle() or _Worker()
        except (OSError, RuntimeError) as error:  # the process is out of file descriptors or threads
            if self._releases and _reserve:
                self.started = True
                _reserve[0].put(self)
                return
            if self._releases:
                self._run(None)
            else:
                self.error = error
            self._finish()
            return
        worker.job, self.started = self, True
        worker.wake.release()

    def cancel(self) -> None:
        """Interrupt the job's current or next wait. The job may still succeed."""
        with self._lock:
            self.cancelled = True
            if self._worker is not None:
                posix.write(self._worker.interrupts, (1).to_bytes(8, sys.byteorder))

    def then(self, callback: Callable[[], object]) -> None:
        """Call `callback` when the job is done, in any thread."""
        with self._lock:
            if not self.done:
                self.callbacks.append(callback)
                return
        callback()

    def join(self, seconds: float = -1) -> bool:
        done = _allocate_lock()
        done.acquire()
        self.then(done.release)
        return bool(done.acquire(timeout=seconds))

    def result(self) -> Any:
        if self.error is not None:
            raise self.error
        return self.value

    def _run(self, worker: "_Worker | None") -> None:
        outer = thread.job, thread.caller
        thread.job, thread.caller, self._worker = self, self.caller, worker
        try:
            self.value = self._function()
        except BaseException as error:
            self.error = error
        with self._lock:
            (thread.job, thread.caller), self._worker = outer, None
        if worker is not None and (self.cancelled or self.error):
            with suppress(BlockingIOError):
                posix.read(worker.interrupts, 8)

    def _finish(self) -> None:
        del self._function
        with self._lock:
            self.done = True
        while self.callbacks:
            self.callbacks.pop(0)()


def new_eventfd() -> int:
    """Create an eventfd through libc, because some Python builds lack os.eventfd()."""
    descriptor: int = _libc.eventfd(0, os.O_CLOEXEC | os.O_NONBLOCK)
    if descriptor < 0:
        raise Error(ctypes.get_errno(), "no free file descriptor: raise the limit (ulimit -n)")
    return descriptor


class _Worker:
    job: Job

    def __init__(self) -> None:
        self.wake = _allocate_lock()
        self.wake.acquire()
        self.interrupts = new_eventfd()
        try:
            _start_new_thread(self._serve, ())
        except RuntimeError:
            posix.close(self.interrupts)
            raise

    def _serve(self) -> None:
        library.dmonitor_interrupt_on(self.interrupts)
        while True:
            if self.wake.acquire(timeout=IDLE_SECONDS):
                self._work()
            elif _idle.pop(self, False):
                posix.close(self.interrupts)
                return

    def _work(self) -> None:
        job = self.job
        del self.job
        job._run(self)
        _idle[self] = True  # become idle before reporting, so that the caller's next job can reuse this thread
        job._finish()


def _serve_in_reserve(jobs: Any) -> None:
    while True:
        job = jobs.get()
        job._run(None)
        job._finish()
        del job


def _take_idle() -> _Worker | None:
    try:
        return _idle.popitem()[0]
    except KeyError:
        return None


_idle: dict[_Worker, bool] = {}
_reserve: list[Any] = []  # the reserve thread's queue, once it has started
os.register_at_fork(after_in_child=_idle.clear)
os.register_at_fork(after_in_child=_reserve.clear)
