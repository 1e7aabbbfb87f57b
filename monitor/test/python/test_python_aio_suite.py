"""CPython's tests of the locks in asyncio, with the classes of dmonitor.aio in their place.

The tests are adapted in two ways. Statements that read private attributes are removed. sleep(0), which lets other tasks react,
also waits for their round trips; so does awaiting a cancelled task."""
import ast
import asyncio
import functools
import inspect
import re
import sys
import types
import unittest

sys.dont_write_bytecode = True

import cpython
from clients import Polling
from runner import main
from serving import with_server
from test_python import dmonitor
from dmonitor import aio

CLASSES = "LockTests", "EventTests", "ConditionTests", "SemaphoreTests"
EXCEPT = {
    "test_repr": "changes private attributes",
    "test_ambiguous_loops": "changes private attributes",
}

jobs = []


class CountedJob(dmonitor._workers.Job):
    def __init__(self, *arguments):
        super().__init__(*arguments)
        jobs.append(self)

    def _finish(self):
        super()._finish()
        jobs.remove(self)

    def cancel(self):
        self.ending = True
        super().cancel()


def is_idle():
    """Whether every call that a worker thread has started is blocked on the server, waiting for another client."""
    before, reply = jobs[:], observer.ask("LIST")
    queued, waiting = (sum(monitor[key] for monitor in reply.get("monitors", [])) for key in ("line_length", "waiters_length"))
    running = [job for job in before if job.started]
    ending = sum(hasattr(job, "ending") for job in running)
    return "monitors" in reply and before == jobs and len(running) == queued + waiting and ending <= queued


async def sleep(seconds):
    await asyncio.sleep(seconds)
    while not is_idle() or asyncio.get_running_loop()._ready:
        await asyncio.sleep(0.001)


class WithoutPrivate(ast.NodeTransformer):
    def visit_With(self, node):
        waits = "CancelledError" in ast.unparse(node.items[0])
        return [node, *ast.parse("await asyncio.sleep(0)" if waits else "").body]

    def visit_Expr(self, node):
        return ast.Pass() if re.search(r"\._(waiters|value)\b", ast.unparse(node)) else node


def adapted_tests(source):
    names = {"__name__": "test_locks"}
    exec(compile(ast.fix_missing_locations(WithoutPrivate().visit(ast.parse(inspect.getsource(source)))),
                 source.__file__, "exec"), names)
    names["asyncio"] = types.SimpleNamespace(**{**vars(asyncio), **vars(aio), "sleep": sleep})
    for case in CLASSES:
        for test in unittest.defaultTestLoader.loadTestsFromTestCase(names[case]):
            if test._testMethodName not in EXCEPT:
                yield test


def run(test, server):
    global observer
    dmonitor._aio_channel.Job = CountedJob
    with Polling(server.ipc, "observer") as observer:
        cpython.run(test, server)


if __name__ == "__main__":
    try:
        from test.test_asyncio import test_locks
    except ImportError:
        cpython.skip_all(*(f"{name}.*" for name in CLASSES))
    main(with_server, {cpython.name_of(test): functools.partial(run, test) for test in adapted_tests(test_locks)})
