"""Identifies the thread pool job or task that entered a `with` block, so that the thread's next job does not inherit its lock.

No pool has a public interface that identifies its jobs, so this module reads the stack.
"""

import sys
import time
import weakref
from contextvars import ContextVar
from inspect import CO_ASYNC_GENERATOR, CO_COROUTINE, CO_GENERATOR
from traceback import walk_tb
from types import CodeType, FrameType
from typing import Any

GENERATOR = CO_GENERATOR | CO_ASYNC_GENERATOR
SUSPENDS = GENERATOR | CO_COROUTINE
AWAIT_SECONDS = 5  # how long _awaiting_task() waits for the task that submitted a job to start awaiting it
_RUNNERS = {"run", "_run", "worker", "thread_handler", "call_fixture_func", "lifespan", "_inlineCallbacks"}
_inherited: ContextVar[tuple["weakref.ref[Origin]", ...]] = ContextVar("dmonitor", default=())


def _local(frame: FrameType, name: str) -> Any:
    variables = frame.f_locals
    value = variables.get(name)
    # Before Python 3.13, f_locals is a cached copy. Clear it, or it would keep the job's arguments alive.
    if isinstance(variables, dict):
        variables.clear()
    return value


def _awaiting_task(future: Any) -> Any:
    deadline = time.monotonic() + AWAIT_SECONDS
    while not (callbacks := future._callbacks) and not future.done() and time.monotonic() < deadline:
        time.sleep(0.0001)
    owners = (getattr(callback, "__self__", None) for callback, _ in callbacks or ())
    return next((owner for owner in owners if hasattr(owner, "get_coro")), None)


class Origin:
    """Identifies the calling job or task. It stores no frame, because that could keep a generator and its lock alive."""

    request: Any = None  # in anyio's thread pool (used by FastAPI), a weak reference to the task that submitted the job
    task = 0  # the id() of the task's outermost frame
    in_loop = False  # the code runs in a task or callback of an event loop
    _asgi_loop: Any = None  # in asgiref's pool (used by Django), a weak reference to the event loop that submitted the job
    _fixture = False  # the code runs in a pytest fixture or Starlette's lifespan, whose blocks all tests or requests share

    def __init__(self, acquires: bool = False) -> None:
        self._jobs: list[object] = []  # the enclosing thread pool jobs, innermost first
        self._calls: list[CodeType] = []  # the functions on the stack
        self._generators: set[tuple[int, CodeType]] = set()  # the running generators of the innermost job or task
        frame: FrameType | None = sys._getframe(1)
        calls, task_depth = self._calls, 0
        while frame is not None:
            calls.append(code := frame.f_code)
            if code.co_flags & SUSPENDS:
                if not (self._jobs or self.in_loop) and (not self.task or task_depth == len(calls) - 1):
                    task_depth = len(calls)
                    if code.co_flags & CO_COROUTINE:
                        self.task = id(frame)
                    # Record the generator, unless it is a scheduler that runs the task, as in Trio. A scheduler is on every
                    # task's stack, so it would make all tasks look like the same job.
                    elif not (self.task and code.co_flags & CO_GENERATOR):
                        self._generators.add((id(frame), code))
            if code.co_name in _RUNNERS:
                self._inspect(frame)
            frame = frame.f_back
        running_loop = getattr(sys.modules.get("asyncio"), "_get_running_loop", None)  # asyncio may be only partly imported
        self.in_loop = bool(self.task or (running_loop and running_loop()))
        if acquires and (self.in_loop or self._asgi_loop):
            _inherited.set((*[other for other in _inherited.get() if other()], weakref.ref(self)))

    def _inspect(self, frame: FrameType) -> None:
        module = frame.f_globals.get("__name__")
        if module in ("_pytest.fixtures", "starlette.routing"):
            self._fixture = True
        elif module == "asyncio.events":
            self.in_loop = True
        elif module == "asgiref.sync" and (loop := _local(frame, "loop")):
            self._asgi_loop = self._asgi_loop or weakref.ref(loop)
        elif module == "twisted.internet.defer":
            self.task = self.task or id(_local(frame, "gen"))
        elif module in ("concurrent.futures.thread", "asgiref.current_thread_executor"):
            if future := getattr(_local(frame, "self"), "future", None):
                self._jobs.append(weakref.ref(future))
        elif module == "multiprocessing.pool" and (job := _local(frame, "job")) is not None:
            self._jobs.append((job, _local(frame, "i")))
        elif module == "anyio._backends._asyncio" and (future := _local(frame, "future")):
            task = _awaiting_task(future)
            self._jobs.append(weakref.ref(task or future))
            self.request = self._jobs[0] if task and not self.task else None

    @property
    def is_callback(self) -> bool:
        """Whether the code runs in an event loop, but outside any task or generator."""
        return self.in_loop and not (self.task or self._generators)

    def is_other_job(self, earlier: "Origin") -> bool:
        """Whether this code runs in a different job or task than `earlier`. Resuming a generator of `earlier`, or running in a
        task that it created, counts as the same job."""
        if earlier._fixture or not self._generators.isdisjoint(earlier._generators):
            return False
        inherits = weakref.ref(earlier) in _inherited.get()
        if earlier.in_loop and self.in_loop:
            return not inherits
        # asgiref copies a job's context variables back to the task that awaited it, so that task's next job inherits them.
        if inherits and self._asgi_loop and self._asgi_loop == earlier._asgi_loop:
            return False
        return bool(earlier._jobs and self._jobs) and earlier._jobs[0] not in self._jobs

    def has_failed(self) -> bool:
        """Whether the current exception was raised in, or has passed through, the code that entered the block. Test this by
        looking in its traceback for a function that was on the stack at entry."""
        failed = {frame.f_code for frame, _ in walk_tb(sys.exc_info()[2])}
        return self._fixture or any(code in failed and not code.co_flags & GENERATOR for code in self._calls)
