"""A run during which the harness was stopped is repeated, and counts nowhere."""
import contextlib
import os
import signal
import subprocess
from pathlib import Path

from checking import PROGRAM, folder, in_folder, unwrapped
from runner import main, process_fields, process_state, same, true, until
from stored_runs import read, tool

# While the file `hold` exists, a worker waits for the test before it starts. It is then slow, or fails if the file says so.
ENGINE = """
import os, pathlib, time
HERE = pathlib.Path(__file__).parent
class Client:
    def __init__(self, setup):
        self.hold = (HERE / "hold").read_text() if (HERE / "hold").exists() else ""
        waiting = HERE / f"waiting-{os.getpid()}"
        if self.hold:
            waiting.touch()
        while waiting.exists() and (HERE / "hold").exists():
            time.sleep(0.01)
    def lock(self):
        if self.hold == "fail":
            raise OSError("the lease has expired")
        if self.hold:
            time.sleep(0.02)
    def unlock(self):
        pass
"""
SUITE = """[engine mine]
file = mine.py
features = serverless, lock
[scenario a]
engine = mine
workload = lock
processes = 1
warmup_time = 0
duration = 300 ms
repetitions = 1
expect = audit
"""
LATEST = "results/latest"


@contextlib.contextmanager
def held(*options, hold="slow"):
    for name, text in ("mine.py", ENGINE), ("a.ini", SUITE), ("hold", hold):
        Path(folder, name).write_text(text)
    with subprocess.Popen([PROGRAM, "run", "--no-plots", *options, "a.ini"], cwd=folder, stdin=subprocess.DEVNULL,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as harness:
        try:
            yield harness
        finally:
            harness.kill()


def waiting_worker():
    return until(lambda: list(Path(folder).glob("waiting-*")), "a worker starts", 120)[0]


def suspend(pid):
    os.kill(pid, signal.SIGSTOP)
    until(lambda: process_state(pid) == "T", "the harness stops")
    os.kill(pid, signal.SIGCONT)


def suspend_once(harness, only_child=False):
    """Suspend the harness, or the child harness that has started the waiting worker. Return the output."""
    pid = int(waiting_worker().name.removeprefix("waiting-"))
    while (parent := int(process_fields(pid)[1])) != harness.pid:
        pid = parent
    suspend(pid if only_child else harness.pid)
    Path(folder, "hold").unlink()
    return unwrapped(harness.communicate()[0])


def statuses():
    return [(row["status"], "suspended" in row["quality_codes"]) for row in read(LATEST)]


def run_is_repeated(hold):
    with held(hold=hold) as harness:
        text = suspend_once(harness)
    same((harness.returncode, statuses()), (0, [("interrupted", True), ("ok", False)]), text)
    true("PASS 1 of 1 run" in text and "The figures omit 1 suspended run." in text, text)
    median, rate = float(read(LATEST, "table.csv")[0]["ops_per_second"]), float(read(LATEST)[1]["ops_per_second"])
    true(abs(median / rate - 1) < 1e-3, f"the median is {median}, and the repeat had {rate}")


def test_the_suite_stops_after_four_attempts_and_can_be_resumed():
    with held() as harness:
        for _ in range(4):
            worker = waiting_worker()
            suspend(harness.pid)
            worker.unlink()
        text = unwrapped(harness.communicate(timeout=120)[0])
    same((harness.returncode, statuses()), (1, [("interrupted", True)] * 4), text)
    true("without a suspension" in text and "1 run is left; to resume" in text and "FAIL" not in text, text)
    Path(folder, "hold").unlink()
    true("PASS 1 of 1 run" in unwrapped(tool("run", "--no-plots", "--resume", LATEST)), "the resumed suite passes")


def pair_is_repeated(only_child):
    with held("--against", "a.ini", "--budget", "1ms", hold="fail") as harness:
        text = suspend_once(harness, only_child)
    same((harness.returncode, statuses()), (4, [("ok", False)] * 2), text)
    same([row["order_index"] for row in read(LATEST)], ["1", "2"])


def run_of_another_build_is_repeated(only_child):
    other = Path(folder, "performance_test")
    other.write_text(f'#!/bin/sh\nexec "{PROGRAM}" "$@"\n')
    other.chmod(0o755)
    with held("--baseline-build", str(other), hold="fail") as harness:
        text = suspend_once(harness, only_child)
    same(statuses(), [("interrupted", True), ("ok", False), ("ok", False)], text)


if __name__ == "__main__":
    main(in_folder, {"a_slow_run_is_repeated": lambda: run_is_repeated("slow"),
                     "a_failed_run_is_repeated": lambda: run_is_repeated("fail"),
                     "a_pair_is_repeated": lambda: pair_is_repeated(False),
                     "a_pair_is_repeated_if_only_one_side_was_stopped": lambda: pair_is_repeated(True),
                     "a_run_of_another_build_is_repeated": lambda: run_of_another_build_is_repeated(False),
                     "a_run_is_repeated_if_only_the_other_build_was_stopped": lambda: run_of_another_build_is_repeated(True)})
