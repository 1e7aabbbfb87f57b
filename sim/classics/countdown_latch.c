/*
 * countdown_latch.c: a latch is shut until so many tasks are done; workers do them and count down,
 * others wait until it opens. It never shuts again.
 *
 * The invariant:
 *   - the count is that of the tasks which are still to be done, and never rises;
 *   - nobody passes while it is above 0.
 *
 * If a worker is killed another one gets its tasks; what was half done is done again. So is what
 * was done when it was killed inside, before it could count: that the monitor was abandoned says
 * only that there is something to inherit. If no worker is left the latch stays shut: those who
 * wait are told so, and the exit status is 1.
 */
#include <inttypes.h>
#include <stdio.h>

#include "participant.h"

enum { WORKER, WAITER }; /* roles */

static uint64_t workers = 4, waiters = 3, tasks = 20;

/* What the monitor guards. */
static uint64_t count;
static uint64_t counted;                 /* how often it was counted down */
static uint64_t to_do[CLASSIC_ROLE_MAX]; /* tasks of each worker */
static uint64_t done[CLASSIC_ROLE_MAX];  /* by each worker */
static uint64_t passed;                  /* how often somebody passed */
static uint64_t passed_late;             /* without waiting, as it was open */
static bool given_up;                    /* no worker is left to open it */

static const struct guarded variables[] = {
	GUARDED(count),
	GUARDED(counted),
	GUARDED_EACH(to_do, workers),
	GUARDED_EACH(done, workers),
	GUARDED(passed),
	GUARDED(passed_late),
	GUARDED(given_up),
	{ .name = NULL },
};

static void count_down(struct participant *self)
{
	counted++;
	if (--count == 0)
		participant_broadcast(self, "change");
}

static void work(struct participant *self, size_t number)
{
	participant_enter(self);
	while (count > 0) {
		if (to_do[number] == 0) {
			/* Another worker may die and leave its tasks. */
			participant_wait(self, "change");
			continue;
		}
		participant_exit(self);
		participant_pause(self); /* does a task */
		participant_enter(self);
		to_do[number]--;
		done[number]++;
		count_down(self);
	}
	participant_exit(self);
}

static void wait_twice(struct participant *self, size_t number)
{
	(void)number;
	for (int i = 0; i < 2; i++) {
		participant_pause(self);
		participant_enter(self);
		if (count == 0)
			passed_late++;
		while (count > 0 && !given_up)
			participant_wait(self, "change");
		if (!given_up)
			passed++;
		participant_exit(self);
	}
}

static void worker_gone(struct participant *self, size_t number)
{
	size_t heir = 0;

	if (to_do[number] == 0)
		return;
	while (heir < workers && !participant_here(self, WORKER, heir))
		heir++;
	if (heir < workers) {
		to_do[heir] += to_do[number];
		to_do[number] = 0;
	} else {
		given_up = true;
	}
	participant_broadcast(self, "change");
}

static void waiter_gone(struct participant *self, size_t number)
{
	/* It had nothing. */
	(void)self;
	(void)number;
}

static void begin(void)
{
	count = workers * tasks;
	for (size_t i = 0; i < workers; i++)
		to_do[i] = tasks;
}

static const char *broken(void)
{
	uint64_t left = 0;

	for (size_t i = 0; i < workers; i++)
		left += to_do[i];
	if (count != left)
		return "the count differs from the number of remaining tasks";
	if (count + counted != workers * tasks)
		return "the count increased or was not decremented";
	if (count > 0 && passed > 0)
		return "a waiter passed the latch before all tasks were done";
	return NULL;
}

static const char *tell(void)
{
	for (size_t i = 0; i < workers; i++)
		printf("worker %zu completed %" PRIu64 " tasks\n", i + 1, done[i]);
	printf("waiters passed the latch %" PRIu64 " times, %" PRIu64 " of them without waiting\n",
	       passed, passed_late);
	return given_up ? "the latch cannot open: no worker is alive" : NULL;
}

static const struct classic_option options[] = {
	{ "workers", "number of processes that perform tasks", &workers, 1, CLASSIC_ROLE_MAX,
	  NULL },
	{ "waiters", "number of processes that wait at the latch", &waiters, 1, CLASSIC_ROLE_MAX,
	  NULL },
	{ "tasks", "number of tasks per worker", &tasks, 1, 1000000, NULL },
	{ .name = NULL },
};

int main(int argc, char *argv[])
{
	static const struct classic countdown_latch = {
		.name = "countdown_latch",
		.purpose =
		    "Run waiters that block on a latch until the workers have completed all tasks.",
		.options = options,
		.roles = { { "worker", &workers, work, worker_gone },
		           { "waiter", &waiters, wait_twice, waiter_gone } },
		.variables = variables,
		.begin = begin,
		.broken = broken,
		.tell = tell,
	};

	return classic_main(&countdown_latch, argc, argv);
}
