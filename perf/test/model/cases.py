"""The test cases. Each takes the numbers of its scenarios, and yields (scenario, complaint)."""
import functools
import os

import advice
import claims
import figures
import invariance
import remarks
import searches
from generator import Generator
from harness import SEED, Results, median, report
from truth import Truth

SUITE_SIZE = 25


def draw(kind, numbers, **options):
    return [getattr(Generator(SEED, f"{kind}{number}", **options), kind)() for number in numbers]


def in_suites(scenarios, check):
    for first in range(0, len(scenarios), SUITE_SIZE):
        results = Results(suite := scenarios[first:first + SUITE_SIZE])
        yield from ((s, complaint) for s in suite for complaint in check(s, results))


def check_points(kind, numbers):
    def check(s, results):
        window = (median(results.rows[s.name], "duration_ns") or 0) / 1e9
        is_rounded = s.trace and abs(window - s.window) < 0.0011 + s.window / 1000  # the default duration of a trace
        truth = Truth(s.but(duration=window) if is_rounded else s)
        return [*figures.check(truth, results.rows[s.name]), *remarks.check(truth, results)]
    return in_suites(draw(kind, numbers), check)


def check_claims(numbers):
    gambles = []
    for number in numbers:
        s, = draw("sweep", [number], plain=True, is_random=number % 3 == 0)
        yield from ((s, complaint) for complaint in claims.check(s, Results([s]), gambles))
    print(f"{sum(map(bool, gambles))} of {len(gambles)} verdicts on random runs are false")
    for s, complaint in filter(None, gambles):
        print(f"  {s.name}: {complaint}")
    yield from claims.excess(gambles)


def check_scaling(numbers):
    for s in draw("scaling", numbers, plain=True, is_random=False):
        yield from ((s, complaint) for complaint in claims.check(s, Results([s]), []))


def check_searches(numbers):
    return in_suites(draw("search", numbers, plain=True), searches.check)


def check_advice(numbers):
    return in_suites(draw("any", numbers, is_random=False), lambda s, results: advice.check(s, *results.rows[s.name]))


def check_invariance(numbers):
    for s, other in zip(draw("sweep", numbers, plain=True, is_random=False), draw("open", numbers)):
        yield from ((s, complaint) for complaint in invariance.check(s, other))


# Each case with its percentage of the scenarios.
CASES = {kind: (functools.partial(check_points, kind), share)
         for kind, share in dict(items=17, timed=24, distant=4, open=22, trace=15).items()}
CASES |= dict(claims=(check_claims, 7), searches=(check_searches, 4), advice=(check_advice, 5), invariance=(check_invariance, 1),
              scaling=(check_scaling, 1))


def cases(default_count, table=CASES, part_size=500):
    """The cases for runner.main(). A large count is split into parts, so that no case exceeds the runner's time limit."""
    count = int(os.environ.get("MODEL_COUNT", default_count))
    parts = -(-count // part_size)
    return {name + f"_{part + 1}" * (parts > 1):
            lambda check=check, numbers=range(part, -(-count * share // 100), parts): report(check(numbers))
            for name, (check, share) in table.items() for part in range(parts)}
