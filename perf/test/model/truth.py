"""The true figures of a scenario, from the model's event times and the utilisation law."""
import functools
import math
import random
import statistics

from model import Run

# A window's jobs per second: those that start in it; each weighted by the share of its work in it; and those that start in it,
# but over the time that the workers need for them, if that is longer. The three differ only by the window's edges.
RATE_DEFINITIONS = "per_second", "progress", "possible"
TENURE = 1e-4
PERCENTILES = {"p50": 0.5, "p90": 0.9, "p99": 0.99}


def latencies(name, values):
    values = sorted(value * 1e9 for value in values)
    if not values:
        return {}
    return {f"{name}_mean_ns": sum(values) / len(values), f"{name}_max_ns": values[-1]} | {
        f"{name}_{label}_ns": values[rank - 1] for label, share in PERCENTILES.items()
        if len(values) - (rank := math.ceil(share * len(values) - 1e-9)) >= 10}


def overlap(spans, end):
    """The mean number of spans that are in progress between 0 and `end`."""
    return sum(max(0, min(last, end) - max(first, 0)) for first, last in spans) / end


def rates(name, jobs, workers, end):
    works = [job.work for job in jobs if 0 <= job.started <= end]
    progress = sum(max(0, min(job.started + job.work, end) - max(job.started, 0)) / job.work for job in jobs if job.work)
    return {f"{name}_per_second": len(works) / end, f"{name}_progress": (progress + works.count(0)) / end,
            f"{name}_possible": len(works) / max(end, sum(works) / workers)}


def buffer_figures(s, items):
    end = s.window or max(max(job.sent, job.started + job.work if job.started < math.inf else 0) for job in items)
    delivered = [job for job in items if 0 <= job.started <= end]
    measured = [job for job in items if job.due >= 0] if s.is_open else [job for job in delivered if not job.prefilled]
    waits = [(job.due, job.due + s.max_lag if job.skipped else job.started) for job in items]
    last_call = end + s.rtt + (s.batch - 1) * s.job
    longest = max((job.started - job.due for job in measured), default=0)
    return {
        "total_duration_s": end, **rates("items", items, s.consumers, end),
        "backlog_mean": overlap(waits, end),
        "consumer_busy_ratio": overlap(((job.started, job.started + job.work) for job in items), end) / s.consumers,
        "growth": sum(first < end < last for first, last in waits) - sum(first < 0 < last for first, last in waits),
        "arrival_rate": sum(job.due >= 0 for job in items) / end,
        "stalled": not s.is_open and any(job.started > end and last_call - job.due > longest for job in items),
        **latencies("item_latency", (job.started - job.due for job in measured)),
        **latencies("job_latency", (job.started - job.due + job.work for job in measured))}


def lock_figures(s, enters):
    waits = [job.started - job.due for job in enters if (job.due if s.is_open else job.started) >= 0]
    return {**rates("enters", enters, min(s.monitors, s.lockers), s.window),
            "lock_busy": overlap(((job.started, job.started + job.work) for job in enters), s.window) / min(s.monitors, s.lockers),
            **latencies("enter_response" if s.is_open else "enter", waits if s.workload in ("lock", "mixed") else [])}


def figures(s, run):
    """The figures of one run of the model, under the names of the harness's columns where it has them."""
    found = (buffer_figures(s, run.items) if s.has_buffer else {}) | (lock_figures(s, run.enters) if s.has_lock else {})
    due = [job for job in run.items + run.enters if job.due >= 0]
    returns = [(job, job.sent) for job in run.items] + [(job, job.started) for job in run.enters]
    found |= {f"ops_{way}": 2 * found.get(f"items_{way}", 0) + found.get(f"enters_{way}", 0) for way in RATE_DEFINITIONS}
    return found | {"arrivals": len(due), "all_arrivals": len(run.items + run.enters),
                    "ops_skipped": sum(job.skipped for job in due),
                    "achieved": sum(0 <= time <= s.window for _, time in returns) / max(1, len(due)),
                    "achieved_without_warmup": sum(job.due >= 0 and time <= s.window for job, time in returns) / max(1, len(due)),
                    "unfinished": sum(max(job.started, job.sent) >= s.window + s.drain for job in run.items + run.enters)}


def rate_of(workers, seconds):
    return workers / seconds if seconds else math.inf if workers else 0


def limits(s):
    """The items and the enters per second for which the workers and the locks have time."""
    def shares(workers, groups):
        return [len(range(group, workers, groups)) for group in range(groups)]

    return (sum(min(rate_of(producers, s.produce_time.mean), rate_of(consumers, s.job))
                for producers, consumers in zip(shares(s.producers, s.buffers), shares(s.consumers, s.buffers))),
            sum(min(rate_of(1, s.hold.mean), rate_of(lockers, s.hold.mean + s.think.mean))
                for lockers in shares(s.lockers, s.monitors)))


class Truth:
    """Runs of the model, made on demand. They differ in their random times, the cost of messages and the order of ties."""

    def __init__(self, s):
        self.s, self.runs, self.random = s, [], random.Random(s.name)
        self.stages = 1, 2, 4, 8, 20, 40, 300  # the numbers of runs after which to test a figure
        self.workers = (s.producers + s.consumers) * s.has_buffer + s.processes * s.has_lock
        # The longest delay of a call, apart from the network, if all workers call at once.
        self.overhead = (self.workers + s.batch) * (12 * s.keys.get("cost_server_message", 5e-6)
                                                    + 2 * bool(s.rtt) * s.keys.get("cost_wakeup", 6e-5)
                                                    + TENURE * (s.lend == "yes"))

    def values(self, column, count=3):
        while len(self.runs) < count:
            share = (0.001, 1)[len(self.runs)] if len(self.runs) < 2 else 0.001 ** self.random.random()
            self.runs.append(figures(self.s, Run(self.s, self.random, self.overhead * share / 2)))
        return [run.get(column) for run in self.runs[:count]]

    def may(self, column, condition):
        """Whether the figure meets the condition in any run."""
        return any(any(map(condition, self.values(column, count))) for count in self.stages)

    def span(self, column, count=None):
        """The range of a figure, with margins for the histogram's resolution, the cost of messages and chance."""
        count = count or self.stages[-1]
        values = [value for value in self.values(column, count) if value is not None] or [math.nan]
        low, middle, high = min(values), statistics.median_low(values), max(values)
        if count >= 8 and high < math.inf:
            low, high = low - (middle - low) / 3, high + (high - middle) / 3
        margin = 2e9 * self.overhead if column.endswith("_ns") else 0
        if column == "backlog_mean":
            margin = 2 * self.overhead * max(self.values("arrival_rate", count))
        return low * 0.99 - margin, high * 1.01 + margin

    def admits(self, column, low, high=None):
        """Whether the figure can be `low`, or between `low` and `high`. Most values need only one run to decide."""
        spans = (self.span(column, count) for count in self.stages)
        return any(first <= (low if high is None else high) and low <= last for first, last in spans)

    @functools.cached_property
    def long_run(self):
        """The items and the enters per second that the workers sustain in a closed loop."""
        s = self.s
        one_sided = not (s.job and s.produce_time.mean or s.hold.mean and s.think.mean)
        if (one_sided or not s.is_random) and s.batch == 1 and not s.rtt:
            return limits(s)
        s = s.but(mode=None, trace=None, trace_work=None, consume_time=s.consume_time._replace(mean=s.job), holders=None,
                  warmup_time=20 * s.cycle, duration=max(100 * s.cycle, 3 * s.window * s.is_random))
        found = figures(s, Run(s, self.random, self.overhead / 1000))
        return found.get("items_progress", 0), found.get("enters_progress", 0)
