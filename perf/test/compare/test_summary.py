"""summary.csv and noise.csv of real runs, against medians, intervals and percentiles that are computed
here from the rows and the histograms of the same folder."""

import collections
import csv
import glob
import math
import os
import statistics
import sys

sys.dont_write_bytecode = True

from checking import execute, folder, in_folder
from runner import ROOT, main, same

SCENARIOS = """
[suite]
name = made
repetitions = 7

[defaults]
engine = null
producers = 1, 3
consumers = 2
items = 700

[scenario seven]
[scenario three]
repetitions = 3
items = 200
"""


def near(text, value, what=""):
    if value is None:
        same(text, "", what)
    elif not math.isclose(float(text), value, rel_tol=1e-8, abs_tol=1e-12):
        raise AssertionError(f"{what}: {text} is not {value}")


def read(path):
    with open(path, newline="", encoding="utf-8") as file:
        return list(csv.DictReader(file, strict=True))


def interval(values):
    """The narrowest symmetric pair of order statistics that holds the median with 95 %."""
    n, rank = len(values), 0
    while 2 * sum(math.comb(n, k) for k in range(rank + 1)) <= 0.05 * 2 ** n:
        rank += 1
    return (values[rank - 1], values[n - rank]) if rank else (None, None)


def percentile(buckets, share):
    """Nearest rank in buckets; the middle of the one in which it stands."""
    total = sum(count for _, _, count in buckets)
    if total * (1 - share) * (1 + 1e-9) < 10:
        return None
    rank = max(1, math.ceil(share * total))
    for low, high, count in sorted(buckets):
        rank -= count
        if rank <= 0:
            return low + (high - 1 - low) // 2
    raise AssertionError("no such rank")


def value_of(row, metric):
    if metric in row:
        return float(row[metric]) if row[metric] else None
    column = metric.replace("_per_operation", "")
    return float(row[column]) / float(row["operations"]) if row[column] else None


def write_scenarios():
    with open(os.path.join(folder, "made.ini"), "w", encoding="utf-8") as file:
        file.write(SCENARIOS)


def test_a_summary_is_what_the_runs_say():
    write_scenarios()
    done = execute("run", "--no-plots", "made.ini")
    same(done.returncode, 0, done.stderr)
    place = os.path.join(folder, "results/latest")
    points, buckets = collections.defaultdict(list), collections.defaultdict(list)
    for row in read(f"{place}/performance_results_distributed.csv"):
        points[row["point_id"]].append(row)
    point_of = {row["run_id"]: point for point, rows in points.items() for row in rows}
    for row in read(f"{place}/histograms.csv"):
        buckets[point_of[row["run_id"]], row["operation"]].append(tuple(int(row[name]) for name in ("low_ns", "high_ns", "count")))
    summary = read(f"{place}/summary.csv")
    same({row["point_id"] for row in summary}, set(points), "points")
    same(len({(row["scenario"], row["point"]) for row in summary}), len(points), "titles")
    seen = set()
    for row in summary:
        what = f"{row['point']} {row['metric']}"
        values = sorted(value for value in (value_of(run, row["metric"]) for run in points[row["point_id"]])
                        if value is not None)
        low, high = interval(values)
        same(row["n"], str(len(values)), what)
        near(row["median"], statistics.median(values) if values else None, what)
        near(row["ci_low"], low, what)
        near(row["ci_high"], high, what)
        near(row["ci_level"], low and 0.95, what)
        near(row["cv"], statistics.stdev(values) / statistics.mean(values) if values else None, what)
        near(row["minimum"], values[0] if values else None, what)
        near(row["maximum"], values[-1] if values else None, what)
        same(row["excluded_runs"], "0", what)
        share = {"p50": 0.5, "p90": 0.9, "p99": 0.99, "p99_9": 0.999}.get(row["metric"][4:-3])
        near(row["pooled"], share and percentile(buckets[row["point_id"], row["metric"][:3]], share), what)
        seen.add((row["metric"], row["ci_low"] != "", row["pooled"] != ""))
    for wanted in (("ops_per_second", True, False), ("ops_per_second", False, False), ("put_p99_ns", True, True),
                   ("put_p99_9_ns", False, True), ("put_p50_ns", False, True)):
        same((wanted, wanted in seen), (wanted, True), "not all that is to be seen")
    with open(f"{ROOT}/docs/columns.md", encoding="utf-8") as file:
        section = file.read().split("## summary.csv\n")[1].split("\n## ")[0]
    same([name for line in section.splitlines() if line.startswith("- `") for name in line.split("(")[0].split("`")[1::2]],
         list(summary[0]), "dictionary")


def test_noise_runs_the_scenarios_and_stores_the_floor():
    """As many runs as are wanted, whatever else limits them; and the latest results stay what they are."""
    write_scenarios()
    same(execute("run", "--no-plots", "--scenario", "three", "made.ini").returncode, 0)
    latest = os.readlink(f"{folder}/results/latest")
    words = ("noise", "--pairs", "6", "--scenario", "three", "--set", "items=1500", "--set", "max_repetitions=30",
             "--set", "ci_target=100 %", "--set", "max_total=1 ms")
    done = execute(*words, "made.ini")
    same((done.returncode, "use --yes to run them anyway" in done.stderr), (2, True), done.stderr)
    done = execute(*words, "--yes", "made.ini")
    same(done.returncode, 0, done.stderr)
    same(os.readlink(f"{folder}/results/latest"), latest, "latest")
    runs = read(f"{folder}/results/noise/latest/performance_results_distributed.csv")
    same(collections.Counter(row["scenario"] for row in runs), {"three": 24}, "twelve runs of each point")
    same([row["point_id"] for row in runs[:2]] * 12, [row["point_id"] for row in runs], "interleaved")
    floors = read(f"{folder}/results/noise.csv")
    same({row["point_id"] for row in floors}, {row["point_id"] for row in runs}, "points")
    same({row["runs"] for row in floors}, {"12"}, "runs")
    same("put_p99_ns" in {row["metric"] for row in floors}, True, "metrics")
    # it is what compare goes by, without being told
    done = execute("compare", "results/noise/latest", "results/noise/latest")
    same("noise floor up to" in done.stdout, True, done.stdout)
    same("not measured" in execute("compare", "--noise", "none", "results/noise/latest", "results/noise/latest").stdout, True)


def test_noise_of_what_cannot_be_run_fails():
    write_scenarios()
    for arguments, code in ((["not-there.ini"], 2), (["--set", "items=x", "made.ini"], 2), (["not-there"], 2), (["not-there.csv"], 1)):
        done = execute("noise", *arguments)
        same((done.returncode, done.stdout), (code, ""), arguments)
    before = len(glob.glob(f"{folder}/results/*"))
    same(execute("noise", "--pairs", "six", "made.ini").returncode, 2)
    same(len(glob.glob(f"{folder}/results/*")), before, "nothing was run")


if __name__ == "__main__":
    main(in_folder)
