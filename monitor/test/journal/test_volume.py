"""Tests of a journal file on a small volume, and on a file system whose locks do not reach other mounts."""
import errno
import itertools
import os
import re
import shutil
import signal
import sys
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, suppress
from pathlib import Path

sys.dont_write_bytecode = True

from clients import Push, Queue, writing
from journals import Site
from programs import mounted, with_programs
from runner import BUILD, main, same, until

sys.path.insert(0, BUILD + "/python")
import dmonitor

MOVES = "moving the journal to a new file"
READER = """
import signal, sqlite3
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
journal = sqlite3.connect("volume/journal")
rows = journal.execute("SELECT * FROM rows")
print()
signal.sigwait([signal.SIGUSR1])
try:
    rows.fetchall()
finally:
    journal.close()
"""

# Kills the server before it deletes the previous journal's file with the suffix $CRASH.
CRASH_SHIM = """
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
int unlink(const char *path) {
    if (strstr(path, getenv("CRASH")) && unlinkat(AT_FDCWD, "armed", 0) == 0) raise(SIGKILL);
    return unlinkat(AT_FDCWD, path, 0);
}
"""

# As with a project quota, a regular file reports more free space than its directory.
PROJECT_SHIM = """
#include <sys/statvfs.h>
int fstatvfs(int file, struct statvfs *disk) {
    *disk = (struct statvfs){ .f_frsize = 4096, .f_blocks = 1 << 20, .f_bavail = 1 << 20 };
    return 0;
}
"""

# Each process behaves as if it had its own FUSE mount.
FUSE_SHIM = """
#include <sys/vfs.h>
int fstatfs(int file, struct statfs *status) { status->f_type = 0x65735546; return 0; }
int flock(int file, int operation) { return 0; }
"""


class Volume(Site):
    """A journal on a small file system of its own."""

    def __init__(self, programs, size):
        super().__init__(programs)
        os.makedirs("volume", exist_ok=True)
        holder = programs.start(shutil.which("env"), *mounted(f"mount -t tmpfs -o size={size} tmpfs volume; echo"), "sleep", "600")
        holder.stdout.readline()
        self.enter = [shutil.which("nsenter"), "--target", str(holder.pid), "--user", "--mount", "--wd", "--preserve-credentials"]
        self.path = f"/proc/{holder.pid}/cwd/volume"

    def launch(self, *options):
        with open("log", "a") as log:
            return self.programs.start(*self.enter, BUILD + "/monitor_server", "--bind", self.tcp, "--journal", "volume/journal",
                                       "--http", "127.0.0.1:*", *options, stderr=log)

    def restart(self, *options):
        self.kill()
        self.start(*options)

    def usage(self):
        """Return the journal's size as a fraction of its quota, from /metrics. The manual's alert uses this ratio."""
        address = re.findall(r"127.0.0.1:\d+", self.programs.log())[-1]
        with urllib.request.urlopen(f"http://{address}/metrics", timeout=30) as reply:
            found = dict(re.findall(r"^dmonitor_journal_(\w+)_bytes (.*)", reply.read().decode(), re.M))
        return float(found["size"]) / float(found["quota"])

    def queue(self, name="q", **settings):
        return closing(dmonitor.WorkQueue(name=name, server=self.tcp, serializer=None, retry_delay=0, **settings))

    def pause_reader(self):
        reader = self.programs.start(*self.enter, sys.executable, "-uc", READER)
        same(reader.stdout.readline(), "\n")
        return reader

    def crowd(self, share):
        """Let another file take this share of the free space, which puts a full journal above its quota."""
        Path(self.path, "ballast").write_bytes(bytes(int(shutil.disk_usage(self.path).free * share)))
        until(lambda: self.usage() > 1.1, "the server notices the other file")

    def fill(self):
        self.programs.run("/bin/sh", "-c", f"cat /dev/zero >>{self.path}/ballast", status=1)


def test_the_server_does_not_fill_a_small_volume_with_its_own_files(programs):
    for sync, size, value_bytes in ("process", "16m", 300000), ("process", "1m", 100000), ("full", "400k", 10000):
        site = Volume(programs, size).start("--sync", sync)
        for number in range(120):
            site.use("m", v=(value := os.urandom(value_bytes)))
            if number % 50 == 49:
                site.restart("--sync", sync)
        assert site.use("m")["found"] == {"v": value} and "cannot write" not in programs.log(), programs.log()
        site.stop()


def test_scattered_changes_do_not_outgrow_the_volume(programs):
    """Each small value is on a different SQLite page. Changing them all takes little space in the log, but rewrites a whole page
    per value when the log is applied to the database."""
    site = Volume(programs, "4m").start("--sync", "process")
    with Push(site.tcp, "client") as client:
        for number in range(350):
            client.enter(f"m{number // 10}")
            client.exit(f"m{number // 10}", **writing({f"large{number}": bytes(3000), f"small{number}": b"0"}))
        site.crowd(0.75)
        for number in range(35):
            client.enter(f"m{number}")
            client.exit(f"m{number}", **writing({f"small{number * 10 + each}": b"1" for each in range(10)}))
    site.stop()
    assert "cannot write" not in programs.log()


def test_a_full_volume_is_not_reported_as_a_wrong_key(programs):
    site = Volume(programs, "16m")
    site.tcp = "curve+tcp://127.0.0.1:*?keys=keys"
    site.active = site.launch()
    endpoint = site.active.stdout.readline().split()[1]
    site.fill()
    programs.run("dmonitor", "--server", endpoint + "?keys=ann.keys", "put", "q", "x", status=3)
    site.kill()


def test_the_server_continues_when_another_program_fills_the_volume(programs):
    """The journal's files already have enough spare space, as long as the state does not grow."""
    site = Volume(programs, "16m").start("--sync", "process")
    for number in range(60):
        site.use("m", v=os.urandom(50000))
        if number == 20:
            site.fill()
    site.stop()


def put_until_refused(queue, size, batch_bytes=200000):
    items = []
    while True:
        batch = [os.urandom(size) for _ in range(min(1000, max(1, batch_bytes // size)))]
        try:
            queue.put_many(batch, timeout=20)
        except dmonitor.Error as error:
            assert error.errno == errno.ENOSPC and "quota of disk space" in str(error), error
            assert "enlarge its volume" in str(error) and "--max-queue-bytes" not in str(error), error
            return items + batch[:error.added]
        items += batch


def take(queue, count):
    items = []
    while len(items) < count:
        items += queue.get_many(min(1000, count - len(items)), timeout=20)
    return items


def test_a_backlog_that_fills_the_volume_is_drained_across_restarts(programs):
    for mebibytes, size, sync in ((1, 1, "full"), (1, 20000, "process"), (4, 2100, "full"), (4, 1000000, "process"),
                                  (24, 8, "process"), (24, 20000, "full"), (64, 4100, "process"), (64, 1000000, "full")):
        site = Volume(programs, f"{mebibytes}m").start("--sync", sync)
        with site.queue() as queue:
            items = put_until_refused(queue, size)
            assert len(items) * (size + 600) > (mebibytes << 20) / 5, f"{len(items)} items of {size} bytes"
            until(lambda: site.usage() > 0.8 or len(items) == 1, "the alert fires")
            site.restart("--sync", sync)
            site.use("door", counter=b"1")
            taken = take(queue, len(items) // 2)
            site.stop()
            site.start("--sync", sync)
            assert taken + take(queue, len(items) - len(taken)) == items
        until(lambda: site.usage() < 0.1 and os.path.getsize(site.path + "/journal") < 200000 * mebibytes, "the space is free")
        with site.queue() as queue:
            assert len(put_until_refused(queue, size)) > 0.9 * len(items)
        site.cli("discard", "q")
        until(lambda: site.usage() < 0.1, "the alert ends")
        site.stop()
        assert "cannot write" not in programs.log() and "rewriting" not in programs.log(), programs.log()


def test_every_item_of_a_full_volume_can_be_reserved_and_fail_at_once(programs):
    site = Volume(programs, "8m").start()
    with site.queue(max_deliveries=1) as queue:
        count = len(put_until_refused(queue, 1))
    with Push(site.tcp, "worker") as client:
        handle = Queue(client, "q")
        for _ in range(0, count, 1000):
            handle.ask("TAKE", count=1000, reserve=True)
        site.cli("evict", "worker")
    site.restart()
    assert str(count) in site.cli("retry", "q")
    until(lambda: site.usage() > 9 / 8, "the deliveries count")
    site.use("semaphore", counter=b"1")
    with site.queue() as queue:
        take(queue, count)
    assert "cannot write" not in programs.log()


def is_refused(function, *arguments):
    try:
        function(*arguments)
        return False
    except dmonitor.NoRoom:
        return True


def backlog_above_quota(programs, size, share=0.25):
    """Return a server whose queue q exceeds the quota, and the number of its items."""
    site = Volume(programs, "8m").start("--sync", "process")
    with site.queue() as queue:
        count = len(put_until_refused(queue, size))
    site.crowd(share)
    return site, count


def test_workers_with_results_drain_a_backlog_above_the_quota(programs):
    """With a share of 0.8, the journal is as full as 0.4.0, which had no quota, could leave it."""
    for job_bytes, result_bytes, share in (100000, 500, 0.25), (100000, 60000, 0.8), (3000, 20000, 0.5):
        site, count = backlog_above_quota(programs, job_bytes, share)
        site.restart("--sync", "process")
        with site.queue() as jobs, site.queue("results") as results:
            assert is_refused(results.put, b"without a reserved item")
            with jobs.reserve(), dmonitor.DistributedMonitor("m", site.tcp) as monitor:
                monitor.raw["result"] = bytes(result_bytes)
                programs.run("dmonitor", "--server", site.tcp, "put", "results", "from another process", status=1)
                results.put(b"an empty queue would be exempt from the limit")
            for _ in range(count - 1):
                with jobs.reserve(timeout=20):
                    results.put(bytes(result_bytes))
                results.get(timeout=20)
            same(jobs.qsize(), 0)
        site.stop()
    assert "cannot write" not in programs.log()


def test_many_workers_store_large_results_at_once(programs):
    site = Volume(programs, "16m").start("--sync", "process")
    with site.queue() as jobs, site.queue("results") as results:
        count = len(put_until_refused(jobs, 100000))
        with ExitStack() as workers:
            for _ in range(count * 2 // 3):
                results.put(workers.enter_context(jobs.reserve()))
            assert site.usage() > 1.3
        same(jobs.qsize() + results.qsize(), count)
    assert "cannot write" not in programs.log()


def test_restarts_do_not_let_a_worker_fill_the_volume(programs):
    site = Volume(programs, "2m").start("--sync", "process")
    with site.queue() as jobs, site.queue("results") as results:
        put_until_refused(jobs, 20000)
        with jobs.reserve():
            while put_until_refused(results, 30000, batch_bytes=1):
                site.restart("--sync", "process")
                assert os.path.getsize(site.path + "/journal") < 0.85 * (2 << 20)


def store_and_fail_until_refused(jobs, results):
    for count in itertools.count():
        with suppress(KeyError), jobs.reserve(timeout=20) as job:
            refused = is_refused(results.put, job, True, 20)
            raise KeyError
        if refused:
            return count


def drain_pipeline(jobs, results, finals):
    """Move every item to the last queue and consume it there, the later stage first. Return the number of items."""
    for count in itertools.count():
        if results.empty():
            if jobs.empty():
                return count
            with jobs.reserve(timeout=20) as job:
                results.put(job, timeout=20)
        with results.reserve(timeout=20) as result:
            finals.put(result, timeout=20)
        with finals.reserve(timeout=20):
            pass


def test_restarts_do_not_let_failing_workers_fill_the_volume(programs):
    for mebibytes, size in (1, 2100), (4, 20000), (4, 300000):
        site = Volume(programs, f"{mebibytes}m").start("--sync", "process")
        with site.queue(max_deliveries=10000) as jobs, site.queue("results") as results, site.queue("finals") as finals:
            count = len(put_until_refused(jobs, size))
            for restarts in itertools.count(1):
                count += (stored := store_and_fail_until_refused(jobs, results))
                site.restart("--sync", "process")
                free = (mebibytes << 20) - os.path.getsize(site.path + "/journal")
                assert free > (0.07 * (mebibytes << 20) if restarts <= 8 else 100000), (size, restarts, free)
                if stored == 0:
                    break
            use_every_lock(site, "with a full reserve")
            dmonitor.Event("full", site.tcp).set()
            same(drain_pipeline(jobs, results, finals), count)
        site.stop()
    assert "cannot write" not in programs.log()


def test_a_pipeline_drains_after_failing_workers_have_used_up_the_reserve(programs):
    site = Volume(programs, "8m").start("--sync", "process")
    with site.queue(max_deliveries=1000) as jobs, site.queue("results") as results, site.queue("finals") as finals:
        count = len(put_until_refused(jobs, 200000)) + store_and_fail_until_refused(jobs, results)
        same(drain_pipeline(jobs, results, finals), count)
    assert "cannot write" not in programs.log()


def test_the_command_of_take_stores_its_result_above_the_quota(programs):
    site, _ = backlog_above_quota(programs, 100000)
    programs.environment.update(DMONITOR_SERVER=site.tcp, PYTHONPATH=BUILD + "/python", PYTHONDONTWRITEBYTECODE="1")
    site.cli("take", "q", "--", BUILD + "/dmonitor", "put", "results", "done")
    site.cli("take", "q", "--", sys.executable, "-c", "import dmonitor; dmonitor.Queue(name='r').put(bytes(20000))")
    assert site.usage() > 1 and site.cli("take", "results") == "done"


def test_the_reserve_is_bounded_and_a_greedy_worker_stops_no_other(programs):
    for size in 50000, 2100, 500, 1:
        site, count = backlog_above_quota(programs, 100000)
        before = site.usage()
        with site.queue() as jobs, site.queue("results") as results, site.queue("more") as more:
            with jobs.reserve() as job:
                results.put(b"an empty queue would be exempt from the limit")
                for queue in jobs, more:
                    while not is_refused(queue.put, bytes(size)):
                        assert site.usage() < 2 * before, "the reserve has no limit"
                with jobs.reserve():
                    results.put(job[:50000])
            use_every_lock(site, "after a greedy worker")
        site.stop()
    assert "cannot write" not in programs.log()


def use_every_lock(site, name):
    """Use new locks that keep variables in the server."""
    with dmonitor.Semaphore(10, name=name + "/semaphore", server=site.tcp):
        with dmonitor.BoundedSemaphore(2, name=name + "/bounded", server=site.tcp):
            with dmonitor.ReadWriteLock(name, site.tcp).read():
                pass
    barrier = dmonitor.Barrier(2, name=name + "/barrier", server=site.tcp)
    with ThreadPoolExecutor(2) as pool:
        same(sorted(pool.map(barrier.wait, [20, 20])), [0, 1])
    barrier.abort()


def test_locks_work_when_variables_have_filled_the_journal(programs):
    def store(number, size):
        with dmonitor.DistributedMonitor(f"m{number}", site.tcp) as monitor:
            monitor.raw["data"] = bytes(size)

    site, numbers = Volume(programs, "4m").start("--sync", "process"), itertools.count()
    for size in 100000, 1000, 1:
        while not is_refused(store, next(numbers), size):
            assert site.usage() < 2
    events = next(count for count in itertools.count() if is_refused(dmonitor.Event(f"event{count}", site.tcp).set))
    assert events > 50
    use_every_lock(site, "at the quota")
    site.crowd(0.8)
    use_every_lock(site, "far above the quota")
    site.restart()
    use_every_lock(site, "after a restart")
    assert "cannot write" not in programs.log()


def test_a_short_queue_works_when_variables_have_filled_the_journal(programs):
    site = Volume(programs, "4m").start("--sync", "process")
    for number in range(12):
        site.use(f"m{number}", v=bytes(100000))
    site.crowd(0.75)
    with site.queue() as queue:
        for _ in range(3):
            items = put_until_refused(queue, 10000, batch_bytes=1)
            assert 1 < len(items) < 10 and take(queue, len(items)) == items, len(items)


def test_the_operator_can_disable_the_quota(programs):
    site = Volume(programs, "8m").start("--no-quota", "--sync", "process")
    with site.queue() as queue:
        for _ in range(55):
            queue.put(bytes(100000), timeout=20)
        same(len(take(queue, 55)), 55)


def test_a_file_that_was_once_larger_keeps_its_quota(programs):
    site = Volume(programs, "24m").start("--no-quota", "--sync", "process")
    with site.queue() as queue:
        for _ in range(180):
            queue.put(bytes(100000), timeout=20)
        take(queue, 130)
        site.restart("--sync", "process")
        assert 30 < (added := len(put_until_refused(queue, 100000))) < 60, added
    assert "cannot write" not in programs.log()


def test_the_quota_follows_the_directorys_limit(programs):
    programs.environment.update(programs.shim(PROJECT_SHIM))
    site = Volume(programs, "4m").start()
    with site.queue() as queue:
        items = put_until_refused(queue, 100000)
        assert take(queue, len(items)) == items
    assert "cannot write" not in programs.log()


def test_simultaneous_large_puts_do_not_overshoot(programs):
    def produce(_):
        with site.queue() as queue:
            return put_until_refused(queue, 500000)

    site = Volume(programs, "8m").start()
    with ThreadPoolExecutor(20) as pool:
        items = sum(pool.map(produce, range(20)), [])
    with site.queue() as queue:
        assert items and sorted(take(queue, len(items))) == sorted(items)
    assert "cannot write" not in programs.log()


def test_a_forgotten_reader_does_not_stop_even_a_full_server(programs):
    for size in 100, 20000:
        site = Volume(programs, "6m").start()
        os.chmod(site.path + "/journal", 0o640)
        with site.queue() as queue, dmonitor.Lock(name="door", server=site.tcp):
            items = put_until_refused(queue, size)
            reader, moves = site.pause_reader(), programs.log().count(MOVES)
            while programs.log().count(MOVES) == moves:
                half = len(items) // 2
                assert take(queue, half) == items[:half]
                items = items[half:] + put_until_refused(queue, size)
            queue.qsize()
            files = sum(file.stat().st_blocks * 512 for file in Path(site.path).iterdir())
            assert shutil.disk_usage(site.path).used < files + 1000000, "the reader keeps the old files' space"
            reader.send_signal(signal.SIGUSR1)
            assert "sqlite3." in programs.finish(reader, 1)
            Path(site.path, "journal.partial").write_text("as after a crash during the move")
            site.restart()
            assert take(queue, len(items)) == items
        site.stop()
        same(os.stat(site.path + "/journal").st_mode & 0o777, 0o640)
        same(sorted(os.listdir(site.path)), ["journal", "journal.tokens", "journal.tokens.lock"])
    assert "cannot write" not in programs.log() and "rewriting" not in programs.log(), programs.log()


def test_a_crash_during_the_move_loses_no_item(programs):
    for suffix in "journal-wal", "journal-shm":
        programs.environment.update(programs.shim(CRASH_SHIM), CRASH=suffix)
        site = Volume(programs, "4m").start()
        site.cli("put", "q", "a", "b", "c")
        site.restart()
        site.pause_reader()
        Path("armed").touch()
        writer = programs.start("/bin/sh", "-c", f"head -c 900000 /dev/zero | '{BUILD}/dmonitor' --server {site.tcp} put q")
        programs.finish(site.active, -signal.SIGKILL)
        os.killpg(writer.pid, signal.SIGKILL)
        with site.start().queue() as queue:
            same(queue.qsize(), 4)
        site.stop()


def test_a_reader_is_left_alone_while_there_is_room(programs):
    site = Volume(programs, "64m").start()
    with site.queue() as queue:
        queue.put_many([bytes(1000)] * 100)
        until(lambda: site.usage() > 0.004, "the fold")
        reader = site.pause_reader()
        queue.put_many([bytes(20000)] * 500)
        until(lambda: site.usage() > 0.37, "the fold of these items")
        queue.qsize()
    assert MOVES not in programs.log()
    reader.send_signal(signal.SIGUSR1)
    programs.finish(reader)


def test_without_reliable_locks_only_one_server_stays_active(programs):
    site = Site(programs)
    programs.environment.update(programs.shim(FUSE_SHIM))
    with site.logs("is on a FUSE file system"):
        first = site.start().active
    site.refuses("--standby is refused", "--standby")
    underlying = shutil.which("env"), "-u", "LD_PRELOAD", BUILD + "/monitor_server", "--bind", site.tcp + "3"
    assert "also used through FUSE" in programs.run(*underlying, "--journal", "journal", "--standby", status=1)
    site.use("m", v=b"kept")
    site.await_fold()
    first.send_signal(signal.SIGSTOP)
    site.tcp += "2"
    site.start()
    with site.logs("another server has opened"):
        first.send_signal(signal.SIGCONT)
    programs.finish(first, 1)
    same(site.use("m")["found"], {"v": b"kept"})


def test_a_standby_works_on_one_fuse_mount(programs):
    site = Site(programs)
    programs.environment.update(programs.shim(FUSE_SHIM.replace("int flock", "int unused")))
    site.start("--standby").use("m", v=b"kept")
    for _ in range(2):
        standby = site.standby()
        site.kill()
        site.await_active(standby)
    for end in site.kill, site.stop:
        end()
        same(site.start("--standby").use("m")["found"], {"v": b"kept"})
    site.kill()
    Path("journal-shared").write_text("another-boot " + Path("journal-shared").read_text().partition(" ")[2])
    site.refuses("--standby is refused; pass --assume-one-mount", "--standby")
    os.truncate("log", 0)
    same(site.start("--standby", "--assume-one-mount").use("m")["found"], {"v": b"kept"})
    assert "FUSE" not in programs.log()


if __name__ == "__main__":
    main(with_programs)
