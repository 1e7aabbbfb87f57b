"""What the instrument promises, shown end to end: real runs, real folders, and what is said of them."""
import contextlib
import csv
import io
import json
import glob
import os
import random
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import time

sys.dont_write_bytecode = True

from joining import Program, no_program_left
from runner import BUILD, ROOT, main

RESULTS = "performance_results_distributed.csv"


def read(folder, name=RESULTS):
    with open(os.path.join(folder, name), newline="") as file:
        return list(csv.DictReader(file))


@contextlib.contextmanager
def scenario(text):
    """A folder, and a file in it that says so."""
    with tempfile.TemporaryDirectory() as folder:
        path = os.path.join(folder, "a.ini")
        with open(path, "w") as out:
            out.write(text)
        yield folder, path


def run_well(*words, code=0):
    Program("performance_test", "run", "--no-plots", *words).ends(code)


def results_of(folder, name, *words, code=0):
    """The run folder of such a run, which is good."""
    output = os.path.join(folder, name)
    run_well("-o", output, *words, code=code)
    return os.path.realpath(os.path.join(output, "latest"))


def compare(*folders):
    """What the exit code is, and the verdicts by metric; of one point."""
    done = subprocess.run([os.path.join(BUILD, "performance_test"), "compare", "--noise", "none", "--format", "csv",
                           "--allow-undecided", *folders], capture_output=True, text=True)
    assert done.returncode in (0, 3), done.stderr
    rows = list(csv.DictReader(io.StringIO(done.stdout)))
    assert len({row["point_id"] for row in rows}) == 1, rows
    return done.returncode, {row["metric"]: row for row in rows}, done.stdout


# ---- a slowdown, and none

WORK = "[suite]\nrepetitions = 8\n[defaults]\nclock = virtual\nrtt = 1 ms\njitter = 500 us\nproduce_time = 10 ms\n" \
       "items = 20\nexit = async\n[scenario a]\n"

# A build that works less: what it is told to work for 10 ms it does in 8.
QUICKER = """#!/usr/bin/python3
import os, sys
if "-o" not in sys.argv:
    os.execv(PROGRAM, sys.argv)
with open(sys.argv[2]) as file:
    text = file.read()
with open(sys.argv[2], "w") as file:
    file.write(text.replace("produce_time = 10 ms", "produce_time = 8 ms"))
os.execv(PROGRAM, [PROGRAM, *sys.argv[1:]])
"""


@contextlib.contextmanager
def another_build(program=None):
    """The same programs but for a byte that none of them reads, and for what ${program} does before."""
    with tempfile.TemporaryDirectory() as folder:
        for name in ("performance_test", "monitor_server", "simulator"):
            shutil.copy(os.path.join(BUILD, name), folder)
        with open(os.path.join(folder, "monitor_server"), "ab") as file:
            file.write(b"\n")
        if program is not None:
            real, name = os.path.join(folder, "real"), os.path.join(folder, "performance_test")
            os.rename(name, real)
            with open(name, "w") as out:
                out.write(program.replace("PROGRAM", repr(real)))
            os.chmod(name, 0o755)
        yield folder


def test_a_slower_network_is_flagged_and_another_seed_is_not():
    with scenario(WORK) as (folder, file):
        base, again = (results_of(folder, seed, "--set", f"seed={seed}", file) for seed in "12")
        code, verdicts, said = compare(base, again)
        assert code == 0 and verdicts["ops_per_second"]["verdict"] == "equivalent", said
        assert float(verdicts["ops_per_second"]["change_ratio"]) != 1, said
        _, verdicts, said = compare("--by", "rtt", results_of(folder, "slower", "--set", "rtt=20ms,24ms", file))
        assert {verdicts[metric]["verdict"] for metric in ("ops_per_second", "put_p50_ns", "get_p50_ns")} == {"cost"}, said
        assert 1.18 < float(verdicts["get_p50_ns"]["change_ratio"]) < 1.22, said


def test_the_slower_of_two_builds_is_told_in_one_session():
    with scenario(WORK) as (folder, file):
        with another_build(QUICKER) as quicker:
            code, verdicts, said = compare(results_of(folder, "slower", "--baseline-build", quicker, file, code=3))
            row = verdicts["ops_per_second"]
            assert code == 3 and row["verdict"] == "regressed" and 0.81 < float(row["change_ratio"]) < 0.83, said
        with another_build() as same:
            code, verdicts, said = compare(results_of(folder, "same", "--baseline-build", same, file))
            assert code == 0 and verdicts["ops_per_second"]["verdict"] == "equivalent", said


# ---- nothing is carried from run to run, nor by the order of rows

def shuffled(folder, copy, seed):
    """The same numbers in another order, and without what had been made of them."""
    shutil.copytree(folder, copy)
    for name in os.listdir(folder):
        if name.endswith(".csv"):
            rows = read(folder, name)
            random.Random(seed).shuffle(rows)
            with open(os.path.join(copy, name), "w", newline="") as file:
                out = csv.DictWriter(file, rows[0] if rows else [], lineterminator="\n", quoting=csv.QUOTE_ALL)
                if rows:
                    out.writeheader()
                    out.writerows(rows)
    os.unlink(os.path.join(copy, "summary.csv"))
    return copy


def test_the_order_of_rows_changes_no_number():
    text = WORK.replace("[scenario a]", "[scenario a]\nproducers = 1, 2").replace("repetitions = 8", "repetitions = 6")
    with scenario(text) as (folder, file), another_build() as other:
        first = results_of(folder, "first", "--baseline-build", other, file)
        words = ("--noise", "none", "--metric", "all", "--format", "csv")

        def said(place):
            done = subprocess.run([os.path.join(BUILD, "performance_test"), "compare", *words, place],
                                  capture_output=True, text=True)
            assert done.returncode == 0 and "equivalent" in done.stdout, done
            return sorted(done.stdout.splitlines())

        expected = said(first)
        for seed in (1, 2):
            copy = shuffled(first, os.path.join(folder, f"copy-{seed}"), seed)
            assert read(copy) != read(first)
            assert said(copy) == expected
            # Nothing is left to do, so that all that is done is to sum it up.
            run_well("--resume", copy, "--baseline-build", other)
            by_point = [sorted(map(str, read(place, "summary.csv"))) for place in (copy, first)]
            assert by_point[0] == by_point[1]


def test_the_order_of_runs_changes_no_work():
    """Each run has its own server, its own seed, and the same to do, whatever was before it."""
    text = "[suite]\nrepetitions = 3\nseed = 7\norder = {}\n[scenario a]\nitems = 20\ncapacity = 1, 4, 16\n"
    done = {}
    for order in ("interleaved", "sequential", "random"):
        with scenario(text.format(order)) as (folder, file):
            rows = read(results_of(folder, order, file))
            done[order] = ([(row["point_id"], row["repetition"]) for row in rows],
                           {(row["point_id"], row["repetition"]): (row["seed"], row["operations"], row["lost_items"],
                                                                   row["audit"]) for row in rows})
    assert len({tuple(order) for order, _ in done.values()}) == 3
    assert done["interleaved"][1] == done["sequential"][1] == done["random"][1]
    assert len(done["random"][1]) == 9


# ---- clocks

STEPPING = """#define _GNU_SOURCE
#include <dlfcn.h>
#include <time.h>
int clock_gettime(clockid_t clock, struct timespec *now)
{
	static int (*real)(clockid_t, struct timespec *);
	static _Thread_local long reads;
	if (real == NULL)
		real = (int (*)(clockid_t, struct timespec *))dlsym(RTLD_NEXT, "clock_gettime");
	int failure = real(clock, now);
	if (failure == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE))
		now->tv_sec += reads++ % 2 == 0 ? 86400 : -86400;
	return failure;
}
"""


def test_a_wall_clock_that_is_set_changes_no_number():
    """By a day, forth and back, whenever it is read: in harness, workers and server alike."""
    text = "[suite]\nrepetitions = 2\n[defaults]\nproduce_time = 2 ms\nitems = 50\n[scenario closed]\n" \
           "[scenario timed]\nworkload = lock\nprocesses = 2\nproduce_time = 0\nmode = open\nrate = 200/s\nduration = 500 ms\n" \
           "warmup_time = 100 ms\narrival = constant\ndrain = 2 s\nmax_lag = 10 s\n"
    with scenario(text) as (folder, file):
        source, library = os.path.join(folder, "stepping.c"), os.path.join(folder, "stepping.so")
        with open(source, "w") as out:
            out.write(STEPPING)
        subprocess.run([os.environ.get("CC", "cc"), "-shared", "-fPIC", "-o", library, source, "-ldl"], check=True)
        before = {name: os.environ.get(name) for name in ("LD_PRELOAD", "ASAN_OPTIONS")}
        os.environ["LD_PRELOAD"] = library
        os.environ["ASAN_OPTIONS"] = ":".join(filter(None, [before["ASAN_OPTIONS"], "verify_asan_link_order=0"]))
        begin, days = time.monotonic(), time.time() / 86400
        try:
            results = results_of(folder, "results", file)
        finally:
            for name, value in before.items():
                os.environ.pop(name)
                if value is not None:
                    os.environ[name] = value
        seconds = time.monotonic() - begin
        rows = read(results)
        with open(os.path.join(results, "manifest.json")) as told:
            started = json.load(told)["started_at_utc"]
        assert started[:10] != time.strftime("%Y-%m-%d", time.gmtime(days * 86400)), "the clock was not set"
        assert [row["status"] for row in rows] == ["ok"] * 4, rows
        for row in rows:
            least = 0.1 if row["scenario"] == "closed" else 0.4
            assert least <= float(row["total_duration_s"]) < seconds, row
            for column, cell in row.items():
                if column.endswith("_ns") and cell != "" and not column.startswith(("poll_", "lease")):
                    assert 0 <= int(cell) < seconds * 1e9 * os.cpu_count() * 4, (column, cell)


# ---- documents

PAGES = ["README.md"] + sorted(f"docs/{name}" for name in os.listdir(os.path.join(ROOT, "docs")) if name.endswith(".md"))


def commands(name):
    """Those that a document shows to be typed: in its blocks of code, and between `` in its text."""
    with open(os.path.join(ROOT, name)) as file:
        text = file.read()
    blocks = re.findall(r"^```\w*\n(.*?)^```", text, re.MULTILINE | re.DOTALL)
    lines = [line for block in blocks for line in block.replace("\\\n", " ").splitlines()]
    lines += re.findall(r"`([^`]+)`", re.sub(r"^```.*?^```", "", text, flags=re.MULTILINE | re.DOTALL))
    for line in lines:
        found = re.match(r"\s*(?:\w*[$#] )?(?:build/)?performance_test ([a-z].*)", " ".join(line.split()))
        if found:
            yield name, shlex.split(found.group(1), comments=True)


def test_commands_of_the_documents_are_understood():
    shown = [command for name in PAGES for command in commands(name)]
    assert len(shown) >= 12, shown
    for name, (verb, *words) in shown:
        told = subprocess.run([os.path.join(BUILD, "performance_test"), "help" if verb == "help" else verb,
                               *(words if verb == "help" else ["--help"])], capture_output=True, text=True)
        assert told.returncode == 0 and told.stdout, (name, verb, words, told.stderr)
        for word in words if verb != "help" else ():
            if word.startswith("-"):
                option = re.escape(word.split("=")[0])
                assert re.search(rf"(?<![\w-]){option}(?![\w-])", told.stdout), f"{name}: {verb} has no {word}"
            elif word.startswith("configs/"):
                assert os.path.exists(os.path.join(ROOT, word)), f"{name}: there is no {word}"


def test_proofs_that_are_named_exist():
    with open(os.path.join(ROOT, "perf/DESIGN.md")) as file:
        section = file.read().split("## Promises, and the tests that show them\n")[1].split("\n## ")[0]
    named = [name for line in section.splitlines() if line.startswith("| ") for name in re.findall(r"`(\w+)`", line.split("|")[2])]
    sources = ""
    for path in glob.glob(os.path.join(ROOT, "perf/test/*/test_*")):
        with open(path) as file:
            sources += file.read()
    assert len(named) > 40, named
    for name in named:
        assert re.search(rf"^(?:static void|def) {name}\(", sources, re.MULTILINE), f"there is no test {name}"


if __name__ == "__main__":
    main(no_program_left)
