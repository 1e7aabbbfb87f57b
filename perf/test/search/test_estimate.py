"""Tests of capacity searches, such as "how many consumers are needed?": the estimate, the results per period, the keys
trace_volume and trace_spread, and the assumptions printed with the answer."""
import collections
import csv
import heapq
import math
import pathlib
import random
import re
import shlex
import sys

sys.dont_write_bytecode = True

from checking import execute, folder, in_folder, unwrapped
from runner import main, slow

QUEUE = "clock = virtual; storage = server; capacity = 100000; "
REPLAY = QUEUE + "trace = log.csv; trace_time = time * 1 s; trace_work = work * 1 s; "
SIZING = REPLAY + "consumers = 1 .. 64; search = lowest consumers; "
LATEST = pathlib.Path(folder, "results/latest")
ROOT = pathlib.Path(__file__).resolve().parents[3]
RESULTS = "performance_results_distributed"
MONDAY = 1767571200  # 2026-01-05 00:00 UTC


def log(rows):
    pathlib.Path(folder, "log.csv").write_text("time,work\n" + "".join(f"{time:.6f},{work:.6f}\n" for time, work in rows))
    return rows


def poisson(rate, work, seconds, start=0):
    draw = random.Random(start)
    return sorted((start + draw.uniform(0, seconds), draw.expovariate(1 / work)) for _ in range(round(rate * seconds)))


def tool(*arguments, code=0):
    done = execute(*arguments)
    assert done.returncode == code, done
    return unwrapped(done.stderr + done.stdout)


def run(keys, *settings, code=0):
    pathlib.Path(folder, "a.ini").write_text("[suite]\nrepetitions = 1\n[scenario a]\n" + keys.replace("; ", "\n") + "\n")
    return tool("run", "a.ini", "--no-plots", *(f"--set={setting}" for setting in settings), code=code)


def read(name=RESULTS):
    with open(LATEST / f"{name}.csv", newline="") as file:
        return list(csv.DictReader(file))


def items():
    """The number of items of each run."""
    counts = collections.Counter()
    for row in read("histograms"):
        counts[row["run_id"]] += int(row["count"]) * (row["operation"] == "item")
    return counts


def answer():
    return float(read("search")[0]["passing"])


def estimate(text):
    return int(re.search(r"Estimate for a: \D*(\d+)", text)[1])


def waits(rows, consumers):
    free = [0] * consumers
    return [max(heapq.heapreplace(free, max(time, free[0]) + work) - time, 0) for time, work in rows]


def p99(values):
    return sorted(values)[math.ceil(0.99 * len(values)) - 1]


def fewest(passes):
    return next(consumers for consumers in range(1, 999) if passes(consumers))


def test_the_estimate_is_confirmed_in_two_probes():
    rows = log(poisson(20, 0.4, 60) + poisson(1, 0.4, 300, start=60))
    for limit, passes in (("item_latency_p99_ns <= 200 ms", lambda n: p99(waits(rows, n)) <= 0.2),
                          ("item_latency_max_ns <= 50 ms", lambda n: max(waits(rows, n)) <= 0.05),
                          ("job_latency_mean_ns <= 450 ms", lambda n: sum(waits(rows, n) + [w for _, w in rows]) <= 0.45 * 1500),
                          ("item_latency_p50_ns <= 9 s, item_latency_max_ns <= 1 s", lambda n: max(waits(rows, n)) <= 1)):
        text = run(SIZING + "expect = " + limit)
        assert estimate(text) == answer() == fewest(passes) == estimate(tool("plan", "a.ini")) and len(read()) == 2, text
        assert not re.search("coarse|holds only|skipped|outside|decides|missing", text), text
    assert "no value passes, not even 64" in run(SIZING + "expect = job_latency_max_ns <= 1 s", code=3) and len(read()) == 1
    assert "No number of consumers can help" in tool("show")
    assert estimate(run(SIZING + "trace_start = 61 s; warmup_time = 1 min; expect = item_latency_max_ns <= 5 s")) == answer() > 5
    assert "Estimate" not in run(SIZING + "expect = backlog_max <= 9")


def test_a_wrong_estimate_only_costs_probes_even_if_the_search_is_resumed():
    log(poisson(20, 0.4, 60))
    keys = SIZING + "batch = 8; expect = item_latency_p99_ns <= 1 s"
    run(keys, "search=none", "consumers=8 .. 20", code=3)
    true = 1 + max(int(row["consumers"]) for row in read() if int(row["item_latency_p99_ns"]) > 1e9)
    text = run(keys, "consumers=1 .. 100000")
    assert estimate(text) < answer() == true and max(int(row["consumers"]) for row in read()) < 3 * true, text
    path = LATEST / f"{RESULTS}.csv"
    lines = path.read_text().splitlines(keepends=True)
    for kept in (1, 2, 3):
        path.write_text("".join(lines[:1 + kept]))
        assert "incomplete" in tool("show")
        assert f"You need {true} " in tool("run", "--resume", LATEST, "--no-plots") and len(read()) == len(lines) - 1


def test_searches_without_a_common_probe_can_be_compared():
    log([(k / 1000, 1) for k in range(12)] + [(60, 1)])
    run(SIZING + "expect = item_latency_max_ns <= 0.5 s")
    base = LATEST.resolve()
    run(SIZING + "expect = item_latency_max_ns <= 1.5 s")
    text = tool("compare", "--no-plots", base, LATEST, code=4)
    assert re.search("UNDECIDED No point could be checked.* You need 6 .* In the base, a: you need 12 ", text), text


def test_whole_seconds_show_a_full_pool_or_leave_an_assumption():
    rows = poisson(60, 0.1, 60)
    for workers, text in (4, "full pool of about 4 "), (100, "too imprecise to check"):
        log([(int(time + wait + work), work) for (time, work), wait in zip(rows, waits(rows, workers))])
        output = run(SIZING + "expect = item_latency_max_ns <= 5 s", "trace_spread=1 s", "trace_time=time * 1 s - work * 1 s")
        assert text in output and ("Warning" in output) == (workers == 4), output


def test_every_output_warns_about_the_logs_of_a_full_pool():
    rows = poisson(20, 0.4, 20) + poisson(1, 0.4, 200, start=20)
    served = list(zip(rows, waits(rows, 4)))
    for logged, warning in (([(time + wait, work) for (time, work), wait in served], "full pool of about 4 "),
                            ([(time + wait + work, work) for (time, work), wait in served], "full pool of about 4 "),
                            ([(time, wait + work) for (time, work), wait in served], "seem to include waiting")):
        log(logged)
        texts = [run(SIZING + "expect = item_latency_max_ns <= 1 min"), tool("plan", "a.ini")]
        tool("report")
        for text in texts + [(LATEST / name).read_text() for name in ("answer.json", "report.html")]:
            assert warning in text, text
            assert "need more" not in text or "far fewer" not in text, text
        assert "Warning" not in tool("plan", "a.ini", "--set=trace_start=100 s")


def test_the_answer_keeps_the_doubts_about_a_log_without_a_header():
    with open(f"{folder}/log.csv", "w") as out:
        out.write("".join(f"{k},7|8,1,x\n" for k in range(20)))
    keys = "trace_time=column 1 * 1 s", "trace_work=column 3 * 1 s"
    run(SIZING + "expect = item_latency_max_ns <= 5 s", *keys)
    assert "split at commas, but another" in tool("show") and "the lowest value that the scenario lists" in tool("show")
    with open(f"{folder}/log.csv", "w") as out:
        out.write("job,1,1\n# 12 fix,2,1\njob,3,1\n")
    run(SIZING + "expect = item_latency_max_ns <= 5 s", "trace_time=column 2 * 1 s", keys[1])
    assert "omits 1 possible row of log.csv" in tool("show")


def test_the_answer_counts_the_skipped_rows():
    log([(k, 1 if k % 10 else -1) for k in range(100)])
    run(SIZING + "trace_bad_rows = 10 %; expect = item_latency_max_ns <= 0.5 s")
    assert "skipped 10 of the 100 rows of log.csv" in tool("show")


def chart():
    tool("plot", "--chart", "periods", "--format", "svg")
    return list(csv.DictReader(line for line in (LATEST / "charts/periods.dat").read_text().splitlines() if line[:1] != "#"))


def test_the_periods_are_those_of_an_independent_calculation():
    for length, name in ((86400, "the worst is 2026-01-12,"), (3600, "the worst is 2026-01-05 07:00,")):
        parts = [poisson(300 / seconds, 4, seconds, MONDAY + k * length + 1000) if seconds else []
                 for k, seconds in enumerate((900, 2000, 400, 0, 800, 700, 1500, 250, 600, 999))]
        log(sum(parts, []))
        text = run(SIZING + "expect = item_latency_p99_ns <= 4 s")
        needs = [fewest(lambda n: p99(waits(part, n)) <= 4) if part else 0 for part in parts]
        missed = [need > answer() for need in needs]
        assert re.search(f"misses it in {sum(missed)} of 9 .* {name} .* estimated {max(needs)} consumers", text), (needs, text)
        assert [(int(row["consumers"]), row["missed"] == "1") for row in chart()] == list(zip(needs, missed))
    assert "worst is" not in run(SIZING + "batch = 8; expect = item_latency_p99_ns <= 4 s")


def test_the_periods_do_not_depend_on_the_stored_digits_of_the_seed():
    log(poisson(1, 3, 600, MONDAY))
    run(SIZING + "trace_volume = 50 %; expect = item_latency_max_ns < 2 s")
    expected = chart()
    path = LATEST / f"{RESULTS}.csv"
    path.write_text(re.sub(r'"(\d{17,19})"', lambda seed: f"{int(seed[1]):.5E}", path.read_text()))
    assert chart() == expected


def test_a_period_counts_the_jobs_that_are_still_running():
    log([(k, 100) for k in range(5)] + [(70, 1), (130, 1)])
    assert "in each of the 3 minutes; the worst is minute" in run(SIZING + "expect = item_latency_max_ns <= 1 s")
    assert [row["consumers"] for row in chart()] == ["5", "6", "1"]
    log([(k, 1) for k in range(40)] + [(70, 20), (130, 1)])
    assert "In 1 of them, even requests that never wait" in run(SIZING + "expect = job_latency_p50_ns <= 2 s")
    assert [row["consumers"] for row in chart()] == ["1", "nan", "1"]


def test_a_period_does_not_leave_its_work_to_the_next():
    log([(k / 10, 0.95) for k in range(1800)])
    run(SIZING + "expect = item_latency_max_ns <= 25 s")
    assert [row["consumers"] for row in chart()] == ["10"] * 3


def test_exports_that_overlap_are_named():
    for start, overlaps in ((30, True), (-60, False), (60, False)):
        log(poisson(5, 1, 60) + poisson(5, 1, 60, start))
        assert ("overlap in time" in run(SIZING) and "overlap in time" in tool("show")) == overlaps


def test_growth_enlarges_the_bursts():
    log([(3600 * hour + job / 1000, 2) for hour in range(6) for job in range(200)])
    keys = REPLAY + "consumers = 8; expect = item_latency_p99_ns <= 59 s; "
    text = run(keys + "trace_volume = 50 % .. 400 % + 5 %; search = highest trace_volume")
    assert estimate(text) == answer() == 120 and "steady traffic" in text and "holds only" not in text, text
    assert "use trace_volume" in run(keys + "trace_speed = 100 % .. 400 % + 25 %; search = highest trace_speed")


def test_both_clocks_replay_the_volume():
    log([(k / 1000, 0) for k in range(200)])
    run(REPLAY + "trace_volume = 100 %, 300 %; trace_spread = 0, 50 ms", "clock=real, virtual")
    offered = collections.Counter(round(float(row["rate_offered_mean_per_s"]) * int(row["duration_ns"]) / 1e9) for row in read())
    assert offered == {200: 4, 600: 4} and len({row["trace_digest"] for row in read()}) == 1, offered
    assert sorted(items().values()) == [200] * 4 + [600] * 4, items()


def test_coarse_timestamps_are_named_with_their_remedy():
    rows = log(poisson(200, 0.017, 12))
    keys = SIZING + "expect = item_latency_p99_ns <= 100 ms"
    assert "coarse" not in run(keys)
    true = answer()
    log([(int(time), work) for time, work in rows])
    assert f"set trace_spread = 1 s; the estimate is then {true:.0f} " in run(keys) and answer() > 5 * true
    for text in (tool("show"), tool("plan", "a.ini"), run(keys, "search=none", "consumers=9", code=3)):
        assert "trace_spread = 1 s" in text, text
    text = run(keys, "trace_spread=1 s", "repetitions=3")
    assert "coarse" not in text and 0 <= answer() - true <= 1 and estimate(text) == answer(), text
    assert len({row["item_latency_mean_ns"] for row in read()}) == 6
    assert "coarse" not in run(keys, "expect=item_latency_p99_ns <= 5 s")
    for stamp in (lambda k, time: time if k % 3 else int(time), lambda k, time: int(time) + k % 7 / 2000):
        log([(stamp(k, time), work) for k, (time, work) in enumerate(rows)])
        assert "set trace_spread = 1 s" in run(keys)
    log([(100 * time, int(work * 200)) for time, work in rows[:200]])
    assert "durations were rounded down" in run(keys, "expect=item_latency_max_ns <= 1 s")


def test_a_short_sample_does_not_hide_an_overload():
    log([(k / 50, 0.23) for k in range(1000)])
    keys = SIZING + "expect = item_latency_p99_ns <= 1 min"
    text = run(keys)
    assert answer() == 3 and "shorter than the limit" in text and "needs at least 12 consumers" in text, text
    assert "needs at least 12 consumers" in run(keys, "search=none", "consumers=4")
    text = run(keys, "expect=item_latency_p99_ns <= 15 s")
    assert estimate(text) == answer() == 12 and "If the log is one batch" in text, text
    assert "one batch" not in run(keys, "expect=item_latency_p99_ns <= 15 s", "duration=1 h") and answer() == 7
    log([(0, 1)] + [(120 + k / 50, 0.23) for k in range(1000)])
    assert "needs at least 12 consumers" in run(keys)
    log([(k, 0.23) for k in range(2000)] + [(2000 + k / 50, 0.23) for k in range(1000)])
    assert "needs at least 12 consumers" in run(keys, "expect=item_latency_p99_ns <= 10 s")
    next(LATEST.glob("trace-*/log.csv")).unlink()
    assert "cannot be checked" in tool("show")


def test_a_batch_is_not_said_to_need_more_consumers_than_it_has_jobs():
    keys = SIZING + "expect = item_latency_max_ns <= 30 s"
    for rows in [(0, 5)] * 40, [(k / 100, 5) for k in range(40)], [(0, 5)]:
        log(rows)
        text = run(keys)
        assert "holds only if the traffic stops" in text and not re.search("needs at least|remove its row", text), text


def test_remedies_are_possible():
    log([(k / 50, 0.23) for k in range(1000)])
    assert "In that case, raise duration" in run(REPLAY + "consumers = 4; duration = 0.5 s; expect = item_latency_max_ns <= 1 min")
    log([(0, 1)] * 40)
    for limit, rtt, remedy in (("1 us", "none", "a single call exceeds the limit; raise the limit."),
                               ("200 us", "none", "puts alone exceed the limit; add producers."),
                               ("50 ms", "10 ms", "puts alone exceed the limit; add producers, or reduce rtt.")):
        text = run(SIZING + f"producers = 1; rtt = {rtt}; expect = item_latency_max_ns <= {limit}", code=3)
        assert remedy in text, text
    log([(MONDAY + k // 4 * 40 * 86400, 0.5) for k in range(12)])
    assert "set trace_spread" not in run(SIZING + "expect = item_latency_max_ns <= 0.1 s")


def test_the_lowest_capacity_holds_the_waiting_requests():
    log([(job // 50 * 10 + job % 50 / 1000, 0.1) for job in range(200)])
    keys = SIZING + "expect = item_latency_max_ns <= 1.5 s"
    assert "Up to 36 items waited outside" in run(keys, "capacity=10")
    capacity = ("consumers=4", "capacity=1 .. 64", "search=lowest capacity")
    assert "do not fit" in run(keys, *capacity) and answer() == 46
    assert "waited outside" in run(keys, *capacity, "expect=put_response_max_ns <= 500 ms") and 20 < answer() < 30


@slow
def test_only_a_drain_that_the_user_set_overrides_the_limit():
    keys = (QUEUE + "mode = open; arrival = poisson; duration = 2 d; consumers = 4; consume_time = exp(3 min); repetitions = 3; "
            "rate = 20/h .. 79/h + 1/h; search = highest rate; expect = item_latency_p90_ns <= 15 min")
    for capacity in ("capacity=1000", "capacity=1"):  # the Erlang C queueing formula predicts a highest rate of 72/h
        assert "/h gives " in run(keys, capacity) and 64 <= answer() * 3600 <= 74, answer() * 3600
    assert "drain decides this answer" in run(keys, "drain=2 s") and answer() * 3600 < 64


def test_opposed_limits_give_the_values_that_meet_both():
    keys = QUEUE + "mode = open; arrival = constant; duration = 5 s; rate = 95/s; consume_time = 100 ms; consumers = 1 .. 64; "
    limits = "expect = item_latency_max_ns <= 50 ms, consumer_busy_ratio >= 75 %"
    assert "in the other direction" in run(keys + limits, "search=lowest consumers") and answer() == 10
    run(keys + limits, "search=highest consumers")
    assert answer() == 12
    run(keys + "expect = consumer_busy_ratio >= 75 %", "search=lowest consumers")
    assert answer() == 10
    text = run(keys + limits.replace("75", "99"), "search=lowest consumers", code=3)
    assert "with 9 consumers" in text and "10 consumers fail (consumer_busy_ratio: 95" in text, text


def test_any_part_of_a_year_can_be_selected():
    log([(MONDAY + 43200 * k, 1) for k in range(731)])
    text = run(SIZING + "trace_start = 350 d; expect = item_latency_max_ns <= 1 s")
    assert list(items().values()) == [31] and "the worst is 2026-12-21" in text, text
    run(REPLAY + "duration = 32 d")
    assert list(items().values()) == [64]


def test_a_whole_year_is_replayed_with_a_job_that_outlasts_it():
    day = 86400
    log([(MONDAY + day * k, 200 * day if k == 300 else 1000) for k in range(367)])
    text = run(SIZING + "expect = item_latency_max_ns <= 1 s")
    row, = (row for row in read() if row["consumers"] == "2")
    assert answer() == estimate(text) == 2 and items()[row["run_id"]] == 367, text
    assert int(row["job_latency_max_ns"]) // 10**9 == 200 * day and "in each of the 367 days" in text, text
    log([(k, 1 if k else 120 * day) for k in range(40)])
    assert "is most of the work" in run(SIZING + "expect = item_latency_max_ns <= 1 s")
    run(REPLAY + "consumers = 1", "capacity=1")
    row, = read()
    assert row["ops_skipped"] == "0" and abs(int(row["item_latency_p50_ns"]) / 1e9 / day - 120) < 1, row


def test_a_log_without_durations_blames_the_work_column():
    lines = (f"host [05/Jan/2026:09:00:{i:02} +0000] {'curl' if i else 7}\n" for i in range(20))
    pathlib.Path(folder, "plain.log").write_text("".join(lines))
    plan = "plan", "capacity", "--set=trace=plain.log", "--set=trace_time=column 2"
    assert 'the column "duration_ms", which trace_work names' in tool(*plan, code=2)
    assert "19 bad rows in 20, so a column is probably wrong" in tool(*plan, "--set=trace_work=column -1 * 1 s", code=2)
    assert "20 rows" in tool(*plan, "--set=trace_work=none", "--set=consume_time=1 s")


def test_the_tutorial_prints_what_it_shows():
    page = (ROOT / "docs/capacity.md").read_text()
    pathlib.Path(folder, "mine.ini").write_text(re.search(r"```ini\n(.*?)```", page, re.S)[1])
    blocks = re.findall(r"```console\n\$ build/performance_test (.*?)\n(.*?)\n```", page, re.S)
    assert len(blocks) == 4
    for command, shown in blocks:
        text = tool(*shlex.split(command.replace("run ", "run --no-plots ")))
        assert unwrapped(shown) in text, text


if __name__ == "__main__":
    main(in_folder)
