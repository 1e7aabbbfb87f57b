"""Compare the time and memory of a capacity search with the same study in SimPy. Fails if the answers differ."""
import argparse
import contextlib
import csv
import datetime
import importlib.util
import math
import os
import random
import select
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import NamedTuple

sys.dont_write_bytecode = True

import samples

ROWS, CONSUMERS, LIMIT_S = 1_000_000, 64, 1
SAMPLE_S = 0.1
SCENARIO = f"""[scenario search]
clock = virtual
repetitions = 1
storage = server
capacity = 100000
producers = 1
trace = log.csv
trace_time = timestamp
trace_work = duration_ms * 1 ms
consumers = 1 .. {CONSUMERS}
search = lowest consumers
expect = item_latency_p99_ns <= {LIMIT_S} s
"""


class Usage(NamedTuple):
    cpu_s: float
    wall_s: float
    peak_mb: float


def write_log(path: Path, rows: int, seed: int) -> None:
    generator, start, time_s = random.Random(seed), datetime.datetime(2026, 1, 5), 0.0
    with path.open("w") as file:
        file.write("timestamp,duration_ms\n")
        for _ in range(rows):
            time_s += generator.expovariate(40 if time_s % 600 < 20 else 10)
            stamp = (start + datetime.timedelta(seconds=time_s)).isoformat(timespec="milliseconds")
            file.write(f"{stamp}Z,{math.ceil(generator.lognormvariate(math.log(400), 0.8))}\n")


def resident_bytes(pid: int) -> int:
    """The memory of a process and its descendants."""
    total = 0
    with contextlib.suppress(OSError):
        total = int(Path(f"/proc/{pid}/statm").read_text().split()[1]) * os.sysconf("SC_PAGE_SIZE")
        total += sum(resident_bytes(int(child)) for child in Path(f"/proc/{pid}/task/{pid}/children").read_text().split())
    return total


def measure(name: str, *command: object) -> tuple[Usage, str]:
    """Run the command, print its time and memory as a table row, and return that usage and the command's output."""
    with tempfile.TemporaryFile("w+") as file:
        began, peak_bytes = time.monotonic(), 0
        process = subprocess.Popen(list(map(str, command)), stdout=file, stderr=file)
        exited = os.pidfd_open(process.pid)
        while not select.select([exited], [], [], SAMPLE_S)[0]:
            peak_bytes = max(peak_bytes, resident_bytes(process.pid))
        os.close(exited)
        _, process.returncode, used = os.wait4(process.pid, 0)
        usage = Usage(used.ru_utime + used.ru_stime, time.monotonic() - began, max(peak_bytes, used.ru_maxrss * 1024) / 1e6)
        file.seek(0)
        output = file.read()
    if process.returncode != 0:
        sys.exit(f"{name} failed:\n{output}")
    print(f"{name:20}{usage.cpu_s:10.2f}{usage.wall_s:10.2f}{usage.peak_mb:18.0f}", flush=True)
    return usage, output


def search_with_harness(name: str, build: Path, scenario: Path) -> tuple[Usage, str]:
    program, results = build.resolve() / "performance_test", scenario.parent / name
    measure(f"{name}: plan", program, "plan", scenario)
    usage, _ = measure(f"{name}: run", program, "run", "-o", results, scenario)
    measure(f"{name}: show", program, "show", results / "latest")
    with open(results / "latest/search.csv", newline="") as file:
        return usage, next(csv.DictReader(file))["passing"]


def search_with_simpy(log: Path) -> tuple[Usage, str]:
    study = Path(__file__).with_name("search_simpy.py")
    usage, output = measure("SimPy", sys.executable, study, log, CONSUMERS, LIMIT_S)
    return usage, output.split()[-1]


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path, help="the build directory")
    parser.add_argument("--rows", type=int, action="append", help=f"the size of the log; repeat for several (default {ROWS})")
    parser.add_argument("--seed", type=int, default=1, help="the seed of the log (default %(default)s)")
    parser.add_argument("--baseline", type=Path, metavar="BUILD", help="also measure this build directory")
    parser.add_argument("--repetitions", type=int, default=1, help="the number of runs of each search (default %(default)s)")
    parser.add_argument("--csv", metavar="FILE", help="write the time and memory of each search to this file")
    options = parser.parse_args()
    if options.repetitions < 1:
        parser.error(f"--repetitions {options.repetitions}: expected at least 1")
    if options.rows and min(options.rows) < 1000:
        parser.error(f"--rows {min(options.rows)}: a p99 needs at least 1000 rows")
    for build in options.build, options.baseline or options.build:
        if not (build / "performance_test").is_file():
            parser.error(f"{build} does not contain performance_test; specify a build directory")
    if importlib.util.find_spec("simpy") is None:
        parser.error("SimPy is missing; install python3-simpy3")
    return options


def compare(options: argparse.Namespace, log: Path, scenario: Path) -> list[dict[str, object]]:
    """Run each search once, and return a sample for each."""
    print(f"{'Step':20}{'CPU (s)':>10}{'Wall (s)':>10}{'Peak memory (MB)':>18}", flush=True)
    own, answer = search_with_harness("harness", options.build, scenario)
    others = {"baseline": search_with_harness("baseline", options.baseline, scenario)} if options.baseline else {}
    others["SimPy"] = search_with_simpy(log)
    for name, (usage, other_answer) in others.items():
        if other_answer != answer:
            sys.exit(f"the answers differ: the harness finds {answer} consumers, and {name} finds {other_answer}")
        print(f"run / {name}: {own.cpu_s / usage.cpu_s:.3f} of the CPU time, {own.wall_s / usage.wall_s:.3f} of the wall time")
    print(f"Every search finds {answer} consumers.")
    return [{"program": name, "consumers": answer, **usage._asdict()}
            for name, (usage, _) in {"harness": (own, answer), **others}.items()]


def main() -> None:
    options = parse_options()
    measured = []
    for rows in options.rows or [ROWS]:
        print(f"{rows} rows, seed {options.seed}, CPUs: {len(os.sched_getaffinity(0))}")
        with tempfile.TemporaryDirectory() as directory:
            log, scenario = Path(directory, "log.csv"), Path(directory, "search.ini")
            write_log(log, rows, options.seed)
            scenario.write_text(SCENARIO)
            for _ in range(options.repetitions):
                measured += [{"requests": rows, **sample} for sample in compare(options, log, scenario)]
    samples.write(options.csv, measured)


if __name__ == "__main__":
    main()
