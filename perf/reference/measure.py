"""Measure the reference results and replace results/reference with them. `make reference` runs this program.

A completed step is kept in results/next, so an interrupted measurement continues where it stopped.
"""
import argparse
import csv
import datetime
import json
import os
import platform
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).resolve().parents[2]
RUNS, SAMPLES = "performance_results_distributed.csv", "samples.csv"
PROVENANCE, STARTED = "provenance.json", "started.json"  # the first replaces the second when a step is complete
SUITE = (RUNS, "manifest.json")
RUN = "{build}/performance_test run --brief --no-plots"
PRODUCTION = f"{RUN} --set duration=250ms --set warmup_time=100ms --set link=tls"
BENCHMARKS = "/usr/bin/python3 perf/bench"
PACKAGES = {"Redis": "redis-server", "PostgreSQL": "postgresql", "ZooKeeper": "zookeeper", "etcd": "etcd-server",
            "NATS": "nats-server", "beanstalkd": "beanstalkd", "RabbitMQ": "rabbitmq-server", "Python": "python3",
            "redis-py": "python3-redis", "libzmq": "libzmq5", "OpenSSL": "openssl", "glibc": "libc6",
            "Celery": "python3-celery", "Kombu": "python3-kombu", "RQ": "python3-rq", "Sidekiq": "ruby-sidekiq",
            "SimPy": "python3-simpy3", "hyperfine": "hyperfine"}
VERSION_COMMANDS = {"Redis": "redis-server --version", "Valkey": "valkey-server --version", "PostgreSQL": "postgres --version",
                    "etcd": "etcd --version", "NATS": "nats-server --version", "beanstalkd": "beanstalkd -v",
                    "BullMQ": "node -p require('bullmq/package.json').version"}


class Step(NamedTuple):
    minutes: float
    command: str
    files: tuple[str, ...] = ()  # the files to copy from the run directory; none if the command has {samples} or {directory}
    statuses: tuple[int, ...] = (0,)  # the exit statuses of a complete measurement
    columns: tuple[str, ...] = ()  # keep only these, to save space; for a step without charts


# The step that needs privileges comes first, so that their absence is noticed at once.
STEPS = {
    "partitions": Step(4, f"{BENCHMARKS}/partitions.py {{build}} --csv {{samples}}"),
    "main": Step(40, f"{RUN} configs/reference.ini", (*SUITE, "summary.csv")),
    # The README's ratios come from this step. Many short rounds narrow their intervals more than a few long ones.
    "production": Step(11, f"{PRODUCTION} --repetitions 64 --set skip=journal=none,journal=full configs/production.ini", SUITE),
    "production-full": Step(3, f"{PRODUCTION} --repetitions 16 --set skip=journal=none,journal=process configs/production.ini",
                            SUITE),
    "borrowing": Step(4, f"{RUN} --set lend=adaptive,no configs/borrowing.ini", (RUNS,), columns=(
        "scenario", "point_id", "engine", "lend", "producers", "consumers", "capacity", "rtt_ns", "quality", "ops_per_second")),
    "consumers": Step(3, f"{RUN} configs/consumers.ini", (*SUITE, "resolved.ini")),
    "no-spin": Step(0.5, f"env DMONITOR_NO_SPIN=1 {RUN} configs/spinning.ini", SUITE),
    "original": Step(0.2, f"{RUN} --repetitions 6 configs/original.ini", (*SUITE, "histograms.csv", "resolved.ini")),
    "polling": Step(3, f"{RUN} configs/polling.ini", (*SUITE, "histograms.csv")),
    "faults": Step(1, f"{RUN} -s by-kind --set duration=5s configs/torture.ini", (*SUITE, "faults.csv")),
    "restarts": Step(2, f"{RUN} --set duration=1min configs/restarts.ini", (*SUITE, "faults.csv")),
    "job-safety": Step(10, f"{RUN} configs/job-safety.ini", (*SUITE, "resolved.ini")),
    "frameworks": Step(25, f"{RUN} configs/frameworks.ini", (*SUITE, "resolved.ini")),
    "failover": Step(2, f"{BENCHMARKS}/failover.py {{build}} 10 {{samples}}"),
    "python": Step(0.5, f"{BENCHMARKS}/python_clients.py {{build}} {{samples}}"),
    "program-call": Step(0.2, f"{RUN} perf/bench/program_call.ini", SUITE),
    "search": Step(3, f"{BENCHMARKS}/search_speed.py {{build}} --rows 2000 --rows 200000 --repetitions 6 --csv {{samples}}"),
    # A prediction that misses its tolerance (status 3) is published, because discarding it would bias the table.
    "validation": Step(10, f"{BENCHMARKS}/validate.py {{build}}", ("validation.csv", "costs.ini"), (0, 3)),
    "scale": Step(2.5, f"{BENCHMARKS}/scale.py {{build}} {{samples}}"),
    "virtual-saturation": Step(3, f"{RUN} --repetitions 1 configs/virtual-saturation.ini", SUITE),
    "virtual-distance": Step(1, f"{RUN} configs/virtual-distance.ini", SUITE),
    "virtual-polling": Step(3, f"{RUN} --repetitions 1 configs/virtual-polling.ini", SUITE),
    "regression": Step(120, f"{BENCHMARKS}/regression.py {{build}} --trials 10 --output {{directory}}"),
}


def output(*command: str) -> str:
    """Return what the command prints, or nothing if it is not installed."""
    return subprocess.run(command, capture_output=True, text=True).stdout.strip() if shutil.which(command[0]) else ""


def search(pattern: str, text: str) -> str:
    found = re.search(pattern, text, re.MULTILINE)
    return found[1] if found else ""


def describe_machine() -> str:
    model = search(r"^model name\s*: (.*)", Path("/proc/cpuinfo").read_text()) or platform.machine()
    memory_gb = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 1e9
    kind = "virtual " if re.search(r"\bhypervisor\b", Path("/proc/cpuinfo").read_text()) else ""
    system = platform.freedesktop_os_release()["PRETTY_NAME"]
    disk = output("findmnt", "--noheadings", "--output", "FSTYPE", "--target", "/var/tmp")  # where journals are written
    kernel = search(r"^(\d+\.\d+)", platform.release())
    return f"{len(os.sched_getaffinity(0))} {kind}CPUs ({model}), {memory_gb:.0f} GB, {disk}, {system}, Linux {kernel}"


def describe_software() -> str:
    versions = {name: output("dpkg-query", "-W", "-f=${Version}", package) for name, package in PACKAGES.items()}
    for name, command in VERSION_COMMANDS.items():  # the harness prefers a server on PATH to the package
        versions[name] = search(r"(\d+\.[\d.]+)", output(*command.split())) or versions.get(name, "")
    return ", ".join(f"{name} {search(r'^(?:[0-9]+:)?([0-9.]+)', version)}" for name, version in versions.items() if version)


def is_current(provenance: Path, build_info: dict[str, str]) -> bool:
    """Whether this build wrote the file on this machine."""
    return provenance.exists() and build_info.items() <= json.loads(provenance.read_text()).items()


def is_disturbed(runs: Path) -> bool:
    """Whether other programs competed with more than a tenth of the runs."""
    with open(runs, newline="", encoding="utf-8") as file:
        loaded = ["load" in row["quality_codes"].split() for row in csv.DictReader(file)]
    return sum(loaded) > len(loaded) / 10


def unquoted(cell: re.Match[bytes]) -> bytes:
    return cell[0] if re.search(rb'[", ]', cell[0][1:-1]) else cell[0][1:-1]


def measure(name: str, build: str, directory: Path, build_info: dict[str, str]) -> None:
    step = STEPS[name]
    # A command that manages the whole directory resumes by itself.
    if "{directory}" not in step.command or not is_current(directory / STARTED, build_info):
        shutil.rmtree(directory, ignore_errors=True)
        directory.mkdir(parents=True)
    provenance = {"command": step.command.format(build="build", samples=SAMPLES, directory=f"results/{name}"),
                  "date": str(datetime.date.today()), **build_info}
    (directory / STARTED).write_text(json.dumps(provenance, indent="\t") + "\n")
    command = step.command.format(build=shlex.quote(build), samples=directory / SAMPLES, directory=directory)
    advice = "results/reference is unchanged. Run the same command again to continue with this step."
    if (status := subprocess.call(shlex.split(command))) not in step.statuses:
        sys.exit(f"measure: step {name} failed with status {status}: {command}\n{advice}")
    if step.files and is_disturbed(Path("results/latest", RUNS)):
        sys.exit(f"measure: other programs used the CPUs during step {name}; stop them.\n{advice}")
    for file in step.files:
        lines = Path("results/latest", file).read_bytes().splitlines(keepends=True)
        if file == "summary.csv":  # keep only the p99 rows, which the charts need in place of histograms.csv
            lines[1:] = [line for line in lines if b'_p99_ns"' in line]
        if file == "histograms.csv":  # drop the job latency: without work time, it equals the item latency
            lines = [line for line in lines if b',"job",' not in line]
        if file in ("resolved.ini", "manifest.json"):  # make the paths of engines relative
            lines = [line.replace(b"= " + bytes(ROOT), b"= ../../..") for line in lines]
        if step.columns:
            rows = csv.DictReader(line.decode() for line in lines)
            lines = [f"{','.join(cells)}\n".encode() for cells in (step.columns, *([row[c] for c in step.columns] for row in rows))]
        if file.endswith(".csv"):  # drop needless quotes, to save space
            lines = [re.sub(rb'"(?:[^"]|"")*"', unquoted, line) for line in lines]
        (directory / file).write_bytes(b"".join(lines))
    (directory / STARTED).rename(directory / PROVENANCE)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", help="the build directory, relative to the top of the source tree")
    parser.add_argument("steps", nargs="*", metavar="STEP", help=f"measure only these steps: {', '.join(STEPS)}")
    options = parser.parse_args()
    for name in options.steps:
        if name not in STEPS:
            parser.error(f'unknown step "{name}": expected one of {", ".join(STEPS)}')
    names = [name for name in STEPS if name in options.steps or not options.steps]

    os.chdir(ROOT)
    os.environ["NODE_PATH"] = str(ROOT / "build/node/node_modules")  # where `make reference` installs BullMQ
    version = output(f"{options.build}/performance_test", "--version")
    if not version:
        parser.error(f"cannot run {options.build}/performance_test; run `make reference`, which builds it")
    commit = search(r"^commit (\w{7})", version) + (" with uncommitted changes" if "uncommitted" in version else "")
    build_info = {"commit": commit or "unknown", "machine": describe_machine(), "software": describe_software()}
    if subprocess.call([f"{options.build}/performance_test", "check"]):
        sys.exit("measure: nothing was measured. Correct the failed checks above, and run the command again.")

    staging, reference = Path("results/next"), Path("results/reference")
    pending = [name for name in names if not is_current(staging / name / PROVENANCE, build_info)]
    for number, name in enumerate(pending):
        minutes = sum(STEPS[later].minutes for later in pending[number:])
        print(f"\n== Step {number + 1} of {len(pending)}: {name} (about {max(minutes, 1):.0f} min to go)", flush=True)
        measure(name, options.build, staging / name, build_info)
    reference.mkdir(exist_ok=True)
    for name in names:
        shutil.rmtree(reference / name, ignore_errors=True)
        (staging / name).rename(reference / name)
    if not any(staging.iterdir()):
        staging.rmdir()


if __name__ == "__main__":
    try:
        main()
    except KeyboardInterrupt:
        print("\nmeasure: interrupted. Run the same command again to continue.", file=sys.stderr)
        sys.exit(130)
