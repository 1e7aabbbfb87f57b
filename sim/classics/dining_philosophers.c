/*
 * dining_philosophers.c: philosophers sit around a table, a fork between any two; they think, get
 * hungry, and eat with the two forks beside them. (Dijkstra 1965)
 *
 * Whoever puts forks down gives them to those who may eat now, both at once: a philosopher may if
 * no neighbour eats, and no neighbour has been hungry for longer.
 *
 * The invariant:
 *   - two neighbours never eat at once;
 *   - no deadlock: while somebody is hungry, somebody eats;
 *   - no starvation: while a philosopher is hungry, each neighbour begins to eat once at most.
 *
 * Who is killed leaves the table, and its forks are given on. If that was inside, the table is as
 * it was when the dead one entered; that the monitor was abandoned says only that somebody is to
 * leave.
 */
#include <inttypes.h>
#include <stdio.h>

#include "participant.h"

static uint64_t philosophers = 5, meals = 20;

enum state { THINKING, HUNGRY, EATING };

struct seat {
	enum state state;
	uint64_t ticket; /* of its hunger: whose is lower is hungry for longer */
	unsigned
	    overtaken[2]; /* since then, how often the left and the right neighbour began to eat */
	uint64_t meals;
};

/* What the monitor guards. */
static struct seat seats[CLASSIC_ROLE_MAX];
static uint64_t tickets;
static size_t most_eating;

static const struct guarded variables[] = {
	GUARDED_EACH(seats, philosophers),
	GUARDED(tickets),
	GUARDED(most_eating),
	{ .name = NULL },
};

enum { LEFT, RIGHT };

static size_t left(size_t i)
{
	return (i + philosophers - 1) % philosophers;
}

static size_t right(size_t i)
{
	return (i + 1) % philosophers;
}

static size_t count(enum state state)
{
	size_t found = 0;

	for (size_t i = 0; i < philosophers; i++)
		found += seats[i].state == state ? 1 : 0;
	return found;
}

static bool goes_before(const struct seat *other, const struct seat *mine)
{
	return other->state == EATING || (other->state == HUNGRY && other->ticket < mine->ticket);
}

static bool may_eat(size_t i)
{
	const struct seat *mine = &seats[i];

	return mine->state == HUNGRY && !goes_before(&seats[left(i)], mine) &&
	       !goes_before(&seats[right(i)], mine);
}

static void give_forks(struct participant *self)
{
	for (size_t i = 0; i < philosophers; i++) {
		if (!may_eat(i))
			continue;
		seats[i].state = EATING;
		seats[left(i)].overtaken[RIGHT]++;
		seats[right(i)].overtaken[LEFT]++;
		participant_signal(self, "forks/%zu", i);
	}
	if (count(EATING) > most_eating)
		most_eating = count(EATING);
}

static void live(struct participant *self, size_t number)
{
	struct seat *seat = &seats[number];

	for (uint64_t meal = 0; meal < meals; meal++) {
		participant_pause(self); /* thinks */
		participant_enter(self);
		*seat = (struct seat){ .state = HUNGRY, .ticket = tickets++, .meals = seat->meals };
		give_forks(self);
		while (seat->state != EATING)
			participant_wait(self, "forks/%zu", number);
		participant_exit(self);
		participant_pause(self); /* eats */
		participant_enter(self);
		seat->state = THINKING;
		seat->meals++;
		give_forks(self);
		participant_exit(self);
	}
}

static void gone(struct participant *self, size_t number)
{
	seats[number].state = THINKING;
	give_forks(self);
}

static const char *broken(void)
{
	for (size_t i = 0; i < philosophers; i++) {
		const struct seat *seat = &seats[i];

		if (seat->state == EATING && seats[right(i)].state == EATING)
			return "two neighbours are eating at the same time";
		if (seat->state == HUNGRY &&
		    (seat->overtaken[LEFT] > 1 || seat->overtaken[RIGHT] > 1))
			return "a philosopher ate twice while a neighbour stayed hungry";
	}
	if (count(HUNGRY) > 0 && count(EATING) == 0)
		return "a philosopher is hungry although no philosopher is eating";
	return NULL;
}

static const char *tell(void)
{
	for (size_t i = 0; i < philosophers; i++)
		printf("philosopher %zu ate %" PRIu64 " times\n", i + 1, seats[i].meals);
	printf("at most %zu philosophers ate at once, and never two neighbours\n", most_eating);
	return NULL;
}

static const struct classic_option options[] = {
	{ "philosophers", "number of philosophers and of forks", &philosophers, 2, CLASSIC_ROLE_MAX,
	  NULL },
	{ "meals", "number of meals per philosopher", &meals, 1, 1000000, NULL },
	{ .name = NULL },
};

int main(int argc, char *argv[])
{
	static const struct classic dining_philosophers = {
		.name = "dining_philosophers",
		.purpose = "Run philosophers that share forks with their neighbours. Two "
		           "neighbours never\neat at the same time, and no philosopher starves.",
		.options = options,
		.roles = { { "philosopher", &philosophers, live, gone } },
		.variables = variables,
		.broken = broken,
		.tell = tell,
	};

	return classic_main(&dining_philosophers, argc, argv);
}
