"""Tests of scenario keys: each parameter combination keeps the ID (point_id) that earlier releases gave it, ignored settings
cause warnings, impossible combinations are detected, and result columns that do not apply are empty."""
import csv
import glob
import io
import os
import re
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True

from checking import PROGRAM, unwrapped
from runner import ROOT, main, same, true

CORPUS = ROOT / "perf/test/corpus"
TIMED = "duration = 1 s; "
ITEMS = "items = 100; "
EXISTING = "server = tcp://127.0.0.1:9; "  # only planned, never connected to


def harness(folder, text, *words, verb="plan"):
    """Write `text` to a scenario file, with a newline for each "; ", and run the subcommand `verb` on that file."""
    with open(os.path.join(folder, "s.ini"), "w") as file:
        file.write(text.replace("; ", "\n") + "\n")
    return subprocess.run([PROGRAM, verb, "s.ini", *words], cwd=folder, capture_output=True, text=True, timeout=120)


def plan(text, *words, verb="plan"):
    with tempfile.TemporaryDirectory() as folder:
        with open(os.path.join(folder, "rate.inc"), "w") as file:
            file.write("\nrate = 5/s\n")
        return harness(folder, text, *words, verb=verb)


def warned(done):
    """Return "LOCATION WORD" for each warning that the finished process printed, where WORD is the message's first word."""
    true(done.returncode in (0, 1), done.stderr)
    return [" ".join(found) for found in re.findall(r"^(.*): warning: ([-\w]+)", done.stderr, re.M)]


def rows(folder):
    with open(os.path.join(folder, "results", "latest", "performance_results_distributed.csv")) as file:
        return list(csv.DictReader(file))


def resolved_file(keys):
    """The resolved.ini that the release of point-ids.txt stored for a scenario with these keys."""
    stored = (CORPUS / "csv/measured/waiting/resolved.ini").read_text().split("\n\n")[2]
    settings = dict(line.split(" = ") for line in stored.splitlines()[1:])
    settings |= dict(producers=1, consumers=1, items=100, capacity=10, warmup=0, repetitions=1)
    settings |= dict(key.split("=") for key in keys)
    return "[suite]\nschema = 1\n[scenario s]\n" + "".join(f"{key} = {value}\n" for key, value in settings.items())


def test_released_point_ids_stay_the_same():
    with open(os.path.join(CORPUS, "point-ids.txt")) as file:
        pins = [line.split() for line in file if not line.startswith("#")]
    with tempfile.TemporaryDirectory() as folder:
        for number, (_, *keys) in enumerate(pins):
            with open(os.path.join(folder, f"{number}.ini"), "w") as file:
                file.write(resolved_file(keys))
        done = subprocess.run([PROGRAM, "plan", "--format", "csv", *(f"{i}.ini" for i in range(len(pins)))],
                              cwd=folder, capture_output=True, text=True, timeout=120)
    points = list(csv.DictReader(io.StringIO(done.stdout)))
    same(len(points), len(pins), done.stderr)
    for point, (point_id, *keys) in zip(points, pins):
        if not re.search("has no engine|cannot load engine", point.get("cannot_run", "")):
            same(point["point_id"], point_id, keys)


def test_each_key_warns_only_where_it_is_ignored():
    faulty = TIMED + "faults = kill; "
    lock = TIMED + "workload = lock; "
    kills = "workload = killed_waiter; "
    cases = (  # the setting, a scenario that ignores it, and one that uses it
        ("producers = 2", lock, ""), ("consumers = 2", kills, TIMED), ("payload = 1 KiB", lock, ""),
        ("capacity = 3", "engine = null; ", "engine = local; "), ("items = 5", faulty, ""),
        ("warmup = 5", TIMED, ""), ("prefill = half", "capacity = 1; ", ""),
        ("exit = async", "engine = monitor-poll; ", "engine = nats; "), ("transport = ipc", "engine = local; ", ""),
        ("transport = ipc", EXISTING, ""), ("transport = ipc", "link = curve; ", "link = zeromq; "),
        ("link = zeromq", "engine = nats; ", EXISTING), ("link = curve", EXISTING, ""),
        ("lend = yes", "engine = monitor-poll; ", EXISTING), ("tenure = 100 us", "lend = no; ", ""),
        ("exit = async", "lend = adaptive; ", ""),
        ("tenure = 1 ms", EXISTING + "lend = yes; ", "lend = yes; "), ("storage = variables", lock, ""),
        ("durability = process", "journal = none; ", EXISTING + "engine = nats; "), ("journal = full", EXISTING, ""),
        ("journal = none", TIMED + "faults = server; ", faulty), ("poll_interval = 1 ms", "", "engine = nats; "),
        ("produce_time = 1 ms", TIMED + "mode = open; ", TIMED), ("consume_time = 1 ms", kills, faulty),
        ("max_repetitions = 9", "", "ci_target = 5 %; "), ("server = tcp://127.0.0.1:9", "engine = local; ", ""),
        ("timeout = 9 s", kills, TIMED), ("server_cpu = 0-1023", EXISTING, ""), ("worker_cpus = 0-1023", kills, ""),
        ("duration = 1 s", kills, ""), ("faults = kill", kills, ""), ("faults = kill", "workload = lock, killed_waiter; ", TIMED),
        ("faults = kill+server", TIMED + EXISTING, TIMED), ("faults = all", TIMED + EXISTING, TIMED),
        ("faults = cut", TIMED + "fault_interval = 1 h; ", TIMED + EXISTING), ("fault_interval = 9 ms", TIMED, faulty),
        ("overlap = no", TIMED + "holders = 1; ", faulty), ("lease = 1 s", "engine = monitor-poll; ", ""),
        ("lease = 1 s", "engine = local; ", "engine = local; workload = stopped_holder; "),
        ("resume = 1 s", EXISTING, ""), ("record = yes", EXISTING, ""), ("holders = 1", ITEMS, ""),
        ("hold_time = 1 ms", lock, TIMED + "holders = 1; "), ("processes = 4", TIMED, lock),
        ("monitors = 2", kills, lock), ("hold = 1 ms", TIMED, lock), ("think = 1 ms", lock + "mode = open; ", lock),
        ("kills = 2", "", kills), ("mode = open", kills, TIMED), ("arrival = poisson", TIMED, TIMED + "mode = open; "),
        ("rate = 100/s", "mode = closed; ", TIMED), ("max_lag = 1 s", TIMED, TIMED + "mode = open; "),
        ("warmup_time = 1 s", faulty, TIMED), ("drain = 1 s", ITEMS, TIMED), ("interval = 1 s", ITEMS, TIMED),
        ("rtt = 1 ms", "engine = local; ", EXISTING), ("jitter = 1 ms", "", "rtt = 0; "), ("samples = 9", kills, ""),
        ("tenure = 1 ms", "lend = yes; rtt = 5 ms; ", "lend = yes; rtt = 4 ms; "),
        ("link = zeromq", EXISTING.replace("tcp", "curve+tcp"), EXISTING),
        ("rate = 5/s", TIMED + "mode = open; rate_profile = 9/s for 500 ms then 1/s; ", TIMED + "mode = open; "),
        ("rate_profile = 9/s for 500 ms then 1/s", "mode = closed; ", TIMED),
        ("rate_profile = 9/s for 1 s then 1/s", TIMED + "mode = open; ", "duration = 2 s; mode = open; "),
        ("journal = none, process", TIMED + "faults = server; ", faulty),
        ("hold = 2 s", lock, "workload = lock; duration = 9 s; "),
        ("rate = 2/s", TIMED + "mode = open; ", TIMED + "mode = open; arrival = constant; "),
        ("timeout = 2 s", "rtt = 20 ms; items = 9000; lend = yes; ", "rtt = 20 ms; items = 9; "))
    text, expected = "", []
    for number, (setting, ignoring, using) in enumerate(cases):
        text += f"[scenario u{number}]; {using}{setting}; [scenario i{number}]; {ignoring}{setting}; "
        expected.append(f"s.ini:{text.count('; ')} {setting.split()[0]}")
    same(sorted(warned(plan(text))), sorted(expected))


def test_a_setting_warns_once_wherever_it_was_made():
    used = "[scenario o]; " + TIMED + "mode = open"
    for text, words, expected in (
            ("[defaults]; rate = 5/s; mode = closed; [scenario a]; [scenario b]", (), ["s.ini:2 rate"]),
            ("[defaults]; rate = 5/s; mode = closed; [scenario a]; " + used, (), []),
            ("[defaults]; rate = 5/s; mode = closed; [scenario a]; " + used, ("-s", "a"), []),
            ("[defaults]; rate = 5/s; mode = closed; [scenario a]; [scenario b]", ("-s", "b"), ["s.ini:2 rate"]),
            ("[scenario a]; rate = 5/s; mode = closed; [scenario b]; extends = a", (), ["s.ini:2 rate"]),
            ("[scenario a]; rate = 5/s; mode = closed; " + used + "; extends = a", (), []),
            ("[defaults]; mode = closed; [scenario a]; include = rate.inc; [scenario b]; include = rate.inc", (),
             ["rate.inc:2 rate"]),
            ("[defaults]; mode = closed; [scenario a]; [scenario b]", ("--set", "rate=5/s"), ["s.ini: --set rate"]),
            ("[scenario a]; mode = closed; " + used, ("--set", "rate=5/s"), []),
            ("[scenario a]; mode = closed; " + used, ("--set", "rate=5/s", "-s", "a"), ["s.ini: --set rate"]),
            ("[defaults]; items = 5; [scenario a]; items = 6", (), ["s.ini:2 items"]),
            ("[defaults]; items = 5; [scenario a]", ("--set", "items=6"), []),
            ("[defaults]; faults = kill; [scenario a]; workload = killed_waiter; [scenario b]; duration = 1 s", (),
             ["s.ini:2 faults"]),
            ("[defaults]; skip = items=7; [scenario a]", (), ["s.ini:2 skip"]),
            ("[defaults]; skip = items=7; [scenario a]; [scenario b]; items = 6, 7", (), []),
            ("[defaults]; expect = audit; [scenario a]; expect = none", (), ["s.ini:2 expect"]),
            ("[suite]; repetitions = 5; [defaults]; repetitions = 6; [scenario a]", (), ["s.ini:2 repetitions"]),
            ("[suite]; max_repetitions = 9; [scenario a]", (), ["s.ini:2 max_repetitions"]),
            ("[suite]; seed = 9; [scenario a]", (), ["s.ini:2 seed"]),
            ("[suite]; seed = 9; [scenario a]; rtt = 1 ms", (), ["s.ini:2 seed"]),
            ("[suite]; seed = 9; [scenario a]; rtt = 1 ms; jitter = 1 ms", (), []),
            ("[scenario a]; lend = yes; rtt = 20 ms", (), []),
            ("[scenario a]; expect = jain_index > 0, jain_index <= 1", (), ["s.ini:2 expect"]),
            ("[suite]; quick = yes; [scenario a]; mode = open; duration = 1 min", ("--set", "rate=6/min"),
             ["s.ini: --set rate"]),
            ("[suite]; seed = 9; [scenario a]; consume_time = exp(1 ms)", (), []),
            ("[scenario a]; faults = none; holders = 0; lend = no; engine = local; exit = confirmed", (), []),
            ("[scenario a]; workload = lock; duration = 1 s; producers = 2, 4; processes = @producers", (), []),
            ("[scenario a]", ("--set", "items=5", "--set", "items=6"), ["performance_test --set"]),
            ("[scenario a]", ("--repetitions", "5", "--set", "repetitions=6"), ["performance_test --repetitions"]),
            ("[scenario a]; engine = zeromq; duration = 1 s; record = yes", (), ["s.ini:2 engine"]),
            ("[scenario a]; [scenario b]", ("-s", "a", "-s", "b"), ["performance_test --scenario"])):
        same(warned(plan(text, *words)), expected, (text, words))


def test_options_without_effect_warn():
    for words, expected in ((("--yes",), "performance_test --yes"),
                            (("--server-program", "/bin/false"), "performance_test --server-program"),
                            (("--quick", "--set", "items=500"), "s.ini: --set items")):
        same(warned(plan("[scenario a]; engine = null; items = 100", "--dry-run", *words, verb="run")), [expected])


def test_consent_to_long_automatic_runs_does_not_warn():
    same(warned(plan("[scenario a]; consume_time = 10 min", "--dry-run", "--yes", verb="run")), [])


def test_items_auto_restores_the_steady_state_without_a_warning():
    done = plan("[scenario a]; items = 5; rate = 50/s", "--set", "items=auto", "--format", "csv")
    same((warned(done), {row["mode"] for row in csv.DictReader(io.StringIO(done.stdout))}), ([], {"open"}))


def test_shipped_files_and_resolved_files_are_quiet():
    files = glob.glob(os.path.join(ROOT, "configs", "*.ini"))
    files += glob.glob(os.path.join(CORPUS, "csv", "measured", "*", "resolved.ini"))
    done = subprocess.run([PROGRAM, "plan", *files], capture_output=True, text=True, timeout=120)
    true(len(re.findall(r"^\S+: \d+ points?, ", done.stdout, re.M)) == len(files) > 20, done.stdout + done.stderr)
    same(warned(done), [], done.stderr)


def test_an_edited_resolved_file_warns():
    for words in ((), ("--quick",)):
        with tempfile.TemporaryDirectory() as folder:
            harness(folder, "[defaults]; engine = null; repetitions = 1; drain = 9 ms; [scenario a]; items = 100; [scenario b]; "
                    "duration = 10 ms; warmup_time = 0", "--no-plots", *words, verb="run")
            with open(os.path.join(folder, "results", "latest", "resolved.ini")) as file:
                text = "".join(line for line in file if line[0] != ";")
        same(warned(plan(text)), [])
        same([found.split()[1] for found in warned(plan(text.replace("jitter = 0", "jitter = 5 ms")))], ["jitter"])


def test_messages_name_the_cause():
    for keys, message in (
            ("rtt = 20 ms; items = 200; lend = no; timeout = 2 s", "because rtt alone takes at least 8 s"),
            (TIMED + "mode = open; rate = 0.5/s, 6/min", "only 0.1 arrivals"),
            (TIMED + EXISTING + "faults = stall, server", "faults = stall+server is ignored"),
            (ITEMS + "rate = 5/s", "It requires `mode = open`."),
            (ITEMS + "hold_time = 5 ms",
             "It requires a timed run (no `items`, or a `duration`) and `holders`, which are additional"),
            (ITEMS + "fault_interval = 1 s", "It requires a timed run (no `items`, or a `duration`) and `faults`."),
            ("engine = null; lease = 30 s", "`terminate`"),
            ("rtt = 50 ms; lease = 200 ms", "raise lease to at least 250 ms"),
            ("rate_profile = 100/s for 1 s then 1,000/s for 1 s", "if 1,000 is one number, write 1000")):
        stderr = unwrapped(plan("[scenario a]; " + keys).stderr)
        true(message in stderr, stderr)


def test_plan_gives_the_reason_that_run_gives():
    cases = ("engine = null; workload = ping_pong; duration = 1 s", "engine = local; faults = cut; duration = 1 s",
             "engine = zeromq; record = yes", "engine = sysv; capacity = 40000", "server_cpu = 1023",
             "worker_cpus = 1023", "workload = killed_holder; workers = joined; storage = variables",
             "rtt = 900 ms", "rtt = 150 ms; lease = 200 ms", "server = tcp://127.0.0.1")
    text = "[suite]; repetitions = 1; " + "".join(f"[scenario s{i}]; {case}; " for i, case in enumerate(cases))
    with tempfile.TemporaryDirectory() as folder:
        done = harness(folder, text)
        same((done.returncode, done.stderr.count(" cannot run: ")), (1, len(cases)), done.stderr)
        same(harness(folder, text, "--no-plots", verb="run").returncode, 1)
        same(re.findall(r"cannot run.*?: (.*)", done.stdout), [row["status_reason"] for row in rows(folder)])
    slow = "[scenario a]; producers = 2; items = 100; consume_time = 10 ms; timeout = "
    same(warned(plan(slow + "1 s")), ["s.ini:5 timeout"])
    same(warned(plan(slow + "3 s")), [])


def test_an_expectation_of_an_empty_cell_warns():
    for keys, column in ((ITEMS, "put_p99_ns"), (TIMED, "enter_p50_ns"), (TIMED, "put_response_p50_ns"), ("lend = no; ", "loans"),
                         (TIMED, "faults_kill"), (EXISTING, "server_cpu_ns"), ("", "rate_target_per_s"),
                         (ITEMS, "item_latency_p99_ns"), ("engine = null; ", "items_per_second"), ("", "samples_written"),
                         ("workers = joined; storage = variables; ", "backlog_max"), (TIMED, "rate_offered_peak_per_s"),
                         (TIMED + "mode = open; rate = 100/s; ", "item_latency_p99_ns"),
                         ("workload = killed_holder; ", "ops_per_second"), (TIMED + "workload = lock; ", "wake_max_ns")):
        done = plan(f"[scenario a]; {keys}expect = {column} >= 0")
        true(f"warning: expect can never be met: {column} is empty" in done.stderr, (column, done.stderr))


def test_cells_are_filled_where_keys_apply_and_no_filled_cell_is_called_empty():
    short = "duration = 50 ms; warmup_time = 0; "
    cases = ("items = 20; lease = 2 s, 5 s", "items = 20; engine = local; lease = 2 s; samples = 5",
             short + "workload = mixed; mode = open; rate = 500/s; lend = yes", short + "workload = ping_pong",
             short + "workload = broadcast", "duration = 100 ms; faults = control; fault_interval = 10 ms; holders = 1",
             "workload = killed_holder; kills = 1")
    with tempfile.TemporaryDirectory() as folder:
        harness(folder, "[suite]; repetitions = 1; " + "".join(f"[scenario s{i}]; {c}; " for i, c in enumerate(cases)),
                "--no-plots", verb="run")
        results = rows(folder)
    same([row["lease_ns"] for row in results[:4]], ["2000000000", "5000000000", "", ""])
    same(results[-2]["duration_ns"], "100000000")
    text = ""
    for number, row in enumerate(results):
        filled = [f"{name} >= 0" for name, cell in row.items() if re.fullmatch(r"[0-9.]+", cell) and name[-3:] != "_id"
                  and name not in ("git_commit", "samples") and not name.endswith(("_time", "_model"))]
        for first in range(0, len(filled), 16):
            keys = cases[int(row["scenario"][1:])]
            text += f"[scenario s{number}.{first}]; {keys}; expect = {', '.join(filled[first:first + 16])}; "
    done = plan(text)
    true(done.returncode == 0 and "can never be met" not in done.stderr, done.stderr)


def test_help_says_where_a_key_applies():
    done = subprocess.run([PROGRAM, "help", "think"], capture_output=True, text=True, timeout=120)
    true("Applies to runs with the workload `lock`, `mixed` or `broadcast` and `mode = closed`."
         in " ".join(done.stdout.split()), done.stdout)


if __name__ == "__main__":
    main()
