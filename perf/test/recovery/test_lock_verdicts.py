#!/usr/bin/python3
"""The verdicts on external locks that fail in different ways."""
import pathlib
import subprocess

from checking import execute, folder, in_folder
from external_runs import cells, run, write
from runner import main, same, true

ENGINE = """import os, signal, time
class Client:
    def __init__(self, setup):
        self.name, self.flaw = setup.name, setup.options["flaw"]
        self.crash("start")
    def crash(self, flaw):
        if self.flaw == flaw:
            os.kill(os.getpid(), signal.SIGKILL)
    def lock(self):
        time.sleep(0.2 if self.flaw == "slow" else 0)
        self.crash("first")
        try:
            os.mkdir(self.name)
        except FileExistsError:
            self.crash("second")
            if self.flaw == "stuck":
                signal.pause()
            if self.flaw == "impatient":
                time.sleep(0.5)
                raise TimeoutError("gave up")
    def unlock(self):
        raise RuntimeError("not the owner")
"""
# A preloaded library that advances the clock of every process by one second for each byte of the file "skipped".
SKIPPING_CLOCK = r"""
#include <errno.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>
static long skipped(clockid_t clock) {
    struct stat file;
    const int error = errno;
    const long seconds = clock == CLOCK_MONOTONIC && stat("skipped", &file) == 0 ? file.st_size : 0;
    errno = error;
    return seconds;
}
int clock_gettime(clockid_t clock, struct timespec *now) {
    const int result = syscall(SYS_clock_gettime, clock, now);
    now->tv_sec += skipped(clock);
    return result;
}
int clock_nanosleep(clockid_t clock, int flags, const struct timespec *due, struct timespec *left) {
    const struct timespec real = { due->tv_sec - (flags == TIMER_ABSTIME ? skipped(clock) : 0), due->tv_nsec };
    return syscall(SYS_clock_nanosleep, clock, flags, &real, left) == 0 ? 0 : errno;
}
"""
# After the owner's death, the next client skips some seconds and then takes the lock.
LATE_ENGINE = """import fcntl, os, time
class Client:
    def __init__(self, setup):
        self.file, self.seconds = open("lock", "a"), int(setup.options["skip"])
    def lock(self):
        fcntl.flock(self.file, fcntl.LOCK_EX)
        if os.path.getsize("lock") > 0:
            time.sleep(0.3)
            with open("skipped", "w") as file:
                file.truncate(self.seconds)
            time.sleep(1)
        self.file.truncate(1)
    def unlock(self):
        fcntl.flock(self.file, fcntl.LOCK_UN)
"""


def run_lock(keys, status=1):
    write("lock.py", ENGINE)
    return run(keys, "lock, serverless", "lock.py", status)


def assert_violated(rows):
    for row in rows:
        true(row["audit"] == "violated" and int(row["exclusion_violations"]) > 0 and "mutual exclusion" in row["status_reason"],
             row["status_reason"])


def test_two_owners_before_a_crash_are_a_violation():
    assert_violated(run_lock("workload = killed_holder, stopped_holder; kills = 20; engine_options = flaw=open, flaw=slow"))


def test_a_later_failure_does_not_hide_two_owners():
    rows = run_lock("workload = lock; processes = 3; hold = 500 ms; duration = 1 s; warmup_time = 0; engine_options = flaw=open")
    assert_violated(rows)
    true("not the owner" in rows[0]["status_reason"], rows[0]["status_reason"])


def test_an_error_of_the_survivor_is_reported():
    row, = run_lock("workload = killed_holder; kills = 1; lease = 30 s; engine_options = flaw=impatient")
    true("gave up" in row["status_reason"] and row["audit"] != "violated", row["status_reason"])


def test_a_crash_is_reported_with_its_signal():
    for row in run_lock("workload = killed_holder, stopped_holder; engine_options = flaw=start, flaw=first, flaw=second"):
        true("killed by signal 9" in row["status_reason"], row["status_reason"])


def test_never_states_the_wait_and_its_key():
    rows = run_lock("engine = toy, sysv; workload = killed_holder; kills = 1; lease = 200 ms; engine_options = flaw=stuck", 0)
    true(("toy", "1") in cells(rows, "engine", "kills_stuck"), rows)
    limit = "2.2 s; raise lease"
    same(execute("plot", "--chart", "engines", "--format", "svg", "out/latest").returncode, 0)
    true(limit in pathlib.Path(folder, "out/latest/charts/engines.gp").read_text(), "the chart lacks the limit")
    for _ in "with the plan", "without it":
        for words in ["show"], ["show", "--systems", "--format", "md"], ["compare", "--no-plots", "--by", "engine"]:
            text = " ".join(execute(*words, "out/latest").stdout.split())
            true(limit in text and ("compare" in words or "never (waited 2.2 s)" in text), text)
        pathlib.Path(folder, "out/latest/resolved.ini").unlink(missing_ok=True)


def test_without_a_lease_the_harness_waits_30_seconds():
    subprocess.run("cc -shared -fPIC -o skip.so -xc -".split(), input=SKIPPING_CLOCK, text=True, cwd=folder, check=True)
    write("late.py", LATE_ENGINE)
    for seconds, stuck in (20, "0"), (31, "1"):
        write("lock", "")
        write("skipped", "")
        row, = run(f"workload = killed_holder; kills = 1; engine_options = skip={seconds}", "lock, serverless", "late.py",
                   LD_PRELOAD=folder + "/skip.so")
        same(row["kills_stuck"], stuck, row)
        true(stuck == "1" or int(row["gone_on_max_ns"]) > 20e9, row)
    text = " ".join(execute("show", "out/latest").stdout.split())
    true("never (waited 30 s)" in text, text)


if __name__ == "__main__":
    main(in_folder)
