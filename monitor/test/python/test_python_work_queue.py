"""Tests of dmonitor.WorkQueue."""
import contextlib
import ctypes
import errno
import json
import os
import signal
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from types import SimpleNamespace
from unittest import TestCase, mock

sys.dont_write_bytecode = True

from clients import Polling, encode
from runner import main, process_state, same, until
from serving import ends_the_server, has, options, status, with_server
from test_python import dmonitor, killed, start
from dmonitor import BadItem, Empty, Full, WorkQueue
from dmonitor._library import library

raises = TestCase().assertRaises


def jobs(server, maxsize=0, **settings):
    return WorkQueue(maxsize, name="jobs", server=server.ipc, **{"retry_delay": 0, **settings})


def ask(server, **request):
    with Polling(server.ipc, "observer") as observer:
        return observer.exchange(encode(request))


def queues(server):
    return ask(server, action="QUEUES")["queues"]


def reaches(server, **fields):
    until(lambda: any(fields.items() <= queue.items() for queue in queues(server)), f"the queue has {fields}")


def background(function, *arguments):
    return ThreadPoolExecutor(1).submit(function, *arguments)


def work(queue, **how):
    with queue.reserve(**how) as item:
        return item


def fail(queue):
    reservation = queue.reserve()
    with raises(KeyError), reservation:
        raise KeyError
    return reservation


@contextlib.contextmanager
def restarted(server, *words):
    os.kill(server.pid, signal.SIGTERM)
    until(lambda: not server.alive(), "the server has exited")
    with subprocess.Popen([server.program, "--bind", server.ipc, *(words or ["--in-memory"])], stdout=subprocess.PIPE) as again:
        try:
            again.stdout.readline()
            yield
        finally:
            again.kill()


def interrupt_after(name):
    """Send SIGINT when this C function returns."""
    function = getattr(library, name)
    signal.signal(signal.SIGINT, signal.default_int_handler)
    return mock.patch.object(library, name, lambda *arguments: (function(*arguments), signal.raise_signal(signal.SIGINT)))


def test_it_works_like_a_standard_queue(server):
    queue = jobs(server, 2)
    raises(Empty, queue.get_nowait)
    raises(Empty, queue.get, timeout=0.01)
    raises(Empty, work, queue, block=False)
    same((queue.empty(), queue.full(), queue.join()), (True, False, True))
    queue.put({"a": 1})
    queue.put_nowait(None)
    raises(Full, queue.put_nowait, 3)
    began = time.monotonic()
    raises(Full, queue.put, 3, timeout=0.6)  # longer than SLICE_MS, after which the C call returns and is resumed
    assert time.monotonic() - began > 0.59
    same((queue.qsize(), queue.empty(), queue.full(), queue.join(0.01)), (2, False, True, False))
    same([queue.get(), queue.get_nowait()], [{"a": 1}, None])


def test_invalid_arguments_are_rejected(server):
    queue = jobs(server, serializer=None)
    raises(TypeError, WorkQueue, "jobs")
    raises(ValueError, jobs, server, 2**64)
    raises(ValueError, jobs, server, max_deliveries=0)
    raises(ValueError, WorkQueue, name="")
    raises(ValueError, queue.get, timeout=-1)
    raises(ValueError, queue.get_many, -1)
    raises(ValueError, queue.retry, 0)
    raises(ValueError, WorkQueue, name="a\0b")
    raises(TypeError, jobs, server, serializer="json")
    raises(TypeError, queue.put_many, [b"a", 5])
    raises(dmonitor.NoRoom, queue.put, bytes(2**20 + 1))
    same(queue.qsize(), 0)


def test_raw_bytes_and_json(server):
    raw, text = jobs(server, serializer=None), jobs(server, serializer=json)
    raw.put_many([b"[1]", b"", bytearray(b"\0\xff"), "ü"])
    text.put({"a": text.get()})
    same(raw.get_many(9), [b"", b"\0\xff", "ü".encode(), b'{"a": [1]}'])


def test_batches_keep_their_order_and_report_partial_success(server):
    queue = jobs(server, 1500)
    queue.put_many([])
    with raises(Full) as full:
        queue.put_many(range(2500), timeout=0.6)
    same(full.exception.added, 1500)
    same(queue.get_many(5000), list(range(1000)))
    same(queue.get_many(5000), list(range(1000, 1500)))


def test_a_call_is_one_request(server):
    queue = jobs(server)
    for number in range(20):
        queue.put(number)
        background(queue.get).result()
    has(status(server)["received"], HELLO=1, OPEN=1, PUT=20, TAKE=20)


def test_threads_share_one_object(server):
    queue = jobs(server, 2)
    consumers = [background(lambda take=take: [take(queue) for _ in range(50)]) for take in [work, WorkQueue.get] * 3]
    reaches(server, consumers=6)
    for first in range(3):
        background(queue.put_many, range(first, 300, 3))
    same(sorted(item for consumer in consumers for item in consumer.result()), list(range(300)))


def test_garbage_collection_disconnects_while_asyncio_is_being_imported(server):
    queue = jobs(server)
    queue.put("a")
    with mock.patch.dict(sys.modules, asyncio=SimpleNamespace()):
        del queue
    until(lambda: status(server)["sessions"] == 0, "the session ends")


def test_settings_last_until_close_or_garbage_collection(server):
    other, queue = jobs(server), jobs(server, 1)
    other.put(1)
    same((other.full(), queue.full(), other.full(), other.get()), (False, True, True, 1))
    del other
    with raises(dmonitor.Error) as conflict:
        jobs(server, 2).qsize()
    same(conflict.exception.errno, errno.EEXIST)
    queue.close()
    same(queues(server), [])
    queue.put(2)
    with queue.reserve():
        queue.close()
    same(queues(server), [])


def test_an_item_fails_after_five_deliveries_and_can_be_retried(server):
    queue = jobs(server)
    queue.put("job")
    tries = [fail(queue) for _ in range(5)]
    same([(each.id, each.deliveries) for each in tries], [(tries[0].id, n) for n in range(1, 6)])
    assert tries[0].token < tries[1].token
    raises(dmonitor.Unfinished, queue.join)
    same((queue.retry(tries[0].id + 1), queue.retry(tries[0].id), work(queue), queue.join()), (0, 1, "job", True))
    has(queues(server)[0], ready=0, reserved=0, failed=0)


def test_failed_items_can_be_inspected_and_deleted(server):
    queue = jobs(server, max_deliveries=1)
    queue.put_many("ab")
    fail(queue)
    with (reservation := queue.reserve()):
        raises(dmonitor.AlreadyInside, reservation.__enter__)
        reservation.release()
        raises(dmonitor.NotInside, reservation.release)
    with queue.reserve_failed() as item:
        same(item, "a")
    same((queue.retry(), queue.get()), (1, "b"))
    raises(Empty, queue.reserve_failed().__enter__)


def test_a_reserve_block_may_do_anything_but_join(server):
    queue = jobs(server)
    queue.put(1)
    with queue.reserve(), dmonitor.Lock("door", server.ipc):
        queue.put(2)
        same(work(queue), 2)
        raises(dmonitor.AlreadyInside, queue.join, 5)
        raises(dmonitor.AlreadyInside, WorkQueue(name="jobs", server=server.tcp).join, 5)
        assert WorkQueue(name="other", server=server.ipc).join()
        joined = background(queue.join)
        reaches(server, joiners=1)
    assert joined.result() and queue.join()


def test_a_bad_item_is_reported_and_blocks_nothing(server):
    raw, queue = jobs(server, serializer=None), jobs(server, serializer=json, max_deliveries=2)
    raw.put_many([b"1", b"2", b"bad", b"3", b"worse", b"4"])
    same(queue.get_many(9), [1, 2])
    with raises(BadItem) as bad:
        queue.get_many(9)
    same((bad.exception.data, queue.get()), (b"bad", 3))
    raises(BadItem, work, queue)
    raises(BadItem, work, queue)
    same(work(queue), 4)
    for expected in b"bad", b"worse":
        with raw.reserve_failed() as item:
            same(item, expected)


def test_discard_starts_a_new_queue(server):
    queue = jobs(server, 3)
    queue.put_many("ab")
    with queue.reserve():
        jobs(server, 4).discard()
    waiting = background(queue.get)
    reaches(server, consumers=1, capacity=3)
    queue.discard()
    queue.put("c")
    same(waiting.result(), "c")


def test_a_join_does_not_succeed_because_of_a_discard(server):
    queue = jobs(server)
    queue.put("a")
    joining = background(queue.join)
    reaches(server, joiners=1)
    jobs(server).discard()
    same(joining.exception().errno, errno.ENOENT)
    same(queue.join(), True)


def test_a_reservation_has_no_finalizer_that_could_swallow_ctrl_c(server):
    queue, calls = jobs(server), []
    queue.put("a")
    reservation = queue.reserve()
    with reservation:
        pass
    sys.setprofile(lambda frame, event, _: event == "call" and calls.append(frame.f_code.co_name))
    del reservation
    sys.setprofile(None)
    same(calls, [])


def test_a_killed_consumer_loses_no_item(server):
    jobs(server).put("job")
    with killed(start(server, "import signal\nwith WorkQueue(name='jobs').reserve(): print(flush=True); signal.pause()")):
        same(fail(jobs(server)).deliveries, 2)


@options("--lease-ms", "1500")
def test_a_job_may_hold_the_gil_for_longer_than_a_lease(server):
    queue = jobs(server)
    queue.put("job")
    with queue.reserve():
        ctypes.PyDLL(None).sleep(2)
    same(queue.qsize(), 0)


def test_child_processes_share_the_queue_but_no_reservation(server):
    code = """
import json, multiprocessing, os, warnings
warnings.filterwarnings("ignore", ".*multi-threaded")
queue = WorkQueue(5, serializer=json)
queue.put("first")
with queue.reserve():
    if child := os.fork():
        os.waitpid(child, 0)
        print(queue.get())
if not child:
    queue.put(queue.join(0))
    raise SystemExit
multiprocessing.get_context("spawn").Process(target=queue.put, args=["spawned"]).start()
print(queue.get())
"""
    # start_new_session keeps multiprocessing's resource tracker, which outlives its parent, out of the test's process group.
    same(start(server, code, stderr=subprocess.STDOUT, start_new_session=True).communicate()[0], "False\nspawned\n")


def test_an_unnamed_queue_is_removed_unless_its_name_was_read(server):
    code = """
import threading
kept, removed = WorkQueue(), WorkQueue()
kept.put(1), removed.put(2)
threading.Thread(target=kept.join, daemon=True).start()
print(kept.name)
"""
    name = start(server, code, stderr=subprocess.STDOUT).communicate()[0].strip()
    WorkQueue(server=server.ipc).put(1)
    WorkQueue(server=server.ipc).qsize()
    until(lambda: [queue["name"] for queue in queues(server)] == [name], "the dropped queues are removed")


def test_ctrl_c_ends_every_wait(server):
    signal.signal(signal.SIGINT, signal.default_int_handler)
    queue = jobs(server, 1)

    def interrupted(call, waiters, thread=lambda: threading.main_thread().ident):
        background(lambda: (reaches(server, **{waiters: 1}), signal.pthread_kill(thread(), signal.SIGINT)))
        raises(KeyboardInterrupt, call)
        same(queues(server)[0][waiters], 0)

    interrupted(queue.get, "consumers")
    interrupted(lambda: work(queue), "consumers")
    interrupted(lambda: queue.put_many("ab"), "producers")
    interrupted(queue.join, "joiners")
    # Send the signal to another thread, so that the blocked C call gets no EINTR. Python's handler must still run. The same
    # situation arises if a signal arrives just before the call.
    interrupted(lambda: queue.put("c"), "producers", threading.get_ident)
    same(queue.get_many(9), ["a"])


def test_a_handler_may_use_the_queue_and_the_call_continues(server):
    queue, taken = jobs(server, 2), []
    signal.signal(signal.SIGUSR1, lambda *_: taken.extend(queue.get_many(2)))
    background(lambda: (reaches(server, producers=1), signal.pthread_kill(threading.main_thread().ident, signal.SIGUSR1)))
    queue.put_many("abcd")
    same(taken + queue.get_many(9), list("abcd"))


def test_a_signal_stops_a_batch_between_messages(server):
    queue = jobs(server)
    for items, added in (range(2500), 1000), ([bytes(400_000)] * 5, 2):
        with interrupt_after("bounded_buffer_put_delayed"), raises(KeyboardInterrupt) as interruption:
            queue.put_many(items)
        same(interruption.exception.added, added)
    same(queue.qsize(), 1002)


def test_a_signal_after_the_delivery_returns_the_item(server):
    queue = jobs(server)
    queue.put_many("ab")
    with interrupt_after("bounded_buffer_get_many"):
        raises(KeyboardInterrupt, queue.get_many, 2)
    with interrupt_after("bounded_buffer_reserve"):
        raises(KeyboardInterrupt, work, queue)
    same(fail(queue).deliveries, 1)
    alarmed = SimpleNamespace(dumps=None, loads=mock.Mock(side_effect=[TimeoutError, "a"]))
    raises(TimeoutError, jobs(server, serializer=alarmed).get)  # deserialisation has begun, so this delivery counts
    same((fail(queue).deliveries, queue.get_many(9)), (3, ["a", "b"]))


def test_signals_at_any_moment_lose_no_item(server):
    queue, taken, armed, interrupted = jobs(server), [], False, 0
    queue.put_many(range(1000))

    def handler(*_):
        if armed:
            raise KeyboardInterrupt

    signal.signal(signal.SIGALRM, handler)
    for attempt in range(1000):
        try:
            armed = True
            signal.setitimer(signal.ITIMER_REAL, (1 + attempt % 200) / 1e6)
            # With append(queue.get()), Python 3.10 could run a signal handler between the two calls and lose the item. With
            # map(), both steps happen in C.
            taken += map(queue.get, [True])
            armed = False
        except KeyboardInterrupt:
            armed = False
            interrupted += 1
        signal.setitimer(signal.ITIMER_REAL, 0)
    assert interrupted > 0
    queue.put(1000)
    while 1000 not in taken:
        taken += queue.get_many(1000)
    same(taken, list(range(1001)))


@options("--lease-ms", "60000")
def test_a_call_without_a_timeout_outlasts_a_silent_server(server):
    queue, timed = jobs(server), WorkQueue(name="other", server=server.ipc)
    queue.qsize(), timed.qsize()

    def give_up():
        try:
            raises(dmonitor.NotConfirmed, timed.put, 1, timeout=0.8)
        finally:
            os.kill(server.pid, signal.SIGCONT)

    os.kill(server.pid, signal.SIGSTOP)
    until(lambda: process_state(server.pid) == "T", "the server has stopped")
    other = background(give_up)
    queue.put(1)
    other.result()
    same(queue.get_many(9), [1])


def test_a_lost_reservation_is_reported_but_hides_no_exception(server):
    queue = jobs(server)
    queue.put("job")
    for expected in (dmonitor.SessionLost, dmonitor.NotConfirmed), KeyError:
        with raises(expected), queue.reserve():
            ask(server, action="EVICT", process_id=queues(server)[0]["holders"][0]["id"])
            if expected is KeyError:
                raise KeyError
    same(fail(queue).deliveries, 3)


@ends_the_server
def test_a_restart_without_a_journal(server):
    idle, empty, full = jobs(server), jobs(server), WorkQueue(1, name="full", server=server.ipc)
    idle.qsize(), full.put(1)
    put, join, get, reserve = background(full.put, 2), background(full.join), background(empty.get), background(work, empty)
    reaches(server, producers=1, joiners=1)
    reaches(server, consumers=2)
    with restarted(server):
        raises(dmonitor.NotConfirmed, put.result)
        raises(dmonitor.SessionLost, join.result)
        same(idle.qsize(), 0)
        idle.put_many(["job", "job"])
        same((get.result(), reserve.result(), full.join()), ("job", "job", True))
        for queue in idle, empty, full:
            queue.close()


@ends_the_server
@options("--journal", "FOLDER/journal")
def test_a_restart_with_a_journal_goes_unnoticed(server):
    queue = jobs(server, 1)
    put = background(queue.put_many, "abc")
    with contextlib.ExitStack() as stack:
        with queue.reserve():
            stack.enter_context(restarted(server, "--journal", server.folder + "/journal"))
        same((queue.get(), queue.get(), put.result(), queue.join()), ("b", "c", None, True))
        queue.close()


if __name__ == "__main__":
    main(with_server)
