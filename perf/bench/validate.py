"""Compare simulated runs with real runs and with queueing theory, and draw predicted against measured.

    python3 validate.py BUILD                    calibrate, run both suites and evaluate them
    python3 validate.py BUILD RUNS THEORY OUT    evaluate two existing run directories, and write to the directory OUT

The exit status is 3 if a prediction misses its tolerance, and 1 after an error.
"""
import csv
import math
import statistics
import subprocess
import sys
from collections import defaultdict
from pathlib import Path
from typing import NamedTuple, Optional

ROOT = Path(__file__).resolve().parents[2]
RESULTS = "performance_results_distributed.csv"
TOLERANCES = {"throughput": 0.10, "latency": 0.15, "wait": 0.05}
SERVICE_RATE = 1000  # the combined requests per second of all servers in each scenario of configs/queueing.ini
Row = dict[str, str]


class Prediction(NamedTuple):
    metric: str
    group: str
    point: str
    reference: float
    predicted: float
    tolerance: Optional[float]  # None: the error is only reported

    @property
    def error(self) -> float:
        return self.predicted / self.reference - 1

    @property
    def missed(self) -> bool:
        return self.tolerance is not None and abs(self.error) > self.tolerance


def read(folder: Path) -> list[Row]:
    with open(folder / RESULTS, newline="") as file:
        return list(csv.DictReader(file))


def erlang_wait_s(servers: int, load: float) -> float:
    """The mean wait of M/M/c, from the Erlang C formula."""
    offered = servers * load
    queued = offered ** servers / math.factorial(servers) / (1 - load)
    waits = queued / (queued + sum(offered ** k / math.factorial(k) for k in range(servers)))
    return waits / (SERVICE_RATE * (1 - load))


def against_theory(rows: list[Row]) -> list[Prediction]:
    predictions = []
    for row in rows:
        _, service, servers = row["scenario"].split("-")
        load = float(row["rate_target_per_s"]) / SERVICE_RATE
        # By the Pollaczek-Khinchine formula, a constant service time halves the wait of one server.
        theory_ms = 1e3 * erlang_wait_s(int(servers), load) / (2 if service == "D" else 1)
        simulated_ms = float(row["enter_response_mean_ns"] or row["item_latency_mean_ns"]) / 1e6
        predictions.append(Prediction("wait", f"M/{service}/{servers}", f"{load:.0%} load", theory_ms, simulated_ms,
                                      TOLERANCES["wait"]))
    return predictions


def against_runs(rows: list[Row]) -> list[Prediction]:
    points: dict[tuple[str, str, int], list[Row]] = defaultdict(list)
    for row in rows:
        rtt = f"{int(row['rtt_ns']) / 1e6:g} ms" if row["rtt_ns"] else "loopback"
        workers = sum(int(row[role] or 0) for role in ("processes", "producers", "consumers"))
        points[row["scenario"], rtt, workers].append(row)
    predictions = []
    for (scenario, rtt, workers), runs in points.items():
        for metric, column, unit in (("throughput", "ops_per_second", 1), ("latency", "enter_p50_ns", 1e6),
                                     ("latency", "put_p50_ns", 1e6), ("latency", "get_p50_ns", 1e6)):
            if not any(run[column] for run in runs):
                continue
            # Results are normally grouped by round-trip time (rtt). With client-side lock caching (`lend`), most operations skip
            # the network, so CPU time dominates, which the simulator only approximates. Those results get a separate group
            # without a tolerance. The exception is buffer throughput: producers and consumers must still pass the lock over the
            # network.
            group = "in a loan" if runs[0]["lend"] == "yes" and (runs[0]["workload"] == "lock" or metric == "latency") else rtt
            real, simulated = (statistics.median(float(run[column]) / unit for run in runs
                                                 if run["clock"] == clock and run[column])
                               for clock in ("real", "virtual"))
            predictions.append(Prediction(metric, group, f"{scenario} {rtt} {workers} workers {column}", real, simulated,
                                          TOLERANCES[metric] if group.endswith("ms") else None))
    return predictions


def print_summary(predictions: list[Prediction]) -> None:
    print("\nError of the simulated value\n\nmetric      group      values   lowest   median  highest  tolerance")
    for metric in TOLERANCES:
        for group in dict.fromkeys(p.group for p in predictions if p.metric == metric):
            members = [p for p in predictions if (p.metric, p.group) == (metric, group)]
            errors = [p.error for p in members]
            tolerance = f"{members[0].tolerance:.0%}" if members[0].tolerance else "none"
            print(f"{metric:11} {group:10} {len(errors):6} {min(errors):+8.1%} {statistics.median(errors):+8.1%} "
                  f"{max(errors):+8.1%} {tolerance:>10}")
    for p in predictions:
        if p.missed:
            print(f"MISSED {p.group}: {p.point}: predicted {p.predicted:.4g}, expected {p.reference:.4g} ({p.error:+.1%})")


def evaluate(runs: Path, theory: Path, out: Path) -> int:
    predictions = against_runs(read(runs)) + against_theory(read(theory))
    out.mkdir(parents=True, exist_ok=True)
    with open(out / "validation.csv", "w", newline="") as file:
        writer = csv.writer(file, lineterminator="\n")
        writer.writerow(["metric", "group", "point", "reference", "simulated", "error"])
        writer.writerows([*p[:3], f"{p.reference:.6g}", f"{p.predicted:.6g}", f"{p.error:.4f}"] for p in predictions)
    subprocess.run(["gnuplot", str(Path(__file__).resolve().with_suffix(".gp"))], cwd=out, check=True)
    print_summary(predictions)
    print(f"\ntable    {out}/validation.csv\nchart    {out}/validation.png")
    return 3 if any(p.missed for p in predictions) else 0


def validate(program: str) -> int:
    results = Path("results")
    results.mkdir(exist_ok=True)

    def run(config: str, *options: str) -> Path:
        subprocess.run([program, "run", "--brief", "--no-plots", *options, str(ROOT / "configs" / config)],
                       stdout=subprocess.DEVNULL, check=True)
        return results / (results / "latest").resolve().name

    costs = results / "validation-costs.ini"
    subprocess.run([program, "calibrate", "-o", str(costs)], stdout=subprocess.DEVNULL, check=True)
    print(costs.read_text(), flush=True)
    settings = [line.split(";")[0].replace(" ", "") for line in costs.read_text().splitlines()]
    theory = run("queueing.ini", "--repetitions", "1")
    runs = run("validation.ini", *(f"--set={setting}" for setting in settings if setting))
    costs.rename(runs / "costs.ini")
    return evaluate(runs, theory, runs)


if __name__ == "__main__":
    if len(sys.argv) not in (2, 5):
        sys.exit(__doc__)
    try:
        sys.exit(evaluate(*map(Path, sys.argv[2:])) if sys.argv[2:] else validate(f"{sys.argv[1]}/performance_test"))
    except subprocess.CalledProcessError as failure:
        sys.exit(f"validate: {' '.join(failure.cmd[:2])} failed with status {failure.returncode}")
    except KeyboardInterrupt:
        sys.exit(130)
