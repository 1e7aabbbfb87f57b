"""Checks a search's answer and its estimate: the model must allow the value to pass, and its neighbour to fail."""
import math
import re

from figures import sustained
from harness import seconds
from truth import Truth, limits


def prepare(s):
    column, _, limit = s.expect.split()
    return Truth(s.but(max_lag=math.inf)), column, float(limit), s.rate / limits(s)[0] if "rate" in s.keys else 0


def may_pass(s):
    truth, column, limit, load = prepare(s)
    return load < 1.001 and truth.admits(column, 0, limit) if s.is_open else sustained(truth, column)[1] >= limit


def may_fail(s):
    truth, column, limit, load = prepare(s)
    if not s.is_open:
        return sustained(truth, column)[0] < limit
    drain = math.inf if s.trace else 10 * max(limit, s.job * 1e9)
    load = len(s.trace) / s.window / limits(s)[0] if s.trace else load
    return load > 0.999 or any(truth.span(name, count)[1] > bound for count in truth.stages
                               for name, bound in ((column, limit), ("growth", 10.5), ("item_latency_max_ns", drain)))


def boundary(s, what, number):
    """`number` is the best value that is said to pass, or None if none is."""
    goal, key = s.search.split()
    values = sorted(s.keys[key], reverse=goal == "highest")
    distances = [abs(getattr(value, "mean", value) - (number or 0)) for value in values]
    index = len(values) if number is None else distances.index(min(distances))
    if index < len(values) and not may_pass(s.but(**{key: values[index]})):
        yield f"the {what} is {key} = {number}, which fails in the model"
    # The worst of several random runs decides, so a stricter answer than the model's typical one is not an error.
    if index > 2 * s.is_random and not may_fail(s.but(**{key: (better := values[index - 1 - 2 * s.is_random])})):
        yield f"the {what} is {key} = {number}, but {better} passes in the model"


def check(s, results):
    row, = results.searches[s.name]
    scale = {"trace_speed": 0.01, "consume_time": 1e-9}.get(row["key"], 1)
    if not row["passing"] and not row["failing"]:
        is_short = any(run["unsteady"] in ("short", "filling") for run in results.rows[s.name]) and any(
            re.match(rf"{s.name}: no answer .* too short for a steady state", said["text"]) for said in results.answer["findings"])
        if all(run["status"] == "ok" for run in results.rows[s.name]) and not is_short:
            yield "the search is undecided"
        return
    answer = float(row["passing"]) * scale if row["passing"] else None
    yield from boundary(s, "answer", answer)

    def number(text):
        return seconds(text) if row["key"] == "consume_time" else float(re.search(r"[\d.]+", text)[0]) * scale / (
            3600 if "/h" in text else 60 if "/min" in text else 1)

    claimed = [claim["values"][1] for claim in results.claims[s.name] if claim["kind"] == "search"]
    if len(claimed) != 1 or not math.isclose(number(claimed[0]) if claimed[0] else 0, answer or 0, rel_tol=0.01):
        yield f"answer.json has {claimed}, but search.csv has {answer}"
    if estimate := re.search(rf"Estimate for {s.name}: (.*?) \(from", results.text):
        yield from boundary(s, "estimate", None if estimate[1].startswith("no") else number(estimate[1]))
    elif s.trace:
        yield "the search has no estimate"
