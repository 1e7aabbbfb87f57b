"""Every number and every verdict of `performance_test compare` against a computation of its own: all
ways of dealing ranks, all samples that a bootstrap can draw, all halvings of an A/A run."""

import csv
import html
import io
import itertools
import math
import os
import random
import re
import shutil
import statistics
import sys

sys.dont_write_bytecode = True

from checking import execute, folder, in_folder, unwrapped
from runner import ROOT, main, same, true

RESAMPLES, DEALS = 10000, 2000
UNIT = {"ops_per_second": "1/s", "put_p50_ns": "ns", "put_p99_ns": "ns"}
FIXED = {"schema_version": "5", "suite": "s", "machine_id": "m1", "build_id": "b1", "status": "ok", "quality": "ok",
         "engine": "monitor", "consumers": "2", "items_per_producer": "100"}


def near(a, b, what="", tolerance=1e-8):
    if not math.isclose(a, b, rel_tol=tolerance, abs_tol=tolerance):
        raise AssertionError(f"{what}: {a} is not {b}")


# ---- what is compared

def run(point, index, values, **columns):
    """One row: its scenario is the point's first letter, its capacity the rest."""
    return {**FIXED, "scenario": point[0], "point_id": f"id-{point}", "capacity": point[1:], "run_id": f"r-{point}-{index}",
            "producers": "2", **{metric: f"{value:.9g}" for metric, value in values.items()}, **columns}


def runs(point, values, metric="ops_per_second", **columns):
    return [run(point, i, {metric: value}, **columns) for i, value in enumerate(values)]


def write(name, rows):
    path = os.path.join(folder, name)
    names = list(dict.fromkeys(column for row in rows for column in row))
    with open(path, "w", newline="", encoding="utf-8") as file:
        writer = csv.DictWriter(file, names, restval="", lineterminator="\n")
        writer.writeheader()
        writer.writerows(rows)
    return path


def compare(base, new, *options, code=None):
    """The rows that it prints, by point and metric."""
    done = execute("compare", "--format", "csv", *options, write("base.csv", base), write("new.csv", new))
    if code is not None:
        same(done.returncode, code, f"exit code ({done.stderr.strip()})")
    rows = list(csv.DictReader(io.StringIO(done.stdout)))
    return {(row["point_id"].removeprefix("id-"), row["metric"]): row for row in rows}


def number(text):
    return float(text) if text else math.nan


# ---- the same by other means

def rank_test(a, b):
    """Over all ways of dealing the pooled ranks to two sides of these sizes."""
    pool = sorted(a + b)
    rank = {value: 2 * pool.index(value) + 1 + pool.count(value) for value in pool}  # twice over
    ranks = [rank[value] for value in a + b]
    expected = len(a) * (len(ranks) + 1)
    far = abs(sum(ranks[:len(a)]) - expected)
    sums = [sum(way) for way in itertools.combinations(ranks, len(a))]
    return sum(abs(one - expected) >= far for one in sums) / len(sums)


def approximate_rank_test(a, b):
    """The textbook's approximation by the normal distribution, with both corrections."""
    pool = sorted(a + b)
    u = sum((x > y) + (x == y) / 2 for x in a for y in b)
    n, m, total = len(a), len(b), len(pool)
    ties = sum(pool.count(value) ** 3 - pool.count(value) for value in set(pool))
    sigma = math.sqrt(n * m / 12 * (total + 1 - ties / (total * (total - 1))))
    return min(1, 2 * (1 - statistics.NormalDist().cdf(max(0, abs(u - n * m / 2) - 0.5) / sigma)))


def drawn_medians(values):
    """The median of each sample with replacement, and how probable it is: all multisets."""
    n = len(values)
    chances = {}
    for sample in itertools.combinations_with_replacement(range(n), n):
        ways = math.factorial(n)
        for i in set(sample):
            ways //= math.factorial(sample.count(i))
        median = statistics.median(values[i] for i in sample)
        chances[median] = chances.get(median, 0) + ways / n ** n
    return chances


def share_to(chances, bound):
    """How much of a distribution lies at or below, and below, a bound that is known to nine digits."""
    at = sum(chance for value, chance in chances.items() if value <= bound + 1e-8)
    below = sum(chance for value, chance in chances.items() if value < bound - 1e-8)
    return at, below


def check_quantile(chances, bound, q, samples, what):
    """Whether a bound can be the quantile of that many draws from a discrete distribution."""
    error = 5 * math.sqrt(q * (1 - q) / samples)
    at, below = share_to(chances, bound)
    true(at >= q - error and below <= q + error, f"{what}: {bound} has {below:.4f} below and {at:.4f} up to it")


def holm(values):
    order = sorted(range(len(values)), key=lambda i: values[i])
    result = [0.0] * len(values)
    for place, i in enumerate(order):
        result[i] = min(1, max((len(values) - k) * values[order[k]] for k in range(place + 1)))
    return result


def verdict(row, better, threshold=0.05, alpha=0.05):
    low, high, change = (number(row[name]) - 1 for name in ("ci_low", "ci_high", "change_ratio"))
    worse = (-high, -low) if better == "more" else (low, high)
    significant = any(number(row[name]) < alpha for name in ("p_corrected", "p_separated", "p_trimmed", "p_suite"))
    sure = significant and not abs(change) <= number(row["noise_floor_ratio"])
    if worse[0] > threshold + 1e-9 and sure:
        return "regressed"
    if worse[1] < -threshold - 1e-9 and sure:
        return "improved"
    return "equivalent" if -threshold <= low + 1e-9 and high - 1e-9 <= threshold else "inconclusive"


def runs_needed(row, a, b, tests, threshold, alpha=0.05):
    """How many runs a side shrink the interval to one side of the threshold, as their root does, and can bring p
    below alpha; None: too many."""
    low, high, change = (number(row[name]) - 1 for name in ("ci_low", "ci_high", "change_ratio"))
    room = abs(abs(change) - threshold)
    if abs(change) > threshold:
        factor = (change - low if change > 0 else high - change) / room
    else:
        factor = max((high - change) / (threshold - change), (change - low) / (threshold + change))
    runs = min(int(row["base_n"]), int(row["new_n"]))
    runs = max(math.ceil(runs * factor ** 2), runs + 1)
    while abs(change) > threshold and runs <= 1000 and 2 / math.comb(2 * runs, runs) * tests >= alpha:
        runs += 1
    if abs(change) > threshold and max(min(a), min(b)) <= min(max(a), max(b)):  # sides that overlap must also pass a t-test
        variance = sum(len(side) * statistics.pvariance(map(math.log, side)) for side in (a, b)) / (len(a + b) - 2)
        while runs <= 1000 and t_tail(math.log1p(change) * math.sqrt(runs / 2 / variance), 2 * runs - 2) * tests >= alpha:
            runs += 1
    return runs if runs <= 1000 else None


def some_values(generator, kind, count, centre):
    if kind == "steady":
        return [generator.gauss(centre, centre / 50) for _ in range(count)]
    if kind == "tailed":
        return [centre * math.exp(generator.gauss(0, 0.3)) for _ in range(count)]
    if kind == "tied":
        return [centre * generator.choice((1, 1.01, 1.02)) for _ in range(count)]
    return [centre * generator.choice((1, 1.5)) * generator.uniform(0.99, 1.01) for _ in range(count)]


def some_runs(seed):
    """Points of all kinds of values, of several numbers of runs, changed by several factors."""
    generator = random.Random(seed)
    base, new = [], []
    kinds = itertools.cycle(("steady", "tailed", "tied", "peaks"))
    for place, factor in enumerate((1, 1, 1.02, 1.2, 0.8, 1.5, 0.6, 1.06, 0.95, 1.3, 1, 1.1)):
        point, kind, metric = f"a{place + 1}", next(kinds), list(UNIT)[place % 3]
        rounded = (lambda x: float(round(x))) if UNIT[metric] == "ns" else (lambda x: float(f"{x:.9g}"))
        for rows, scale in ((base, 1), (new, factor)):
            values = some_values(generator, kind, generator.randint(6, 8), 50000 * scale)
            rows += runs(point, map(rounded, values), metric)
    return base, new


def values_of(rows, point, metric):
    return [float(row[metric]) for row in rows if row["point_id"] == f"id-{point}" and row.get(metric)]


# ---- the tests

def test_numbers_are_right():
    base, new = some_runs(4)
    rows = compare(base, new)
    same(len(rows), 12, "rows")
    for (point, metric), row in rows.items():
        a, b = values_of(base, point, metric), values_of(new, point, metric)
        what = f"{point} {metric}"
        same((row["base_n"], row["new_n"], row["unit"]), (str(len(a)), str(len(b)), UNIT[metric]), what)
        near(number(row["base_median"]), statistics.median(a), what)
        near(number(row["new_median"]), statistics.median(b), what)
        near(number(row["change_ratio"]), statistics.median(b) / statistics.median(a), what)
        near(number(row["p_value"]), rank_test(a, b), what)
        ratios = {}
        under, over = drawn_medians(a), drawn_medians(b)
        for x, y in itertools.product(under, over):
            ratios[y / x] = ratios.get(y / x, 0) + under[x] * over[y]
        check_quantile(ratios, number(row["ci_low"]), 0.025, RESAMPLES, f"{what} low")
        check_quantile(ratios, number(row["ci_high"]), 0.975, RESAMPLES, f"{what} high")
    order = list(rows)
    for key, corrected in zip(order, holm([number(rows[key]["p_value"]) for key in order])):
        near(number(rows[key]["p_corrected"]), corrected, key)


def test_many_runs_are_ranked_by_the_approximation():
    generator = random.Random(5)
    a, b = ([float(round(generator.gauss(centre, 9))) for _ in range(40)] for centre in (100, 105))
    row = compare(runs("a1", a), runs("a1", b))["a1", "ops_per_second"]
    near(number(row["p_value"]), approximate_rank_test(a, b), "p", 1e-7)


def test_verdicts_are_right():
    seen = set()
    for seed in range(12):
        base, new = some_runs(100 + seed)
        for threshold in (0.01, 0.05, 0.3):
            rows = compare(base, new, "--threshold", f"{100 * threshold:g}%")
            for (point, metric), row in rows.items():
                better = "more" if metric == "ops_per_second" else "less"
                same(row["verdict"], verdict(row, better, threshold), f"seed {seed} {row}")
                same(number(row["threshold_ratio"]), threshold, "threshold")
                same(row["reason"] != "", row["verdict"] == "inconclusive", "reason")
                if row["verdict"] == "inconclusive":
                    wanted = runs_needed(row, values_of(base, point, metric), values_of(new, point, metric), len(rows), threshold)
                    told = [int(word) for word in row["reason"].split() if word.isdigit()]
                    true(abs(wanted - told[0]) <= 1 if wanted and told else not wanted and not told,
                         f"{wanted} runs: {row['reason']}")
                seen.add((row["verdict"], better))
    same(len(seen), 8, f"not all that is to be seen: {seen}")


STEADY = [1000, 1003, 996, 1001, 999, 1004, 998, 1002]


def scaled(factor):
    return [value * factor for value in STEADY]


def test_a_slow_down_is_flagged_and_exits_3():
    slow = compare(runs("a1", STEADY), runs("a1", scaled(1 / 1.2)), code=3)
    same(slow["a1", "ops_per_second"]["verdict"], "regressed")
    slow = compare(runs("a1", STEADY, "put_p99_ns"), runs("a1", scaled(1.2), "put_p99_ns"), code=3)
    same(slow["a1", "put_p99_ns"]["verdict"], "regressed")
    fast = compare(runs("a1", STEADY), runs("a1", scaled(1.2)), code=0)
    same(fast["a1", "ops_per_second"]["verdict"], "improved")
    alike = compare(runs("a1", STEADY), runs("a1", scaled(1.001)), "--strict", code=0)
    same(alike["a1", "ops_per_second"]["verdict"], "equivalent")


def test_inconclusive_exits_4_only_if_strict():
    base, new = runs("a1", [100, 120, 140, 160, 180, 200]), runs("a1", [110, 125, 145, 165, 175, 205])
    same(compare(base, new, code=0)["a1", "ops_per_second"]["verdict"], "inconclusive")
    compare(base, new, "--strict", code=4)
    # a regression weighs more than what is undecided
    compare(base + runs("a2", STEADY), new + runs("a2", scaled(0.5)), "--strict", code=3)


def t_tail(t, degrees):
    """The two-sided tail of Student's distribution for even degrees of freedom, in closed form."""
    x = degrees / (degrees + t * t)
    terms = itertools.accumulate(range(1, degrees // 2), lambda term, k: term * x * (1 - 0.5 / k), initial=1)
    return 1 - math.sqrt(1 - x) * sum(terms)


def test_many_tests_hide_only_small_changes():
    def slowed(factor):
        return [row for i in range(24) for row in runs(f"a{i}", scaled(factor if i == 5 else 1)[:6])]

    row = compare(slowed(1), slowed(0.92), code=0)["a5", "ops_per_second"]
    near(number(row["p_corrected"]), 24 * 2 / math.comb(12, 6))
    same((row["verdict"], row["reason"]), ("inconclusive", "a verdict probably needs about 7 runs per side"))
    text = unwrapped(execute("compare", "--metric", "ops_per_second", "base.csv", "new.csv").stdout)
    true("inconclusive ~7" in text and re.findall("Possibly worse at (.*?):", text) == ["a, capacity 5"], text)
    every = [row for i in range(24) for row in runs(f"a{i}", scaled(0.92 if i < 2 else 1)[:6])]
    compare(slowed(1), every, code=0)
    lines = execute("compare", "--metric", "ops_per_second", "base.csv", "new.csv").stdout.splitlines()
    first = next(number for number, line in enumerate(lines) if "inconclusive ~" in line)
    same([number for number, line in enumerate(lines) if "~N: " in line][:-1], [first + 1], "a distant legend is repeated once")
    same(compare(slowed(1)[6:], slowed(0.92)[6:], code=3)["a5", "ops_per_second"]["verdict"], "regressed", "of 23")
    rows = compare(slowed(1), slowed(0.8), code=3)
    same([point for (point, _), row in rows.items() if row["verdict"] != "equivalent"], ["a5"])
    near(number(rows["a5", "ops_per_second"]["p_separated"]), 24 * t_tail(math.log(0.8) / 0.05 * math.sqrt(3), 10))
    same(rows["a4", "ops_per_second"]["p_separated"], "", "overlapping sides")


def test_a_stray_run_hides_no_large_regression():
    def side(factor, stray, points):
        return [row for i in range(6) for row in runs(
            f"a{i}", [1000 * stray] + scaled(factor)[:5] if i < points else STEADY[:6], "put_p50_ns")]

    for points, base_stray, new_stray in itertools.product((1, 6), (1, 5, 100), (0.9, 4)):
        rows = compare(side(1, base_stray, points), side(4, new_stray, points), code=3)
        same([row["verdict"] for row in rows.values()].count("regressed"), points, (base_stray, new_stray))
    compare(side(1, 100, 6), side(1, 0.1, 6), code=0)


def test_a_slowdown_of_all_points_is_found_unless_the_machine_may_explain_it():
    def side(factor):
        noise = (0.7, 0.8, 0.95, 1.05, 1.2, 1.4)
        return [row for i in range(24) for row in runs(f"a{i}", [1000 * factor * noise[(i + k) % 6] for k in range(6)])]

    row = compare(side(1), side(0.6), code=3)["a0", "ops_per_second"]
    true(number(row["p_suite"]) < 0.05 < number(row["p_corrected"]), row)
    same(compare(side(1), side(0.85), code=0)["a0", "ops_per_second"]["p_suite"], "")


def test_what_was_not_checked_is_said():
    base = runs("a1", STEADY) + runs("a2", STEADY) + runs("a3", STEADY)
    compare(base, runs("a1", STEADY) + runs("a2", scaled(0.5)[:3]), code=4)
    text = " ".join(execute("compare", "base.csv", "new.csv").stdout.split())
    same(re.findall(r"for a regression \((.*?)\)", text), ["a, capacity 2", "a, capacity 3"], text)
    same(text.count("the median is worse"), 1, text)
    true("namely the throughput" in text, text)
    named = ("--strict", "--metric", "put_p99_ns,ops_per_second")
    same(compare(base, base, *named, code=4)["a1", "put_p99_ns"]["verdict"], "not comparable")
    long = runs("a4", STEADY, put_p99_ns="9")
    compare(base + long, base + long, *named, code=0)  # the other points have no put at all
    short = runs("a1", STEADY, put_mean_ns="5") + long
    compare(short, short, *named, code=4)
    true("cannot regress" in execute("compare", "--threshold", "100%", "base.csv", "new.csv").stderr, "threshold")
    os.makedirs(os.path.join(folder, "parent/latest"))
    same(execute("compare", "parent", "parent").stderr.count("did you mean parent/latest?"), 1)


def test_item_latency_replaces_get_in_an_open_loop():
    for mode, items, expected in (("open", "7", False), ("closed", "7", True), ("open", "", True)):
        rows = runs("a1", STEADY, "get_p50_ns", mode=mode, item_latency_p50_ns=items)
        same(("a1", "get_p50_ns") in compare(rows, rows), expected, mode)


def test_too_few_runs_never_pass():
    for count, factor, code in ((1, 1, 1), (1, 0.01, 1), (2, 1, 1), (5, 1, 1), (5, 100, 1), (3, 0.06, 3), (5, 0.3, 3)):
        compare(runs("a1", STEADY[:count]), runs("a1", scaled(factor)[:count]), code=code)
        said = execute("compare", "base.csv", "new.csv").stderr
        same("needs 6 valid runs per side" in said, code == 1, said)
    # One point with too few runs is merely undecided.
    some = runs("a1", STEADY[:2]) + runs("a2", STEADY)
    compare(some, some, code=0)
    compare(some, some, "--strict", code=4)
    compare(some, some, "--alpha", "0", code=1)
    # Zeros have no logarithm, so only the rank test is left, which cannot reject with 24 tests.
    zeros = [row for i in range(24) for row in runs(f"a{i}", [0] + STEADY[:5])]
    compare(zeros, zeros, code=1)
    true("needs 7 valid runs" in execute("compare", "base.csv", "new.csv").stderr, "runs for the rank test")


def test_newly_failed_runs_are_a_regression():
    good = runs("a1", STEADY) + runs("a2", STEADY)
    failed = runs("a1", [1], status="failed", status_reason="a worker crashed")
    many = runs("a1", [1, 2, 3], status="failed")
    violated = runs("a1", [1], audit="violated")
    unsupported = runs("a1", [1] * 6, status="not supported")
    retried = [{**failed[0], "repetition": "9"}, run("a1", 9, {"ops_per_second": 1000}, repetition="9")]
    for base, new, code, reason in (
            (good, good + failed, 3, "1 of 9 runs failed (base: 0 of 8): a worker crashed"),
            (good, good + violated, 3, "1 of 9 runs violated the audit (base: 0 of 8)"),
            (good + failed, good + violated, 3, "1 of 9 runs violated the audit (base: 0 of 9)"),
            (good + failed, good + many, 3, "3 of 11 runs failed (base: 1 of 9)"),
            (good, good[8:] + many, 3, "3 of 3 runs failed (base: 0 of 8)"),
            (good[:1], failed, 3, "1 of 1 run failed (base: 0 of 1): a worker crashed"),
            (good[8:], good[8:] + failed, 3, "1 of 1 run failed (base: 0 of 0): a worker crashed"),
            (good + failed, good + failed, 3, None), (good + failed, good, 0, None), (good, good + retried, 0, None),
            (good, good + runs("a1", [1], status="interrupted"), 4, None), (good, good[8:] + unsupported, 0, None)):
        rows = compare(base, new, "--metric", "ops_per_second", code=code)
        same([row["reason"] for row in rows.values() if row["verdict"] == "regressed"], [reason] if reason else [])
    compare(good, good[8:] + unsupported, "--strict", code=4)
    compare(good, [{**row, "machine_id": "m2"} for row in good + failed], code=1)


def test_too_few_runs_are_not_comparable():
    for count, word in ((3, "not comparable"), (4, "not comparable"), (5, "regressed"), (6, "regressed")):
        rows = compare(runs("a1", STEADY[:count]), runs("a1", scaled(0.5)), code=1 if count < 5 else 3)
        row = rows["a1", "ops_per_second"]
        same(row["verdict"], word, f"{count} runs")
        same(row["p_value"] == "" and row["ci_low"] == "", count < 5, "numbers")
    same(compare(runs("a1", scaled(0.5)), runs("a1", STEADY[:3]))["a1", "ops_per_second"]["reason"],
         "8 base and 3 new runs are valid; a verdict needs 6 of each")


def test_a_changed_factor_is_refused():
    other = [{**row, "point_id": "id-other", "capacity": "16"} for row in runs("a1", scaled(0.5))]
    rows = compare(runs("a1", STEADY) + runs("a9", STEADY), other + runs("a9", STEADY), "--strict", code=4)
    same(rows["a1", ""]["verdict"], "not comparable")
    same(rows["a1", ""]["reason"], "capacity: 1 in base, 16 in new")
    same(rows["a9", "ops_per_second"]["verdict"], "equivalent")
    # two factors make it another point, which each side lacks
    other = [{**row, "producers": "7"} for row in other]
    rows = compare(runs("a1", STEADY), other, code=1)
    same({(point, row["verdict"], row["reason"]) for (point, _), row in rows.items()},
         {("a1", "missing", "the point exists only in the base runs"),
          ("other", "missing", "the point exists only in the new runs")})
    # what no column tells is refused all the same
    hidden = [{**row, "point_id": "id-hidden"} for row in runs("a1", STEADY)]
    true(compare(runs("a1", STEADY), hidden, code=1)["a1", ""]["reason"].startswith("point_id differs"), "hidden")


def test_a_point_without_a_run_that_counts_is_listed():
    suspect = runs("a1", STEADY[:7], quality="suspect")
    both = runs("a9", STEADY)
    row = compare(suspect + both, suspect[:6] + both, "--exclude-suspect", "--strict", code=4)["a1", ""]
    same((row["verdict"], row["base_n"], row["new_n"]), ("not comparable", "0", "0"))
    same(row["reason"], "base: all 7 runs are excluded (7 suspect, 0 not ok); "
                        "new: all 6 runs are excluded (6 suspect, 0 not ok)")
    row = compare(suspect, suspect + runs("a1", STEADY), "--exclude-suspect", code=1)["a1", ""]
    same((row["verdict"], row["new_n"]), ("not comparable", "8"))
    same(row["reason"], "base: all 7 runs are excluded (7 suspect, 0 not ok)")
    failed_ones = runs("a1", STEADY[:2], status="interrupted")
    same(compare(runs("a1", STEADY), failed_ones, code=1)["a1", ""]["reason"],
         "new: all 2 runs are excluded (0 suspect, 2 not ok)")
    # nor is one dropped of which all that is compared is empty
    row = compare(both, both, "--metric", "put_p50_ns", code=1)["a9", "put_p50_ns"]
    same((row["verdict"], row["reason"]), ("not comparable", "neither side has a value for this metric"))


def test_a_missing_point_is_listed():
    rows = compare(runs("a1", STEADY) + runs("b2", STEADY), runs("a1", STEADY) + runs("c3", STEADY), code=0)
    same({key: row["verdict"] for key, row in rows.items()},
         {("a1", "ops_per_second"): "equivalent", ("b2", ""): "missing", ("c3", ""): "missing"})
    rows = compare(runs("a1", STEADY) + runs("a1", STEADY, "put_p50_ns"), runs("a1", STEADY), code=0)
    same((rows["a1", "put_p50_ns"]["verdict"], rows["a1", "put_p50_ns"]["reason"]), ("missing", "no value in the new runs"))


def test_other_machines_and_schemas_are_refused():
    base = runs("a1", STEADY)
    for column in ("machine_id", "schema_version"):
        rows = compare(base, runs("a1", scaled(0.5), **{column: "7"}), code=1)
        same(rows["a1", ""]["verdict"], "not comparable", column)
        true(rows["a1", ""]["reason"].startswith(f"{column}: "), column)
        mixed = runs("a1", STEADY[:7]) + runs("a1", STEADY[7:], **{column: "7"})
        same(compare(mixed, base)["a1", ""]["reason"], f"base: the runs of this point differ in {column}")
    row = compare(base, runs("a1", scaled(0.5), machine_id="m2"), "--cross-machine", code=3)["a1", "ops_per_second"]
    same((row["verdict"], row["reason"]), ("regressed", "different machines: m1 in base, m2 in new"))
    unknown = [{name: value for name, value in row.items() if name != "machine_id"} for row in base]
    same(compare(base, unknown, code=1)["a1", ""]["reason"], "machine_id: m1 in base, unknown in new")
    compare(unknown, unknown, code=0)
    same(compare(base, runs("a1", STEADY, schema_version="7"), "--cross-machine")["a1", ""]["verdict"], "not comparable")


def test_runs_that_do_not_count_are_told():
    bad = runs("a1", [1] * 9, status="failed") + runs("a1", [2] * 9, status="interrupted")
    rows = compare(bad + runs("a1", STEADY), bad + runs("a1", STEADY), code=3)
    same({row["verdict"] for row in rows.values()}, {"equivalent"})
    same(rows["a1", "ops_per_second"]["base_n"], "8")
    same(number(rows["a1", "ops_per_second"]["base_median"]), statistics.median(STEADY))
    base = write("base.csv", bad + runs("a1", STEADY) + runs("a1", scaled(3), quality="suspect"))
    text = execute("compare", base, base).stdout
    true("16 runs, 8 of them suspect; 18 more excluded" in text, text)
    text = execute("compare", "--exclude-suspect", base, base).stdout
    true("8 runs; 26 more excluded (suspect or not ok)" in text, text)
    true("build b1  " in text and "rules same machine" in text, text)
    text = execute("compare", write("known.csv", runs("a1", STEADY, git_commit="2f1c9ab")), base).stdout
    true("build b1 of commit 2f1c9ab  8 runs\n" in text, text)


def test_changes_within_the_clock_are_none():
    for cost, word in (("1", "regressed"), ("40", "regressed"), ("41", "inconclusive")):
        base = runs("a1", STEADY, "put_p50_ns", timer_pair_p50_ns=cost)
        row = compare(base, runs("a1", scaled(1.2), "put_p50_ns", timer_pair_p50_ns="1"))["a1", "put_p50_ns"]
        same(row["verdict"], word, f"at {cost} ns")


def test_the_noise_floor_is_right_and_counts():
    generator = random.Random(9)
    values = [float(round(1000 * math.exp(generator.gauss(0, 0.2)))) for _ in range(12)]
    rows = runs("a1", values) + runs("a2", STEADY + STEADY[:4]) + runs("a3", STEADY)
    done = execute("noise", "-o", folder, write("aa.csv", rows))
    same(done.returncode, 0, done.stderr)
    with open(os.path.join(folder, "noise.csv"), newline="", encoding="utf-8") as file:
        floors = {row["point_id"]: row for row in csv.DictReader(file)}
    same(set(floors), {"id-a1", "id-a2"}, "eight runs are no two sides of six")
    same((floors["id-a1"]["runs"], floors["id-a1"]["metric"], floors["id-a1"]["machine_id"]), ("12", "ops_per_second", "m1"))
    chances = {}
    for half in itertools.combinations(range(12), 6):
        sides = [[values[i] for i in range(12) if (i in half) == side] for side in (True, False)]
        change = abs(statistics.median(sides[1]) / statistics.median(sides[0]) - 1)
        chances[change] = chances.get(change, 0) + 1 / math.comb(12, 6)
    floor = number(floors["id-a1"]["floor_ratio"])
    check_quantile(chances, floor, 0.95, DEALS, "noise floor")
    # a change below the floor of its point is none, whatever the test says; one of another point is
    noise = ("--noise", os.path.join(folder, "noise.csv"))
    below = 1 / (1 + floor * 0.9)
    true(1 - below > 0.07, "too little noise to show anything")
    for point, word in (("a1", "inconclusive"), ("a2", "regressed"), ("a7", "regressed")):
        base, new = runs(point, STEADY), runs(point, scaled(below))
        same(compare(base, new)[point, "ops_per_second"]["verdict"], "regressed", "without a floor")
        row = compare(base, new, *noise)[point, "ops_per_second"]
        same(row["verdict"], word, point)
        if point == "a7":
            same(row["noise_floor_ratio"], "", "a point that was not measured")
        else:
            near(number(row["noise_floor_ratio"]), number(floors[f"id-{point}"]["floor_ratio"]), point)
    # of another machine it is not used, and that is told
    other = write("other.csv", runs("a1", STEADY, machine_id="m2"))
    done = execute("compare", *noise, other, other)
    true("measured on a different machine" in done.stderr and "not measured" in done.stdout, done.stderr)


def test_two_builds_of_one_folder_are_compared():
    pairs = itertools.chain(*zip(runs("a1", STEADY, build_id="new"), runs("a1", scaled(1.4), build_id="old")))
    place = os.path.join(folder, "two")
    os.mkdir(place)
    shutil.move(write("mixed.csv", list(pairs)), os.path.join(place, "performance_results_distributed.csv"))
    same(execute("compare", place).returncode, 2, "which is the base?")
    done = execute("compare", "--format", "csv", "--base-build", "ol", place)
    same((done.returncode, next(csv.DictReader(io.StringIO(done.stdout)))["verdict"]), (3, "regressed"), done.stderr)
    with open(os.path.join(place, "manifest.json"), "w", encoding="utf-8") as file:
        file.write('{"baseline": {"build_id": "old"}}')
    same(execute("compare", place).returncode, 3, "the manifest tells")
    done = execute("compare", "--base-build", "ne", "--new-build", "ol", place, place)
    same(done.returncode, 0, done.stderr)
    true(done.stdout.count("Improved at a: throughput") == 1, done.stdout)
    same(execute("compare", place, place).returncode, 2, "which build?")
    same(execute("compare", "--base-build", "x", "--new-build", "old", place, place).returncode, 2, "no such build")
    one = write("one.csv", runs("a1", STEADY))
    same(execute("compare", one).returncode, 2, "no baseline")
    same(execute("compare", "--base-build", "b1", one).returncode, 2, "one build only")


def test_it_is_written_beside_the_new_runs():
    place = os.path.join(folder, "results")
    os.mkdir(place)
    shutil.move(write("new.csv", runs("a1", scaled(0.5))), os.path.join(place, "performance_results_distributed.csv"))
    done = execute("compare", write("base.csv", runs("a1", STEADY)), place)
    same(done.returncode, 3, done.stderr)
    with open(os.path.join(place, "comparison.csv"), newline="", encoding="utf-8") as file:
        rows = list(csv.DictReader(file, strict=True))
    same([row["verdict"] for row in rows], ["regressed"])
    chart = os.path.join(place, "charts/comparison.svg")
    true(os.path.getsize(chart) > 0, "there is no chart")
    os.remove(chart)
    same(execute("compare", "--no-plots", os.path.join(folder, "base.csv"), place).returncode, 3)
    true(not os.path.exists(chart), "a chart that was not wanted")
    elsewhere = os.path.join(folder, "elsewhere.csv")
    execute("compare", "-o", elsewhere, os.path.join(folder, "base.csv"), place)
    true(os.path.exists(elsewhere), "nothing was written elsewhere")
    same(execute("compare", "-o", "/not/there.csv", os.path.join(folder, "base.csv"), place).returncode, 1, "cannot be written")
    for line in ("REGRESSED  a: throughput", "-50 %", "alpha 0.05 over 1 test"):
        true(line in done.stdout, f"{line} is not in\n{done.stdout}")


def words_of(page):
    with open(page, encoding="utf-8") as file:
        return " ".join(html.unescape(re.sub("<[^>]*>", " ", file.read())).split())


def test_table_show_chart_and_report_tell_the_same_change():
    place = os.path.join(folder, "told")
    os.mkdir(place)
    new = runs("a1", scaled(0.9)) + runs("b1", STEADY) + runs("c1", [value + (i == 0) for i, value in enumerate(STEADY)])
    shutil.move(write("new.csv", new), os.path.join(place, "performance_results_distributed.csv"))
    base = write("base.csv", runs("a1", STEADY) + runs("b1", STEADY) + runs("c1", [0, 0, 0] + STEADY[3:]))
    done = execute("compare", "--metric", "ops_per_second", base, place)
    tables = {"compare": done.stdout, "show": execute("show", os.path.join(place, "comparison.csv")).stdout}
    done = execute("report", place, "-o", os.path.join(folder, "page.html"))
    same(done.returncode, 0, done.stderr)
    tables["report"] = words_of(os.path.join(folder, "page.html"))
    for name, text in tables.items():
        text = " ".join(text.split())
        for change in ("-10.0 % [-1", "+0.0 % ["):
            true(change in text, f"{name} does not say {change}: {text}")
        true(", +inf]" in text, f"{name} does not say that one bound is open: {text}")
    for name in "compare", "report":
        true("changes of up to 5 %" in unwrapped(tables[name]), f"{name} takes an unbounded gain for a possible loss")
    chart = execute("show", "--chart", "comparison", place)
    for note in ("-10.0 %  regressed", "+0.0 %  equivalent", "inconclusive"):
        true(note in chart.stdout, f"{note} is not in {chart.stdout}{chart.stderr}")
    true("+100.0 %" not in chart.stdout, chart.stdout)


def test_points_are_named_as_in_charts():
    base = runs("a1", STEADY, rate_target_per_s="500", poll_interval_ns="1000000")
    base += runs("a2", STEADY, rate_target_per_s="900", poll_interval_ns="") + runs("b1", STEADY)
    rows = compare(base, base)
    same([row["point"] for row in rows.values()], ["capacity 1, every 1 ms, 500/s", "capacity 2, 900/s", ""])
    text = execute("compare", "--metric", "ops_per_second", "base.csv", "new.csv").stdout
    true("\na, capacity 2, 900/s " in text and "\nb  " in text, text)


def test_the_dictionary_names_the_columns():
    base = write("base.csv", runs("a1", STEADY + STEADY))
    execute("noise", "-o", folder, base)
    headers = {"comparison": execute("compare", "--format", "csv", base, base).stdout.splitlines()[0]}
    with open(os.path.join(folder, "noise.csv"), encoding="utf-8") as file:
        headers["noise"] = file.readline().rstrip("\n")
    with open(f"{ROOT}/docs/columns.md", encoding="utf-8") as file:
        document = file.read()
    for name, header in headers.items():
        section = document.split(f"## {name}.csv\n")[1].split("\n## ")[0]
        same([name for line in section.splitlines() if line.startswith("- `") for name in line.split("(")[0].split("`")[1::2]],
             next(csv.reader([header])), f"{name}.csv in docs/columns.md")


def test_items_and_recovery_are_gated_by_default():
    for metric, factor in (("items_per_second", 0.1), ("item_latency_p50_ns", 10),
                           ("item_latency_p99_ns", 10), ("gone_on_median_ns", 10)):
        base = runs("a1", STEADY, metric)
        same(compare(base, base, code=0)["a1", metric]["verdict"], "equivalent")
        same(compare(base, runs("a1", [factor * value for value in STEADY], metric), code=3)["a1", metric]["verdict"],
             "regressed")
    stuck = compare(base, runs("a1", [3] * len(STEADY), "kills_stuck"), code=3)
    same(stuck["a1", "gone_on_median_ns"]["reason"],
         "no process recovered in the new runs within lease + 2 s; raise lease to wait longer")
    old, new = runs("a1", STEADY), runs("a1", STEADY, items_per_second="500")
    same(list(compare(old, new, "--strict", code=0)), [("a1", "ops_per_second")])
    same(compare(old, new, "--metric", "items_per_second")["a1", "items_per_second"]["verdict"], "missing")


def test_metrics_can_be_chosen():
    rows = [run("a1", i, {"ops_per_second": value, "put_p90_ns": value, "server_cpu_ns": 2 * value, "operations": 4})
            for i, value in enumerate(STEADY)]
    same({metric for _, metric in compare(rows, rows)}, {"ops_per_second"}, "usual")
    same({metric for _, metric in compare(rows, rows, "--metric", "put_p90_ns,ops_per_second")},
         {"ops_per_second", "put_p90_ns"})
    every = compare(rows, rows, "--metric", "all")
    same({metric for _, metric in every}, {"ops_per_second", "put_p90_ns", "server_cpu_per_operation_ns"}, "all")
    near(number(every["a1", "server_cpu_per_operation_ns"]["base_median"]), statistics.median(STEADY) / 2)


def test_zero_has_no_ratio():
    rows = compare(runs("a1", [0] * 8), runs("a1", [0] * 8), code=0)
    same(rows["a1", "ops_per_second"]["verdict"], "equivalent", "nothing changed")
    rows = compare(runs("a1", [0] * 8), runs("a1", [1] * 8), code=1)
    same(rows["a1", "ops_per_second"]["verdict"], "not comparable")
    row = compare(runs("a1", [0, 0, 0, 5, 5, 5, 5]), runs("a1", STEADY))["a1", "ops_per_second"]
    same((row["ci_high"], row["verdict"] in ("improved", "inconclusive")), ("", True), "an infinite bound")


def test_wrong_use_exits_2_and_what_cannot_be_read_1():
    good = write("good.csv", runs("a1", STEADY))
    for arguments in ([], [good] * 3, ["--threshold", "5", good, good], ["--threshold", "nan%", good, good],
                      ["--alpha", "2", good, good], ["--alpha", "-1", good, good], ["--metric", "speed", good, good],
                      ["--format", "xml", good, good], ["--seed", "x", good, good], ["--nonsense"]):
        done = execute("compare", *arguments)
        same((done.returncode, done.stdout), (2, ""), arguments)
        true(done.stderr != "", arguments)
    for text, word in (("", "empty"), ("a,b\n1,2\n", "point_id"), ("point_id,status\n", "no run")):
        with open(os.path.join(folder, "bad.csv"), "w", encoding="utf-8") as file:
            file.write(text)
        done = execute("compare", good, os.path.join(folder, "bad.csv"))
        same((done.returncode, done.stdout), (1, ""), text)
        true(word in done.stderr, done.stderr)
    same(execute("compare", good, os.path.join(folder, "not-there")).returncode, 1)
    letters = [{**row, "ops_per_second": "quick"} for row in runs("a1", STEADY)]
    same(execute("compare", good, write("letters.csv", letters)).returncode, 1)
    for arguments in (["--pairs", "5", good], [], [good, good]):
        same(execute("noise", *arguments).returncode, 2, arguments)
    same(execute("noise", "-o", folder, write("many.csv", runs("a1", list(STEADY) * 4))).returncode, 0)
    with open(os.path.join(folder, "noise.csv"), "rb") as file:
        before = file.read()
    done = execute("noise", "-o", folder, good)
    same((done.returncode, done.stdout), (1, ""), "too few runs")
    with open(os.path.join(folder, "noise.csv"), "rb") as file:
        same(file.read(), before, "what was known is known still")
    same([name for name in os.listdir(folder) if "draft" in name], [])


def test_the_same_seed_says_the_same():
    base, new = some_runs(7)
    first = compare(base, new)
    same(compare(base, new), first, "again")
    true(compare(base, new, "--seed", "2") != first, "another seed")
    fewer = [row for row in base if row["point_id"] != "id-a3"]
    alone = compare(fewer, new)
    for key, row in first.items():
        if key[0] != "a3":
            same((alone[key]["ci_low"], alone[key]["ci_high"]), (row["ci_low"], row["ci_high"]), "without another point")


if __name__ == "__main__":
    main(in_folder)
