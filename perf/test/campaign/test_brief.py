"""Tests of `performance_test run --brief`, which `make bench` uses, and of the report that a run writes."""
import csv
import os
import re
import signal
import subprocess
import sys

sys.dont_write_bytecode = True

from checking import PROGRAM
from joining import Program, no_program_left
from runner import ROOT, main
from test_campaign import RESULTS, Place

# More workers than CPUs, so that every run is suspect.
CROWDED = f"[suite]\nrepetitions = 3\n[scenario x]\nitems = 2\ncapacity = 1, 2\nproducers = {2 * os.cpu_count() + 1}\n"


# The quality warnings that a run gets on a busy virtual machine.
NOISE = {"quality": "suspect", "quality_codes": "steal load quota oversubscription",
         "quality_reasons": "steal: the hypervisor took 12.3 % of the CPU time; load: other programs used 98 % of the CPU time; "
                            "quota: the container's CPU limit throttled the run for 120 ms; oversubscription: 16 workers on 2 CPUs"}


def second_file(place, text):
    path = os.path.join(place.folder.name, "b.ini")
    with open(path, "w") as out:
        out.write(text)
    return path


def test_progress_then_tables_then_paths():
    with Place(CROWDED) as place:
        other = second_file(place, CROWDED + "expect = operations >= 1\n")
        printed = place.run(0, options=(other, "--brief")).said
        steps = (r"left  {0}: 1 of 6 runs.*\n{0}: 6 of 6 runs\n.*\nPASS  6 of 6 runs.*{1}.*  ops/s .*"
                 r"\n\* more than two workers per CPU.*\nresults  \S+/{0}-.*")
        assert re.search(steps.format("a", "") + steps.format("b", "operations >= 1 is met"), printed, re.DOTALL), printed
        assert "oversubscription" not in printed and printed.count("  ops/s ") == 2 and "items/s" not in printed, printed
        assert len(re.findall(r"[ab]: \d+ of 6 runs", printed)) < 12 and " rep " not in printed, printed


def shown(place):
    program = Program("performance_test", "show", place.latest())
    program.ends(0)
    return program.said


def test_make_bench_prints_at_most_35_lines():
    """The output's length depends on the machine only through the limits, the quality warnings and the progress lines. Test the
    worst case by replacing them with what a busy machine with a slow clock would print. `make bench` uses no sanitizer."""
    limits = ["cpu", "monitor+capacity", "monitor", "server", "monitor+capacity", "producers"]
    with Place("") as place:
        printed = subprocess.run([PROGRAM, "run", "--brief", "--repetitions", "1", "-o", place.results, "configs/original.ini"],
                                 cwd=ROOT, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=True).stdout
        before, paths = printed.split(shown(place))
        rows = [row | dict(limited_by=limit, limit_busy_ratio=0.9, limit_remedy="set storage = server", monitor_futile_ratio=0.3)
                for row, limit in zip(place.rows(), limits)]
        with open(os.path.join(place.latest(), RESULTS), "w", newline="") as file:
            csv.writer(file).writerows([rows[0], *((row | NOISE).values() for row in rows)])
        answer = shown(place)
        assert all(part in answer for part in ("\nPASS ", " 8x8 * ", " total time ", " mean latency ")), answer
        assert all(part in answer for part in ("\nsteal: ", "\nload: ", "\nquota: ")), answer
        assert max(map(len, answer.splitlines())) <= 80, answer
        assert "With 8x8, the limit is the producers" in " ".join(answer.split()), answer
        progress = 3 * "progress\n" + re.sub(r".*original: \d of 6 runs\n", "", before)  # a 150 s run prints three
        progress = re.sub(r".*WARNING: (built with a sanitizer|the clock is slow).*\n", "", progress) + "the clock is slow\n"
        output = progress + answer + paths + "next (from the Makefile)\n"
        assert len(output.splitlines()) <= 35, output
        listed = dict(line.split() for line in paths.splitlines() if line)
        assert list(listed) == ["results", "table", "charts", "report"] and all(map(os.path.exists, listed.values())), listed
        with open(listed["report"]) as report:
            assert "<svg" in report.read()


def test_progress_in_place_is_brief_and_leaves_its_last_line():
    with Place("[suite]\nrepetitions = 2\n[scenario x]\nitems = 2\nproduce_time = 200 ms\n") as place:
        printed = place.run(0, options=("--brief", "--progress", "always")).said
        assert re.search(r"left  a: [12] of 2 runs", printed), printed
        assert "a: 2 of 2 runs\n" in printed and " rep " not in printed, printed


def test_no_report_without_plots():
    with Place("[suite]\nrepetitions = 3\n[scenario x]\nitems = 2\n") as place:
        assert "report " not in place.run(0).said
        assert not os.path.exists(os.path.join(place.latest(), "report.html"))


def test_failed_runs_are_reported_at_once_and_at_the_end():
    with Place("[suite]\nrepetitions = 2\n[scenario x]\nitems = 2\n") as place:
        place.run(1, "rep 1/2  failed: ", "rep 2/2  failed: ", "2 of 2 runs failed and are excluded", " --no-plots --brief\n",
                  options=("--brief", "--server-program", "/bin/false"))


def test_an_interrupt_still_shows_the_finished_suites():
    with Place("[suite]\nrepetitions = 3\n[scenario x]\nitems = 2\n") as place:
        program = place.start(second_file(place, "[suite]\nrepetitions = 1000\n[scenario x]\nitems = 2\n"), "--brief")
        program.until("b: 1 of 1000 runs")
        program.signal(signal.SIGINT)
        program.ends(130, "Results of a\n\nPASS ", "Results of b\n\nUNDECIDED ", "to resume: ")
        assert program.said.count("\nresults ") == 2, program.said


if __name__ == "__main__":
    main(no_program_left)
