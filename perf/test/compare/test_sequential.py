"""The verdicts on stored pairs of `run --against`."""
import json
import math
import statistics

from checking import in_folder, unwrapped
from runner import main, same
from stored_runs import RESULTS, checks, interval, store, tool

NOISE = [1, 1.02, 0.97, 1.01, 0.99, 1.03, 0.98, 1.0, 1.02, 0.98]


def pairs(ratio, count=20, first=1, **columns):
    return [dict(build_id=build, pairing="turns", repetition=number, duration_ns=250_000_000, operations=1000,
                 workers_cpu_ns=10**9, started_at_utc=f"2026-01-01T00:{number:02}:00.000Z",
                 ops_per_second=1000 * (1 + number % 3) * factor) | columns
            for number in range(first, first + count) for build, factor in (("base-1", 1), ("new-1", ratio * NOISE[number % 10]))]


def test_the_interval_is_the_documented_one():
    logs = [math.log(0.8 * factor) for factor in 2 * NOISE]
    q = ((0.01 / 2) ** 2 / 21) ** (1 / 20)
    margin = math.sqrt(statistics.pvariance(logs) * 21 * (1 - q) / (q * 21 - 1))
    rate, cpu = checks("--alpha", "0.01", store("r", pairs(0.8)), code=3)
    same((rate["method"], cpu["metric"], cpu["verdict"]), ("sequential", "cpu_per_operation_ns", "not slower"))
    for value, sign in zip(interval(rate), (-1, 0, 1)):
        assert math.isclose(value, math.exp(statistics.fmean(logs) + sign * margin), rel_tol=1e-6), rate
    same(checks("--alpha", "0.01", f"r/{RESULTS}", code=3), [rate, cpu])


def test_each_answer_has_its_status_and_label():
    for ratio, verdict, code, label in ((0.9, "regressed", 3, "REGRESSED"), (0.96, "inconclusive", 4, "UNDECIDED"),
                                        (1.05, "not slower", 0, "PASS"), (1.2, "improved", 0, "PASS")):
        same(checks("--strict", store("r", pairs(ratio)), code=code)[0]["verdict"], verdict)
        same(json.loads(tool("compare", "--no-plots", "--format", "json", "r", code=code))["verdict"], label)
        assert unwrapped(tool("show", "r")).startswith(f"Is the new version slower? {label}")


def test_the_estimated_time_gives_a_verdict():
    reason = checks(store("r", pairs(0.962)), code=4)[0]["reason"]
    more = int(reason.split()[4])
    assert f"or {more} min" in reason and 10 < more <= 20, reason
    same([checks(store("r", pairs(0.962, count)), code=code)[0]["verdict"] for count, code in ((30, 4), (40, 0))],
         ["inconclusive", "not slower"])


def test_the_rules_of_the_run_are_the_defaults():
    store("r", pairs(0.9), baseline=dict(build_id="base-1"), against=dict(threshold_ratio=0.2, alpha=0.05, metrics="throughput"))
    same([check["verdict"] for check in checks("r")], ["not slower"])
    same(len(checks("--threshold", "5%", "--metric", "throughput,CPU/op", "r", code=3)), 2)


def test_short_pairs_do_not_overrule_long_ones():
    for short, long, count, verdict in ((1, 0.92, 1, "inconclusive"), (0.92, 0.96, 1, "inconclusive"),
                                        (0.4, 0.92, 1, "inconclusive"), (1, 0.7, 8, "regressed")):
        rows = pairs(long, count, duration_ns=10**9) + pairs(short, 50, count + 1)
        found = checks(store("r", rows), code=3 if verdict == "regressed" else 4)[0]
        same((found["verdict"], found["pairs"]), (verdict, str(count)))
        assert math.isclose(float(found["new_median"]) / float(found["base_median"]), long, rel_tol=0.03), found
    text = tool("compare", "--no-plots", "r", code=3)
    assert f"{float(found['new_median']):.0f}/s" in text, text


def test_too_few_pairs_print_no_interval():
    for text in tool("compare", "--no-plots", store("r", pairs(0.5, 3)), code=4), tool("show", "r"):
        assert "-50.0 %" in text and "[" not in text, text


def test_a_failure_of_the_old_version_has_the_status_of_the_run():
    rows = pairs(1)
    rows[-2]["status"] = "failed"
    checks(store("r", rows), code=1)


def test_a_stall_of_only_the_new_version_prevents_a_pass():
    for old_ms, later, verdict in (15, 0, "inconclusive"), (50, 0, "not slower"), (15, 1, "not slower"):
        rows = pairs(1, 1 + later, duration_ns=10**9) + pairs(1, 20, 3)
        rows[0]["longest_turn_ns"], rows[1]["longest_turn_ns"] = old_ms * 10**6, 55 * 10**6
        same(checks(store("r", rows), code=4 if verdict == "inconclusive" else 0)[0]["verdict"], verdict)


def test_a_throughput_of_zero_never_passes():
    same(checks(store("r", pairs(0)), code=3)[0]["verdict"], "regressed")
    same(checks(store("r", pairs(0, 15) + pairs(1, 5, 16)), code=3)[0]["verdict"], "regressed")
    same(checks("--strict", store("r", pairs(1, 19) + pairs(0, 1, 20)), code=4)[0]["verdict"], "inconclusive")
    same(checks("--strict", store("r", pairs(1, ops_per_second=0)), code=4)[0]["verdict"], "not comparable")


def test_a_fall_to_zero_is_a_regression_between_suites_too():
    old = store("old", pairs(1, build_id="1", pairing=""))
    new = store("new", pairs(1, build_id="2", pairing="", ops_per_second=0))
    same(checks("--metric", "throughput", old, new, code=3)[0]["verdict"], "regressed")


def test_the_markdown_keeps_every_regression():
    for slow in range(118, 120), range(10, 120):
        rows = [row for point in range(120)
                for row in pairs(0.5 if point in slow else 1, point_id=f"p{point}", scenario=f"s{point}")]
        text = tool("compare", "--no-plots", "--format", "md", store("r", rows), code=3)
        same([line.split()[1] for line in text.splitlines() if "| regressed |" in line], [f"s{point}" for point in slow])
        assert f"has {max(100, len(slow))} of the 240 rows" in text, text


def test_turns_that_ignore_waiters_replace_the_others():
    found = checks(store("r", pairs(1) + pairs(0.8, 10, 21, pairing_reason="backoff")), code=3)[0]
    same((found["pairs"], found["new_n"]), ("10", "10"))


def test_whole_runs_replace_the_turns():
    found = checks(store("r", pairs(1) + pairs(0.8, 10, 21, pairing="whole")), code=3)[0]
    same((found["pairs"], found["new_n"]), ("10", "10"))


def test_turns_are_not_compared_with_ordinary_runs():
    ordinary = store("ordinary", pairs(1, build_id="1", pairing=""))
    found, = checks("--new-build", "new", ordinary, store("r", pairs(1)), code=1)
    assert "only one side took turns" in found["reason"], found


def test_a_directory_without_a_stored_verdict_does_not_pass():
    assert "UNDECIDED" in tool("show", store("r", pairs(0.5)))


if __name__ == "__main__":
    main(in_folder)
