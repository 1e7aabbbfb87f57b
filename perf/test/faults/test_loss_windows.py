#!/usr/bin/python3
"""Kills must hit each step of a busy consumer in proportion to its length, as measured by the consumer itself."""
import collections
import itertools
import math

from checking import in_folder
from external_runs import read
from program_runs import counts_match_the_log, logged, run
from runner import main, true

OPEN = "mode = open; arrival = constant; producers = 1; "


def add_times(totals):
    """Add up the cycles from the start of a job to the start of the same process's next job."""
    jobs = sorted([float(word) for word in line.split()[1:]] for line in logged("times"))
    for (pid, start, claimed, done, acknowledged), following in itertools.pairwise(jobs):
        if following[0] == pid:
            totals.update(cycle=following[1] - start, jobs_lost=claimed - start, jobs_repeated=acknowledged - done)


def check_windows(gap_ms, work_ms, ack_ms):
    """The shares come from complete cycles, so they hold only if a consumer completes many cycles before it is killed."""
    seconds, counts = collections.Counter(), collections.Counter()
    while counts["kills"] < 300:
        row, = run(f"{OPEN}rate = 130/s; consumers = 3; consume_time = {work_ms} ms; duration = 25 s; "
                   "drain = 300 ms; faults = kill; fault_interval = 120 ms; "
                   f"engine_options = requeue=1 gap={gap_ms / 1000} ack={ack_ms / 1000}")
        counts_match_the_log(row)
        add_times(seconds)
        counts.update(kills=sum(fault["victim"] != "0" for fault in read(name="faults")),
                      jobs_lost=int(row["jobs_lost"]), jobs_repeated=int(row["jobs_repeated"]))
    for column in "jobs_lost", "jobs_repeated":
        share = seconds[column] / seconds["cycle"]
        expected = share * counts["kills"]
        text = f"{column}: {counts[column]} in {counts['kills']} kills; a share of {share:.0%} predicts {expected:.0f}"
        print(text)
        true(abs(counts[column] - expected) <= 4 * math.sqrt(expected * (1 - share)) + 1, text)


def test_a_narrow_window_before_the_handler():
    check_windows(2, 10, 8)


def test_a_narrow_window_after_the_handler():
    check_windows(10, 8, 2)


def test_kills_do_not_follow_the_arrivals_at_a_low_rate():
    run(OPEN + "rate = 1/s; consumers = 3; duration = 40 s; drain = 300 ms; faults = kill; fault_interval = 150 ms")
    quarters = collections.Counter(int(fault["at_ns"]) // 250_000_000 % 4 for fault in read(name="faults"))
    expected = quarters.total() / 4
    true(expected > 8 and all(abs(quarters[i] - expected) < 4 * math.sqrt(expected) for i in range(4)), quarters)


if __name__ == "__main__":
    main(fixture=in_folder)
