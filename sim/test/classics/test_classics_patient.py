#!/usr/bin/python3
"""test_classics_patient.py: nobody waits in vain in the classic problems, and each wake-up in
them is needed.

As they are, who waits for long looks who has died; so a wake-up that is missing would only make them slow. Here
they are edited to wait without a limit. Unedited beyond that they come to their end. With any one signal or
broadcast taken out they get stuck: everybody who lives waits on a condition, and nobody is left to give it. That
is asked of the server (STATUS), so it is seen at once and for certain. Where a wake-up is for those whom a death
concerns, somebody dies while all others wait but one, who then enters and finds it.

Each signal and broadcast of the programs must have a row here; one without would be superfluous."""
import asyncio
import json
import os
import re

import zmq
import zmq.asyncio

import tries
from editing import DIE, build_edited, dying, must, source_of
from joining import Server
from runner import Failure, main

CALL = re.compile(r'participant_(?:signal|broadcast)\(self, "[^;]*;')
LOOK_AGAIN_SECONDS = 0.02

PATIENT = [
    ("dmonitor_wait_for(self->monitor, name, self->patience_ms)",
     "dmonitor_wait_for(self->monitor, name, -1)"),
]
# Only who is told that the monitor was abandoned looks for deaths.
LOOK_NEVER = [("LOOK_EVERY = 20", "LOOK_EVERY = 1 << 20")]
# Whoever has got the monitor looks; and one can wait for the death of another, outside. It knows of it then, also
# while the witness has that presence for a moment.
LOOK_ALWAYS = [
    ("LOOK_EVERY = 20", "LOOK_EVERY = 0"),
    ("/* Whether its presence is free.", "static enum part *mourned;\n/*"),
    ("\tif (!try_presence(self, presence))\n\t\treturn false;",
     """	if (mourned == &self->parts[role][number])
		return true;
	if (!try_presence(self, presence))
		return false;"""),
    ("void participant_close(", """void await_death(struct participant *self, size_t role, size_t number)
{
	went_well(self, dmonitor_enter(self->presences[role][number]), 0);
	went_well(self, dmonitor_exit(self->presences[role][number]), 0);
	mourned = &self->parts[role][number];
}

void participant_close("""),
]

# Without deaths: program, options, how many participants, and which of its wake-ups are needed, by their place in
# its source (from 0). That of participant.c is needed by all.
RUNS = [
    ("dining_philosophers", "", 5, [0]),
    ("readers_writers", "--rounds 50", 7, [0, 1]),
    ("readers_writers", "--rounds 50 --prefer writers", 7, [0, 1]),
    ("sleeping_barber", "", 8, [0, 2, 3]),
    ("cyclic_barrier", "", 5, [0]),
    ("countdown_latch", "", 7, [0]),
    ("counting_semaphore", "", 6, [0]),
    ("work_queue", "--jobs 50 --length 1", 7, [0, 1, 2, 3]),
    ("work_queue", "", 7, []),
]


def outside_until(condition):
    """Go in and out until it is so, and die outside."""
    return (f"for (;;) {{ bool so; participant_enter(self); so = {condition}; participant_exit(self); if (so) break;"
            f" participant_pause(self); }} {DIE}")


# One dies outside when all others wait, but one who awaits that: program, options, how many participants, which
# wake-up is needed then; the line before which one dies, who, when; the line before which another awaits it, who,
# whose death; the exit status, and what it tells.
DEATHS = [
    # The heir waits and has nothing to do.
    ("countdown_latch", "--workers 2 --waiters 2", 4, 1,
     "participant_pause(self); /* does a task */", "number == 1", "to_do[0] == 0",
     "participant_enter(self);\n\t\tif (count == 0)", "number == 0", "WORKER, 1",
     0, ["waiters passed the latch 4 times, ", "worker 2 died"]),
    # There is no heir, and others wait for it to open.
    ("countdown_latch", "--workers 1 --waiters 2", 3, 1,
     "participant_pause(self); /* does a task */", "done[0] == 3", "waits > 0",
     "participant_enter(self);\n\t\tif (count == 0)", "number == 0", "WORKER, 0",
     1, ["waiters passed the latch 0 times, ", "the latch cannot open: no worker is alive"]),
    # Some wait at the barrier.
    ("cyclic_barrier", "--parties 3", 3, 1,
     "participant_pause(self); /* does its part */", "number == 1 && round == 3", "arrived == 1",
     "participant_enter(self);\n\t\tdone", "number == 0 && round == 3", "0, 1",
     1, ["the barrier opened 3 times", "the barrier is broken: a party died before finishing"]),
    # Some wait on chairs for the only barber.
    ("sleeping_barber", "--barbers 1 --customers 3", 4, 1,
     "participant_pause(self); /* cuts */", "true", "count(WAITING) == 1",
     "participant_enter(self);\n\t\tvisit", "number == 0", "BARBER, 0",
     1, ["barber 1 died", "some customers were not served: no barber is alive"]),
    # A client waits for the only worker.
    ("work_queue", "--clients 2 --workers 1 --length 1", 3, 4,
     "participant_pause(self); /* does it */", "true", "asked[1] > 0",
     "participant_enter(self);\n\twhile (collected", "number == 0", "WORKER, 0",
     1, ["worker 1 died", "some jobs were not completed: no worker is alive"]),
]

# Killed inside: all who wait are awakened by that, and one is told that the monitor was abandoned. First the one
# who waits, then the one who enters.
ABANDONED = [
    ("cyclic_barrier", "--parties 2", 2, "done[number]++;", "number == 1 && arrived == 1",
     1, ["the barrier is broken: a party died before finishing"]),
    ("cyclic_barrier", "--parties 2", 2, "done[number]++;", "number == 1 && arrived == 0",
     1, ["the barrier is broken: a party died before finishing"]),
]


class Run:
    """One run on the server of the case."""
    server = None
    context = None

    def __init__(self, name, participants):
        self.name = f"{name}/run"
        self.participants = participants
        roles = re.findall(r"\{ \"(\w+)\", &\w+, \w+, \w+ \}", source_of(name))
        self.presences = [f"{self.name}/{role}/{i + 1}" for role in roles for i in range(participants)]

    async def status(self, socket, monitor):
        while True:
            await socket.send_multipart([b"", json.dumps({"action": "STATUS", "monitor_name": monitor}).encode()])
            reply = json.loads((await socket.recv_multipart())[1])
            if reply["status"] == "ok":
                return reply
            await asyncio.sleep(LOOK_AGAIN_SECONDS)

    async def stuck(self):
        """Return when all who live, and the witness, wait on conditions, or the witness for somebody's presence.
        Who lives owns a presence. After all have come they become fewer only, so those who are counted first wait
        if there are as many who wait afterwards. That all have come must be known before the count begins."""
        have_come = False
        with self.context.socket(zmq.DEALER) as socket:
            socket.linger = 0
            socket.connect(self.server.tcp)
            while True:
                await asyncio.sleep(LOOK_AGAIN_SECONDS)
                presences = [await self.status(socket, presence) for presence in self.presences]
                living = sum(presence["owner"] is not None for presence in presences)
                awaited = sum(presence["line_length"] for presence in presences)
                now = await self.status(socket, self.name)
                have_come = have_come or living == self.participants
                if (have_come and living > 0 and awaited <= 1 and now["owner"] is None and not now["line"]
                        and now["waiters_length"] + awaited == living + 1):
                    return
                have_come = have_come or any(
                    waiter["condition_name"] != "all-have-come" for waiter in now["waiters"])


async def run(folder, row, may_get_stuck=True, **edits):
    """The exit status, None if it gets stuck, and what it says."""
    name, options, participants = row[:3]
    one = Run(name, participants)
    return await tries.run([await build_edited(folder, name, edits), *options.split(),
                            "--server", Run.server.tcp, "--run", "run"], until=one.stuck() if may_get_stuck else None)


def without(name, place):
    """The edit that takes out a wake-up."""
    source = source_of(name)
    calls = list(CALL.finditer(source))
    if place >= len(calls):
        raise Failure("there is no such wake-up")
    call = calls[place]
    begin = call.start()
    # With what is before it, so far that it is found once.
    while source.count(source[begin:call.end()]) != 1:
        begin = source.rfind("\n", 0, begin)
    return source[begin:call.end()], source[begin:call.start()] + ";"


async def try_run(folder, row):
    must(0, ["the invariant held at all "],
         await run(folder, row, participant=PATIENT + LOOK_NEVER))


async def try_without(folder, row, place):
    must(None, [], await run(folder, row, **{row[0]: [without(row[0], place)]},
                             participant=PATIENT + LOOK_NEVER))


async def try_without_start(folder, row):
    """Who comes last goes on, but not without the parent, who waits for the others."""
    must(1, [" was not ready in time"],
         await run(folder, row, may_get_stuck=False, participant=PATIENT + LOOK_NEVER + [without("participant", 0)],
                   classic=[("ready_ns = 10 *", "ready_ns = 1 *")]))


# The latch counts its waits, so that its worker can die after one has begun.
COUNT_WAITS = {"countdown_latch": [
    ("static bool given_up;", "static uint64_t waits;\nstatic bool given_up;"),
    ("GUARDED(given_up),", "GUARDED(given_up), GUARDED(waits),"),
    ("while (count > 0 && !given_up)", "for (waits++; count > 0 && !given_up;)"),
]}


def deadly(row):
    _, _, _, _, line, who, when, mourning, mourner, whose, _, _ = row
    return [dying(line, who, outside_until(when)),
            (mourning, f"if ({mourner}) await_death(self, {whose}); {mourning}"),
            ('#include "participant.h"',
             '#include "participant.h"\nvoid await_death(struct participant *self, size_t role, size_t number);'),
            *COUNT_WAITS.get(row[0], [])]


async def try_death(folder, row):
    must(*row[-2:], await run(folder, row, **{row[0]: deadly(row)}, participant=PATIENT + LOOK_ALWAYS))


async def try_death_without(folder, row):
    must(None, [], await run(folder, row, **{row[0]: [without(row[0], row[3]), *deadly(row)]},
                             participant=PATIENT + LOOK_ALWAYS))


async def try_abandoned(folder, row):
    name, _, _, line, when, status, sentences = row
    must(status, sentences, await run(folder, row, **{name: [dying(line, when, DIE)]},
                                      participant=PATIENT + LOOK_NEVER))


async def try_all_have_rows(_folder):
    """Each wake-up has a row."""
    for name in {row[0] for row in RUNS}:
        tried = {place for row in RUNS if row[0] == name for place in row[3]}
        tried |= {row[3] for row in DEATHS if row[0] == name}
        if tried != set(range(len(CALL.findall(source_of(name))))):
            raise Failure(f"{name} has {len(CALL.findall(source_of(name)))} wake-ups; needed are {tried}")


def with_own_server(case):
    with Server(f"ipc://@patient-{os.getpid()}") as Run.server, zmq.asyncio.Context() as Run.context:
        tries.in_build(case)


if __name__ == "__main__":
    CASES = [(try_run, row) for row in RUNS]
    CASES += [(try_without, row, place) for row in RUNS for place in row[3]]
    CASES += [(try_without_start, RUNS[0])]
    CASES += [(attempt, row) for attempt in (try_death, try_death_without) for row in DEATHS]
    CASES += [(try_abandoned, row) for row in ABANDONED]
    main(with_own_server, {"every_wake_up_has_a_row": (try_all_have_rows,), **tries.named(CASES)}, jobs=tries.AT_ONCE)
