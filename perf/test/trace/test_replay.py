#!/usr/bin/python3
"""Trace replay and the shipped capacity study, compared with the recursion for a FIFO queue."""
import csv
import datetime
import glob
import heapq
import math
import os
import random
import re
import shutil

from checking import PROGRAM, execute, folder, in_folder, unwrapped
from runner import BUILD, ROOT, main, same, true

DEFAULTS = "[suite]\nrepetitions = 1\n[defaults]\nclock = virtual\nstorage = server\ncapacity = 100000\n"
TRACE = "trace = log.csv; trace_time = at * 1 s; trace_work = work ms * 1 ms; "
RESULTS = "performance_results_distributed"


def bursts(seed, count, scale=1.0):
    """Generate trace rows (arrival in s, work in s) with busy and quiet periods, equal arrival times, and long-tailed work
    times."""
    chance, rows, time = random.Random(seed), [], 0.0
    for n in range(count):
        rows.append((round(time * scale, 6), round(chance.lognormvariate(-1.5, 1.0) * scale, 6)))
        time += 0 if n % 7 == 3 else chance.expovariate(40 if n // 100 % 3 == 1 else 4)
    return rows


def write(rows, name="log.csv", other="x"):
    with open(f"{folder}/{name}", "w", encoding="utf-8") as file:
        file.write("user,at,work ms,bytes\n")
        for n, (time, work) in enumerate(rows):
            file.write(f"{other},{1700000000 + time:.6f},{work * 1000:.3f},{n * 37 % 5000}\n")


def waits(rows, servers):
    free, found = [-math.inf] * servers, []
    for time, work in rows:
        found.append(max(time, free[0]) - time)
        heapq.heapreplace(free, time + found[-1] + work)
    return found


def p99(values):
    return sorted(values)[math.ceil(0.99 * len(values)) - 1]


def read(name=RESULTS, directory="out/latest"):
    with open(f"{folder}/{directory}/{name}.csv", encoding="utf-8") as file:
        return list(csv.DictReader(file))


def harness(keys, *words):
    with open(f"{folder}/a.ini", "w", encoding="utf-8") as file:
        file.write(DEFAULTS + "[scenario a]\n" + keys.replace("; ", "\n") + "\n")
    return execute(*words, "a.ini")


def run(keys, *words):
    done = harness(keys, "run", "-o", "out", "--no-plots", *words)
    same(done.returncode, 0, done.stdout + done.stderr)
    return read()


def near(row, column, seconds, tolerance=0.015):
    true(abs(float(row[column]) / 1e9 / seconds - 1) <= tolerance, f"{column} is {row[column]} ns and not {seconds} s")


def agrees(row, rows, tolerance=0.015, skipped=0):
    found = waits(rows, int(row["consumers"]))[skipped:]
    jobs = [wait + work for wait, (_, work) in zip(found, rows[skipped:])]
    same((row["ops_skipped"], row["items_unfinished"], row["audit"]), ("0", "0", "ok"))
    near(row, "item_latency_mean_ns", sum(found) / len(found), tolerance)
    near(row, "job_latency_mean_ns", sum(jobs) / len(jobs), tolerance)
    if len(found) >= 1000:
        near(row, "item_latency_p99_ns", p99(found), tolerance)


def test_waits_follow_the_fifo_recursion_with_default_keys():
    for seed in 1, 2:
        rows = bursts(seed, 1500)
        write(rows)
        for row in run(TRACE + f"consumers = 1, 3, 8; producers = {seed}"):
            agrees(row, rows, 0.03)
            same(row["items"], "1500")
            true("drift" not in row["quality_reasons"], row["quality_reasons"])


def test_speed_scales_the_gaps_and_start_selects_the_rows():
    rows = bursts(3, 1200)
    write(rows)
    for row in run(TRACE + "consumers = 3; trace_speed = 50 %, 250 %"):
        agrees(row, [(time * 100 / float(row["trace_speed_percent"]), work) for time, work in rows])
    start = math.ceil(rows[150][0])
    before, inside = [each for each in rows if start - 9 <= each[0] < start], [each for each in rows if 0 <= each[0] - start < 40]
    cold, warm = run(TRACE + f"consumers = 3; trace_start = {start} s; duration = 40 s; warmup_time = 0, 9 s")
    agrees(cold, inside)
    agrees(warm, before + inside, skipped=len(before))
    near(cold, "rate_offered_mean_per_s", len(inside) / 40 / 1e9, 1e-6)
    peak = max(sum(0 <= other - time < 1 for other, _ in inside) for time, _ in inside)
    same(float(cold["rate_offered_peak_per_s"]), peak)


def test_each_item_keeps_its_work_when_arrivals_are_skipped():
    """Each row is (arrival time, work time). The third row's put blocks for so long that the fourth row is more than max_lag
    late, and is skipped. The next item must get the fifth row's 30 s of work, not the skipped 100 s."""
    write([(0, 5), (0.1, 1), (0.2, 1), (0.3, 100), (20, 30)])
    row, = run(TRACE + "capacity = 1; max_lag = 1 s; duration = 60 s")
    same(row["ops_skipped"], "1")
    true(abs(float(row["consumer_busy_ratio"]) - 37 / 60) < 0.001, row["consumer_busy_ratio"])


def stalled_at(second):
    """Replay 500 arrivals per second, measured from 3 s on. The job that arrives at `second` takes 1 s, which blocks the
    producer."""
    write([(n / 500, float(n == 500 * second)) for n in range(3000)])
    row, = run(TRACE + "capacity = 1; trace_start = 3 s; warmup_time = 3 s; duration = 3 s")
    same((row["items"], row["ops_skipped"]), ("1500", "0"))
    return row


def test_a_stall_shows_in_response_times_but_hardly_in_service_times():
    row = stalled_at(4)
    near(row, "put_max_ns", 0.996)
    near(row, "put_response_p99_ns", 0.966)
    true(int(row["put_p99_ns"]) < 1e6, row["put_p99_ns"])


def test_a_stall_in_the_warm_up_is_not_measured():
    row = stalled_at(1)
    true(max(int(line["max_ns"] or 0) for line in read("timeseries") if line["phase"] == "warmup") > 0.99e9, "there was no stall")
    for column in "put_max_ns", "put_response_max_ns", "lag_max_ns", "item_latency_max_ns":
        true(int(row[column]) < 1e6, f"{column} is {row[column]}")


def test_items_have_their_sizes():
    rows = [(n / 10, 0) for n in range(200)]
    write(rows)
    sizes = [max(n * 37 % 5000, 8) for n in range(200)]
    keys = TRACE + "trace_size = bytes * 1 B; cost_server_kib = 1 ms; "
    row, = run(keys)
    same((row["payload_bytes"], row["trace_sizes_cut"]), (str(max(sizes)), "0"))
    cut, = run(keys + "payload = 1000 B")
    same(int(cut["trace_sizes_cut"]), sum(size > 1000 for size in sizes))
    uniform, = run(TRACE + "cost_server_kib = 1 ms; payload = 1000 B")
    per_byte = (int(row["put_mean_ns"]) - int(cut["put_mean_ns"])) / (sum(sizes) - sum(min(size, 1000) for size in sizes))
    near(uniform, "put_mean_ns", (int(cut["put_mean_ns"]) + per_byte * sum(1000 - min(size, 1000) for size in sizes)) / 1e9)
    true(per_byte * len(sizes) * 1024 >= 0.99e6, per_byte)
    warning = harness(keys + "payload = 1000 B", "plan").stderr
    true(f" {cut['trace_sizes_cut']} items will be cut" in warning, warning)


def test_batches_buffers_and_faults_get_every_row():
    rows = bursts(4, 600)
    write(rows)
    keys = TRACE + "trace_size = bytes * 1 B; producers = 3; consumers = 6; "
    for more in "batch = 4; ack = yes", "monitors = 2", "storage = variables; capacity = 100":
        row, = run(keys + more + "; duration = 10 min")
        same((row["items"], row["audit"], row["items_unfinished"]), ("600", "ok", "0"))
        near(row, "consumer_busy_ratio", sum(work for _, work in rows) / 6 / 600 / 1e9, 0.001)
    for more in "ack = yes", "storage = shared_memory; capacity = 100; expect = jobs_lost >= 0":
        row, = run(keys + "faults = kill; fault_interval = 3 s; " + more)
        true(row["audit"] == "ok" and int(row["faults_done"]) > 10 and abs(int(row["items"]) - 600) < 10, row)


def test_a_real_replay_is_no_faster_than_the_recursion():
    rows = bursts(5, 300, 0.02)
    write(rows)
    row, = run(TRACE + "clock = real; consumers = 2; trace_size = bytes * 1 B")
    same((row["items"], row["audit"], row["ops_skipped"], row["items_unfinished"]), ("300", "ok", "0", "0"))
    true(int(row["item_latency_mean_ns"]) / 1e9 >= 0.99 * sum(waits(rows, 2)) / 300, row["item_latency_mean_ns"])
    true(int(row["job_latency_max_ns"]) / 1e9 >= max(work for _, work in rows), row["job_latency_max_ns"])


def point_id(keys):
    return re.search(r"\b[0-9a-f]{16}\b", harness(keys, "plan").stdout)[0]


def test_results_keep_only_the_values_that_are_used():
    rows = bursts(6, 50)
    write(rows, other="secret-user")
    first, = run(TRACE + "consumers = 2")
    original = os.path.realpath(f"{folder}/out/latest")
    for path in glob.glob(f"{original}/**", recursive=True):
        if os.path.isfile(path):
            with open(path, "rb") as file:
                true(not re.search(b"secret-user|17000000..[.]", file.read()), path)
    write(rows[10:] + rows[:10], "my ;log.csv")
    os.rename(f"{folder}/my ;log.csv", f"{folder}/other.csv")
    same(point_id(TRACE.replace("log", "other") + "consumers = 2"), first["point_id"])
    true(point_id(TRACE.replace("1 ms", "2 ms") + "consumers = 2") != first["point_id"], "other work has the same point_id")
    same(harness(TRACE + "consumers = 2", "run", "--no-plots", "--resume", original).returncode, 0)
    os.remove(f"{folder}/log.csv")
    same(execute("run", "--no-plots", "--resume", original).returncode, 0)
    done = execute("run", "-o", "out", "--no-plots", "--set", "seed=2", f"{original}/resolved.ini")
    same(re.findall(r"warning: (\w+)", done.stderr), ["seed"])
    again, = read()
    for column in "point_id", "trace", "trace_digest", "item_latency_mean_ns":
        same(again[column], first[column])
    same(execute("merge", "-o", "out", "--no-plots", original, "out/latest").returncode, 0)
    same(len(read()), 2)
    same(execute("plan", "out/latest/resolved-1.ini").returncode, 0)
    with open(shutil.copy(PROGRAM, folder), "ab") as other_build:
        other_build.write(b"\0")
    for name in "simulator", "monitor_server":
        os.symlink(f"{BUILD}/{name}", f"{folder}/{name}")
    same(execute("run", "-o", "both", "--no-plots", "--baseline-build", folder, f"{original}/resolved.ini").returncode, 0)
    same([(row["point_id"], row["status"]) for row in read(directory="both/latest")], [(first["point_id"], "ok")] * 2)


def test_a_search_needs_the_mean_load_and_outlives_the_copy_of_its_trace():
    """The load needs ten consumers for 100 s, then two for 100 s. With five consumers the backlog shrinks but never reaches 0."""
    write([(n / 10, 1) for n in range(1000)] + [(100 + n / 2, 1) for n in range(200)])
    done = harness(TRACE + "consumers = 1 .. 16; search = lowest consumers; duration = 201 s", "run", "-o", "out", "--no-plots")
    answer = "You need 6 consumers: the load is sustained (with 5 consumers, "
    true(answer in unwrapped(done.stdout), done.stdout)
    true("log.csv: 1200 rows over 3.33 min, mean work 1 s" in done.stderr, done.stderr)
    shutil.rmtree(*glob.glob(f"{folder}/out/latest/trace-*"))
    true(answer in unwrapped(execute("show", "out/latest").stdout), "the answer is gone")
    true("cannot read the trace" in execute("run", "--resume", "out/latest").stderr, "a missing trace is replayed")


def test_a_late_burst_one_long_job_and_a_batch_are_no_overload():
    steady = [(n / 2, 0.1) for n in range(1200)]
    for rows in sorted(steady + [(530, 1)] * 300), sorted(steady + [(10, 3600)]), [(n / 100, 1) for n in range(600)]:
        write(rows)
        run(TRACE + "consumers = 1 .. 16; search = lowest consumers; expect = item_latency_max_ns <= 160 s")
        same(read("search")[0]["passing"], str(next(count for count in range(1, 17) if max(waits(rows, count)) <= 160)))


def test_a_limit_within_the_resolution_of_a_percentile_is_noted():
    write([(n, 1) for n in range(1000)])
    for limit, noted in ("1001 ms", True), ("1100 ms", False):
        done = harness(TRACE + f"consumers = 2, 3; search = lowest consumers; expect = job_latency_p99_ns <= {limit}",
                       "run", "-o", "out", "--no-plots")
        same("approximate" in done.stdout, noted, done.stdout)


def test_bad_keys_and_files_are_refused():
    write(bursts(7, 50))
    with open(f"{folder}/huge.csv", "wb") as file:
        file.truncate((1 << 30) + 1)
    for keys, expected in [
            ("trace = log.csv", 'a.ini:8: a trace needs trace_time'),
            (TRACE.replace(" * 1 ms", ""), "needs its unit"),
            (TRACE.replace("at *", "user *"), 'log.csv:2: column "user": "x" is not a number'),
            (TRACE.replace("log", "absent"), "absent.csv: cannot read the trace: No such file"),
            (TRACE.replace("log", "huge"), "larger than 1 GiB"),
            (TRACE + "trace_start = 1 h", "trace_start is after the last row"),
            (TRACE.replace("at * 1 s", "bytes * 1 h") + "trace_speed = 50 %; clock = real", "would exceed 31 days"),
            (TRACE + "clock = real; workers = joined", "remote workers cannot replay a trace")]:
        done = harness(keys, "plan")
        true(done.returncode == 2 and expected in done.stderr, done.stderr)
    for keys, ignored in [(TRACE + "rate = 5/s", "rate"), (TRACE + "consume_time = 1 s", "consume_time"),
                          (TRACE + "mode = closed", "trace"), ("trace_speed = 200 %", "trace_speed")]:
        true(f"warning: {ignored} is ignored" in harness(keys, "plan").stderr, keys)


def test_the_shipped_study_finds_the_answer_of_the_recursion():
    with open(ROOT / "configs/synthetic-requests.csv", encoding="utf-8") as file:
        true("Synthetic" in file.readline(), "the trace is not labelled")
        rows = [(datetime.datetime.fromisoformat(row["timestamp"]).timestamp(), float(row["duration_ms"]) / 1000)
                for row in csv.DictReader(file)]
    needed = next(servers for servers in range(1, 65) if p99(waits(rows, servers)) <= 1)
    done = execute("run", "-o", "out", "--no-plots", str(ROOT / "configs/capacity.ini"))
    same(done.returncode, 0, done.stderr)
    same([(row["passing"], row["failing"]) for row in read("search")], [(str(needed), str(needed - 1))])


if __name__ == "__main__":
    main(fixture=in_folder)
