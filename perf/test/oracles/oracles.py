"""Checks the harness's explanations by experiment. The oracles know none of its definitions, and compare only throughputs and
latencies of other runs. ORACLE_SEED selects the random systems."""
import random
import re

from experiments import (SEED, closed_loop, draw_systems, is_lock, relieved, resources_of, run, text_of, throughput)
from runner import true

GAIN = 1.05
CLEARLY_MORE = 1.15


def require_few(faults, total, share, what):
    """Print the rate of `faults`, which are pairs of a system and a remark, and fail if it exceeds `share`."""
    print(f"{what}: {len(faults)} of {total}")
    true(total > 0 and len(faults) <= share * total,
         f"{what}: {len(faults)} of {total}\n" + "\n".join(f"{remark}\n{text_of(system)}" for system, remark in faults[:5]))


def run_groups(groups):
    """Run dictionaries of systems, and return dictionaries of rows."""
    rows = iter(run([system for group in groups for system in group.values()]))
    return [{name: next(rows) for name in group} for group in groups]


def check_limits(count):
    systems = [closed_loop(system) for system in draw_systems(count)]
    rows = run(systems)
    named = [(system, row, row["limited_by"].split("+")) for system, row in zip(systems, rows) if row["limited_by"]]
    reliefs = run_groups([{"named": relieved(system, limits)} |
                          {other: relieved(system, [other]) for other in resources_of(system)
                           if other not in limits and "monitor" not in limits} for system, _, limits in named])
    useless, outdone = [], []
    for (system, row, limits), relief in zip(named, reliefs):
        gains = {name: round(throughput(other) / throughput(row), 2) for name, other in relief.items()}
        if not gains["named"] > GAIN:
            useless.append((system, f"{limits}: {gains}"))
        if max(gains.values()) > CLEARLY_MORE * gains["named"]:
            outdone.append((system, f"{limits}: {gains}"))
    require_few([(system, "") for system, row in zip(systems, rows) if not row["limited_by"]], count, 0.15, "no limit")
    require_few(useless, len(named), 0.05, "relief of the limit gains nothing")
    require_few(outdone, len(named), 0.05, "relief of another resource gains clearly more")


def followed(system, remedy):
    """The system after the first action that a remedy names."""
    verb, keys = re.search(r"\b(add|raise|lower|set|use) (?:both |the |more |a )?(\w+(?: and \w+)?(?: = \w+)?)", remedy).groups()
    if verb == "set":
        key, value = keys.split(" = ")
        ignored = ("lend", "exit", "engine", "poll_interval") if key == "storage" else ()
        return {name: system[name] for name in system if name not in ignored} | {key: value}
    if keys == "faster":
        return relieved(system, ["server"])
    system = system | ({"tenure": max(1e-4, system["rtt"] / 4)} if "tenure" in keys else {})
    return system | {key: system.get(key, 1) * (0.5 if verb == "lower" else 2) for key in keys.split(" and ")}


def check_remedies(count):
    systems = [closed_loop(system) for system in draw_systems(count)]
    advised = [(system, row) for system, row in zip(systems, run(systems)) if row["limited_by"]]
    after = run([followed(system, row["limit_remedy"]) for system, row in advised])
    require_few([(system, f'{row["limited_by"]}: {row["limit_remedy"]}: {throughput(new) / throughput(row):.2f}')
                 for (system, row), new in zip(advised, after) if not throughput(new) > GAIN * throughput(row)],
                len(advised), 0.05, "the remedy gains nothing")


def open_loops(count, loads, arrivals):
    """Systems with a constant rate, which is one of `loads` times what they deliver at full speed."""
    rng = random.Random(SEED)
    systems = [system | dict(produce_time=0, think=0) for system in draw_systems(count)]
    systems = [system | dict(monitors=min(system["monitors"], system["processes"])) if is_lock(system) else system
               for system in systems]
    for system, row in zip(systems, run([closed_loop(system) for system in systems])):
        load, scale = rng.choice(loads), rng.choice(arrivals)
        rate = load * throughput(row)
        yield load, system | dict(mode="open", rate=rate, arrival=rng.choice(["constant", "poisson"]), duration=scale / rate,
                                  warmup_time=rng.choice([0.1, 1]) * scale / rate, drain=2, max_lag=10)


def has_caveat(row):
    return row["unsteady"] in ("short", "filling")


def longer(system):
    return system | dict(duration=100 * system["duration"], warmup_time=10 * system["duration"], max_lag=1e5, drain=1e3)


def with_advised_settings(system, row):
    return system | dict(warmup_time=int(row["steady_warmup_ns"]) / 1e9, duration=int(row["steady_duration_ns"]) / 1e9)


def is_undecided(row):
    return row["sustained"] == "unknown" and not row["called_overloaded"]


def has_steady_latency(system, long):
    """A load of 100.2 % is almost all delivered, but its latency rises again if the `long` run is repeated ten times as long."""
    longest, = run([longer(system | dict(duration=10 * system["duration"]))])
    return mean_latency(longest) < 2 * mean_latency(long)


def check_loads(count):
    """A run that is 100 times as long decides each verdict that contradicts the system's full speed."""
    loads, systems = zip(*open_loops(count, [0.2, 0.6, 0.9, 1.06, 1.06, 1.3], [40, 100, 400]))
    results = list(zip(loads, systems, run(systems)))
    disputed = [(system, row) for load, system, row in results if not is_undecided(row) and row["called_overloaded"] != (load > 1)]
    wrong = []
    for (system, row), long in zip(disputed, run([longer(system) for system, _ in disputed])):
        delivered = float(long["rate_achieved_ratio"])
        if not is_lock(system):
            delivered = min(delivered, throughput(long) / system["rate"] + 0.01)
        if row["called_overloaded"]:
            is_wrong = delivered > 0.995 and has_steady_latency(system, long)
        else:
            is_wrong = delivered < 1 / 1.05
        if is_wrong:
            wrong.append((system, f'overloaded: {row["called_overloaded"]}; a long run delivers {delivered:.3f}'))
    require_few(wrong, count, 0, "wrong verdicts on a constant load")

    undecided = [(system, load) for load, system, row in results if is_undecided(row)]
    require_few(undecided, count, 0.2, "loads without a verdict")
    require_few([(system, load) for system, load in undecided if load < 0.9], count, 0.02, "light loads without a verdict")


def mean_latency(row):
    return float(row["job_latency_mean_ns"] or row["enter_response_mean_ns"] or row["enter_mean_ns"])


def check_steady_latencies(count):
    """A latency without a caveat is that of a much longer run. The advised settings remove a caveat."""
    rng = random.Random(SEED)
    systems = [system for _, system in open_loops(count // 2, [0.3, 0.7, 0.9], [20, 100, 400])]
    systems += [closed_loop(system, 150) | ({} if is_lock(system) else dict(capacity=rng.choice([10, 100, 1000])))
                for system in draw_systems(count // 2)]
    rows = run(systems)
    plain = [(system, row) for system, row in zip(systems, rows)
             if row["ops_per_second"] and not has_caveat(row) and not row["called_overloaded"]]
    ratios = [mean_latency(long) / mean_latency(row) for (_, row), long in zip(plain, run([longer(system) for system, _ in plain]))]
    require_few([(system, f"a long run has {ratio:.2f} times the latency") for (system, _), ratio in zip(plain, ratios)
                 if not 0.5 < ratio < 2], len(plain), 0.05, "latencies without a caveat that are off by a factor of 2")

    advised = [with_advised_settings(system, row) for system, row in zip(systems, rows) if row["steady_duration_ns"] and
               (int(row["steady_warmup_ns"]) + int(row["steady_duration_ns"])) / 1e9 < 300 * system["duration"]]
    require_few([(system, row["unsteady"]) for system, row in zip(advised, run(advised)) if has_caveat(row)], len(advised), 0.15,
                "the advised settings leave the caveat")


def check_light_loads(count):
    """A caveat on every run would satisfy the other oracles. A load of 30 % hardly queues, so 400 arrivals are enough."""
    systems = [system for _, system in open_loops(count, [0.3], [400])]
    require_few([(system, "") for system, row in zip(systems, run(systems)) if has_caveat(row)], count, 0.1,
                "light loads whose window is called too short")


def cases(count):
    """The cases for main(), each with about `count` systems."""
    def test_relieving_the_named_limit_raises_the_throughput():
        check_limits(count)

    def test_following_the_remedy_raises_the_throughput():
        check_remedies(count)

    def test_a_long_run_confirms_whether_a_load_is_sustained():
        check_loads(count)

    def test_a_long_run_confirms_each_latency_without_a_caveat():
        check_steady_latencies(count // 2)

    def test_a_light_load_needs_no_long_window():
        check_light_loads(count // 3)

    return {name.removeprefix("test_"): case for name, case in locals().items() if name.startswith("test_")}
