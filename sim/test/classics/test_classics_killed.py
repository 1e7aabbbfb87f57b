#!/usr/bin/python3
"""test_classics_killed.py: the classic problems while participants are killed at random.

killer/killer.c draws from a seed who dies, and at which call of the library's; of each role at least one
lives on. The invariant must hold to the end, and all who live must have come to theirs. A seed is played
again by: KILLER_SEED=N in the environment."""
import os
import re
import tempfile

import tries
from runner import BUILD, Failure, main, true

SEEDS = [os.environ["KILLER_SEED"]] if "KILLER_SEED" in os.environ else [str(n) for n in range(1, 7)]

CALLS = ["participant_open", "dmonitor_enter", "dmonitor_exit", "dmonitor_wait_for", "dmonitor_signal",
         "dmonitor_broadcast", "dmonitor_set", "dmonitor_enter_for"]


def number(pattern, said):
    """The number that stands in what it says, as the pattern's group."""
    found = re.search(pattern, said)
    if not found:
        raise Failure(f"it does not say '{pattern}': {said}")
    return int(found.group(1))


def numbers(living, pattern, expected, said):
    """Each of those who live has done all."""
    for who in living:
        if number(pattern.format(who), said) != expected:
            raise Failure(f"{who} lives and has not done all: {said}")


def between(lowest, value, highest, said):
    if not lowest <= value <= highest:
        raise Failure(f"{value} is not from {lowest} to {highest}: {said}")


# What must be true at the end, by how many there were at first, and who of each role lives.

def philosophers_have_eaten(said, philosophers):
    numbers(philosophers, r"philosopher {} ate (\d+) times", 20, said)


def readings_and_writings_are_done(said, readers, writers):
    between(20 * len(readers), number(r"(\d+) reads", said), 20 * 5, said)
    between(20 * len(writers), number(r"(\d+) writes", said), 20 * 2, said)


def visits_have_ended(said, _barbers, customers):
    between(20 * len(customers), number(r"(\d+) visits", said), 20 * 6, said)


def latch_was_passed(said, workers, waiters):
    between(2 * len(waiters), number(r"waiters passed the latch (\d+) times", said), 2 * 3, said)
    if len(workers) < 4 and sum(map(int, re.findall(r"completed (\d+) tasks", said))) != 4 * 20:
        raise Failure("not all tasks were done: " + said)


def permits_were_given(said, takers):
    between(20 * len(takers), number(r"granted (\d+) times", said), 20 * 6, said)


def results_are_collected(said, clients, _workers):
    numbers(clients, r"client {} submitted 20 jobs and collected (\d+) results", 20, said)


# Program, options, how many of each role there are, and the rule.
PROGRAMS = [
    ("dining_philosophers", "", {"philosopher": 5}, philosophers_have_eaten),
    ("readers_writers", "", {"reader": 5, "writer": 2}, readings_and_writings_are_done),
    ("readers_writers", "--prefer writers", {"reader": 5, "writer": 2}, readings_and_writings_are_done),
    ("sleeping_barber", "", {"barber": 2, "customer": 6}, visits_have_ended),
    ("countdown_latch", "", {"worker": 4, "waiter": 3}, latch_was_passed),
    ("counting_semaphore", "", {"taker": 6}, permits_were_given),
    ("work_queue", "", {"client": 3, "worker": 4}, results_are_collected),
]


async def try_seed(path, options, roles, rule, seed):
    """Returns the number of deaths."""
    status, said = await tries.run([path, *options.split()], KILLER_SEED=seed)
    living = [[who for who in range(1, count + 1) if f"{role} {who} died\n" not in said]
              for role, count in roles.items()]
    if status != 0 or "the invariant held at all " not in said:
        raise Failure(f"exit status {status}: {said}")
    rule(said, *living)
    return said.count(" died\n")


async def try_killing(folder, row):
    """All its seeds, one after the other."""
    name, options, roles, rule = row
    path = os.path.join(tempfile.mkdtemp(dir=folder), name)
    await tries.compile_to(path, "-iquote", ".", *(f"-Wl,--wrap={call}" for call in CALLS), f"{BUILD}/obj/sim/classics/{name}.o",
                           "sim/test/classics/killer/killer.c", *tries.ARCHIVES)
    deaths = 0
    for seed in SEEDS:
        try:
            deaths += await try_seed(path, options, roles, rule, seed)
        except Failure as error:
            raise Failure(f"KILLER_SEED={seed}: {error}") from error
    true(deaths > 0 or "KILLER_SEED" in os.environ, "no participant was killed")


if __name__ == "__main__":
    main(tries.in_build, tries.named((try_killing, row) for row in PROGRAMS), jobs=tries.AT_ONCE)
