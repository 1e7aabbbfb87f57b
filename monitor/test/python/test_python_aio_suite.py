"""CPython's tests of the locks in asyncio, with the classes of dmonitor.aio in their place.

    /usr/bin/python3 test_python_aio_suite.py SERVER_PROGRAM

The tests are adapted in two ways. Statements that read private attributes are removed. sleep(0), which lets other tasks react,
also waits for their round trips; so does awaiting a cancelled task."""
import ast
import asyncio
import inspect
import os
import re
import sys
import types
import unittest

sys.dont_write_bytecode = True

from clients import Polling
from serving import Server
from test_python import dmonitor
from dmonitor import aio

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
    """Whether every job waits on the server for another client."""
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
    for case in "LockTests", "EventTests", "ConditionTests", "SemaphoreTests":
        for test in unittest.defaultTestLoader.loadTestsFromTestCase(names[case]):
            if test._testMethodName not in EXCEPT:
                yield test


if __name__ == "__main__":
    try:
        from test.test_asyncio import test_locks
    except ImportError:
        print(f"skipped: CPython's tests (package libpython3.{sys.version_info.minor}-testsuite)\n0 passed, 0 failed, 1 skipped")
        sys.exit(0)
    dmonitor._aio_channel.Job = CountedJob
    server = Server(sys.argv[1])
    os.environ["DMONITOR_SERVER"] = server.ipc
    try:
        with Polling(server.ipc, "observer") as observer:
            result = unittest.TextTestRunner(stream=sys.stdout).run(unittest.TestSuite(adapted_tests(test_locks)))
    finally:
        server.end()
    bad = len(result.failures) + len(result.errors)
    print(f"{result.testsRun - bad} passed, {bad} failed")
    sys.exit(bad > 0)
