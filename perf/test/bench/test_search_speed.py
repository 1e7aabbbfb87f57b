"""A small run of `make bench-search`."""
import csv
import importlib.util
import pathlib
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True

import search_speed
from runner import BUILD, Skip, main


def benchmark(*words):
    if importlib.util.find_spec("simpy") is None:
        raise Skip("needs python3-simpy3")
    return subprocess.run([sys.executable, search_speed.__file__, "--rows", "2000", *words], capture_output=True, text=True)


def test_the_harness_and_simpy_agree():
    with tempfile.NamedTemporaryFile("r") as samples:
        done = benchmark(BUILD, "--repetitions", "2", "--csv", samples.name)
        assert [row["program"] for row in csv.DictReader(samples) if float(row["cpu_s"]) > 0] == ["harness", "SimPy"] * 2, done
    assert done.returncode == 0 and "run / SimPy: " in done.stdout and "Every search finds" in done.stdout, done


def test_a_different_answer_fails():
    with tempfile.TemporaryDirectory() as build:
        program = pathlib.Path(build, "performance_test")
        program.write_text('#!/bin/sh\n[ "$1" = run ] || exit 0\nmkdir -p "$3/latest"\n'
                           'printf "passing\\n3\\n" > "$3/latest/search.csv"\n')
        program.chmod(0o755)
        done = benchmark(build, "--baseline", build)
    assert done.returncode == 1 and "run / baseline: " in done.stdout and "finds 3 consumers, and SimPy" in done.stderr, done


if __name__ == "__main__":
    main()
