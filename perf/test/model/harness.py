"""Runs scenarios as one suite, and reports those that contradict the model."""
import collections
import csv
import json
import os
import pathlib
import re
import shutil
import statistics

from checking import execute, folder, unwrapped
from external_runs import TOY
from runner import Failure

SEED = int(os.environ.get("MODEL_SEED", 1))
MAX_REPORTED = int(os.environ.get("MODEL_REPORTED", 5))
UNITS = {"ns": 1e-9, "us": 1e-6, "ms": 1e-3, "s": 1, "min": 60, "h": 3600, "d": 86400}
TIME = rf"[\d.]+ (?:{'|'.join(UNITS)})\b"


def suite_text(scenarios):
    engine = f"[engine toy]\nfile = {TOY}\nfeatures = ack\n" * any(s.engine == "toy" for s in scenarios)
    metrics = "".join(f"answer_metrics = {s.answer_metrics}\n" for s in scenarios if "answer_metrics" in s.keys)
    return (f"[suite]\nseed = {SEED}\nrepetitions = 1\n{metrics}{engine}"
            "[defaults]\nclock = virtual\nlease = 1 h\ntimeout = 24 h\n" + "".join(map(str, scenarios)))


def by_scenario(rows):
    groups = collections.defaultdict(list)
    for row in rows:
        groups[row["scenario"]].append(row)
    return groups


def median(rows, column):
    """The median of a column, or None if any run lacks it."""
    cells = [row.get(column) for row in rows]
    return statistics.median(map(float, cells)) if all(cells) else None


def seconds(text):
    """The first time in a text of the harness."""
    number, unit = re.search(TIME, text)[0].split()
    return float(number) * UNITS[unit]


def is_lower_bound(rows, column):
    return any(column in row["lower_bounds"].split() for row in rows)


class Results:
    """What `performance_test run` prints and stores. `rows`, `searches` and `claims` are grouped by scenario."""

    def __init__(self, scenarios):
        def read(name):
            path = pathlib.Path(folder, "results/latest", name)
            return path.read_text("utf-8") if path.exists() else ""

        pathlib.Path(folder, "a.ini").write_text(suite_text(scenarios))
        for s in scenarios:
            if s.trace:
                pathlib.Path(folder, f"{s.name}.csv").write_text(s.trace_text())
        done = execute("run", "--no-plots", "--progress=never", "a.ini")
        self.text = unwrapped(done.stderr + done.stdout)
        if done.returncode not in (0, 1, 3, 4):
            raise Failure(f"exit status {done.returncode}: {self.text[-2000:]}\n{suite_text(scenarios)}")
        self.rows = by_scenario(csv.DictReader(read("performance_results_distributed.csv").splitlines()))
        self.searches = by_scenario(csv.DictReader(read("search.csv").splitlines()))
        self.answer = json.loads(read("answer.json") or '{"claims": []}')
        self.claims = by_scenario(self.answer["claims"])
        shutil.rmtree(f"{folder}/results")


def report(faults):
    """Fail if there is any (scenario, complaint), and print each scenario as a file that reproduces its complaints."""
    complaints = collections.defaultdict(list)
    for s, complaint in faults:
        complaints[s].append(f"; {complaint}\n")
    files = ["".join(lines) + suite_text([s]) + f"; printf '%s\\n' {' '.join(s.trace_text().split())} > {s.name}.csv\n"
             * bool(s.trace) for s, lines in complaints.items()]
    if files:
        raise Failure(f"{len(files)} scenarios contradict the model with MODEL_SEED={SEED}. The shortest are:\n\n"
                      + "\n".join(sorted(files, key=len)[:MAX_REPORTED]))
