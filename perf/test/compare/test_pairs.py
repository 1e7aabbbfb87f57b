"""Interleaved runs are compared in pairs, and other runs are not."""
import math
import statistics
from pathlib import Path

from checking import folder, in_folder, unwrapped
from runner import main, same
from stored_runs import checks, interval, store, tool

DRIFT = [1.0, 0.6, 0.8, 0.7, 1.4, 1.1, 0.9, 1.3, 1.0, 1.5]
CHANGES = [0.90, 0.89, 0.91, 0.90, 0.92, 0.88, 0.90, 0.91, 0.89, 0.90]
BUILDS = dict(build_id="old"), dict(build_id="new")
VALUES = dict(point_id="a", capacity=10), dict(point_id="b", capacity=20)


def rounds(sides=BUILDS, changes=CHANGES):
    return [side | dict(repetition=number, ops_per_second=1000 * speed * change ** (index % 2))
            for number, (speed, change) in enumerate(zip(DRIFT, changes), 1) for index, side in enumerate(sides)]


def check(rows, *options, code=3):
    only, = checks(*options, store("both", rows, baseline=dict(build_id="old")), code=code)
    return only


def test_the_interval_is_that_of_the_trimmed_mean_of_the_logarithms():
    logs = sorted(map(math.log, CHANGES))[1:-1]
    margin = 2.364624 * math.sqrt(9 * statistics.variance([logs[0], *logs, logs[-1]]) / 8 / 7)
    for found in check(rounds()), checks("--by", "capacity", store("values", rounds(VALUES)))[0]:
        assert (found["method"], found["pairs"]) == ("pairs", "10") and found["verdict"] in ("regressed", "cost"), found
        for value, sign in zip(interval(found), (-1, 0, 1)):
            assert math.isclose(value, math.exp(statistics.fmean(logs) + sign * margin), rel_tol=1e-6), found


def test_one_stalled_run_neither_hides_nor_causes_a_change():
    for stall in 0.01, 100:
        same(check(rounds(changes=[stall, *CHANGES[1:]]))["verdict"], "regressed")
        same(check(rounds(changes=[stall] + 9 * [1]), code=0)["verdict"], "equivalent")


def test_a_missing_run_or_value_costs_only_its_own_pair():
    rows = rounds()
    rows[2]["status"] = "interrupted"
    rows[7]["ops_per_second"] = ""
    found = check(rows)
    assert found["pairs"] == "8" and 0.87 < interval(found)[0] < interval(found)[2] < 0.93, found


def test_a_run_that_was_repeated_later_has_no_pair():
    first, *others = rounds()
    same(check([first | dict(status="failed"), *others, first])["pairs"], "9")


def test_sequential_separate_and_few_runs_are_not_paired():
    rows = rounds()
    separate = [row | dict(run_id=f"{row['build_id']}-{number}") for number, row in enumerate(rows)]
    same([check(each, code=0)["method"] for each in (rows[::2] + rows[1::2], separate)], 2 * ["unpaired"])
    same(check(rows[:10], code=1)["method"], "unpaired")
    same(checks(store("one", rows[::2]), "one")[0]["method"], "unpaired")


def test_merged_suites_keep_their_pairs():
    same(check([row | dict(run_id=f"{suite}-{number}", order_index=number)
                for suite in "ab" for number, row in enumerate(rounds()[:8])])["pairs"], "8")


def test_only_a_named_noise_floor_applies_to_pairs():
    Path(folder, "results").mkdir()
    Path(folder, "results/noise.csv").write_text("point_id,metric,floor_ratio\np,ops_per_second,0.3\n")
    same(check(rounds())["verdict"], "regressed")
    same(check(rounds(), "--noise", "results/noise.csv", code=0)["verdict"], "inconclusive")


def test_an_answer_uses_the_pairs():
    wider = [side | dict(point_id=side["point_id"] + "2", producers=2) for side in VALUES]
    for sides in VALUES, (*VALUES, *wider):
        text = unwrapped(tool("show", store("values", rounds(sides))))
        assert "0.90x [0.89, 0.91]" in text, text


if __name__ == "__main__":
    main(in_folder)
