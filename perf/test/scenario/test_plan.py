"""What scenario files come to, against a second understanding of the language, written from `help keys` alone: the points
of random files and the order of their runs, and which expectations the rows of a run meet."""
import collections
import csv
import io
import itertools
import operator
import os
import random
import re
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True

from checking import unwrapped
from joining import Program, no_program_left
from runner import main

FILES = 150
NCPUS = len(os.sched_getaffinity(0))
# Keys that take counts, with their least value, and one of sizes. The others keep their defaults.
COUNTS = {"producers": 1, "consumers": 1, "items": 1, "capacity": 1, "warmup": 0}
TIES = {"consumers": "producers", "warmup": "items"}
DEFAULTS = {"producers": [1], "consumers": [1], "items": [100], "capacity": [10], "warmup": [0], "payload": [64]}
ITEM_RUNS = "--set", "duration=0"
RESULTS = "performance_results_distributed.csv"


def unit(key):
    return " B" if key == "payload" else ""


def draw_range(chance, key):
    """A range and the numbers that it means."""
    first = chance.randint(max(1, COUNTS.get(key, 8)), 40)
    last = first + chance.randint(0, 50)
    if chance.random() < 0.5:
        factor = chance.randint(2, 4)
        numbers = [first]
        while numbers[-1] * factor <= last:
            numbers.append(numbers[-1] * factor)
        return f"{first}{unit(key)} .. {last}{unit(key)} * {factor}", numbers
    step = chance.randint(10, 30)
    return f"{first}{unit(key)}..{last}{unit(key)}+{step}{unit(key)}", list(range(first, last + 1, step))


def draw_values(chance, key):
    """What may be given for a key, and the numbers that it means."""
    kind = chance.random()
    if kind < 0.4:
        return draw_range(chance, key)
    if kind < 0.5 and key != "payload":
        times = chance.randint(2, 5)
        return f"ncpus, {times}*ncpus", [NCPUS, times * NCPUS]
    numbers = chance.sample(range(COUNTS.get(key, 8), 90), chance.randint(1, 3))
    text = ", ".join(f"{number}{unit(key)}" for number in numbers)
    if kind < 0.7:
        more, further = draw_range(chance, key)
        if not set(further) & set(numbers):
            return f"{text}, {more}", numbers + further
    return text, numbers


class Scenario:
    """What one says: axes by key, a list or the key that it goes with; and the groups that it skips."""

    def __init__(self, base=None):
        self.axes = dict(base.axes) if base else {key: list(values) for key, values in DEFAULTS.items()}
        self.skips = list(base.skips) if base else []

    def values(self, key):
        axis = self.axes[key]
        return self.axes[axis] if isinstance(axis, str) else axis

    def draw(self, chance):
        """Let it say something for some keys. Returns the lines."""
        lines = []
        for key in chance.sample(list(DEFAULTS), chance.randint(0, 3)):
            if key in TIES and chance.random() < 0.5:
                self.axes[key] = TIES[key]
                lines.append(f"{key} = @{TIES[key]}")
            else:
                text, self.axes[key] = draw_values(chance, key)
                lines.append(f"{key} = {text}")
        chance.shuffle(lines)
        return lines

    def draw_skip(self, chance):
        if chance.random() < 0.4:
            return []
        self.skips = [{key: chance.choice(self.values(key)) for key in chance.sample(list(DEFAULTS), chance.randint(1, 2))}
                      for _ in range(chance.randint(1, 2))]
        groups = [" ".join(f"{key}={value}{unit(key)}" for key, value in group.items()) for group in self.skips]
        return [f"skip = {chance.choice([', ', '; ']).join(groups)}"]

    def points(self, order):
        """Every combination, the last key of the order turning fastest."""
        own = [key for key in order if key in self.axes and not isinstance(self.axes[key], str)]
        for numbers in itertools.product(*(self.axes[key] for key in own)):
            point = dict(zip(own, numbers))
            point |= {key: point[axis] for key, axis in self.axes.items() if isinstance(axis, str)}
            if not any(all(point[key] == value for key, value in group.items()) for group in self.skips):
                yield point


def draw_file(chance):
    """A scenario file, what lies beside it, and what it means: order, repetitions, scenarios by name."""
    order = chance.choice(["interleaved", "sequential", "random"])
    repetitions = chance.randint(1, 3)
    text = f"[suite]\norder = {order}\nrepetitions = {repetitions}\nseed = {chance.randint(0, 99)}\n"
    defaults = Scenario()
    lines = defaults.draw(chance)
    included = lines[:1] if chance.random() < 0.5 else []
    if lines or included:
        text += "[defaults]\n" + "\n".join(lines[len(included):]) + ("\ninclude = more.ini\n" if included else "\n")
    scenarios = {}
    for name in ["one", "two", "three"][:chance.randint(1, 3)]:
        base = chance.choice([None, *scenarios])
        scenario = Scenario(scenarios[base] if base else defaults)
        said = scenario.draw(chance) + scenario.draw_skip(chance)
        text += f"\n[scenario {name}] ; {base}\n" + (f"extends = {base}\n" if base else "") + "".join(f"{line}\n" for line in said)
        scenarios[name] = scenario
    return text, "\n".join(included), order, repetitions, scenarios


def plan(folder, text, included, code):
    for name, content in (("a.ini", text), ("more.ini", included)):
        with open(os.path.join(folder, name), "w") as out:
            out.write(content + "\n")
    program = Program("performance_test", "plan", "--format", "csv", *ITEM_RUNS, os.path.join(folder, "a.ini"),
                      stderr=subprocess.DEVNULL)
    program.ends(code)
    return list(csv.DictReader(io.StringIO(program.said)))


def check_plan(rows, order, repetitions, scenarios, text):
    header = list(rows[0]) if rows else list(DEFAULTS)
    points = [(name, point) for name, scenario in scenarios.items() for point in scenario.points(header)]
    planned = [(row["scenario"], {key: int(re.sub(" B$", "", row[key])) for key in DEFAULTS}) for row in rows]
    rounds = [[run for run, row in zip(planned, rows) if row["repetition"] == str(number + 1)] for number in range(repetitions)]
    if order == "sequential":
        assert planned == [point for point in points for _ in range(repetitions)], text
    for runs in rounds:
        if order == "random":
            runs, wanted = (sorted(some, key=lambda run: (run[0], sorted(run[1].items()))) for some in (runs, points))
            assert runs == wanted, text
        else:
            assert runs == points, text
    if order != "sequential":
        assert planned == [run for runs in rounds for run in runs], text
    assert [row["order_index"] for row in rows] == [str(number + 1) for number in range(len(rows))], text
    assert len({row["point_id"] for row in rows}) == len(points), text


def check_lines(folder, rows, code):
    """For people each point has one line."""
    program = Program("performance_test", "plan", *ITEM_RUNS, os.path.join(folder, "a.ini"), stderr=subprocess.DEVNULL)
    program.ends(code)
    told = re.findall(r"^ *(\d+) runs? +of .* ([0-9a-f]{16})  ", program.said, re.MULTILINE)
    runs = collections.Counter(row["point_id"] for row in rows)
    assert sorted(told) == sorted((str(count), point) for point, count in runs.items()), program.said


def test_random_files_mean_what_they_say():
    chance = random.Random(20)
    runs = 0
    with tempfile.TemporaryDirectory() as folder:
        for _ in range(FILES):
            text, included, order, repetitions, scenarios = draw_file(chance)
            empty = not any(any(True for _ in scenario.points(list(DEFAULTS))) for scenario in scenarios.values())
            rows = plan(folder, text, included, 1 if empty else 0)
            check_plan(rows, order, repetitions, scenarios, f"{text}\nmore.ini:\n{included}")
            check_lines(folder, rows, 1 if empty else 0)
            runs += len(rows)
    assert runs > 10 * FILES, runs


RELATIONS = {"=": operator.eq, "!=": operator.ne, "<": operator.lt, "<=": operator.le, ">": operator.gt, ">=": operator.ge}


def meets(cell, relation, bound):
    if cell == "":
        return False
    if isinstance(bound, str):
        return RELATIONS[relation](cell, bound)
    return RELATIONS[relation](float(cell), bound)


def test_expectations_are_judged_as_the_rows_say():
    """Bounds in the midst of what is measured, so that some runs meet them and some do not."""
    with tempfile.TemporaryDirectory() as folder:
        file, results = os.path.join(folder, "a.ini"), os.path.join(folder, "results")
        head = "[suite]\nrepetitions = 4\n[defaults]\nengine = null\n"
        scenarios = "[scenario few]\nitems = 10, 400\n[scenario many]\nproducers = 2\nitems = 1200\n"

        def measure(*expected):
            with open(file, "w") as out:
                out.write(head + "".join(f"{line}\n" for line in expected) + scenarios)
            program = Program("performance_test", "run", "--no-plots", "-o", results, file)
            program.ends(3 if expected else 0)
            with open(os.path.join(results, "latest", RESULTS), newline="") as rows:
                return program.said, list(csv.DictReader(rows))

        _, rows = measure()
        middle_rate = sorted(float(row["ops_per_second"]) for row in rows)[len(rows) // 2]
        middle_ns = sorted(int(row["put_max_ns"]) for row in rows)[len(rows) // 2]
        expected = [("ops_per_second", ">=", round(middle_rate), f"{middle_rate:.0f}/s"), ("put_max_ns", "<", middle_ns, f"{middle_ns / 1000} us"),
                    ("put_p99_ns", ">", -1, "-1"), ("items", "=", 2400, "2400"), ("items", "!=", 10, "10"),
                    ("audit", "=", "unchecked", "unchecked"), ("engine", "!=", "null", "null"), ("total_duration_s", "<=", 3600, "1 h"),
                    ("avg_latency_ms", ">", 1e-9, "0.000000001"), ("payload_bytes", "<=", 64, "64 B")]
        said, rows = measure("expect = " + ", ".join(f"{column} {relation} {text}" for column, relation, _, text in expected))
        said, unmet = unwrapped(said), 0
        for scenario in "few", "many":
            for column, relation, bound, text in expected:
                points = {}
                for row in sorted(rows, key=lambda row: int(row["items"])):
                    if row["scenario"] == scenario:
                        points.setdefault(row["point_id"], []).append(meets(row[column], relation, bound))
                missed = [4 - sum(runs) for runs in points.values() if not all(runs)]
                limit = f"{column} {relation} {text}"
                if missed:
                    unmet += 1
                    where = "; ".join(f"{scenario}[^;.]* in {count} of 4 runs" for count in missed)
                    pattern = rf"FAIL {re.escape(limit)} is not met at {len(missed)} of {len(points)} points? \(worst: [^)]+\): "
                    assert re.search(pattern + where, said), f"{pattern}{where}\n{said}"
                elif not isinstance(bound, str):  # a text has no worst value to report
                    assert f"{limit} is met in every run of {scenario} (worst: " in said, said
        assert said.count("FAIL ") == unmet, said


def plan_of_ranges(keys, code=0):
    with tempfile.NamedTemporaryFile("w", suffix=".ini") as file:
        file.write("[defaults]\nproducers = 1 .. 256\nconsumers = 1 .. 256\ncapacity = 1 .. 256\n[scenario a]\nduration = 1 s\n" + keys)
        file.flush()
        program = Program("performance_test", "plan", file.name)
        program.ends(code)
        return unwrapped(program.said)


def test_axes_that_every_run_ignores_do_not_multiply_the_combinations():
    said = plan_of_ranges("workload = lock\nprocesses = 1, 2, 3\n")
    assert re.search(r"\b3 points", said) and "`capacity`" in said, said


def test_axes_that_some_runs_use_count_towards_the_limit():
    assert "more than 1000000 combinations" in plan_of_ranges("workload = lock, producer_consumer\nprocesses = 1\n", code=2)


if __name__ == "__main__":
    main(no_program_left)
