#!/usr/bin/python3
"""Job latency, the consumers' utilisation and a load without gaps, compared with independent calculations."""
import csv
import heapq
import math
import os

from checking import execute, folder, in_folder
from runner import main, same, true

DEFAULTS = "[suite]\nrepetitions = 1\n[defaults]\nclock = virtual\n"
QUEUE = "mode = open; storage = server; capacity = 10000; "


def read(name="performance_results_distributed"):
    with open(f"{folder}/out/latest/{name}.csv", encoding="utf-8") as file:
        return list(csv.DictReader(file))


def run(keys):
    with open(os.path.join(folder, "a.ini"), "w", encoding="utf-8") as file:
        file.write(DEFAULTS + "[scenario a]\n" + keys.replace("; ", "\n") + "\n")
    done = execute("run", "-o", "out", "--no-plots", "a.ini")
    same(done.returncode, 0, done.stdout + done.stderr)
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
    """When the work on each arrival starts in a FIFO queue."""
    free, starts = [-math.inf] * servers, []
    for time in times:
        starts.append(max(time, free[0]))
        heapq.heapreplace(free, starts[-1] + work)
    return starts


def agrees_with_fifo(row, times, work, tolerance=0.01):
    """Times before 0 are those of the warm-up."""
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


if __name__ == "__main__":
    main(fixture=in_folder)
