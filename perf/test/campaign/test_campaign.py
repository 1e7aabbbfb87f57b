"""Tests of what is around the runs: campaigns that are interrupted and gone on with, limited, compared, merged."""
import contextlib
import csv
import datetime
import fcntl
import json
import os
import re
import shutil
import signal
import struct
import sys
import tempfile
import termios

sys.dont_write_bytecode = True

from checking import table_rows, unwrapped
from joining import Program, no_program_left, until
from runner import BUILD, ROOT, main, process_state

RESULTS = "performance_results_distributed.csv"
# Runs of some tenths of a second, that need no server.
SLOW = "[defaults]\nengine = null\nitems = 20\nproduce_time = 10 ms\n"
# Runs of some hundredths.
QUICK = "[defaults]\nengine = null\nitems = 10\nproduce_time = 1 ms\n"
# For tests of verdicts: the results vary between repetitions, but depend only on the seed.
SIMULATED = "[defaults]\nclock = virtual\nitems = 20\nproduce_time = uniform(5 ms, 15 ms)\n"


class Place:
    """A folder with a scenario file, and results."""

    def __init__(self, text):
        self.folder = tempfile.TemporaryDirectory()
        self.file = os.path.join(self.folder.name, "a.ini")
        self.results = os.path.join(self.folder.name, "results")
        with open(self.file, "w") as out:
            out.write(text)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.folder.cleanup()

    def start(self, *options, file=True):
        return Program("performance_test", "run", "--no-plots", "-o", self.results, *([self.file] if file else []), *options)

    def run(self, code, *texts, options=(), file=True):
        program = self.start(*options, file=file)
        program.ends(code, *texts)
        return program

    def latest(self):
        return os.path.realpath(os.path.join(self.results, "latest"))

    def rows(self, name=RESULTS):
        with open(os.path.join(self.latest(), name), newline="") as file:
            # DictReader fails on a file that is empty at first and then grows, so read it once.
            return list(csv.DictReader(file.readlines()))

    def manifest(self):
        with open(os.path.join(self.latest(), "manifest.json")) as file:
            return json.load(file)


def rows_so_far(place):
    """Those that are whole, of a campaign that goes on."""
    try:
        return place.rows()
    except FileNotFoundError:
        return []


def runs_of(rows):
    return sorted((row["point_id"], int(row["repetition"]), row["seed"]) for row in rows if row["status"] == "ok")


def histogram_counts(place):
    counts = {}
    for row in place.rows("histograms.csv"):
        if row["operation"] not in ("item", "job"):  # an item's latency spans a put and a get; it is not an operation
            counts[row["run_id"]] = counts.get(row["run_id"], 0) + int(row["count"])
    return counts


def complete(place, points, repetitions, charts=False):
    """Every run of the matrix is there and good, once, with all of its numbers; and nothing that is of no run."""
    good = [row for row in place.rows() if row["status"] == "ok"]
    assert len(runs_of(good)) == points * repetitions, good
    assert len({(row["point_id"], row["repetition"]) for row in good}) == points * repetitions, good
    assert len({row["run_id"] for row in place.rows()}) == len(place.rows())
    counts = histogram_counts(place)
    for row in good:
        assert counts.pop(row["run_id"]) == int(row["operations"]), row
    assert not counts, counts
    assert place.manifest()["runs_planned"] == place.manifest()["runs_ok"] == points * repetitions, place.manifest()
    told_as_complete(place, points, repetitions, charts)


def told_as_complete(place, points, repetitions, charts):
    """By tables, page, captions and summary: runs that were done again are not counted twice."""
    counts = f"{points * repetitions} of {points * repetitions} runs"
    show = Program("performance_test", "show", place.latest())
    show.ends(0, f"PASS  {counts}")
    assert "not ok" not in show.said and "failed" not in show.said, show.said
    table = Program("performance_test", "show", "--format", "md", place.latest())
    table.ends(0)
    assert [row["runs"] for row in table_rows(table.said)] == [f"{repetitions}/{repetitions}"] * points, table.said
    # Drawing is slow. Without gnuplot, the page is written and the exit status is 1.
    Program("performance_test", "report", place.latest(), within=() if charts else ("env", "PATH=")).ends(0 if charts else 1)
    with open(os.path.join(place.latest(), "report.html")) as file:
        page = file.read()
    verdict = page[page.index('<section id="verdict">'):].partition("</section>")[0]
    assert f"PASS</strong> {counts}" in verdict and 'class="bad"' not in verdict, verdict
    assert "runs failed" not in page
    summary = place.rows("summary.csv")
    assert {row["excluded_runs"] for row in summary} == {"0"}, summary
    assert [int(row["n"]) for row in summary if row["metric"] == "ops_per_second"] == [repetitions] * points, summary


def contents(folder):
    found = {}
    for name in os.listdir(folder):
        with open(os.path.join(folder, name), "rb") as file:
            found[name] = file.read()
    return found


@contextlib.contextmanager
def environment(**values):
    os.environ.update(values)
    try:
        yield
    finally:
        for name in values:
            del os.environ[name]


@contextlib.contextmanager
def other_build():
    """The same programs, but for a byte that none of them reads."""
    with tempfile.TemporaryDirectory() as folder:
        for name in ("performance_test", "monitor_server", "simulator"):
            shutil.copy(os.path.join(BUILD, name), folder)
        with open(os.path.join(folder, "monitor_server"), "ab") as file:
            file.write(b"\n")
        yield folder


THREE_POINTS = "[suite]\nrepetitions = 3\n" + SLOW + "[scenario a]\nproducers = 1, 2, 3\n"


def test_what_was_interrupted_goes_on_to_one_complete_report():
    with Place(THREE_POINTS) as whole, Place(THREE_POINTS) as place:
        whole.run(0)
        program = place.start()
        until(lambda: len(rows_so_far(place)) >= 4, "four runs")
        until(program.children, "the workers of another one")
        program.signal(signal.SIGINT)
        program.ends(130, "runs are left; to resume: performance_test run --resume " + place.latest())
        first = [row for row in place.rows() if row["status"] == "ok"]
        assert 4 <= len(first) < 9
        assert place.manifest()["runs_interrupted"] == 1 and "resumed" not in place.manifest()
        # The scenario lies in the folder.
        program = place.run(0, f"[  {len(first) + 1}/9]", "[  9/9]", options=("--resume", place.latest()), file=False)
        assert f"[  {len(first)}/9]" not in program.said
        complete(place, 3, 3, charts=True)
        # What was measured before is as it was, and the rest is as if nothing had happened.
        assert [row for row in place.rows() if row["status"] == "ok"][:len(first)] == first
        assert runs_of(place.rows()) == runs_of(whole.rows())
        assert len(place.manifest()["resumed"]) == 1
        words = ["performance_test", "run", "--no-plots", "-o", place.results]
        assert place.manifest()["command_line"] == [*words, place.file]
        assert place.manifest()["resumed"][0]["command_line"] == [*words, "--resume", place.latest()]
        # Once more there is nothing to do.
        before = place.rows()
        place.run(0, options=("--resume", place.latest()))
        assert place.rows() == before


def name_of(pid):
    """None of one that is gone, or has ended and is only not waited for."""
    try:
        with open(f"/proc/{pid}/stat") as file:
            name, state = re.fullmatch(r"\d+ \((.*)\) (\w) .*", file.read().strip()).groups()
            return name if state != "Z" else None
    except (FileNotFoundError, ProcessLookupError):
        return None


def blocks(pid, number):
    with open(f"/proc/{pid}/status") as file:
        mask = re.search(r"^SigBlk:\s*([0-9a-f]+)", file.read(), re.MULTILINE).group(1)
    return bool(int(mask, 16) >> (number - 1) & 1)


def is_stopped(pid):
    try:
        return process_state(pid) == "T"
    except OSError:
        return False


def test_who_interrupts_twice_does_not_wait():
    with Place("[scenario a]\nproduce_time = 10 ms\nitems = 10000\n") as place:
        program = place.start()
        pid = program.process.pid
        until(lambda: len(program.children()) == 3, "a producer, a consumer and the server")
        children = program.children()
        server = next(child for child in children if name_of(child) == "monitor_server")
        # A server that does not end is waited for.
        os.kill(server, signal.SIGSTOP)
        until(lambda: is_stopped(server), "the server has stopped")
        program.signal(signal.SIGINT)
        until(lambda: not blocks(pid, signal.SIGINT), "the first is heard")
        program.signal(signal.SIGINT)
        program.ends(-signal.SIGINT)
        # The server gets SIGCONT when the last reader of its output exits. A second SIGCONT could cancel the stop that
        # LeakSanitizer waits for when the server exits.
        until(lambda: not any(name_of(child) for child in children), "nothing is left")


def test_what_a_crash_leaves_is_mended():
    with Place(THREE_POINTS) as place:
        program = place.start()
        until(lambda: len(rows_so_far(place)) >= 2, "two runs")
        program.signal(signal.SIGKILL)
        program.ends(-signal.SIGKILL)
        good = len(place.rows())
        folder = place.latest()
        # Killed while it wrote the row of a run, when the histogram was there already.
        with open(os.path.join(folder, RESULTS), "a") as file:
            file.write('"1","1","20","10","0.2')
        with open(os.path.join(folder, "histograms.csv"), "a") as file:
            columns = len(place.rows("histograms.csv")[0])
            file.write(",".join(['"of-no-run"'] + ['"1"'] * (columns - 1)) + '\n"of-no-r')
        place.run(2, "a.ini: No such file", options=("--resume", folder, "/nowhere/a.ini"), file=False)
        place.run(0, f"[  {good + 1}/9]", options=("--resume", folder))
        complete(place, 3, 3)


def test_what_failed_is_done_again():
    with Place("[suite]\nrepetitions = 2\n[defaults]\nitems = 10\n[scenario a]\n") as place:
        server, ill = os.path.join(place.folder.name, "server"), os.path.join(place.folder.name, "ill")
        with open(server, "w") as out:
            out.write(f'#!/bin/sh\n[ -e {ill} ] && exit 1\nexec {BUILD}/monitor_server "$@"\n')
        os.chmod(server, 0o755)
        os.mkdir(ill)
        place.run(1, "2 runs failed; to resume: performance_test run --resume", options=("--server-program", server))
        os.rmdir(ill)
        place.run(0, options=("--resume", place.latest(), "--server-program", server))
        assert [row["status"] for row in place.rows()] == ["failed", "failed", "ok", "ok"]
        assert [row["order_index"] for row in place.rows()] == ["1", "2", "3", "4"]
        complete(place, 1, 2, charts=True)


def test_another_campaign_is_refused_and_its_difference_named():
    with Place("[suite]\nrepetitions = 1\n" + QUICK + "[scenario a]\n") as place, other_build() as other:
        place.run(0)
        folder = place.latest()
        before = contents(folder)

        def refused(*texts, options=(), file=True):
            place.run(2, *texts, options=("--resume", folder, *options), file=file)
            assert contents(folder) == before

        refused("cannot resume with a different scenario: [scenario a] items is 11 in the given scenario and 10 in the saved",
                options=("--set", "items=11"))
        refused("[scenario a] producers is 2 in the given scenario and auto in the saved",
                options=("--set", "producers=2"), file=False)
        refused("[suite] name is a-quick in the given scenario and a in the saved", options=("--quick",))
        with environment(PERFORMANCE_TEST_MACHINE="another"):
            refused("cannot resume on a different machine: ", "and is now \"another\"; machine_id was ")
        refused("cannot resume with a different build: ", "build_id was ", "performance_test run FILE",
                options=("--server-program", os.path.join(other, "monitor_server")))
        point = place.rows()[0]["point_id"]
        with open(os.path.join(folder, RESULTS)) as file:
            text = file.read()
        with open(os.path.join(folder, RESULTS), "w") as file:
            file.write(text.replace('"seed"', '"sead"', 1))
        before = contents(folder)
        refused("columns differ from this version's")
        with open(os.path.join(folder, RESULTS), "w") as file:
            file.write(text.replace(point, "0123456789abcdef"))
        before = contents(folder)
        refused("repetition 1 of point 0123456789abcdef does not belong to this suite")
        place.run(2, "/nowhere/resolved.ini: No such file", options=("--resume", "/nowhere"), file=False)
        place.run(2, "--resume accepts at most one scenario file", options=("--resume", folder, place.file))


def test_a_point_stops_when_it_is_known_well_enough():
    with Place("[suite]\nrepetitions = 2\nmax_repetitions = 9\nci_target = 100 %\n" + SIMULATED + "[scenario a]\n") as place:
        program = place.run(0, "[  6/6] ")
        assert len(place.rows()) == 6 and "ci_target" not in program.said
        assert all("ci_target" not in row["quality_reasons"] for row in place.rows())


def test_a_missed_target_is_said_whatever_is_silenced():
    with Place("[suite]\nrepetitions = 6\nmax_repetitions = 7\nci_target = 0.0001 %\n" + SIMULATED + "[scenario a]\n") as place:
        place.run(0, "performance_test: ci_target missed: a (simulated) p=1 c=1 ", "after 7 successful runs, the 95 % "
                  "confidence interval of the throughput extends ", "; the target is 0.0001 %", options=("--progress", "never"))
        rows = place.rows()
        assert len(rows) == 7
        assert [(row["quality"], row["quality_reasons"]) for row in rows] == [("ok", "")] * 6 + [("suspect", "ci_target missed")]
        place.run(2, "scenario a: ci_target needs max_repetitions of at least 6",
                  options=("--set", "max_repetitions=5", "--set", "repetitions=5"))


def test_a_suite_that_takes_too_long_is_not_begun():
    with Place("[suite]\nrepetitions = 10\nmax_total = 30 s\ncooldown = 1 s\n[defaults]\nduration = 10 s\nwarmup_time = 0\n[scenario a]\n") as place:
        place.run(2, "a.ini: the runs would take about 1 min 50 s", "max_total is 30 s; use --yes to run them anyway")
        assert not os.path.exists(place.results)
        place.run(0, "10 runs to do", options=("--yes", "--dry-run"))
        place.run(0, "2 runs to do", options=("--repetitions", "2", "--dry-run"))
        assert not os.path.exists(place.results)


def test_no_run_begins_when_the_time_is_over():
    """Runs that take longer than anybody could know: their server takes its time."""
    with Place("[suite]\nrepetitions = 12\nmax_total = 2 s\n[defaults]\nitems = 1\n[scenario a]\n") as place:
        server = os.path.join(place.folder.name, "server")
        with open(server, "w") as out:
            out.write(f'#!/bin/sh\n[ -e "$0.fast" ] || sleep 0.4\nexec {BUILD}/monitor_server "$@"\n')
        os.chmod(server, 0o755)
        place.run(1, "max_total (2.0 s) has elapsed", " runs are left; to resume: performance_test run --resume ",
                  options=("--server-program", server))
        assert 0 < len(place.rows()) < 12
        assert all(row["status"] == "ok" for row in place.rows())
        os.mkdir(server + ".fast")
        place.run(0, options=("--resume", place.latest(), "--server-program", server, "--yes"))
        complete(place, 1, 12)


def test_quick_is_short_and_says_so():
    text = ("[suite]\nname = b\nrepetitions = 7\nmax_repetitions = 9\nci_target = 1 %\n[scenario a]\nengine = null\n"
            "items = 50, 100000, 200000\nproducers = 1, 2\nwarmup = 1000\n")
    with Place(text) as place:
        place.run(0, options=("--quick",))
        assert sorted((int(row["items_per_producer"]), int(row["producers"])) for row in place.rows()) == \
            [(50, 1), (50, 2), (100, 1), (100, 2)]
        for row in place.rows():
            assert row["suite"] == "b-quick" and row["quality"] == "suspect" and "quick" in row["quality_reasons"], row
        assert os.path.basename(place.latest()).startswith("b-quick-")
        # So does what is run from what it has left.
        folder = place.latest()
        place.run(0, options=(os.path.join(folder, "resolved.ini"),), file=False)
        assert all(row["suite"] == "b-quick" and "quick" in row["quality_reasons"] for row in place.rows())
        place.run(0, options=("--resume", folder), file=False)


def test_a_dry_run_does_nothing():
    with Place(THREE_POINTS) as place:
        place.run(0, "a: 3 points, 9 runs to do", "a p=3 c=1 items=20 cap=10 null", options=("--dry-run",))
        assert not os.path.exists(place.results)
        program = place.start()
        until(lambda: len(rows_so_far(place)) >= 4, "four runs")
        program.signal(signal.SIGTERM)
        program.ends(143)
        good = sum(row["status"] == "ok" for row in place.rows())
        before = contents(place.latest())
        place.run(0, f"{9 - good} runs to do, {good} done", options=("--resume", place.latest(), "--dry-run"))
        assert contents(place.latest()) == before


def test_the_first_bad_run_is_the_last_one_if_that_is_wanted():
    text = "[suite]\nrepetitions = 1\n" + QUICK + "[scenario good]\n[scenario bad]\nworker_cpus = 1023\n[scenario fine]\n"
    with Place(text) as place:
        place.run(1, "--fail-fast", "1 run is left, 1 run failed", options=("--fail-fast",))
        assert [row["status"] for row in place.rows()] == ["ok", "failed"]
        place.run(1)
        assert [row["status"] for row in place.rows()] == ["ok", "failed", "ok"]


def test_a_dead_server_is_no_good():
    with Place("[suite]\nrepetitions = 2\n[scenario a]\nserver = tcp://127.0.0.1:1\ntimeout = 2 s\n") as place:
        place.run(1, "2 runs failed")
        assert [row["status"] for row in place.rows()] == ["failed", "failed"]
        assert all(row["ops_per_second"] == "" for row in place.rows())


def test_between_runs_is_idle_time():
    with Place("[suite]\nrepetitions = 3\ncooldown = 300 ms\n" + QUICK + "[scenario a]\n") as place:
        place.run(0)
        begun = [datetime.datetime.fromisoformat(row["started_at_utc"][:-1]) for row in place.rows()]
        assert all((later - sooner).total_seconds() >= 0.3 for sooner, later in zip(begun, begun[1:])), begun
    with Place("[suite]\nrepetitions = 2\ncooldown = 1 h\n" + QUICK + "[scenario a]\n") as place:
        program = place.start()
        until(lambda: len(rows_so_far(place)) == 1, "a run")
        program.signal(signal.SIGINT)
        program.ends(130)


def test_on_a_terminal_one_line_tells_how_far_all_is():
    """Not longer than the terminal is wide: it could not be drawn over."""
    ours, terminal = os.openpty()
    fcntl.ioctl(terminal, termios.TIOCSWINSZ, struct.pack("HHHH", 24, 50, 0, 0))
    with Place("[suite]\nrepetitions = 2\n" + SLOW + "[scenario a]\nproducers = 1, 2\n") as place:
        program = Program("performance_test", "run", "--no-plots", "-o", place.results, place.file, stderr=terminal)
        os.close(terminal)
        shown = b""
        try:
            while more := os.read(ours, 4096):
                shown += more
        except OSError:
            pass  # so a terminal's end reads
        program.ends(0)
    os.close(ours)
    lines = re.split(rb"\r\x1b\[K|\r\n", shown)
    drawn = [line for line in lines if re.match(rb"[\d.]+ s left  ", line)]
    assert any(b" left  [  1/4] a p=1 c=1 " in line for line in drawn), shown
    assert any(b" left  [  4/4] a p=2 c=1 " in line for line in drawn), shown
    assert drawn and max(map(len, drawn)) <= 49, drawn


def test_two_builds_are_compared_in_one_session():
    with Place("[suite]\nrepetitions = 4\n" + SIMULATED + "[scenario a]\nproducers = 1, 2\n") as place, other_build() as other:
        said = place.run(0, "baseline rep 1/4  ok", "own rep 4/4  ok", options=("--baseline-build", other)).said
        assert "PASS  No regression" in said and "Improved" not in said, said
        assert {row["verdict"] for row in place.rows("comparison.csv")} == {"equivalent"}
        rows = place.rows()
        assert [row["order_index"] for row in rows] == [str(i + 1) for i in range(16)]
        for producers in "12":
            builds = [row["build_id"] for row in rows if row["producers"] == producers]
            base, own = builds[:2]
            assert base != own and builds == [base, own, own, base, base, own, own, base], builds
            assert len({row["point_id"] for row in rows if row["producers"] == producers}) == 1
        # Both do the same work.
        for row in rows:
            twin, = (other for other in rows if other["run_id"] != row["run_id"] and
                     (other["point_id"], other["repetition"]) == (row["point_id"], row["repetition"]))
            assert twin["seed"] == row["seed"] and twin["operations"] == row["operations"]
        counts = histogram_counts(place)
        assert {row["run_id"]: int(row["operations"]) for row in rows} == counts
        assert place.manifest()["baseline"]["build_id"] == base
        with open(os.path.join(place.latest(), "manifest-baseline.json")) as file:
            assert json.load(file)["build"]["build_id"] == base
        assert not [name for name in os.listdir(place.latest()) if name.startswith("run-")]
        # Rows alone do not tell which of two same builds they are of.
        place.run(2, "the baseline is the same build as this program", options=("--baseline-build", BUILD))
        place.run(2, "cannot find a baseline performance_test at /nowhere", options=("--baseline-build", "/nowhere"))


FASTER = """#!/usr/bin/python3
import csv, os, subprocess, sys
if "-o" not in sys.argv:
    os.execv(PROGRAM, sys.argv)
code = subprocess.run([PROGRAM, *sys.argv[1:]]).returncode
path = os.path.join(sys.argv[4], "latest", "performance_results_distributed.csv")
with open(path, newline="") as file:
    rows = list(csv.DictReader(file))
with open(path, "w", newline="") as file:
    out = csv.DictWriter(file, rows[0], lineterminator="\\n")
    out.writeheader()
    out.writerows(row | {name: str(1.25 * float(row[name])) for name in ("ops_per_second", "items_per_second")} for row in rows)
sys.exit(code)
"""


@contextlib.contextmanager
def other_program(text):
    """A build that does ${text} with what the real one, PROGRAM, writes."""
    with other_build() as other:
        real, program = os.path.join(other, "real"), os.path.join(other, "performance_test")
        os.rename(program, real)
        with open(program, "w") as out:
            out.write(text.replace("PROGRAM", repr(real)))
        os.chmod(program, 0o755)
        yield other


def test_two_builds_end_with_verdicts():
    with Place("[suite]\nrepetitions = 6\n" + SIMULATED + "[scenario a]\n") as place, other_program(FASTER) as faster:
        program = Program("performance_test", "run", "-o", place.results, place.file, "--baseline-build", faster)
        program.ends(3, "\ncharts ")
        assert re.search("REGRESSED .*: throughput .* -20 % .*; also item rate", unwrapped(program.said)), program.said
        rows = place.rows("comparison.csv")
        assert rows[0]["metric"] == "ops_per_second" and rows[0]["verdict"] == "regressed"
        assert abs(float(rows[0]["change_ratio"]) - 0.8) < 1e-6, rows[0]
        assert "comparison.svg" in os.listdir(os.path.join(place.latest(), "charts"))
        # One build has none.
        place.run(0)
        assert "comparison.csv" not in os.listdir(place.latest())


OLDER = """#!/usr/bin/python3
import csv, gzip, os, subprocess, sys
if "-o" not in sys.argv:
    os.execv(PROGRAM, sys.argv)
scenario, output = sys.argv[2], sys.argv[4]
said = {line.split(" = ")[0] for line in open(scenario) if " = " in line}
known = {line.split(" = ")[0] for line in gzip.open(FIRST_RELEASE, "rt")}
if not said <= known:
    sys.exit(f"unknown keys: {said - known}")
code = subprocess.run([PROGRAM, *sys.argv[1:]]).returncode
for name, dropped in (("performance_results_distributed.csv", {"build_id", "quality", "quality_reasons",
                                                                "quality_codes", "workload"}),
                      ("histograms.csv", {"clock"})):
    path = os.path.join(output, "latest", name)
    with open(path, newline="") as file:
        rows = list(csv.DictReader(file))
    with open(path, "w", newline="") as file:
        out = csv.DictWriter(file, [column for column in rows[0] if column not in dropped], extrasaction="ignore",
                             lineterminator="\\n")
        out.writeheader()
        out.writerows(rows)
sys.exit(code)
""".replace("FIRST_RELEASE", repr(str(min(ROOT.glob("monitor/test/released/0.1.0/*/resolved.ini.gz")))))


def test_an_older_build_may_know_fewer_keys_and_columns():
    """The older build has no virtual clock. One real run per side gets no verdict, whatever it measures."""
    with Place("[suite]\nrepetitions = 1\n[defaults]\nitems = 10\n[scenario a]\n") as place, other_program(OLDER) as other:
        place.run(1, "too few runs", "needs 6 valid runs", options=("--baseline-build", other))
        rows = place.rows()
        assert [row["status"] for row in rows] == ["ok"] * 2
        assert rows[0]["build_id"] == place.manifest()["baseline"]["build_id"] != rows[1]["build_id"]
        assert [row["workload"] for row in rows] == ["", "producer_consumer"]
        assert {row["clock"] for row in place.rows("histograms.csv") if row["operation"] not in ("item", "job")} == {"service"}
        assert {row["run_id"]: int(row["operations"]) for row in rows} == histogram_counts(place)


# Interrupts the harness at the baseline's second run, which is the fourth of the suite.
INTERRUPTING = """#!/bin/sh
[ "$3" = -o ] || exec PROGRAM "$@"
echo >>"$0.calls"
[ "$(wc -l <"$0.calls")" -ne 2 ] || kill -INT $PPID
exec PROGRAM "$@"
"""


def test_a_comparison_goes_on_too():
    with Place("[suite]\nrepetitions = 4\n" + SIMULATED + "[scenario a]\n") as place, other_program(INTERRUPTING) as other:
        program = place.start("--baseline-build", other)
        program.ends(130, "--baseline-build " + os.path.join(other, "performance_test"))
        place.run(2, "cannot resume with a different build", options=("--resume", place.latest()))
        said = place.run(0, options=("--resume", place.latest(), "--baseline-build", other)).said
        assert "PASS  No regression" in said and "Improved" not in said, said
        good = [row for row in place.rows() if row["status"] == "ok"]
        assert len(good) == len({(row["build_id"], row["repetition"]) for row in good}) == 8


def test_a_baseline_that_cannot_run_is_a_bad_run():
    with Place("[suite]\nrepetitions = 1\n" + QUICK + "[scenario a]\n") as place, tempfile.TemporaryDirectory() as folder:
        program = os.path.join(folder, "performance_test")
        with open(program, "w") as out:
            out.write(f"#!/bin/sh\n[ \"$3\" = -o ] || exec '{BUILD}/performance_test' \"$@\"\n"
                      "echo what is a scenario? >&2\nexit 2\n")
        os.chmod(program, 0o755)
        place.run(1, "exited with status 2: what is a scenario?", options=("--baseline-build", program))
        assert [row["status"] for row in place.rows()] == ["failed", "ok"]


def merge(place, code, *texts, folders):
    Program("performance_test", "merge", "--no-plots", "-o", place.results, *folders).ends(code, *texts)


def test_folders_are_put_together():
    text = "[suite]\nname = parts\nrepetitions = 2\n" + QUICK + "[scenario a]\n[scenario b]\nproducers = 2\n"
    with Place(text) as one:
        one.run(0, options=("-s", "a"))
        folders, rows = [one.latest()], one.rows()
        one.run(0, options=("-s", "b"))
        folders, rows = folders + [one.latest()], rows + one.rows()
        merge(one, 0, "PASS  4 of 4 runs", "\na  ", "\nb  ", folders=folders)
        assert one.latest() not in folders and one.rows() == rows
        assert histogram_counts(one) == {row["run_id"]: int(row["operations"]) for row in rows}
        assert [part["folder"] for part in one.manifest()["merged"]] == folders
        names = os.listdir(one.latest())
        assert "resolved-1.ini" in names and "resolved-2.ini" in names and "resolved.ini" not in names
        merged = one.latest()
        one.run(0, options=("-s", "b"))
        merge(one, 0, "PASS  4 of 4 runs", "Throughput is ", folders=[folders[1], one.latest()])
        assert "resolved.ini" in os.listdir(one.latest())
        # A run that is there twice would count twice.
        merge(one, 2, f"run {rows[0]['run_id']} appears in both ", folders=[folders[0], folders[0]])
        merge(one, 2, "; omit the copy", folders=[merged, folders[0]])
        merge(one, 2, "expected the run directories to merge", folders=[])
        merge(one, 1, "/nowhere", folders=[merged, "/nowhere"])


def test_folders_that_do_not_belong_together_stay_apart():
    text = "[suite]\nname = {}\nrepetitions = 1\n" + QUICK + "[scenario a]\n"
    with Place(text.format("one")) as one, Place(text.format("two")) as two, other_build() as other:
        one.run(0)
        two.run(0)
        before = sorted(os.listdir(one.results))

        def refused(*texts):
            merge(one, 2, *texts, folders=[one.latest(), two.latest()])
            assert sorted(os.listdir(one.results)) == before

        refused(" has a different suite than ", "its suite is two, not one")
        two.run(0, options=("--set", "items=11"))
        with open(two.file, "w") as file:
            file.write(text.format("one"))
        with environment(PERFORMANCE_TEST_MACHINE="another"):
            two.run(0)
        refused(" has a different machine than ", "machine_id is ")
        two.run(0, options=("--server-program", os.path.join(other, "monitor_server")))
        refused(" has runs of build ", " has none")


if __name__ == "__main__":
    main(no_program_left)
