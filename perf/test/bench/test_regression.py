"""Parts of `make bench-regression`, with slowdowns that are far larger than any noise."""
import shutil
import subprocess
import sys
from pathlib import Path

sys.dont_write_bytecode = True

import regression
import regression_methods as methods
from checking import folder, in_folder
from runner import BUILD, Skip, main, same


def table(*words):
    text = subprocess.check_output([sys.executable, regression.__file__, BUILD, "--output", folder, *words], text=True)
    return [line.strip("| ").split(" | ") for line in text.splitlines()[2:]]


def test_every_method_measures_a_planted_slowdown():
    if shutil.which("hyperfine") is None:
        raise Skip("needs hyperfine")
    methods.RUNS, methods.SERIES_PAIRS, methods.ITEMS["engine"] = 6, 3, 500
    methods.TIMED = ("--set", "duration=400ms", "--set", "warmup_time=0")
    for name, method in regression.METHODS.items():
        with regression.set_up(Path(BUILD).resolve(), "engine/work-10", 100_000) as setup:
            outcome = method(setup)
        assert outcome.ratio < 0.7 and outcome.verdict != "not slower", (name, outcome)


def test_a_step_is_resumed():
    Path(folder, "amounts.json").write_text('{"server/work-10": 500000}')
    for trials in "1", "2":
        row, = table("server/work-10", "--method", "against", "--trials", trials)
        same(sum(map(int, row[2:5])), int(trials))
        assert float(row[-1].split()[0]) < -30, row


def test_a_late_verdict_counts_only_if_it_is_wrong():
    trials = [f"server/same-5,against,{seconds},{verdict},1.1,{low},1.2"
              for seconds, verdict, low in ((29, "not slower", 1.05), (31, "not slower", 0.99), (33, "slower", 0.9))]
    Path(folder, "trials.csv").write_text("\n".join([",".join(regression.COLUMNS), *trials]))
    same(table("--trials", "0"), [["server/same-5", "against", "1", "1", "1", "1", "31", "+10.0 ± 0.0"]])


if __name__ == "__main__":
    main(in_folder)
