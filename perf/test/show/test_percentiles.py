#!/usr/bin/python3
"""Percentiles that no column stores, in expectations, searches, show and compare."""
import csv
import fractions
import gzip
import heapq
import math
import pathlib
import random
import shutil

from checking import execute, expectation_verdicts, folder, in_folder, unwrapped
from runner import main, same, true

RELEASED = pathlib.Path(__file__).resolve().parents[3] / "monitor/test/released"
OPEN = "mode = open\nwarmup_time = 0\nduration = 12 s\n"
QUEUE = "storage = server\ncapacity = 1000\n"


def output(*arguments, status=0):
    done = execute(*map(str, arguments))
    same(done.returncode, status, done.stdout + done.stderr)
    return done.stdout + done.stderr if status else done.stdout


def run(text, name="results", status=0):
    pathlib.Path(folder, "a.ini").write_text(f"[suite]\nrepetitions = 1\n[defaults]\nclock = virtual\n[scenario a]\n{text}\n")
    return pathlib.Path(folder, name, "latest"), output("run", "-o", name, "--no-plots", "a.ini", status=status)


def trace(requests):
    pathlib.Path(folder, "log.csv").write_text("at,work\n" + "".join(f"{at},{work}\n" for at, work in requests))
    return QUEUE + "trace = log.csv\ntrace_time = at * 1 ms\ntrace_work = work * 1 ms\n"


def rows(text):
    return list(csv.DictReader(text.splitlines()))


def shown(path, *metrics):
    return rows(output("show", "--format", "csv", "--metric", ",".join(metrics), path))


def percentile(values, percent):
    return sorted(values)[math.ceil(fractions.Fraction(percent) * len(values) / 100) - 1]


def contains(text, part):
    true(part in unwrapped(text), text)


def test_percentiles_match_the_samples():
    path, _ = run(OPEN + "rate = 200/s\narrival = poisson\nconsume_time = exp(8 ms)\nconsumers = 2\ncapacity = 1\nsamples = all")
    samples = rows((path / "samples.csv").read_text())
    percents = "0.5", "5", "33.3333", "75", "95", "99.5"
    for name, column in ("put", "latency_ns"), ("get", "latency_ns"), ("put response", "response_ns"):
        values = [int(row[column]) for row in samples if row["operation"] == name[:3]]
        for percent, row in zip(percents, shown(path, *(f"{name} p{percent}" for percent in percents))):
            same(row["metric"], f"{name}_p{percent}_ns".replace(" ", "_").replace(".", "_"))
            true(math.isclose(float(row["median"]), percentile(values, percent), rel_tol=0.008), row)


def test_ranks_are_exact():
    works = [round(100 * 1.04**i) for i in range(100)]
    path, _ = run(trace((6000 * i, work) for i, work in enumerate(works)))
    *known, unknown = shown(path, *(f"job_latency_p{percent}_ns" for percent in range(1, 92)))
    same((len(known), unknown["median"]), (90, ""))
    for work, row in zip(works, known):
        true(math.isclose(float(row["median"]), work * 1e6, rel_tol=0.015), row)


def agree(path, *latencies):
    """Check that the stored percentiles match the histograms. Asking for NAME_p50_ns reads the stored column. NAME_p50_0_ns (50.0
    %) is the same percentile, but has no column, so it is computed from the histogram."""
    names = [f"{latency}_p{percent}" for latency in latencies for percent in (50, 90, 99)]
    stored, computed = ([row | {"metric": ""} for row in shown(path, *(name + end for name in names))] for end in ("_ns", "_0_ns"))
    same(computed, stored)
    true(any(row["median"] for row in stored), path)


def test_computed_and_stored_percentiles_agree():
    limits = "job_latency_p55_ns <= 5 s, job_latency_p99_1_ns <= 5 s"
    path, text = run(OPEN + QUEUE + "arrival = constant\nrate = 95/s, 105/s\nconsume_time = 10 ms, 10.06 ms\ndrain = 400 ms\n"
                     f"expect = {limits}", status=3)
    same(expectation_verdicts(text, limits), "PASS FAIL")
    contains(text, "at 2 of 4 points (worst: at least")
    agree(path, "put", "get", "put_response", "item_latency", "job_latency")
    contains(output("show", "--by", "rate", "--metric", "job p99.1", path), " >")


def test_results_of_earlier_releases_have_any_percentile():
    for release in "0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0":
        path = shutil.copytree(RELEASED / release / "results", pathlib.Path(folder, release))
        for packed in path.glob("*.gz"):
            packed.with_suffix("").write_bytes(gzip.decompress(packed.read_bytes()))
        agree(path, "put", "get")


def test_a_search_agrees_with_a_fifo_recursion():
    def waits(consumers):
        free = [0] * consumers
        return [max(heapq.heapreplace(free, max(free[0], at) + work) - at, 0) for at, work in requests]

    draw = random.Random(1)
    requests = sorted((draw.randrange(60000), draw.randrange(1, 1000)) for _ in range(400))
    for percent in "75", "95":
        needed = next(count for count in range(1, 17) if percentile(waits(count), percent) <= 100)
        path, text = run(trace(requests) + f"consumers = 1 .. 16\nsearch = lowest consumers\nexpect = item p{percent} <= 100 ms")
        contains(text, f"{needed} consumers")
        contains(text, f"{percent} % of the requests wait at most")
    (path / "histograms.csv").unlink()
    contains(output("show", path), "item_latency_p95_ns is empty (histograms.csv is missing")


def test_compare_accepts_any_percentile():
    base, _ = run(OPEN + "rate = 50/s\nconsume_time = exp(5 ms)")
    new = shutil.copytree(base, pathlib.Path(folder, "new"))
    output("compare", "--no-plots", "--metric", "job p95,job p99.5", base, new)
    known, unknown = rows((new / "comparison.csv").read_text())
    same(float(known["new_median"]), float(shown(base, "job p95")[0]["median"]))
    contains(unknown["reason"], "a p99.5 needs 2,000 operations")
    contains(output("show", new / "comparison.csv"), "job latency p95")


def test_messages_give_the_number_of_samples():
    for percent, count in ("95", "200"), ("97", "334"), ("99", "1,000"), ("99.99", "100,000"), ("99.9999", "10,000,000"):
        for search in "", "consumers = 1 .. 2\nsearch = lowest consumers":
            path, _ = run(OPEN + f"rate = 10/s\nexpect = put response p{percent} < 1 s\n{search}", status=3)
            contains(output("show", path), f"a p{percent} needs {count} operations per run" + (")" if search else "."))
        contains(execute("plan", "a.ini").stderr, f"needs {count} operations")


def test_bad_names_and_missing_histograms_are_explained():
    path, _ = run(OPEN + "rate = 50/s\nconsume_time = exp(5 ms)\nexpect = job p95 < 1 s")
    for name in "put_p0_ns", "item p100", "put p999", "job_latency_p999_ns", "get p99.99999", "put_p9_9_9_ns":
        for text in (run(f"expect = {name} < 1 s", status=2)[1], output("show", "--metric", name, path, status=1),
                     output("compare", "--metric", name, path, path, status=2)):
            contains(text, f'invalid percentile in "{name}"')
    contains(run("expect = lag_p95_ns < 1 s", status=2)[1], "unknown column")
    file = path / "histograms.csv"
    for damage in lambda: file.write_text("".join(file.read_text().splitlines(True)[:-1])), file.unlink:
        damage()
        for text in (output("show", path), output("show", "--metric", "job p95", path, status=1),
                     output("compare", "--metric", "job p95", path, path, status=1)):
            contains(text, "histograms.csv is missing or incomplete")


if __name__ == "__main__":
    main(in_folder)
