#!/usr/bin/python3
"""Job latency, the consumers' utilisation and a load without gaps, compared with independent calculations."""
import csv
import heapq
import math
import os

from checking import execute, folder, in_folder
from runner import main, same, true

DEFAULTS = "[suite]\nrepetitions = 1\n[defaults]\nclock = virtual\n"
DEFAULTS += "arrival = constant\nproducers = 1\nexit = async\nwarmup_time = 1 s\ndrain = 2 s\nmax_lag = 10 s\n"
QUEUE = "mode = open; storage = server; capacity = 10000; "


def read(name="performance_results_distributed"):
    with open(f"{folder}/out/latest/{name}.csv", encoding="utf-8") as file:
        return list(csv.DictReader(file))


def run(keys, status=0):
    with open(os.path.join(folder, "a.ini"), "w", encoding="utf-8") as file:
        file.write(DEFAULTS + "[scenario a]\n" + keys.replace("; ", "\n") + "\n")
    done = execute("run", "-o", "out", "--no-plots", "a.ini")
    same(done.returncode, status, done.stdout + done.stderr)
    return read()


def near(row, column, expected, tolerance=0.01):
    true(abs(float(row[column]) / expected - 1) <= tolerance, f"{column} is {row[column]} and not {expected} in {row}")


def count(row, operation):
    return sum(int(line["count"]) for line in read("histograms")
               if (line["run_id"], line["operation"], line["clock"]) == (row["run_id"], operation, "response"))


def arrivals(*steps, start=0):
    """Evenly spaced arrival times for consecutive steps of (rate, seconds)."""
    times = []
    for rate, seconds in steps:
        times += [start + (n + 0.5) / rate for n in range(round(rate * seconds))]
        start += seconds
    return times


def fifo(times, servers, work):
    """Return the time at which each arrival starts service in an ideal FIFO queue with `servers` servers."""
    free, starts = [-math.inf] * servers, []
    for time in times:
        starts.append(max(time, free[0]))
        heapq.heapreplace(free, starts[-1] + work)
    return starts


def agrees_with_fifo(row, times, work, tolerance=0.01):
    """Check the run's results against an ideal FIFO queue with the arrivals `times`. Negative times belong to the warm-up."""
    servers, duration = int(row["consumers"]), int(row["duration_ns"]) / 1e9
    starts = fifo(times, servers, work)
    waits = [start - time for start, time in zip(starts, times) if time >= 0]
    same((count(row, "item"), count(row, "job"), row["items_unfinished"]), (len(waits), len(waits), "0"))
    for name, extra in ("item", 0), ("job", work):
        near(row, f"{name}_latency_mean_ns", (sum(waits) / len(waits) + extra) * 1e9, tolerance)
        near(row, f"{name}_latency_max_ns", (max(waits) + extra) * 1e9, tolerance)
    worked = sum(max(0, min(start + work, duration) - max(start, 0)) for start in starts)
    near(row, "consumer_busy_ratio", worked / servers / duration, tolerance)
    waited = sum(max(0, min(start, duration) - max(time, 0)) for start, time in zip(starts, times))
    near(row, "backlog_mean", waited / duration, tolerance)


def test_the_wait_behind_other_items_of_a_batch_counts():
    for row in run(QUEUE + "rate_profile = 1000/s for 100 ms then 0/s for 900 ms; duration = 3 s; warmup_time = 0; "
                   "consumers = 1; consume_time = 8 ms; ack = no, yes; batch = 1, 500; expect = job_latency_max_ns < 1 s"):
        agrees_with_fifo(row, arrivals(*[(1000, 0.1), (0, 0.9)] * 3), 0.008)


def test_a_job_that_outlasts_the_drain_has_its_whole_latency():
    row, = run(QUEUE + "rate = 1/s; duration = 20 s; warmup_time = 0; drain = 1 s; consumers = 20; consume_time = 1 min")
    same(row["items_unfinished"], "0")
    near(row, "job_latency_mean_ns", 60e9)
    near(row, "consumer_busy_ratio", 0.5)


def test_the_end_of_the_drain_makes_no_item_faster():
    for row in run(QUEUE + "rate = 10/s; duration = 10 s; warmup_time = 0; drain = 5 s; consumers = 1; consume_time = 1 s; "
                   "batch = 1, 50"):
        same((row["items_unfinished"], count(row, "job")), ("85", 100))
        times = arrivals((10, 10))
        near(row, "item_latency_mean_ns", sum(min(start, 15) - time for start, time in zip(fifo(times, 1, 1), times)) * 1e7)


def test_consumers_keep_their_work_after_the_warm_up():
    """Jobs from the warm-up are still running when the measurement starts, so a burst of arrivals must find most consumers
    busy."""
    for row in run(QUEUE + "rate_profile = 9/s for 1 s then 60/s for 1 s then 1/s; duration = 30 s; warmup_time = 8 s; "
                   "consumers = 100; consume_time = 10 s; drain = 1 min; ack = no, yes"):
        agrees_with_fifo(row, arrivals((9, 9), (60, 1), (1, 28), start=-8), 10)


def test_blocked_producers_keep_their_backlog_after_the_warm_up():
    for row in run("mode = open; rate = 20/s; duration = 10 s; warmup_time = 5 s; producers = 1; consumers = 1; capacity = 2; "
                   "consume_time = 100 ms; drain = 1 min; max_lag = 1 min; storage = shared_memory, variables, server"):
        agrees_with_fifo(row, arrivals((20, 15), start=-5), 0.1)
        near(row, "ops_per_second", 20, 0.02)


def test_the_backlog_of_the_warm_up_hides_no_throughput():
    """The workers fall so far behind that they only ever serve arrivals of the warm-up. Those must still count as throughput."""
    row, = run("workload = lock; mode = open; rate = 2000/s; hold = 10 ms; duration = 5 s")
    near(row, "ops_per_second", 100)
    near(row, "rate_achieved_ratio", 0.05)
    near(row, "messages_per_operation", 3)
    same(count(row, "enter"), 10000)
    true(all(line["count"] != "0" for line in read("timeseries") if line["phase"] == "measured"), "an interval is empty")


def test_a_batch_belongs_to_the_warm_up_or_to_the_window():
    row, = run(QUEUE + "rate = 2000/s; producers = 1; batch = 50; rtt = 7 ms; duration = 1 s")
    same(row["items"], "2000")


def test_a_closed_loop_is_steady_after_the_warm_up():
    for row in run("storage = server; producers = 20; capacity = 10; consume_time = 100 ms; warmup_time = 20 s; duration = 5 s; "
                   "batch = 1, 4"):
        near(row, "item_latency_mean_ns", (10 + 20 * int(row["batch"])) * 1e8, 0.02)
    row, = run("workload = lock; processes = 1; think = 7 s; warmup_time = 5 s; duration = 10 s; samples = all")
    same([round(int(line["start_ns"]) / 1e9) for line in read("samples") if line["operation"] == "enter"], [2, 9])


def test_rounds_do_not_change_an_open_loop():
    """A run with faults is divided into rounds, with a pause for an audit after each. The pauses must not change the latencies,
    even if a round ends while the producer is blocked and far behind schedule (capacity = 2)."""
    for row in run("mode = open; storage = server; rate_profile = 300/s for 5 s then 700/s for 10 s then 300/s; duration = 35 s; "
                   "producers = 1; consumers = 1; consume_time = 2400 us; capacity = 2, 10000; ack = yes; max_lag = 1 min; "
                   "faults = control; fault_interval = 5 s; cost_wakeup = 0; cost_server_message = 0; cost_server_kib = 0; "
                   "cost_client_message = 0; cost_client_call = 1 ns"):
        agrees_with_fifo(row, arrivals((300, 5), (700, 10), (300, 20)), 0.0024, 0.002)
        true(row["capacity"] != "2" or int(row["rounds"]) >= 3, row["rounds"])


def test_a_full_log_does_not_change_an_open_loop():
    calm, faulty = run("mode = open; storage = server; rate = 20000/s; duration = 4 s; producers = 1; consumers = 50; "
                       "capacity = 5; consume_time = 2600 us; warmup_time = 0; faults = none, control; fault_interval = 1 min")
    same(faulty["rounds"], "2")
    for column in ("items", "items_per_second", "item_latency_mean_ns", "job_latency_max_ns", "backlog_mean", "backlog_max",
                   "consumer_busy_ratio", "rate_achieved_ratio"):
        near(faulty, column, float(calm[column]), 0.001)


def test_work_and_think_times_may_be_longer_than_a_round():
    faults = "; faults = control; fault_interval = 5 s"
    for row in run("mode = open; storage = server; capacity = 1, 100; rate = 1/s; duration = 20 s; consumers = 4; "
                   "consume_time = 1 min; max_lag = 1 h" + faults):
        agrees_with_fifo(row, arrivals((1, 20)), 60, 0.03)  # the last fault may prolong the window
    row, = run("workload = lock; processes = 5; think = 25 s; hold = 1 s; duration = 300 s" + faults)
    same(row["operations"], "55")
    row, = run("workload = mixed; producers = 1; produce_time = 10 ms; processes = 1; think = 25 s; duration = 60 s" + faults)
    same((row["rounds"], read("workers")[-1]["operations"]), ("6", "2"))
    row, = run("producers = 3; consumers = 2; capacity = 300; consume_time = 100 ms; duration = 60 s" + faults)
    near(row, "item_latency_p50_ns", 303 / 20 * 1e9, 0.02)


def test_rounds_keep_the_slowly_growing_backlog_of_a_closed_loop():
    calm, rounds = run("storage = server; capacity = 1000; producers = 2; consumers = 2; produce_time = 9.9 ms; "
                       "consume_time = 10 ms; duration = 90 s; warmup_time = 0; faults = none, control")
    true(int(rounds["rounds"]) > 2, rounds["rounds"])
    near(rounds, "item_latency_mean_ns", int(calm["item_latency_mean_ns"]), 0.1)
    for column in "ops_per_second", "items_per_second":
        near(rounds, column, float(calm[column]), 0.005)


def test_a_killed_locker_loses_no_arrival():
    row, = run("workload = lock; mode = open; rate = 10/s; processes = 8; hold = 90 ms; duration = 60 s; faults = kill; "
               "fault_interval = 500 ms; max_lag = 1 h")
    true(int(row["abandonments"]) > 5, row["abandonments"])
    same((row["operations"], row["ops_skipped"]), ("600", "0"))


def test_lost_jobs_are_shown_and_make_job_latency_a_lower_bound():
    row, = run(QUEUE + "rate = 1/s; consumers = 9; consume_time = 8 s; duration = 200 s; faults = kill; fault_interval = 3 s",
               status=3)
    true("job_latency_mean_ns" in row["lower_bounds"].split() and "item_latency" not in row["lower_bounds"], row["lower_bounds"])
    true(f"LOST  a: {row['jobs_lost']} jobs" in execute("show", "out/latest").stdout, row["jobs_lost"])
    done = execute("run", "-o", "out", "--no-plots", "--set", "expect=job_latency_mean_ns <= 1 h", "a.ini")
    true(done.returncode == 3 and "at least" in done.stdout, done.stdout)


def test_a_killed_job_is_lost_or_repeated():
    lossy, acked = run(QUEUE + "rate = 19/s; duration = 60 s; consumers = 2; consume_time = 100 ms; ack = no, yes; "
                       "faults = kill; fault_interval = 1 s", status=3)
    true(int(lossy["jobs_lost"]) >= 5, lossy)
    true(count(lossy, "job") + int(lossy["jobs_lost"]) + int(lossy["items_unknown"]) >= 1140 > count(lossy, "job"), lossy)
    true(all(int(line["low_ns"]) > 95e6 for line in read("histograms") if line["operation"] == "job"), "a job was cut short")
    same(acked["jobs_lost"], "0")
    true(float(acked["consumer_busy_ratio"]) > 0.95 > float(lossy["consumer_busy_ratio"]), "killed work is miscounted")


def test_the_real_clock_keeps_the_load_after_the_warm_up():
    """Only lower bounds are checked, because a slow machine can only make the waits longer."""
    row, = run("clock = real; engine = local; mode = open; rate = 50/s; warmup_time = 400 ms; duration = 100 ms; drain = 1 min; "
               "max_lag = 1 min; consumers = 1; consume_time = 40 ms; capacity = 2")
    same((count(row, "job"), row["items_unfinished"]), (5, "0"))
    true(int(row["item_latency_mean_ns"]) >= 440e6 and int(row["job_latency_max_ns"]) >= 520e6, row)


if __name__ == "__main__":
    main(fixture=in_folder)
