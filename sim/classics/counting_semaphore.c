/*
 * counting_semaphore.c: so many permits, of which each process takes some, and gives them back.
 * (Dijkstra 1965; several at once as in Patil 1971)
 *
 * Whoever gives permits back hands them to those who have asked, in the order of their asking: so
 * who asks for many is not kept waiting by those who ask for few.
 *
 * The invariant:
 *   - permits that are free and permits that are held are always as many as there are;
 *   - nobody waits first in line for permits that are free;
 *   - permits are given in the order in which they were asked for.
 *
 * Who is killed gives back what it held, through whoever notices. Permits that it was about to give
 * back inside have not moved: that the monitor was abandoned says only that somebody is to give
 * back what it holds, and to ask no longer.
 */
#include <inttypes.h>
#include <stdio.h>

#include "participant.h"

enum { NOBODY = CLASSIC_ROLE_MAX };

static uint64_t takers = 6, permits = 3, most = 2, rounds = 20;

/* What the monitor guards. */
static uint64_t available;
static uint64_t held[CLASSIC_ROLE_MAX];   /* by each */
static uint64_t asked[CLASSIC_ROLE_MAX];  /* what each waits for; 0: it does not */
static uint64_t ticket[CLASSIC_ROLE_MAX]; /* of its asking: lower is earlier */
static uint64_t tickets;
static bool out_of_turn; /* somebody got permits before who had asked earlier */
static uint64_t given;
static uint64_t most_held;

static const struct guarded variables[] = {
	GUARDED(available),
	GUARDED_EACH(held, takers),
	GUARDED_EACH(asked, takers),
	GUARDED_EACH(ticket, takers),
	GUARDED(tickets),
	GUARDED(out_of_turn),
	GUARDED(given),
	GUARDED(most_held),
	{ .name = NULL },
};

static size_t first_in_line(void)
{
	size_t first = NOBODY;

	for (size_t i = 0; i < takers; i++)
		if (asked[i] > 0 && (first == NOBODY || ticket[i] < ticket[first]))
			first = i;
	return first;
}

static void give(struct participant *self, size_t who)
{
	for (size_t i = 0; i < takers; i++)
		if (asked[i] > 0 && ticket[i] < ticket[who])
			out_of_turn = true;
	available -= asked[who];
	held[who] = asked[who];
	asked[who] = 0;
	given++;
	if (permits - available > most_held)
		most_held = permits - available;
	participant_signal(self, "given/%zu", who);
}

static void hand_out(struct participant *self)
{
	size_t first;

	while ((first = first_in_line()) != NOBODY && asked[first] <= available)
		give(self, first);
}

static void give_back(struct participant *self, size_t who)
{
	available += held[who];
	held[who] = 0;
	hand_out(self);
}

static void live(struct participant *self, size_t number)
{
	for (uint64_t round = 0; round < rounds; round++) {
		participant_pause(self);
		participant_enter(self);
		asked[number] = participant_draw(self, most < permits ? most : permits);
		ticket[number] = tickets++;
		hand_out(self);
		while (held[number] == 0)
			participant_wait(self, "given/%zu", number);
		participant_exit(self);
		participant_pause(self); /* does what needs permits */
		participant_enter(self);
		give_back(self, number);
		participant_exit(self);
	}
}

static void gone(struct participant *self, size_t number)
{
	asked[number] = 0;
	give_back(self, number);
}

static void begin(void)
{
	available = permits;
}

static const char *broken(void)
{
	const size_t first = first_in_line();
	uint64_t together = 0;

	for (size_t i = 0; i < takers; i++)
		together += held[i];
	if (together > permits)
		return "more permits are held than exist";
	if (available + together != permits)
		return "free and held permits do not add up to the total";
	if (first != NOBODY && asked[first] <= available)
		return "a taker is waiting although enough permits are free";
	if (out_of_turn)
		return "permits were granted out of FIFO order";
	return NULL;
}

static const char *tell(void)
{
	printf("permits were granted %" PRIu64 " times; at most %" PRIu64 " of %" PRIu64
	       " were held at once\n",
	       given, most_held, permits);
	return NULL;
}

static const struct classic_option options[] = {
	{ "takers", "number of processes that acquire permits", &takers, 1, CLASSIC_ROLE_MAX,
	  NULL },
	{ "permits", "total number of permits", &permits, 1, 1000000, NULL },
	{ "most", "maximum number of permits per request", &most, 1, 1000000, NULL },
	{ "rounds", "number of requests per process", &rounds, 1, 1000000, NULL },
	{ .name = NULL },
};

int main(int argc, char *argv[])
{
	static const struct classic counting_semaphore = {
		.name = "counting_semaphore",
		.purpose = "Run processes that acquire and release the permits of a FIFO counting "
		           "semaphore.",
		.options = options,
		.roles = { { "taker", &takers, live, gone } },
		.variables = variables,
		.begin = begin,
		.broken = broken,
		.tell = tell,
	};

	return classic_main(&counting_semaphore, argc, argv);
}
