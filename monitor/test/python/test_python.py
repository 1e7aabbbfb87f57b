"""Tests of the Python package: its own interfaces, and what happens when processes crash, are interrupted, or lose the server.
test_python_suites.py tests the behaviour that it shares with the standard library."""
import contextlib
import errno
import gc
import os
import pickle
import re
import shutil
import signal
import subprocess
import sys
import threading
from concurrent.futures import ThreadPoolExecutor

sys.dont_write_bytecode = True

from runner import BUILD, Skip, main, same, until
from serving import options, status, with_server

PACKAGE = BUILD + "/python"
import dmonitor
from dmonitor import DistributedMonitor


def start(server, code, **how):
    """Start a Python process that runs `code`, with the whole package imported and the server's endpoint in `at`."""
    environment = {**os.environ, "PYTHONPATH": PACKAGE, "PYTHONDONTWRITEBYTECODE": "1", "DMONITOR_SERVER": server.ipc}
    code = f"from dmonitor import *\nat = {server.ipc!r}\n" + code
    return subprocess.Popen([sys.executable, "-c", code], stdout=subprocess.PIPE, env=environment, text=True, **how)


@contextlib.contextmanager
def killed(process):
    """Wait until the process prints a line, kill it, and then run the block."""
    assert process.stdout.readline(), "the process exited before it was ready"
    process.kill()
    same(process.wait(), -signal.SIGKILL)
    yield
    process.stdout.close()


def waits(server, name, count=1):
    """Wait until the monitor's conditions have `count` waiters."""
    until(lambda: status(server, name)["waiters_length"] == count, f"{count} wait on {name}")


def raises(kind, function, *arguments, **more):
    try:
        function(*arguments, **more)
    except kind as error:
        return str(error)
    raise AssertionError(f"no {kind.__name__}")


def test_programs_for_the_original_client_still_work(server):
    """A bounded buffer that was written for the original Python client works with only its import changed."""
    code = """
def work(number):
    monitor = DistributedMonitor("buffer", server_address=at)
    for _ in range(100):
        monitor.enter()
        while open("PATH").read().count("x") == (0 if number else 5):
            monitor.wait("not_empty" if number else "not_full")
        text = open("PATH").read()
        open("PATH", "w").write(text[1:] if number else text + "x")
        monitor.signal("not_full" if number else "not_empty")
        monitor.exit()

import multiprocessing
open("PATH", "w").close()
workers = [multiprocessing.get_context("fork").Process(target=work, args=(number % 2,)) for number in range(4)]
[worker.start() for worker in workers]
[worker.join() for worker in workers]
print([worker.exitcode for worker in workers], repr(open("PATH").read()))
""".replace("PATH", os.path.join(server.folder, "buffer"))
    same(start(server, code).communicate(timeout=50)[0], "[0, 0, 0, 0] ''\n")


def test_the_manuals_programs_print_what_it_shows(server):
    with open("docs/python.md", encoding="utf-8") as page:
        programs = re.findall(r"```python\n(.*?)```\n\n```\n(.*?)```", page.read(), re.DOTALL)
    same(len(programs), 9)
    for program, output in programs:
        path = os.path.join(server.folder, "program.py")
        with open(path, "w", encoding="utf-8") as file:
            file.write(program)
        environment = {**os.environ, "PYTHONPATH": PACKAGE, "DMONITOR_SERVER": server.ipc}
        # Python 3.14's default start method leaves a fork server that outlives the program.
        code = f"import multiprocessing as m, runpy; m.set_start_method('fork'); runpy.run_path({path!r}, None, '__main__')"
        same(subprocess.check_output([sys.executable, "-c", code], env=environment, text=True, timeout=40), output)


def test_variables_are_a_mapping(server):
    ann, bob = DistributedMonitor("stock", server.tcp), DistributedMonitor("stock", server.ipc)
    raises(dmonitor.NotInside, lambda: ann.variables["a"])
    with ann:
        ann.variables.update(a=[1, "zwei", None], b="ü", c={"d": 0.5})
        del ann.variables["c"]
        ann.raw["bytes"] = b"\0\xff"
        same(dict(ann.raw), {"a": b'[1,"zwei",null]', "b": '"ü"'.encode(), "bytes": b"\0\xff"})
    with bob:
        same((bob.variables["a"], bob.variables["b"], len(bob.variables), "c" in bob.variables), ([1, "zwei", None], "ü", 3, False))
        if "read it through .raw" not in raises(ValueError, lambda: bob.variables["bytes"]):
            raise AssertionError("not told how to read it")
        raises(KeyError, lambda: bob.variables["c"])
        bob.variables.clear()
    with ann:
        same(list(ann.variables), [])


def test_errors_name_their_cause(server):
    door = DistributedMonitor("door", server.tcp)
    same(raises(RuntimeError, door.exit), "[Errno 1] this thread does not hold monitor door")
    with door:
        raises(dmonitor.AlreadyInside, door.enter)
        raises(ValueError, door.wait, "")
        other = DistributedMonitor("door", server.tcp)
        same(thread()(lambda: other.enter(timeout=0)), False)
    raises(ValueError, DistributedMonitor, "a\0b")
    if "ipc://@nobody-there" not in raises(ConnectionError, DistributedMonitor("door", "ipc://@nobody-there").enter):
        raise AssertionError("it is not told where no server answers")


def test_a_thread_has_one_session_and_gives_it_back(server):
    locks = [dmonitor.RLock(name=f"lock{i}", server=server.tcp) for i in range(4)]

    def nest():
        with locks[0], locks[1], locks[2], locks[3]:
            same(status(server)["sessions"], 1)

    for _ in range(5):
        with ThreadPoolExecutor(1) as new_thread:
            new_thread.submit(nest).result()
    same(status(server)["sessions"], 1)


def test_the_next_owner_learns_of_a_crash(server):
    door = DistributedMonitor("door", server.ipc)
    code = """
door = DistributedMonitor("door")
with door:
    door.variables["done"] = 1
door.enter()
door.variables["half"] = 1
print(flush=True)
Event().wait()
"""
    with killed(start(server, code)), door:
        same((door.abandoned, dict(door.variables)), (True, {"done": 1}))


def test_an_evicted_client_gets_session_lost(server):
    door = DistributedMonitor("door", server.ipc)
    door.enter()
    evict(server, "door")
    same("this client was evicted" in raises(dmonitor.SessionLost, door.exit), True)


def test_a_crash_releases_permits(server):
    permits = dmonitor.BoundedSemaphore(3, name="permits", server=server.ipc)
    code = "permits = BoundedSemaphore(3, name='permits')\npermits.acquire()\npermits.acquire()\nprint(flush=True)\ninput()"
    same(permits.acquire(), True)
    other = start(server, code, stdin=subprocess.PIPE)
    with killed(other):
        other.stdin.close()
        same([permits.acquire(timeout=20), permits.acquire(timeout=20)], [True, True])
    same(permits.acquire(blocking=False), False)
    permits.release(3)
    if "released more times" not in raises(ValueError, permits.release):
        raise AssertionError("released too often")


def test_a_barrier_breaks_when_a_party_dies_there(server):
    barrier = dmonitor.Barrier(3, name="start", server=server.ipc)
    code = "import threading\nthreading.Thread(target=Barrier(3, name='start').wait).start()\nprint(flush=True)"
    other = start(server, code)
    waits(server, "start")
    with killed(other):
        raises(threading.BrokenBarrierError, barrier.wait, 20)
    same(barrier.broken, True)
    barrier.reset()
    same((barrier.broken, barrier.n_waiting), (False, 0))


def test_idle_objects_leave_nothing_on_the_server(server):
    at = {"server": server.tcp}
    event, queue = dmonitor.Event(**at), dmonitor.Queue(**at)
    semaphore, barrier = dmonitor.Semaphore(2, **at), dmonitor.Barrier(1, **at)
    semaphore.acquire()
    event.set()
    queue.put("x")
    same(status(server)["monitors"], 3)
    semaphore.release()
    event.clear()
    queue.get()
    queue.task_done()
    barrier.wait()
    same(status(server)["monitors"], 0)
    queue.put("y")
    queue.discard()
    same((status(server)["monitors"], queue.qsize()), (0, 0))


def test_unnamed_objects_are_removed_at_exit(server):
    code = """
import multiprocessing
jobs, done, permits = Queue(), Event(), Semaphore()
def work():
    jobs.get()
    done.set()
    Event().set()
jobs.put(1)
jobs.put(2)
permits.acquire()
multiprocessing.get_context("fork").Process(target=work).start()
done.wait()
"""
    same(start(server, code).wait(20), 0)
    same(status(server)["monitors"], 0)


def test_an_unnamed_object_survives_once_it_is_shared(server):
    """An unnamed queue survives if a child outlives its creator, or if either process has read its name or pickled it."""
    begin = "import os, pickle, sys\nqueue = Queue()\nqueue.put('kept')\n"
    code = "if os.fork() == 0:\n    input()\n    print(queue.get(), os.getpid(), flush=True)"
    process = start(server, begin + code, stdin=subprocess.PIPE)
    same(process.wait(20), 0)
    process.stdin.write("\n")
    process.stdin.flush()
    item, child = process.stdout.readline().split()
    same(item, "kept")
    until(lambda: not os.path.exists(f"/proc/{child}"), "the child's end")
    for condition in "True", "os.fork() == 0":
        share = f"if {condition}:\n    print(queue.name if %s else pickle.dumps(queue).hex(), flush=True)\nelse:\n    os.wait()"
        name = start(server, begin + share % True).communicate(timeout=20)[0]
        same(dmonitor.Queue(name=name.strip(), server=server.ipc).get_nowait(), "kept")
        given = start(server, begin + share % False).communicate(timeout=20)[0]
        same(pickle.loads(bytes.fromhex(given)).get_nowait(), "kept")


def test_a_name_in_place_of_maxsize_is_refused(server):
    raises(TypeError, lambda: dmonitor.Queue("jobs", server=server.ipc))


@options("--max-variable-bytes", "1000")
def test_a_queue_waits_for_room(server):
    import json

    queue = dmonitor.Queue(name="queue", server=server.tcp, serializer=json)
    queue.put("x" * 400)
    queue.put("y" * 400)
    raises(dmonitor.Full, queue.put, "z" * 400, timeout=0.01)
    thread = threading.Thread(target=queue.put, args=("z" * 400,))
    thread.start()
    waits(server, "queue")
    same([queue.get()[0], queue.get()[0], queue.get()[0]], ["x", "y", "z"])
    thread.join()
    raises(dmonitor.NoRoom, queue.put, "x" * 2000)
    same(queue.qsize(), 0)


# Each blocking call, and the list in the STATUS reply in which its client appears.
BLOCKING = {
    "DistributedMonitor('m').enter()": "line",
    "Lock(name='m').acquire()": "line",
    "Semaphore(0, name='m').acquire()": "waiters",
    "BoundedSemaphore(0, name='m').acquire()": "waiters",
    "Event(name='m').wait()": "waiters",
    "Barrier(2, name='m').wait()": "waiters",
    "Queue(name='m').get()": "waiters",
    "[queue.put(1), queue.join()]": "waiters",
}


def test_an_interrupt_ends_every_call(server):
    """SIGINT interrupts each blocking call, and leaves no request on the server. Other threads run while the call blocks."""
    for call, where in BLOCKING.items():
        door = DistributedMonitor("m", server.ipc)
        if where == "line":
            door.enter()
        code = f"""
import os, threading, time
queue = Queue(name='m')
def count():
    while True:
        os.write(1, b"\\n")  # print() could hold the lock of sys.stdout at exit, which aborts Python
        time.sleep(0.001)
threading.Thread(target=count, daemon=True).start()
try:
    {call}
except KeyboardInterrupt:
    os.write(1, b"interrupted\\n")
    raise SystemExit
"""
        process = start(server, code)
        until(lambda: status(server, "m")[where + "_length"] == 1, call)
        for _ in range(100):
            process.stdout.readline()
        process.send_signal(signal.SIGINT)
        output = process.communicate(timeout=20)[0]
        same((process.returncode, "interrupted" in output), (0, True), call)
        if where == "line":
            door.exit()
        same((status(server, "m")["line_length"], status(server, "m")["waiters_length"]), (0, 0), call)
        with door:
            door.variables.clear()


def test_a_lock_that_is_forgotten_stays_locked(server):
    for kind in dmonitor.Lock, dmonitor.RLock:
        thread = threading.Thread(target=lambda: kind(kind.__name__, server.tcp).acquire())
        thread.start()
        thread.join()
        same(kind(kind.__name__, server.ipc).acquire(blocking=False), False)


def test_a_child_inherits_no_lock(server):
    lock = dmonitor.Lock(name="lock", server=server.tcp)
    lock.acquire()
    reading, writing = os.pipe()
    child = os.fork()
    if child == 0:
        os.write(writing, b"%d%d" % (lock.acquire(blocking=False), lock.locked()))
        os._exit(0)
    same(os.waitpid(child, 0)[1], 0)
    same(os.read(reading, 9), b"01")
    lock.release()
    same(lock.locked(), False)


def test_only_an_owner_notices_a_restart(server):
    idle, held = dmonitor.Lock(name="idle", server=server.ipc), DistributedMonitor("held", server.ipc)
    with idle, held:
        pass
    held.enter()
    os.kill(server.pid, signal.SIGTERM)  # the server's Popen object belongs to another process
    until(lambda: not server.alive(), "the server's end")
    again = subprocess.Popen([server.program, "--bind", server.ipc, "--in-memory"], stdout=subprocess.PIPE)
    try:
        again.stdout.readline()
        with idle:
            raises(dmonitor.SessionLost, held.exit)
        with held:
            same(held.abandoned, False)
    finally:
        again.kill()
        again.wait()


test_only_an_owner_notices_a_restart.ends_the_server = True


def evict(server, name):
    program = os.path.join(os.path.dirname(PACKAGE), "dmonitor")
    subprocess.run([program, "--server", server.ipc, "evict", status(server, name)["owner"]["id"]], check=True,
                   stdout=subprocess.DEVNULL)


def notice_loss(monitor):
    """Make the C library detect the lost session now, while the Python object stays unaware of the loss."""
    same(dmonitor._library.library.dmonitor_check(monitor.visit().handle), errno.ESTALE)


def thread():
    """Start a thread, and return a function that runs a call in that thread and passes on its result or exception."""
    executor = ThreadPoolExecutor(1)
    return lambda function, *arguments: executor.submit(function, *arguments).result(30)


def held(server, name="m"):
    return status(server, name)["owner"] is not None


def test_a_thread_that_lost_a_lock_does_not_release_the_next_holders(server):
    at = {"name": "m", "server": server.ipc}
    first, second = thread(), thread()
    for lock in (dmonitor.Lock(**at), dmonitor.RLock(**at), dmonitor.Condition(dmonitor.Lock(**at)), dmonitor.Condition(**at),
                 DistributedMonitor("m", server.ipc)):
        explicit = (lock.enter, lock.exit) if isinstance(lock, DistributedMonitor) else (lock.acquire, lock.release)
        block = lock.__enter__, lambda: lock.__exit__(None, None, None)
        failing_block = lock.__enter__, lambda: lock.__exit__(KeyError, KeyError(), None)
        for acquire, release in explicit, block, failing_block:
            first(acquire)
            evict(server, "m")
            second(acquire)
            raises(dmonitor.SessionLost, first, release)
            same(held(server), True, lock)
            second(release)
            same(held(server), False, lock)


def test_a_reported_loss_does_not_release_the_next_holders_lock(server):
    lock = dmonitor.Lock("m", server.ipc)
    condition, second = dmonitor.Condition(lock), thread()

    def lose(call):
        evict(server, "m")
        second(lock.acquire)
        call()

    def in_a_block(call):
        with condition:
            lose(call)

    def explicitly(call):
        lock.acquire()
        try:
            lose(call)
        finally:
            lock.release()

    for section, call in (in_a_block, condition.wait), (explicitly, condition.wait), (in_a_block, lock.release):
        same("evicted" in raises(dmonitor.SessionLost, section, call), True)
        same(held(server), True)
        second(lock.release)
        same((held(server), lock.locked()), (False, False))


def test_another_thread_can_release_a_lock_on_purpose(server):
    lock = dmonitor.Lock("m", server.ipc)
    first, second = thread(), thread()
    # Two threads acquire the lock, and the first loses it by eviction. release() calls are matched in that order: the first
    # raises SessionLost, and leaves the second thread's lock held.
    for acquire in lock.acquire, lock.__enter__:
        first(lock.acquire)
        evict(server, "m")
        second(acquire)
        raises(dmonitor.SessionLost, lock.release)
        same(held(server), True)
        lock.release()
        same(held(server), False)
    # Here the evicted thread used `with`, so only __exit__() ends its acquisition. release() frees the second thread's lock.
    first(lock.__enter__)
    evict(server, "m")
    second(lock.acquire)
    lock.release()
    same(held(server), False)
    raises(dmonitor.SessionLost, first, lock.__exit__, None, None, None)
    # A thread that has received SessionLost may acquire the lock again without releasing it.
    first(lock.acquire)
    evict(server, "m")
    raises(dmonitor.SessionLost, first, dmonitor.Condition(lock).wait)
    first(lock.acquire)
    lock.release()
    same(held(server), False)
    raises(dmonitor.NotInside, lock.release)


def test_a_lost_rlock_is_not_acquired_recursively(server):
    lock = dmonitor.RLock("m", server.ipc)
    lock.acquire()
    evict(server, "m")
    notice_loss(lock._monitor)
    raises(dmonitor.SessionLost, lock.acquire)
    with lock:
        same(held(server), True)
    raises(dmonitor.SessionLost, lock.release)


def test_the_handle_of_a_lost_lock_stays_open(server):
    dmonitor._session.HANDLES_MAX = 1
    lock = dmonitor.RLock("m", server.ipc)
    lock.acquire()
    evict(server, "m")
    notice_loss(lock._monitor)
    raises(dmonitor.SessionLost, dmonitor.RLock("other", server.ipc).acquire)
    raises(dmonitor.SessionLost, lock.release)


def test_a_thread_releases_its_own_permit(server):
    permits = dmonitor.BoundedSemaphore(2, name="m", server=server.ipc)
    first, second = thread(), thread()
    for release in second, lambda call: call():
        first(permits.acquire)
        second(permits.acquire)
        evict(server, "m/1")
        notice_loss(permits._permits[1])
        raises(dmonitor.SessionLost, release, permits.release)
        same(held(server, "m/0"), True)
        first(permits.release)
    same(status(server)["monitors"], 1)  # only the evicted permit's monitor remains, marked as abandoned
    same([permits.acquire(blocking=False) for _ in range(3)], [True, True, False])


def test_a_restart_adds_no_permit_to_a_semaphore(server):
    permits = dmonitor.Semaphore(1, name="m", server=server.ipc)
    second = thread()
    permits.acquire()
    os.kill(server.pid, signal.SIGTERM)
    until(lambda: not server.alive(), "the server's end")
    with subprocess.Popen([server.program, "--bind", server.ipc, "--in-memory"], stdout=subprocess.PIPE) as again:
        try:
            again.stdout.readline()
            second(permits.acquire)
            raises(dmonitor.SessionLost, permits.release)
            same(permits.acquire(blocking=False), False)
            second(permits.release)
            same([permits.acquire(blocking=False) for _ in range(2)], [True, False])
        finally:
            again.kill()


test_a_restart_adds_no_permit_to_a_semaphore.ends_the_server = True


@options("--max-monitors", "8")
def test_one_name_per_row_leaves_nothing(server):
    def use(rows):
        for row in rows:
            at = {"name": f"row{row}", "server": server.ipc}
            for kind in dmonitor.Lock, dmonitor.RLock, dmonitor.Semaphore, dmonitor.BoundedSemaphore:
                with kind(**at):
                    pass
            with (condition := dmonitor.Condition(**at)):
                condition.wait(0)
            barrier = dmonitor.Barrier(2, **at)
            raises(threading.BrokenBarrierError, barrier.wait, 0)
            barrier.reset()
            dmonitor.Event(server=server.ipc).set()
            dmonitor.Queue(server=server.ipc).put(row)
        dmonitor.Event(server=server.ipc).is_set()
        gc.collect()
        return len(gc.get_objects())

    dmonitor._session.HANDLES_MAX = 8
    before = use(range(10))
    same((use(range(10, 110)) - before < 50, status(server)["monitors"]), (True, 0))


def test_an_unnamed_object_that_a_child_may_use_survives_garbage_collection(server):
    event = dmonitor.Event(server=server.ipc)
    event.set()
    if (child := os.fork()) == 0:
        os._exit(0)
    os.waitpid(child, 0)
    del event
    dmonitor.Event(server=server.ipc).is_set()
    same(status(server)["monitors"], 1)


def test_a_party_that_looks_for_crashes_does_not_break_a_finished_round(server):
    """Waiters wake up periodically to check for crashed parties. The barrier's action runs until both have done so. They get the
    monitor only after the round has finished, and must then return normally."""
    def action():
        until(lambda: status(server, "m")["line_length"] == 2, "the waits time out")

    barrier = dmonitor.Barrier(3, action, name="m", server=server.ipc)
    with ThreadPoolExecutor(3) as executor:
        same(sorted(executor.map(barrier.wait, [30] * 3)), [0, 1, 2])


def test_the_next_user_removes_what_a_crash_left(server):
    at = {"name": "m", "server": server.ipc}
    permits, barrier = dmonitor.BoundedSemaphore(3, **at), dmonitor.Barrier(2, **at)
    code = "import signal\np = BoundedSemaphore(3, name='m')\np.acquire()\np.acquire()\nprint(flush=True)\nsignal.pause()"
    for use in lambda: (permits.acquire(), permits.release()), permits.discard:
        with killed(start(server, code)):
            until(lambda: not held(server, "m/0") and not held(server, "m/1"), "the server notices the crash")
            use()
        same(status(server)["monitors"], 0)
    for use in lambda: (raises(threading.BrokenBarrierError, barrier.wait), barrier.reset()), barrier.reset, barrier.discard:
        party = start(server, "import dmonitor\ndmonitor.events.LOOK_EVERY = 60\nprint(flush=True)\nBarrier(2, name='m').wait()")
        waits(server, "m")
        with killed(party):
            waits(server, "m", 0)
            use()
        same(status(server)["monitors"], 0, use)


def test_remaining_time_and_lease_only(server):
    monitor = DistributedMonitor("door", server.ipc)
    raises(dmonitor.NotInside, lambda: monitor.remaining)
    with monitor:
        same(0 < monitor.remaining < 5, True)
    lock = dmonitor.Lock("door", server.ipc)
    raises(dmonitor.NotInside, lambda: lock.remaining)
    with lock:
        same(0 < lock.remaining < 5, True)
    code = "import os\nos.environ['DMONITOR_LEASE_ONLY'] = %r\nLock('door').acquire()\nprint(flush=True)\nEvent().wait()"
    same("expected 0 or 1" in start(server, code % "yes", stderr=subprocess.PIPE).communicate()[1], True)
    holder = start(server, code % "1")
    owner = until(lambda: status(server, "door").get("owner"), "the process holds the lock")
    with killed(holder):
        same(owner["release"], "lease")


def test_an_empty_address_selects_the_default(server):
    environment = {"PYTHONPATH": PACKAGE, "DMONITOR_SERVER": ""}
    code = "import dmonitor; print(dmonitor.DistributedMonitor('m').server_address)"
    same(subprocess.check_output([sys.executable, "-c", code], env=environment, text=True), "tcp://localhost:5555\n")


def test_without_the_library_the_import_says_what_to_install(server):
    alone = os.path.join(server.folder, "alone")
    shutil.copytree(PACKAGE, alone, ignore=shutil.ignore_patterns("*.so*"))
    done = subprocess.run([sys.executable, "-c", "import dmonitor"], capture_output=True, text=True,
                          env={"PYTHONPATH": alone, "LD_LIBRARY_PATH": server.folder})
    if done.returncode == 0:
        raise Skip("libdmonitor is installed on this machine")
    same("ImportError: cannot load libdmonitor: install the package libdmonitor0" in done.stderr, True, done.stderr)


if __name__ == "__main__":
    main(with_server)
