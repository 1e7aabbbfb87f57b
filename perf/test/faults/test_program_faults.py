#!/usr/bin/python3
"""Defects that a run with faults must not miss, planted in toy_program.py."""
import json
import pathlib
import re

from checking import execute, folder, in_folder
from external_runs import cells, read
from program_runs import FAULTS, PROBE, contains, counts_match_the_log, declare, harness, logged
from runner import ROOT, main, same, slow, true

OPEN = "mode = open; arrival = constant; producers = 1; "
CI_LINE = re.search(r"In CI,[^`]*`(expect = [^`]*)`", (ROOT / "docs/faults.md").read_text("utf-8"))[1]


def judge(keys, enough=lambda row: int(row["faults_on_jobs"]) >= 2):
    """Run until enough faults have hit their target. Return the row, the verdict and the exit status."""
    for seconds in 1.5, 4, 12:
        declare(keys.replace("1.5 s", f"{seconds} s"))
        done = execute("run", "-o", "out", "--no-plots", "s/a.ini")
        row, = read()
        true(row["faults_on_jobs"] or logged("broken"), done.stdout + done.stderr)
        if enough(row):
            return row, json.loads(pathlib.Path(folder, "out/latest/answer.json").read_text())["verdict"], done.returncode
    raise AssertionError("too few faults")


@slow
def test_consumers_that_stop_taking_jobs_are_named():
    row, verdict, status = judge(FAULTS + "faults = oom; engine_options = fork=1 requeue=1 stuck=1; expect = jobs_lost <= 0",
                                 lambda _: logged("stuck"))
    stuck = logged("stuck").total()
    same((verdict, status, row["consumers_stuck"], row["jobs_lost"]), ("FAIL", 1, str(stuck), "0"))
    contains(row["status_reason"], f"{stuck} of 3 consumers", "the pool is broken")
    contains(harness("show", "out/latest"), "in 1 of 1 run (1 failed, and so cannot meet it)")
    victims = [fault["victim"] for fault in read(name="faults")]
    same([victims.count(number) for number in re.findall(r"consumer (\d)", row["status_reason"])], [1] * stuck)


@slow
def test_consumers_are_not_accused_of_a_stuck_producer():
    row, verdict, _ = judge(FAULTS + "faults = oom; engine_options = fork=1 requeue=1 hang=1", lambda row: row["faults_oom"] != "0")
    same((verdict, int(row["consumers_stuck"] or 0)), ("FAIL", 0))
    contains(row["status_reason"], "no producer put a job")


def test_standby_consumers_are_not_accused():
    row, verdict, _ = judge(FAULTS.replace("40/s", "10/s") + "faults = oom; engine_options = fork=1 requeue=1 active=1")
    same((verdict, row["consumers_stuck"]), ("PASS", "0"), row["status_reason"])


@slow
def test_standby_consumers_that_have_had_a_job_take_over_in_the_check():
    row, verdict, _ = judge(FAULTS.replace("40/s", "10/s") + "faults = kill; engine_options = requeue=1 active=1")
    same((verdict, row["consumers_stuck"]), ("PASS", "0"), row["status_reason"])


def test_slow_consumers_are_not_accused_even_if_a_probe_job_exceeds_a_time_limit():
    row, verdict, _ = judge(FAULTS.replace("40/s", "10/s") + "faults = oom; engine_options = fork=1 requeue=1 slow=1 limit=0.3")
    same((verdict, row["sessions_lost"]), ("PASS", "0"), row["status_reason"])


def test_a_consumer_that_exits_instead_of_taking_a_probe_job_counts_as_restarted():
    row, _, status = judge(FAULTS + "faults = oom; engine_options = fork=1 requeue=1 quit=1; expect = sessions_lost <= 0")
    same((logged("quit").total(), row["sessions_lost"], status), (1, "1", 3))


def test_a_replacement_that_crashes_at_its_start_counts_as_restarted():
    row, _, _ = judge(FAULTS + "faults = kill; engine_options = requeue=1 restart=crash", lambda _: logged("broken"))
    same(int(row["sessions_lost"]), logged("broken").total())


@slow
def test_a_replacement_that_hangs_at_its_start_fails_the_run():
    row, verdict, _ = judge(FAULTS + "faults = kill; engine_options = requeue=1 restart=hang", lambda _: logged("broken"))
    same(verdict, "FAIL")
    contains(row["status_reason"], "consumer", "did not call")


def test_probe_jobs_differ_and_are_not_counted():
    row, verdict, status = judge(FAULTS.replace("producers = 1", "producers = 2")
                                 + "faults = oom; engine_options = fork=1 requeue=1; " + CI_LINE)
    same((verdict, status, int(row["items"])), ("PASS", 0, logged("put").total()))
    log = pathlib.Path(folder, "s/log").read_text()
    probes = re.findall(rf"put ({PROBE}.*)", log)
    true(len(probes) == len(set(probes)) >= 2 * 3 and f"done {PROBE}" in log, log)


def test_oom_kills_only_the_process_of_the_job():
    row, verdict, _ = judge(FAULTS + "faults = oom; engine_options = fork=1")
    counts_match_the_log(row)
    same((verdict, logged("start").total(), row["faults_oom"]), ("LOST", 4, row["faults_done"]))


def test_oom_restarts_a_single_process_and_ends_its_work():
    row, _, _ = judge(OPEN + "rate_profile = 100/s for 10 ms then 0/s; consume_time = 1 h; duration = 1.5 s; faults = oom; "
                      "fault_interval = 20 ms; drain = 100 ms", lambda row: row["faults_oom"] != "0")
    same(cells([row], "status", "jobs_lost", "sessions_lost", "consumers_stuck"), [("ok", "1", "1", "0")])
    true(float(row["total_duration_s"]) < 30 and logged("start").total() == 3, row)
    contains(harness("show", "--faults", "out/latest"), "Programs exited or failed to start 1 time after a fault")


@slow
def test_a_kill_right_after_oom_does_not_interrupt_the_job_again():
    row, _, _ = judge(OPEN + "rate_profile = 20/s for 1 s then 0/s; consumers = 2; consume_time = 2 s; duration = 1.5 s; "
                      "faults = oom+kill; fault_interval = 10 ms; drain = 100 ms; engine_options = fork=1 rest=0.05",
                      lambda row: row["faults_oom"] != "0")
    interrupted = len(logged("taken") - logged("done"))
    true(0 < int(row["faults_on_jobs"]) <= interrupted, (row["faults_on_jobs"], interrupted))


def test_all_faults_omits_terminate_and_oom():
    row, _, _ = judge(FAULTS + "faults = all; lease = 200 ms", lambda row: int(row["faults_done"]) >= 8)
    same(cells([row], "faults_terminate", "faults_oom"), [("0", "0")])


@slow
def test_a_reply_to_an_orphan_leaves_the_job_unknown():
    keys = FAULTS + "faults = terminate; lease = 1 h; engine_options = helper=1"
    row, verdict, _ = judge(keys)
    true(0 < int(row["jobs_unknown"]) <= len(logged("put") - logged("done")) - int(row["jobs_lost"]), row)
    same(verdict, "UNDECIDED" if row["jobs_lost"] == "0" else "LOST")
    same(judge(f"{keys}; {CI_LINE}")[1:], ("FAIL", 3))
    same(judge(f"{keys} requeue=1; {CI_LINE}")[1:], ("PASS", 0))


def test_the_ci_line_fails_if_no_fault_interrupts_a_job():
    row, verdict, status = judge(FAULTS.replace("80 ms", "0") + "faults = kill; engine_options = requeue=1; " + CI_LINE,
                                 lambda row: row["faults_done"] != "0")
    same((row["jobs_lost"], row["faults_on_jobs"], verdict, status), ("0", "0", "FAIL", 3))


if __name__ == "__main__":
    main(fixture=in_folder)
