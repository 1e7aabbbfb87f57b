"""Tests of swept keys and fairness through the command line, and of results that earlier versions stored.

corpus/csv/schema8 was written by the last version before schema 9. It sweeps consume_time, which had no column then, and
has a fairness index of 1 in runs of items. Schemas 7 and 6 lacked its last two and six columns."""
import csv
import glob
import os
import pathlib
import shutil

from checking import execute, folder, in_folder, unwrapped
from runner import ROOT, main, same, true

OLD = ROOT / "perf/test/corpus/csv/schema8"
RESULTS = "performance_results_distributed.csv"
COLUMNS = {6: 172, 7: 176, 8: 178}


def read(path):
    with open(path, newline="") as file:
        return list(csv.reader(file))


def stored(name, schema, runs=slice(None)):
    """Copy the old results as they would be in the given schema."""
    path = pathlib.Path(shutil.copytree(OLD, os.path.join(folder, name)))
    header, *rows = read(path / RESULTS)
    for row in rows:
        row[header.index("schema_version")] = str(schema)
    with open(path / RESULTS, "w", newline="") as file:
        csv.writer(file, lineterminator="\n").writerows(row[:COLUMNS[schema]] for row in [header] + rows[runs])
    return path


def succeed(*arguments):
    done = execute(*map(str, arguments))
    same(done.returncode, 0, f"{arguments}: {done.stdout}{done.stderr}")
    return done.stdout + done.stderr


def has(text, part):
    true(part in unwrapped(text), f"{part!r} is missing from {text}")


def test_a_new_run_keeps_the_columns_and_waives_fairness():
    output = succeed("run", "-o", "new", "--no-plots", "--set", "consumers=1", OLD / "resolved.ini")
    has(output, "warning: expect: jain_index is not reported at 2 points of scenario a")
    has(output, "PASS 12 of 12 runs")
    has(output, "jain_index >= 0.9 was not checked at 2 points")
    header, *rows = read(os.path.join(folder, "new/latest", RESULTS))
    same(header[:178], read(OLD / RESULTS)[0], "the released columns")
    same({row[header.index("jain_index")] for row in rows}, {""})
    same({row[header.index("consume_time")] for row in rows}, {"0", "20 us"})


def test_old_results_open_everywhere():
    succeed("run", "-o", "new", "--no-plots", "--set", "expect=none", OLD / "resolved.ini")
    compared = execute("compare", "--cross-machine", "--format", "csv", str(OLD), "new/latest")
    has(compared.stdout, "only the base runs gave each consumer an equal share")
    # Without that difference, every point must be comparable.
    results = pathlib.Path(folder, "new/latest", RESULTS)
    results.write_text(results.read_text().replace('"free"', '"equal"'))
    for schema in COLUMNS:
        old = stored(f"all{schema}", schema)
        has(succeed("show", "--by", "consume_time", old), "consume_time=20 us")
        shown = csv.DictReader(succeed("show", "--metric", "jain_index", "--format", "csv", old).splitlines())
        same([row["n"] for row in shown], ["0", "0"], "runs whose stored index counts")
        compared = execute("compare", "--cross-machine", "--format", "csv", str(old), "new/latest")
        verdicts = [row["verdict"] for row in csv.DictReader(compared.stdout.splitlines())]
        true(verdicts and not {"not comparable", "missing"} & set(verdicts), compared.stdout + compared.stderr)
        halves = [stored(f"first{schema}", schema, slice(6)), stored(f"second{schema}", schema, slice(6, None))]
        has(succeed("merge", "--no-plots", "-o", f"merged{schema}", *halves), "PASS 12 of 12 runs")
    # Drawing is slow, so test the charts only with the oldest schema, which lacks the most columns.
    old = pathlib.Path(folder, f"all{min(COLUMNS)}")
    succeed("report", "-o", old / "report.html", old)
    for part in ("jain_index &gt;= 0.9 was not checked at 2 points", "Operations per second by consume_time"):
        has((old / "report.html").read_text(), part)
    has(succeed("plot", "--chart", "throughput,fairness", "--format", "svg", old), "fairness: left out: the scenario fixes")


def test_files_written_in_schemas_6_and_7_open():
    for schema, name, point in ((6, "schema6", "redis"), (7, "scaling", "16x16")):
        path = OLD.parent / "measured" / name
        header, *rows = read(path / RESULTS)
        same((len(header), {row[header.index("schema_version")] for row in rows}), (COLUMNS[schema], {str(schema)}))
        shown = succeed("show", path)
        has(shown, f"{len(rows)} of {len(rows)} runs")
        true("FAIL" not in shown, shown)
        has(shown, point)
        has(succeed("plot", "--chart", "throughput", "--format", "svg", "-o", f"charts{schema}", path), "throughput.svg")


def test_an_unrecorded_key_is_explained():
    old = stored("bare", 8)
    (old / "resolved.ini").unlink()
    for arguments in (("show", "--by"), ("plot", "--x")):
        done = execute(*arguments, "consume_time", str(old))
        same(done.returncode, 1)
        has(done.stderr, "no column for consume_time, and no resolved.ini")
    names = [row[0] for row in csv.reader(succeed("show", "--by", "capacity", "--format", "csv", old).splitlines())]
    same(len(set(names)), 3, "a heading and two different labels")


def test_resuming_old_results_changes_nothing():
    old = stored("resumed", 8, slice(5))
    before = {path.name: path.read_bytes() for path in old.iterdir()}
    done = execute("run", "--resume", str(old))
    true(done.returncode != 0, done.stdout)
    has(done.stderr, "cannot resume")
    same({path.name: path.read_bytes() for path in old.iterdir()}, before)


def test_each_swept_key_gets_a_page():
    pathlib.Path(folder, "two.ini").write_text(
        "[suite]\nrepetitions = 1\n[defaults]\nengine = local\nitems = 10\n[scenario a]\ncapacity = 1, 2, 4\n"
        "[scenario b]\nconsume_time = uniform(10 us, 20 us), uniform(10 us, 30 us), uniform(10 us, 40 us)\n")
    succeed("run", "-o", "two", "--no-plots", "two.ini")
    plot = ("plot", "--format", "svg", "--chart", "throughput", "two/latest")
    for options, pages in (((), ["throughput-consume_time.svg", "throughput.svg"]), (("--x", "payload"), ["throughput.svg"])):
        succeed(*plot, *options)
        same(sorted(map(os.path.basename, glob.glob(f"{folder}/two/latest/charts/*.svg"))), pages)
    has(pathlib.Path(folder, "two/latest/charts/throughput.svg").read_text(), "by payload")
    succeed("plot", "--format", "svg", "--chart", "items", "--x", "consume_time", "two/latest")
    has(pathlib.Path(folder, "two/latest/charts/items.svg").read_text(), "uniform(10 us, 30 us)")
    for options in (("--x", "paylod"), ("--x", "timeout"), ("--x", "payload", "--chart", "faults")):
        same(execute(*plot, *options).returncode, 2, str(options))


if __name__ == "__main__":
    main(in_folder)
