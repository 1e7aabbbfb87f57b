"""The job queue behind `make check` and continuous integration: it runs commands in parallel, and reports their cost."""
import dataclasses
import enum
import os
import queue
import re
import signal
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

CPUS = len(os.sched_getaffinity(0))
SHOWN_LINES = 60
# Matches the output line of a passed case. Failure reports omit these lines, to leave room for the failed case.
PASSED_CASE = re.compile(r"(ok|run) +\S|\[ +OK \]")
# Matches a line from report_line(). Such lines also appear in the output of a job that runs other jobs.
REPORT_LINE = re.compile(r"^(?:ok|FAILED) +\d+ +([\d.]+) s +([\d.]+) s CPU  (.*)", re.M)
# Matches cmocka's report of a failed group fixture. Its totals omit both kinds, and its exit status omits a failed teardown.
FAILED_FIXTURE = re.compile(r"\[  FAILED  \] (GROUP (?:SETUP|TEARDOWN))")


class Lane(enum.Enum):
    ALONE = "depends on real time or on CPU shares, so only background jobs run beside it"
    SHARED = "runs beside other shared jobs"
    PATIENT = "is a shared job without short deadlines, so it can also run in the background of a job that is alone"
    BACKGROUND = "only computes, and uses the CPU time that the other lanes leave idle"


@dataclasses.dataclass(eq=False)
class Job:
    name: str
    command: list[str]
    lane: Lane = Lane.SHARED
    after: Iterable["Job"] = ()  # jobs that must succeed before this one starts
    environment: dict[str, str] = dataclasses.field(default_factory=dict)
    limit_seconds: int = 2700
    waits_for: Iterable["Job"] = ()  # jobs that must finish before this one starts, but may fail
    nice: int = 10  # the nice value of a background job while a job of another lane runs
    silent_cases: int = 1  # the number of passed cases to count if the job succeeds without reporting any
    has_cases: bool = False  # the job fails unless it reports at least one case
    exclusive: bool = False  # while it runs, other shared jobs start only if a CPU is idle


@dataclasses.dataclass
class Result:
    status: int
    output: str
    seconds: float = 0
    cpu_seconds: float = 0
    passed: int = 0
    failed: int = 0
    skipped: int = 0


def count_cases(job: Job, result: Result) -> Result:
    """Fill in the case counts of `result` from the job's last "N passed, M failed" line, or else from cmocka's summaries."""
    if lines := re.findall(r"^(\d+) passed, (\d+) failed(?:, (\d+) skipped)?", result.output, re.M):
        counts = [int(number or 0) for number in lines[-1]]
    else:
        counts = [sum(map(int, re.findall(rf"^\[  {word} *\] (?:.*: )?(\d+) test", result.output, re.M)))
                  for word in ("PASSED", "FAILED", "SKIPPED")]
    result.passed, result.failed, result.skipped = counts
    if result.status != 0 or FAILED_FIXTURE.search(result.output):
        result.failed = result.failed or 1
    elif job.has_cases and not any(counts):
        result.failed = 1
        result.output += "FAILED: no case ran\n"
    elif not any(counts):
        result.passed = job.silent_cases
    return result


def processes_of(leader: int) -> set[int]:
    """Return the PIDs in the Unix session of `leader`, and those of all their descendants, even in other sessions."""
    parents, found = {}, set()
    for pid in map(int, filter(str.isdigit, os.listdir("/proc"))):
        with suppress(OSError, ValueError), open(f"/proc/{pid}/stat", "rb", buffering=0) as file:
            parents[pid], _, session = map(int, file.read().rpartition(b")")[2].split()[1:4])
            if session == leader:
                found.add(pid)
    while children := {pid for pid, parent in parents.items() if parent in found} - found:
        found |= children
    return found


def signal_session(leader: int, number: int) -> None:
    """Send a signal to processes_of(leader). A running process could fork a child that we miss, or exit and leave children that
    we cannot trace. So freeze them with SIGSTOP until a scan finds no new ones, then signal and resume them all."""
    def send(pids: set[int], number: int) -> None:
        for pid in pids:
            with suppress(OSError):
                os.kill(pid, number)

    stopped: set[int] = set()
    while new := processes_of(leader) - stopped:
        send(new, signal.SIGSTOP)
        stopped |= new
    send(stopped, number)
    send(stopped, signal.SIGCONT)


class Process:
    """A running job, in its own Unix session. The job has finished once all its processes have closed the output pipe."""

    def __init__(self, job: Job, finished: queue.SimpleQueue[tuple[Job, Result]]) -> None:
        self.job, self.finished, self.began, self.note = job, finished, time.monotonic(), ""
        environment = os.environ | job.environment | {"DMONITOR_TEST_BACKGROUND": "1" if job.lane is Lane.BACKGROUND else ""}
        self.state = tempfile.TemporaryDirectory(prefix="state-")  # for default journals, instead of the user's home
        environment |= {"XDG_STATE_HOME": self.state.name, "STATE_DIRECTORY": ""}
        self.child = subprocess.Popen(["env", *job.command], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                      stderr=subprocess.STDOUT, env=environment, start_new_session=True)
        self.deadline = self.began + job.limit_seconds
        self.nice = 0
        threading.Thread(target=self.collect, daemon=True).start()

    def collect(self) -> None:
        assert self.child.stdout
        with self.child.stdout as pipe:
            output = pipe.read().decode(errors="replace")
        _, status, usage = os.wait4(self.child.pid, 0)
        self.state.cleanup()
        self.child.returncode = os.waitstatus_to_exitcode(status)
        self.finished.put((self.job, Result(self.child.returncode or int(bool(self.note)), output + self.note,
                                            time.monotonic() - self.began, usage.ru_utime + usage.ru_stime)))

    def set_nice(self, nice: int) -> None:
        """Set the nice value of a background job. With autogroup scheduling, Linux divides CPU time between sessions first, so
        set the value for the job's session as well as for each process. Without autogroups, only root can raise the priority
        again."""
        if nice == self.nice:
            return
        self.nice = nice
        try:
            Path(f"/proc/{self.child.pid}/autogroup").write_text(str(nice))
        except BlockingIOError:  # the kernel rate-limits these writes, so make the next call try again
            self.nice = -1
        except OSError:
            pass
        for pid in processes_of(self.child.pid):
            with suppress(OSError):
                os.setpriority(os.PRIO_PROCESS, pid, os.nice(0) + nice)

    def stop(self, reason: str) -> None:
        """Stop the job: with SIGTERM on the first call, so that it can clean up, and with SIGKILL on later calls."""
        number = signal.SIGKILL if self.note else signal.SIGTERM
        self.note = self.note or f"\n{reason}\n"  # before the signal, because collect() reads it as soon as the job exits
        signal_session(self.child.pid, number)
        self.deadline = time.monotonic() + 10


class IdleMeter:
    """Reports once per half second whether a quarter of a CPU or more was idle."""

    def __init__(self) -> None:
        self.since, self.idle_seconds = time.monotonic(), self.read()

    @staticmethod
    def read() -> float:
        with open("/proc/stat") as file:
            rows = {words[0]: words for words in map(str.split, file)}
        return sum(int(rows[f"cpu{cpu}"][4]) for cpu in os.sched_getaffinity(0) if f"cpu{cpu}" in rows) / os.sysconf("SC_CLK_TCK")

    def saw_idle(self) -> bool:
        elapsed, before = time.monotonic() - self.since, self.idle_seconds
        if elapsed < 0.5:
            return False
        self.since, self.idle_seconds = time.monotonic(), self.read()
        return self.idle_seconds - before >= elapsed / 4


def next_job(ready: list[Job], running: list[Job], idle: bool) -> Job | None:
    """The job to start now. Jobs start in the order of the list, but those that must run alone go first."""
    first = {job.lane: job for job in reversed(ready)}
    busy = {lane: sum(job.lane is lane for job in running) for lane in Lane}
    if Lane.BACKGROUND in first and busy[Lane.BACKGROUND] < CPUS:
        return first[Lane.BACKGROUND]
    if busy[Lane.ALONE]:
        return first.get(Lane.PATIENT) if busy[Lane.BACKGROUND] < CPUS and not os.environ.get("JOBS") else None
    shared = busy[Lane.SHARED] + busy[Lane.PATIENT]
    if Lane.ALONE in first:
        return None if shared else first[Lane.ALONE]
    if not idle and any(job.exclusive for job in running):
        return None
    # Many tests wait most of the time, so more of them start while a CPU is idle.
    slots = int(os.environ.get("JOBS") or (2 * CPUS + 1 if idle else CPUS + 1))
    return next((job for job in ready if job.lane is not Lane.BACKGROUND and shared < slots), None)


def report_line(name: str, result: Result) -> str:
    return (f"{'FAILED' if result.failed else 'ok':6} {result.passed:4d} {result.seconds:6.1f} s "
            f"{result.cpu_seconds:6.1f} s CPU  {name}")


def report(job: Job, result: Result) -> None:
    print(report_line(job.name, result))
    if result.failed:
        lines = [line for line in result.output.splitlines() if not PASSED_CASE.match(line) and not line.startswith("skipped: ")]
        # Indent the job's output, so that its totals are not mistaken for those of this run.
        print(f"--- status {result.status}; its output ends:", *("  " + line for line in lines[-SHOWN_LINES:]), "---", sep="\n")
    for reason in sorted(set(re.findall(r"^(?:\[  SKIPPED \] (?=\w+$)|skipped: )(.*)$", result.output, re.M))):
        print("skipped:", reason)
    sys.stdout.flush()


def run(jobs: list[Job]) -> dict[Job, Result]:
    """Run all jobs. A job whose prerequisite has failed fails without running. SIGINT, SIGTERM and SIGHUP stop them and exit."""
    waiting, meter = list(jobs), IdleMeter()
    running: dict[Job, Process] = {}
    results: dict[Job, Result] = {}
    finished: queue.SimpleQueue[tuple[Job, Result]] = queue.SimpleQueue()
    signals: list[int] = []
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda number, _: signals.append(number))

    while running or (waiting and not signals):
        idle = meter.saw_idle()
        while not signals and (job := next_job([job for job in waiting if results.keys() >= {*job.after, *job.waits_for}],
                                               list(running), idle)):
            waiting.remove(job)
            idle = False
            if any(results[other].failed for other in job.after):
                results[job] = Result(1, "", failed=1)
                continue
            if job.lane is Lane.PATIENT and any(other.lane is Lane.ALONE for other in running):
                # Only background jobs may run beside an ALONE job, so make this one a background job. Its priority is then low,
                # and the shared jobs that start later could starve it. `exclusive` lets them start only while a CPU is idle.
                job.lane, job.exclusive, job.limit_seconds = Lane.BACKGROUND, True, Job.limit_seconds
            running[job] = Process(job, finished)
        # Lower the priority of background jobs only while another lane has a running job. At other times, a low priority would
        # only give their CPU time to unrelated programs.
        only_background = all(job.lane is Lane.BACKGROUND for job in running)
        for job, process in running.items():
            if job.lane is Lane.BACKGROUND:
                process.set_nice(0 if only_background else job.nice)
                if not only_background and not process.note:  # it may starve meanwhile, so its time limit starts later
                    process.deadline = time.monotonic() + job.limit_seconds
            if time.monotonic() > process.deadline or (signals and not process.note):
                process.stop(f"stopped after {time.monotonic() - process.began:.0f} s")
        with suppress(queue.Empty):
            job, result = finished.get(timeout=0.25)
            del running[job]
            results[job] = count_cases(job, result)
            if not signals:
                report(job, result)
    if signals:
        sys.exit(128 + signals[0])
    return results


def finish(results: dict[Job, Result]) -> int:
    """Name the failures again, because a long log may be truncated, and print the totals. Returns the exit status."""
    for job, result in results.items():
        if result.failed and result.seconds:
            print("FAILED:", job.name)
            for line in re.findall(r"^ *((?:FAIL|\[  FAILED).*)", result.output, re.M)[:10]:
                print("  " + line)
    if blocked := sum(not result.seconds for result in results.values()):
        print(f"FAILED: {blocked} jobs did not run, because a job that they need has failed")
    passed, failed, skipped = map(sum, zip(*((result.passed, result.failed, result.skipped) for result in results.values())))
    print(f"{passed} passed, {failed} failed" + (f", {skipped} skipped" if skipped else ""))
    return 1 if failed else 0
