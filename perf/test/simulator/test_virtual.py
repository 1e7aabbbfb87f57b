"""Tests of simulated runs (clock = virtual): coverage, the cost model, determinism, labels, limits and calibration."""
import contextlib
import csv
import os
import pathlib
import re
import signal
import sys
import tempfile

sys.dont_write_bytecode = True

from joining import Program, no_program_left
from runner import BUILD, Skip, main

RESULTS = "performance_results_distributed.csv"
HEAD = "[suite]\nrepetitions = 1\n[defaults]\nclock = virtual\n"
TIMED = "duration = 1 s; warmup_time = 100 ms; "
COSTS = ("server_message", "server_kib", "client_call", "client_message", "wakeup", "commit", "commit_change", "sync")
FREE = "".join(f"cost_{cost} = {int(cost == 'client_call')} ns\n" for cost in COSTS)
ENDLESS = "workload = lock; duration = 10 h; warmup_time = 1 s; interval = 1 min"


def tool(*words, code=0, within=()):
    program = Program("performance_test", *map(str, words), within=within)
    program.ends(code, seconds=300)  # a large matrix under a sanitizer
    return program.said


@contextlib.contextmanager
def scenario(keys, defaults=""):
    with tempfile.TemporaryDirectory() as folder:
        file = pathlib.Path(folder, "a.ini")
        file.write_text(f"{HEAD}{defaults}[scenario a]\n" + keys.replace("; ", "\n") + "\n")
        yield file


def results_of(file, *options, **how):
    tool("run", "--no-plots", "-o", file.parent, file, *options, **how)
    return (file.parent / "latest").resolve()


def read(folder, name=RESULTS):
    with open(folder / name, newline="") as file:
        return list(csv.DictReader(file))


def simulate(keys, defaults=""):
    with scenario(keys, defaults) as file:
        rows = read(results_of(file))
    assert rows and all((row["status"], row["audit"]) == ("ok", "ok") for row in rows), rows
    return rows


def near(row, column, expected, tolerance=0.01):
    assert abs(float(row[column]) / expected - 1) <= tolerance, (column, row[column], expected)


def test_every_supported_combination_passes_its_audit():
    network = "rtt = 2 ms; jitter = 1 ms; journal = none, full; producers = 3; consumers = 2; lend = no, yes; "
    network += "cost_client_call = 20 us; "
    both = "engine = monitor, monitor-poll; poll_interval = 5 ms; storage = shared_memory, variables, server; "
    skip = "skip = engine=monitor-poll storage=server"
    assert len(simulate(network + both + "items = 50; warmup = 5; prefill = none, half; " + skip)) == 28
    assert len(simulate(TIMED + network + both + "workload = producer_consumer, lock, ping_pong, broadcast, mixed; "
                        f"processes = 4; monitors = 2; mode = closed, open; {skip}, workload=ping_pong mode=open")) == 90
    simulate(TIMED + "rtt = 1 ms; storage = server; consumers = 3; batch = 1, 7; ack = no, yes; mode = closed, open; "
             "rate_profile = 100/s for 200 ms then 5000/s for 100 ms")


def test_crashes_and_cuts_pass_the_audit():
    keys = "duration = 12 s; rtt = 5 ms; faults = kill, cut; producers = 3; consumers = 3; "
    rows = simulate(keys + "storage = shared_memory, variables; exit = confirmed; lend = no, yes; holders = 1; "
                    "expect = jobs_lost >= 0")
    rows += simulate(keys + "storage = server; ack = yes; consume_time = 20 ms")
    for row in rows:
        assert int(row["faults_done"]) > 30 and row["rounds"] == "2", row
        effect = "sessions_resumed" if row["faults"] == "cut" else "redeliveries" if row["ack"] == "yes" else "abandonments"
        assert int(row[effect]) > 5, (effect, row)


def test_an_item_sent_to_a_killed_idle_consumer_passes_the_audit():
    row, = simulate("duration = 20 s; rtt = 20 ms; faults = kill; fault_interval = 100 ms; storage = server; ack = yes; "
                    "consumers = 4; mode = open; rate = 20/s")
    assert int(row["faults_done"]) > 30 and row["jobs_lost"] == "0", row


def test_a_long_think_time_does_not_prolong_a_round():
    row, = simulate("workload = lock; processes = 1100; think = exp(5 s); duration = 20 s; faults = cut")
    near(row, "total_duration_s", 20, 0.02)
    near(row, "ops_per_second", 220, 0.05)


def test_thinking_workers_are_not_taken_for_stuck():
    row, = simulate("workload = lock; processes = 20; monitors = 20; think = exp(1 min); duration = 2 min; faults = kill")
    assert int(row["faults_done"]) >= 10, row


def test_the_time_to_stop_many_consumers_is_not_measured():
    for row in simulate("storage = server; producers = 20; consumers = 600; rtt = 20 ms; mode = open; rate = 100/s; "
                        "duration = 20 s; lease = 1 h; faults = none, control; cost_server_message = 1 ms"):
        near(row, "operations", 4000, 0.03)
        # Each item costs the server four messages of 1 ms, so 100 items/s keep it 40 % busy. The run with faults has no warm-up,
        # so the initial gets of its 600 consumers are measured too.
        near(row, "server_busy_ratio", 0.40 if row["rounds"] == "" else 0.44, 0.06)


def test_expired_leases_do_not_stop_the_clock():
    row, = simulate("workload = lock; processes = 4; rtt = 40 ms; lease = 200 ms; duration = 5 s; faults = cut")
    assert int(row["sessions_lost"]) > 0, row
    with scenario("workload = lock; duration = 10 s; cost_server_message = 1 s") as file:
        assert "session" in read(results_of(file, code=1))[0]["status_reason"]


def test_a_queue_that_outlasts_the_drain_is_suspect():
    row, = simulate("workload = lock; processes = 3000; rtt = 800 ms; duration = 10 s; warmup_time = 1 s; drain = 2 s; "
                    "exit = async")
    assert row["quality_reasons"].startswith("unfinished: 2997 operations"), row["quality_reasons"]


def test_a_loan_lasts_a_quarter_of_a_round_trip():
    row, = simulate("workload = lock; lend = yes; rtt = 40 ms; hold = 100 us; duration = 20 s")
    near(row, "ops_per_second", 100 / 0.05, 0.03)


def test_merge_refuses_the_same_simulation_twice():
    with scenario("items = 5") as file:
        first, same, other = (results_of(file, "--set", f"seed={seed}") for seed in (1, 1, 2))
        assert "with another seed" in tool("merge", "-o", file.parent, first, same, code=2)
        tool("merge", "--no-plots", "-o", file.parent, first, other)


def test_charts_of_many_workers_stay_readable():
    with scenario("workload = lock; processes = 10, 2000; think = exp(1 s); duration = 2 s") as file:
        folder = results_of(file)
        tool("plot", folder)
        assert ">2k<" in (folder / "charts/throughput.svg").read_text()
        lines = (folder / "charts/fairness.dat").read_text().splitlines()
        waits_ms = [float(line.split(",")[2]) for line in lines if line[:1].isdigit()]
        assert len(waits_ms) < 420
        near(read(folder)[1], "longest_wait_ns", max(waits_ms) * 1e6, 1e-5)


def test_plan_reports_what_is_not_supported():
    for setting in ("engine = local", "workload = killed_holder", "workers = joined; storage = server", "link = curve",
                    "server = tcp://127.0.0.1:1", "transport = ipc", "faults = kill+pause", "journal = etcd", "record = yes"):
        with scenario("duration = 1 s; clock = real, virtual; " + setting) as file:
            output = tool("plan", file)
        assert output.count(f"(not supported): clock = virtual supports only {setting.split()[0]} = ") == 1, output
    with scenario("clock = real, virtual; producers = 1025; items = 1") as file:
        assert [row["status"] for row in read(results_of(file))] == ["not supported", "ok"]
    with scenario("clock = real; producers = 1, 1025") as file:
        assert "a.ini:7: scenario a: a real run supports at most 1024 producers" in tool("plan", file, code=2)
    with scenario("clock = real; cost_sync = 5 ms") as file:
        assert re.search("warning.*cost_sync", tool("plan", file))


def test_each_cost_is_charged_as_documented():
    lock = TIMED + "workload = lock; processes = 1; exit = confirmed; "
    for keys, enter_ms, busy in (("cost_server_message = 1 ms", 2, 1), ("cost_client_message = 1 ms", 2, 0),
                                 ("cost_client_call = 1 ms", 1, 0), ("cost_client_call = 1 ms; lend = yes", 1, 0),
                                 ("rtt = 3 ms; cost_wakeup = 1 ms", 5, 0),
                                 ("cost_client_call = 1 ms; cost_wakeup = 1 ms; cost_commit = 1 ms", 1, 0),
                                 ("journal = process; cost_commit = 1 ms; cost_sync = 2 ms; rtt = 1 ms", 2, 0.5),
                                 ("journal = full; cost_commit = 1 ms; cost_sync = 2 ms", 3, 1),
                                 ("journal = process; cost_commit_change = 1 ms", 3, 1)):
        row, = simulate(lock + keys, FREE)
        near(row, "enter_mean_ns", enter_ms * 1e6)
        assert abs(float(row["server_busy_ratio"]) - busy) < 0.01, (keys, row["server_busy_ratio"])
    row, = simulate(TIMED + "storage = server; payload = 100 KiB; cost_server_kib = 10 us", FREE)
    near(row, "ops_per_second", 1000)
    row, = simulate(lock + "rtt = 1 ms; jitter = 500 us", FREE)
    near(row, "enter_mean_ns", 1e6, 0.03)
    assert 1.4e6 < int(row["enter_max_ns"]) <= 1.5e6, row


def test_former_default_costs_keep_their_point_ids_and_draw_no_warning():
    def ids(keys):
        with scenario("clock = real, virtual; journal = process; items = 100; " + keys) as file:
            return re.findall(r"\b[0-9a-f]{16}\b", tool("plan", file))
    real, simulated = ids("")
    assert ids("cost_commit = 45 us; cost_commit_change = 3 us") == [real, simulated]
    assert {real, simulated} < set(ids("cost_commit = 4 us, 45 us"))
    with scenario("clock = real; items = 1") as file:
        resolved = results_of(file) / "resolved.ini"
        resolved.write_text(re.sub("cost_commit = .*", "cost_commit = 45 us", resolved.read_text()))
        assert "warning" not in tool("plan", resolved)


def test_waiting_requests_share_a_commit():
    one, many, full = simulate(TIMED + "workload = lock; processes = 1, 50, 1000; monitors = 1000; exit = confirmed; "
                               "journal = process; cost_commit = 5 ms; cost_client_message = 1 us", FREE)
    near(one, "ops_per_second", 100)
    near(many, "ops_per_second", 5000)
    # a journal commit holds at most 1,000 changes, and each request makes three
    near(full, "ops_per_second", 100 * 1000 / 3, 0.02)


def test_idle_clients_send_heartbeats():
    row, = simulate("workload = lock; processes = 100; think = 9 s; lease = 3 s; duration = 10 s; warmup_time = 1 s; "
                    "exit = async; cost_server_message = 1 ms")
    near(row, "server_busy_ratio", 100 * 2 * 0.001, 0.15)


def test_one_seed_gives_identical_measurements():
    def measurements(folder):
        return {name: [{column: cell for column, cell in row.items() if column not in ("run_id", "started_at_utc")}
                       for row in read(folder, name)] for name in os.listdir(folder) if name.endswith(".csv")}

    with scenario("duration = 20 s; workload = mixed; consumers = 3; rtt = 40 ms; jitter = 20 ms; hold = exp(1 ms); "
                  "storage = variables, server; faults = none, kill+cut; fault_interval = 1 ms; "
                  "samples = 500; mode = closed, open; arrival = poisson; expect = jobs_lost >= 0") as file:
        first = measurements(results_of(file))
        assert {"samples.csv", "faults.csv", "timeseries.csv", "workers.csv"} <= {name for name in first if first[name]}
        assert first == measurements(results_of(file, within=("env", "DMONITOR_LEASE_ONLY=1")))
        assert first["histograms.csv"] != measurements(results_of(file, "--set", "seed=2"))["histograms.csv"]


def test_only_the_columns_of_the_machine_are_empty():
    with scenario("clock = real, virtual; rtt = 1 ms; items = 20") as file:
        folder = results_of(file)
        real, simulated = read(folder)
        worker = read(folder, "workers.csv")[-1]
    of_machine = {"server_cpu_ns", "workers_cpu_ns", "server_cpu_per_operation_ns", "start_skew_ns", "host_steal_ratio",
                  "others_cpu_ratio", "cpu_wait_ratio", "throttled_ns", "load_avg_1m", "involuntary_switches", "hosts",
                  "server_max_rss_kib", "harness_cpu_ns", "timer_pair_p50_ns", "window_slope_per_s", "rtt_measured_ns",
                  "proxy_lag_mean_ns", "proxy_cpu_ratio", "cpu_busy_ratio", "quality_reasons", "quality_codes"}
    assert {column for column in real if real[column] and not simulated[column]} <= of_machine
    assert not any(simulated[column] for column in of_machine), simulated
    assert (real["clock"], simulated["clock"], real["cost_sync_ns"], real["server_busy_ratio"]) == ("real", "virtual", "", "")
    assert (worker["cpu_ns"], worker["host"]) == ("", ""), worker


def test_rows_tables_and_charts_say_that_they_are_simulated():
    with scenario(TIMED + "engine = monitor, monitor-poll; poll_interval = 1 ms; producers = 1, 2; rtt = 1 ms; "
                  "samples = 5; repetitions = 3") as file:
        assert "12 of 12 runs (simulated)" in tool("run", "-o", file.parent, file)
        folder = file.parent / "latest"
        for table in folder.glob("*.csv"):
            assert all("simulated" in line for line in table.read_text().splitlines()[1:]), table
        charts = list(folder.glob("charts/*.svg"))
        assert len(charts) > 5 and all("a (simulated)" in chart.read_text() for chart in charts)
        assert "a (simulated)" in (folder / "report.html").read_text().split("<header>")[1].split("</header>")[0]
        for words in (["show"], ["show", "--by", "workers"], ["show", "--systems"], ["compare", "--by", "engine"]):
            for form in ("text", "csv"):
                assert "simulated" in tool(*words, "--format", form, folder), (words, form)
    with scenario("items = 5; producers = 1, 2; [scenario b]; extends = a; clock = real") as file:
        folder = results_of(file)
        tool("plot", folder)
        chart = (folder / "charts/throughput.svg").read_text()
        assert "(partly simulated)" in chart and "a, simulated" in chart and "b, simulated" not in chart


def test_an_interrupt_stops_a_long_run_that_shows_progress():
    with scenario(ENDLESS) as file:
        program = Program("performance_test", "run", "-o", str(file.parent), str(file))
        program.until("/10 h")
        program.signal(signal.SIGINT)
        program.ends(130, "to resume: ")


def test_a_killed_simulator_fails_the_run():
    with scenario(ENDLESS) as file:
        program = Program("performance_test", "run", "--progress", "always", "-o", str(file.parent), str(file))
        program.until("simulated:")
        os.kill(int(program.children()[0]), signal.SIGKILL)
        program.ends(1, "the simulator was killed by signal 9")


def test_a_run_that_cannot_fit_is_refused_or_stopped():
    small = ("prlimit", f"--rss={60 << 20}")
    with scenario("workload = lock; duration = 1 s; processes = 1, 100000") as file:
        for words in (["plan"], ["run", "-o", file.parent]):
            assert "simulating 100000 workers needs about" in tool(*words, file, code=2, within=small)
        assert os.listdir(file.parent) == ["a.ini"]
    # Lock caching (lend) makes this run do more operations than the memory estimate assumes. The run therefore passes the check
    # at the start, and runs out of memory later.
    with scenario("lend = yes; rtt = 20 ms; capacity = 50000; duration = 1 h; warmup_time = 1 s; exit = async; "
                  "interval = 1 min") as file:
        assert "has used the available 57 MB" in tool("run", "-o", file.parent, file, code=1, within=small)


def test_a_timed_run_fits_a_limited_address_space():
    if b"__asan_init" in pathlib.Path(BUILD, "simulator").read_bytes():
        raise Skip("the address sanitizer needs more address space")
    with scenario(TIMED + "producers = 2; consumers = 2") as file:
        free, limited = (read(results_of(file, within=within))[0] for within in ((), ("prlimit", f"--as={1 << 30}")))
    assert (limited["status"], limited["ops_per_second"]) == ("ok", free["ops_per_second"]), limited


def test_the_memory_estimate_counts_the_whole_trace():
    with scenario("storage = server; trace = log.csv; trace_time = t * 1 s; duration = 10 s") as file:
        file.with_name("log.csv").write_text("t\n" + "".join(f"{second}\n" for second in range(62500)))
        for volume, megabytes in (100, 34 + 2), (300, 34 + 2 + 12):
            output = tool("plan", "--set", f"trace_volume={volume} %", file, code=2, within=("prlimit", "--rss=1000000"))
            assert f"needs about {megabytes} MB" in output, output


def test_calibrate_writes_a_file_to_include():
    with scenario("include = costs.ini; items = 100") as file:
        costs = file.parent / "costs.ini"
        before = file.read_text()
        assert "not a calibration file" in tool("calibrate", "-o", file, code=2) and file.read_text() == before
        assert "round 1" not in tool("calibrate", "-o", file.parent / "missing/costs.ini", code=1)
        tool("calibrate", "--quick", "-o", costs)
        written = costs.read_text()
        assert tuple(re.findall(r"^cost_(\w+)", written, re.MULTILINE)) == COSTS, written
        program = Program("performance_test", "calibrate", "-o", str(costs))
        program.until("round 1")
        program.signal(signal.SIGINT)
        program.ends(130)
        assert costs.read_text() == written and len(os.listdir(file.parent)) == 2
        assert "warning" not in tool("plan", file)
        number, unit = re.search(r"server_message *= (\S+) (\S+)", written).groups()
        near(read(results_of(file))[0], "cost_server_message_ns", float(number) * {"ns": 1, "us": 1e3, "ms": 1e6}[unit])


if __name__ == "__main__":
    main(no_program_left)
