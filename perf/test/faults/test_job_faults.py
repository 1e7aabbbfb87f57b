#!/usr/bin/python3
"""Faults on engines other than dmonitor: lost and repeated jobs, compared with the engine's own diary."""
import os
import subprocess

from checking import PROGRAM, execute, folder, in_folder
from external_runs import cells, diary, read, run, scenario, write
from runner import main, same, true

LOAD = "mode = open; rate = 400/s; duration = 1 s; consumers = 2; consume_time = 4 ms; fault_interval = 50 ms; drain = 200 ms; "


def test_counts_match_the_diary_when_connections_and_the_server_fail():
    """No worker is killed, so every delivery is a finished job."""
    for keys, column in (("faults = cut; ack = yes; engine_options = diary=diary", "jobs_repeated"),
                         ("faults = server; engine_options = diary=diary late=0.05", "jobs_lost")):
        row, = run(LOAD + keys)
        puts, gets = diary("put"), diary("get")
        same(max(puts.values()), 1, "a put was repeated")
        same(cells([row], "audit", "jobs_lost", "jobs_repeated"),
             [("ok", str(len(set(puts) - set(gets))), str(sum(gets.values()) - len(gets)))])
        true(int(row[column]) > 0 and int(row["sessions_lost"]) > 0, row)
        true("emptying" not in row["quality_reasons"], row["quality_reasons"])
        os.unlink(folder + "/diary")
    recoveries = [int(fault["gone_on_ns"]) for fault in read(name="faults") if fault["gone_on_ns"]]
    true(min(recoveries) > 5e6, f"a recovery is shorter than the start of a Python server: {recoveries}")


def test_a_killed_consumer_loses_its_job_unless_it_acknowledges():
    keys = LOAD.replace("4 ms", "20 ms").replace("400/s", "100/s") + "faults = kill; "
    scenario(keys + "ack = no, yes; expect = jobs_lost <= 0")
    done = execute("run", "-o", "out", "--no-plots", "a.ini")
    lossy, safe = read()
    holding = sum((fault["run_id"], fault["victim_place"]) == (lossy["run_id"], "holding") for fault in read(name="faults"))
    true(0 < int(lossy["jobs_lost"]) <= int(lossy["faults_kill"]) and holding > 0, lossy)
    same(cells([lossy], "status", "jobs_repeated", "lost_items"), [("ok", "0", "")])
    same(cells([safe], "status", "jobs_lost"), [("ok", "0")])
    true(int(safe["faults_kill"]) > 0, safe)
    true(done.returncode == 3 and f"{lossy['jobs_lost']} lost, 0 repeated" in done.stdout + done.stderr, done.stdout + done.stderr)


def test_polling_workers_recover_from_kills():
    row, = run(LOAD + "engine = monitor-poll; poll_interval = 1 ms; faults = kill")
    kills = read(name="faults")
    same(cells([row], "audit", "jobs_repeated", "faults_kill"), [("ok", "0", str(len(kills)))])
    true(kills and all(int(kill["gone_on_ns"]) > 0 for kill in kills), kills)
    true(int(row["jobs_lost"]) <= len(kills) < int(row["items"]), f"a kill loses at most the job of its victim: {row}")


def test_waiting_for_a_late_job_does_not_lower_the_throughput():
    row, = run("mode = open; rate = 100/s; duration = 200 ms; drain = 1500 ms; faults = kill; fault_interval = 1 h; "
               "engine_options = late=1.2")
    true(row["jobs_lost"] == "0" and float(row["total_duration_s"]) < 1.2 and row["resume_ns"] == "", row)
    true(int(row["item_latency_max_ns"]) >= 1.2e9, f"no job was late: {row}")


def test_all_faults_means_those_that_apply():
    row, = run(LOAD + "faults = all; lease = 200 ms; ack = yes")
    same(cells([row], "jobs_lost", "faults_drop", "faults_duplicate"), [("0", "0", "0")])
    true(int(row["faults_done"]) > 0 and int(row["items"]) > 0, row)
    for keys, cause in (("faults = drop", "only dmonitor's messages"),
                        ("server = tcp://127.0.0.1:1; faults = stall", "never stops"),
                        ("engine = sysv; faults = cut", "has no server"),
                        ("engine = null; faults = kill", "transfers no items"), ("faults = kill; holders = 1", "engine = monitor"),
                        ("faults = kill; expect = lost_items <= 0", "jobs_lost and jobs_repeated instead"),
                        ("faults = kill; expect = abandonments <= 0", "expect can never be met")):
        scenario("duration = 1 s; " + keys)
        true(cause in " ".join(execute("plan", "a.ini").stderr.split()), keys)


def test_a_get_that_hangs_or_repeats_for_ever_fails_the_run():
    """Each takes 30 s, so they run at the same time."""
    write("loop.py", "import toy\nlaunch = toy.launch\nclass Client(toy.Client):\n    def get(self, timeout):\n"
          "        self.last = super().get(timeout) or getattr(self, 'last', None)\n        return self.last\n")
    runs = {}
    for file, options, cause in ("toy.py", "get=hang", "get has not returned"), ("loop.py", "none", "still being repeated"):
        scenario(LOAD + "faults = control; engine_options = " + options, file=file)
        os.rename(folder + "/a.ini", f"{folder}/{file}.ini")
        runs[cause] = subprocess.Popen([PROGRAM, "run", "-o", file + ".out", "--no-plots", file + ".ini"], cwd=folder, text=True,
                                       stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    for cause, process in runs.items():
        output = process.communicate()[0]
        true(process.returncode == 1 and cause in output, output)


def test_a_put_that_keeps_failing_after_a_fault_fails_the_run():
    scenario("")
    write("full.py", "import toy\nlaunch = toy.launch\nclass Client(toy.Client):\n    def put(self, item):\n"
          "        if int.from_bytes(item[4:8], 'little') > 350:\n            raise OSError('disk full')\n"
          "        super().put(item)\n")
    row, = run(LOAD + "faults = control", file="full.py", status=1)
    true("disk full" in row["status_reason"], row["status_reason"])


def test_corrupt_items_and_errors_without_a_fault_fail_the_run():
    rows = run(LOAD.replace("50 ms", "1 h") + "faults = kill; engine_options = corrupt=7, put=raise, open=raise", status=1)
    for row, cause in zip(rows, ("corrupt item", "put is broken", "open is broken"), strict=True):
        true(row["status"] == "failed" and cause in row["status_reason"], row["status_reason"])


if __name__ == "__main__":
    main(fixture=in_folder)
