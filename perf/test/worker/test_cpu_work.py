#!/usr/bin/python3
"""`work = cpu`. All workers share one CPU, and every bound follows from CPU time, so it also holds on a busy machine."""
import csv
import os

from checking import execute, folder, in_folder, unwrapped
from runner import main, same, true

CPU = min(os.sched_getaffinity(0))


def harness(verb, keys, *options, status=0):
    with open(f"{folder}/a.ini", "w", encoding="utf-8") as file:
        file.write(f"[suite]; repetitions = 1; [scenario a]; worker_cpus = {CPU}; {keys}\n".replace("; ", "\n"))
    done = execute(verb, *options, "a.ini")
    same(done.returncode, status, done.stdout + done.stderr)
    return unwrapped(done.stdout + done.stderr)


def run(keys):
    harness("run", keys, "-o", "out", "--no-plots")
    with open(f"{folder}/out/latest/performance_results_distributed.csv", encoding="utf-8") as file:
        rows = list(csv.DictReader(file))
    for row in rows:
        true(row["status"] == "ok" and "utilisation" not in row["quality_codes"].split(), row)
    return rows


def uses_cpu(row, work_ms):
    true(int(row["workers_cpu_ns"]) >= work_ms * 1e6, (row["workers_cpu_ns"], work_ms))


def test_a_run_of_items_lasts_as_long_as_all_its_work():
    asleep, row = run("engine = local; consumers = 4; items = 20; produce_time = 2 ms; consume_time = 5 ms; work = sleep, cpu")
    same((asleep["work"], row["work"]), ("sleep", "cpu"))
    true(int(asleep["workers_cpu_ns"]) < 70e6, asleep)
    uses_cpu(row, 140)
    true(float(row["total_duration_s"]) >= 0.14, row)


def test_a_trace_gives_the_cpu_time():
    with open(f"{folder}/t.csv", "w", encoding="utf-8") as file:
        file.write("t,ms\n" + "".join(f"{n},{10 + n % 2 * 10}\n" for n in range(8)))
    row, = run("consumers = 4; trace = t.csv; trace_time = t * 1 ms; trace_work = ms * 1 ms; work = cpu")
    uses_cpu(row, 120)
    true(int(row["job_latency_max_ns"]) >= 113e6, row)  # the last job arrives at 7 ms


def test_holding_and_thinking_use_the_cpu():
    row, = run("workload = lock; processes = 3; hold = 1 ms; think = 2 ms; work = cpu; duration = 300 ms; warmup_time = 0")
    uses_cpu(row, 3 * int(row["operations"]))
    true(float(row["ops_per_second"] or 0) < 1.2 * 1000 / 3, row)


def test_throughput_follows_the_elapsed_time_of_the_work():
    """The drawn lengths would give 4,000 items per second, or workers that are mostly unaccounted for."""
    row, = run("engine = local; consumers = 8; consume_time = 2 ms; work = cpu; duration = 500 ms; warmup_time = 0")
    true(float(row["items_per_second"] or 0) < 1.2 * 500, row)
    true(float(row["littles_law_ratio"]) > 0.5, row)


def test_work_that_is_cut_short_gets_a_projected_end():
    """Four jobs of 10 s share the CPU for 300 ms, so the last of them would end after about 40 s."""
    row, = run("engine = local; consumers = 4; consume_time = 10 s; work = cpu; duration = 300 ms; warmup_time = 0")
    true(int(row["job_latency_max_ns"]) > 20e9 and float(row["total_duration_s"]) < 10, row)


def test_a_run_with_faults_uses_the_cpu():
    row, = run("consumers = 2; produce_time = 4 ms; consume_time = 2 ms; work = cpu; duration = 400 ms; faults = control; "
               "fault_interval = 100 ms")
    true(int(row["items"]) > 0, row)
    uses_cpu(row, 6 * int(row["items"]) - 2 * 13)  # the consumers may skip the work on the items that are left at the end


def test_plan_allows_for_the_cpus():
    keys = "consumers = 100; items = 1000; consume_time = 1 s; timeout = 5 min; "
    assert "timeout" not in harness("plan", keys)
    assert "because work = cpu alone takes at least 16.7 min" in harness("plan", keys + "work = cpu", status=1)
    assert "16 min 40 s" in harness("plan", keys.replace("5 min", "auto") + "work = cpu")


def test_the_key_is_ignored_without_work():
    for keys in "consume_time = 0 ms", "mode = open; duration = 1 s; produce_time = 1 ms", "holders = 1; duration = 1 s":
        true("work is ignored" in harness("plan", keys + "; work = cpu"), keys)
    assert "ignored" not in harness("plan", "consume_time = 0, 1 ms; work = cpu")


if __name__ == "__main__":
    main(in_folder)
