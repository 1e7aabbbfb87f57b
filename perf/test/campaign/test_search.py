"""Tests of the capacity search. They check its answers against brute force and queueing theory, and check its reports."""
import csv
import fcntl
import math
import os
import pathlib
import re
import signal
import subprocess
import sys
import time

sys.dont_write_bytecode = True

from checking import PROGRAM, execute, folder, in_folder, unwrapped
from runner import main

OPEN = "clock = virtual; mode = open; storage = server; capacity = 100000; "
REGULAR = OPEN + "arrival = constant; "
BURST = (REGULAR + "duration = 4 s; drain = 2 s; rate_profile = 20/s for 1 s then 400/s for 500 ms then 20/s; "
         "consume_time = 40 ms; consumers = 1 .. 16; search = lowest consumers; expect = item_latency_max_ns <= 500 ms; ")
STEADY = REGULAR + "duration = 10 s; consume_time = 10 ms; search = highest rate; "
CLOSED = "clock = virtual; items = 96; consume_time = 100 ms; consumers = 1 .. 16; search = lowest consumers; "
LATEST = pathlib.Path(folder, "results/latest")


def write(keys):
    pathlib.Path(folder, "a.ini").write_text("[suite]\nrepetitions = 1\n[scenario a]\n" + keys.replace("; ", "\n") + "\n")


def tool(*arguments, code=0):
    done = execute(*arguments)
    assert done.returncode == code, done
    return done


def run(keys, *options, code=0):
    write(keys)
    return tool("run", "a.ini", "--no-plots", *options, code=code)


def read(name="performance_results_distributed", directory=LATEST):
    with open(f"{directory}/{name}.csv", newline="") as file:
        return list(csv.DictReader(file))


def answers(directory=LATEST):
    return [(row["passing"], row["failing"]) for row in read("search", directory)]


def lead(text):
    """Return the paragraph of findings that the output has between the suite's question and its table."""
    return unwrapped(text.split("\n\n")[1])


def test_the_answer_is_that_of_brute_force():
    keys = BURST + "payload = 64 B, 1 KiB"
    run(keys, "--set", "search=none", code=3)
    best = min(int(row["consumers"]) for row in read() if int(row["item_latency_max_ns"]) <= 5e8)
    swept = {row["point_id"] for row in read()}
    done = run(keys)
    assert read("search") == [{"scenario": "a", "key": "consumers", "passing": str(best), "failing": str(best - 1), "payload": size}
                              for size in ("64", "1024")]
    assert {row["point_id"] for row in read()} < swept and len(read()) <= 10
    first = lead(done.stdout)
    assert f"a, payload = 64 B: you need {best} consumers" in first and f"limit 500 ms; {best - 1} consumers" in first, done
    assert "search assumes" in unwrapped(done.stdout) and "dmonitor's queue" in unwrapped(done.stdout)
    assert not [word for word in ("FAIL", "suspect", "warning", "add consumers")
                if word in unwrapped(done.stdout + done.stderr)], done
    assert lead(tool("show").stdout) == first


def erlang_mean_wait(servers, rate, mean):
    load = rate * mean
    busy = load ** servers / math.factorial(servers) / (1 - load / servers)
    return busy / (busy + sum(load ** k / math.factorial(k) for k in range(servers))) / (servers / mean - rate)


def test_an_mm4_queue_agrees_with_erlang_c_and_is_monotonic():
    run(OPEN + "duration = 5 min; arrival = poisson; consumers = 4; consume_time = exp(40 ms); rate = 50/s .. 90/s + 0.1/s; "
        "search = highest rate; expect = item_latency_mean_ns <= 15 ms")
    theory = max(rate / 10 for rate in range(1, 999) if erlang_mean_wait(4, rate / 10, 0.04) <= 0.015)
    assert abs(float(answers()[0][0]) / theory - 1) < 0.05, (answers(), theory)
    rows = sorted(read(), key=lambda row: float(row["rate_target_per_s"]))
    waits = [int(row["item_latency_mean_ns"]) for row in rows]
    assert len({row["seed"] for row in rows}) == 1 and waits == sorted(waits), waits


def test_all_probes_have_the_same_work_whatever_the_axis():
    keys = OPEN + "duration = 2 s; arrival = poisson; consume_time = exp(10 ms); repetitions = 2; search = lowest consumers; "
    work = set()
    for axis in ("20 .. 23", "30, 12, 40"):
        run(keys + "consumers = " + axis)
        work |= {(row["repetition"], row["seed"], round(int(row["job_latency_mean_ns"]), -4)) for row in read()}
    assert len(work) == 2, work


def test_without_expect_the_load_must_be_sustained():
    done = run(STEADY + "drain = 1 min; rate = 51/s .. 201/s + 2/s")
    assert "backlog keeps growing" in done.stdout and "suspect" not in done.stderr and "backlog:" not in done.stdout, done
    assert answers() == [("99", "101")]
    run(STEADY.replace("consume_time = 10 ms", "rtt = 10 ms") + "producers = 4; drain = 1 min; rate = 51/s .. 201/s + 2/s",
        "--set", "duration=30 s")
    assert answers() == [("97", "99")]  # a get takes 10.14 ms, with the cost model
    run(STEADY.replace("10 ms", "exp(10 ms)").replace("constant", "poisson") + "drain = 1 min; rate = 70/s, 101/s",
        "--set", "duration=1 s")
    assert answers() == [("70", "101")] and "backlog: grew" not in read()[-1]["quality_reasons"]
    run(BURST.replace("expect = item_latency_max_ns <= 500 ms", ""))
    assert int(answers()[0][0]) <= 4  # keeping up with the burst's peak rate would take 16 consumers
    run("clock = virtual; mode = open; workload = lock; processes = 4; hold = 10 ms; duration = 10 s; drain = 1 min; "
        "arrival = constant; rate = 55/s .. 155/s + 10/s; search = highest rate")
    assert answers() == [("95", "105")]
    skipped = run(BURST.replace("100000", "1").replace("<= 500 ms", ">= 0") + "max_lag = 100 ms")
    assert "skipped" in lead(skipped.stdout), skipped


def test_the_final_burst_of_a_trace_is_not_growth():
    pathlib.Path(folder, "t.csv").write_text("t\n" + "".join(f"{min(k, 100) * 1000 + k}\n" for k in range(200)))
    keys = OPEN + "trace = t.csv; trace_time = t * 1 ms; consume_time = 100 ms; "
    run(keys + "consumers = 1 .. 8; search = lowest consumers; expect = item_latency_max_ns <= 3 s")
    assert answers() == [("4", "3")]
    run(keys + "trace_speed = 100 % .. 5000 % + 0.5 %; search = highest trace_speed; expect = item_latency_p50_ns <= 3 s")
    assert 980 < float(answers()[0][0]) < 1020 and len({row["duration_ns"] for row in read()}) > 1


def test_the_ends_of_the_axis():
    assert "at least rate = 30/s" in lead(run(STEADY + "rate = 10/s, 30/s, 20/s").stdout) and answers() == [("30", "")]
    assert "15 consumers are enough" in lead(run(BURST, "--set", "consumers=15, 16").stdout) and answers() == [("15", "")]
    assert "FAIL  No value of rate" in run(STEADY + "rate = 200/s, 300/s", code=3).stdout and answers() == [("", "200")]
    run(STEADY + "rate = 50/s, 300/s; drain = 2 s; expect = item_latency_p50_ns <= 1 min")
    tool("plot", "--chart", "search", "--format", "svg")
    assert answers() == [("50", "300")] and ',1,">' in (LATEST / "charts/search.dat").read_text()


def test_a_slow_generator_is_not_taken_for_the_capacity():
    keys = REGULAR + "duration = 25 s; rtt = 10 ms; rate = 15/s .. 305/s + 10/s; search = highest rate; "
    first = lead(run(keys + "producers = 1; consumers = 8").stdout)
    assert "at least rate = 95/s" in first and "load generator" in first, first
    assert "generator" not in run(keys.replace("100000", "4") + "producers = 4; consume_time = 10 ms").stdout


def test_a_failed_run_or_an_empty_cell_is_no_evidence():
    run(CLOSED + "timeout = 1500 ms; expect = total_duration_s <= 1.25", code=1)
    assert answers() == [("8", "7")] and [row["status"] for row in read()].count("ok") < len(read())
    first = lead(run(CLOSED + "timeout = 1500 ms; expect = total_duration_s <= 9", code=1).stdout)
    assert "enough" in first and "undecided, because a run failed" in first and answers()[0][1] == "", first
    run(REGULAR + "duration = 5 s; consume_time = 4 ms; rate = 25/s .. 305/s + 10/s; search = highest rate; "
        "expect = item_latency_p99_ns <= 5 ms")
    assert answers() == [("245", "255")] and read()[0]["item_latency_p99_ns"] == ""


def test_skipped_candidates_are_left_out():
    run(CLOSED + "skip = consumers=7, consumers=1, producers=2; producers = 1, 2; expect = total_duration_s <= 1.25")
    assert answers() == [("8", "6")] and "7" not in {row["consumers"] for row in read()}


def test_an_interrupted_search_resumes():
    whole = lead(run(BURST + "repetitions = 3").stdout)
    runs = len(read())
    LATEST.unlink()
    # The search must still be running when SIGINT arrives. Give it a nearly full pipe as stderr, so that it blocks after a few
    # progress lines.
    reader, writer = os.pipe()
    os.write(writer, b"\n" * (fcntl.fcntl(writer, fcntl.F_SETPIPE_SZ, 4096) - 600))
    with subprocess.Popen([PROGRAM, "run", "a.ini", "--no-plots"], cwd=folder, stdout=subprocess.PIPE, stderr=writer) as harness:
        os.close(writer)
        while harness.poll() is None and not ((LATEST / "performance_results_distributed.csv").exists() and read()):
            time.sleep(0.01)
        harness.send_signal(signal.SIGINT)
        with open(reader, "rb") as errors:
            assert b"--resume" in errors.read()
        assert "search is incomplete" in lead(harness.stdout.read().decode()) and harness.wait() == 130
    assert answers()[0][1] == ""
    for _ in range(2):
        assert lead(tool("run", "--resume", LATEST, "--no-plots").stdout) == whole
        assert len([row for row in read() if row["status"] == "ok"]) == runs


def test_results_can_be_reported_merged_and_compared():
    first = re.search(r"need \d+ consumers.*?\)", lead(run(BURST).stdout))[0]
    one, expected = LATEST.resolve(), answers()
    tool("plot", "--chart", "search", "--format", "svg")
    data = (LATEST / "charts/search.dat").read_text()
    assert ",pass," in data and ",fail," in data and "&lt;= 500 ms" in (LATEST / "charts/search.svg").read_text()
    assert execute("report", PATH="").returncode == 1  # without gnuplot, the page has no charts
    page = (LATEST / "report.html").read_text()
    assert page.index(first) < page.index('id="charts"') and "not met" not in page
    run(BURST, "--set", "seed=2", "--set", "expect=item_latency_max_ns <= 200 ms")
    two = LATEST.resolve()
    compared = unwrapped(execute("compare", "--metric", "ops_per_second", one, two).stdout)
    assert f"In the base, a: you {first}" in compared and f"You need {answers()[0][0]} " in compared, compared
    assert "missing" not in compared and "c=8" in compared and "c=7" not in compared, compared
    pathlib.Path(folder, "a.ini").write_text(pathlib.Path(folder, "a.ini").read_text().replace("scenario a", "scenario b"))
    tool("run", "a.ini", "--no-plots")
    assert f"a: you {first}" in lead(tool("merge", "--no-plots", one, two, LATEST.resolve()).stdout)
    assert answers() == expected * 2


def test_the_plan_counts_probes_and_not_candidates():
    write(STEADY + "rate = 1/s .. 1000/s + 0.001/s, 2000/s; repetitions = 2")
    plan = tool("plan", "a.ini").stdout
    assert "20 points, 40 runs" in plan and "999002 candidates" in plan, plan
    assert "[  1/10]" in run(BURST + "repetitions = 2", "--progress", "always").stderr


def test_the_real_clock():
    """The answer does not depend on the machine's speed: 10/s gives three items, too few to count as a growing backlog, and 400/s
    exceeds the 80/s that the consumers can process."""
    run("mode = open; duration = 300 ms; warmup_time = 0; drain = 30 s; storage = server; consume_time = 100 ms; capacity = 1000; "
        "arrival = constant; max_lag = 1 min; rate = 10/s, 400/s; consumers = 8; search = highest rate")
    assert answers() == [("10", "400")]


def test_invalid_searches_are_refused():
    for keys, options, message in (
            (STEADY, (), "a.ini:11: search: in scenario a, rate has only one value"),
            (BURST, ("--set", "search=lowest consumer"), "did you mean consumers?"),
            (BURST, ("--set", "search=lowest storage"), "not a numeric axis"),
            (BURST, ("--set", "search=lowest consumers, highest rate"), "only one key"),
            (BURST, ("--set", "search=fewest consumers"), "must be lowest KEY"),
            (BURST + "producers = @consumers", ("--set", "search=lowest producers"), "search that key instead"),
            (BURST + "rate = 1/s, 2/s", ("--set", "search=highest rate"), "no effect"),
            (BURST + "rtt = none, 1 ms", ("--set", "search=highest rtt"), "not a number"),
            (BURST + "producers = 1 .. 300", (), "producers has more than 256 values"),
            (BURST, ("--set", "consumers=1 .. 300", "--set", "search=none"), "consumers has more than 256 values"),
            (BURST, ("--set", "consumers=1 .. 300, 7"), "must not overlap"),
            (BURST, ("--set", "consumers=1, 2, 1"), "twice"),
            (BURST, ("--set", "consumers=1 .. 2000", "--set", "clock=real"), "consumers"),
            (BURST, ("--set", "clock=real", "--set", "workers=joined"), "remote workers"),
            (BURST, ("--baseline-build", PROGRAM), "cannot be used with search"),
            (STEADY + "rate = 0.5/s, 5/s", ("--quick",), "quick run"),
            (CLOSED, (), "add an `expect`")):
        assert message in run(keys, *options, code=2).stderr, (keys, options, message)


if __name__ == "__main__":
    main(in_folder)
