#!/usr/bin/python3
"""Item latency and backlog in the result files, the tables and the charts. Runs whose suspect marks are tested are simulated."""
import csv
import functools
import os

from checking import execute, folder, status_under_faults
from runner import main, same, true

SUITE = """
[suite]
repetitions = 1
[defaults]
duration = 300 ms
warmup_time = 0
drain = 200 ms
payload = 8 B
producers = 1
arrival = constant
engine = local
[scenario overload]
clock = virtual
engine = monitor
mode = open
rate = 400/s
consume_time = 20 ms
capacity = 10, 1000
[scenario filled]
clock = virtual
engine = monitor
consume_time = 20 ms
capacity = 300
warmup_time = 400 ms
[scenario filling]
clock = virtual
engine = monitor
consume_time = 20 ms
capacity = 10000
[scenario starved]
engine = monitor
producers = 3
consumers = 7
monitors = 2
capacity = 1
produce_time = 10 ms
warmup_time = 100 ms
[scenario counted]
engine = monitor
duration = 0
items = 100
warmup = 5
expect = item_latency_max_ns > 0
[scenario profile]
mode = open
rate_profile = 100/s for 100 ms then 300/s
arrival = poisson
producers = 2
warmup_time = 100 ms
drain = 10 s
max_lag = 10 s
[scenario killed]
engine = monitor
mode = open
rate_profile = 400/s for 150 ms then 0/s
max_lag = 10 s
capacity = 1
consume_time = 4 ms
faults = kill
fault_interval = 10 ms
holders = 1
samples = all
[scenario paused]
engine = monitor
mode = open
rate_profile = 100/s for 20 ms then 0/s
max_lag = 10 s
faults = kill
fault_interval = 10 ms
[scenario sparse]
mode = open
rate = 4/s
[scenario prefilled]
duration = 0
items = 10
capacity = 100
prefill = half
[scenario nothing]
engine = null
duration = 50 ms
"""


def rows(name="performance_results_distributed", **wanted):
    with open(f"{folder}/out/latest/{name}.csv", encoding="utf-8") as file:
        return [row for row in csv.DictReader(file) if wanted.items() <= row.items()]


@functools.cache
def measure():
    """Run the suite whose results all tests read."""
    os.mkdir(folder)
    with open(f"{folder}/items.ini", "w", encoding="utf-8") as file:
        file.write(SUITE)
    return execute("run", "-o", "out", "--no-plots", "items.ini")


def test_all_runs_pass_their_audit():
    done = measure()
    same(done.returncode, status_under_faults("out/latest"), done.stdout + done.stderr)
    for heading in ("items/s", "backlog", "item p50"):  # no run has enough items for a p99
        true(heading in done.stdout, f"the table has no {heading}")


def test_an_overloaded_consumer_is_reported():
    same(len(rows(scenario="overload")), 2)
    for row in rows(scenario="overload"):
        true("backlog: grew" in row["quality_reasons"], row["quality_reasons"])
        true(float(row["items_per_second"]) <= 54, row["items_per_second"])
        true(int(row["backlog_max"]) >= 100, row["backlog_max"])
        true(int(row["items_unfinished"]) >= 90, "the consumer sped up during the drain")
        buckets = rows("histograms", run_id=row["run_id"], operation="item")
        same(sum(int(bucket["count"]) for bucket in buckets), 120, "items with a latency")
        intervals = rows("timeseries", run_id=row["run_id"], operation="item", phase="measured")
        same(intervals[-1]["backlog_max"], row["backlog_max"], "backlog in the last interval")
    true(float(rows("summary", scenario="overload", metric="item_latency_p50_ns")[0]["pooled"]) > 0, "no pooled median")


def test_the_buffer_keeps_its_items_after_the_warm_up():
    row = rows(scenario="filled")[0]
    true(float(row["ops_per_second"]) <= 115, row["ops_per_second"])
    true(float(row["backlog_mean"]) >= 280, row["backlog_mean"])


def test_a_buffer_that_is_still_filling_is_reported():
    reasons = rows(scenario="filling")[0]["quality_reasons"]
    true("still filling" in reasons, reasons)


def test_littles_law_is_exact_when_all_items_are_delivered():
    row = rows(scenario="counted")[0]
    expected = float(row["items_per_second"]) * int(row["item_latency_mean_ns"]) / 1e9
    true(abs(expected / float(row["backlog_mean"]) - 1) < 0.001, f"{expected} and {row['backlog_mean']}")


def test_the_replay_of_a_profile_finds_every_put():
    row = rows(scenario="profile")[0]
    same(row["items_unfinished"], "0", "items that were never put")
    puts = rows("workers", run_id=row["run_id"], role="producer")
    buckets = rows("histograms", run_id=row["run_id"], operation="item")
    same(sum(int(bucket["count"]) for bucket in buckets), sum(int(put["operations"]) for put in puts))


def test_items_samples_and_profiles_survive_kills():
    row = rows(scenario="killed")[0]
    items = sum(int(bucket["count"]) for bucket in rows("histograms", run_id=row["run_id"], operation="item"))
    kills = len(rows("faults", run_id=row["run_id"]))
    true(kills > 0 and 60 - kills <= items <= 60, f"{items} items after {kills} kills")
    true(rows("timeseries", run_id=row["run_id"], operation="item"), "no rows in timeseries.csv")
    same({sample["role"] for sample in rows("samples", run_id=row["run_id"])}, {"producer", "consumer"})


def test_a_round_does_not_wait_for_an_arrival_that_never_comes():
    """No more arrivals are scheduled after 20 ms. A run that kept waiting for the next one would last more than 10 s."""
    true(float(rows(scenario="paused")[0]["total_duration_s"]) < 10, "the round outlasted its duration")


def test_an_open_loop_lasts_its_whole_duration():
    row = rows(scenario="sparse")[0]
    true(float(row["total_duration_s"]) >= 0.3, row["total_duration_s"])


def test_a_run_that_delivers_only_prefilled_items_has_no_item_latency():
    row = rows(scenario="prefilled")[0]
    same([row["item_latency_mean_ns"], row["items_unfinished"]], ["", ""])


def test_an_engine_without_items_has_empty_cells():
    row = rows(scenario="nothing")[0]
    same([row["items_per_second"], row["item_latency_max_ns"], row["backlog_mean"]], ["", "", ""])


def test_the_charts_are_drawn():
    done = execute("plot", "--chart", "items,backlog", "--format", "svg", "out/latest")
    true(done.returncode == 0 and "failed" not in done.stdout + done.stderr, done.stdout + done.stderr)
    for chart in ("items", "backlog"):
        true(os.path.exists(f"{folder}/out/latest/charts/{chart}.svg"), done.stdout + done.stderr)


if __name__ == "__main__":
    main(setup=measure)
