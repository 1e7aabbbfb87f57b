"""Tests of the demo with workers that join: processes that share nothing but the server's address."""
import contextlib
import os
import re
import signal
import subprocess
import sys

sys.dont_write_bytecode = True

from joining import WAITING_JOBS, Program, Server, no_program_left, until
from relay import Relay
from runner import BUILD, main, process_state

QUICKLY = ("--produce-time", "0", "--consume-time", "0")
SLOWLY = ("--produce-time", "20 ms", "--items", "100000")
RIGHT = "audit: passed: "
GONE = "the coordinator has exited or is unreachable"


def organise(*options):
    return Program("producer_consumer", "--gather", "--producers", "2", "--consumers", "2", *options)


def join(endpoint, role, *options):
    return Program("producer_consumer", "--join", endpoint, "--role", role, *options)


def join_all(endpoint, *options):
    return [join(endpoint, role, *options) for role in ("producer", "consumer", "producer", "consumer")]


def is_clean(server):
    """Nothing is left on it."""
    until(lambda: server.monitors() == 0, lambda: f"{server.monitors()} monitors are left")


def working(*options):
    """An organiser with its workers, in the midst of much work."""
    organiser = organise(*SLOWLY, *options)
    workers = join_all(organiser.endpoint())
    organiser.until(" got item ")
    return organiser, workers


def test_workers_that_join_do_all_and_it_is_seen():
    for options in ((), ("--poll-interval", "1 ms"), ("--item-bytes", "5000", "--capacity", "1")):
        organiser = organise("--items", "20", *QUICKLY, *options)
        workers = join_all(organiser.endpoint())
        organiser.ends(0, "2 of 2 producers and 2 of 2 consumers have joined\n", "40 items produced and 40 consumed in ",
                       RIGHT + "40 items delivered exactly once")
        assert organiser.said.count(" put item ") == 40 and organiser.said.count(" got item ") == 40, organiser.said
        assert "producer 2 put item 2.20" in organiser.said, organiser.said
        for worker in workers:
            worker.ends(0)


def test_many_workers():
    organiser = Program("producer_consumer", "--gather", "--producers", "6", "--consumers", "7", "--items", "30", *QUICKLY)
    endpoint = organiser.endpoint()
    workers = [join(endpoint, role) for role in ["producer"] * 6 + ["consumer"] * 7]
    organiser.ends(0, "6 of 6 producers and 7 of 7 consumers have joined\n", RIGHT + "180 items delivered exactly once")
    for worker in workers:
        worker.ends(0)


def test_what_is_done_is_seen_before_the_end():
    organiser, workers = working()
    organiser.until(" got item ", 20)
    organiser.signal(signal.SIGINT)
    organiser.ends(130)
    for worker in workers:
        worker.ends(1, GONE)


def test_who_is_missing_is_said_and_who_comes_first_waits():
    server = Server()
    first = join(server.tcp, "consumer")
    first.until("waiting for a coordinator (--gather) to start")
    organiser = organise("--server", server.tcp, "--items", "5", *QUICKLY)
    organiser.until("0 of 2 producers and 1 of 2 consumers have joined\n")
    others = [join(server.tcp, role) for role in ("producer", "producer", "consumer")]
    organiser.ends(0, RIGHT)
    for worker in [first, *others]:
        worker.ends(0)
    is_clean(server)
    server.signal(signal.SIGTERM)


def test_a_place_whose_worker_leaves_before_the_start_is_another_ones():
    organiser = organise("--items", "5", *QUICKLY)
    leaver, victim = join(organiser.endpoint(), "producer"), join(organiser.endpoint(), "consumer")
    organiser.until("1 of 2 producers and 1 of 2 consumers have joined\n")
    leaver.signal(signal.SIGINT)
    leaver.ends(130)
    victim.signal(signal.SIGKILL)
    victim.ends(-signal.SIGKILL)
    organiser.until("0 of 2 producers and 0 of 2 consumers have joined\n", 2)
    workers = join_all(organiser.endpoint())
    organiser.ends(0, RIGHT)
    for worker in workers:
        worker.ends(0)


def test_who_cannot_work_says_why_and_its_place_is_another_ones():
    organiser = organise("--items", "5", *QUICKLY, "--gathering", "demo")
    stranger = Program("performance_test", "join", organiser.endpoint(), "--role", "consumer", "--gathering", "demo")
    stranger.ends(1, "the coordinator is a different program")
    organiser.until(") failed to start: the coordinator is a different program, or another build of it; its "
                    "slot is free again\n")
    workers = join_all(organiser.endpoint(), "--gathering", "demo")
    organiser.ends(0, RIGHT)
    for worker in workers:
        worker.ends(0)


def test_a_worker_of_another_release_is_refused_and_both_sides_say_what_to_upgrade():
    organiser = organise("--items", "5", *QUICKLY)
    own = re.search(r"[\d.]+", subprocess.check_output([f"{BUILD}/producer_consumer", "--version"], text=True))[0]
    older, newer = ("0." * len(own))[:len(own)], ("9." * len(own))[:len(own)]
    for worker_release, coordinator_release, outdated, release in (older, newer, "worker", own), (newer, older, "coordinator", newer):
        relay = Relay(organiser.endpoint(), requests=lambda data: data.replace(own.encode(), worker_release.encode()),
                      replies=lambda data: data.replace(own.encode(), coordinator_release.encode()))
        join(relay.endpoint, "consumer").ends(1, f"upgrade the {outdated} to {newer if outdated == 'worker' else own}")
        organiser.until(f"upgrade the {outdated} to {release}; its slot is free again\n")
    workers = join_all(organiser.endpoint())
    organiser.ends(0, RIGHT)
    for worker in workers:
        worker.ends(0)


def test_a_killed_worker_is_named_and_ends_all():
    for kill_parent in (True, False):
        organiser, workers = working()
        victim = workers[0]
        os.kill(victim.process.pid if kill_parent else victim.children()[0], signal.SIGKILL)
        organiser.ends(1, "producer ", ": the worker has exited or is unreachable (pid ")
        if not kill_parent:
            victim.ends(1, "the worker was killed by signal 9")
        for worker in workers[1:]:
            worker.ends(1)


def test_a_killed_worker_is_not_reported_as_a_lost_coordinator():
    """The coordinator exits, and the watcher sees that, before the worker's parent runs again."""
    organiser, workers = working()
    victim = workers[0]
    worker, watcher = victim.children()
    victim.signal(signal.SIGSTOP)
    until(lambda: process_state(victim.process.pid) == "T", "the parent to stop")
    os.kill(worker, signal.SIGKILL)
    organiser.ends(1)
    until(lambda: process_state(watcher) == "Z", "the watcher to exit")
    victim.signal(signal.SIGCONT)
    victim.ends(1, "the worker was killed by signal 9")


def test_an_interrupted_worker_says_by_what_and_ends_all():
    organiser, workers = working()
    workers[1].signal(signal.SIGINT)
    workers[1].ends(130)
    organiser.ends(1, "consumer ", ": the worker has exited or is unreachable (pid ")
    for worker in workers[:1] + workers[2:]:
        worker.ends(1)


def test_a_killed_organiser_ends_its_workers_and_is_no_hindrance_to_the_next():
    server = Server()
    organiser = organise(*SLOWLY, "--server", server.tcp)
    workers = join_all(server.tcp)
    organiser.until(" got item ")
    organiser.signal(signal.SIGKILL)
    next_one = organise("--items", "5", *QUICKLY, "--server", server.tcp)
    for worker in workers:
        worker.ends(1, GONE)
    workers = join_all(server.tcp)
    next_one.ends(0, RIGHT)
    for worker in workers:
        worker.ends(0)
    is_clean(server)
    server.signal(signal.SIGTERM)


def test_who_looks_at_a_dead_organisers_monitor_is_not_taken_for_it():
    with Server() as server, server.client() as looker:
        organiser = organise(*SLOWLY, "--server", server.tcp)
        workers = join_all(server.tcp)
        organiser.until(" got item ")
        organiser.signal(signal.SIGKILL)
        for worker in workers:
            worker.ends(1, GONE)
        looker.ask("ENTER", "producer_consumer", variables_since="0")
        instance = looker.values["plan"].split(b"\n")[0].decode()
        looker.ask("EXIT", "producer_consumer")
        first_consumer = instance + "/organiser.2"
        until(lambda: looker.ask("ENTER", first_consumer, timeout_ms=0)["status"] == "granted", "the organiser's end")
        late = join(server.tcp, "consumer")
        until(lambda: looker.ask("STATUS", first_consumer)["line_length"] > 0 or late.process.poll() is not None,
              "a look at the organiser")
        looker.ask("EXIT", first_consumer)
        late.until("waiting for a coordinator (--gather) to start")
        late.signal(signal.SIGTERM)


def test_an_interrupted_organiser_leaves_nothing_on_the_server():
    for number, code in ((signal.SIGINT, 130), (signal.SIGTERM, 143)):
        server = Server()
        organiser = organise(*SLOWLY, "--server", server.tcp)
        workers = join_all(server.tcp)
        organiser.until(" got item ")
        organiser.signal(number)
        organiser.ends(code)
        for worker in workers:
            worker.ends(1, GONE)
        is_clean(server)
        server.signal(signal.SIGTERM)


def test_killed_workers_leave_nothing_on_the_server():
    """Whatever each was doing: in the buffer, or in its line, whose next owner is to know that somebody has died."""
    server = Server()
    for _ in range(4):
        organiser = organise("--produce-time", "0", "--consume-time", "0", "--items", "100000", "--capacity", "1", "--server",
                             server.tcp)
        workers = join_all(server.tcp)
        organiser.until(" got item ", 20)
        for pid in [worker.children()[0] for worker in workers[:3]]:
            with contextlib.suppress(ProcessLookupError):  # the first death ends the run
                os.kill(pid, signal.SIGKILL)
        organiser.ends(1)
        for worker in workers:
            worker.ends(1)
    is_clean(server)
    server.signal(signal.SIGTERM)


def test_a_killed_server_ends_all():
    server = Server()
    organiser = organise(*SLOWLY, "--server", server.tcp)
    workers = join_all(server.tcp)
    organiser.until(" got item ")
    server.signal(signal.SIGKILL)
    organiser.ends(1, "producer_consumer: ")
    for worker in workers:
        worker.ends(1, "producer_consumer: ")


def test_too_many_are_told_so():
    organiser, workers = working()
    for role in ("producer", "consumer"):
        join(organiser.endpoint(), role).ends(1, f"cannot join: the coordinator has no free {role} slot")
    organiser.signal(signal.SIGINT)
    organiser.ends(130)
    for worker in workers:
        worker.ends(1)


def test_one_organiser_of_a_name_at_a_time():
    server = Server()
    first = organise("--items", "5", *QUICKLY, "--server", server.tcp)
    first.until("have joined")
    until(lambda: server.monitors() >= 5, "the first one's places")
    second = organise("--server", server.tcp)
    second.until("another coordinator is using the rendezvous name producer_consumer; waiting for it to exit\n")
    second.ends(1, "the rendezvous name producer_consumer is already in use on this server")
    other = organise("--items", "6", *QUICKLY, "--server", server.tcp, "--gathering", "another")
    workers = join_all(server.tcp) + join_all(server.tcp, "--gathering", "another")
    first.ends(0, RIGHT + "10 items")
    other.ends(0, RIGHT + "12 items", "--gathering another")
    for worker in workers:
        worker.ends(0)
    server.signal(signal.SIGTERM)


def test_who_organises_while_another_one_ends_is_the_next():
    server = Server()
    first = organise("--items", "5", *QUICKLY, "--server", server.tcp)
    first.until("have joined")
    until(lambda: server.monitors() >= 5, "the first one's places")
    second = organise("--items", "6", *QUICKLY, "--server", server.tcp)
    second.until("another coordinator is using ")
    for organiser, items in ((first, 10), (second, 12)):
        workers = join_all(server.tcp)
        organiser.ends(0, RIGHT + f"{items} items")
        for worker in workers:
            worker.ends(0)
    is_clean(server)
    server.signal(signal.SIGTERM)


def test_an_organiser_lives_as_long_as_any_of_its_places():
    """The producers are done at once, and the consumers take their time: the next one waits, or their items would be gone."""
    server = Server()
    first = organise("--items", "20", "--capacity", "40", "--produce-time", "0", "--consume-time", "50 ms", "--server", server.tcp)
    workers = join_all(server.tcp)
    for producer in (workers[0], workers[2]):
        producer.ends(0)
    second = organise("--items", "5", *QUICKLY, "--server", server.tcp)
    first.ends(0, RIGHT + "40 items")
    for worker in workers:
        worker.ends(0)
    workers = join_all(server.tcp)
    second.ends(0, RIGHT + "10 items")
    for worker in workers:
        worker.ends(0)
    is_clean(server)
    server.signal(signal.SIGTERM)


def test_nobody_at_the_endpoint():
    join("tcp://127.0.0.1:1", "producer").ends(1, "cannot connect to tcp://127.0.0.1:1: ")
    join("nonsense", "producer").ends(1, "cannot connect to nonsense: ")


def test_wrong_usage():
    for options, text in ((("--join", "tcp://127.0.0.1:1"), "--join requires --role producer or --role consumer"),
                          (("--join", "tcp://127.0.0.1:1", "--role", "cook"), "--join requires --role"),
                          (("--role", "producer"), "--role requires --join"),
                          (("--join", "x", "--role", "producer", "--items", "5"), "--join can only be combined with"),
                          (("--gather", "--gathering", "no blanks"), "--gathering: the name must be 1 to 64 characters from"),
                          (("--gathering", "there"), "--gathering requires --gather or --join"),
                          (("--gather", "--storage", "shared_memory"), "remote workers share no memory"),
                          (("--server", "x", "--bind", "y"), "cannot be used with --server")):
        Program("producer_consumer", *options).ends(2, text)


def test_more_items_than_a_monitor_keeps():
    organise("--item-bytes", "100000", "--capacity", "100").ends(2, "--gather: the monitor's variables hold at most 10 items of 100000")


if __name__ == "__main__":
    main(no_program_left, jobs=WAITING_JOBS)
