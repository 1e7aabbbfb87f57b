"""Tests of exceptions and signal handlers that interrupt the Python package at arbitrary points."""
import contextlib
import ctypes
import itertools
import os
import random
import signal
import subprocess
import sys
import threading
import time

sys.dont_write_bytecode = True

from relay import Relay
from runner import BUILD, main, same, until
from serving import options, status, with_server
from test_python import dmonitor, held, thread, waits
from test_python_work_queue import background, queues, raises


class TimeLimit(Exception):
    pass


def time_limit(*_):
    raise TimeLimit


def at(server, name):
    return {"name": name, "server": server.ipc}


def is_free(server, name):
    """Ask the server, so that the objects under test cannot hide a leak."""
    return not dmonitor.Lock(name, server.ipc).locked()


def workloads(server):
    """Yields a name, a function that may be interrupted, and the invariant that must hold afterwards."""
    def block(make):
        def work():
            with make():
                pass
        return work

    def nested():
        with rlock, lock, rlock:
            pass

    def wait():
        with condition:
            condition.wait(0)

    def transfer():
        with bank.transaction():
            bank.variables["a"] = bank.variables.get("a", 0) + 1
            with bank.transaction():
                bank.variables["b"] = bank.variables.get("b", 0) - 1

    def is_balanced():
        with bank:
            return sum(bank.variables.values()) == 0

    def has_one_permit(semaphore):
        results = [semaphore.acquire(False), semaphore.acquire(False)]
        semaphore.release()
        return results == [True, False]

    def cycle(queue):
        """An interrupted put may or may not add its item. An interrupted get loses none."""
        numbers, sent, received = itertools.count(), [], []

        def work():
            nonlocal sent, received
            queue.put(number := next(numbers))
            sent += [number]
            # With append(queue.get()), Python 3.10 could run a signal handler between the two calls and lose the item. With
            # map(), both steps happen in C.
            received += map(queue.get, [False])

        def is_complete():
            received.extend(queue.get_nowait() for _ in range(queue.qsize()))
            complete = received[:len(sent)] == sent and len(set(received)) == len(received) <= len(sent) + 1
            del sent[:], received[:]
            return complete

        return work, is_complete

    def reserve():
        with jobs.reserve(block=False):
            pass
        jobs.put(1)

    def has_no_reservation():
        with contextlib.suppress(dmonitor.Empty):
            jobs.get_many(9, block=False)
        return jobs.join(0) and not jobs.put(1)

    lock, rlock = dmonitor.Lock(**at(server, "lock")), dmonitor.RLock(**at(server, "rlock"))
    condition, bank = dmonitor.Condition(lock), dmonitor.DistributedMonitor("bank", server.ipc)
    plain, bounded = dmonitor.Semaphore(**at(server, "plain")), dmonitor.BoundedSemaphore(**at(server, "bounded"))
    shared, event = dmonitor.ReadWriteLock(**at(server, "rw")), dmonitor.Event(**at(server, "event"))
    barrier, jobs = dmonitor.Barrier(1, **at(server, "barrier")), dmonitor.WorkQueue(**at(server, "jobs"), retry_delay=0)
    jobs.put(1)
    yield "lock", block(lambda: lock), lambda: "unlocked" in repr(lock)
    yield "rlock", nested, lambda: is_free(server, "lock")
    yield "lock", wait, lambda: "unlocked" in repr(lock)
    yield "bank", transfer, is_balanced
    yield "plain", block(lambda: plain), lambda: has_one_permit(plain)
    yield "bounded", block(lambda: bounded), lambda: has_one_permit(bounded)
    yield "rwlock:rw", lambda: (block(shared.read)(), block(shared.write)()), lambda: is_free(server, "rwlock:rw/1")
    yield "event", lambda: (event.set(), event.wait(), event.is_set(), event.clear()), lambda: not event.set() and event.is_set()
    yield "barrier", barrier.wait, lambda: not barrier.broken
    yield "queue", *cycle(dmonitor.Queue(**at(server, "queue")))
    yield "work", *cycle(dmonitor.WorkQueue(**at(server, "work")))
    yield "jobs", reserve, has_no_reservation


def at_point(number, work, handler):
    """Run `work`, and call `handler` at the `number`th place (from 0) where CPython could run a signal handler. Returns False if
    `work` ends before that."""
    def profile(frame, event, _):
        nonlocal number
        # Skip the "call" events of resumed generators. An exception that the profiler raises there bypasses the generator's
        # `try`, which cannot happen with a real signal.
        if event == "c_return" or (event == "call" and frame.f_code.co_name not in ("_exits", "<genexpr>", "remove")):
            number -= 1
            if number == -1:
                handler()

    try:
        sys.setprofile(profile)
        work()
        sys.setprofile(None)
    except TimeLimit:
        pass
    return number < 0


def test_an_exception_at_every_point(server):
    for name, work, invariant in workloads(server):
        work()
        number = 0
        for number in itertools.takewhile(lambda number: at_point(number, work, time_limit), itertools.count()):
            assert is_free(server, name) and invariant(), (name, number)
        assert number > 20


def test_twelve_thousand_signals_at_random_times(server):
    signal.signal(signal.SIGALRM, time_limit)
    for name, work, invariant in workloads(server):
        work()
        began = time.monotonic()
        work()
        duration = min(time.monotonic() - began, 0.0005)
        for number in range(1000):
            with contextlib.suppress(TimeLimit):
                signal.setitimer(signal.ITIMER_REAL, 1e-6 + random.uniform(0, 2 * duration))
                while True:
                    work()
            assert is_free(server, name) and invariant(), (name, number)
    assert background(is_free, server, "lock").result(15) and status(server)["sessions"] < 30


def test_a_signal_that_is_pending_at_the_end_of_a_block(server):
    signal.signal(signal.SIGUSR1, time_limit)
    for kind in dmonitor.Lock, dmonitor.RLock, dmonitor.Semaphore, dmonitor.BoundedSemaphore:
        sending = map(ctypes.CDLL(None)["raise"], [int(signal.SIGUSR1)])
        with raises(TimeLimit), kind(**at(server, "m")):
            (_,) = sending
        same(status(server)["monitors"], 0, kind)


def test_a_handler_may_use_the_object_at_every_point(server):
    def recurse():
        with rlock:
            assert not is_free(server, "rlock")

    def hold():
        with permits:
            pass

    def write():
        with shared.write(15):
            pass

    def drain():
        return sorted(queue.get_nowait() for _ in range(queue.qsize()))

    event, queue = dmonitor.Event(**at(server, "event")), dmonitor.Queue(**at(server, "queue"))
    plain, rlock = dmonitor.Semaphore(0, **at(server, "plain")), dmonitor.RLock(**at(server, "rlock"))
    permits, shared = dmonitor.BoundedSemaphore(2, **at(server, "permits")), dmonitor.ReadWriteLock(**at(server, "rw"))
    for work, handler, invariant in (
        (lambda: event.wait(0.001), dmonitor.Event(**at(server, "event")).set, lambda: event.is_set() and not event.clear()),
        (lambda: (queue.put(1), queue.put(queue.get())), lambda: queue.put(2), lambda: drain() == [1, 2]),
        (lambda: (plain.release(), plain.acquire()), plain.release, lambda: plain.acquire(False) and not plain.acquire(False)),
        (recurse, recurse, lambda: is_free(server, "rlock")),
        (write, write, lambda: is_free(server, "rwlock:rw")),
        (dmonitor.Barrier(1, lambda: queue.put(1), server=server.ipc).wait, event.set, lambda: drain()[-1:] == [1]),
        (hold, hold, lambda: is_free(server, "permits/0") and is_free(server, "permits/1")),
    ):
        number = 0
        for number in itertools.takewhile(lambda number: at_point(number, work, handler), itertools.count()):
            assert invariant(), (handler, number)
        assert number > 20, handler


def test_frequent_signals_do_not_starve_calls_on_a_slow_network(server):
    event = dmonitor.Event("m", Relay(server.tcp, 20).endpoint)
    signal.signal(signal.SIGALRM, lambda *_: None)
    signal.setitimer(signal.ITIMER_REAL, 0.002, 0.002)
    event.set()
    same([event.is_set(), event.wait(), event.clear(), event.wait(0.1)], [True, True, None, False])


def signal_when(condition, handler):
    signal.signal(signal.SIGUSR1, lambda *_: handler())
    background(lambda: (condition(), signal.pthread_kill(threading.main_thread().ident, signal.SIGUSR1)))


def test_a_handler_ends_the_wait_that_it_interrupts(server):
    def locked(method):
        with method.__self__:
            return method()

    def broken():
        with raises(dmonitor.BrokenBarrierError):
            barrier.wait()
        return True

    m = at(server, "m")
    event, queue, permits = dmonitor.Event(**m), dmonitor.Queue(**m), dmonitor.Semaphore(0, **m)
    barrier, condition = dmonitor.Barrier(2, **m), dmonitor.Condition(dmonitor.Lock(**m))
    for wait, handler in (
        (event.wait, event.set), (event.wait, lambda: background(event.set).result()), (queue.get, lambda: queue.put(True)),
        (permits.acquire, permits.release), (broken, barrier.abort),
        (lambda: barrier.wait() == 0, lambda: background(barrier.wait).result()),
        (lambda: locked(condition.wait), lambda: locked(condition.notify)),
    ):
        signal_when(lambda: waits(server, "m"), handler)
        same((wait(), held(server)), (True, False))
        event.discard()


def waiters(server, queued_only=False):
    """For each kind of blocking call, yield: a function that makes the call, a function that counts the blocked clients, a list
    of functions that together unblock two of them, and a non-blocking call for a signal handler to make. `queued_only` omits
    calls that hold a lock while they wait, and puts, which the server completes even while the caller is in a handler."""
    def line(name):
        return lambda: status(server, name)["line_length"]

    def sleepers(name):
        return lambda: status(server, name)["waiters_length"]

    def once(acquire, release):
        return lambda served: (acquire(), served(), release())

    def wait(served):
        with condition:
            condition.wait(), served()

    def notify():
        with condition:
            condition.notify()

    def in_queue(field):
        return lambda: sum(queue[field] for queue in queues(server))

    holder = thread()
    for lock in dmonitor.Lock(**at(server, "lock")), dmonitor.RLock(**at(server, "rlock")):
        holder(lock.acquire)
        yield once(lock.acquire, lock.release), line(lock.name), [lambda: holder(lock.release)], lock.locked
    shared = dmonitor.ReadWriteLock(**at(server, "rw"))
    write, unlock = once(shared.acquire_write, shared.release), [lambda: holder(shared.release)]
    holder(shared.acquire_write)
    yield write, line("rwlock:rw"), unlock, lock.locked
    plain, bounded = dmonitor.Semaphore(0, **at(server, "s")), dmonitor.BoundedSemaphore(**at(server, "b"))
    yield once(plain.acquire, plain.release), sleepers("s"), [plain.release], dmonitor.Event(**at(server, "other")).set
    queue, jobs = dmonitor.Queue(**at(server, "q")), dmonitor.WorkQueue(1, **at(server, "jobs"))
    yield once(queue.get, bool), sleepers("q"), [lambda: queue.put(1)] * 2, queue.qsize
    yield once(jobs.get, bool), in_queue("consumers"), [lambda: jobs.put(1)] * 2, jobs.qsize
    if queued_only:
        return
    holder(shared.acquire_read)
    yield write, lambda: line("rwlock:rw")() + line("rwlock:rw/1")(), unlock, lock.locked
    condition = dmonitor.Condition(**at(server, "c"))
    yield wait, sleepers("c"), [notify] * 2, condition.locked
    holder(bounded.acquire)
    yield (once(bounded.acquire, bounded.release), lambda: held(server, "b/-1") + line("b/-1")(),
           [lambda: holder(bounded.release)], lock.locked)
    jobs.put(1)
    yield once(lambda: jobs.put(1), bool), in_queue("producers"), [jobs.get] * 2, jobs.qsize


def test_a_waiter_keeps_its_place_through_signals(server):
    def has_handled(number):
        # If a signal arrives just before a call blocks, Python runs its handler only after SLICE_MS or the next signal.
        signal.pthread_kill(threading.main_thread().ident, signal.SIGUSR2)
        return len(handled) == number

    def drive():
        until(lambda: count() == 1, "the main thread waits")
        second = background(wait, lambda: order.append("second"))
        until(lambda: count() == 2, "the second thread waits")
        for number in range(1, 4):
            signal.pthread_kill(threading.main_thread().ident, signal.SIGUSR1)
            until(lambda: has_handled(number), "the handler has run")
        for number, wake in enumerate(wakes):
            until(lambda: len(order) == number, "the earlier waiter has finished")
            wake()
        second.result(30)

    # A call can lose its queue position if a signal handler runs for longer than this, so allow for a slow machine.
    dmonitor._session.SLICE_MS = 20000
    signal.signal(signal.SIGUSR2, lambda *_: None)
    for wait, count, wakes, query in waiters(server):
        order, handled = [], []
        signal.signal(signal.SIGUSR1, lambda *_: handled.append(query()))
        driver = background(drive)
        wait(lambda: order.append("main"))
        driver.result(30)
        same(order, ["main", "second"], count)
    same(status(server)["received"].get("CANCEL", 0), 0)


def test_the_main_thread_sends_one_request_and_notices_other_threads_signals(server):
    def interrupt():
        until(lambda: len(slices) > 5, "the call was suspended repeatedly")
        signal.pthread_kill(threading.get_ident(), signal.SIGUSR1)

    def profile(frame, event, _):
        if event == "call" and frame.f_code.co_name in ("_request", "milliseconds"):
            slices.append(1)

    dmonitor._session.SLICE_MS = 10
    signal.signal(signal.SIGUSR1, time_limit)
    lock, jobs = dmonitor.Lock(**at(server, "m")), dmonitor.WorkQueue(1, **at(server, "jobs"))
    thread()(lock.acquire), jobs.put(1)
    for action, call in ("ENTER", lock.acquire), ("PUT", lambda: jobs.put(2)):
        slices = []
        background(interrupt)
        sys.setprofile(profile)
        raises(TimeLimit, call)
        sys.setprofile(None)
        same(status(server)["received"][action], 2)
    same([status(server, "m")["line_length"], jobs.get(), jobs.qsize()], [0, 1, 0])


def test_a_long_handler_passes_the_turn_on(server):
    """A signal handler interrupts the main thread's wait, and itself waits for a second thread that is queued behind. This would
    deadlock unless the library lets the second thread go first."""
    def handler():
        second = background(wait, bool)
        until(lambda: count() == 2, "the second thread waits")
        wakes[0]()
        second.result(30)
        for wake in wakes[1:]:
            wake()

    dmonitor._session.SLICE_MS = 50
    for wait, count, wakes, _ in waiters(server, queued_only=True):
        signal_when(lambda: until(lambda: count() == 1, "the main thread waits"), handler)
        wait(bool)


def test_a_handler_may_wait_for_the_lock_that_its_thread_waits_for(server):
    def handler():
        background(lambda: (until(lambda: status(server)["received"]["ENTER"] == 4, "the handler waits"), holder(second.release)))
        first.release()  # this uses the session in which the main thread's ENTER is still pending
        with second:
            pass

    dmonitor._session.SLICE_MS = 600000
    holder, first, second = thread(), dmonitor.RLock(**at(server, "first")), dmonitor.RLock(**at(server, "m"))
    holder(second.acquire), first.acquire()
    signal_when(lambda: until(lambda: status(server, "m")["line_length"], "the main thread waits"), handler)
    with second:
        assert is_free(server, "first")


def test_an_interrupted_waiter_passes_its_wakeup_on(server):
    class Interrupted(dmonitor.Queue):
        _get = time_limit

    queue = dmonitor.Queue(**at(server, "m"))
    first = background(Interrupted(**at(server, "m")).get)
    waits(server, "m")
    second = background(queue.get)
    waits(server, "m", 2)
    queue.put("item")
    same((type(first.exception()), second.result(15)), (TimeLimit, "item"))


def test_a_lost_session_does_not_hide_the_exception_that_ends_a_wait(server):
    def handler():
        subprocess.run([BUILD + "/dmonitor", "--server", server.ipc, "evict", owner], check=True, stdout=subprocess.DEVNULL)
        raise TimeLimit

    with raises(TimeLimit), (condition := dmonitor.Condition(**at(server, "m"))):
        owner = status(server, "m")["owner"]["id"]
        signal_when(lambda: waits(server, "m"), handler)
        condition.wait()


def test_an_interrupted_party_breaks_the_barrier(server):
    barrier = dmonitor.Barrier(3, **at(server, "m"))
    other = background(barrier.wait)
    signal_when(lambda: waits(server, "m", 2), time_limit)
    raises(TimeLimit, barrier.wait)
    raises(dmonitor.BrokenBarrierError, other.result)


def test_an_interrupted_acquisition_leaves_abandoned_for_the_next(server):
    lock = dmonitor.Lock(**at(server, "m"))
    if (child := os.fork()) == 0:
        os._exit(lock.acquire())
    same(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]), 1, "the child acquired the lock")
    until(lambda: not lock.locked(), "the server notices the crash")
    dmonitor._visit.Visit.watch = time_limit
    raises(TimeLimit, dmonitor.Lock(**at(server, "m"), on_lost=print).acquire)
    with lock:
        assert lock.abandoned


def test_an_exception_from_another_thread_while_the_watcher_starts(server):
    """Before Python 3.12, a thread that has not run yet receives the exceptions that are meant for its creator."""
    def profile(frame, event, function):
        if event == "c_return" and function.__name__ in ("start_new_thread", "start_joinable_thread"):
            ctypes.pythonapi.PyThreadState_SetAsyncExc(ctypes.c_ulong(threading.get_ident()), ctypes.py_object(TimeLimit))

    os.sched_setaffinity(0, [min(os.sched_getaffinity(0))])  # so that the new thread usually runs later
    lock = dmonitor.Lock(**at(server, "m"), on_lost=print)
    for _ in range(100):
        with raises(TimeLimit):
            sys.setprofile(profile)
            lock.acquire()
        sys.setprofile(None)
        assert is_free(server, "m")


@options("--max-variable-bytes", "1000")
def test_an_interrupted_get_keeps_an_item_whose_space_was_taken(server):
    class Serializer:
        dumps, calls = bytes, itertools.count()

        def loads(self, data):
            if next(self.calls) == 0:
                queue.put(b"b" * 600)
                raise TimeLimit
            return data[:1]

    queue = dmonitor.Queue(**at(server, "m"), serializer=Serializer())
    queue.put(b"a" * 600)
    raises(TimeLimit, queue.get)
    same([queue.qsize(), queue.get(), queue.get()], [2, b"a", b"b"])


if __name__ == "__main__":
    main(with_server)
