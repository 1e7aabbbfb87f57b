"""Tests of the demo across three hosts, each a network namespace: a server, producers, consumers. A link that goes down
and comes up again; a host that vanishes."""
import signal
import sys

sys.dont_write_bytecode = True

from joining import LEASE, WAITING_JOBS, Hosts, Server, need_namespaces, no_program_left
from runner import main

QUICKLY = ("--produce-time", "0", "--consume-time", "0")
STEADILY = ("--produce-time", "5 ms", "--consume-time", "5 ms")
RIGHT = "audit: passed: "


def gather(server, *options):
    """An organiser on the server's host, whose server the others reach."""
    organiser = server.start("producer_consumer", "--gather", "--bind", f"tcp://{server.address}:*", "--allow-plain",
                             "--producers", "2",
                             "--consumers", "2", *options)
    assert server.address in organiser.endpoint(), organiser.said
    return organiser


def join(host, organiser, role):
    return [host.start("producer_consumer", "--join", organiser.endpoint(), "--role", role) for _ in range(2)]


def test_three_hosts_that_share_nothing_but_the_server():
    with Hosts("server", "producers", "consumers") as (server, producers, consumers):
        organiser = gather(server, "--items", "200", *QUICKLY)
        workers = join(producers, organiser, "producer") + join(consumers, organiser, "consumer")
        organiser.ends(0, "400 items produced and 400 consumed in ", RIGHT + "400 items delivered exactly once and in order")
        for worker in workers:
            worker.ends(0)


def test_an_organiser_on_a_host_without_workers_and_without_the_server():
    with Hosts("server", "organiser", "workers") as (host, other, workplace):
        server = Server(f"tcp://{host.address}:*", within=host.within)
        organiser = other.start("producer_consumer", "--gather", "--server", server.tcp, "--items", "50", *QUICKLY)
        workers = [workplace.start("producer_consumer", "--join", server.tcp, "--role", role)
                   for role in ["producer"] * 2 + ["consumer"] * 5]
        organiser.ends(0, RIGHT + "100 items delivered")
        for worker in workers:
            worker.ends(0)
        server.process.terminate()


def test_a_link_that_goes_down_and_up_loses_nothing():
    """For nearly half the lease: TCP says again what was lost, and the sessions live."""
    for faulty in ("server", "consumers"):
        with Hosts("server", "producers", "consumers") as hosts:
            server, producers, consumers = hosts
            organiser = gather(server, "--items", "300", *STEADILY)
            workers = join(producers, organiser, "producer") + join(consumers, organiser, "consumer")
            organiser.until(" got item ", 50)
            next(host for host in hosts if host.name == faulty).cut_off(0.48 * LEASE)
            assert organiser.said.count(" got item ") < 600, "all was done before the link went down"
            organiser.ends(0, RIGHT + "600 items delivered exactly once and in order")
            for worker in workers:
                worker.ends(0)


def test_a_link_that_goes_down_and_up_before_the_start_costs_no_place():
    with Hosts("server", "producers", "consumers") as (server, producers, consumers):
        organiser = gather(server, "--items", "20", *QUICKLY)
        workers = join(producers, organiser, "producer")
        organiser.until("2 of 2 producers and 0 of 2 consumers have joined")
        producers.cut_off(0.48 * LEASE)
        workers += join(consumers, organiser, "consumer")
        organiser.ends(0, RIGHT + "40 items delivered")
        for worker in workers:
            worker.ends(0)
        heard = organiser.said.split("2 of 2 producers and 0 of 2 consumers have joined", 1)[1]
        assert " 0 of 2 producers" not in heard and " 1 of 2 producers" not in heard, heard


def test_the_organisers_host_that_vanishes_ends_its_workers_and_the_next_one_can_organise():
    with Hosts("server", "organiser", "workers") as (host, other, workplace):
        server = Server(f"tcp://{host.address}:*", within=host.within)

        def organise(where, *options):
            organiser = where.start("producer_consumer", "--gather", "--server", server.tcp, "--producers", "1",
                                    "--consumers", "1", *options)
            organiser.endpoint()
            return organiser, [workplace.start("producer_consumer", "--join", server.tcp, "--role", role)
                               for role in ("producer", "consumer")]

        lost, workers = organise(other, "--items", "100000", *STEADILY)
        lost.until(" got item ", 20)
        other.link("down")
        for worker in workers:
            worker.ends(1, "producer_consumer: the coordinator has exited or is unreachable")
        lost.signal(signal.SIGKILL)
        organiser, workers = organise(host, "--items", "20", *QUICKLY)
        organiser.ends(0, RIGHT + "20 items delivered")
        for worker in workers:
            worker.ends(0)
        server.process.terminate()


def test_a_host_that_vanishes_ends_all_with_a_sentence():
    for lost, role in (("producers", "producer"), ("consumers", "consumer")):
        with Hosts("server", "producers", "consumers") as hosts:
            server, producers, consumers = hosts
            organiser = gather(server, "--items", "100000", *STEADILY)
            workers = {"producers": join(producers, organiser, "producer"),
                       "consumers": join(consumers, organiser, "consumer")}
            organiser.until(" got item ", 20)
            next(host for host in hosts if host.name == lost).link("down")
            organiser.ends(1, f"producer_consumer: {role} ", f": the worker has exited or is unreachable (pid ", f" on {lost})")
            for name, there in workers.items():
                for worker in there:
                    worker.ends(1, "producer_consumer: ")


def test_a_host_that_vanishes_before_the_start_leaves_its_places_to_others():
    with Hosts("server", "producers", "consumers", "spare") as (server, producers, consumers, spare):
        organiser = gather(server, "--items", "20", *QUICKLY)
        lost = join(producers, organiser, "producer")
        organiser.until("2 of 2 producers and 0 of 2 consumers have joined")
        producers.link("down")
        organiser.until("0 of 2 producers and 0 of 2 consumers have joined", 2)
        workers = join(spare, organiser, "producer") + join(consumers, organiser, "consumer")
        organiser.ends(0, RIGHT + "40 items delivered")
        for worker in workers:
            worker.ends(0)
        for worker in lost:
            worker.ends(1, "producer_consumer: ")


if __name__ == "__main__":
    main(no_program_left, setup=need_namespaces, jobs=WAITING_JOBS)
