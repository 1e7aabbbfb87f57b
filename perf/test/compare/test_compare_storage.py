"""Results that are old, or that a spreadsheet has saved, give the verdict of the originals or are refused with the cause."""
import csv
import os
import shutil
from pathlib import Path

from checking import execute, folder, in_folder, unwrapped
from runner import ROOT, main, same, true
from stored_runs import RESULTS, checks, read, store, tool, write

POOL = "[scenario pool]\nclock = virtual\nconsumers = 2\nconsume_time = exp(2 ms)\nitems = 50\nrepetitions = 6\n"
ROUNDINGS = (lambda seed: seed[:15].ljust(len(seed), "0"), lambda seed: f"{int(seed):.14E}", lambda seed: repr(float(seed)),
             lambda seed: f"{int(seed):.5E}", lambda seed: f"{int(seed):.2E}")


def simulate(name, text=POOL, *options):
    Path(folder, "s.ini").write_text(text)
    tool("run", "--no-plots", "-o", name + "-all", *options, "s.ini")
    shutil.copytree(Path(folder, name + "-all/latest"), Path(folder, name))
    return name


def changed(source, name, **changes):
    """A copy of a run directory, in which a function has changed each cell of its column."""
    shutil.copytree(Path(folder, source), Path(folder, name), dirs_exist_ok=True)
    write(name, [row | {column: change(row[column]) for column, change in changes.items()} for row in read(source)])
    return name


def slower(source):
    return changed(source, "slower", total_duration_s=lambda cell: float(cell) * 1.1, ops_per_second=lambda cell: float(cell) / 1.1)


def refusal(*words, code):
    done = execute(*words)
    same((done.returncode, "PASS" in done.stdout), (code, False), done.stdout + done.stderr)
    return done.stderr


def test_the_key_that_really_differs_is_named():
    """Older results record storage = shared_memory for Redis and other systems, and newer ones "server"."""
    with open(f"{ROOT}/perf/test/corpus/csv/measured/engines/{RESULTS}", encoding="utf-8") as file:
        old = next(row for row in csv.DictReader(file) if (row["engine"], row["storage"]) == ("redis", "shared_memory"))
    for name, row in ("old", old), ("new", {**old, "storage": "server", "payload_bytes": "128", "point_id": "0" * 16}):
        os.mkdir(f"{folder}/{name}")
        with open(f"{folder}/{name}/{RESULTS}", "w", encoding="utf-8", newline="") as file:
            csv.writer(file).writerows([row.keys(), row.values()])
    ended = execute("compare", "old", "new")
    true("payload: 64 B in base, 128 B in new" in unwrapped(ended.stdout), f"{ended.returncode}: {ended.stdout}{ended.stderr}")


def test_rounded_seeds_still_pair_the_runs():
    base = simulate("base")
    new = slower(base)
    expected = checks("--metric", "throughput", base, new, code=3)
    for rounding in ROUNDINGS:
        old, young = changed(base, "old", seed=rounding), changed(new, "young", seed=rounding)
        for sides in (old, new), (base, young), (old, young):
            same(checks("--metric", "throughput", *sides, code=3), expected)


def test_other_seeds_are_not_paired():
    base, other = simulate("base"), simulate("other", POOL, "--set", "seed=2")
    for rounding in ROUNDINGS:
        check, = checks("--metric", "throughput", changed(base, "old", seed=rounding), other)
        same(check["method"], "unpaired")
        tool("merge", "--no-plots", "old", other)


def test_lost_seeds_are_refused():
    base = simulate("base")
    new = slower(base)
    for loss in lambda seed: "####", lambda seed: f"{int(seed):.0E}", lambda seed: "":
        old = changed(base, "old", seed=loss)
        assert 'column "seed"' in refusal("compare", old, new, code=1)
        assert 'column "seed"' in refusal("compare", new, old, code=1)
        assert 'column "seed"' in refusal("merge", old, new, code=2)
    write("old", [{name: cell for name, cell in row.items() if name != "seed"} for row in read(base)])
    assert 'column "seed"' in refusal("compare", "old", new, code=1)


def test_merge_finds_a_repeated_simulation_with_rounded_seeds():
    base, again = simulate("base"), simulate("again")
    for rounding in ROUNDINGS:
        assert "is identical in" in refusal("merge", changed(base, "old", seed=rounding), again, code=2)


def test_a_saved_copy_of_a_run_counts_once():
    base = simulate("base")
    copies = read(changed(base, "both", seed=ROUNDINGS[3], total_duration_s=lambda cell: f"{float(cell):.6g}"))
    write("both", copies + read(base))
    same(checks("--metric", "throughput", "both", base)[0]["base_n"], "6")
    assert "6 of 6 runs" in tool("show", "both")


def real(name, speed=1, **columns):
    """Two points, of which only the first has the speed and the columns."""
    noise = 1, 1.02, 0.97, 1.01, 0.99, 1.03
    return store(name, [dict(point_id="q", capacity=1, ops_per_second=1000 * factor, machine_id="m") for factor in noise] +
                 [dict(ops_per_second=1000 * speed * factor, machine_id="m") | columns for factor in noise])


def test_identifiers_that_look_like_numbers_keep_their_points():
    for intact, saved in (("1234567890123456", "1234567890123450"), ("1234567890123456", "1234567890123460"),
                          ("0012345678901234", "12345678901234"), ("1234567890123456", "1234567890123456.0"),
                          ("12345678901234e1", "123456789012340"), ("0e34567890123456", "0")):
        for column in ("point_id",) if "e" in intact else ("point_id", "machine_id"):
            for base, new in (saved, intact), (intact, saved):
                found = checks(real("a", **{column: base}), real("b", 0.5, **{column: new}), code=3)
                same([check["verdict"] for check in found], ["equivalent", "regressed"])


def test_a_rounded_identifier_joins_the_rows_that_were_added_later():
    rows = [dict(ops_per_second=1000, point_id=name, build_id=name) for name in ("1234567890123450", "1234567890123456")]
    same(len(tool("show", "--table", store("a", rows)).splitlines()), 2)


def test_lost_identifiers_are_refused():
    for saved in "1.23457E+15", "1.23457E15", "1,234,567,890,123,450", "123456789012000000000", "inf", "#NUM!":
        assert "converted the identifier" in refusal("compare", real("a", point_id=saved), real("b", 0.5), code=1)


def test_true_and_false_mean_yes_and_no():
    def shown(yes, no):
        rows = [dict(ops_per_second=1000, point_id=lend, lend=lend) for lend in (yes, no)]
        return tool("show", store("a", rows))

    same(shown("TRUE", "FALSE"), shown("yes", "no"))


def test_a_retried_run_is_found_after_dates_were_converted_and_rows_sorted():
    for first, second in ("05/01/2026 09:59", "05/01/2026 10:00"), ("2026-01-05 9:59", "2026-01-05 10:00"), ("46027.4", "46027.4"):
        failed = dict(repetition=1, order_index=1, started_at_utc=first, status="failed", status_reason="crashed")
        retried = dict(repetition=1, order_index=2, started_at_utc=second, ops_per_second=1000)
        shown = tool("show", store("a", [retried, failed]))
        assert "FAIL" not in shown, shown


def test_long_latencies_keep_their_histograms():
    base = simulate("base", "[scenario slow]\nclock = virtual\nconsume_time = exp(20 s)\nitems = 300\nrepetitions = 1\n"
                            "lease = 10 min\ntimeout = 5 h\n")
    words = "show", "--format=csv", "--metric", "item_latency_p95_ns", base
    expected = tool(*words)
    path = Path(folder, base, "histograms.csv")
    cells = [[cell.strip('"') for cell in line.split(",")] for line in path.read_text().splitlines()]
    path.write_text("".join(",".join(f"{int(cell):.5E}" if cell.isdigit() and len(cell) > 11 else cell for cell in row) + "\n"
                            for row in cells))
    assert "E+11" in path.read_text()
    same(tool(*words), expected)


def test_merge_does_not_drop_a_regression_that_it_cannot_read():
    base = simulate("base")
    new = slower(base)
    tool("compare", "--no-plots", base, new, code=3)
    path = Path(folder, new, "comparison.csv")
    path.write_text(path.read_text().replace(read(new)[0]["point_id"], "1.23457E+15"))
    assert "comparison.csv" in refusal("merge", new, code=2)


if __name__ == "__main__":
    main(in_folder)
