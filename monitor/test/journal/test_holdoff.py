"""Tests of the hold-off. A journal that may lack recent changes, such as a restored copy, may not list all current owners. A
server that loads one therefore grants nothing until their leases have expired."""
import os
import shutil
import signal
import subprocess
import sys
import time
from contextlib import ExitStack

sys.dont_write_bytecode = True

from clients import Polling, Push, Queue
from runner import BUILD, main, same, until
from serving import WAY, Kept, has, status, with_server

import dmonitor

HOUR_MS = 3600000


def connect(server, name, **fields):
    return Push(server.ipc.removeprefix(WAY), name, **fields)


def run(program, *words):
    return subprocess.run([f"{BUILD}/{program}", *words], capture_output=True, text=True, timeout=20)


def cli(server, *words):
    return run("dmonitor", "--server", server.ipc, *words)


def restart_stale(server, *options):
    """Restart the server on a copy of its journal. The new inode makes the server treat the journal as stale."""
    server.kill(signal.SIGTERM)
    shutil.copy(server.journal, server.journal + ".copy")
    os.rename(server.journal + ".copy", server.journal)
    server.start(*options)


def remaining_ms(server):
    return status(server).get("holdoff_ms", 0)


def test_waiters_are_served_in_order_after_the_longest_lease(_):
    with Kept("--lease-ms", "200", "--record", "RECORD") as server, ExitStack() as stack:
        with connect(server, "owner", lease_ms=1500) as owner:
            owner.enter("door")
            jobs = Queue(owner, "jobs")
            jobs.ask("PUT", b"job")
            has(jobs.ask("TAKE", count=1, max_bytes=100, reserve=True), status="delivered")
            begin = time.monotonic()
            restart_stale(server)
        first, second, worker = (stack.enter_context(connect(server, name, lease_ms=HOUR_MS)) for name in ("b", "a", "worker"))
        first.start("ENTER", "door")
        until(lambda: status(server, "door")["line_length"] == 1, "the first client is queued")
        second.start("ENTER", "door")
        Queue(worker, "jobs").start("TAKE", count=1, max_bytes=100)
        has(worker.next(), status="delivered")
        assert time.monotonic() - begin >= 1.5
        has(first.next(), status="granted", abandoned=True)
        first.exit("door")
        has(second.next(), status="granted")
        server.kill(signal.SIGTERM)
        assert "another inode than at the last start; granting no monitor or item for 1500 ms" in server.said, server.said
        checked = run("monitor_check", server.folder + "/record")
        same(checked.returncode, 0, checked.stdout + checked.stderr)


def test_no_request_obtains_a_monitor_or_an_item(_):
    with Kept("--lease-ms", str(HOUR_MS)) as server:
        cli(server, "put", "jobs", "failed", "--max-deliveries", "1")
        cli(server, "take", "jobs", "--", "false")
        restart_stale(server)
        same(cli(server, "put", "jobs", "ready").returncode, 0)
        with connect(server, "rival") as rival, Polling(server.ipc.removeprefix(WAY), "poller") as poller:
            for fields in {"timeout_ms": 0}, {"timeout_ms": 10, "lend": True}:
                has(rival.ask("ENTER", "door", **fields), status="timeout")
            has(poller.ask("ENTER", "door"), status="queued")
            has(poller.ask("CHECK_GRANT", "door"), status="queued")
        lock = dmonitor.Lock("other", server.ipc)
        same((lock.acquire(blocking=False), lock.locked()), (False, True))
        busy = cli(server, "run", "door", "--try", "--", "true").returncode
        for words, expected in ((["take", "jobs", "--all"], busy), (["take", "jobs", "--failed"], busy),
                                (["take", "jobs", "--failed", "--peek"], busy), (["queues"], 0), (["list"], 0)):
            done = cli(server, *words)
            same((done.returncode, done.stderr.count("grants no monitor or item for another 3")), (expected, 1), done.stderr)
        assert busy != 0 and "\ndmonitor_holdoff_seconds 3" in cli(server, "metrics").stdout


def test_only_a_restore_shortens_the_holdoff(_):
    with Kept("--lease-ms", "200") as server:
        with connect(server, "owner", lease_ms=HOUR_MS):
            restart_stale(server)
        for restart in server.restart, lambda: restart_stale(server), server.restart:
            assert HOUR_MS - 60000 < remaining_ms(server) <= HOUR_MS
            restart()
        server.kill()
        assert "stale at an earlier start; granting no monitor or item for 3" in server.said, server.said
        same(run(*server.said.rpartition(": ")[2].split()).returncode, 0, "the command that the warning suggests")
        server.start()
        same(cli(server, "run", "door", "--try", "--", "true").returncode, 0)


def test_an_idle_server_stores_the_end_of_the_holdoff(_):
    with Kept("--lease-ms", "200") as server:
        restart_stale(server)
        until(lambda: remaining_ms(server) == 0, "the hold-off ends")
        server.restart()
        server.kill()
        same(server.said, "")


if __name__ == "__main__":
    main(with_server)
