"""Random scenarios without measurement keys must get the figures of queueing theory at the first attempt.

FIRST_RUN_SEED and FIRST_RUN_COUNT select other scenarios. The calls cost nothing, so that the formulas are exact."""
import collections
import math
import os
import random
import sys

sys.dont_write_bytecode = True

from checking import in_folder
from described import simulate
from runner import main, slow

FREE_CALLS = "storage = server; cost_server_message = 0; cost_server_kib = 0; cost_client_message = 0; cost_client_call = 1 ns"
System = collections.namedtuple("System", "keys rate_column rate wait_column wait")


def draw_work(rng, mean):
    """The text of a distribution, and its squared coefficient of variation."""
    micros = round(mean * 1e6)
    return rng.choice([(f"{micros} us", 0), (f"exp({micros} us)", 1), (f"uniform(0, {2 * micros} us)", 1 / 3),
                       (f"lognormal({micros} us, {micros} us)", 1)])


def rate_key(per_s):
    return f"rate = {per_s * 3600:.2f}/h"


def single_server(rng, mean, load):
    """Pollaczek and Khinchine's formula, for one consumer or one lock."""
    work, variability = draw_work(rng, mean)
    wait = mean * load / (1 - load) * (1 + variability) / 2
    if rng.random() < 0.5:
        return System(f"{rate_key(load / mean)}; consume_time = {work}", "items_per_second", load / mean,
                      "item_latency_mean_ns", wait)
    return System(f"workload = lock; processes = 16; {rate_key(load / mean)}; hold = {work}", "ops_per_second", load / mean,
                  "enter_response_mean_ns", wait)


def pool(rng, mean, load):
    """Erlang's C formula."""
    servers = rng.choice([2, 4, 16])
    offered = load * servers
    queued = offered ** servers / math.factorial(servers) / (1 - load)
    waits = queued / (queued + sum(offered ** k / math.factorial(k) for k in range(servers)))
    return System(f"{rate_key(offered / mean)}; consumers = {servers}; consume_time = exp({round(mean * 1e6)} us)",
                  "items_per_second", offered / mean, "item_latency_mean_ns", waits * mean / (servers - offered))


def thinkers(rng, mean, load):
    """Mean value analysis of processes that think, and then queue for one lock."""
    processes = rng.choice([2, 8, 32])
    think = round(mean * processes / load * 1e6) / 1e6
    length = 0
    for count in range(1, processes + 1):
        stay = mean * (1 + length)
        rate = count / (think + stay)
        length = rate * stay
    return System(f"workload = lock; processes = {processes}; hold = exp({round(mean * 1e6)} us); "
                  f"think = exp({round(think * 1e6)} us)", "ops_per_second", rate, "enter_mean_ns", stay - mean)


def full_buffer(rng, mean, _):
    """Little's law: an item waits behind a full buffer, while its producer is blocked."""
    consumers, capacity = rng.choice([1, 8, 64]), rng.choice([10, 1000])
    return System(f"consumers = {consumers}; capacity = {capacity}; consume_time = {draw_work(rng, mean)[0]}",
                  "items_per_second", consumers / mean, "item_latency_mean_ns", (capacity + 1) * mean / consumers)


def overload(rng, mean, _):
    consumers = rng.choice([1, 8])
    return System(f"{rate_key(rng.choice([1.1, 2, 10]) * consumers / mean)}; consumers = {consumers}; "
                  f"consume_time = {draw_work(rng, mean)[0]}", "items_per_second", consumers / mean, None, None)


def check(system, mean):
    """Return what is wrong with the first run of the system, or nothing."""
    suite = simulate(f"{FREE_CALLS}; {system.keys}")
    rate = suite.median(system.rate_column)
    overloaded = 2 * sum(row["sustained"] == "no" for row in suite.rows) > len(suite.rows)
    if abs(rate / system.rate - 1) > 0.05 or overloaded != (system.wait is None):
        return f"{system.keys}: {rate:.4g}/s instead of {system.rate:.4g}/s; overloaded: {overloaded}"
    if overloaded:
        return None
    wait = suite.median(system.wait_column) / 1e9
    if abs(wait - system.wait) > max(0.15 * system.wait, 0.02 * mean) or "too short" in suite.text:
        return f"{system.keys}: a wait of {wait:.4g} s instead of {system.wait:.4g} s: {suite.text}"
    return None


def try_systems(seed, count, loads):
    rng = random.Random(seed)
    kinds = [single_server, pool, thinkers, full_buffer, overload]
    wrong = []
    for index in range(count):
        mean = round(1e-3 * 6e5 ** rng.random(), 4)  # from 1 ms to 10 min
        wrong.append(check(kinds[index % len(kinds)](rng, mean, rng.choice(loads)), mean))
    wrong = [text for text in wrong if text]
    assert len(wrong) <= count // 20, "\n".join(wrong)


def test_each_kind_of_system_is_right():
    try_systems(1, 5, [0.3, 0.5, 0.7])


@slow
def test_nineteen_of_twenty_systems_are_right():
    try_systems(int(os.environ.get("FIRST_RUN_SEED", 2)), int(os.environ.get("FIRST_RUN_COUNT", 20)), [0.3, 0.5, 0.7, 0.8, 0.9])


if __name__ == "__main__":
    main(in_folder)
