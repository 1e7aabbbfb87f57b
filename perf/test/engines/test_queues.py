#!/usr/bin/python3
"""Queues, batches and acknowledgements in real runs."""
import csv
import pathlib
import tempfile

from checking import execute, folder, in_folder, status_under_faults, unwrapped
from runner import ROOT, main, same, true

TIMED = {"duration": "200 ms", "warmup_time": "50 ms", "drain": "30 s"}
FAULTS = {"duration": "500 ms", "fault_interval": "30 ms", "consume_time": "2 ms", "batch": 3, "record": "yes"}


def scenario(**keys):
    path = pathlib.Path(tempfile.mkdtemp(dir=folder)) / "queue.ini"
    keys = {"storage": "server", "producers": 2, "consumers": 3, "repetitions": 1, **keys}
    path.write_text("[scenario queue]\n" + "".join(f"{key} = {value}\n" for key, value in keys.items()))
    return path


def run(**keys):
    """Run a scenario and return its result rows. row[FILE_NAME] lists the same run's rows in each of the other CSV files."""
    path = scenario(**keys)
    done = execute("run", "--no-plots", "-o", path.parent, path)
    same(done.returncode, status_under_faults(path.parent / "latest") if "faults" in keys else 0, done.stdout + done.stderr)
    # A remedy may advise a larger batch, depending on what limited the run.
    true("batch" in keys or "batch" not in unwrapped(done.stdout).replace("raise batch", ""), "the default batch size is shown")
    files = {file.name: list(csv.DictReader(file.read_text().splitlines())) for file in path.parent.rglob("*.csv")}
    rows = files.pop("performance_results_distributed.csv")
    for row in rows:
        same((row["status"], row["audit"]), ("ok", "ok"), row["status_reason"])
        row.update({name: [line for line in lines if line.get("run_id") == row["run_id"]] for name, lines in files.items()})
    return rows


def count(row, file, operation):
    return sum(int(line["count"]) for line in row[file]
               if (line["operation"], line["clock"]) == (operation, "service") and line.get("phase") != "warmup")


def test_throughput_counts_items_and_latency_counts_calls():
    rows = run(items=50, warmup=9, prefill="half", batch="1, 16", ack="no, yes")
    same([(row["batch"], row["ack"]) for row in rows], [("1", "no"), ("1", "yes"), ("16", "no"), ("16", "yes")])
    for row in rows + run(items=50) + run(items=50, batch=16, storage="shared_memory, variables"):
        same((row["items"], row["operations"], row["redeliveries"]), ("100", "200", ""))
        same(count(row, "operations.csv", "put"), 100 if row["batch"] == "1" else 8)
        same(round(float(row["items_per_second"]) * float(row["total_duration_s"])), 100)


def test_window_ends_with_blocked_producers_or_consumers():
    for row in run(**TIMED, batch=16, consume_time="1 ms", ack="yes") + run(**TIMED, batch=16, produce_time="100 us", monitors=2):
        puts, gets = (count(row, "timeseries.csv", operation) for operation in ("put", "get"))
        same((puts, puts + gets), (int(row["items"]), int(row["operations"])))
        same(puts, 16 * count(row, "operations.csv", "put"))
        true(gets <= puts + 20, "more gets than the puts and the buffers can supply")


def test_open_loop_batches_the_items_that_are_due():
    for row in run(**TIMED, mode="open", arrival="constant", rate="2000/s", max_lag="30 s", batch=8, rtt="4 ms", capacity=100,
                   ack="no, yes"):
        same((row["items"], row["items_unfinished"], count(row, "histograms.csv", "put") < 400), ("400", "0", True))
        same(sum(int(line["count"]) for line in row["histograms.csv"] if line["operation"] == "item"), 400)


def test_killed_consumers_cause_redeliveries():
    # A busy machine can leave too few kills of working consumers. One is not enough: it can follow the acknowledgement.
    for seconds in 0.5, 2, 8:
        row, = run(**FAULTS | {"duration": f"{seconds} s"}, faults="kill", ack="yes", consumers=4)
        kills = sum(fault["victim_place"] == "holding" and int(fault["victim"]) >= int(row["producers"])
                    for fault in row["faults.csv"])
        if kills >= 5:
            return true(int(row["redeliveries"]) > 0, f"no item was delivered again after {kills} kills")
    raise AssertionError("too few consumers were killed at work")


def test_audit_holds_under_other_faults():
    for row in run(**FAULTS, faults="kill+server, all", lease="400 ms", ack="no, yes"):
        true(int(row["faults_done"]) > 0 and int(row["items"]) > 0, f"no fault or no load with faults = {row['faults']}")


def test_settings_that_do_not_apply_are_reported():
    for keys, text in (
        ({"exit": "async"}, "exit is ignored"),
        ({"lend": "yes"}, "lend is ignored"),
        ({"workload": "lock", "duration": "1 s", "batch": 2}, "batch is ignored"),
        ({"engine": "monitor-poll"}, "requires engine = monitor"),
        ({"engine": "local", "batch": 2}, "set batch = 1"),
        ({"engine": "local", "ack": "yes"}, "set ack = no"),
        ({"storage": "variables", "ack": "yes"}, "only with storage = server"),
        ({"storage": "variables", **FAULTS}, "only with storage = server"),
        ({"holders": 1, "duration": "1 s"}, "set holders = 0"),
        ({**FAULTS, "expect": "redeliveries > 0"}, "requires `ack = yes`"),
        ({"items": 1000, "batch": 100, "expect": "put_p99_ns > 0"}, "at most 20."),
        ({"batch": 1001}, "1000"),
    ):
        errors = execute("plan", scenario(**keys)).stderr
        true(text in " ".join(errors.split()), f"{keys}: {errors}")
    same(execute("plan", "--repetitions=6", scenario(workload="mixed", duration="1 s", lend="yes", exit="async")).stderr, "")


def test_other_engines_are_paired_with_the_queue():
    results = ROOT / "perf/test/corpus/csv/measured/queue"
    table = execute("show", results, "--by", "engine").stdout
    same(next(line for line in table.splitlines() if line.startswith("loopback, server, 8x8")).count("["), 2, table)
    true("shared_memory" not in table, table)
    drawn = execute("plot", "--chart", "polling", results, "-o", folder + "/charts")
    true("polling: left out" in drawn.stderr, "NATS is drawn as dmonitor's polling")


if __name__ == "__main__":
    main(in_folder)
