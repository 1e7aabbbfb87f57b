"""The published figures: that the manual matches results/reference, and that `make reference` and `make plots` work."""
import csv
import json
import math
import pathlib
import re
import shutil
import statistics
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True

from checking import execute, folder, in_folder
from runner import BUILD, ROOT, Skip, main, same, slow, true

RUNS = "performance_results_distributed.csv"
PAGES = [ROOT / "README.md", *ROOT.glob("docs/*.md")]

# A mock of performance_test. It logs each call, and fails if a file fail-NAME exists, where NAME is the base name of its last
# argument.
HARNESS = """#!/bin/sh
for last; do :; done
echo "${last##*/}" >>calls
[ ! -e "fail-${last##*/}" ] || exit 3
case $1 in
--version) echo "commit $(cat commit)" ;;
run) mkdir -p results/latest && (cd results/latest && touch manifest.json histograms.csv resolved.ini) &&
    cp runs results/latest/%s ;;
esac
""" % RUNS


def copy_tree():
    tree = pathlib.Path(tempfile.mkdtemp(dir=folder))
    for name in "docs", "plots", "results/reference", "perf/reference", "perf/bench":
        shutil.copytree(ROOT / name, tree / name)
    shutil.copy(ROOT / "README.md", tree)
    return tree


def run(tree, script, *arguments):
    return subprocess.run([sys.executable, "-B", tree / "perf/reference" / script, *arguments], capture_output=True, text=True)


def publish(tree, *options):
    if "this build has no engine" in execute("help", "engines").stdout:
        raise Skip("a build that lacks engines does not know their features")
    return run(tree, "publish.py", BUILD, *options)


def refused(result, *words):
    true(result.returncode != 0 and all(word in result.stderr for word in words) and "Traceback" not in result.stderr,
         f"status {result.returncode}, expected {words}: {result.stderr}")


def replace(path, old, new):
    text = path.read_text("utf-8")
    true(old in text, f"{path} does not contain {old}")
    path.write_text(text.replace(old, new, 1), "utf-8")


def read(path):
    with open(path, newline="", encoding="utf-8") as file:
        return dict(enumerate(csv.DictReader(file), 2))


def test_the_tables_match_the_data():
    result = publish(ROOT, "--check")
    same(result.returncode, 0, result.stderr)


def test_an_edited_table_or_changed_data_fails_the_check():
    tree = copy_tree()
    replace(tree / "docs/results.md", "| Redis, lease | ", "| Redis, lease | 1")
    refused(publish(tree, "--check"), "docs/results.md", "make plots")
    tree = copy_tree()
    samples = tree / "results/reference/failover/samples.csv"
    samples.write_text(samples.read_text() + "etcd,99\n")
    refused(publish(tree, "--check"), "docs/results.md", "figures.csv")


def test_each_figure_is_the_median_and_range_of_its_source_lines():
    scales = {"µs": 1e-3, "ms": 1e-6, "s": 1e-9, "%": 100, "GB": 1024e-9}
    figures = read(ROOT / "results/reference/figures.csv").values()
    sources = {source: read(ROOT / "results/reference" / source) for source in {figure["source"] for figure in figures}}
    true(len(figures) > 200, "too few figures")
    for figure in figures:
        column = figure["source_column"]
        scale = 1 if column.endswith(("_us", "_s", "seconds")) else scales.get(figure["unit"], 1)
        values = [float(sources[figure["source"]][int(line)][column]) * scale for line in figure["source_lines"].split()]
        for name, value in ("median", statistics.median(values)), ("minimum", min(values)), ("maximum", max(values)):
            true(math.isclose(float(figure[name]), value, rel_tol=0.0051), f"{name} {value}: {figure}")
        true(all(figure[name] for name in ("settings", "command", "machine", "commit", "date")), figure)
    same(len({(figure["source"], figure["source_column"], figure["source_lines"]) for figure in figures}), len(figures))


def test_each_figure_of_the_readme_links_to_its_row():
    figures, readme = read(ROOT / "results/reference/figures.csv"), (ROOT / "README.md").read_text("utf-8")
    table = readme.partition("<!-- headlines -->")[2].partition("<!-- end")[0]
    cells = [(system, cell.strip()) for line in table.strip().splitlines()[2:]
             for system, cell in zip(("dmonitor", "redis"), line.split("|")[2:4]) if re.search(r"\d", cell)]
    same(len(cells), 6, table)
    for system, cell in cells:
        text, line = re.fullmatch(r"\[(.*)\]\(results/reference/figures\.csv#L(\d+)\)", cell).groups()
        figure = figures[int(line)]
        same(text.replace(",", ""), figure["median"])
        same("engine=redis" in figure["settings"], system == "redis", cell)


def test_the_readme_compares_like_with_like():
    figures, readme = read(ROOT / "results/reference/figures.csv"), (ROOT / "README.md").read_text("utf-8")
    rows = re.findall(r"^\| .*#L(\d+).*#L(\d+)\) \| \**([\d.]+) \(([\d.]+)–([\d.]+)\)", readme, re.MULTILINE)
    same(len(rows), 3)
    for row in rows:
        ours, redis = (figures[int(line)] for line in row[:2])
        ratio, low, high = map(float, row[2:])
        true("link=tls" in ours["settings"] and "link=tls" in redis["settings"] and ours["runs"] == redis["runs"], row)
        true(low <= ratio <= high, row)
        published = [*published_ratios("production process"), *published_ratios("production buffer")]
        true([ratio, low, high] in [numbers for _, *numbers in published], row)


def published_ratios(block):
    """The emphasis, the ratio and its interval, for each ratio of a table."""
    table = (ROOT / "docs/results.md").read_text("utf-8").partition(f"<!-- {block} -->")[2].partition("<!-- end")[0]
    return [(bool(bold), *map(float, numbers)) for bold, *numbers in re.findall(r"(\**)([\d.]+) \(([\d.]+)–([\d.]+)\)", table)]


def test_the_ratios_and_intervals_agree_with_compare():
    for kind, step in ("process", "production"), ("full", "production-full"):
        done = execute("compare", "--by", "engine=redis", "--metric", "ops_per_second", "-o", "-",
                       str(ROOT / "results/reference" / step))
        expected = [row for row in csv.DictReader(done.stdout.splitlines()) if row["scenario"].endswith(kind)]
        same(len(expected), 5, done.stderr)
        for (_, *numbers), row in zip(published_ratios(f"production {kind}"), expected, strict=True):
            for number, column in zip(numbers, ("change_ratio", "ci_low", "ci_high")):
                true(math.isclose(number, float(row[column]), rel_tol=0.04), (numbers, row))


def test_a_ratio_is_bold_where_the_other_system_is_ahead():
    rates = [(bold, high < 1) for block in ("lock", "one machine") for bold, _, _, high in published_ratios(block)]
    times = [(bold, low > 1) for block in ("python", "search") for bold, _, low, _ in published_ratios(block)]
    for cases in rates, times:
        same(set(cases), {(True, True), (False, False)})


def test_no_page_has_a_throughput_outside_the_generated_tables():
    figure = re.compile(r"\d[\d,.]*k? (?:million )?(?:operations|items|pairs) per second|[\d.]+ times as (?:fast|slow)")
    for page in *PAGES, ROOT / "CHANGELOG.md":
        prose = re.sub(r"^<!-- (.+?) -->$.*?^<!-- end of \1 -->|^```.*?^```", "", page.read_text("utf-8"),
                       flags=re.MULTILINE | re.DOTALL)
        same(figure.findall(" ".join(prose.split())), [], page.name)


def test_only_the_charts_that_a_page_shows_are_kept_and_all_fits_in_5_mb():
    shown = {path for page in PAGES for path in re.findall(r"!\[.*?\]\((?:\.\./)?(plots/.*?)\)", page.read_text("utf-8"))}
    same({str(path.relative_to(ROOT)) for pattern in ("plots/*/*", "plots/*.png") for path in ROOT.glob(pattern)}, shown)
    size = sum(path.stat().st_size for name in ("plots", "results/reference") for path in (ROOT / name).rglob("*"))
    true(size < 5_000_000, f"{size} bytes")


def test_tables_and_charts_are_regenerated_from_the_stored_data():
    if not shutil.which("pngquant"):
        raise Skip("pngquant is not installed")
    tree = copy_tree()
    charts = {path.relative_to(tree) for path in tree.glob("plots/**/*.png")}
    for path in *charts, "results/reference/figures.csv":
        (tree / path).unlink()
    (tree / "plots/main/unused.png").touch()
    replace(tree / "README.md", "list) | [", "list) | [9")
    result = publish(tree)
    same(result.returncode, 0, result.stderr)
    same({path.relative_to(tree) for path in tree.glob("plots/**/*.png") if path.stat().st_size > 5000}, charts)
    true(not (tree / "plots/main/unused.png").exists(), "a chart that no page shows was kept")
    for path in "README.md", "results/reference/figures.csv":
        same((tree / path).read_bytes(), (ROOT / path).read_bytes(), path)


def test_a_chart_is_replaced_only_if_its_data_changed():
    if not shutil.which("pngquant"):
        raise Skip("pngquant is not installed")
    tree = copy_tree()
    charts = {str(path.relative_to(tree)): path for path in tree.glob("plots/**/*.png")}
    for path in charts.values():
        path.write_bytes(b"old")
    runs = tree / "results/reference/consumers" / RUNS
    runs.write_text("".join(runs.read_text().splitlines(keepends=True)[:-8]))
    result = publish(tree)
    same(result.returncode, 0, result.stderr)
    same(sorted(name for name, path in charts.items() if path.read_bytes() != b"old"),
         ["plots/consumers/breakdown.png", "plots/consumers/throughput.png"])


@slow
def test_bad_data_is_explained_and_changes_nothing():
    def failed_run(tree):
        replace(tree / "results/reference/no-spin" / RUNS, ",ok,,ok,", ",failed,a worker crashed,ok,")

    def missing_run(tree):
        samples = tree / "results/reference/search/samples.csv"
        samples.write_text("".join(samples.read_text().splitlines(keepends=True)[:-1]))

    for damage, words in (
            (failed_run, (f"no-spin/{RUNS}:2", "a worker crashed", "STEPS=no-spin")),
            (missing_run, ("6 runs", "5 runs", "STEPS=search")),
            (lambda tree: shutil.rmtree(tree / "results/reference/python"), ("STEPS=python",)),
            (lambda tree: replace(tree / "docs/results.md", "<!-- sync full -->", ""), ("<!-- sync full -->",)),
            (lambda tree: replace(tree / "docs/charts.md", "main/loans.png", "main/loans-2.png"), ("main/loans-2.png",)),
            (lambda tree: replace(tree / "perf/reference/tables.py", 'point("link-queue")', 'point("queue", producers=8)'),
             ("has no row", "STEPS=main"))):
        tree = copy_tree()
        damage(tree)
        before = {path: path.read_bytes() for path in tree.rglob("*") if path.is_file()}
        refused(publish(tree), *words)
        true(before == {path: path.read_bytes() for path in tree.rglob("*") if path.is_file()}, f"files changed: {words}")


def test_a_system_that_is_not_installed_is_named():
    if not shutil.which("pngquant"):
        raise Skip("pngquant is not installed")
    tree = copy_tree()
    runs = tree / "results/reference/main" / RUNS
    rows = [{**row, "status": "not supported", "ops_per_second": ""} if row["engine"] == "valkey" else row
            for row in read(runs).values()]
    with open(runs, "w", newline="", encoding="utf-8") as file:
        writer = csv.DictWriter(file, rows[0])
        writer.writeheader()
        writer.writerows(rows)
    result = publish(tree)
    same(result.returncode, 0, result.stderr)
    true("| Valkey list | not installed | – | not installed |" in (tree / "docs/results.md").read_text("utf-8"), "no such row")


def test_a_figure_cannot_be_published_twice():
    tree = copy_tree()
    replace(tree / "perf/reference/tables.py", 'point("batches", ack="yes")', 'point("batches", ack="no")')
    refused(publish(tree, "--check"), "repeats a figure", "Acknowledged")


def copy_tree_with_fake_harness():
    tree = copy_tree()
    (tree / "fake").mkdir()
    (tree / "fake/performance_test").write_text(HARNESS)
    (tree / "fake/performance_test").chmod(0o755)
    return tree


def test_a_missed_prediction_is_published_but_a_failed_validation_is_not():
    tree = copy_tree_with_fake_harness()
    (tree / "commit").write_text("1111111")
    (tree / "results/latest").mkdir()
    for name in RUNS, "validation.csv", "costs.ini":
        (tree / "results/latest" / name).write_text("quality_codes\n")
    (tree / "perf/bench/validate.py").write_text("raise SystemExit(1)")
    refused(run(tree, "measure.py", "fake", "validation"), "step validation failed")
    (tree / "perf/bench/validate.py").write_text("raise SystemExit(3)")
    same(run(tree, "measure.py", "fake", "validation").returncode, 0)
    same((tree / "results/reference/validation/validation.csv").read_text(), "quality_codes\n")


def test_an_interrupted_regression_step_keeps_its_trials_for_the_same_commit():
    tree = copy_tree_with_fake_harness()
    (tree / "perf/bench/regression.py").write_text(
        "import sys\ntrials = open(sys.argv[-1] + '/trials.csv', 'a')\ntrials.write(open('commit').read()[0])\n"
        "sys.exit(trials.tell() < 2)")
    for commit in "1111111", "2222222":
        (tree / "commit").write_text(commit)
        refused(run(tree, "measure.py", "fake", "regression"), "step regression failed")
    same(run(tree, "measure.py", "fake", "regression").returncode, 0)
    same({path.name: path.read_text()[:2] for path in (tree / "results/reference/regression").iterdir()},
         {"trials.csv": "22", "provenance.json": "{\n"})


def test_a_failed_measurement_keeps_the_old_results_and_is_continued():
    tree = copy_tree_with_fake_harness()
    original = tree / "results/reference/original"

    def measure(commit, fail=None, reasons="generator"):
        (tree / "runs").write_text(f"quality_codes\n{reasons}\n")
        (tree / "commit").write_text(commit)
        (tree / "calls").write_text("")
        if fail:
            (tree / f"fail-{fail}").touch()
        result = run(tree, "measure.py", "fake", "polling", "original")
        (tree / f"fail-{fail}").unlink(missing_ok=True)
        return result, [call for call in (tree / "calls").read_text().split() if call.endswith(".ini")]

    result, suites = measure("1111111", fail="check")
    refused(result, "nothing was measured")
    same(suites, [])
    refused(measure("1111111", reasons="steal load")[0], "other programs", "step original", "unchanged")
    for commit in "1111111", "2222222":  # a new commit must measure every suite again
        result, suites = measure(commit, fail="polling.ini")
        refused(result, "step polling failed", "unchanged")
        same(suites, ["original.ini", "polling.ini"])
    same((original / RUNS).read_bytes(), (ROOT / "results/reference/original" / RUNS).read_bytes())
    result, suites = measure("2222222")
    same((result.returncode, suites), (0, ["polling.ini"]), result.stderr)
    same((original / RUNS).read_text(), (tree / "runs").read_text())
    same(json.loads((original / "provenance.json").read_text())["commit"], "2222222")
    true((tree / "results/reference/main" / RUNS).exists() and not (tree / "results/next").exists(), "other steps must stay")
    refused(run(tree, "measure.py", "fake", "pyton"), '"pyton"', "python")


if __name__ == "__main__":
    main(in_folder)
