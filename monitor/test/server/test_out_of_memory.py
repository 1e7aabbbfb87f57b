"""A server that runs out of memory refuses new data, and still serves the clients that remove some."""
import itertools
import os
import queue
import resource
import subprocess
import sys
from contextlib import suppress
from pathlib import Path

sys.dont_write_bytecode = True

from clients import Polling, writing
from programs import with_programs
from runner import BUILD, Skip, main, same, until

sys.path.insert(0, BUILD + "/python")
import dmonitor

MIB = 1 << 20
PLAIN, CURVE = "tcp://127.0.0.1:*", "curve+tcp://127.0.0.1:*"
DIES_WITH_THE_TEST = "setpriv", "--pdeathsig", "KILL"  # a test that hangs is killed, and cannot clean up
JOURNAL = ("--journal", "journal", "--sync", "process")


class Server:
    """A server that starts through `wrapper`, a command that sets a memory limit and then calls exec."""

    def __init__(self, programs, wrapper, endpoint=PLAIN, *options):
        self.programs, self.wrapper, self.endpoint, self.options = programs, wrapper, endpoint, options
        self.start()

    def start(self):
        keys = "?keys=keys" * self.endpoint.startswith("curve")
        with open(self.programs.folder + "/log", "w") as log:
            self.process = self.programs.start("/usr/bin/env", *self.wrapper, *DIES_WITH_THE_TEST, BUILD + "/monitor_server",
                                               "--bind", self.endpoint + keys, *self.options, stderr=log)
        ready = self.process.stdout.readline()
        assert ready, f"the server exited with status {self.process.wait()}: {self.programs.log()}"
        self.endpoint = self.programs.environment["DMONITOR_SERVER"] = ready.split()[1]
        os.environ["DMONITOR_KEYS"] = self.programs.environment["DMONITOR_KEYS"]

    def restart(self):
        self.process.kill()
        self.process.wait()
        self.start()

    def queue(self, name="jobs"):
        return dmonitor.WorkQueue(name=name, server=self.endpoint, serializer=None)

    def used_bytes(self, field):
        return int(Path(f"/proc/{self.process.pid}/status").read_text().split(field + ":")[1].split()[0]) * 1024


def data_limit(mib):
    return "prlimit", f"--data={mib * MIB}"


def address_limit(mib):
    return "prlimit", f"--as={mib * MIB}"


def fill(queues, size, count=1):
    """Put batches into each queue in turn until the server refuses one. Return the number of items."""
    for batches, jobs in enumerate(itertools.cycle(queues)):
        assert batches * size * count < 100 * MIB, "the server ignores its memory limit"
        try:
            jobs.put_many([b"x" * size] * count, timeout=20)
        except dmonitor.NoRoom as error:
            assert "The server is out of memory" in str(error) and "--max-queue-bytes" not in str(error), error
            return batches * count


def drain(jobs):
    taken = 0
    try:
        while jobs.qsize() > 0:
            taken += len(jobs.get_many(1000, timeout=20))
    except queue.Empty:
        raise AssertionError(f"the server hangs after {taken} items") from None
    return taken


def fill_and_drain(server, size, count=1):
    programs = server.programs
    stored = fill([server.queue()], size, count)
    assert stored * (size + 128) > 2 * MIB, stored
    for _ in range(3):
        stored += fill([server.queue()], size, count)
    same(programs.log().count("out of memory"), 1)
    if server.options:
        server.restart()
    assert str(stored) in programs.run("dmonitor", "queues").replace(",", "")
    programs.run("dmonitor", "run", "lock", "true")
    with server.queue().reserve(timeout=20) as item:
        same(len(item), size)
    same(drain(server.queue()), stored - 1)
    assert fill([server.queue()], size, count) > stored / 2
    server.queue().discard()
    server.queue().put(b"x" * size)


def test_tiny_items_under_an_address_space_limit(programs):
    fill_and_drain(Server(programs, address_limit(36)), 10, 1000)


def test_the_largest_items_under_a_data_limit(programs):
    fill_and_drain(Server(programs, data_limit(24)), MIB)


def test_a_journal_and_a_restart_under_the_same_limit(programs):
    fill_and_drain(Server(programs, data_limit(32), PLAIN, *JOURNAL), 100_000, 10)


def is_refused(results, item):
    try:
        results.put(item, timeout=20)
    except dmonitor.NoRoom:
        return True
    return False


def test_workers_with_results_drain_a_full_server(programs):
    for job_bytes, result_bytes, count in (100_000, 500, 1), (MIB, 900_000, 1), (10, 500, 1000):
        server = Server(programs, data_limit(32))
        jobs, results = server.queue(), server.queue("results")
        stored = fill([jobs], job_bytes, count)
        fill([server.queue("filler")], 300, 10)
        assert is_refused(results, b"without a reserved item")
        for _ in range(min(stored, 200)):
            with jobs.reserve(timeout=20):
                results.put(b"x" * result_bytes, timeout=20)


def test_a_greedy_worker_stops_at_its_share_of_the_reserve(programs):
    for mib in 32, 40, 48, 56:
        server = Server(programs, data_limit(mib))
        jobs, results = server.queue(), server.queue("results")
        count = fill([jobs], 50_000)
        with jobs.reserve():
            count += fill([results], 50_000)
        reserve = 3 * MIB + count * 50_000 / 2
        free = mib * MIB - server.used_bytes("VmData")
        assert free > 3 * MIB + reserve * 5 / 8 - 0.6 * MIB, (mib, free, reserve)


def test_greedy_and_failing_workers_leave_enough_memory(programs):
    """They leave enough for other workers, and for a restart under the same limit. An eighth of the reserve remains for the
    last result, so the limit must be high enough for that eighth to hold the result and its copies in transit."""
    for size, limit, endpoint in (50_000, data_limit(40), PLAIN), (MIB, data_limit(96), PLAIN), (50_000, address_limit(80), CURVE):
        server = Server(programs, limit, endpoint, "--journal", f"journal{len(programs.started)}", "--sync", "process")
        jobs = dmonitor.WorkQueue(name="jobs", server=server.endpoint, serializer=None, max_deliveries=10000, retry_delay=0)
        results, finals = server.queue("results"), server.queue("finals")
        count = fill([jobs], size)
        with jobs.reserve():
            count += fill([results], size) - 1
        for failures in itertools.count():
            assert failures * size < 100 * MIB, "the reserve has no limit"
            with suppress(KeyError), jobs.reserve(timeout=20) as job:
                refused = is_refused(results, job)
                raise KeyError
            if refused:
                break
        assert failures > 0, "the greedy worker has stopped the others"

        with results.reserve(timeout=20) as result:
            finals.put(result, timeout=20)
        server.restart()
        same(sum(map(drain, (jobs, results, finals))), count + failures)


def test_an_encrypted_endpoint(programs):
    fill_and_drain(Server(programs, address_limit(64), CURVE), MIB)


def test_many_encrypted_clients_at_once(programs):
    """libzmq aborts if it finds no memory, and each handshake needs new mappings."""
    server = Server(programs, data_limit(56), CURVE)
    fill([server.queue()], MIB)

    def burst(count, arguments):
        script = f'exec "$0" {arguments} < item > out$1'
        clients = [programs.start("/bin/sh", "-c", script, BUILD + "/dmonitor", str(number)) for number in range(count)]
        until(lambda: server.process.poll() is not None or all(client.poll() is not None for client in clients),
              "the clients finish", 60)
        same(server.process.poll(), None, programs.log())
        return sum(os.path.getsize(f"{programs.folder}/out{number}") // MIB for number in range(count))

    Path(programs.folder, "item").write_bytes(b"x" * MIB)
    burst(32, "put jobs")
    stored = server.queue().qsize()
    same(burst(stored, "take jobs"), stored)


def test_the_refusal_names_idle_consumers(programs):
    """The server keeps the last batch that it sent to each consumer, so idle consumers use memory even if the queue is empty."""
    server = Server(programs, data_limit(16))
    jobs, consumers = server.queue(), []
    try:
        for _ in range(16):
            jobs.put(b"x" * MIB)
            consumers.append(server.queue())
            consumers[-1].get()
        raise AssertionError("the server ignores its memory limit")
    except dmonitor.NoRoom as error:
        assert "jobs: The server is out of memory; " in str(error) and "close idle consumers" in str(error), error
    for consumer in consumers:
        consumer.close()
    jobs.put(b"x" * MIB)


def test_the_limit_of_a_cgroup(programs):
    """The cgroup files are fakes in a mount namespace. The kernel thus enforces no limit, so the test checks the peak RSS."""
    script = ("mount -t tmpfs none /sys/fs/cgroup && (cd /sys/fs/cgroup && mkdir memory && "
              f"echo {32 * MIB} | tee memory.max > memory/memory.limit_in_bytes) && exec \"$@\"")
    wrapper = "unshare", "--map-root-user", "--mount", "sh", "-c", script, "sh"
    if subprocess.run([*wrapper, "true"], capture_output=True).returncode != 0:
        raise Skip("cannot create a mount namespace")
    server = Server(programs, wrapper)
    fill_and_drain(server, 100_000)
    assert server.used_bytes("VmHWM") < 32 * MIB


def test_small_holes_are_reused_but_are_not_headroom(programs):
    server = Server(programs, data_limit(80))
    first, second, large = map(server.queue, ("first", "second", "large"))
    fill([first] * 8 + [second], 10_000)
    taken = drain(first)
    assert fill([first], 10_000) > taken / 2
    drain(first)
    stored = fill([large], 100_000)
    same(drain(large), stored)


def test_a_commit_has_spare_memory(programs):
    """The limit leaves enough for the request and the item, but not for the journal's copies."""
    server = Server(programs, (), PLAIN, *JOURNAL)
    jobs = server.queue()
    jobs.put(b"")
    resource.prlimit(server.process.pid, resource.RLIMIT_DATA, (server.used_bytes("VmData") + 3 * MIB, resource.RLIM_INFINITY))
    jobs.put(b"x" * 900_000, timeout=20)
    same(drain(jobs), 2)


def test_variables_cannot_grow_and_the_record_replays(programs):
    server = Server(programs, data_limit(16), PLAIN, "--record", "record")
    with Polling(server.endpoint, "writer") as client:
        def write(monitor, size):
            client.enter(monitor)
            return client.ask("EXIT", monitor, leave=True, **writing({"v": b"x" * size}))

        name, reply = next((name, reply) for name in map(str, range(200)) if "code" in (reply := write(name, 100_000)))
        assert reply["code"] == "limit" and "The server is out of memory" in reply["message"], reply
        same(write(name, 0)["code"], "limit")
        same(fill([server.queue()], 1), 0)
        same([write(monitor, size)["status"] for monitor, size in [("0", 100_000), ("1", 0)]], ["success"] * 2)
    server.process.terminate()
    programs.finish(server.process)
    assert "all rules hold" in programs.run("monitor_check", "record")


if __name__ == "__main__":
    main(with_programs)
