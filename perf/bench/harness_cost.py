"""Compare the harness's own costs in two builds, which take turns with whole commands. README.md has the method."""
import argparse
import csv
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

TIMED = "duration = 500 ms\nwarmup_time = 100 ms\ndrain = 2 s\nrepetitions = 1\n"
SHORT_RUNS = 20
TEN = "1, 2, 3, 4, 5, 6, 7, 8, 9, 10"
MATRIX = f"producers = {TEN}\nconsumers = {TEN}\ncapacity = {TEN}\nitems = 40\nwarmup = 2\nclock = virtual\nrepetitions = 3\n"

Figures = dict[str, float]


def execute(build: Path, folder: Path, *words: str) -> float:
    """Return the command's duration in seconds."""
    began = time.monotonic()
    done = subprocess.run([str(build / "performance_test"), *words], cwd=folder, capture_output=True, text=True)
    if done.returncode != 0:
        sys.exit(f"{build}/performance_test {' '.join(words)} failed:\n{done.stdout}{done.stderr}")
    return time.monotonic() - began


def run(build: Path, folder: Path, keys: str, output: str = "out") -> tuple[float, Callable[[str], float]]:
    """Return the duration of the suite, and a function that gives a column's median. The builds may have different defaults."""
    (folder / "cost.ini").write_text(f"[scenario cost]\nexit = async\n{keys}")
    seconds = execute(build, folder, "run", "--no-plots", "-o", output, "cost.ini")
    with (folder / output / "latest/performance_results_distributed.csv").open(newline="") as file:
        rows = list(csv.DictReader(file))
    return seconds, lambda column: statistics.median(float(row[column]) for row in rows)


def operations(build: Path, folder: Path) -> Figures:
    figures = {}
    for payload in "64 B", "16 KiB":
        _, median = run(build, folder, f"engine = null\npayload = {payload}\n{TIMED}")
        figures[f"null, {payload}: CPU time per operation (ns)"] = median("workers_cpu_ns") / median("operations")
    return figures


def runs(build: Path, folder: Path) -> Figures:
    keys = "producers = 2\nconsumers = 2\nitems = 1\nwarmup = 1\nrepetitions = "
    one_s, _ = run(build, folder, f"{keys}1")
    many_s, median = run(build, folder, f"{keys}{SHORT_RUNS + 1}")
    return {"Fixed cost of a run (ms)": 1000 * (many_s - one_s) / SHORT_RUNS, "Start skew (us)": median("start_skew_ns") / 1000}


def queue(build: Path, folder: Path) -> Figures:
    _, median = run(build, folder, f"storage = server\nproducers = 8\nconsumers = 8\npayload = 16 KiB\n{TIMED}")
    return {"Queue, 16 KiB, 8 x 8: operations/s": median("ops_per_second"),
            "Queue, 16 KiB, 8 x 8: longest wait (ms)": median("longest_wait_ns") / 1e6}


def reading(build: Path, folder: Path) -> Figures:
    """The first call, which is for the old build, makes the results that both builds read."""
    if not (folder / "matrix").exists():
        run(build, folder, MATRIX, "matrix")
    return {f"{verb} of 1,000 points (s)": execute(build, folder, verb, "matrix/latest") for verb in ("show", "plot", "report")}


STEPS = {step.__name__: step for step in (operations, runs, queue, reading)}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("old", type=Path, help="the build directory of another checkout")
    parser.add_argument("new", type=Path)
    parser.add_argument("--step", action="append", choices=STEPS, help="can be repeated (default: all)")
    parser.add_argument("--pairs", type=int, default=9, help="(default: 9)")
    options = parser.parse_args()
    builds = options.old.resolve(), options.new.resolve()
    for build in builds:
        if not (build / "performance_test").exists():
            parser.error(f"{build} has no performance_test; name a build directory")

    values: dict[str, tuple[list[float], list[float]]] = {}
    with tempfile.TemporaryDirectory() as folder:
        for step in options.step or STEPS:
            for pair in range(options.pairs):
                print(f"{step}: pair {pair + 1} of {options.pairs}", file=sys.stderr)
                for side in pair % 2, 1 - pair % 2:
                    for name, value in STEPS[step](builds[side], Path(folder)).items():
                        values.setdefault(name, ([], []))[side].append(value)

    print("| Median | Old | New | New / old (min-max) |\n| --- | ---: | ---: | ---: |")
    for name, (old, new) in values.items():
        ratios = [after / before for before, after in zip(old, new)]
        print(f"| {name} | {statistics.median(old):.5g} | {statistics.median(new):.5g} | "
              f"{statistics.median(ratios):.2f} ({min(ratios):.2f}-{max(ratios):.2f}) |")


if __name__ == "__main__":
    main()
