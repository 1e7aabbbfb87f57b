"""Scenarios as data, and their text. Times are in seconds, rates per second, and percentages are fractions."""
import math
from typing import NamedTuple


def time_text(seconds):
    return f"{seconds:.9f}".rstrip("0").rstrip(".") + " s"


def rate_text(rate):
    return f"{round(rate, 3)}/s"


class Work(NamedTuple):
    """A work time or a pause."""
    mean: float = 0
    shape: str = "constant"

    def draw(self, random):
        if self.shape == "constant":
            return self.mean
        if self.shape == "lognormal":
            return self.mean * random.lognormvariate(-math.log(1.25) / 2, math.log(1.25) ** 0.5)
        return self.mean * (random.expovariate(1) if self.shape == "exp" else random.uniform(0.5, 1.5))

    @property
    def variation(self):
        """The standard deviation divided by the mean."""
        return {"constant": 0, "uniform": 0.29, "lognormal": 0.5, "exp": 1}[self.shape]

    def __mul__(self, factor):
        return Work(self.mean * factor, self.shape)

    def __str__(self):
        form = {"constant": "{1}", "uniform": "uniform({0}, {2})", "lognormal": "lognormal({1}, {0})", "exp": "exp({1})"}
        return form[self.shape].format(*(time_text(self.mean * factor) for factor in (0.5, 1, 1.5)))


class Step(NamedTuple):
    """A step of a rate profile. The length of the last step may be infinite."""
    first: float
    last: float
    length: float

    def __str__(self):
        if self.first != self.last:
            return f"{rate_text(self.first)} to {rate_text(self.last)} over {time_text(self.length)}"
        return rate_text(self.first) + (f" for {time_text(self.length)}" if self.length < math.inf else "")


WORKS = "produce_time", "consume_time", "hold", "think", "hold_time"
COSTS = "cost_server_message", "cost_server_kib", "cost_client_call", "cost_client_message", "cost_wakeup"
TIMES = "duration", "warmup_time", "drain", "max_lag", "rtt", "jitter", "poll_interval", "trace_start", "trace_spread", *COSTS
DEFAULTS = dict.fromkeys(TIMES, 0) | dict.fromkeys(WORKS, Work()) | dict(
    workload="producer_consumer", engine="monitor", clock="virtual", producers=1, consumers=1, processes=2, monitors=1, holders=0,
    capacity=10, storage="shared_memory", batch=1, ack="no", items=100, warmup=0, prefill="none", exit="async", lend="no",
    record="no", warmup_time=1, drain=2, max_lag=10, mode="closed", arrival="constant", rate=100, rate_profile=(), trace=(),
    trace_work=None, trace_speed=1, trace_volume=1, repetitions=1)
TRACE_DEFAULTS = dict(mode="open", warmup_time=0, drain=math.inf, max_lag=math.inf)


class Scenario:
    """`keys` has the keys that are set; as attributes, they also have their defaults. A list is an axis, and `trace` is a tuple
    of (time, work)."""

    def __init__(self, name, **keys):
        self.name, self.keys = name, keys
        vars(self).update(DEFAULTS | (TRACE_DEFAULTS if "trace" in keys else {}) | keys)
        self.has_buffer = self.workload in ("producer_consumer", "mixed")
        self.has_lock = self.workload != "producer_consumer"
        self.buffers = self.monitors if self.workload == "producer_consumer" else int(self.has_buffer)
        self.is_open = self.mode == "open"
        self.is_timed = bool(self.duration or self.trace)
        self.has_rounds = self.is_timed and bool(self.holders or self.record == "yes")
        if self.has_rounds:
            self.warmup_time, self.drain = 0, math.inf

    def but(self, name=None, **keys):
        """A copy with other values. None removes a key."""
        return Scenario(name or self.name, **{key: value for key, value in (self.keys | keys).items() if value is not None})

    @property
    def window(self):
        if self.duration or not self.trace:
            return self.duration
        return int((self.trace[-1][0] + self.trace_spread - self.trace_start) / self.trace_speed * 1000 + 1.0000001) / 1000

    @property
    def variation(self):
        works = (getattr(self, key) for key in WORKS)
        return max((work[0] if isinstance(work, list) else work).variation for work in works)

    @property
    def is_random(self):
        return bool(self.variation or self.arrival == "poisson" or self.jitter or self.trace_spread or self.trace_volume != 1)

    @property
    def lockers(self):
        """A ping_pong pair acts like one process that never thinks, and a broadcaster like one that never holds its monitor."""
        return {"producer_consumer": 0, "ping_pong": self.processes // 2, "broadcast": self.monitors}.get(self.workload,
                                                                                                          self.processes)

    @property
    def job(self):
        """The mean work on an item."""
        return sum(work for _, work in self.trace) / len(self.trace) if self.trace_work else self.consume_time.mean

    @property
    def cycle(self):
        call = self.rtt + self.poll_interval
        if self.workload in ("producer_consumer", "mixed") and self.storage != "server" and self.mode == "closed":
            call *= (self.producers + self.consumers) / (1 if self.workload == "mixed" else self.monitors)
        return call + max(self.batch * max(self.job, self.produce_time.mean), self.hold.mean + self.think.mean)

    def value_text(self, key, value):
        if isinstance(value, list):
            return ", ".join(self.value_text(key, one) for one in value)
        if key == "trace":
            return f"{self.name}.csv"
        if key == "rate_profile":
            return " then ".join(map(str, value))
        if key in ("trace_speed", "trace_volume"):
            return f"{value * 100:.2f} %"
        return time_text(value) if key in TIMES else rate_text(value) if key == "rate" else str(value)

    def trace_text(self):
        return "time,work\n" + "".join(f"{time:.9f},{work:.9f}\n" for time, work in self.trace)

    @property
    def assumed(self):
        """The keys for which the model assumes another value than the harness would choose."""
        has_lengths = self.is_timed and not self.trace and not self.has_rounds
        has_deadlines = has_lengths and "search" not in self.keys
        has_exits = self.engine.startswith("monitor") and (self.storage != "server" or self.has_lock)
        applies = dict(producers=self.has_buffer, exit=has_exits, lend=has_exits and self.engine == "monitor",
                       arrival=self.is_open and not self.trace,
                       warmup_time=has_lengths, drain=has_deadlines, max_lag=has_deadlines and self.is_open)
        return {key: DEFAULTS[key] for key in applies if applies[key] and key not in self.keys}

    def __str__(self):
        keys = self.keys | self.assumed
        return f"[scenario {self.name}]\n" + "".join(f"{key} = {self.value_text(key, value)}\n" for key, value in keys.items()
                                                     if key != "answer_metrics")
