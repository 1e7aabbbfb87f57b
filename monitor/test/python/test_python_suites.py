#!/usr/bin/python3
"""Runs CPython's tests of locks, conditions, semaphores, events, barriers and queues, for threads and for processes, on the classes
of dmonitor. Debian ships those tests in libpython3.N-testsuite."""

import functools
import multiprocessing.resource_tracker
import multiprocessing.util
import sys
import threading
import types
import unittest

sys.dont_write_bytecode = True

import cpython
from runner import main
from serving import with_server

import dmonitor

try:
    from test import _test_multiprocessing as processes
    from test import lock_tests, test_queue as queue_tests
except ImportError:
    cpython.skip_all("fork.*", "spawn.*")

# The tests that do not apply to dmonitor, each with its reason.
EXCEPT = {
    "test_at_fork_reinit": "private: how threading repairs locks after a fork; a lock of the parent's is no lock of the child's",
    "test__is_owned": "private",
    "test_release_save_unacquired": "private",
    "Semaphores.test_timeout": "multiprocessing ignores the time-out of a try; threading, as we do, refuses it",
    "Events.test_repr": "wants no name of a module; that of threading wants one",
    "test_queue_feeder_donot_stop_onexc": "there is no such thread: put() itself throws the exception",
}

# CPython's tests create the locks for their conditions with threading.Lock, so substitute dmonitor's classes.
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


class Queue(queue_tests.QueueTest, unittest.TestCase):
    queue = dmonitor


class FailingQueue(queue_tests.FailingQueueTest, unittest.TestCase):
    queue = dmonitor


class Ours(processes.ProcessesMixin):
    """CPython's fixture for multiprocessing, with dmonitor's classes wherever it has an equivalent."""


for name in ("Barrier", "BoundedSemaphore", "Condition", "Event", "Lock", "Queue", "RLock", "Semaphore"):
    setattr(Ours, name, staticmethod(getattr(dmonitor, name)))
Ours.JoinableQueue = Ours.Queue


class Locks(processes._TestLock, Ours, unittest.TestCase):
    pass


class Semaphores(processes._TestSemaphore, Ours, unittest.TestCase):
    pass


class Conditions(processes._TestCondition, Ours, unittest.TestCase):
    def check_invariant(self, cond):
        """Do nothing, because the inherited check reads multiprocessing's private semaphores."""


class Events(processes._TestEvent, Ours, unittest.TestCase):
    pass


class Barriers(processes._TestBarrier, Ours, unittest.TestCase):
    pass


class Queues(processes._TestQueue, Ours, unittest.TestCase):
    pass


def run(method, test, server):
    multiprocessing.set_start_method(method, force=True)
    try:
        cpython.run(test, server)
    finally:
        # Run the clean-up that the interpreter does at a normal exit.
        multiprocessing.util._exit_function()
        multiprocessing.resource_tracker._resource_tracker._stop()


def cases():
    """Yield every test for the start method "fork", and the multiprocessing tests also for "spawn"."""
    for method in "fork", "spawn":
        for suite in unittest.defaultTestLoader.loadTestsFromModule(sys.modules[__name__]):
            for test in suite:
                excepted = {test._testMethodName, test.id().removeprefix("__main__.")} & EXCEPT.keys()
                if not excepted and (method == "fork" or isinstance(test, Ours)):
                    yield f"{method}.{cpython.name_of(test)}", functools.partial(run, method, test)


if __name__ == "__main__":
    main(with_server, cases())
