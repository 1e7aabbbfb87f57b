"""The ways in which regression.py compares two versions. Each function makes one comparison in a directory from prepare()."""
import csv
import ctypes.util
import json
import math
import os
import shlex
import shutil
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import NamedTuple

SCENARIOS = {"server": "[scenario planted]\nproducers = 2\nconsumers = 2\nexit = async\n",
             "engine": "[engine fifo]\nfile = {side}.py\nfeatures = serverless, bounded\n\n"
                       "[scenario planted]\nengine = fifo\npayload = 1 KiB\ncapacity = 16\n"}
TIMED = ("--set", "duration=1s", "--set", "warmup_time=200ms")
ITEMS = {"server": 5000, "engine": 10000}  # for a run of about a second
SIDES = ("old", "new")
RUNS = 10
SERIES_PAIRS = 10


class Setup(NamedTuple):
    build: Path
    folder: Path
    target: str
    plant: dict[str, str]  # environment variables
    threshold: float
    budget_s: int


class Outcome(NamedTuple):
    verdict: str  # slower, not slower or undecided
    ratio: float  # of the throughputs, new / old
    low: float
    high: float


def prepare(setup: Setup) -> None:
    for side in SIDES:
        shutil.copy(Path(__file__).with_name("planted_engine.py"), setup.folder / f"{side}.py")
        (setup.folder / f"{side}.ini").write_text(SCENARIOS[setup.target].format(side=side))


def execute(setup: Setup, *words: str) -> int:
    done = subprocess.run(words, cwd=setup.folder, env=os.environ | setup.plant, stdin=subprocess.DEVNULL, capture_output=True,
                          text=True)
    if done.returncode not in (0, 3, 4):
        sys.exit(f"{shlex.join(words)} failed:\n{done.stdout}{done.stderr}")
    return done.returncode


def run_command(setup: Setup, side: str, output: str) -> list[str]:
    server = ["--server-program", str(setup.build / "planted_server")] if (setup.target, side) == ("server", "new") else []
    return [str(setup.build / "performance_test"), "run", "--no-plots", "-o", output, *server, f"{side}.ini"]


def first_row(path: Path) -> dict[str, str]:
    with path.open(newline="") as file:
        return next(csv.DictReader(file))


def stored_interval(setup: Setup) -> list[float]:
    row = first_row(setup.folder / "new/latest/comparison.csv")
    return [float(row[column] or math.inf) for column in ("change_ratio", "ci_low", "ci_high")]


def student_margin(standard_error: float, degrees_of_freedom: int) -> float:
    inverse = ctypes.CDLL(ctypes.util.find_library("gsl")).gsl_cdf_tdist_Qinv
    inverse.restype = ctypes.c_double
    return standard_error * float(inverse(ctypes.c_double(0.025), ctypes.c_double(degrees_of_freedom)))


def mean_and_margin(values: list[float]) -> tuple[float, float]:
    """Return the mean, and the half-width of its 95 % confidence interval."""
    if len(values) < 2:
        return values[0], math.inf
    return statistics.fmean(values), student_margin(statistics.stdev(values) / math.sqrt(len(values)), len(values) - 1)


def judge(setup: Setup, log_ratio: float, margin: float) -> Outcome:
    ratio, low, high = (math.exp(log_ratio + step) for step in (0, -margin, margin))
    if low <= 1 - setup.threshold <= high:
        return Outcome("undecided", ratio, low, high)
    return Outcome("slower" if ratio < 1 - setup.threshold else "not slower", ratio, low, high)


def against(setup: Setup, *options: str) -> Outcome:
    old = str(setup.build) if setup.target == "server" else "old.ini"
    status = execute(setup, *run_command(setup, "new", "new"), *TIMED, "--against", old,
                     "--threshold", f"{setup.threshold:.0%}", "--budget", f"{setup.budget_s}s", *options)
    return Outcome({0: "not slower", 3: "slower", 4: "undecided"}[status], *stored_interval(setup))


def estimate(setup: Setup) -> float:
    """Return the ratio of the throughputs. The tiny alpha prevents an early stop, which would bias it."""
    return against(setup, "--alpha", f"{1e-150:.150f}").ratio


def separate_suites(setup: Setup) -> Outcome:
    """Check only the throughput, which gives this method its best chance."""
    for side in SIDES:
        execute(setup, *run_command(setup, side, side), *TIMED, "--repetitions", str(RUNS))
    status = execute(setup, str(setup.build / "performance_test"), "compare", "--no-plots", "--metric", "throughput",
                     "--threshold", f"{setup.threshold:.0%}", "old/latest", "new/latest")
    ratio, low, high = stored_interval(setup)
    verdict = "not slower" if low > 1 - setup.threshold else "undecided"
    return Outcome("slower" if status == 3 else verdict, ratio, low, high)


def hyperfine(setup: Setup) -> Outcome:
    """Time a fixed number of items. hyperfine gives no verdict, so apply Student's interval to its times."""
    commands = [shlex.join([*run_command(setup, side, "out"), "--side", "alone", "--set", f"items={ITEMS[setup.target]}"])
                for side in SIDES]
    execute(setup, "hyperfine", "--warmup", "1", "--runs", str(RUNS), "--prepare", "rm -rf out; mkdir out",
            "--export-json", "times.json", *commands)
    old, new = (list(map(math.log, side["times"])) for side in json.loads((setup.folder / "times.json").read_text())["results"])
    error = math.sqrt((statistics.variance(old) + statistics.variance(new)) / RUNS)
    return judge(setup, statistics.fmean(old) - statistics.fmean(new), student_margin(error, 2 * RUNS - 2))


def log_throughput(setup: Setup, side: str) -> float:
    with tempfile.TemporaryDirectory(dir=setup.folder) as output:
        execute(setup, *run_command(setup, side, output), "--side", "alone", "--set", "duration=250ms", "--set", "warmup_time=20ms")
        return math.log(float(first_row(Path(output, "performance_results_distributed.csv"))["ops_per_second"]))


def alternating_runs(setup: Setup) -> Outcome:
    """Make ordinary runs in ABBA order. All trials together form one long series."""
    pairs = [{side: log_throughput(setup, side) for side in SIDES[::(-1) ** number]} for number in range(SERIES_PAIRS)]
    return judge(setup, *mean_and_margin([pair["new"] - pair["old"] for pair in pairs]))
