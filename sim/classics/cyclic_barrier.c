/*
 * cyclic_barrier.c: in each round all parties do their part and then meet at a barrier, which opens
 * for the last one to arrive and is at once ready for the next round.
 *
 * The invariant:
 *   - nobody passes the barrier of a round before all have done their part of it;
 *   - nobody waits at a barrier at which all have arrived.
 *
 * A party that is killed has a part that nobody will ever do: the barrier is broken then. Whoever
 * waits there, or comes later, is told so at once instead of waiting for ever; the exit status
 * is 1. Who is killed inside has not arrived there: that the monitor was abandoned says only that
 * the barrier is to be broken.
 */
#include <inttypes.h>
#include <stdio.h>

#include "participant.h"

static uint64_t parties = 5, rounds = 20;

/* What the monitor guards. */
static uint64_t opened;                   /* how often */
static size_t arrived;                    /* since then */
static bool barrier_broken;               /* for good */
static uint64_t done[CLASSIC_ROLE_MAX];   /* parts that each party has done */
static uint64_t passed[CLASSIC_ROLE_MAX]; /* how often each party has passed */

static const struct guarded variables[] = {
	GUARDED(opened),
	GUARDED(arrived),
	GUARDED(barrier_broken),
	GUARDED_EACH(done, parties),
	GUARDED_EACH(passed, parties),
	{ .name = NULL },
};

static void open_barrier(struct participant *self)
{
	opened++;
	arrived = 0;
	participant_broadcast(self, "opened");
}

/* Arrive, and wait for the others; inside. False: in vain. */
static bool meet(struct participant *self)
{
	const uint64_t round = opened;

	if (barrier_broken)
		return false;
	if (++arrived == parties)
		open_barrier(self);
	while (opened == round && !barrier_broken)
		participant_wait(self, "opened");
	return opened > round;
}

static void live(struct participant *self, size_t number)
{
	bool met = true;

	for (uint64_t round = 0; met && round < rounds; round++) {
		participant_pause(self); /* does its part */
		participant_enter(self);
		done[number]++;
		if ((met = meet(self)))
			passed[number]++;
		participant_exit(self);
	}
}

static void gone(struct participant *self, size_t number)
{
	if (done[number] < rounds) {
		barrier_broken = true;
		participant_broadcast(self, "opened");
	}
}

static const char *broken(void)
{
	for (size_t i = 0; i < parties; i++)
		for (size_t j = 0; j < parties; j++)
			if (passed[i] > done[j])
				return "a party passed the barrier before another party finished "
				       "the round";
	if (arrived >= parties)
		return "all parties have arrived, but the barrier is not open";
	return NULL;
}

static const char *tell(void)
{
	printf("the barrier opened %" PRIu64 " times for %" PRIu64 " parties\n", opened, parties);
	return opened < rounds ? "the barrier is broken: a party died before finishing" : NULL;
}

static const struct classic_option options[] = {
	{ "parties", "number of processes that meet at the barrier", &parties, 1, CLASSIC_ROLE_MAX,
	  NULL },
	{ "rounds", "number of rounds", &rounds, 1, 1000000, NULL },
	{ .name = NULL },
};

int main(int argc, char *argv[])
{
	static const struct classic cyclic_barrier = {
		.name = "cyclic_barrier",
		.purpose = "Run processes (parties) that wait for each other at a barrier after "
		           "each round.",
		.options = options,
		.roles = { { "party", &parties, live, gone } },
		.variables = variables,
		.broken = broken,
		.tell = tell,
	};

	return classic_main(&cyclic_barrier, argc, argv);
}
