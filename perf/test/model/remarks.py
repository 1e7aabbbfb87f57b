"""Checks the numbers in a run's remarks (`quality_reasons`) and in the warnings. The functions yield complaints."""
import math
import re

import arrivals
from figures import differs, is_modelled
from harness import TIME, UNITS, median, seconds

NUMBER = r"([\d.]+)"


def rounding(text):
    """Half a unit of a printed number's last digit."""
    return 0.5 * 10 ** -len(text.partition(".")[2])


def quoted_figures(s, row):
    """Yield the model's name for each figure in the remarks, its value and its uncertainty."""
    text = row["quality_reasons"]
    in_flight = (s.producers + s.consumers) * s.batch
    for count in re.findall(rf"grew by {NUMBER} items", text):
        yield "growth", float(count), 1 if s.is_open else in_flight
    for rate, unit, verb in re.findall(rf"{NUMBER} items/(s|min|h) (arrived|were delivered)", text):
        yield ("arrival_rate" if verb == "arrived" else "items_per_second", float(rate) / UNITS[unit],
               rounding(rate) / UNITS[unit] + in_flight / s.window)
    for counts in re.findall(r"\((\d+) puts?, (\d+) gets?\)", text) * (not s.is_open):
        for name, count in zip(("arrival_rate", "items_per_second"), counts):
            yield name, int(count) / s.window, in_flight / s.window
    for percent in re.findall(rf"only {NUMBER} % of the target", text):
        yield "achieved", float(percent) / 100, 0.01


def reasons(truth, row):
    s, text = truth.s, row["quality_reasons"]
    if re.search(r"\b(nan|inf)\b| -\d", text) or any(float(share) > 100 for share in re.findall(rf"{NUMBER} % of the time", text)):
        yield f"a number is impossible in: {text}"
    for count in re.findall(r"(\d+) operations? outlasted", text):
        if int(count) > (truth.workers + s.monitors) * s.batch:
            yield f"more operations are unfinished than the workers can have begun: {text}"
    if (needed := median([row], "duration_needed_ns")) and not s.window < needed / 1e9 <= 744 * 3600:
        yield f"duration_needed_ns is {needed:.6g}"
    if is_modelled(truth) and not s.is_random:
        for name, value, error in quoted_figures(s, row):
            lowest = "achieved_without_warmup" if name == "achieved" else name
            if not (truth.admits(lowest, -math.inf, value + error) and truth.admits(name, value - error, math.inf)):
                yield f"{differs(name, value, truth.span(name))} in: {text}"


def quoted_settings(s, text):
    """Yield the name of each number in the warnings about a scenario, its value, the true value and the rounding error."""
    for key, time in re.findall(rf"(\w+) = (?:exp\(|lognormal\()?({TIME})[^:=]* longer than duration in scenario {s.name}\b", text):
        yield f"{key}, which is said to exceed duration,", seconds(time), max(s.keys[key].mean, s.window), 0
    for count, none in re.findall(rf'only {NUMBER} arrivals? per run of "{s.name} [^"]*"(?:, and none in {NUMBER} %)?', text):
        rows = sum(0 <= time - s.trace_start < s.window * s.trace_speed for time, _ in s.trace)
        expected = rows * s.trace_volume if s.trace else arrivals.mean_rate(list(arrivals.steps(s))) * s.window
        yield "the number of arrivals", float(count), expected, rounding(count)
        if none:
            chance = (1 - s.trace_volume) ** rows if s.trace else math.exp(-expected)
            yield "the percentage of empty runs", float(none), 100 * chance, rounding(none)
    cut = rf"lasts ({TIME})(?: before its last step)?, but duration is ({TIME}) in scenario {s.name}\b"
    for length, window in re.findall(cut, text):
        yield "the profile's length", seconds(length), sum(step.length for step in s.rate_profile if step.length < math.inf), 0
        yield "the duration", seconds(window), s.window, 0
    for count, span, work in re.findall(rf"\b{s.name}.csv: (\d+) rows over ({TIME})(?:, mean work ({TIME}))?", text):
        yield "the number of rows", int(count), len(s.trace), 0
        yield "the trace's span", seconds(span), s.trace[-1][0], 0
        if work:
            yield "the mean work", seconds(work), s.job, 0


def check(truth, results):
    for row in results.rows[truth.s.name]:
        yield from reasons(truth, row)
    for name, value, expected, error in quoted_settings(truth.s, results.text):
        if abs(value - expected) > error + 0.006 * expected:
            yield f"{name} is printed as {value:.6g}, but is {expected:.6g}"
