"""Plant slowdowns of known size, and count how often each method of comparison finds them. README.md has the method."""
import argparse
import contextlib
import csv
import fnmatch
import json
import math
import multiprocessing
import os
import random
import statistics
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import NamedTuple

sys.dont_write_bytecode = True

import regression_methods as methods

METHODS: dict[str, Callable[[methods.Setup], methods.Outcome]] = {
    "against": methods.against, "separate": methods.separate_suites, "hyperfine": methods.hyperfine,
    "alternating": methods.alternating_runs}
PEERS = ("separate", "hyperfine")  # they get half as many trials
VERDICTS = ("slower", "not slower", "undecided")
COLUMNS = ("step", "method", "seconds", *methods.Outcome._fields)
CALIBRATION_S = (10, 10, 20, 40)


class Plant(NamedTuple):
    variable: str
    guesses: dict[str, float]  # for each target, an amount that costs about 10 %
    sleep_s: float = 0

    def environment(self, amount: float) -> dict[str, str]:
        return {self.variable: str(amount), "PLANTED_SLEEP_S": str(self.sleep_s)}


WORK = Plant("PLANTED_ROUNDS", {"server": 4000, "engine": 400})


class Row(NamedTuple):
    plant: Plant
    loss: float
    threshold: float
    budget_s: int
    others: tuple[str, ...] = ()  # the methods other than --against
    loaded: bool = False


ROWS = {
    "same-5": Row(WORK, 0, 0.05, 30, PEERS),
    "same-2": Row(WORK, 0, 0.02, 60),
    "same-1": Row(WORK, 0, 0.01, 60),
    "same-loaded": Row(WORK, 0, 0.02, 60, loaded=True),
    "work-10": Row(WORK, 0.1, 0.05, 30, (*PEERS, "alternating")),
    "sleeps-10": Row(Plant("PLANTED_SLEEPS", {"server": 0.0025, "engine": 0.01}, 0.001), 0.1, 0.05, 30, (*PEERS, "alternating")),
    "serial-10": Row(Plant("PLANTED_SERIAL", {"engine": 0.15}), 0.1, 0.05, 30, (*PEERS, "alternating")),
    "work-5": Row(WORK, 0.05, 0.02, 60),
    "work-2": Row(WORK, 0.02, 0.01, 60),
    "stalls-10": Row(Plant("PLANTED_SLEEPS", {"server": 0.0025, "engine": 0.01}, 0.05), 0.1, 0.05, 30),
}
STEPS = {f"{target}/{name}": row for name, row in ROWS.items() for target in row.plant.guesses}


def disturb(parent: int) -> None:
    """Compute and sleep in turn, each for 1 to 10 s."""
    while os.getppid() == parent:
        end = time.monotonic() + random.uniform(1, 10)
        while time.monotonic() < end:
            pass
        time.sleep(random.uniform(1, 10))


@contextlib.contextmanager
def set_up(build: Path, step: str, amount: float) -> Iterator[methods.Setup]:
    row = STEPS[step]
    with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as stack:
        for _ in os.sched_getaffinity(0) if row.loaded else ():
            load = multiprocessing.get_context("fork").Process(target=disturb, args=[os.getpid()])
            load.start()
            stack.callback(load.join)
            stack.callback(load.kill)
        setup = methods.Setup(build, Path(folder), step.split("/")[0], row.plant.environment(amount), row.threshold, row.budget_s)
        methods.prepare(setup)
        yield setup


def next_amount(losses: dict[float, float], wanted: float) -> float:
    """Interpolate between the amounts whose `losses` are closest, because the cost is not proportional to the amount."""
    low, low_loss = max([(0.0, 0.0), *((amount, loss) for amount, loss in losses.items() if loss <= wanted)])
    above = [(amount, loss) for amount, loss in losses.items() if loss > wanted]
    if not above:
        return low * wanted / max(low_loss, wanted / 2)
    high, high_loss = min(above)
    return low + (high - low) * (wanted - low_loss) / (high_loss - low_loss)


def calibrate(build: Path, step: str, path: Path) -> float:
    """Return the amount that costs the step's share of the throughput on this machine. `path` keeps it for a resumed run."""
    row, target = STEPS[step], step.split("/")[0]
    if row.plant.sleep_s > 0.001:  # the same total sleep as with short sleeps, so that a method cannot choose its own target
        return calibrate(build, f"{target}/sleeps-10", path) * 0.001 / row.plant.sleep_s
    amounts: dict[str, float] = json.loads(path.read_text()) if path.exists() else {}
    if row.loss == 0 or step in amounts:
        return amounts.get(step, 0)
    amount = row.plant.guesses[target] * row.loss / 0.1
    losses: dict[float, float] = {}
    for seconds in CALIBRATION_S:
        with set_up(build, step, amount) as setup:
            loss = losses[amount] = 1 - methods.estimate(setup._replace(budget_s=seconds))
        print(f"{step}: {row.plant.variable}={amount:.3g} costs {loss:.1%}", file=sys.stderr)
        amount = next_amount(losses, row.loss)
    path.write_text(json.dumps(amounts | {step: amount}, indent=1) + "\n")
    return amount


def read_trials(path: Path, step: str, method: str) -> list[dict[str, str]]:
    with path.open(newline="") as file:
        return [trial for trial in csv.DictReader(file) if (trial["step"], trial["method"]) == (step, method)]


def measure(build: Path, step: str, trials: int, wanted: list[str], path: Path) -> None:
    """Add the missing trials of a step. The methods alternate, so that all meet the same machine."""
    for number in range(1, trials + 1):
        for method in "against", *STEPS[step].others:
            due = (number + 1) // 2 if method in PEERS else number
            if method not in wanted or len(read_trials(path, step, method)) >= due:
                continue
            with set_up(build, step, calibrate(build, step, path.with_name("amounts.json"))) as setup:
                began = time.monotonic()
                outcome = METHODS[method](setup)
                seconds = time.monotonic() - began
            with path.open("a", newline="") as file:
                csv.writer(file, lineterminator="\n").writerow([step, method, f"{seconds:.1f}", *outcome])
            print(f"{step} {number}/{trials} {method}: {outcome.verdict}, {outcome.ratio - 1:+.1%}, {seconds:.0f} s",
                  file=sys.stderr)


def summarise(step: str, method: str, trials: list[dict[str, str]]) -> list[object]:
    """A verdict of --against counts only within the budget, although its last pair may end later."""
    verdicts = ["undecided" if method == "against" and float(trial["seconds"]) > STEPS[step].budget_s
                and trial["verdict"] == VERDICTS[STEPS[step].loss == 0] else trial["verdict"] for trial in trials]
    mean, margin = methods.mean_and_margin([math.log(float(trial["ratio"])) for trial in trials])
    return [step, method, *map(verdicts.count, VERDICTS), sum(float(trial["low"]) > 1 for trial in trials),
            round(statistics.median(float(trial["seconds"]) for trial in trials)),
            f"{100 * math.expm1(mean):+.1f} ± {100 * margin:.1f}"]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path)
    parser.add_argument("steps", nargs="*", default=["*"], help=f"patterns that select from {', '.join(STEPS)}")
    parser.add_argument("--trials", type=int, default=20, help="for each step (default: 20); 0 only prints the table")
    parser.add_argument("--method", action="append", choices=METHODS, help="can be repeated (default: all)")
    parser.add_argument("--output", type=Path, default=Path("results/regression"), help="an existing directory is resumed")
    options = parser.parse_intermixed_args()
    for pattern in options.steps:
        if not fnmatch.filter(STEPS, pattern):
            parser.error(f"no step matches {pattern}; choose from {', '.join(STEPS)}")
    path = options.output / "trials.csv"
    if not path.exists():
        options.output.mkdir(parents=True, exist_ok=True)
        path.write_text(",".join(COLUMNS) + "\n")
    for pattern in options.steps:
        for step in fnmatch.filter(STEPS, pattern):
            measure(options.build.resolve(), step, options.trials, options.method or list(METHODS), path)
    print("| Step | Method | Slower | Not slower | Undecided | Significantly faster | Median time (s) | Mean change (%) |")
    print("| --- | --- |" + 6 * " ---: |")
    for step in STEPS:
        for method in METHODS:
            if trials := read_trials(path, step, method):
                print("|", " | ".join(map(str, summarise(step, method, trials))), "|")


if __name__ == "__main__":
    main()
