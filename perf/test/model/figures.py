"""Checks a point's figures: each is right, or empty where the manual allows that. The functions yield complaints."""
import math

import arrivals
from harness import is_lower_bound, median
from truth import RATE_DEFINITIONS, Truth, limits, rate_of

RATES = "ops_per_second", "items_per_second"
STATISTICS = "mean", "p50", "p90", "p99", "max"


def differs(column, value, span):
    return f"{column} is {value:.6g}, but the model gives {span[0]:.6g} to {span[1]:.6g}"


def unmodelled_delay(truth):
    """The longest time for which holders, polls and a monitor's round trips delay an operation. The model omits them."""
    s = truth.s
    simple = s.lend == "no" and not s.holders and not s.poll_interval and (s.storage == "server" or s.workload == "lock")
    # While a monitor's buffer fills, each get queues behind all producers.
    calls = 4 + 2 * s.processes * (s.workload == "broadcast") + s.producers * s.has_buffer
    return calls * (s.holders * s.hold_time.mean + s.poll_interval + s.rtt * (not simple))


def has_races(s):
    """A monitor's buffer moves a batch item by item, so a race decides how the consumers share it."""
    return s.batch > 1 and s.storage != "server"


def is_modelled(truth):
    """Whether the model predicts the latencies. The workers of a lent buffer overtake each other."""
    s = truth.s
    return s.clock == "virtual" and not (unmodelled_delay(truth) or has_races(s) or s.has_buffer and s.lend == "yes")


def may_lack_rate(truth):
    s = truth.s
    if not s.is_timed or not (s.is_open or s.cycle):
        return False
    even = s.is_open and s.cycle and not s.trace and s.arrival == "constant"
    turn = s.producers + s.processes if s.workload == "mixed" else 1
    return (s.window < 20 * max(s.cycle, 0.001 * bool(s.trace), s.holders * s.hold_time.mean) - 1e-7
            or even and min(truth.values("arrivals")) <= 20 * turn)


def sustained(truth, column):
    """The range of a saturated or closed loop's rate: the long-run rate, within the promised 5 % and the limits of chance."""
    s, low, high = truth.s, 0, 0
    for rate, limit, weight, busy in zip(truth.long_run, limits(s), (2, 1) if column == "ops_per_second" else (1, 0),
                                         ("consumer_busy_ratio", "lock_busy")):
        if rate and weight:
            count = rate * s.window
            chance = math.exp(max(s.variation, 0.3 * bool(s.jitter), bool(s.trace_work)) * (4.5 / count ** 0.5 + 5 / max(1, count)))
            error = 0.015 if not s.is_random and not s.has_rounds and min(truth.values(busy)) > 0.999 else 0.06
            delay = unmodelled_delay(truth) + 2 * truth.overhead / truth.workers + has_races(s) * (s.job + s.produce_time.mean)
            low += weight / (1 / rate + delay) * (1 - error) / chance
            high += weight * (limit if has_races(s) or s.lend == "yes" or s.holders else rate) * (1 + error) * chance
    return low, high


def open_rate(truth, column, value):
    """An open loop delivers what arrives, unless the workers lack the time."""
    s = truth.s
    sources = s.producers * s.has_buffer + s.lockers
    offered = max(truth.values("arrivals")) / s.window if s.trace else arrivals.mean_rate(list(arrivals.steps(s)))
    load = max(offered * workers / sources / limit for workers, limit in zip((s.producers, s.lockers), limits(s)) if limit)
    if not (s.is_random or s.trace or s.rate_profile or s.rtt or s.workload == "mixed" or s.monitors > 1 or s.batch > 1
            or unmodelled_delay(truth) or s.has_rounds or not s.cycle):
        rate = s.rate / max(1, load) * (2 if s.has_buffer and column == "ops_per_second" else 1)
        if abs(value / rate - 1) > 0.06:
            yield differs(column, value, (rate, rate))
    elif not is_modelled(truth):
        if not truth.admits("all_arrivals", value * s.window / 1.05 / (2 if column == "ops_per_second" else 1), math.inf):
            yield f"{column} is {value:.6g}, which is more than arrives"
    else:
        busy = max(truth.values(name, 1)[0] or 0 for name in ("consumer_busy_ratio", "lock_busy"))
        ways = RATE_DEFINITIONS if max(load, busy) > 0.9 or s.is_random else RATE_DEFINITIONS[:1]
        for count in truth.stages:
            ends = [end for way in ways for end in truth.span(column.replace("per_second", way), count)]
            ends += sustained(truth, column) if load > 1 and s.variation and count > 6 else []
            if min(ends) * 0.95 <= value <= max(ends) * 1.05:
                return
        yield differs(column, value, (min(ends), max(ends))) + f" at a load of {load:.3g}"


def presence(truth, rows):
    s = truth.s
    moves_items = s.has_buffer and s.engine != "null"
    for row in rows:
        codes = row["quality_codes"].split()
        empty = [not row[column] for column in RATES[:1 + moves_items]]
        if "utilisation" in codes:
            yield "the harness reports a violation of the utilisation law"
        elif len({*empty, "few_cycles" in codes, bool(row.get("duration_needed_ns"))}) > 1:
            yield "empty rates, few_cycles and duration_needed_ns do not occur together"
        elif any(empty) and not may_lack_rate(truth):
            yield f"the rate is empty, although the window has {s.window:.6g} s and a cycle {s.cycle:.6g} s"
        elif not any(empty) and moves_items and not s.has_lock \
                and not math.isclose(float(row[RATES[0]]), 2 * float(row[RATES[1]]), rel_tol=1e-6):
            yield "ops_per_second is not twice items_per_second"


def rates(truth, rows):
    s = truth.s
    items, enters = limits(s)
    if s.engine == "null":  # no worker waits for another
        items = min(rate_of(s.producers, s.produce_time.mean), rate_of(s.consumers, s.job)) if s.has_buffer else 0
        enters = rate_of(s.lockers, s.hold.mean + s.think.mean)
    for column, limit in zip(RATES, (2 * items + enters, items)):
        if (value := median(rows, column)) is None:
            continue
        if not s.variation and not s.trace_work and value > limit * (1.05 if s.is_timed else 1.0001):
            yield f"{column} is {value:.6g}, but the workers have time for only {limit:.6g}"
        elif s.clock == "real":
            continue
        elif s.trace_work and column == "items_per_second" and value > 1.05 * limit and is_modelled(truth) and not any(
                value < 1.05 * truth.span(f"items_{way}", count)[1] for count in truth.stages for way in RATE_DEFINITIONS[1:]):
            yield differs(column, value, truth.span("items_possible")) + " for the work on the delivered items"
        elif not s.is_timed:
            if is_modelled(truth) and not truth.admits(column, value):
                yield differs(column, value, truth.span(column))
        elif s.is_open:
            yield from open_rate(truth, column, value)
        elif not (span := sustained(truth, column))[0] <= value <= span[1]:
            yield differs(column, value, span)


def modelled_columns(s):
    if s.trace_volume > 1:  # the waits depend on the exact times of the copies, which the manual does not specify
        return ["consumer_busy_ratio"] * s.has_buffer
    names = ["item_latency", "job_latency"] * s.has_buffer
    names += ["enter_response" if s.is_open else "enter"] * (s.workload in ("lock", "mixed"))
    return ([f"{name}_{statistic}_ns" for name in names for statistic in STATISTICS] + ["total_duration_s"] * (not s.is_timed)
            + ["backlog_mean", "consumer_busy_ratio"] * s.has_buffer)


def other_figures(truth, rows):
    s = truth.s
    patient = Truth(s.but(max_lag=math.inf))
    for column in modelled_columns(s):
        value = median(rows, column)
        if value is None:
            if not any(row[column] for row in rows) and not ("latency" in column and s.prefill == "half") \
                    and not median(rows, "ops_skipped") and not truth.may(column, lambda figure: figure is None):
                yield f"{column} is empty"
        elif is_lower_bound(rows, column):
            if s.is_open and not patient.admits(column, value, math.inf):
                yield "the lower bound " + differs(column, value, patient.span(column))
            elif s.is_open and not truth.may("unfinished", bool):
                yield f"{column} is a lower bound, although all work is finished in time"
        elif not any(truth.span(column, count)[0] <= value <= truth.span(column, count)[1]
                     # A closed loop adds the items of a final stall, which can only raise a latency.
                     or "latency" in column and any(truth.values("stalled", count)) and not value < truth.span(column, count)[0]
                     for count in truth.stages):
            yield differs(column, value, truth.span(column))


def laws(s, row):
    """Relations that hold with any engine, however slow the machine is."""
    rate, busy, wait, job, backlog, total = (median([row], column) for column in (
        "items_per_second", "consumer_busy_ratio", "item_latency_mean_ns", "job_latency_mean_ns", "backlog_mean",
        "total_duration_s"))
    if busy and busy > 1.001:
        yield f"consumer_busy_ratio is {busy}"
    if s.is_timed or s.variation:
        return
    count = s.producers * s.items
    if total < max(math.ceil(count / s.consumers) * s.job, s.items * s.produce_time.mean) * 0.9999:
        yield f"total_duration_s is {total}, which is less than one worker's work"
    if rate and wait and s.prefill == "none":
        for law, left, right in (("items = rate x time", count, rate * total), ("Little's law", backlog, rate * wait / 1e9),
                                 ("the utilisation law", busy, rate * s.job / s.consumers),
                                 ("job latency = wait + work", job, wait + s.job * 1e9)):
            if left < right * 0.99 - 1e-6 or s.clock == "virtual" and left > right * 1.01 + 1e-6:
                yield f"{law} fails: {left:.6g} is not {right:.6g}"


def check(truth, rows):
    s = truth.s
    if failed := [row["status_reason"] for row in rows if row["status"] != "ok"]:
        turn = s.processes * (2 * (s.rtt + s.poll_interval) + s.hold.mean * (s.workload == "ping_pong"))  # of all processes
        may_be_idle = (may_lack_rate(truth) or s.clock == "real" or s.window < turn * (1 + s.variation)
                       or s.is_random and truth.may("arrivals", lambda count: count < 5))
        if not all("no operation" in reason for reason in failed) or not (may_be_idle or 0 in truth.values("arrivals")):
            yield f"a run failed: {failed[0]}"
        return
    yield from presence(truth, rows)
    yield from rates(truth, rows)
    yield from laws(s, rows[0])
    if is_modelled(truth):
        yield from other_figures(truth, rows)
