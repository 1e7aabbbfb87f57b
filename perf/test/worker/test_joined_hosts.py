"""A test of the harness across three hosts, each a network namespace: the server with the harness, producers, consumers."""
import os
import sys

sys.dont_write_bytecode = True

import test_joined as joined  # which knows where joining is

from joining import LEASE, WAITING_JOBS, Hosts, need_namespaces, no_program_left
from runner import main


def test_a_suite_across_three_hosts_with_rows_and_charts():
    with Hosts("server", "producers", "consumers") as (server, producers, consumers):
        endpoint = f"tcp://{server.address}:5555"
        with joined.Harness("items = 200\nwarmup = 10\nproducers = 1, 2\nconsumers = @producers\nrepetitions = 2\n",
                            "--bind", endpoint, "--allow-plain", host=server) as harness:
            assert harness.program.endpoint() == endpoint
            workers = [host.start("performance_test", "join", endpoint, "--role", role)
                       for host, role in ((producers, "producer"), (consumers, "consumer")) for _ in range(2)]
            harness.program.ends(0)
            for worker in workers:
                worker.ends(0)
            rows = harness.rows()
            assert len(rows) == 4, rows
            for row in rows:
                joined.good(row, 200 * int(row["producers"]), 2 * int(row["producers"]))
            for chart in ("throughput.svg", "percentiles.svg", "histogram.svg"):
                assert os.path.getsize(harness.result(f"charts/{chart}")) > 1000, chart


def test_a_link_that_goes_down_and_up_costs_a_run_nothing_but_time():
    with Hosts("server", "producers", "consumers") as (server, producers, consumers):
        with joined.Harness("items = 150\nproduce_time = 5 ms\nproducers = 2\nconsumers = 2\n", "--bind",
                            f"tcp://{server.address}:*", "--allow-plain", "--no-plots", host=server) as harness:
            endpoint = harness.program.endpoint()
            workers = [host.start("performance_test", "join", endpoint, "--role", role)
                       for host, role in ((producers, "producer"), (consumers, "consumer")) for _ in range(2)]
            joined.at_work(endpoint)
            producers.cut_off(0.48 * LEASE)
            harness.program.ends(0)
            for worker in workers:
                worker.ends(0)
            row, = harness.rows()
            joined.good(row, 300, 4)
            assert float(row["total_duration_s"]) > 0.48 * LEASE, row


def test_a_host_that_vanishes_fails_its_run_and_the_next_one_goes_on():
    with Hosts("server", "producers", "consumers", "spare") as (server, producers, consumers, spare):
        endpoint = f"tcp://{server.address}:5555"
        with joined.Harness("items = 300\nproduce_time = 10 ms\nrepetitions = 2\n", "--bind", endpoint, "--no-plots",
                            "--allow-plain", host=server) as harness:
            harness.program.endpoint()
            lost = producers.start("performance_test", "join", endpoint, "--role", "producer")
            other = consumers.start("performance_test", "join", endpoint, "--role", "consumer", "--patience", "30 s")
            joined.at_work(endpoint)
            producers.link("down")
            harness.program.until("1/2  failed: ")
            fresh = spare.start("performance_test", "join", endpoint, "--role", "producer")
            harness.program.ends(1)
            first, second = harness.rows()
            assert first["status"] == "failed" and " has exited or is unreachable (pid " in first["status_reason"], first
            joined.good(second, 300, 2)
            fresh.ends(0)
            other.ends(1, "performance_test join: ")
            lost.ends(1, "performance_test join: ")


if __name__ == "__main__":
    main(no_program_left, setup=need_namespaces, jobs=WAITING_JOBS)
