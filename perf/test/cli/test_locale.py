"""What is written is the same wherever it is written: the whole harness under pl_PL.UTF-8, whose decimal point is a
comma; and each cell of each CSV file is of the type that its column says."""
import csv
import glob
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True

from joining import no_program_left
from runner import BUILD, ROOT, SCRATCH, Skip, main

SCENARIOS = """
[suite]
repetitions = 2
[defaults]
items = 300
produce_time = uniform(0, 0.02 ms)
[scenario push]
exit = async, confirmed
[scenario variables]
storage = variables
[scenario poll]
engine = monitor-poll
poll_interval = 1 ms
items = 20
[scenario null]
engine = null
items = 2000
[scenario faults]
items = 1000
duration = 0.5 s
faults = kill+pause
fault_interval = 50 ms
holders = 1
[scenario open]
workload = lock
processes = 2
mode = open
rate = 500/s
think = uniform(0, 0.5 ms)
duration = 0.5 s
warmup_time = 0.1 s
[scenario broadcast]
workload = broadcast
processes = 3
duration = 0.3 s
[scenario none]
server_cpu = 1023
"""
INTEGER = r"-?\d+"
NUMBER = r"-?\d+(\.\d+)?(e[+-]\d+)?"
TIME = r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z"
TYPES = {"integer": INTEGER, "number": NUMBER, "time": TIME, "text": r"(?s)[^=+@-].*"}
# Where no dictionary tells, the unit at the end of the name does.
UNITS = ((r"_(ns|bytes|kib|count)$|^(count|n|operations|repetition|others|victim|worker)$", INTEGER),
         (r"_(ratio|per_s|per_second|s|ms)$|^(median|cv|minimum|maximum|ci_low|ci_high)$", NUMBER))


def performance_test(*words, code=0, **variables):
    """What it prints; under the Polish locale."""
    environment = {**os.environ, "LC_ALL": "pl_PL.UTF-8", **variables}
    environment.pop("LANGUAGE", None)
    done = subprocess.run([os.path.join(BUILD, "performance_test"), *words], env=environment, capture_output=True, timeout=120,
                          stdin=subprocess.DEVNULL)
    assert done.returncode == code, (words, done.returncode, done.stdout, done.stderr)
    return done.stdout.decode("utf-8")


def speaks_polish():
    said = subprocess.run(["/usr/bin/printf", "%.1f", "1,5"], capture_output=True,
                          env={**os.environ, "LC_ALL": "pl_PL.UTF-8"})
    return said.stdout == b"1,5"


def learn_polish():
    """Let this process and its children have the locale, which is generated if this machine has none."""
    if not speaks_polish():
        os.environ["LOCPATH"] = SCRATCH
        subprocess.run(["localedef", "-i", "pl_PL", "-f", "UTF-8", os.path.join(SCRATCH, "pl_PL.UTF-8")],
                       capture_output=True)
    if not speaks_polish():
        raise Skip("the locale pl_PL.UTF-8 cannot be made here")


def dictionary():
    """The type of each column of the results, as the program tells it."""
    rows = re.findall(r"^  (\w+) +(\w+)", performance_test("help", "columns"), re.MULTILINE)
    return dict(rows)


def check_cell(file, column, cell, pattern):
    assert cell == "" or re.fullmatch(pattern, cell), (file, column, cell)


def check_csv(path, types):
    """Read it as RFC 4180 has it, each cell by its column; how many rows it has."""
    with open(path, "rb") as file:
        content = file.read()
    assert b"\r" not in content and content.endswith(b"\n"), path
    header, *rows = csv.reader(content.decode("utf-8").splitlines(keepends=True), strict=True)
    assert len(set(header)) == len(header) and all(re.fullmatch(r"[a-z0-9_]+", name) for name in header), header
    if os.path.basename(path).startswith("performance_results"):
        assert header == list(types), path
    else:
        types = {}
    for row in rows:
        assert len(row) == len(header), (path, row)
        for column, cell in zip(header, row):
            if column in types:
                check_cell(path, column, cell, TYPES[types[column]])
            for unit, pattern in UNITS:
                if column not in types and re.search(unit, column):
                    check_cell(path, column, cell, pattern)
            assert cell.lower() not in ("nan", "inf", "-inf", "-nan", "-"), (path, column)
    return len(rows)


def chart_data(folder):
    return {path.name: path.read_bytes() for path in pathlib.Path(folder).glob("charts/*.dat")}


def test_the_whole_harness_in_polish():
    with tempfile.TemporaryDirectory() as folder:
        file = os.path.join(folder, "a.ini")
        results = os.path.join(folder, "results")
        both = os.path.join(folder, "both.csv")
        with open(file, "w") as out:
            out.write(SCENARIOS)
        performance_test("plan", file)
        # The last scenario cannot run: its rows have empty cells.
        performance_test("run", "-o", results, "--csv", both, file, code=1)
        latest = os.path.join(results, "latest")
        types = dictionary()
        assert len(types) > 80, types
        rows = {os.path.basename(path): check_csv(path, types) for path in glob.glob(os.path.join(latest, "*.csv")) + [both]}
        assert rows["performance_results_distributed.csv"] == rows["both.csv"] == 18, rows
        assert rows["histograms.csv"] > 100 and rows["faults.csv"] > 0, rows
        with open(os.path.join(latest, "manifest.json"), encoding="utf-8") as manifest:
            facts = json.load(manifest)
        assert facts["process"]["locale"] == "pl_PL.UTF-8", facts["process"]
        assert facts["timer"]["pair_p50_ns"] > 0 and facts["build"]["build_id"] and facts["machine"]["machine_id"], facts
        # The files of the charts separate their columns with commas, so only a comparison reveals a decimal comma.
        performance_test("plot", "--format", "svg", "-o", os.path.join(folder, "charts"), latest, LC_ALL="C")
        assert chart_data(latest) and chart_data(latest) == chart_data(folder), os.listdir(latest)
        # What was written is read again alike: as a table, and as scenarios.
        shown = performance_test("show", latest)
        assert shown == performance_test("show", latest, LC_ALL="C"), shown
        plan = performance_test("plan", file)
        assert plan == performance_test("plan", file, LC_ALL="C"), plan
        performance_test("run", "-o", results, "--no-plots", "-s", "null", os.path.join(latest, "resolved.ini"))
        assert check_csv(os.path.join(results, "latest", "performance_results_distributed.csv"), types) == 2


def test_check_in_polish():
    done = subprocess.run([os.path.join(BUILD, "performance_test"), "check"], capture_output=True, timeout=60,
                          env={**os.environ, "LC_ALL": "pl_PL.UTF-8"})
    said = done.stdout.decode("utf-8")
    assert done.returncode in (0, 3) and "ops/s" in said, (done.returncode, said, done.stderr)
    assert not re.search(r"\d,\d", said), said


if __name__ == "__main__":
    os.environ["LSAN_OPTIONS"] = f'suppressions="{ROOT}/.ci/lsan.supp":print_suppressions=0'
    main(no_program_left, setup=learn_polish)
