#!/usr/bin/python3
"""test_classics_edited.py: the classic problems with a line of their source edited.

Broken, one rule at a time, they notice it while they run: they say which part of the invariant does not
hold, and their exit status is 1. With a participant that kills itself at a chosen line, the living go on,
or are told. Nothing in the programs themselves can break or kill them. That each wake-up is needed is
test_classics_patient.py's."""

import tries
from editing import DIE, DIE_OUTSIDE, dying, must, run_edited
from runner import main

# Broken: program, options, what stands in its source, what in its place, what it must say.
BREAKS = [
    ("dining_philosophers", "--meals 10000 --pace 0",
     "other->state == EATING || (", "(",
     "two neighbours are eating at the same time"),
    ("dining_philosophers", "--meals 10000 --philosophers 3",
     " && other->ticket < mine->ticket", " && false",
     "a philosopher ate twice while a neighbour stayed hungry"),
    ("dining_philosophers", "--meals 10000 --pace 0",
     "seat->meals++;\n\t\tgive_forks(self);", "seat->meals++;",
     "a philosopher is hungry although no philosopher is eating"),
    ("readers_writers", "--rounds 10000",
     "return count(WRITER, INSIDE) == 0 &&\n\t       (prefer == READERS_FIRST",
     "return (prefer == READERS_FIRST",
     "a writer does not have exclusive access"),
    ("readers_writers", "--rounds 10000 --readers 1 --writers 2",
     "*mine = AWAY;\n\t\tadmit(self);\n\t\tparticipant_exit(self);\n\t}\n}\n\n"
     "static void write_rounds",
     "*mine = AWAY;\n\t\tparticipant_exit(self);\n\t}\n}\n\nstatic void write_rounds",
     "a process is waiting although no reader or writer is active"),
    ("readers_writers", "--rounds 10000 --prefer readers",
     "(prefer == READERS_FIRST || count(WRITER, WAITING) == 0)",
     "count(WRITER, WAITING) == 0",
     "a reader is waiting although no writer is active"),
    ("readers_writers", "--rounds 10000 --prefer writers",
     "(prefer == READERS_FIRST || count(WRITER, WAITING) == 0)", "true",
     "a reader started while a writer was waiting"),
    ("readers_writers", "--rounds 10000",
     "found = version;", "found = version + 1;",
     "a reader saw a partial write"),
    ("readers_writers", "--rounds 10000",
     "participant_pause(self); /* reads */",
     "participant_pause(self); participant_enter(self); version += 2;"
     " participant_exit(self);",
     "the version changed during a read"),
    ("sleeping_barber", "--visits 10000",
     "count(WAITING) >= room()", "false",
     "more customers are waiting than there are chairs"),
    ("sleeping_barber", "--visits 10000",
     "me->state = WAITING;\n\tseat(self);", "me->state = WAITING;",
     "a barber is asleep while a customer is waiting"),
    ("sleeping_barber", "--visits 10000",
     "turned_away++;\n", "",
     "a visit has no recorded outcome"),
    ("sleeping_barber", "--visits 10000",
     "customer_of[barber] = customer;\n", "",
     "a customer is being served without a barber"),
    ("sleeping_barber", "--visits 10000",
     "*customer = NOBODY;\n\t\tcuts[number]++;", "cuts[number]++;",
     "a barber is serving a customer who is not in that barber's chair"),
    ("sleeping_barber", "--visits 10000",
     "next->state = IN_CUT;\n\tnext->barber = barber;", "next->barber = barber;",
     "a barber is serving a customer who is not in that barber's chair"),
    ("sleeping_barber", "--visits 10000 --chairs 6",
     "visitors[i].ticket < visitors[first].ticket",
     "visitors[i].ticket > visitors[first].ticket",
     "a customer was served out of FIFO order"),
    ("cyclic_barrier", "--rounds 10000",
     "++arrived == parties", "++arrived == parties - 1",
     "a party passed the barrier before another party finished the round"),
    ("cyclic_barrier", "--rounds 10000",
     "while (opened == round && !barrier_broken)\n\t\t"
     "participant_wait(self, \"opened\");\n\treturn opened > round;", "return true;",
     "a party passed the barrier before another party finished the round"),
    ("cyclic_barrier", "--rounds 10000",
     "\tarrived = 0;\n", "",
     "all parties have arrived, but the barrier is not open"),
    ("countdown_latch", "--tasks 10000",
     "counted++;\n\tif (--count == 0)", "counted++;\n\tif (count == 0)",
     "the count differs from the number of remaining tasks"),
    ("countdown_latch", "--tasks 10000",
     "counted++;\n", "",
     "the count increased or was not decremented"),
    ("countdown_latch", "--tasks 10000",
     "while (count > 0 && !given_up)", "if (count > 0 && !given_up)",
     "a waiter passed the latch before all tasks were done"),
    ("counting_semaphore", "--rounds 10000 --most 1",
     "asked[first] <= available)\n\t\tgive",
     "available + 1 > 0)\n\t\tgive",
     "more permits are held than exist"),
    ("counting_semaphore", "--rounds 10000",
     "held[who] = 0;\n\thand_out", "held[who] = 0;\n\tif (false)\n\t\thand_out",
     "a taker is waiting although enough permits are free"),
    ("counting_semaphore", "--rounds 10000",
     "available += held[who];", "available += 1;",
     "free and held permits do not add up to the total"),
    ("counting_semaphore", "--rounds 10000 --permits 1",
     "ticket[i] < ticket[first]",
     "ticket[i] > ticket[first]",
     "permits were granted out of FIFO order"),
    ("work_queue", "--jobs 10000",
     "slots[slot].worker = worker;", "slots[slot].worker = 0;",
     "a worker has two jobs"),
    ("work_queue", "--jobs 10000",
     "collected[client]++;\n", "",
     "a job was lost or duplicated"),
    ("work_queue", "--jobs 10000 --workers 1",
     "slot->ticket < slots[found].ticket", "slot->ticket > slots[found].ticket",
     "a job was started out of FIFO order"),
    ("work_queue", "--jobs 10000",
     "submitted[client]++;\n\thand_on(self);", "submitted[client]++;",
     "a worker is idle while a job is queued"),
    ("work_queue", "--jobs 10000 --length 1",
     "slots[slot] = (struct slot){ .state = FREE };\n\thand_on(self);",
     "slots[slot] = (struct slot){ .state = FREE };",
     "a client is waiting although a queue slot is free"),
    ("work_queue", "--jobs 10000",
     "taken.result = steps_to_one(taken.job);", "taken.result = steps_to_one(taken.job) + 1;",
     "a job has the wrong result"),
]


# Killed: program, options, the line before which one is, when, how, its exit status, what it tells.
DEATHS = [
    ("dining_philosophers", "", "participant_pause(self); /* eats */",
     "number == 1 && meal == 3", DIE, 0,
     ["philosopher 1 ate 20 times", "philosopher 2 ate 3 times",
      "philosopher 3 ate 20 times", "philosopher 2 died"]),
    ("dining_philosophers", "", "while (seat->state != EATING)",
     "number == 1 && meal == 3", DIE, 0,
     ["philosopher 1 ate 20 times", "philosopher 2 ate 3 times",
      "philosopher 3 ate 20 times", "philosopher 2 died"]),
    ("dining_philosophers", "--meals 100", "while (seat->state != EATING)",
     "number == 1 && seat->state == HUNGRY", DIE_OUTSIDE, 0,
     ["philosopher 1 ate 100 times", "philosopher 3 ate 100 times",
      "philosopher 2 died"]),
    ("readers_writers", "", "participant_pause(self); /* reads */",
     "number == 1 && round == 3", DIE, 0,
     ["84 reads, ", " 40 writes, ", "reader 2 died"]),
    ("readers_writers", "", "participant_pause(self); /* writes */",
     "number == 1 && round == 3", DIE, 0,
     ["100 reads, ", " 24 writes, ", "writer 2 died"]),
    ("readers_writers", "--rounds 100 --prefer writers",
     'while (*mine != INSIDE)\n\t\t\tparticipant_wait(self, "write/%zu", number);',
     "number == 1 && *mine == WAITING", DIE_OUTSIDE, 0,
     ["500 reads, ", "writer 2 died"]),
    ("readers_writers", "--rounds 100 --prefer readers",
     'while (*mine != INSIDE)\n\t\t\tparticipant_wait(self, "read/%zu", number);',
     "number == 1 && *mine == WAITING", DIE_OUTSIDE, 0,
     [" 200 writes, ", "reader 2 died"]),
    ("sleeping_barber", "", "participant_pause(self); /* cuts */",
     "number == 1", DIE, 0,
     ["barber 2 served 0 customers", "120 visits; ", "barber 2 died"]),
    ("sleeping_barber", "--barbers 1", "participant_pause(self); /* cuts */",
     "cuts[number] == 5", DIE, 1,
     ["barber 1 served 5 customers", "some customers were not served: no barber is alive"]),
    ("sleeping_barber", "--barbers 6", "while (me->state != CUT && me->state != UNCUT)",
     "number == 1 && me->state == IN_CUT", DIE_OUTSIDE, 0, ["customer 2 died"]),
    ("sleeping_barber", "--barbers 1 --visits 100", "while (me->state != CUT && me->state != UNCUT)",
     "number == 1 && me->state == WAITING", DIE_OUTSIDE, 0, ["customer 2 died"]),
    ("cyclic_barrier", "", "participant_pause(self); /* does its part */",
     "number == 1 && round == 3", DIE, 1,
     ["the barrier opened 3 times", "the barrier is broken: a party died before finishing"]),
    ("cyclic_barrier", "", "while (opened == round &&",
     "round == 3 && arrived == 1", DIE_OUTSIDE, 1,
     [" died", "the barrier is broken: a party died before finishing"]),
    ("countdown_latch", "", "participant_pause(self); /* does a task */",
     "number == 1 && done[1] == 3", DIE, 0,
     ["worker 2 completed 3 tasks", "waiters passed the latch 6 times, ", "worker 2 died"]),
    ("countdown_latch", "", "count_down(self);",
     "number == 1 && done[1] == 4", DIE, 0,
     ["worker 2 completed 3 tasks", "waiters passed the latch 6 times, ", "worker 2 died"]),
    ("countdown_latch", "--workers 1", "participant_pause(self); /* does a task */",
     "done[0] == 3", DIE, 1,
     ["waiters passed the latch 0 times, ", "the latch cannot open: no worker is alive"]),
    ("counting_semaphore", "", "participant_pause(self); /* does what needs permits */",
     "number == 1 && round == 3", DIE, 0,
     ["permits were granted 104 times", "taker 2 died"]),
    ("counting_semaphore", "", "hand_out(self);\n\t\twhile",
     "number == 1 && round == 3", DIE, 0,
     ["permits were granted 103 times", "taker 2 died"]),
    ("counting_semaphore", "--permits 1", "while (held[number] == 0)",
     "number == 1 && held[number] == 0", DIE_OUTSIDE, 0, ["taker 2 died"]),
    ("work_queue", "", "participant_pause(self); /* does it */",
     "number == 1 && done[1] == 3", DIE, 0,
     ["client 3 submitted 20 jobs and collected 20 results", "worker 2 completed 3 jobs",
      "jobs restarted: 1", "worker 2 died"]),
    ("work_queue", "--length 2", "participant_pause(self); /* thinks of another job */",
     "number == 1 && submitted[1] == 3", DIE, 0,
     ["client 1 submitted 20 jobs and collected 20 results",
      "client 3 submitted 20 jobs and collected 20 results", "client 2 submitted 3 jobs",
      "client 2 died"]),
    ("work_queue", "--workers 1", "participant_pause(self); /* does it */",
     "done[0] == 3", DIE, 1,
     ["worker 1 completed 3 jobs", "some jobs were not completed: no worker is alive"]),
]


# Killed, and what it had is not taken back as it should be: program, options, as above, then what stands
# in its source, what in its place, what it must say.
UNREPAIRED = [
    ("dining_philosophers", "--philosophers 2 --meals 10000", "participant_pause(self); /* eats */",
     "number == 1 && meal == 3", DIE,
     "seats[number].state = THINKING;\n\tgive_forks(self);", "seats[number].state = THINKING;",
     "a philosopher is hungry although no philosopher is eating"),
    ("readers_writers", "--rounds 10000", "participant_pause(self); /* writes */",
     "number == 1 && round == 3", DIE,
     "version--;", ";",
     "a reader saw a partial write"),
    ("sleeping_barber", "--visits 10000", "participant_pause(self); /* cuts */",
     "number == 1", DIE,
     "*customer = NOBODY;\n\tif (participants_here", "if (participants_here",
     "a barber is serving a customer who is not in that barber's chair"),
    ("countdown_latch", "", "participant_pause(self); /* does a task */",
     "number == 1 && done[1] == 3", DIE,
     "to_do[number] = 0;\n\t} else", "} else",
     "the count differs from the number of remaining tasks"),
    ("counting_semaphore", "--rounds 10000", "participant_pause(self); /* does what needs permits */",
     "number == 1 && round == 3", DIE,
     "asked[number] = 0;\n\tgive_back(self, number);", "held[number] = asked[number] = 0;",
     "free and held permits do not add up to the total"),
    ("work_queue", "--jobs 10000", "participant_pause(self); /* does it */",
     "number == 1 && done[1] == 3", DIE,
     "slots[job].state = QUEUED;\n", "slots[job].state = DONE;\n",
     "a job has the wrong result"),
    ("work_queue", "--length 2 --jobs 10000", "participant_pause(self); /* thinks of another job */",
     "number == 1 && submitted[1] == 3", DIE,
     "\t\t\tdropped[number]++;\n", ";",
     "a job was lost or duplicated"),
]


async def try_break(folder, row):
    _, _, old, new, sentence = row
    said = await run_edited(folder, *row[:2], [(old, new)])
    must(1, ["invariant violated: " + sentence + "\n"], said)


async def try_unrepaired(folder, row):
    _, _, line, when, how, old, new, sentence = row
    said = await run_edited(folder, *row[:2], [dying(line, when, how), (old, new)])
    must(1, ["invariant violated: " + sentence + "\n"], said)


async def try_death(folder, row):
    _, _, line, when, how, status, sentences = row
    said = await run_edited(folder, *row[:2], [dying(line, when, how)])
    must(status, [*sentences, "the invariant held at all "], said)


if __name__ == "__main__":
    CASES = [(attempt, row) for attempt, rows in ((try_break, BREAKS), (try_death, DEATHS), (try_unrepaired, UNREPAIRED))
             for row in rows]
    main(tries.in_build, tries.named(CASES), jobs=tries.AT_ONCE)
