"""Tests of producer_consumer --storage server."""
import re
import signal
import sys

sys.dont_write_bytecode = True

from joining import Program, Server, no_program_left, status
from runner import main

QUEUE = ("producer_consumer", "--storage", "server")
FAST = ("--produce-time", "0", "--consume-time", "0")
STUCK = ("--producers", "1", "--consumers", "1", "--produce-time", "0", "--consume-time", "1 h", "--batch", "3")
RIGHT = "audit: passed: "


def join(server, *roles):
    return [Program("producer_consumer", "--join", server.tcp, "--role", role) for role in roles]


def test_every_item_is_shown_and_audited():
    for options in ((), ("--ack",), ("--batch", "3"), ("--batch", "7", "--ack", "--capacity", "2")):
        demo = Program(*QUEUE, *FAST, *options)
        demo.ends(0, "40 items produced and 40 consumed", RIGHT)
        assert demo.said.count(" put item ") == demo.said.count(" got item ") == 40, demo.said


def test_the_state_is_shown_and_an_interrupted_run_leaves_no_queue():
    for options, state in (
            (("--consumers", "2", "--produce-time", "1 h"),
             "0 of 5 ready; reserved: none; waiting to put: none; waiting to get: consumer 1, consumer 2"),
            (STUCK, "5 of 5 ready; reserved: none; waiting to put: producer 1; waiting to get: none"),
            ((*STUCK, "--ack"), "5 of 5 ready; reserved: 3 by consumer 1; waiting to put: producer 1;"),
            ((*STUCK, "--ack", "--gather"), "5 of 5 ready; reserved: 3 by consumer 1; waiting to put: 1 producer;")):
        with Server() as server:
            demo = Program(*QUEUE, "--server", server.tcp, *options)
            workers = join(server, "producer", "consumer") if "--gather" in options else []
            demo.until(f"queue: {state}")
            demo.signal(signal.SIGINT)
            demo.ends(130)
            for worker in workers:
                worker.ends(1)
            assert not status(server.tcp).get("items_ready"), status(server.tcp)


def test_joined_workers_pass_the_audit():
    with Server() as server:
        demo = Program(*QUEUE, *FAST, "--server", server.tcp, "--gather", "--consumers", "2", "--batch", "4", "--ack")
        for worker in join(server, "producer", "producer", "consumer", "consumer"):
            worker.ends(0)
        demo.ends(0, "40 items produced and 40 consumed", RIGHT)


def test_the_items_of_a_killed_consumer_are_redelivered():
    demo = Program(*QUEUE, *STUCK, "--ack", "--kill-consumer", "1 ms")
    demo.until("consumer 1 got item 1.3 again\n")
    assert re.search(r"got item 1\.3\n.*killed consumer 1, holding item 1\.1 and 2 more\n.*got item 1\.1 again\n",
                     demo.said, re.S), demo.said
    demo.signal(signal.SIGINT)
    demo.ends(130)


def test_a_run_with_kills_passes_the_audit():
    demo = Program(*QUEUE, "--ack", "--batch", "2", "--produce-time", "0", "--consume-time", "50 ms", "--kill-consumer", "1 ms")
    demo.ends(0, "40 items produced and 40 consumed", RIGHT)
    held = [1 + int(more or 0) for more in re.findall(r"holding item \S+(?: and (\d) more)?\n", demo.said)]
    assert held and f"consumers killed: {len(held)}\n" in demo.said and demo.said.count(" again\n") == sum(held), demo.said


def test_a_queue_survives_server_crashes():
    demo = Program(*QUEUE, "--ack", "--batch", "2", "--items", "6", "--kill-server", "300 ms")
    demo.ends(0, "the server was killed ", "12 items produced and 12 consumed", RIGHT)


def test_options_that_do_not_apply_are_rejected():
    for option in ("--lend", "--show-monitor", "--hold-time=1ms", "--poll-interval=1ms"):
        Program(*QUEUE, option).ends(2, f"{option.partition('=')[0]} cannot be used with --storage server: ")
    for option in ("--ack", "--batch=2", "--kill-consumer=1s"):
        Program("producer_consumer", option).ends(2, f"{option.partition('=')[0]} requires --storage server")
    for other in (["--gather"], ["--kill-server", "1s"]):
        Program(*QUEUE, "--ack", "--kill-consumer=1s", *other).ends(2, f"--kill-consumer cannot be used with {other[0]}")
    Program(*QUEUE, "--batch=1001").ends(2, '--batch must be an integer from 1 to 1000, not "1001"')


if __name__ == "__main__":
    main(no_program_left)
