"""Tests of the reserve that lets workers store their results above --max-queue-bytes."""
import os
import sys
from contextlib import ExitStack, contextmanager

sys.dont_write_bytecode = True

from clients import Push, Queue
from journals import Site, etcd_journal, sql
from programs import with_programs
from runner import BUILD, main, same, true
from serving import has, status

sys.path.insert(0, BUILD + "/python")
import dmonitor

LIMIT, ITEM_COST = 400_000, 128
JOB = bytes(10_000 - ITEM_COST)
JOBS = LIMIT // 10_000
OPTIONS = "--max-queue-bytes", str(LIMIT)


def put(queue, item):
    """Return whether the server has accepted the item."""
    reply = queue.ask("PUT", item)
    true(reply["status"] == "success" or "--max-queue-bytes" in reply["message"], reply)
    return reply["status"] == "success"


def fill(queue, item=JOB):
    for count in range(10 * JOBS):
        if not put(queue, item):
            return count
    raise AssertionError("the server has no limit")


def reserve(queue):
    return queue.ask("TAKE", reserve=True)["token"]


def stored(site):
    return status(site)["queue_bytes"]


@contextmanager
def worker(site):
    """Yield a function that opens a queue in a new session."""
    with Push(site.tcp, os.urandom(4).hex(), lease_ms=60000) as client:
        yield lambda name, **settings: Queue(client, name, max_deliveries=1000, **settings)
        client.tell("BYE")


def backlog(site, *options):
    site.start(*OPTIONS, *options)
    with worker(site) as queue:
        same(fill(queue("jobs")), JOBS)
    return site


def work(jobs, results, result):
    token = reserve(jobs)
    true(put(results, result), "the server accepts the result")
    has(jobs.ask("ACK", token=token), count=1)


def store_and_fail(jobs, results):
    """Run jobs that fail after storing their results, until the server refuses one. Return the number of results."""
    for count in range(10 * JOBS):
        token = reserve(jobs)
        accepted = put(results, JOB)
        jobs.ask("RELEASE", token=token)
        if not accepted:
            return count
    raise AssertionError("the reserve has no limit")


def test_workers_drain_a_full_server_and_the_record_replays(programs):
    site = backlog(Site(programs), "--record", "record")
    with worker(site) as queue, worker(site) as other:
        jobs, results = queue("jobs"), queue("results")
        same(put(results, b""), False, "a client without a reserved item is no worker")
        token = reserve(jobs)
        same(put(other("results"), b""), False, "another client's reserved item does not count")
        jobs.ask("RELEASE", token=token)
        for _ in range(JOBS):
            work(jobs, results, JOB)
            same(put(jobs, b""), False)
    same(stored(site), LIMIT)
    site.stop()
    assert "all rules hold" in programs.run("monitor_check", "record")


def test_python_and_the_command_of_take_are_workers(programs):
    site = backlog(Site(programs))
    jobs, results = (dmonitor.WorkQueue(name=name, server=site.tcp, serializer=None) for name in ("jobs", "results"))
    with ExitStack() as reservations:
        for _ in range(JOBS // 2):
            results.put(reservations.enter_context(jobs.reserve()))
    same(stored(site), LIMIT)
    site.cli("take", "jobs", "--", BUILD + "/dmonitor", "--server", site.tcp, "put", "results")
    same((jobs.qsize(), results.qsize()), (JOBS // 2 - 1, JOBS // 2 + 1))


def test_the_reserve_is_bounded_and_a_greedy_worker_stops_no_other(programs):
    site = backlog(Site(programs))
    with worker(site) as greedy, worker(site) as queue:
        reserve(greedy("jobs"))
        fill(greedy("results"))
        same((fill(greedy("jobs")), stored(site)), (0, LIMIT * 9 // 8))
        for number in range(JOBS):
            put(greedy(f"greedy{number}"), JOB)
        same(stored(site), LIMIT * 5 // 4)

        jobs, results, finals = map(queue, ("jobs", "results", "finals"))
        work(jobs, results, JOB)
        store_and_fail(jobs, results)
        same(stored(site), LIMIT * 3 // 2)
        work(results, finals, JOB)
        for number in range(JOBS):
            store_and_fail(jobs, queue(f"failing{number}"))
        same(stored(site), LIMIT * 2)


def test_a_pipeline_that_enlarges_its_items_drains(programs):
    site = backlog(Site(programs))
    with worker(site) as queue:
        jobs, results = queue("jobs"), queue("results")
        token = reserve(jobs)
        count = JOBS + fill(jobs)
        jobs.ask("RELEASE", token=token)
        for _ in range(count):
            work(jobs, results, 2 * JOB)
            results.ask("TAKE")
        same(stored(site), 0)


def test_a_worker_that_follows_the_advice_of_its_error_loses_no_job(programs):
    site = backlog(Site(programs))
    jobs, results = (dmonitor.WorkQueue(name=name, server=site.tcp, serializer=None) for name in ("jobs", "results"))
    refusals = 0
    for _ in range(JOBS):
        with (reservation := jobs.reserve()) as job:
            try:
                results.put(2 * job)
            except dmonitor.NoRoom as error:
                true("A worker should keep its job and retry the put" in str(error), error)
                refusals += 1
                results.get()
                results.put(2 * job)
            same(reservation.deliveries, 1)
    true(refusals > 0, "the results have used up the reserve")


def test_the_limits_of_a_queue_stay_exact(programs):
    site = backlog(Site(programs))
    with worker(site) as queue:
        reserve(queue("jobs"))
        small, short = queue("small", max_bytes=ITEM_COST + 1), queue("short", capacity=1)
        assert "its max_bytes" in small.ask("PUT", b"xx")["message"]
        has(small.ask("PUT", b"x"), status="success")
        has(short.ask("PUT", b"x", b"y", timeout_ms=0), status="timeout", count=1)


def test_workers_drain_a_backlog_far_above_a_lowered_limit(programs):
    site = backlog(Site(programs))
    with worker(site) as queue:
        store_and_fail(queue("jobs"), queue("results"))
    site.stop()
    site.start("--max-queue-bytes", str(4 * LIMIT))
    with worker(site) as queue:
        has(queue("jobs").ask("PUT", *[JOB] * 2 * JOBS), status="success")
    site.stop()
    site.start("--max-queue-bytes", "1000")
    with worker(site) as queue:
        jobs, results = queue("jobs"), queue("results")
        for _ in range(3 * JOBS):
            work(jobs, results, JOB[:100])
        remaining = stored(site)
        store_and_fail(results, queue("finals"))
        true(stored(site) <= remaining * 3 // 2, "the reserve shrinks with the backlog")


def check_recovery(site, *recoveries):
    """No recovery refills the reserve, and a pipeline then still drains."""
    with worker(backlog(site)) as queue:
        count = JOBS + store_and_fail(queue("jobs"), queue("results"))
    for recover in recoveries:
        recover()
        with worker(site) as queue:
            same((store_and_fail(queue("jobs"), queue("results")), stored(site)), (0, LIMIT * 3 // 2))

    with worker(site) as queue:
        jobs, results, finals = map(queue, ("jobs", "results", "finals"))
        for _ in range(count):
            if results.ask("LENGTH").get("count", 0) == 0:
                work(jobs, results, JOB)
            work(results, finals, JOB)
            finals.ask("TAKE")
        same(stored(site), 0)


def take_over(site):
    standby = site.standby(*OPTIONS)
    site.stop()
    site.await_active(standby)


def test_a_restart_a_standby_and_a_backup_do_not_refill_the_reserve(programs):
    def restart():
        site.kill()
        site.start(*OPTIONS)

    def restore():
        site.command("--backup", "copy")
        site.stop()
        [(row,)] = sql("journal", "SELECT value FROM rows WHERE key = 'core'")
        same(row.split(b"\0")[3:], [b"reserve_base_bytes=%d\t" % LIMIT], "0.6.0 rejects unknown fields in sections 0 to 2")
        site.command("--restore", "copy")
        site.start(*OPTIONS)

    site = Site(programs)
    check_recovery(site, restart, lambda: take_over(site), restore)


def test_a_failover_in_etcd_does_not_refill_the_reserve(programs):
    site = Site(programs, etcd_journal(programs))
    check_recovery(site, lambda: take_over(site))


if __name__ == "__main__":
    main(with_programs)
