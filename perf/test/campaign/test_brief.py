"""Tests of `performance_test run --brief`, which `make bench` uses, and of the report that a run writes."""
import os
import re
import signal
import sys

sys.dont_write_bytecode = True

from joining import Program, no_program_left
from runner import main
from test_campaign import Place

# More workers than CPUs, so that every run is suspect.
CROWDED = f"[suite]\nrepetitions = 6\n[scenario x]\nitems = 2\ncapacity = 1, 2\nproducers = {2 * os.cpu_count() + 1}\n"


def second_file(place, text):
    path = os.path.join(place.folder.name, "b.ini")
    with open(path, "w") as out:
        out.write(text)
    return path


def test_progress_then_tables_then_paths():
    with Place(CROWDED) as place:
        other = second_file(place, CROWDED + "expect = operations >= 1\n")
        program = Program("performance_test", "run", "--brief", "-o", place.results, place.file, other)
        program.ends(0)
        said = program.said
        marks = ["left  a: 1 of 12 runs", "a: 12 of 12 runs\n", "b: 12 of 12 runs\n", "suite a: ", "suite b: ", "\nops/s  ",
                 "24 of 24 successful runs are suspect", "   24  oversubscription: ", "\nPASS ", "\nresults "]
        positions = [said.index(mark) for mark in marks]
        assert positions == sorted(positions), said
        assert said.count("oversubscription") == 1 and said.count("\nops/s  ") == 1, said
        assert len(re.findall(r"^[ab]: \d+ of 12 runs", said, re.MULTILINE)) < 12 and " rep " not in said, said
        tables, paths = said[said.index("suite a: "):].split("\nresults ", 1)
        assert max(map(len, tables.splitlines())) <= 80, tables
        assert "item99" in tables and "items/s" not in tables, tables
        listed = [line.split() for line in ("results " + paths).splitlines() if line]
        assert [kind for kind, _ in listed] == ["results", "charts", "report"] * 2, listed
        assert all(os.path.exists(path) for _, path in listed), listed
        with open(listed[-1][1]) as report:
            assert "<svg" in report.read()


def test_progress_in_place_is_brief_and_leaves_its_last_line():
    with Place("[suite]\nrepetitions = 2\n[scenario x]\nitems = 2\nproduce_time = 200 ms\n") as place:
        said = place.run(0, options=("--brief", "--progress", "always")).said
        assert re.search(r"left  a: [12] of 2 runs", said), said
        assert "a: 2 of 2 runs\n" in said and " rep " not in said, said


def test_every_heading_is_explained():
    with Place("[suite]\nrepetitions = 1\n[scenario x]\nitems = 2, 3\ncapacity = 1, 2\nproducers = 1, 2\n") as place:
        lines = place.run(0, options=("--brief",)).said.splitlines()
        headings = {word for line in lines if line.startswith("scenario ") for word in line.split()}
        explained = {word for line in lines for word in re.findall(r"[^\s,]+", line[:14])}
        assert len(headings) > 10 and headings - explained == {"get50", "get99"}, (headings, lines)
        assert any(line.startswith("put50, put99") and "get" in line for line in lines), lines


def test_no_report_without_plots():
    with Place("[scenario x]\nitems = 2\n") as place:
        assert "report " not in place.run(0).said
        assert not os.path.exists(os.path.join(place.latest(), "report.html"))


def test_failed_runs_are_reported_at_once_and_at_the_end():
    with Place("[suite]\nrepetitions = 2\n[scenario x]\nitems = 2\n") as place:
        place.run(1, "rep 1/2  failed: ", "rep 2/2  failed: ", "2 of 2 runs did not succeed", " --no-plots --brief\n",
                  options=("--brief", "--server-program", "/bin/false"))


def test_an_interrupt_still_shows_the_finished_suites():
    with Place("[scenario x]\nitems = 2\n") as place:
        program = place.start(second_file(place, "[suite]\nrepetitions = 1000\n[scenario x]\nitems = 2\n"), "--brief")
        program.until("b: 1 of 1000 runs")
        program.signal(signal.SIGINT)
        program.ends(130, "suite a: ", "suite b: ", "to resume: ")
        assert program.said.count("\nresults ") == 2, program.said


if __name__ == "__main__":
    main(no_program_left)
