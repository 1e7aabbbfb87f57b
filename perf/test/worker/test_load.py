"""samples.csv and rate profiles in real runs."""

import collections
import csv
import io
import math
import os
import resource
import signal
import subprocess
import sys

sys.dont_write_bytecode = True

from checking import PROGRAM, execute, folder, in_folder
from runner import main, same, true

RESULTS = "performance_results_distributed.csv"
TIMED = "duration = 100 ms\nwarmup_time = 10 ms\n"


def write(name, text):
    with open(os.path.join(folder, name + ".ini"), "w", encoding="utf-8") as file:
        file.write("[suite]\nrepetitions = 1\n" + text)
    return name + ".ini"


def run(name, text, *options, status=0):
    """Returns the run directory and the messages."""
    done = execute("run", "--no-plots", "-o", name, write(name, text), *options)
    same(done.returncode, status, done.stderr)
    return os.path.realpath(os.path.join(folder, name, "latest")), done.stderr


def read(directory, name):
    with open(os.path.join(directory, name), newline="", encoding="utf-8") as file:
        return list(csv.DictReader(file, strict=True))


def plan(text, suite=""):
    done = execute("plan", "--format", "csv", write("plan", suite + "[scenario a]\n" + text))
    same(done.returncode, 0, done.stderr)
    return list(csv.DictReader(io.StringIO(done.stdout))), done.stderr


def rows_match_results(directory, runs):
    counts = collections.Counter(row["run_id"] for row in read(directory, "samples.csv"))
    same(counts, {row["run_id"]: int(row["samples_written"]) for row in read(directory, RESULTS)})
    same(len(counts), runs)


def test_all_samples_give_the_reported_percentiles():
    directory, messages = run("all", f"""[defaults]\nsamples = all
        [scenario items]\nproducers = 2\nconsumers = 3\nitems = 600\nwarmup = 20\nprefill = half\nengine = local
        [scenario mixed]\n{TIMED}workload = mixed\nprocesses = 1\nmode = open\nrate = 1000/s
        [scenario ping]\n{TIMED}workload = ping_pong
        [scenario broadcast]\n{TIMED}workload = broadcast
        [scenario overload]\nduration = 300 ms\nwarmup_time = 0\ndrain = 0\nworkload = lock\nprocesses = 1
        engine = local\nhold = 2 ms\nmode = open\nrate = 2000/s\n""")
    true("warning" not in messages, messages)
    rows_match_results(directory, 5)
    samples = read(directory, "samples.csv")
    times = collections.defaultdict(list)
    for row in samples:
        for clock, column in (("service", "latency_ns"), ("response", "response_ns")):
            if row[column]:
                times[row["run_id"], row["operation"], clock].append(int(row[column]))
        if row["start_ns"] and row["scheduled_ns"]:
            same(int(row["start_ns"]) + int(row["latency_ns"]), int(row["scheduled_ns"]) + int(row["response_ns"]))
    operations = {(row["run_id"], row["operation"], row["clock"]): row for row in read(directory, "operations.csv")}
    same(set(times), set(operations))
    same({key[1] for key in times}, {"put", "get", "enter", "exit", "wake", "broadcast"})
    true(any(row["outcome"] == "not started" for row in samples), "the overloaded run left arrivals behind")
    results = {row["run_id"]: row for row in read(directory, RESULTS)}
    for (run_id, operation, clock), values in times.items():
        row = operations[run_id, operation, clock]
        values.sort()
        same((len(values), values[-1]), (int(row["count"]), int(row["max_ns"])), operation)
        true(abs(sum(values) / len(values) - int(row["mean_ns"])) <= 1, "mean")
        for column, share in (("p50_ns", 0.5), ("p90_ns", 0.9), ("p99_ns", 0.99)):
            name = operation + ("_response_" if clock == "response" else "_") + column
            for cell in filter(None, (row[column], results[run_id].get(name))):
                true(math.isclose(values[math.ceil(share * len(values)) - 1], int(cell), rel_tol=0.008), name)
    completed = collections.Counter((row["run_id"], row["role"], row["worker"]) for row in samples
                                    if row["outcome"] == "completed" and row["operation"] != "exit")
    for row in read(directory, "workers.csv"):
        same(completed[row["run_id"], row["role"], row["worker"]], int(row["operations"]))


def test_a_number_samples_the_whole_run_and_changes_no_identity():
    text = TIMED + "engine = null\nworkload = lock\nprocesses = 1\nmode = open\nrate = 50000/s\narrival = poisson\n"
    off, _ = run("off", "[scenario a]\n" + text)
    on, _ = run("on", "[scenario a]\nsamples = 300\n" + text)
    true(not os.path.exists(os.path.join(off, "samples.csv")), "no file without samples")
    before, after = read(off, RESULTS)[0], read(on, RESULTS)[0]
    for column in ("point_id", "seed", "operations"):
        same(before[column], after[column], column)
    same((after["samples"], after["samples_written"], after["samples_dropped"]), ("300", "300", "0"))
    quarters = {int(row["scheduled_ns"]) // 25000000 for row in read(on, "samples.csv") if row["scheduled_ns"]}
    same(quarters, {0, 1, 2, 3})


def test_the_limit_is_reported():
    directory, messages = run("limit", "[scenario a]\nengine = null\nitems = 500010\nsamples = all\n")
    row = read(directory, RESULTS)[0]
    same((row["samples_written"], row["samples_dropped"]), ("1000000", "20"))
    true("warning: run " in messages and "1000000 rows instead of 1000020" in messages, messages)
    os.unlink(os.path.join(directory, "samples.csv"))


SMALL = "[scenario a]\nengine = null\nitems = 1000\nsamples = all\nrepetitions = 3\n"


def test_a_full_disk_keeps_whole_runs_and_resume_repairs():
    def limit_files():
        signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
        resource.setrlimit(resource.RLIMIT_FSIZE, (400000, 400000))
    done = subprocess.run([PROGRAM, "run", "--no-plots", "-o", "full", write("full", SMALL)], cwd=folder, check=False,
                          capture_output=True, text=True, preexec_fn=limit_files)
    true(done.returncode == 1 and "samples.csv: File too large" in done.stderr, done.stderr)
    directory = os.path.realpath(os.path.join(folder, "full", "latest"))
    rows_match_results(directory, 2)
    path = os.path.join(directory, "samples.csv")
    orphan = '"crashed","0","producer","put","1","1","","","completed"\n'
    for place in (None, 5):
        with open(path, encoding="utf-8") as file:
            lines = file.readlines()
        lines.insert(place or len(lines), orphan)
        with open(path, "w", encoding="utf-8") as file:
            file.write("".join(lines) + lines[1][:-9])
        same(execute("run", "--no-plots", "--resume", directory).returncode, 0)
        rows_match_results(directory, 3)


def test_two_builds_and_merge_keep_the_samples():
    baseline = os.path.join(folder, "baseline")
    with open(baseline, "w", encoding="utf-8") as file:
        file.write(f'#!/bin/sh\nexec "{PROGRAM}" "$@"\n')
    os.chmod(baseline, 0o755)
    options = ("--baseline-build", baseline, "--repetitions", "1")
    first, _ = run("two", SMALL, *options, status=1)  # too few runs for a verdict
    rows_match_results(first, 2)
    second, _ = run("two", SMALL.replace("scenario a", "scenario b"), *options, status=1)
    done = execute("merge", "-o", "merged", first, second)
    same(done.returncode, 4, done.stderr)
    rows_match_results(os.path.join(folder, "merged", "latest"), 4)


def test_a_run_follows_its_profile():
    profile = "100/s for 100 ms then 0/s to 2000/s over 100 ms then 0/s"
    directory, messages = run("profile", f"""[scenario a]\nengine = local\nmode = open\nproducers = 2\nsamples = 1000
        arrival = constant\nduration = 300 ms\nwarmup_time = 200 ms\nrate_profile = {profile}\n""")
    true("warning" not in messages, messages)
    row = read(directory, RESULTS)[0]
    same([row[name] for name in ("rate_profile", "rate_target_per_s", "rate_offered_peak_per_s")], [profile, "", "2000"])
    # After a stall, the warm-up's 20 items can count too. Their puts have no scheduled time.
    samples = read(directory, "samples.csv")
    calls = collections.Counter(sample["operation"] for sample in samples)
    true(int(row["operations"]) == len(samples) and all(110 <= calls[name] <= 130 for name in ("put", "get")), calls)
    true(math.isclose(float(row["rate_offered_mean_per_s"]), 110 / 0.3, rel_tol=1e-6), "mean rate")
    true(float(row["total_duration_s"]) >= 0.3, "the final pause is part of the measured time")
    puts = [int(row["scheduled_ns"]) // 50000000 for row in samples if row["operation"] == "put" and row["scheduled_ns"]]
    same(collections.Counter(puts), {0: 5, 1: 5, 2: 25, 3: 75})
    series = [row for row in read(directory, "timeseries.csv") if (row["operation"], row["clock"]) == ("put", "response")]
    same([row["offered_per_s"] for row in series][:5], ["100", "100", "100", "1000", "0"])
    true(sum(int(row["count"]) for row in series if row["phase"] == "warmup") <= 20, "no burst in the warm-up")


def test_plans_expand_shorten_and_warn():
    timed = "mode = open\nduration = 20 s\n"
    timed += "arrival = constant\nproducers = 1\nexit = async\nlend = no\nwarmup_time = 1 s\ndrain = 2 s\nmax_lag = 10 s\n"
    rows, messages = plan(timed + "rate = 6/min, 0.25/s .. 1/s * 2, 2/s .. 3/s + 30/min\n")
    same(([row["rate"] for row in rows], messages), (["0.1/s", "0.25/s", "0.5/s", "1/s", "2/s", "2.5/s", "3/s"], ""))
    same(rows[3]["point_id"], "235e89a6bd15b43a", "the identity that earlier versions gave this point")
    profiles = "rate_profile = none, 20/s for 15 s then ${BURST:-900/s} for 5 s\nrate = 6/min\n"
    rows, messages = plan(timed + profiles, "quick = yes\n")
    same(([row["rate_profile"] for row in rows], messages), (["none", "20/s for 750 ms then 900/s for 250 ms"], ""))
    same(rows[0]["rate"], "10/s")
    for keys, warning in (("rate_profile = 9/s for 1 min\n", "rate_profile lasts 60 s, but duration is 20 s"),
                          ("rate_profile = 9/s for 1 s, 90/s for 1 s\n", "a comma starts another profile"),
                          ("rate = 1/min\n", "only 0.33 arrivals"),
                          ("rate = 5/s\nrate_profile = 9/s for 1 s then 1/s\n", "rate is ignored")):
        messages = plan(timed + keys)[1]
        true(warning in messages, messages)


if __name__ == "__main__":
    main(in_folder)
