"""`run --against` with real processes. The planted changes are far larger than the noise of their metric; `make bench-regression`
measures small ones."""
import contextlib
import itertools
import os
import re
import shutil
import signal
import statistics
import subprocess
from pathlib import Path

from checking import PROGRAM, execute, folder, in_folder, unwrapped
from runner import BUILD, ROOT, main, process_fields, same, slow, until
from stored_runs import RESULTS, checks, read, tool, write

ENGINE = """import fcntl, os, subprocess, time
class Client:
    def __init__(self, setup):
        self.log, self.calls = open("{folder}/log", "a", buffering=1), 0
        {start}
    def lock(self):
        self.calls += 1
        {call}
    def unlock(self):
        pass
"""
LOCK = "[scenario s]\nworkload = lock\nprocesses = 1\nduration = 100 ms\nwarmup_time = 0\n"
WORK = "sum(range(1000))"
ONE_PAIR = ("--budget", "1ms")
LENIENT = ("--threshold", "1000%", "--metric", "CPU/op")
LATEST = "results/latest"


def version(side, call=WORK, start="", keys=""):
    place = Path(folder, side)
    place.mkdir(exist_ok=True)
    (place / "mine.py").write_text(ENGINE.format(folder=folder, start=start, call=call))
    (place / "mine.ini").write_text(f"[engine mine]\nfile = mine.py\nfeatures = lock, serverless\n{LOCK}engine = mine\n{keys}\n")


def both(**parts):
    for side in "old", "new":
        version(side, **parts)


def against(*options, code=0):
    return unwrapped(tool("run", "--no-plots", "--against", "old/mine.ini", "new/mine.ini", *options, code=code))


def builtin(keys, *options, old=BUILD, code=0):
    Path(folder, "s.ini").write_text("[scenario s]\n" + keys.replace("; ", "\n") + "\n")
    return unwrapped(tool("run", "--no-plots", "--against", old, "s.ini", *options, code=code))


def column(name):
    return [row[name] for row in read(LATEST)]


def test_every_command_gives_the_verdict_of_the_run():
    version("old")
    version("new", "sum(range(30000))")
    verdict = against("--threshold", "20%", "--metric", "CPU/op", code=3).split("? ")[1].split("]")[0]
    assert verdict.startswith("REGRESSED Slower at s: CPU/op +"), verdict
    rows, stored = read(LATEST), read(LATEST, "comparison.csv")
    same([row["build_id"].split("-")[0] for row in rows[:4]], ["base", "new", "new", "base"])
    same(checks(LATEST, code=3), stored)
    assert verdict in unwrapped(tool("show", LATEST)) and verdict in unwrapped(tool("run", "--resume", LATEST, code=3))
    same(read(LATEST), rows)
    assert verdict.removeprefix("REGRESSED") in Path(folder, LATEST, "report.html").read_text()
    assert "sequential" in Path(folder, LATEST, "charts/comparison.svg").read_text()


def metered_version(side, cpu_us):
    """Each call spins until the worker has used `cpu_us` of CPU time per call, so other load does not change CPU/op."""
    version(side, start="self.due = None",
            call=f"self.due = (self.due or time.process_time()) + {cpu_us}e-6\n"
                 "        while time.process_time() < self.due: pass")


@slow
def test_identical_builds_pass():
    def verdict(old, code):
        return unwrapped(tool("run", "--no-plots", "--strict", "--metric", "CPU/op", "--budget", "10min", "--against", old,
                              "new/mine.ini", code=code))

    metered_version("new", 220)
    assert "PASS The new version is not slower" in verdict(BUILD, code=0)
    same(column("pairing")[0], "turns")

    metered_version("old", 200)  # the same options, with the default threshold of 5 %, detect a slowdown by 10 %
    assert "REGRESSED" in verdict("old/mine.ini", code=3)


def test_a_builtin_engine_takes_turns_until_a_verdict():
    assert "PASS The new version is not slower" in builtin("duration = 200 ms; warmup_time = 0", *LENIENT, "--strict")
    same(column("pairing")[0], "turns")


@slow
def test_an_undecided_run_continues_with_the_same_sides():
    both()
    assert "UNDECIDED" in against(*ONE_PAIR, *LENIENT, code=4)
    against(*ONE_PAIR, *LENIENT, "--allow-undecided")
    tool("run", "--no-plots", "--strict", "--resume", LATEST)
    same(column("repetition")[:4], ["1", "1", "2", "2"])
    tool("run", "--resume", LATEST, "--against", BUILD, code=2)
    version("old", "pass")
    assert "has changed" in execute("run", "--resume", LATEST).stderr
    tool("run", "--resume", LATEST, "--against", "old/mine.ini", code=2)


def test_the_sides_take_turns_and_store_no_tail():
    for side in "old", "new":
        version(side, f"print('{side}', file=self.log)", start="os.environ['DMONITOR_TAKES_TURNS']")
    against(*ONE_PAIR, "--set", "duration=1s", code=4)
    rows = read(LATEST)
    changes = len(list(itertools.groupby(Path(folder, "log").read_text().split())))
    assert changes > 4 and sum(float(row["total_duration_s"]) for row in rows) <= 2, (changes, rows)
    for row in rows:
        assert abs(float(row["ops_per_second"]) * float(row["total_duration_s"]) - int(row["operations"])) < 1, row
        assert row["enter_p50_ns"] and not any(row[name] for name in ("enter_p99_ns", "enter_mean_ns", "longest_wait_ns")), row
    same(read(LATEST, "histograms.csv"), [])


def test_the_turns_leave_each_process_its_own_cpus():
    allowed = os.sched_getaffinity(0)
    for cpus in allowed, {max(allowed)}:
        both(start=f"os.sched_setaffinity(0, {cpus}); self.close = lambda: print(os.sched_getaffinity(0) == {cpus}, file=self.log)")
        against(*ONE_PAIR, code=4)
    same(set(Path(folder, "log").read_text().split()), {"True"})


def test_an_engine_can_change_its_affinity():
    both(start="self.cpus = sorted(os.sched_getaffinity(0)); os.sched_setaffinity(0, self.cpus[:1])",
         call=f"own = {{self.cpus[-(self.calls % 2)]}}; os.sched_setaffinity(0, own); {WORK}; "
              "assert os.sched_getaffinity(0) == own")
    against(*ONE_PAIR, "--set", "duration=1s", code=4)


@slow
def test_a_turn_starts_on_the_cpu_of_the_other_side():
    version("new", start="import ctypes, signal; cpu = ctypes.CDLL(None).sched_getcpu; "
                         "signal.signal(signal.SIGCONT, lambda *_: os.write(self.log.fileno(), b'%d ' % cpu()))")
    for cpu in sorted(os.sched_getaffinity(0))[:2]:
        version("old", start=f"os.sched_setaffinity(0, [{cpu}]); self.log.truncate(0)")
        against(*ONE_PAIR, "--set", "duration=1s", code=4)
        same(statistics.mode(Path(folder, "log").read_text().split()), str(cpu))


@slow
def test_only_the_first_pair_is_long():
    version("old")
    version("new", "sum(range(30000))")
    text = against("--set", "duration=1h", "--set", "warmup_time=100ms", "--budget", "20s", code=3)
    assert "start again with --budget 36000s" in text, text
    same(column("duration_ns")[:4], 2 * ["2000000000"] + 2 * ["250000000"])
    same(column("warmup_ns")[:4], 2 * ["100000000"] + 2 * ["20000000"])


def resume_as_if_fast(**old_cells):
    """Continue as if the first pair had made a million calls in a busy second, except for `old_cells`."""
    fast = dict(total_duration_s=1, operations=10**6, workers_cpu_ns=10**9, longest_turn_ns=10**7, turns=100)
    write(LATEST, [row | fast | (old_cells if row["build_id"].startswith("base") else {}) for row in read(LATEST)])
    return execute("run", "--no-plots", "--resume", LATEST, "--budget", "500ms")


def second_turn_ms(*options, **old_cells):
    both(call="pass")
    against(*ONE_PAIR, *LENIENT, *options, code=4)
    resume_as_if_fast(**old_cells)
    same(column("turn_length_ns")[2], column("turn_length_ns")[3])
    return int(column("turn_length_ns")[2]) // 10**6


@slow
def test_only_fast_calls_of_few_workers_get_brief_turns():
    same(second_turn_ms(), 2)
    same(column("turn_length_ns")[:2], 2 * ["10000000"])
    starved = dict(workers_cpu_ns=10**8, cpu_wait_ratio=0.9)
    for cells in dict(operations=2000), starved, dict(longest_turn_ns=4 * 10**7):
        same(second_turn_ms(**cells), 10, cells)
    same(second_turn_ms("--metric", "enter_p50_ns"), 10)
    same(second_turn_ms("--set", "processes=9", "--set", "monitors=9"), 10)


def test_a_pair_with_brief_turns_still_finds_a_lost_item():
    for side in "old", "new":
        Path(folder, side).mkdir()
        Path(folder, side, "mine.py").write_text((ROOT / "perf/bench/planted_engine.py").read_text().replace(
            "os.write(self.fd, item)", f"(self.items == 1 and os.path.exists('{side}/lose')) or os.write(self.fd, item)"))
        Path(folder, side, "mine.ini").write_text("[engine mine]\nfile = mine.py\nfeatures = serverless, bounded\n[scenario s]\n"
                                                  "engine = mine\nduration = 100 ms\nwarmup_time = 0\ndrain = 2 s\n")
    against(*ONE_PAIR, *LENIENT, code=4)
    Path(folder, "new/lose").touch()
    assert "1 lost" in unwrapped(resume_as_if_fast().stdout)
    same([(row["turn_length_ns"], row["audit"]) for row in read(LATEST)[2:]], [("2000000", "violated"), ("2000000", "ok")])


def test_an_earlier_harness_is_named():
    builtin("duration = 100 ms; warmup_time = 0", *ONE_PAIR, code=4)
    assert "slower harness" not in unwrapped(tool("show", LATEST))
    write(LATEST, [row | dict(item_pattern="") if row["build_id"].startswith("base") else row for row in read(LATEST)])
    assert "base runs had a slower harness" in unwrapped(tool("compare", "--no-plots", LATEST, code=4))
    shown = unwrapped(tool("show", LATEST))
    assert shown.count("slower harness") == 1 and "base runs" in shown, shown


def test_a_turn_outlasts_a_long_wait():
    version("old")
    version("new", "time.sleep(0.2 * (self.calls > 1))")
    against(*ONE_PAIR, "--set", "duration=250ms", code=4)
    assert int(column("turns")[1]) < 15, read(LATEST)  # 50 turns of 10 ms would fit
    assert int(column("longest_turn_ns")[1]) > 100e6, read(LATEST)


def test_an_engine_that_always_waits_gets_whole_runs():
    version("old", "time.sleep(0.003)")
    version("new", "time.sleep(0.06)")
    assert "wait too long" in against("--metric", "throughput", code=3)
    same(column("pairing")[:4], 2 * ["turns"] + 2 * ["whole"])


BACKOFF = """while True:
            try:
                fcntl.flock(self.file, fcntl.LOCK_EX | fcntl.LOCK_NB)
                break
            except BlockingIOError:
                time.sleep(0.05)
        sum(range(5000))
        {inside}
        fcntl.flock(self.file, fcntl.LOCK_UN)"""


def contended(side, inside=""):
    """A lock whose waiters poll. Its section ends within lock(), so each worker has a monitor of its own for the audit."""
    version(side, BACKOFF.format(inside=inside), start=f"self.file = open('{folder}/{side}.lock', 'w')", keys="monitors = 1")
    path = Path(folder, side, "mine.ini")
    path.write_text(path.read_text().replace("processes = 1", "processes = 4").replace("monitors = 1", "monitors = 4"))


@slow
def test_waiters_that_back_off_keep_the_turns():
    contended("old")
    contended("new")
    text = against(*LENIENT, "--set", "duration=500ms")
    assert "PASS" in text and "as in a backoff" in text, text
    same(set(column("pairing")), {"turns"})


@slow
def test_a_stall_among_waiters_that_back_off_does_not_pass_in_turns():
    contended("old")
    # The stalls follow the clock, so that a run that gets little CPU time has them too.
    contended("new", "if time.time() - os.stat(self.file.name).st_mtime > 0.7: time.sleep(0.25); os.utime(self.file.name)")
    text = against(*LENIENT, "--set", "duration=1s", "--budget", "40s", "--allow-undecided")
    assert "UNDECIDED" in text or column("pairing")[-1] == "whole", text


def test_the_harness_is_named_if_it_takes_most_of_the_time():
    keys = "workload = lock; processes = 1; duration = 100 ms; warmup_time = 0; engine = null; work = cpu; hold = 100 us"
    text = builtin(keys, "--threshold", "10%", "--metric", "CPU/op", *ONE_PAIR, code=4)
    total, hidden = map(float, re.search(r"most of the measured time.* of the ([\d.]+) us .* by ([\d.]+) us", text).groups())
    assert abs(hidden / total - 0.1) < 0.002, text
    both()
    assert "harness" not in against(*ONE_PAIR, code=4)


def resume_after_stalls():
    """Make each stored pair a long one in which only the new version stalled, and resume."""
    write(LATEST, [row | dict(duration_ns=10**9, longest_turn_ns=10**8 if row["build_id"].startswith("new") else 10**7)
                   for row in read(LATEST)])
    return unwrapped(tool("run", "--no-plots", "--resume", LATEST, "--budget", "60s", "--allow-undecided"))


@slow
def test_a_version_that_stalls_gets_whole_runs():
    both()
    against(*LENIENT)
    assert "only the new version stalls" in resume_after_stalls()
    same(column("pairing")[-1], "whole")


@slow
def test_another_budget_does_not_change_the_length_of_long_pairs():
    both()
    against("--set", "duration=2s", *LENIENT, *ONE_PAIR, code=4)
    resume_after_stalls()
    lengths = [int(row["duration_ns"]) for row in read(LATEST)[2:] if row["pairing"] == "turns"]
    same(max(lengths), 10**9)


@slow
def test_sides_that_cannot_coexist_get_whole_runs():
    both(start="fcntl.flock(self.log, fcntl.LOCK_EX | fcntl.LOCK_NB)", keys="expect = operations > 0")
    text = against(*LENIENT, "--fail-fast")
    assert "PASS" in text and "failed while taking turns" in text and "BlockingIOError" in text, text


def test_a_single_failure_in_the_first_pair_counts():
    version("old")
    version("new", start=f"os.path.exists('{folder}/once') or (os.mkdir('{folder}/once'), os.abort())")
    assert "new version (1 of 2 runs)" in against(*LENIENT, code=3)


def test_a_run_that_cannot_be_stored_is_not_a_regression():
    version("old")
    version("new", start=f"os.mkdir(os.path.dirname(os.environ['DMONITOR_LOADED_CODE']) + '/{RESULTS}')")
    against(code=1)
    same(read(LATEST), [])


def test_only_the_new_version_has_to_meet_expectations():
    for slow_side, code in ("old", 4), ("new", 3):
        both(keys="expect = enter_p50 <= 50 ms")
        version(slow_side, "time.sleep(0.1)", keys="expect = enter_p50 <= 50 ms")
        against(*ONE_PAIR, "--set", "duration=300ms", code=code)
        checks(LATEST, code=code)


@slow
def test_only_a_failure_of_the_old_version_is_retried():
    for side, first, resumed in ("new", 3, 3), ("old", 1, 0):
        both()
        version(side, start=f"assert os.path.exists('{folder}/{side}/repaired')")
        against(*LENIENT, code=first)
        checks(LATEST, code=first)
        Path(folder, side, "repaired").touch()
        tool("run", "--no-plots", "--resume", LATEST, code=resumed)


@slow
def test_points_that_turns_would_distort_get_whole_runs():
    for keys, cause in (("mode = open; rate = 100/s", "arrivals"), ("faults = kill", "faults"), ("rtt = 1 ms", "rtt"),
                        ("server = ipc://unused", "existing server"), ("journal = full", "disk"), ("consume_time = 5 ms", "work"),
                        ("lease = 500 ms", "lease"), ("expect = put_p99 <= 1 s", "expect"), ("expect = operations > 9", "expect")):
        assert cause in builtin("duration = 1 s; " + keys, "--dry-run").split("whole runs")[1], keys
    assert "distort the put p99" in builtin("duration = 1 s", "--dry-run", "--metric", "put_p99")
    assert builtin("duration = 1 s", "--dry-run", "--metric", "put_p50").endswith("turns")
    assert "a timed run gives a faster verdict" in builtin("items = 20", *ONE_PAIR, code=4)
    assert all(column("put_max_ns")) and read(LATEST, "histograms.csv")


def test_an_open_loop_is_judged_by_its_latency():
    builtin("mode = open; rate = 500/s; duration = 200 ms; warmup_time = 0", *ONE_PAIR, code=4)
    assert "item_latency_p50_ns" in [check["metric"] for check in checks(LATEST, code=4)]


def test_simulated_points_need_only_their_repetitions():
    builtin("clock = virtual; consume_time = exp(1 ms); items = 100; repetitions = 2", "--strict")
    same(column("repetition"), ["1", "1", "2", "2"])


def other_build(first=""):
    """A build that runs the shell command `first`, and then this build."""
    program = Path(folder, "performance_test")
    program.write_text(f'#!/bin/sh\n{first}\nexec {PROGRAM} "$@"\n')
    program.chmod(0o755)
    return folder


def test_a_build_that_is_too_old_is_refused():
    both()
    claims = '[ "$1" != --version ] || exec echo "performance_test %s, columns of schema 18"'
    for option in "--against", "--baseline-build":
        for first in 'case "$*" in *--side*) exit 2; esac', claims % "0.6.0":
            done = execute("run", "--dry-run", option, other_build(first), "new/mine.ini")
            text = unwrapped(done.stderr)
            same(done.returncode, 2, text)
            assert "older than dmonitor 0.7.0" in text and "compare the two directories" in text, text
        for release in "0.7.0", "0.10.0":
            tool("run", "--dry-run", option, other_build(claims % release), "new/mine.ini")


def test_a_baseline_build_runs_an_external_engine():
    both()
    tool("run", "--no-plots", "--baseline-build", other_build(), "--repetitions", "1", "new/mine.ini", code=1)
    same(column("status"), ["ok", "ok"])


@slow
def test_programs_and_c_engines_take_turns():
    subprocess.run(["cc", "-shared", "-fPIC", f"-I{ROOT}/perf/engines", "-o", f"{folder}/mq.so",
                    f"{ROOT}/configs/engines/posix_mq.c"], check=True)
    Path(folder, "mq.ini").write_text("[engine mq]\nfile = mq.so\nfeatures = serverless, bounded\n"
                                      "[scenario s]\nengine = mq\nduration = 200 ms\nwarmup_time = 0\n")
    for file in "mq.ini", f"{ROOT}/perf/bench/program_call.ini":
        tool("run", "--no-plots", *ONE_PAIR, "--against", file, file, code=4)
        assert all(int(turns) > 0 for turns in column("turns")), read(LATEST)


@slow
def test_points_of_only_one_side_are_reported():
    version("old", keys="hold = 0, 1 us")
    version("new", keys="hold = 0, 2 us, 3 us")
    against(*LENIENT, "--strict", code=4)
    same([check["verdict"] for check in checks(LATEST, code=4)], ["not slower", "not comparable", "missing"])
    version("new", keys="hold = 2 us")
    assert "no point in common (hold:" in execute("run", "--against", "old/mine.ini", "new/mine.ini").stderr


def test_wrong_use_starts_nothing():
    both()
    for words in (["--threshold", "2%"], ["--against", "no/such"], ["--against", "no.ini"], ["--against", BUILD, "--budget", "5"],
                  ["--against", BUILD, "--baseline-build", BUILD], ["--against", "old/mine.ini", "old/mine.ini"]):
        tool("run", *words, "new/mine.ini", code=2)
    assert not Path(folder, "results").exists()


def processes():
    found = {}
    for name in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError):
            found[int(name)] = process_fields(name)
    return found


def states(pids):
    return [fields[0] for pid, fields in processes().items() if pid in pids]


def family(pid):
    parents = {child: fields[1] for child, fields in processes().items()}
    found = [pid]
    for member in found:
        found += [child for child, parent in parents.items() if int(parent) == member]
    return found[1:]


@slow
def test_no_process_stays_stopped():
    both(start="self.child = subprocess.Popen(['sleep', '600'])")
    Path(folder, "s.ini").write_text(LOCK)
    for file, (number, to_sides) in itertools.product(("s.ini", "new/mine.ini"), (
            (signal.SIGINT, False), (signal.SIGSTOP, False), (signal.SIGKILL, False), (signal.SIGKILL, True))):
        shutil.rmtree(Path(folder, "results"), ignore_errors=True)
        with subprocess.Popen([PROGRAM, "run", "--set", "duration=1s", "--against", file, file], cwd=folder, preexec_fn=os.setpgrp,
                              stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as harness:
            try:
                until(lambda: states(family(harness.pid)).count("T") >= 2, "a paused side")
                everyone, members = family(harness.pid), []
                for pid in everyone:  # the remover of a temporary directory stays as long as the stopped harness does
                    with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                        members += [pid] if Path(f"/proc/{pid}/comm").read_text() != "remover\n" else []
                os.killpg(harness.pid, number)
                for pid in members[:2] if to_sides else ():
                    with contextlib.suppress(ProcessLookupError):
                        os.kill(pid, signal.SIGKILL)
                until(lambda: set(states(members)) <= {"Z"}, f"the end after {number!r}")
                assert number != signal.SIGINT or harness.wait() == 130
            finally:
                harness.kill()
        until(lambda: set(states(everyone)) <= {"Z"}, f"the end of the removers after {number!r}")


if __name__ == "__main__":
    main(in_folder)
