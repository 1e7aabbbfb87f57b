"""A published figure (the median and the range of one column over some reference results), and the ratio of two figures."""
import csv
import ctypes.util
import functools
import itertools
import json
import math
import random
import statistics
from dataclasses import dataclass, field
from pathlib import Path

from measure import PROVENANCE, RUNS, SAMPLES

Row = dict[str, str]
RATE = "operations/s"
MAIN_FILES = (SAMPLES, "validation.csv", "trials.csv")  # of the steps that are not suites
RESAMPLES = 10_000
PAIRS_MIN = 6
SCALES = {"ns": 1, "µs": 1e-3, "ms": 1e-6, "s": 1e-9}  # the factors that convert nanoseconds to each unit
# The columns that describe the mode of a run.
SETTINGS = ("engine", "workload", "processes", "producers", "consumers", "storage", "capacity", "payload_bytes", "batch", "ack",
            "exit_mode", "lend", "tenure_ns", "lease_ns", "journal", "transport", "link", "rtt_ns", "durability", "clock")


class BadData(Exception):
    """The reference results cannot be published."""


def rounded(value: float) -> str:
    """Return three significant digits, without an exponent."""
    value = float(f"{value:.3g}")
    decimals = max(0, 2 - math.floor(math.log10(abs(value)))) if value else 0
    return f"{value:,.{decimals}f}"


@dataclass(frozen=True)
class Figure:
    step: str
    file: str
    column: str
    lines: tuple[int, ...]  # the line numbers of the source rows, counted from 1
    unit: str = field(compare=False)
    settings: str = field(compare=False)
    values: tuple[float, ...] = field(compare=False)
    suspect: int = field(compare=False)

    @property
    def median(self) -> str:
        return rounded(statistics.median(self.values))

    @property
    def minimum(self) -> str:
        return rounded(min(self.values))

    @property
    def maximum(self) -> str:
        return rounded(max(self.values))

    def __str__(self) -> str:
        if len(self.values) == 1:
            return self.median
        return f"{self.median} ({self.minimum}{' to ' if min(self.values) < 0 else '–'}{self.maximum})"


@functools.cache
def resampled_ranks(count: int, seed: int) -> list[tuple[int, int]]:
    """Return the ranks of the two middle values in each bootstrap resample of `count` sorted values."""
    generator = random.Random(seed)
    resamples = (sorted(generator.choices(range(count), k=count)) for _ in range(RESAMPLES))
    return [(ranks[(count - 1) // 2], ranks[count // 2]) for ranks in resamples]


def resampled_medians(figure: Figure, seed: int) -> list[float]:
    values = sorted(figure.values)
    return [(values[low] + values[high]) / 2 for low, high in resampled_ranks(len(values), seed)]


def unpaired_ratio(ours: Figure, theirs: Figure) -> tuple[float, float, float]:
    """Return the ratio of the medians, and the ends of its bootstrap interval."""
    low, *_, high = statistics.quantiles((a / b for a, b in zip(resampled_medians(ours, 1), resampled_medians(theirs, 2))), n=40)
    return statistics.median(ours.values) / statistics.median(theirs.values), low, high


@functools.cache
def students_quantile(degrees_of_freedom: int) -> float:
    """Return the factor of a 95 % confidence interval."""
    inverse = ctypes.CDLL(ctypes.util.find_library("gsl")).gsl_cdf_tdist_Qinv
    inverse.restype = ctypes.c_double
    return float(inverse(ctypes.c_double(0.025), ctypes.c_double(degrees_of_freedom)))


def paired_ratio(ours: Figure, theirs: Figure) -> tuple[float, float, float]:
    """Return the trimmed geometric mean of the pairs' ratios, and the ends of its interval."""
    logs = sorted(math.log(a / b) for a, b in zip(ours.values, theirs.values))
    cut = max(len(logs) // 10, 1)
    kept = logs[cut:-cut]
    squares = statistics.pvariance(kept + cut * [kept[0], kept[-1]]) * len(logs)
    margin = students_quantile(len(kept) - 1) * math.sqrt(squares / len(kept) / (len(kept) - 1))
    mean = statistics.fmean(kept)
    return math.exp(mean), math.exp(mean - margin), math.exp(mean + margin)


def form_pairs(ours: Figure, theirs: Figure) -> bool:
    return (ours.step == theirs.step and len(ours.lines) >= PAIRS_MIN
            and all(max(pair) < min(later) for pair, later in itertools.pairwise(zip(ours.lines, theirs.lines))))


def ratio(ours: Figure | str, theirs: Figure | str) -> str:
    """Return the ratio with its 95 % confidence interval, in bold if the other system is ahead.

    The method is that of `performance_test compare`, which cannot read the samples of the standalone benchmarks.
    """
    if isinstance(ours, str) or isinstance(theirs, str) or ours == theirs:
        return "–"
    if len(ours.values) != len(theirs.values):
        raise BadData(f"cannot compare {len(ours.values)} runs of {ours.settings} with {len(theirs.values)} runs of "
                      f"{theirs.settings}; run `make reference STEPS={ours.step}`")
    value, low, high = paired_ratio(ours, theirs) if form_pairs(ours, theirs) else unpaired_ratio(ours, theirs)
    decimals = max(0, (2 if value >= 1 else 1) - math.floor(math.log10(value)))
    low, high = round(low, decimals), round(high, decimals)
    text = f"{value:.{decimals}f} ({low:.{decimals}f}–{high:.{decimals}f})"
    is_behind = high < 1 if ours.unit == RATE else low > 1
    return f"**{text}**" if is_behind else text


class Step:
    """One CSV file of results/reference/NAME."""

    def __init__(self, reference: Path, name: str, file: str = "") -> None:
        self.name = name
        self.file = file or next((usual for usual in MAIN_FILES if (reference / name / usual).exists()), RUNS)
        try:
            self.provenance: dict[str, str] = json.loads((reference / name / PROVENANCE).read_text(encoding="utf-8"))
            with open(reference / name / self.file, newline="", encoding="utf-8") as stream:
                reader = csv.DictReader(stream)
                self.rows = {reader.line_num: row for row in reader}
        except (OSError, ValueError, csv.Error) as error:
            raise BadData(f"cannot read {reference / name}: {error}; run `make reference STEPS={name}`") from None
        for line, row in self.rows.items():
            if row.get("status", "ok") not in ("ok", "not supported"):
                raise BadData(f"{reference / name / self.file}:{line}: the run failed ({row['status_reason']}); "
                              f"run `make reference STEPS={name}`")

    def select(self, **where: object) -> dict[int, Row]:
        """Return the rows that have these values, by line number. It is an error if there are none."""
        rows = {line: row for line, row in self.rows.items()
                if all(row.get(column) == str(value) for column, value in where.items())}
        if not rows:
            raise BadData(f"{self.name}/{self.file} has no row with {where}; run `make reference STEPS={self.name}`")
        if len({row.get("point_id") for row in rows.values()}) > 1:
            raise BadData(f"{self.name}/{self.file}: {where} selects more than one point")
        return rows

    def total(self, column: str, **where: object) -> int:
        return sum(int(row[column] or 0) for row in self.select(**where).values())

    def figure(self, column: str, unit: str, scale: float = 1, /, **where: object) -> Figure | str:
        """Return the figure, or a placeholder text if the selected rows have no value."""
        selected = self.select(**where)
        first = next(iter(selected.values()))
        rows = {line: row for line, row in selected.items() if row[column]}
        if not rows:
            return "not installed" if first.get("status") == "not supported" else "–"
        scale *= SCALES[unit] if column.endswith("_ns") else 1
        mode = {key: first[key] for key in SETTINGS
                if first.get(key, "") not in ("", "0") and (key != "storage" or "monitor" in first["engine"])}
        return Figure(self.name, self.file, column, tuple(rows), unit,
                      " ".join(f"{key}={value}" for key, value in {**where, **mode}.items()),
                      tuple(float(row[column]) * scale for row in rows.values()),
                      sum(row.get("quality") == "suspect" for row in rows.values()))

    def rate(self, scenario: str, **where: object) -> Figure | str:
        return self.figure("ops_per_second", RATE, scenario=scenario, **where)
