"""Tests of the Python classes under load, with several objects of one name, and beyond the standard library's features."""
import contextlib
import ctypes
import errno
import os
import pathlib
import pickle
import queue
import signal
import subprocess
import sys
import threading
import time
import uuid

sys.dont_write_bytecode = True

from runner import main, same, until
from serving import ends_the_server, options, status, with_server
from test_python import PACKAGE, dmonitor, evict, held, killed, start, waits
from test_python_work_queue import background, library, raises, restarted
from dmonitor import Barrier, BoundedSemaphore, Condition, DistributedMonitor, Event, Lock, Queue, ReadWriteLock, RLock, Semaphore

CLASSES = Lock, RLock, ReadWriteLock, Condition, Event, Semaphore, BoundedSemaphore, Queue, dmonitor.WorkQueue
FOREVER = "\nprint(flush=True)\nimport signal\nsignal.pause()"


def use(server):
    os.environ["DMONITOR_SERVER"] = server.ipc


def command(*words):
    return subprocess.run([os.path.join(PACKAGE, "..", "dmonitor"), *words], capture_output=True).returncode


def queued(server, name, count=1):
    until(lambda: status(server, name)["line_length"] == count, f"{count} are queued for {name}")


def test_a_transaction_undoes_only_its_own_block(server):
    monitor = DistributedMonitor("m", server.ipc)
    with raises(KeyError), monitor:
        monitor.variables["plain"] = 1
        with monitor.transaction():
            monitor.variables["kept"] = 2
            with raises(KeyError), monitor.transaction():
                monitor.variables.update(kept=3, undone=4)
                raise KeyError
        raise KeyError
    with raises(KeyError), monitor.transaction():
        monitor.variables["written"] = 5
        monitor.wait("c", 0)
        monitor.variables.clear()
        raise KeyError
    with monitor.transaction() as same_monitor:
        same(dict(same_monitor.variables), {"plain": 1, "kept": 2, "written": 5})
    assert not held(server)


def test_discard_empties_a_long_queue_and_wakes_its_waiters(server):
    use(server)
    jobs = Queue(6000, name="m")
    for number in range(6000):
        jobs.put(number)
    joining = background(jobs.join)
    waits(server, "m")
    putting = background(jobs.put, "new")
    waits(server, "m", 2)
    Queue(name="m").discard()
    same((joining.result(15), putting.result(15), jobs.unfinished_tasks, jobs.get(), jobs.qsize()), (None, None, 1, "new", 0))


def test_discard_wakes_semaphores_and_barriers(server):
    use(server)
    permits, barrier = Semaphore(name="s"), Barrier(2, name="b")
    permits.acquire()
    acquiring, waiting = background(permits.acquire), background(barrier.wait)
    waits(server, "s"), waits(server, "b")
    permits.discard(), barrier.discard()
    same((acquiring.result(15), type(waiting.exception(15)), barrier.broken), (True, dmonitor.BrokenBarrierError, False))


def test_a_busy_monitor_does_not_change_the_result_of_a_try(server):
    use(server)
    jobs, event, monitor = Queue(1, name="m"), Event("m"), DistributedMonitor("m")
    with monitor:
        raises(queue.Empty, background(jobs.get_nowait).result)
        same([background(event.wait, 0.01).result(), background(Semaphore(0, name="m").acquire, False).result()], [False, False])
    event.set()
    with monitor:
        assert background(event.wait, 0.05).result(15)
    for call, expected in (
        (lambda: jobs.put_nowait(7), None), (jobs.get_nowait, 7),
        (lambda: Semaphore(name="m").acquire(False), True), (lambda: BoundedSemaphore(name="m").acquire(False), True),
    ):
        with monitor:
            before = status(server)["sent"]["timeout"]
            result = background(call)
            until(lambda: result.done() or status(server)["sent"]["timeout"] > before, "the first attempt times out")
        same(result.result(), expected)


@options("--max-variable-bytes", "1000")
def test_an_item_that_can_never_fit_fails_at_once(server):
    for maxsize in 1, 0:
        jobs = Queue(maxsize, server=server.ipc, serializer=None)
        jobs.put(b"first")
        for size in 983, 994, 2000:
            raises(dmonitor.NoRoom, jobs.put, bytes(size), timeout=5)
        raises(queue.Full, jobs.put_nowait, bytes(982))
        same(jobs.get(), b"first")
        jobs.task_done()
        jobs.put(bytes(982))


@options("--max-variable-bytes", "1000")
def test_one_large_item_makes_room_for_several_small_ones(server):
    jobs = Queue(name="m", server=server.ipc, serializer=None)
    jobs.put(bytes(950))
    puts = [background(jobs.put, bytes(100)) for _ in range(3)]
    waits(server, "m", 3)
    jobs.get()
    same(([put.result(15) for put in puts], jobs.qsize()), ([None] * 3, 3))


def test_shutdown(server):
    jobs = Queue[int](2, name="m", server=server.ipc)
    jobs.put(1), jobs.put(2)
    putting = background(jobs.put, 3)
    waits(server, "m")
    jobs.shutdown()
    raises(getattr(queue, "ShutDown", dmonitor.ShutDown), putting.result)
    same(jobs.get(), 1)
    jobs.shutdown(immediate=True)
    raises(dmonitor.ShutDown, jobs.get)
    same((jobs.unfinished_tasks, jobs.is_shutdown), (1, True))
    jobs.discard()
    raises(queue.Empty, jobs.get_nowait)


def test_only_the_first_semaphore_waiter_sends_messages(server):
    def work(number):
        with permits:
            order.append(number)

    permits, order, waiters = BoundedSemaphore(name="m", server=server.ipc), [], []
    holder = start(server, "BoundedSemaphore(name='m').acquire()" + FOREVER)
    until(lambda: held(server, "m/0"), "the permit is taken")
    for number in range(30):
        waiters.append(background(work, number))
        until(lambda: held(server, "m/-1"), "there is a first waiter")
        queued(server, "m/-1", number)
    began, before = time.monotonic(), status(server)["received"].get("WAIT", 0)
    until(lambda: status(server)["received"].get("WAIT", 0) >= before + 3, "three looks")
    assert time.monotonic() - began > 0.45
    with killed(holder):
        [waiter.result() for waiter in waiters]
    same((order, status(server)["monitors"]), (list(range(30)), 0))


def test_a_try_gets_the_permit_of_a_crashed_holder(server):
    with killed(start(server, "BoundedSemaphore(name='m').acquire()" + FOREVER)):
        until(lambda: not held(server, "m/0"), "the server notices the crash")
        assert BoundedSemaphore(name="m", server=server.ipc).acquire(False)


def test_a_barrier_does_not_count_a_dead_party(server):
    barrier = Barrier(2, name="m", server=server.ipc)
    party = start(server, "print(flush=True)\nBarrier(2, name='m').wait()")
    until(lambda: barrier.n_waiting == 1, "the party has arrived")
    with killed(party):
        until(lambda: barrier.broken, "the barrier reports the crash")
        same(barrier.n_waiting, 0)
        raises(dmonitor.BrokenBarrierError, barrier.wait)


def test_a_crash_in_the_action_breaks_the_barrier(server):
    waiting = background(Barrier(2, name="m", server=server.ipc).wait)
    waits(server, "m")
    start(server, "import os\nBarrier(2, lambda: os._exit(0), name='m').wait()").wait()
    raises(dmonitor.BrokenBarrierError, waiting.result, 15)


def test_child_processes_release_nothing_of_their_parent_and_leave_nothing(server):
    code = """
import multiprocessing, os
with Semaphore(name="s"), BoundedSemaphore(name="b"), Lock("l"):
    assert (child := os.fork()) == 0 or os.wait()[1] == 0
def read():
    with ReadWriteLock("r").read():
        pass
child and multiprocessing.get_context("fork").Process(target=read).start()
"""
    same((start(server, code, stderr=subprocess.DEVNULL).wait(), status(server)["monitors"]), (0, 0))


def test_an_action_may_use_other_objects_and_its_barrier(server):
    use(server)
    log = Queue()
    barrier = Barrier(2, lambda: log.put((barrier.broken, barrier.n_waiting)))
    other = background(barrier.wait)
    same((barrier.wait() + other.result(), log.get(), log.qsize()), (1, (False, 1), 0))


def test_deadlocks_of_locks_are_reported(server):
    use(server)
    first, second = Lock("a"), RLock("b")
    with first:
        background(lambda: second.acquire() and first.acquire())
        queued(server, "a")
        same(command("deadlocks"), 0)
        found = background(lambda: (queued(server, "b"), command("deadlocks"), evict(server, "b"))[1])
        second.acquire()
    same(found.result(), 1)


def test_two_objects_of_one_name_are_one_object(server):
    use(server)
    for kind in Lock, RLock, Condition, Semaphore, BoundedSemaphore:
        kind(name="m").acquire()
        kind(name="m").release()
        same(status(server)["monitors"], 0, kind)
    with RLock("m"), RLock("m"), Condition(name="m"):
        same((Condition(name="m").wait(0), Condition(name="m").locked()), (False, True))
    with Lock("m"):
        same(Lock("m").acquire(False), False)
        raises(dmonitor.NotInside, background(Lock("m").release).result)
    Lock("m").acquire()
    background(Lock("m").release).result()
    assert not held(server)


def test_edge_cases_match_threading(server):
    def outcome(case, module):
        try:
            return case(module)
        except Exception as error:
            return next(kind for kind in (RuntimeError, ValueError, OverflowError, TypeError) if isinstance(error, kind))

    def acquired(lock):
        lock.acquire()
        return lock

    def stacked(lock):
        with contextlib.ExitStack() as stack:
            stack.enter_context(lock)
        leave = lock.__exit__
        return [(lock.__enter__(), leave(None, None, None), lock.locked()) for _ in range(2)]

    use(server)
    for number, case in enumerate((
        lambda module: module.Condition().notify(0),
        lambda module: module.Condition().wait_for(bool, 0),
        lambda module: acquired(module.Condition()).notify(10**12),
        lambda module: acquired(module.Condition()).wait(-3),
        lambda module: acquired(module.RLock()).acquire(False, 1),
        lambda module: module.Lock().acquire(timeout=float("nan")),
        lambda module: module.Semaphore(0).acquire(timeout=-0.5),
        lambda module: module.BoundedSemaphore(0).acquire(timeout=0.01),
        lambda module: acquired(module.BoundedSemaphore(2)).release(2),
        lambda module: module.Semaphore().release(0),
        lambda module: module.Semaphore().release(100_000),
        lambda module: module.Event().wait(-1),
        lambda module: stacked(module.Lock()),
    )):
        same(outcome(case, dmonitor), outcome(case, threading), number)


def test_queries_enter_no_monitor(server):
    use(server)
    with killed(start(server, "Lock('m').acquire()" + FOREVER)):
        until(lambda: not Lock("m").locked(), "the lock is free")
    barrier = Barrier(2, name="m")
    assert not any([Event("m").is_set(), Event("m").wait(0), Queue(1, name="m").full(), barrier.broken, barrier.n_waiting])
    same(status(server)["grants"], 1)
    with (lock := Lock("m")):
        assert lock.abandoned


@ends_the_server
def test_callers_that_hold_nothing_survive_a_restart(server):
    use(server)
    event, jobs, full, permits = Event("e"), Queue(name="q"), Queue(1, name="f"), Semaphore(0, name="s")
    bounded, lock, shared = BoundedSemaphore(name="b"), Lock("l"), ReadWriteLock("r")
    full.put(1), BoundedSemaphore(name="b").acquire(), lock.acquire(), shared.acquire_write()
    calls = event.wait, jobs.get, lambda: not full.put(2), permits.acquire, bounded.acquire, lock.acquire, shared.acquire_read
    results, joining = [background(call) for call in calls], background(full.join)
    for name in "eqsb":
        waits(server, name)
    waits(server, "f", 2), queued(server, "l"), queued(server, "rwlock:r")
    with restarted(server):
        event.set(), jobs.put(True), permits.release()
        same(([result.result(30) for result in results], full.get()), ([True] * 7, 2))
        raises(dmonitor.SessionLost, joining.result)
        raises(dmonitor.SessionLost, shared.release)


def test_the_environment_is_read_at_first_use(server):
    os.environ["DMONITOR_SERVER"] = "invalid"
    lock, permits, jobs = Lock("m"), BoundedSemaphore(), dmonitor.WorkQueue[int]()
    repr([lock, permits, jobs])
    use(server)
    with lock, permits:
        jobs.put(1)
        os.environ["DMONITOR_SERVER"] = "invalid"
    same((held(server), pickle.loads(pickle.dumps(jobs)).get()), (False, 1))


def test_a_lock_has_a_timeout_and_a_token(server):
    use(server)
    lock = Lock("m", timeout=0.01)
    raises(dmonitor.NotInside, lambda: lock.token)
    with lock:
        token = lock.token
        with raises(TimeoutError), lock:
            raise AssertionError("entered twice")
        same((lock.acquire(), lock.abandoned, held(server)), (False, False, True))
    with lock:
        assert lock.token > token > 0
    raises(ValueError, Lock, timeout=-2)
    raises(TypeError, Lock, "m", 5)
    raises(TypeError, Lock, on_lost=lambda lock: None)


@options("--lease-ms", "1500", "--journal", "FOLDER/journal")
def test_on_lost_reports_evictions_and_expired_leases_only(server):
    losses = queue.Queue()
    lock = Lock("m", server.ipc, on_lost=lambda: losses.put(True))
    with lock:
        Condition(lock).wait(0.1)
    for lose in lambda: evict(server, "m"), lambda: os.kill(server.pid, signal.SIGSTOP):
        until(lambda: len(sys._current_frames()) == 1, "the watcher exits")
        assert losses.empty()
        with raises(dmonitor.SessionLost), lock:
            try:
                lose()
                assert losses.get(timeout=15)
            finally:
                os.kill(server.pid, signal.SIGCONT)


@options("--lease-ms", "1500")
def test_on_lost_applies_to_a_recursive_acquisition(server):
    lost = threading.Event()
    with raises(dmonitor.SessionLost), RLock("m", server.ipc), RLock("m", server.ipc, on_lost=lost.set):
        evict(server, "m")
        reported = lost.wait(15)
    assert reported


def test_a_read_write_lock_is_the_one_of_c(server):
    use(server)
    lock, session, theirs = ReadWriteLock("my prices", timeout=0.01), ctypes.c_void_p(), ctypes.c_void_p()
    library.dmonitor_connect(server.ipc.encode(), None, session)
    library.dmonitor_rwlock_open(session, b"my prices", theirs)
    with lock.read(30), lock.read():
        raises(dmonitor.AlreadyInside, lock.acquire_write)
        raises(dmonitor.NotInside, background(lock.release).result)
        same((library.dmonitor_rwlock_write_for(theirs, 0), library.dmonitor_rwlock_read_for(theirs, 0)), (errno.EBUSY, 0))
    raises(dmonitor.Timeout, lock.write().__enter__)
    library.dmonitor_rwlock_close(theirs)
    with killed(start(server, "ReadWriteLock('my prices').acquire_write()" + FOREVER)), lock.write(30), lock.read():
        same((lock.abandoned, background(lock.acquire_read, False).result()), (True, False))
    for row in range(20):
        with ReadWriteLock(f"row{row}").read():
            assert status(server)["monitors"] < 5


def test_a_lost_read_write_lock_is_not_acquired_again(server):
    lock = ReadWriteLock("m", server.ipc)
    for acquire, monitor in (lock.acquire_write, "rwlock:m"), (lock.acquire_read, "rwlock:m/1"):
        assert acquire() and acquire()
        evict(server, monitor)
        same(library.dmonitor_check(lock._monitor.visit()._usable()), errno.ESTALE)  # detect the loss now
        raises(dmonitor.SessionLost, acquire)
        raises(dmonitor.SessionLost, acquire)
        lock.release()
        raises(dmonitor.SessionLost, lock.release)
        assert acquire(timeout=15)
        lock.release()


def test_no_block_is_nested_in_a_lost_one(server):
    for block in RLock("m", server.ipc), DistributedMonitor("m", server.ipc).transaction():
        with raises(dmonitor.SessionLost), block:
            evict(server, "m")
            raises(dmonitor.SessionLost, block._monitor.visit().check)
            raises(dmonitor.SessionLost, block.__enter__)
        with block:
            assert held(server)


def test_a_raw_variable_takes_no_number(server):
    with DistributedMonitor("m", server.ipc) as monitor:
        for value in 3, 0, True, 1.5, "text":
            raises(TypeError, monitor.raw.update, n=value)
        monitor.raw.update(a=bytearray(b"a"), b=memoryview(b"b"), c=[99])
        same(dict(monitor.raw), {"a": b"a", "b": b"b", "c": b"c"})


def test_the_package_has_the_version_of_the_server(server):
    same(subprocess.check_output([server.program, "--version"], text=True).split()[1].rstrip(","), dmonitor.__version__)


def test_real_names_reach_the_same_monitor_as_in_the_shell(server):
    use(server)
    for name in "a+b@example.org", "zażółć 日本", pathlib.Path("/my files/" + "x" * 300), uuid.uuid4(), b"\xff", "y" * 128:
        word = name if isinstance(name, bytes) else str(name)
        with Lock(name):
            same(command("run", "--try", "--busy-status", "9", word, "true"), 9, name)
        with BoundedSemaphore(name=name):
            raises(dmonitor.BrokenBarrierError, Barrier(2, name=name).wait, 0)
        same((command("put", word, "job"), dmonitor.WorkQueue(name=name, serializer=None).get()), (0, b"job"))
    for kind in *CLASSES, lambda name: Barrier(1, name=name), lambda name: DistributedMonitor(name):
        raises(ValueError, kind, name="")
        raises(ValueError, kind, name="a\0b")
        raises(TypeError, kind, name=0)


if __name__ == "__main__":
    main(with_server)
