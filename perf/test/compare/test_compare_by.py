"""`performance_test compare --by KEY`: which points are paired, what is reported, and what is refused."""

import csv
import io
import math
import os
import shutil
import statistics
import sys

sys.dont_write_bytecode = True

from checking import execute, folder, in_folder
from runner import ROOT, main, same, true

MEASURED = f"{ROOT}/perf/test/corpus/csv/measured"
RESULTS = "performance_results_distributed.csv"
STEADY = [1000, 1003, 996, 1001, 999, 1004]


def point(factor=1, count=6, scenario="s", **columns):
    name = "-".join([scenario, *(str(value) for key, value in columns.items() if key not in ("status", "build_id"))])
    return [{"scenario": scenario, "point_id": name, "status": "ok", "build_id": "b1", "engine": "monitor",
             "ops_per_second": factor * value, **columns} for value in STEADY[:count]]


def write(rows):
    place = os.path.join(folder, "made")
    shutil.rmtree(place, ignore_errors=True)
    os.mkdir(place)
    with open(os.path.join(place, RESULTS), "w", newline="", encoding="utf-8") as file:
        writer = csv.DictWriter(file, list(dict.fromkeys(column for row in rows for column in row)))
        writer.writeheader()
        writer.writerows(rows)
    return place


def by(key, place, *options, code=0):
    done = execute("compare", "--by", key, "--format", "csv", "--metric", "ops_per_second", "-o", "out.csv", *options,
                   place)
    same(done.returncode, code, f"exit status ({done.stderr})")
    return list(csv.DictReader(io.StringIO(done.stdout)))


def cells(rows, *columns):
    return [tuple(row[column] for column in columns) for row in rows]


def sweep(count=6):
    return [row for processes in (1, 8) for capacity, factor in ((10, 1), (1, 0.25), (100, 2), (20, 1))
            for row in point(factor * processes, count, processes=processes, capacity=capacity)]


def test_each_value_is_compared_with_the_reference():
    place = write(sweep())
    rows = by("capacity", place, "--strict")
    same(cells(rows, "by_key", "base_value", "new_value", "change_ratio", "verdict"),
         2 * [("capacity", "10", "1", "0.25", "cost"), ("capacity", "10", "100", "2", "gain"),
              ("capacity", "10", "20", "1", "equivalent")])
    same(cells(rows, "point", "point_id", "new_point_id")[3], ("processes=8, capacity=1 vs 10", "s-8-10", "s-8-1"))
    true(all(float(row["ci_low"]) < float(row["change_ratio"]) < float(row["ci_high"]) for row in rows), "intervals")
    same(cells(by("capacity = 1", place), "new_value", "change_ratio")[:3], [("10", "4"), ("100", "8"), ("20", "4")])
    same({row["verdict"] for row in by("capacity", place, "--threshold", "200%")}, {"equivalent"})


def test_few_runs_give_students_interval():
    row = by("capacity", write(sweep(3)))[0]
    margin = 2.776445 * statistics.stdev(map(math.log, STEADY[:3])) * math.sqrt(2 / 3)
    for column, bound in (("ci_low", 0.25 * math.exp(-margin)), ("ci_high", 0.25 * math.exp(margin))):
        true(math.isclose(float(row[column]), bound, rel_tol=1e-6), f"{column} is not {bound}: {row}")
    same(row["verdict"], "cost")
    same(cells(by("capacity", write(sweep(1)), code=1), "change_ratio", "ci_low")[0], ("0.25", ""))


def test_only_the_axis_and_its_consequences_may_differ():
    place = write(point(processes=1, capacity=10) + point(processes=1, capacity=1) + point(processes=8, capacity=1))
    rows = by("capacity", place)
    same(cells(rows, "verdict"), [("equivalent",), ("missing",)])
    true(rows[1]["reason"].endswith("also differs in processes"), rows[1]["reason"])
    by("capacity", place, "--strict", code=4)
    tied = point(producers=1, consumers=1) + point(producers=2, consumers=2)
    same(cells(by("producers", write(tied)), "point_id", "reason"), [("s-1-1", "consumers also changes: 2 vs 1")])
    same(cells(by("producers", write(tied + point(producers=1, consumers=2))), "point_id"), [("s-1-2",)])
    modes = point(mode="closed") + point(mode="open", rate_target_per_s=500) + point(mode="open", rate_target_per_s=900)
    modes = [{**row, "duration_ns": 10**9} for row in modes]  # only timed runs have a mode
    same(cells(by("mode", write(modes)), "point"), [("500/s, mode=open vs closed",), ("900/s, mode=open vs closed",)])
    same(cells(by("rate", write(modes)), "point"), [("rate=900/s vs 500/s",)])
    same(cells(by("rtt", write(point(rtt_ns="") + point(rtt_ns=10**6))), "point"), [("rtt=1 ms vs none",)])
    twins = point(capacity=10, hidden=1) + point(capacity=10, hidden=2) + point(capacity=1)
    true("has no column" in by("capacity", write(twins), code=1)[0]["reason"], "ambiguous points")


def test_shipped_suites_are_paired_naturally():
    def names(key, suite):
        rows = by(key, os.path.join(MEASURED, suite))
        same([row for row in rows if row["verdict"] == "missing"], [], f"{key} in {suite}")
        return cells(rows, "scenario", "point")

    same(names("engine", "polling")[:3],
         [("push", f"p=1, c=1, every {interval} ms, engine=monitor vs monitor-poll") for interval in (1, 10, 100)])
    lending = names("lend", "lending")
    same(len(lending), 32, "every lent point, and none of Redis")
    true(("waiting", "tenure 1 ms, processes=4, lend=yes vs no") in lending, lending)
    same(names("tenure=1ms", "lending")[0], ("lock", "processes=8, tenure=100 us vs 1 ms"))
    same(len(names("producers", "scaling")), 8, "tied consumers")
    engines = by("lend", os.path.join(MEASURED, "engines"))
    same(cells(engines, "scenario", "verdict"), 4 * [("lock-lent", "gain")] + 4 * [("buffer-lent", "missing")])
    true(engines[4]["reason"].endswith("in scenario buffer, also differs in exit"), engines[4]["reason"])


def test_failures_and_builds_are_kept_apart():
    rows = by("capacity", write(sweep() + point(count=1, processes=1, capacity=1, status="failed")), "--strict", code=4)
    same(cells(rows, "verdict", "reason")[0], ("not comparable", "1 of 7 runs failed (reference: 0 of 6)"))
    place = write(point(capacity=10) + point(2, capacity=1) + point(3, capacity=10, build_id="b2") +
                  point(9, capacity=1, build_id="b2"))
    same(cells(by("capacity", place), "point", "change_ratio"),
         [("build b1, capacity=1 vs 10", "2"), ("build b2, capacity=1 vs 10", "3")])
    for option in ("--base-build", "--new-build"):
        same(cells(by("capacity", place, option, "b2"), "change_ratio"), [("3",)])


def test_the_output_speaks_of_costs_and_fits_a_terminal():
    place = write(sweep() + point(scenario="other", processes=3, capacity=7))
    done = execute("compare", "--by", "capacity", "made")
    same(done.returncode, 0, done.stderr)
    for words in ("0.25x", "Left out: 1 point "):
        true(words in done.stdout, f"{words} is not in {done.stdout}")
    same([done.stdout.count(f"  {word}\n") for word in ("cost", "gain", "equivalent")], [2, 2, 2], done.stdout)
    true(max(map(len, done.stdout.splitlines())) <= 80, done.stdout)
    true(not os.path.exists(os.path.join(place, "comparison.csv")), "the comparison of builds was replaced")
    with open(os.path.join(place, "by-capacity/charts/comparison.svg"), encoding="utf-8") as file:
        for text in (done.stdout, file.read(), execute("show", "made/by-capacity").stdout):
            true("cost" in text and "regress" not in text.lower(), text)


def test_workloads_are_paired_without_resolved_ini():
    place = write(point(workload="lock", producers=0, consumers=0, processes=4) +
                  point(100, workload="producer_consumer", producers=1, consumers=1, processes=2))
    same(cells(by("workload", place), "verdict"), [("gain",)])
    execute("compare", "--by", "workload", place)
    with open(os.path.join(place, "by-workload/charts/comparison.svg"), encoding="utf-8") as file:
        true(">10x<" in file.read(), "the axis is not logarithmic")


def test_mistakes_are_explained():
    place = write(sweep())
    for arguments, words in (
            (["capcity"], "did you mean capacity?"), (["zzz"], "help keys"),
            (["journal"], "the swept keys are: capacity, processes"), (["capacity=3"], "one of: 10, 1, 100, 20"),
            (["capacity=many"], "many"), (["capacity", "--by", "processes"], "one key"),
            (["capacity", place], "one path"), (["capacity", "--base-build", "a", "--new-build", "b"], "at most one")):
        done = execute("compare", "--by", *arguments, place)
        same((done.returncode, done.stdout), (2, ""), arguments)
        true(words in done.stderr, done.stderr)


if __name__ == "__main__":
    main(in_folder)
