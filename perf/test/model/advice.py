"""Follows the advice in a run's remarks. Each alternative must be possible, and enough of it must remove the remark."""
import collections
import re

from generator import effort
from harness import Results, median
from scenario import Step
from truth import Truth, limits

FACTORS = 4, 30, 300, 5000
MAX_EFFORT = 6000
COUNTS = {"producers": 500, "consumers": 500, "processes": 1000, "monitors": 1000, "batch": 1000, "capacity": 10000,
          "items": 10000}  # the highest value to try
KEYS = "|".join([*COUNTS, "duration", "warmup_time", "drain", "max_lag", "hold_time", "hold", "poll_interval", "rate",
                 "trace_speed", "storage"])


def alternatives(row):
    """Each remark's code with each of its remedies, such as ("item_latency", "raise warmup_time and duration")."""
    return [(code, remedy) for code, reason in zip(row["quality_codes"].split(), row["quality_reasons"].split("; "))
            for remedy in re.findall(rf"\b(?:raise|add|lower|set) (?:the )?(?:{KEYS})\b(?: and (?:{KEYS})\b)?", reason)
            if code != "few_cycles"]


def changed(s, key, factor):
    """The keys that scale `key`, or none if the scenario does not allow that."""
    value = getattr(s, key)
    if key == "storage":
        return {} if s.holders or s.engine != "monitor" or value == "server" else dict(storage="server")
    if key == "rate" and s.trace:
        together = max(collections.Counter(time for time, _ in s.trace).values())  # no speed separates these rows
        thinned = dict(trace_volume=max(factor, 0.1 / together)) if together > 1 else {}
        return changed(s, "trace_speed", factor) | thinned
    if key == "rate" and s.rate_profile:
        return dict(rate_profile=tuple(Step(first * factor, last * factor, length / factor)
                                       for first, last, length in s.rate_profile), duration=s.duration / factor)
    if key == "rate":
        return dict(rate=max(value * factor, 0.001), duration=s.duration / factor) if s.is_open else {}
    if key in COUNTS:
        return {} if value == 1 and factor < 1 else {key: max(1, min(round(value * factor), COUNTS[key]))}
    if key in ("duration", "warmup_time", "drain", "max_lag"):
        ignored = s.has_rounds and key in ("warmup_time", "drain")
        return {} if ignored else {key: min(max(s.window if key == "duration" else value, s.cycle, s.rtt) * factor, 2e6)}
    return {key: max(0.001, round(value * factor, 3)) if key in ("poll_interval", "trace_speed") else value * factor}


def is_affordable(s):
    return s.window + s.warmup_time < 2e6 and effort(s) < MAX_EFFORT


def follow(s, code, remedy):
    for factor in FACTORS:
        changes = [changed(s, key, 1 / factor if remedy.startswith("lower") else factor)
                   for key in re.findall(rf"\b(?:{KEYS})\b", remedy)]
        if not all(changes):
            yield f'{code}: it is impossible to "{remedy}"'
            return
        if not is_affordable(better := s.but(**changes[0] | changes[-1])):
            return
        row, = Results([better]).rows[s.name]
        if row["status"] == "not supported":
            yield f'{code}: after "{remedy}", {row["status_reason"]}'
        if (code, remedy) not in alternatives(row):
            return
    if better.trace_speed < s.trace_speed and s.trace[-1][0] and len(s.trace) / better.window > sum(limits(s)):
        return  # even the slowest replay that was tried overloads the workers
    yield f'{code}: "{remedy}" is still advised with {changes}: {row["quality_reasons"]}'


def check(s, row):
    needed = median([row], "duration_needed_ns")
    if needed and is_affordable(longer := s.but(duration=needed / 1e9)):
        has_load = not s.is_open or Truth(longer).values("arrivals", 1)[0]  # a profile may end before its first arrival
        if has_load and not median(Results([longer]).rows[s.name], "ops_per_second"):
            yield f"the advised duration of {longer.duration} s gives no rate"
    for code, remedy in alternatives(row):
        yield from follow(s, code, remedy)
