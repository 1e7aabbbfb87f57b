"""Simulated runs in parallel: their results, their limits, and every way in which a suite can end."""
import contextlib
import os
import pathlib
import signal
import sys
import tempfile

sys.dont_write_bytecode = True

from joining import Program, no_program_left, until
from runner import Skip, main
from test_virtual import ENDLESS, read

# The sanitizer's quarantine of freed memory would take any long simulation over the memory limits below.
os.environ["ASAN_OPTIONS"] = os.environ.get("ASAN_OPTIONS", "") + ":quarantine_size_mb=1"

CPUS = sorted(os.sched_getaffinity(0))
SHORT = "items = 20"
# This scenario sends more progress reports than a socket's buffer holds.
TALKATIVE = "workload = lock; think = 10 s; duration = 1 h; warmup_time = 1 s; interval = 1 min"


def start(*words, cpus=2, limits=()):
    if len(CPUS) < cpus:
        raise Skip("needs two CPUs")
    return Program("performance_test", "run", "--no-plots", "--progress", "always", *map(str, words),
                   within=("taskset", "-c", ",".join(map(str, CPUS[:cpus])), "prlimit", "--core=0", *limits))


@contextlib.contextmanager
def running(*scenarios, suite="", options=(), **how):
    with tempfile.TemporaryDirectory() as folder:
        file = pathlib.Path(folder, "a.ini")
        text = f"[suite]; repetitions = 1; order = sequential; {suite}; [defaults]; clock = virtual; "
        text += "".join(f"[scenario s{index}]; {keys}; " for index, keys in enumerate(scenarios))
        file.write_text(text.replace("; ", "\n"))
        program = start("-o", folder, *options, file, **how)
        yield program, file.parent / "latest"
        program.process.kill()
        program.process.wait()


def about(pid, name):
    try:
        return pathlib.Path(f"/proc/{pid}/{name}").read_text()
    except OSError:
        return ""


def simulators(program, count):
    """Wait for `count` simulators, check that the harness starts no more, and return their process IDs."""
    def find():
        return [pid for pid in program.children() if about(pid, "comm") == "simulator\n"]
    until(lambda: len(find()) == count, lambda: f"{count} simulators: {program.ending}")
    program.until(" left ", program.said.count(" left ") + 2)
    assert len(find()) == count
    return find()


def statuses(folder):
    return [row["status"] for row in read(folder)]


def test_results_do_not_depend_on_the_cpus():
    def results(cpus, suite):
        with running("items = 2000, 5, 50; consume_time = exp(1 ms); repetitions = 2", "items = 5; link = curve",
                     SHORT + "; ci_target = 50 %; repetitions = 6; max_repetitions = 20", TALKATIVE,
                     cpus=cpus, suite=suite) as (program, folder):
            program.ends(0)
            assert len(read(folder)) == 14
            return [row | {"run_id": row["run_id"].removeprefix(folder.resolve().name).split("-", 2)[2], "started_at_utc": ""}
                    for row in read(folder) + read(folder, "histograms.csv")]
    # A cooldown prevents a simulator from starting before the previous run ends, so the first suite runs serially.
    for serial, parallel in zip(results(1, "cooldown = 1 ns"), results(2, ""), strict=True):
        assert serial == parallel, serial.items() ^ parallel.items()


def test_a_finished_simulator_frees_its_cpu():
    with running(ENDLESS, TALKATIVE, ENDLESS, ENDLESS) as (program, _):
        simulators(program, 3)
    with running(ENDLESS, SHORT + "; repetitions = 20") as (program, _):
        simulators(program, 8)


def test_cpus_memory_and_cooldown_limit_the_simulators():
    for keys, how in ("", {"cpus": 1}), ("", {"limits": [f"--rss={60 << 20}"]}), ("; cooldown = 1 s", {}):
        with running(ENDLESS, ENDLESS + keys, **how) as (program, _):
            simulators(program, 1)


def test_a_simulator_that_outgrows_its_estimate_waits_for_its_turn():
    growing = "lend = yes; rtt = 20 ms; capacity = 50000; duration = 5 min; warmup_time = 1 s; exit = async; interval = 1 min"
    with running(ENDLESS, growing, limits=[f"--rss={80 << 20}"]) as (program, folder):
        program.until("simulated:")
        os.kill(simulators(program, 1)[0], signal.SIGKILL)
        program.ends(1, "has used the available 75 MB")


def test_no_simulator_exists_during_a_real_run():
    spared = SHORT + "; ci_target = 50 %; repetitions = 6; max_repetitions = 20"
    with running(spared, ENDLESS + "; clock = real; think = 10 ms", ENDLESS) as (program, _):
        program.until(" s1 ")
        simulators(program, 0)
        program.signal(signal.SIGINT)
        program.ends(130)


def test_a_signal_leaves_no_simulator_and_the_suite_resumes():
    for number, code, rows in (signal.SIGINT, 130, ["ok", "interrupted"]), (signal.SIGKILL, -9, ["ok"]):
        with running(SHORT, ENDLESS, SHORT, ENDLESS) as (program, folder):
            program.until("2/4] simulated:")
            pids = simulators(program, 3)
            program.signal(number)
            program.ends(code)
            until(lambda: not any(about(pid, "cmdline") for pid in pids), "the end of the simulators")
            assert statuses(folder) == rows
            resumed = start("--resume", folder, folder.parent / "a.ini")
            first, _, last = simulators(resumed, 3)
            os.kill(last, signal.SIGTERM)
            os.kill(first, signal.SIGKILL)
            resumed.ends(1, "killed by signal 9", "killed by signal 15")
            assert statuses(folder) == rows + ["failed", "ok", "failed"]


def test_fail_fast_discards_later_runs():
    with running(ENDLESS, SHORT, ENDLESS, options=["--fail-fast"]) as (program, folder):
        pids = simulators(program, 3)
        os.kill(pids[0], signal.SIGKILL)
        program.ends(1, "2 runs are left")
        assert statuses(folder) == ["failed"] and not any(about(pid, "comm") for pid in pids)


def test_max_total_discards_later_runs():
    with running(ENDLESS, ENDLESS, suite="max_total = 200 ms", options=["--yes"]) as (program, folder):
        simulators(program, 2)
        program.signal(signal.SIGINT)
        program.ends(130)
        resumed = start("--resume", folder, folder.parent / "a.ini")  # --resume does not check the estimated time
        os.kill(simulators(resumed, 2)[0], signal.SIGKILL)
        resumed.ends(1, "stopping because max_total")
        assert statuses(folder) == ["interrupted", "failed"]


def test_runs_wait_for_free_descriptors():
    with running(ENDLESS, cpus=1) as (program, _):
        simulators(program, 1)
        needed = len(os.listdir(f"/proc/{program.process.pid}/fd")) + 1
    with running(SHORT + "; repetitions = 9", limits=[f"--nofile={needed}"]) as (program, folder):
        program.ends(0)
        assert statuses(folder) == ["ok"] * 9


if __name__ == "__main__":
    main(no_program_left)
