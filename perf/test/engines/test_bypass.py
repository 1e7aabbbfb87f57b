#!/usr/bin/python3
"""A run must not pass if its simulated network or its faults missed the engine's client."""
from checking import execute, in_folder
from external_runs import cells, read, run
from runner import ROOT, main, same, true

ENGINE = ROOT / "perf/test/support/detour_engine.py"
ITEMS = "rtt = 1 ms; items = 20; warmup = 0; "
LOCKS = "rtt = 1 ms; workload = lock; duration = 200 ms; warmup_time = 0; "
CUTS = "faults = cut; fault_interval = 20 ms; duration = 300 ms; drain = 100 ms; "
OPEN = "mode = open; arrival = constant; producers = 1; rate = 100/s; "


def shown(*options):
    return " ".join(execute("show", *options, "out/latest").stdout.split())


def bypasses(keys, *subjects):
    rows = run(keys, "lock", ENGINE, status=1)
    same(sorted(row["status_reason"].split(" bypassed the proxy")[0] for row in rows), list(subjects))
    true("use only the host and port" in shown(), shown())


def test_either_role_bypasses_the_rtt():
    bypasses(ITEMS + "engine_options = direct=consumer, direct=producer", "a consumer's jobs", "a producer's jobs")


def test_heartbeats_do_not_hide_a_bypass():
    bypasses(CUTS + OPEN + "payload = 256 B; engine_options = direct=consumer heartbeat=1", "a consumer's jobs")


def test_lockers_bypass_the_rtt():
    bypasses(LOCKS + "processes = 2; engine_options = direct=locker heartbeat=1", "a locker's requests")
    bypasses("rtt = 1 ms; workload = killed_holder; kills = 1; engine_options = direct=locker", "a locker's requests")


def test_batches_idle_workers_and_child_processes_pass():
    run(ITEMS + "consumers = 2; engine_options = batch=20, short=1", "lock", ENGINE)


def test_references_to_jobs_are_only_suspect():
    row, = run(ITEMS + "payload = 1 KiB; engine_options = files=1", "lock", ENGINE)
    true("bypass" in row["quality_codes"] and "payload bypassed" in shown(), shown())


def test_a_cached_lock_passes():
    run(LOCKS + "processes = 1; engine_options = cache=1", "lock", ENGINE)


def test_a_producer_that_never_connects_loses_its_jobs_and_is_never_cut():
    row, = run(CUTS + OPEN + "engine_options = batch=1000 short=1", "lock", ENGINE)
    true(int(row["jobs_lost"]) > 0, row)
    faults = read(name="faults") if row["faults_done"] != "0" else []
    same(cells(faults, "victim"), [("1",)] * int(row["faults_done"]))


def test_a_run_without_an_injected_fault_is_undecided():
    rows = run(OPEN + "faults = kill; fault_interval = 60 s; duration = 100 ms; drain = 100 ms", "lock", ENGINE, status=4)
    same(cells(rows, "faults_done"), [("0",)])
    true("UNDECIDED No fault was injected" in shown() and "PASS" not in shown(), shown())
    true("0 / 0" not in shown("--faults"), shown("--faults"))


if __name__ == "__main__":
    main(fixture=in_folder)
