"""The arrivals of an open loop, as docs/metrics.md, docs/scenarios.md and docs/logs.md define them. The window starts at 0."""
import itertools
import math

from scenario import Step


def steps(s):
    """Yield the steps of the rate, repeated and cut to fill the window."""
    left = s.window
    for first, last, length in itertools.cycle(s.rate_profile or [Step(s.rate, s.rate, math.inf)]):
        used = min(length, left)
        yield Step(first, first + (last - first) * used / length, used)
        if (left := left - used) < 1e-9:
            return


def mean_rate(profile):
    return sum((first + last) / 2 * length for first, last, length in profile) / sum(step.length for step in profile)


def warmup_rate(s):
    if not s.rate_profile:
        return s.rate
    period, initial = sum(step.length for step in s.rate_profile), s.rate_profile[0].first
    if period == math.inf:
        return initial
    return mean_rate(s.rate_profile) if period < s.window else min(initial, mean_rate(s.rate_profile))


def spaced(profile, start, s, random):
    """Yield the times at which the integral of the rate reaches each next arrival."""
    poisson = s.arrival == "poisson"
    due = random.expovariate(1) if poisson else 0.5 + random.uniform(-1e-7, 1e-7)
    for first, last, length in profile:
        area = (first + last) / 2 * length
        while due < area:
            yield start + 2 * due / (first + math.sqrt(max(0, first ** 2 + 2 * due * (last - first) / length)))
            due += random.expovariate(1) if poisson else 1
        start, due = start + length, due - area


def replayed(s, random):
    reach = random.choice((0, 1, 2, 5, 10))  # the manual does not say how many neighbours a row has
    for index, (time, work) in enumerate(s.trace):
        neighbours = s.trace[max(0, index - reach):index + reach + 1]
        for copy in range(int(s.trace_volume + random.random())):
            moved = random.uniform(neighbours[0][0], neighbours[-1][0]) if copy else time
            due = round((moved + random.uniform(0, s.trace_spread) - s.trace_start) / s.trace_speed, 9)
            if -s.warmup_time <= due < s.window:
                yield due, work if s.trace_work else s.consume_time.draw(random)


def schedule(s, random):
    """The time and the work of each arrival, including those of the warm-up."""
    if s.trace:
        return sorted(replayed(s, random), key=lambda row: row[0])
    warmup = [Step(warmup_rate(s), warmup_rate(s), s.warmup_time)]
    times = [*spaced(warmup, -s.warmup_time, s, random), *spaced(steps(s), 0, s, random)]
    return [(time, s.consume_time.draw(random)) for time in times]
