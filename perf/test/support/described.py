"""For tests of scenario files that only describe a system."""
import csv
import json
import statistics
from pathlib import Path

from checking import execute, folder, unwrapped
from runner import same


def write(keys, head=""):
    """Write a.ini with one scenario. Semicolons separate the lines."""
    Path(folder, "a.ini").write_text(f"{head}\n[scenario a]\n{keys}\n".replace("; ", "\n"))


class Suite:
    """The outcome of `run`."""

    def __init__(self, done, place):
        self.status, self.text = done.returncode, unwrapped(done.stdout + done.stderr)
        self.place = Path(folder, place, "latest")
        with open(self.place / "performance_results_distributed.csv", newline="", encoding="utf-8") as file:
            self.rows = list(csv.DictReader(file))
        self.answer = json.loads((self.place / "answer.json").read_text())

    def values(self, column):
        return {row[column] for row in self.rows}

    def median(self, column, **where):
        return statistics.median(float(row[column]) for row in self.rows if all(row[k] == str(v) for k, v in where.items()))


def run(keys, *options, head="", status=0, place="out"):
    write(keys, head)
    done = execute("run", "--no-plots", "-o", place, *options, "a.ini")
    same(done.returncode, status, done.stdout + done.stderr)
    return Suite(done, place)


def simulate(keys, *options, **how):
    return run("clock = virtual; " + keys, *options, **how)


def plan(keys, *options, head=""):
    """The first planned run of each point."""
    write(keys, head)
    done = execute("plan", "--format", "csv", *options, "a.ini")
    same(done.returncode, 0, done.stderr)
    return [row for row in csv.DictReader(done.stdout.splitlines()) if row["repetition"] == "1"]


def near(value, expected, tolerance):
    assert abs(value / expected - 1) <= tolerance, f"{value:.5g} is not within {tolerance:.0%} of {expected:.5g}"
