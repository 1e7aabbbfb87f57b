"""Which job of a thread has made an acquisition that can outlast the job. Its thread's next job must not continue it.

No pool has a public interface that identifies its jobs, so this module reads the stack."""

import dis
import sys
import time
import weakref
from bisect import bisect
from collections.abc import Iterable
from functools import lru_cache
from inspect import CO_ASYNC_GENERATOR, CO_GENERATOR
from types import CodeType, FrameType
from typing import Any

from ._caller import current
from ._workers import get_ident, thread

GENERATOR = CO_GENERATOR | CO_ASYNC_GENERATOR
AWAIT_SECONDS = 5  # the limit for a task to await the job that it has just submitted
_FIXTURE_RUNNERS = "_pytest.fixtures", "pytest_asyncio.plugin"
_JUMPS = {*dis.hasjrel, *dis.hasjabs}
_NO_SUCCESSOR = "JUMP_FORWARD", "JUMP_BACKWARD", "JUMP_ABSOLUTE", "RETURN_VALUE", "RETURN_CONST", "RAISE", "RERAISE"


def _local(frame: FrameType, name: str) -> Any:
    variables = frame.f_locals
    value = variables.get(name)
    if isinstance(variables, dict):  # before Python 3.13: a copy, which would keep the job's arguments alive
        variables.clear()
    return value


def _awaiting_task(future: Any) -> Any:
    deadline = time.monotonic() + AWAIT_SECONDS
    while not (callbacks := future._callbacks) and not future.done() and time.monotonic() < deadline:
        time.sleep(0.0001)
    owners = (getattr(callback, "__self__", None) for callback, _ in callbacks or ())
    return next((owner for owner in owners if hasattr(owner, "get_coro")), None)


@lru_cache
def _compare_calls(code: CodeType, before: int, now: int) -> tuple[bool, bool, bool]:
    """For the calls at two offsets: whether they are the same, whether one loop contains both, and whether the second can
    follow the first within one iteration."""
    def reachable(start: int) -> set[int]:
        found, pending = set(), [start]
        while pending:
            if (index := pending.pop()) not in found and index < len(names):
                found.add(index)
                pending += [jumps[index]] if index in jumps and not (jumps[index] < index and jumps[index] in loops) else []
                pending += [] if names[index].startswith(_NO_SUCCESSOR) else [index + 1]
        return found

    steps = [*dis.get_instructions(code)]
    names, offsets = [step.opname for step in steps], [step.offset for step in steps]
    jumps = {index: bisect(offsets, step.argval) - 1 for index, step in enumerate(steps) if step.opcode in _JUMPS}
    before, now = bisect(offsets, before) - 1, bisect(offsets, now) - 1
    before, now = before + (names[before] == "PRECALL"), now + (names[now] == "PRECALL")  # Python 3.11 calls in either
    loops: set[int] = set()
    normal = reachable(0)  # without exception handlers
    loops = {start for end, start in jumps.items() if end in normal and start < min(before, now) and max(before, now) < end}
    repeats = (bool(loops) and not code.co_flags & GENERATOR) or code.co_name in ("mapstar", "starmapstar")
    return before == now, repeats, now not in normal or now in reachable(before)


class Origin:
    """Where the calling code runs. It refers to no frame, because that could keep a generator and its lock alive."""

    request: Any = None  # a weak reference to the task for which a thread of anyio's pool works, as under FastAPI
    _exit_stack = 0
    _fixture = False  # pytest's fixtures hold their locks for the tests

    def __init__(self, is_block: bool = True) -> None:
        tasks: Any = sys.modules.get("asyncio.tasks")
        loop = hasattr(tasks, "current_task") and tasks.events._get_running_loop()  # the import may be in progress
        task, caller = loop and tasks.current_task(), current()
        self.in_loop = bool(loop)
        self._jobs: list[object] = [weakref.ref(task or loop)] if loop else []  # innermost first
        self._generators: set[tuple[int, CodeType]] = set()  # within the innermost job
        self._calls: list[tuple[CodeType, int]] = []  # likewise
        is_main = get_ident() == caller.process.main_thread and caller is thread.caller
        frame = sys._getframe(1) if loop or not is_main or "asgiref" in sys.modules else None
        in_job, top = bool(task or not loop), task and getattr(task.get_coro(), "cr_frame", None)
        records_calls = is_block and not is_main and not loop
        while frame is not None:
            code, outer = frame.f_code, frame.f_back
            if code.co_name in ("run", "worker", "enter_context"):
                self._inspect(frame)
            if in_job := in_job and frame is not top and len(self._jobs) == self.in_loop:
                if code.co_flags & GENERATOR:
                    self._generators.add((id(frame), code))
                    self._fixture |= outer is not None and outer.f_globals.get("__name__") in _FIXTURE_RUNNERS
                if records_calls and frame.f_globals.get("__package__") != __package__:
                    self._calls.append((code, frame.f_lasti))
            frame = outer

    def _inspect(self, frame: FrameType) -> None:
        module = frame.f_globals.get("__name__")
        if module == "contextlib":
            self._exit_stack = id(_local(frame, "self"))
        elif module in ("concurrent.futures.thread", "asgiref.current_thread_executor"):
            if future := getattr(_local(frame, "self"), "future", None):
                self._jobs.append(weakref.ref(future))
        elif module == "multiprocessing.pool" and (job := _local(frame, "job")) is not None:
            self._jobs.append((job, _local(frame, "i")))
        elif module == "anyio._backends._asyncio" and (future := _local(frame, "future")):
            task = _awaiting_task(future)
            self._jobs.append(weakref.ref(task or future))
            self.request = self._jobs[0] if task and not self.in_loop else None

    def _continues(self, earlier: "Origin") -> bool:
        if earlier._jobs and self._jobs and earlier._jobs[0] not in self._jobs:
            return False
        if self._exit_stack and self._exit_stack == earlier._exit_stack:
            return True
        # Any other pool is a loop whose next iteration runs the next job. A block's owner continues after the entry instead.
        repeats = False
        for (code, before), (other, now) in zip(reversed(earlier._calls), reversed(self._calls)):
            if code is not other:
                break
            same, in_loop, follows = _compare_calls(code, before, now)
            repeats |= in_loop
            if not same:
                return follows or not repeats
        return not repeats

    def foreign(self, origins: Iterable["Origin"]) -> list["Origin"]:
        """Those of a monitor's `origins` that belong to other jobs. A generator keeps the monitor, whichever job resumes it."""
        others = [origin for origin in origins if not origin._fixture]
        if any(origin._generators & self._generators for origin in others):
            return []
        return [origin for origin in others if not self._continues(origin)]
