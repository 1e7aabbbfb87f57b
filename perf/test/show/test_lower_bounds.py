#!/usr/bin/python3
"""Long waits, and figures that are only lower bounds, from simulated runs to every output and verdict."""
import csv
import functools
import json
import pathlib
import re
import shutil

from checking import execute, expectation_verdicts, folder, in_folder, unwrapped
from runner import main, same, true

RESULTS = "performance_results_distributed.csv"
OLD_END_NS = 2**42
OVERLOADED = """
[scenario skips]
mode = open
rate = 250/s
consume_time = 10 ms
max_lag = 200 ms
expect = put_response_p50_ns <= 5 s, put_response_p50_ns >= 1 ms, get_p50_ns < 1 s, lag_max_ns < 1 s
[scenario drain]
mode = open
rate = 105/s
consume_time = 10 ms
storage = server
capacity = 500
drain = 400 ms
expect = job_latency_p50_ns <= 5 s, job_latency_p99_ns <= 5 s, put_max_ns < 1 s
[scenario lock]
workload = lock
processes = 2
mode = open
rate = 200/s
hold = 10 ms
drain = 100 ms
expect = enter_response_p50_ns <= 5 s, enter_response_p99_ns <= 1 h, enter_p50_ns < 1 s
[scenario stall]
consume_time = 8 s
lease = 1 h
expect = item_latency_max_ns <= 1 h, put_max_ns < 1 h
"""
NIGHT = """
[defaults]
mode = open
rate_profile = 2/s for 50 s then 0/s
duration = 6 h
interval = 10 min
max_lag = 24 h
lease = 1 h
[scenario queue]
consume_time = 3 min
storage = server
capacity = 200
[scenario lock]
workload = lock
processes = 2
hold = 3 min
"""
QUEUE = "[scenario a]\nmode = open\narrival = poisson\nrate = 50/s\nconsume_time = exp(10 ms)\nstorage = server\ncapacity = 99, 100"


def stdout(*arguments, status=0):
    done = execute(*map(str, arguments))
    same(done.returncode, status, done.stdout + done.stderr)
    return done.stdout


@functools.cache
def run(name, text, repetitions=1, status=0):
    if "[defaults]" not in text:
        text = "[defaults]\nduration = 12 s\n" + text
    text = text.replace("[defaults]", "[defaults]\nclock = virtual\nwarmup_time = 0\narrival = constant\nexit = async\ndrain = 2 s")
    pathlib.Path(folder, f"{name}.ini").write_text(f"[suite]\nrepetitions = {repetitions}\n{text}\n")
    output = stdout("run", "-o", name, "--no-plots", f"{name}.ini", status=status)
    return pathlib.Path(folder, name, "latest"), output


def overloaded():
    return run("overloaded", OVERLOADED, status=3)


def read(path):
    with open(path, newline="") as file:
        return list(csv.DictReader(file))


def find(path, **cells):
    return next(row for row in read(path) if cells.items() <= row.items())


def edited(path, name, changes):
    """Copy the results directory, and pass each row of FILE through the function changes[FILE]. A false result removes the
    row."""
    copy = pathlib.Path(folder, name)
    shutil.rmtree(copy, ignore_errors=True)
    shutil.copytree(path, copy)
    for file_name, change in changes.items():
        rows = read(copy / file_name)
        with open(copy / file_name, "w", newline="") as file:
            writer = csv.DictWriter(file, list(rows[0]), lineterminator="\n")
            writer.writeheader()
            writer.writerows(filter(None, map(change, rows)))
    return copy


def verdicts(base, new, *options, status=0):
    stdout("compare", "--no-plots", *options, base, new, status=status)
    return read(new / "comparison.csv")


def test_waits_of_hours_have_the_right_median():
    path, _ = run("night", NIGHT)
    for scenario, metric in ("queue", "item_latency_p50_ns"), ("lock", "enter_response_p50_ns"):
        row = find(path / "summary.csv", scenario=scenario, metric=metric)
        true(abs(float(row["pooled"]) / (49 * 179.5e9) - 1) < 0.01 and row["lower_bounds"] == "", row)


def test_what_overflowed_in_an_earlier_release_is_a_lower_bound():
    def as_released(row):
        lost = {name: "" for name, cell in row.items() if "_p" in name and name.endswith("_ns") and int(cell or 0) >= OLD_END_NS}
        return row | lost | {"schema_version": 10, "histogram_overflow": 75 if row["scenario"] == "lock" else 0}

    path = edited(run("night", NIGHT)[0], "released",
                  {RESULTS: as_released, "histograms.csv": lambda row: int(row["low_ns"]) < OLD_END_NS and row})
    same(stdout("show", "--format", "md", path).count("| >73.3 min |"), 2, "the medians of the item and the response")
    rows = json.loads(stdout("show", "--format", "json", "--metric", "item_latency_p50_ns,put_p50_ns", path))
    same([row["lower_bounds"] for row in rows[:2]], ["median minimum maximum", None])


def test_files_list_their_lower_bounds():
    path, _ = overloaded()
    for scenario, bounds, exact in (
        ("skips", "put_response_p50_ns item_latency_p50_ns job_latency_mean_ns lag_p50_ns backlog_max longest_wait_ns",
         "put_max_ns get_p50_ns ops_per_second"),
        ("drain", "item_latency_p99_ns job_latency_max_ns", "item_latency_p50_ns job_latency_p50_ns put_response_max_ns"),
        ("lock", "enter_response_p99_ns enter_response_mean_ns enter_max_ns", "enter_p50_ns exit_max_ns"),
        ("stall", "item_latency_max_ns put_max_ns", "get_max_ns"),
    ):
        row = find(path / RESULTS, scenario=scenario)
        listed = set(row["lower_bounds"].split())
        true(set(bounds.split()) <= listed and not set(exact.split()) & listed, (scenario, listed))
        true(all(float(row[name]) > 0 for name in listed), row)
        for summary in read(path / "summary.csv"):
            if summary["scenario"] == scenario:
                same("median" in summary["lower_bounds"], summary["metric"] in listed, summary)
    true("pooled" in find(path / "summary.csv", scenario="skips", metric="put_response_p50_ns")["lower_bounds"], "pooled")
    true("p50_ns" in find(path / "operations.csv", scenario="skips", clock="response")["lower_bounds"], "operations.csv")


def test_upper_limits_fail_on_what_could_be_hidden_and_lower_limits_pass():
    text = unwrapped(overloaded()[1])
    same(expectation_verdicts(text, ", ".join(re.findall("expect = (.*)", OVERLOADED))),
         "FAIL PASS PASS FAIL PASS FAIL PASS FAIL FAIL PASS FAIL FAIL", text)
    same(text.count("not met at 1 of 1 point (worst: at least"), 7, text)


def test_tables_and_charts_mark_them():
    path, closing = overloaded()
    metric = ("--metric", "enter_response_p99_ns")
    for text in (closing, stdout("show", path), stdout("show", *metric, path), stdout("show", "--format", "md", *metric, path),
                 stdout("show", "--by", "rate", *metric, path), stdout("show", *metric, path / RESULTS)):
        true(">6." in text and "> a lower bound" in text, text)
    rows = json.loads(stdout("show", "--format", "json", "--by", "rate", *metric, path))
    same([row["lower_bounds"] for row in rows], [None, None, "200/s", None])
    stdout("plot", "--chart", "percentiles,histogram,breakdown", "--format", "svg", path)
    for chart, mark in ("percentiles", "A ring marks a lower bound"), ("histogram", "max &gt;6"), ("breakdown-latency", "&gt;"):
        svg = (path / f"charts/{chart}.svg").read_text().replace(">>", ">&gt;").replace("max >", "max &gt;")
        true(mark in svg and "bounds." in svg, chart)


def test_compare_does_not_judge_what_lower_bounds_hide():
    path = edited(overloaded()[0], "without_expect", {})
    plan = path / "resolved.ini"
    plan.write_text(re.sub(r"(?m)^expect\b.*\n", "", plan.read_text()))
    same({row["verdict"] for row in verdicts(path, edited(path, "same", {}), "--strict")}, {"equivalent"}, "identical runs")
    metric = "put_response_p50_ns"

    def changed(name, factor, **cells):
        return edited(path, name, {RESULTS: lambda row: row["scenario"] == "skips" and row | cells | {
            metric: round(factor * int(row[metric])), "backlog_max": factor}})

    bound = changed("bound", 1)
    for base, new, verdict, marked in (
        (changed("slow", 2, ops_skipped=0), bound, "inconclusive", "new_median"),
        (changed("alike", 1.01, ops_skipped=0), bound, "inconclusive", "new_median"),
        (changed("fast", 0.5, ops_skipped=0), bound, "regressed", "new_median"),
        (bound, pathlib.Path(folder, "slow"), "inconclusive", "base_median"),
        (bound, pathlib.Path(folder, "fast"), "improved", "base_median"),
    ):
        row, = verdicts(base, new, "--metric", metric, status=3 if verdict == "regressed" else 4)  # changed() drops runs
        same((row["verdict"], row["lower_bounds"]), (verdict, marked), (base, new))


def test_simulated_runs_are_paired_by_their_seed():
    metric = "item_latency_mean_ns"

    def scaled(path, factors, **cells):
        return edited(path, "scaled", {RESULTS: lambda row: row | cells | {
            metric: round(int(row[metric]) * factors[int(row["capacity"]) - 99])}})

    for repetitions in 1, 6:
        path, _ = run(f"queue{repetitions}", QUEUE, repetitions)
        for factors, expected, status in (((1, 1), "equivalent equivalent", 0), ((1.02, 0.98), "equivalent equivalent", 0),
                                          ((1, 1.08), "equivalent regressed", 3), ((0.9, 1), "improved equivalent", 0)):
            rows = verdicts(path, scaled(path, factors), "--strict", "--metric", metric, status=status)
            same(" ".join(row["verdict"] for row in sorted(rows, key=lambda row: "100" in row["point"])), expected)
    other_seeds = verdicts(path, scaled(path, (1, 1), seed=1), "--metric", metric)
    real = edited(path, "real", {RESULTS: lambda row: row | {"clock": "real"}})
    for rows in other_seeds, verdicts(real, real, "--metric", metric):
        same({row["verdict"] for row in rows}, {"inconclusive"})


if __name__ == "__main__":
    main(in_folder)
