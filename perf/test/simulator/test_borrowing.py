"""The default buffer against one confirmed handover per call, in a simulated matrix: throughput, and the workers' shares."""
import collections
import itertools
import sys

sys.dont_write_bytecode = True

from joining import no_program_left
from runner import main, slow
from test_virtual import read, results_of, scenario

AXES = ("producers", "consumers", "capacity", "produce_time", "consume_time", "rtt_ns")


def check_matrix(keys):
    """Returns the highest ratio of the throughputs."""
    with scenario(f"lend = adaptive, no; {keys}") as file:
        folder = results_of(file)
        runs, workers = read(folder), read(folder, "workers.csv")
    operations = collections.defaultdict(list)
    for worker in workers:
        operations[worker["run_id"], worker["role"]].append(int(worker["operations"]))
    confirmed = {tuple(run[axis] for axis in AXES): float(run["ops_per_second"]) for run in runs if run["lend"] == "no"}
    assert len(runs) == 2 * len(confirmed)
    gains = []
    for run in (run for run in runs if run["lend"] == "adaptive"):
        point = tuple(run[axis] for axis in AXES)
        gains.append(float(run["ops_per_second"]) / confirmed[point])
        assert run["audit"] == "ok" and gains[-1] > 0.95, (point, gains[-1])
        for role in ("producer", "consumer"):
            counts = operations[run["run_id"], role]
            assert min(counts) >= max(counts) / 2, (point, role, counts)
    return max(gains)


def test_a_small_matrix():
    assert check_matrix("producers = 1, 8; consumers = 1, 8; capacity = 1, 10; consume_time = 0, 100 us; "
                        "duration = 100 ms; warmup_time = 20 ms") > 3


def test_the_same_consumer_does_not_always_get_the_leftovers():
    check_matrix("consumers = 2, 3; capacity = 100; consume_time = 30 us; rtt = 10 ms; duration = 10 s; warmup_time = 1 s")


def test_many_workers_with_work_between_calls_do_not_enter_in_vain():
    check_matrix("producers = 16; consumers = 16; capacity = 10; produce_time = exp(100 us); consume_time = 30 us; "
                 "duration = 300 ms; warmup_time = 50 ms")


def test_a_waiter_is_not_woken_while_an_older_client_is_queued():
    check_matrix("producers = 3; consumers = 2; capacity = 1; duration = 100 ms; warmup_time = 20 ms")


def test_no_loan_delays_the_others_for_one_transfer_per_turn():
    many = "producers = 16; consumers = 16; capacity = 10; "
    check_matrix(many + "produce_time = 10 us; consume_time = 30 us; duration = 300 ms; warmup_time = 50 ms")
    check_matrix(many + "produce_time = exp(100 us); consume_time = 1 ms; rtt = 1 ms; duration = 10 s; warmup_time = 1 s")


def test_a_few_producers_share_the_slots_that_many_consumers_free():
    check_matrix("producers = 3; consumers = 16; capacity = 100; consume_time = 30 us; duration = 300 ms; warmup_time = 50 ms")


def check_workers(keys):
    for producers, consumers in itertools.product((1, 3, 16), (1, 2, 16)):
        check_matrix(f"producers = {producers}; consumers = {consumers}; capacity = 1, 2, 10, 100; "
                     f"consume_time = 0, 30 us, 1 ms; {keys}")


@slow
def test_without_a_network():
    check_workers("produce_time = 0, 10 us, exp(100 us); duration = 300 ms; warmup_time = 50 ms")


@slow
def test_with_round_trips():
    check_workers("produce_time = 0, exp(100 us); rtt = 1 ms, 10 ms; duration = 10 s; warmup_time = 1 s")


if __name__ == "__main__":
    main(no_program_left)
