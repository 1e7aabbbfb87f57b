#!/usr/bin/python3
"""In a run of items, a free consumer takes the next item."""
import csv
import heapq
import pathlib
import random
import statistics

from checking import execute, folder, in_folder
from runner import main, same, true


def read(name="performance_results_distributed"):
    with open(f"{folder}/out/latest/{name}.csv", encoding="utf-8") as file:
        return list(csv.DictReader(file))


def run(keys, clock="virtual", repetitions=1):
    pathlib.Path(folder, "a.ini").write_text(
        f"[scenario a]; clock = {clock}; repetitions = {repetitions}; {keys}\n".replace("; ", "\n"))
    done = execute("run", "-o", "out", "--no-plots", "a.ini")
    same(done.returncode, 0, done.stdout + done.stderr)
    return read()


def gets(row):
    return [int(line["operations"]) for line in read("workers") if (line["run_id"], line["role"]) == (row["run_id"], "consumer")]


def measures_each_item_once(rows):
    for row in rows:
        same((row["status"], row["audit"]), ("ok", "ok"), row)
        same(sum(gets(row)), int(row["producers"]) * int(row["items_per_producer"]), row)


def test_random_jobs_take_as_long_as_from_a_shared_queue():
    def shared_queue_s(dice):
        free = [0] * 16
        for _ in range(160):
            heapq.heapreplace(free, free[0] + dice.expovariate(1))
        return max(free)

    expected_s = statistics.mean(shared_queue_s(random.Random(seed)) for seed in range(300))
    rows = run("consumers = 16; items = 160; consume_time = exp(1 s); lease = 1 h", repetitions=20)
    total_s = statistics.mean(float(row["total_duration_s"]) for row in rows)
    true(abs(total_s / expected_s - 1) < 0.08, f"{total_s} s instead of {expected_s} s")


def test_a_batch_leaves_no_consumer_idle_while_items_wait():
    """One get could take all items, but they arrive one by one, and each finds a free consumer."""
    row, = run("storage = server; capacity = 1; producers = 8; items = 1; consumers = 8; batch = 8; consume_time = 1 s")
    same(gets(row), [1] * 8)
    true(float(row["total_duration_s"]) < 1.01, row["total_duration_s"])


def test_one_consumer_may_take_all_items_in_a_batch():
    for row in run("storage = server; capacity = 8; items = 8; consumers = 4; batch = 8; consume_time = 1 s; ack = no, yes"):
        same(sorted(gets(row)), [0, 0, 0, 8])
        true(8 <= float(row["total_duration_s"]) < 8.01, row["total_duration_s"])


def test_a_prefilled_buffer_adds_no_work():
    row, = run("storage = server; capacity = 200; prefill = half; items = 10; consumers = 4; batch = 8; consume_time = 1 s")
    same(sorted(gets(row)), [0, 0, 2, 8])
    true(abs(float(row["consumer_busy_ratio"]) - 10 / 32) < 0.01, row["consumer_busy_ratio"])


def test_every_phase_ends_with_any_number_of_items():
    keys = "items = 1, 3, 23; consumers = 5; batch = 1, 4; warmup = 0, 7; capacity = 2, 30; prefill = none, half; "
    for more in "storage = server; ack = no, yes", "storage = shared_memory; consume_time = exp(1 ms)":
        measures_each_item_once(run(keys + more))


def test_forked_workers_end_every_phase():
    keys = "producers = 2; consumers = 3; items = 1, 41; warmup = 5; capacity = 12; prefill = half; "
    for more in "engine = local, sysv", "storage = variables; batch = 1, 4", "storage = server; ack = yes; batch = 4":
        rows = run(keys + more, clock="real")
        measures_each_item_once(rows)
        same({row["consumer_shares"] for row in rows}, {"free"})


def test_samples_and_fairness_cover_unequal_consumers():
    row, = run("consumers = 8; items = 80; consume_time = exp(1 s); samples = 160; lease = 1 h")
    counts = gets(row)
    true(max(counts) > 11, counts)
    same(len(read("samples")), 160)
    true(abs(float(row["jain_index"]) - 80 ** 2 / (8 * sum(count ** 2 for count in counts))) < 1e-4, row["jain_index"])


main(in_folder)
