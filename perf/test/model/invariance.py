"""Changes to a suite that must not change a scenario's claims."""
import math

from claims import axes, points_of
from harness import Results
from scenario import TIMES, WORKS, Step

FACTOR = 4  # a power of two, which maps histogram buckets onto each other


def slower(key, value):
    if isinstance(value, list):
        return [slower(key, one) for one in value]
    if key == "rate_profile":
        return tuple(Step(first / FACTOR, last / FACTOR, length * FACTOR) for first, last, length in value)
    return value * FACTOR if key in TIMES + WORKS else value / FACTOR if key == "rate" else value


def effects(suite, s):
    """The ratio of each claim on `s`. Points are named by the ranks of their values, which no change affects."""
    results = Results(suite)
    ranks = {name: tuple(sorted(values).index(point.truth.s.keys[key]) for key, values in axes(s).items())
             for name, point in points_of(s, results.rows[s.name]).items()}
    return {(claim["kind"], claim["key"], claim["metric"], claim["verdict"],
             *sorted((ranks[reference], ranks[point]) for reference, point in claim["points"])): claim["ratio"] or 0
            for claim in results.claims[s.name] if claim["kind"] in ("effect", "plateau")}


def check(s, other):
    before = effects([s], s)
    suites = {"adding the scenario " + str(other).replace("\n", "; "): [other, s],
              "reversing the later values": [s.but(**{key: values[:1] + values[:0:-1] for key, values in axes(s).items()})],
              f"multiplying all times by {FACTOR}": [s.but(**{key: slower(key, value) for key, value in s.keys.items()})]}
    for change, suite in suites.items():
        after = effects(suite, suite[-1])
        for claim in sorted(before.keys() | after.keys()):
            if not math.isclose(before.get(claim, -1), after.get(claim, -1), rel_tol=0.03):
                yield f"the ratio of {claim} changes from {before.get(claim)} to {after.get(claim)} after {change}"
