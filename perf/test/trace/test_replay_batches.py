"""Trace rows that arrive together and are put as one batch."""
import csv
import itertools
import pathlib

from checking import execute, folder, in_folder
from runner import main, same, true

SCENARIO = """[suite]
repetitions = 1
[scenario a]
clock = virtual
storage = server
producers = 1
consumers = 1
batch = 4
trace = log.csv
trace_time = at * 1 s
trace_work = work * 1 s
"""


def test_each_item_of_a_batch_has_the_work_of_its_row():
    works = [1, 2, 4, 8]
    pathlib.Path(folder, "log.csv").write_text("at,work\n" + "".join(f"0,{work}\n" for work in works))
    pathlib.Path(folder, "a.ini").write_text(SCENARIO)
    done = execute("run", "-o", "out", "--no-plots", "a.ini")
    same(done.returncode, 0, done.stdout + done.stderr)
    with open(f"{folder}/out/latest/performance_results_distributed.csv", encoding="utf-8") as file:
        row, = csv.DictReader(file)
    finishes = list(itertools.accumulate(works))
    for column, seconds in ("job_latency_mean_ns", sum(finishes) / len(works)), ("job_latency_max_ns", finishes[-1]):
        true(abs(int(row[column]) / 1e9 - seconds) < 0.01, f"{column} is {row[column]}, expected {seconds} s")


if __name__ == "__main__":
    main(in_folder)
