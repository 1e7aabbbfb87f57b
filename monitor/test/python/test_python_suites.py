#!/usr/bin/python3
"""test_python_suites.py SERVER: the tests that CPython has for the locks, conditions, semaphores, events, barriers and
queues of threads and of processes, with those of the package dmonitor in their place. Where Debian has split them off,
they are in libpython3.N-testsuite."""

import multiprocessing
import os
import signal
import sys
import threading
import types
import unittest

sys.dont_write_bytecode = True

from serving import Server

try:
    from test import _test_multiprocessing as processes
    from test import lock_tests, test_queue
except ImportError:
    print(f"skipped: the tests that CPython has of its own (package libpython3.{sys.version_info.minor}-testsuite)")
    print("0 passed, 0 failed, 1 skipped")
    sys.exit(0)

# Processes that are spawned import this file again, and have the path from their parent.
if __name__ == "__main__":
    server = Server(sys.argv[1])
    os.environ["DMONITOR_SERVER"] = server.ipc
    sys.path.insert(0, os.path.join(os.path.dirname(sys.argv[1]), "python"))
import dmonitor

# What these tests want that cannot hold, or is not meant to.
EXCEPT = {
    "test_at_fork_reinit": "private: how threading repairs locks after a fork; a lock of the parent's is no lock of the child's",
    "test__is_owned": "private",
    "test_release_save_unacquired": "private",
    "Semaphores.test_timeout": "multiprocessing ignores the time-out of a try; threading, as we do, refuses it",
    "Events.test_repr": "wants no name of a module; that of threading wants one",
    "test_queue_feeder_donot_stop_onexc": "there is no such thread: put() itself throws the exception",
}

# The conditions under test are given locks by the name of threading.Lock.
lock_tests.threading = types.ModuleType("threading")
lock_tests.threading.__dict__.update(threading.__dict__, Lock=dmonitor.Lock, RLock=dmonitor.RLock)


class Lock(lock_tests.LockTests):
    locktype = dmonitor.Lock


class RLock(lock_tests.RLockTests):
    locktype = dmonitor.RLock


class Condition(lock_tests.ConditionTests):
    condtype = dmonitor.Condition


class Event(lock_tests.EventTests):
    eventtype = dmonitor.Event


class Semaphore(lock_tests.SemaphoreTests):
    semtype = dmonitor.Semaphore


class BoundedSemaphore(lock_tests.BoundedSemaphoreTests):
    semtype = dmonitor.BoundedSemaphore


class Barrier(lock_tests.BarrierTests):
    barriertype = dmonitor.Barrier


class Queue(test_queue.QueueTest, unittest.TestCase):
    queue = dmonitor


class FailingQueue(test_queue.FailingQueueTest, unittest.TestCase):
    queue = dmonitor


class Ours(processes.ProcessesMixin):
    """Processes, and what they share: ours, wherever we have it."""


for name in ("Barrier", "BoundedSemaphore", "Condition", "Event", "Lock", "Queue", "RLock", "Semaphore"):
    setattr(Ours, name, staticmethod(getattr(dmonitor, name)))
Ours.JoinableQueue = Ours.Queue


class Locks(processes._TestLock, Ours, unittest.TestCase):
    pass


class Semaphores(processes._TestSemaphore, Ours, unittest.TestCase):
    pass


class Conditions(processes._TestCondition, Ours, unittest.TestCase):
    def check_invariant(self, cond):
        """Looks into multiprocessing's own semaphores."""


class Events(processes._TestEvent, Ours, unittest.TestCase):
    pass


class Barriers(processes._TestBarrier, Ours, unittest.TestCase):
    pass


class Queues(processes._TestQueue, Ours, unittest.TestCase):
    pass


def wanted(suite, word):
    for test in suite:
        if isinstance(test, unittest.TestSuite):
            yield from wanted(test, word)
        elif word in test.id() and not {test._testMethodName, test.id().removeprefix("__main__.")} & EXCEPT.keys():
            yield test


def run(method, word):
    """Run the tests whose names have ${word}, processes being started by ${method}."""
    print(f"{method}:", flush=True)
    multiprocessing.set_start_method(method, force=True)
    tests = unittest.defaultTestLoader.loadTestsFromModule(sys.modules[__name__])
    if method == "spawn":
        tests = [test for test in wanted(tests, word) if isinstance(test, Ours)]
    return unittest.TextTestRunner(stream=sys.stdout).run(unittest.TestSuite(wanted(tests, word)))


if __name__ == "__main__":
    signal.signal(signal.SIGINT, signal.default_int_handler)  # who started us may have it ignored
    results = [run(method, "".join(sys.argv[2:])) for method in ("fork", "spawn")]
    server.end()
    bad = sum(len(result.failures) + len(result.errors) for result in results)
    over = sum(len(result.skipped) for result in results)
    good = sum(result.testsRun for result in results) - bad - over
    print(f"{good} passed, {bad} failed" + (f", {over} skipped" if over else ""))
    sys.exit(bad > 0)
