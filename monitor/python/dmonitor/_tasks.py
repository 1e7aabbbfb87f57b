"""Forces garbage collection when an asyncio task ends and leaves a generator suspended inside a `with` block."""

import gc
import time
import weakref
from functools import partial
from typing import Any

from ._caller import Hold

ORPHAN_SECONDS = 0.5  # a block may outlive its task for this long before garbage collection is forced
COLLECTION_SHARE = 0.01  # the maximum share of time spent on forced garbage collection

_last_collection = _next_collection = 0.0


def attach(hold: Hold, task: Any) -> None:
    if task is None or task.done():
        return
    hold.task = weakref.ref(task)
    if hold.streams:
        hold.on_task_end = partial(_task_ended, hold)
        task.add_done_callback(hold.on_task_end)


def _task_ended(hold: Hold, task: Any) -> None:
    if hold.caller is not None:
        loop = task.get_loop()
        loop.call_later(ORPHAN_SECONDS, _collect, loop, hold, time.monotonic() + ORPHAN_SECONDS / 2)


def _collect(loop: Any, hold: Hold, since: float) -> None:
    """Force garbage collection if the block `hold` is still open. A failed request handler often leaves its generator in a
    reference cycle, which an idle process would never collect, so the lock would stay held."""
    global _last_collection, _next_collection
    if hold.caller is None or _last_collection > since:
        return
    if (began := time.monotonic()) < _next_collection:
        loop.call_later(_next_collection - began, _collect, loop, hold, since)
        return
    gc.collect()
    _last_collection, _next_collection = began, began + (time.monotonic() - began) / COLLECTION_SHARE
