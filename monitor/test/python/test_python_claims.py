"""A process that ends inside `with Semaphore`, or between a Queue's get() and task_done(), blocks nobody."""
import signal
import subprocess
import sys
from concurrent.futures import TimeoutError

sys.dont_write_bytecode = True

from runner import BUILD, main, same, until
from serving import options, status, with_server
from test_python import dmonitor, killed, raises, start, waits
from test_python_work_queue import background
from dmonitor import Queue, Semaphore, SessionLost, Unfinished

SLEEP = "print(flush=True); import time; time.sleep(100)"
BLOCKS = (f"with Semaphore(2, name='db'): {SLEEP}",
          f"import asyncio; from dmonitor import aio\nasync def main():\n  async with aio.Semaphore(2, name='db'): {SLEEP}\n"
          "asyncio.run(main())")


def is_clean(server):
    until(lambda: status(server)["monitors"] == 0, lambda: f"no monitor remains: {status(server)}")


def test_the_permit_of_a_killed_block_returns(server):
    permits = Semaphore(2, name="db", server=server.ipc)
    for code in BLOCKS:
        with killed(start(server, code)):
            pass
    same([until(lambda: permits.acquire(False), "a permit returns") for _ in range(2)], [True, True])
    same(permits.acquire(False), False)
    permits.release(2)
    is_clean(server)


def test_waiters_get_a_killed_blocks_permit_in_order(server):
    def use(number):
        with permits:
            order.append(number)

    permits, order, waiters = Semaphore(2, name="db", server=server.ipc), [], []
    permits.acquire()
    holder = start(server, BLOCKS[0])
    holder.stdout.readline()
    for number in range(4):
        waiters.append(background(use, number))
        waits(server, "db", number + 1)
    same((permits.acquire(timeout=0.6), order), (False, []), "a live holder keeps its permit")
    holder.terminate()
    holder.communicate()
    same(([waiter.result(30) for waiter in waiters], order), ([None] * 4, [0, 1, 2, 3]))


def test_bare_calls_stay_a_counter(server):
    permits = Semaphore(2, name="db", server=server.ipc)
    with killed(start(server, f"s = Semaphore(2, name='db'); s.acquire()\nwith s: {SLEEP}")):
        same([permits.acquire(timeout=20), permits.acquire(timeout=0.6)], [True, False])
    releaser = f"Semaphore(1, name='signals').release(); {SLEEP}"
    with Semaphore(1, name="signals", server=server.ipc), killed(start(server, releaser)):
        pass
    signals = Semaphore(1, name="signals", server=server.ipc)
    same([signals.acquire(False) for _ in range(3)], [True, True, False])


@options("--lease-ms", "300")
def test_a_block_that_has_lost_its_permit_returns_no_second_one(server):
    code = "try:\n  with Semaphore(1, name='db'): print(flush=True); input()\nexcept SessionLost: print('lost')"
    holder, permits = start(server, code, stdin=subprocess.PIPE), Semaphore(1, name="db", server=server.ipc)
    holder.stdout.readline()
    holder.send_signal(signal.SIGSTOP)
    until(lambda: retried(lambda: permits.acquire(timeout=1)), "the lease expires")
    holder.send_signal(signal.SIGCONT)
    same((holder.communicate("\n")[0], retried(lambda: permits.acquire(False))), ("lost\n", False))


def retried(function):
    """The short lease can expire in this process too."""
    while True:
        try:
            return function()
        except SessionLost:
            continue


def jobs(server, *items):
    queue = Queue(name="jobs", server=server.ipc)
    for item in items:
        queue.put(item)
    return queue


def test_join_raises_once_after_a_crash(server):
    queue = jobs(server, 1, 2)
    joins = [background(queue.join) for _ in range(2)]
    waits(server, "jobs", 2)
    with killed(start(server, f"Queue(name='jobs').get(); {SLEEP}")):
        assert all("1 of the tasks" in raises(Unfinished, join.result, 30) for join in joins)
    same(start(server, "Queue(name='jobs').get(); 1 / 0", stderr=subprocess.DEVNULL).communicate()[0], "")
    raises(Unfinished, queue.join)
    queue.join()
    same(queue.unfinished_tasks, 0)


def test_a_clean_exit_drops_its_tasks_and_others_may_still_finish_them(server):
    queue = jobs(server, 1, 2, 3)
    child = "import multiprocessing as m; p = m.get_context('fork').Process(target=Queue(name='jobs').get); p.start(); p.join()"
    for code in "Queue(name='jobs').get()", "Queue(name='jobs').get(); raise SystemExit", child:
        start(server, code).communicate()
    queue.join()
    for _ in range(3):
        queue.task_done()
    raises(ValueError, queue.task_done)
    is_clean(server)


def test_join_waits_for_a_live_consumer_whose_task_another_process_finishes(server):
    queue = jobs(server, 1)
    consumer = start(server, f"Queue(name='jobs').get(); {SLEEP}")
    consumer.stdout.readline()
    join = background(queue.join)
    raises(TimeoutError, join.result, 0.8)
    queue.task_done()
    join.result(30)
    consumer.kill()
    consumer.communicate()
    queue.join()


def test_the_claims_of_ended_consumers_do_not_pile_up(server):
    queue = jobs(server, *range(150))
    code = "import os\nfor _ in range(150):\n  if os.fork() == 0: Queue(name='jobs').get(); os._exit(0)\n  os.wait()"
    start(server, code).communicate()
    claims = subprocess.run([BUILD + "/dmonitor", "--server", server.ipc, "get", "jobs", "claims"], capture_output=True).stdout
    assert claims.count(b":") <= 65, claims
    assert "of the tasks" in raises(Unfinished, queue.join)


def test_a_queue_that_is_full_to_the_last_byte_gives_out_its_items(server):
    queue = Queue(name="jobs", server=server.ipc, serializer=None)
    queue.put(b"")
    size = 1 << 20
    while size:
        try:
            queue.put_nowait(bytes(size))
        except (dmonitor.Full, dmonitor.NoRoom):
            size = size * 9 // 10
    same(queue.get_nowait(), b"")


if __name__ == "__main__":
    main(with_server, jobs=2)
