"""With default settings, no job disappears before a consumer has it, and none fails unnoticed."""
import os
import socket
import subprocess
import sys

sys.dont_write_bytecode = True

from clients import Push, Queue
from runner import BUILD, main, same, until
from serving import has, manual_clock, queue_status, with_server


def cli(server, *words, **how):
    how = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE, **how}
    return subprocess.Popen([BUILD + "/dmonitor", "--server", server.ipc, *words], text=True, **how)


def finish(process):
    output, errors = process.communicate(timeout=50)
    return process.returncode, output, errors


def fill(server, count):
    same(finish(cli(server, "put", "jobs", *map(str, range(count))))[0], 0)


def counts(server, *names):
    return [queue_status(server, "jobs").get(name, 0) for name in names]


def test_a_reader_that_leaves_takes_only_what_it_has_read(server):
    fill(server, 1000)
    for turn, pair in enumerate((os.pipe, lambda: [end.detach() for end in socket.socketpair()])):
        reading, writing = pair()
        take = cli(server, "take", "jobs", "--follow", stdout=writing)
        os.close(writing)
        same([os.read(reading, 1 << 16) for _ in range(100)], [b"%d\n" % (100 * turn + number) for number in range(100)])
        os.close(reading)
        same((finish(take)[0], counts(server, "ready", "reserved")), (1, [900 - 100 * turn, 0]))
    assert '"deliveries":1,"text":"200"' in finish(cli(server, "take", "jobs", "--json"))[1]


def test_an_unread_or_half_read_item_stays(server):
    same(finish(cli(server, "put", "jobs", "long"))[0] + finish(cli(server, "put", "jobs", "later", "--delay", "1000"))[0], 0)
    for words in (), ("--delayed",):
        take = cli(server, "take", "jobs", *words)
        same(os.read(take.stdout.fileno(), 1), b"l")
        take.stdout.close()
        same((take.wait(), counts(server, "ready", "delayed")), (1, [1, 1]))
        take.stderr.close()


def test_a_signal_returns_the_item_that_waits_in_the_pipe(server):
    fill(server, 3)
    take = cli(server, "take", "jobs", "--all")
    until(lambda: counts(server, "ready", "reserved") == [2, 1], "one item is in the pipe, and the others are free")
    take.terminate()
    take.wait()
    same((finish(take)[1], counts(server, "ready")), ("0\n", [3]))


def test_a_quick_reader_gets_everything_in_order(server):
    fill(server, 3000)
    same(finish(cli(server, "take", "jobs", "--all"))[:2], (0, "".join(f"{number}\n" for number in range(3000))))
    same(queue_status(server, "jobs"), {})


def reserve(queue):
    return queue.ask("TAKE", reserve=True, timeout_ms=0)


def delay_of(server):
    """Advance the clock until the delayed item is ready, and return that time in ms."""
    elapsed = 0
    while counts(server, "delayed") == [1]:
        server.advance(200)
        elapsed += 200
    return elapsed


@manual_clock
def test_a_released_job_waits_one_second_and_then_twice_as_long(server):
    with Push(server.ipc, "worker", lease_ms=600000) as client:
        (queue := Queue(client, "jobs")).ask("PUT", b"job")
        reserve(queue)
        queue.ask("UNDO")
        delays = [delay_of(server)]
        for _ in range(5):
            queue.ask("RELEASE", token=reserve(queue)["token"])
            delays.append(delay_of(server))
        same((delays, counts(server, "failed")), ([0, 1000, 2000, 4000, 8000, 0], [1]))


@manual_clock
def test_only_the_default_delay_spares_a_first_crash(server):
    def crash(**settings):
        with Push(server.ipc, os.urandom(4).hex(), lease_ms=600000) as client:
            has(reserve(Queue(client, "jobs", **settings)), status="delivered")
            client.tell("BYE", abandoned=True)
        return delay_of(server)

    with Push(server.ipc, "producer", lease_ms=600000) as client:
        (queue := Queue(client, "jobs")).ask("PUT", b"job")
        same([crash(), crash()], [0, 2000])
        queue.ask("TAKE")
        queue.ask("PUT", b"job")
        same(crash(retry_delay_ms=1000), 1000)


def test_join_fails_while_the_queue_has_failed_items(server):
    same(finish(cli(server, "put", "jobs", "a", "b", "--max-deliveries", "1"))[0], 0)
    join = cli(server, "join", "jobs")
    until(lambda: counts(server, "joiners") == [1], "join waits")
    finish(cli(server, "take", "jobs", "--count", "2", "--", "false"))
    for status, _, errors in finish(join), finish(cli(server, "join", "jobs")):
        assert status == 1 and all(text in errors for text in ("2 failed items", "retry", "take --failed")), errors
    finish(cli(server, "take", "jobs", "--failed", "--all"))
    same(finish(cli(server, "join", "jobs")), (0, "", ""))


if __name__ == "__main__":
    main(with_server, jobs=2)
