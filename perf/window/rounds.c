/* rounds.c: a worker's life in a run with faults, and how it ends a round. */
#include "rounds.h"

#include <errno.h>

#include "../../monitor/clock.h"
#include "rounds_guard.h"

/* How often a worker that waits for an arrival checks whether the round has ended. */
#define GLANCE_NS (20 * DMONITOR_NS_PER_MS)

bool rounds_over(const struct rounds *rounds)
{
	return atomic_load(&rounds->phase) != ROUNDS_RUN || atomic_load(&rounds->full) != 0;
}

void rounds_logged(const struct window *window, size_t index)
{
	struct window_worker *own = &window->own[index];
	if (own->log.count > ROUNDS_LOG_FULL)
		atomic_store(&window->rounds->full, 1);
	own->rounds.unknown = own->watch.unknown;
}

static bool in_variables(const struct window *window)
{
	return window->factors->storage == BOUNDED_BUFFER_VARIABLES;
}

enum audit_doubt rounds_unconfirmed(const struct window *window)
{
	return in_variables(window) ? AUDIT_UNCONFIRMED : AUDIT_LATE;
}

static void doubt_latest(struct audit_log *log, enum audit_doubt doubt)
{
	if (log->count > 0 && log->doubts[log->count - 1] == AUDIT_CERTAIN)
		log->doubts[log->count - 1] = (uint8_t)doubt;
}

void rounds_doubt_open_exit(const struct window *window, size_t index)
{
	struct window_worker *own = &window->own[index];
	if (own->log.count > 0 && window->factors->exit_mode == EXIT_ASYNC &&
	    own->log.entries[own->log.count - 1].token == own->watch.owned)
		doubt_latest(&own->log, rounds_unconfirmed(window));
}

void rounds_log_lost(const struct window *window, size_t index)
{
	if (in_variables(window))
		rounds_doubt_open_exit(window, index);
	else
		doubt_latest(&window->own[index].log, AUDIT_LATE);
}

/* The first arrival that neither this worker nor a killed predecessor has dealt with. Arrivals
 * between two rounds are dropped, because the pause is the harness's and not the system's. */
static int64_t pending_arrival(struct player *player)
{
	for (; player->drawn <= player->own->rounds.arrivals ||
	       player->pending_ns < player->window->rounds->start_ns;
	     player->drawn++)
		player->pending_ns = arrivals_next(&player->arrivals);
	return player->pending_ns;
}

bool rounds_await_arrival(struct player *player, int64_t *due_ns)
{
	*due_ns = pending_arrival(player);
	while (*due_ns - dmonitor_clock_now_ns() > 2 * GLANCE_NS) {
		if (rounds_over(player->window->rounds))
			return false;
		dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + GLANCE_NS);
	}
	return true;
}

/* Count the arrivals of this round that the worker never started as skipped. */
static void skip_overdue(struct player *player)
{
	int64_t end_ns = player->window->rounds->end_ns;
	while (pending_arrival(player) < end_ns) {
		player->own->rounds.arrivals = player->drawn;
		(void)tally_arrive(player->tally, player->pending_ns, end_ns, true, 0);
	}
}

/* Put a mark, and repeat that until one is certain to be in the buffer. */
static int put_mark(struct player *player)
{
	struct window_worker *own = player->own;
	actor_make_mark(&player->actor, atomic_load(&player->window->rounds->round));
	for (;;) {
		uint64_t unknown = own->watch.unknown;
		bool lost = false;
		int failure = actor_put(&player->actor);
		if (failure == 0 && in_variables(player->window))
			failure = guard_confirm(player, &lost);
		if (failure != 0 || (!lost && own->watch.unknown == unknown))
			return failure;
	}
}

/* The last producer of a buffer to finish gives each of its consumers a mark. */
static int finish_producing(struct player *player)
{
	const struct window *window = player->window;
	bool lost;
	int failure = guard_confirm(player, &lost);
	if (failure != 0 ||
	    __atomic_add_fetch(&window->resting[player->monitor], 1, __ATOMIC_ACQ_REL) <
	        player_companions(player, ROLE_PRODUCER))
		return failure;
	size_t consumers = player_companions(player, ROLE_CONSUMER);
	for (size_t i = 0; failure == 0 && i < consumers; i++)
		failure = put_mark(player);
	return failure;
}

static int play_round(struct player *player)
{
	const struct rounds *rounds = player->window->rounds;
	int failure;
	player->left = UINT64_MAX;
	/* A consumer ignores duplicated marks of earlier rounds. */
	do
		failure = player_play(player);
	while (failure == 0 && player->seat.role == ROLE_CONSUMER &&
	       player->actor.item.number != atomic_load(&rounds->round));
	if (failure != 0)
		return failure;
	/* After a full log there may still be faults, which must not hit the marks. */
	while (atomic_load(&rounds->phase) == ROUNDS_RUN)
		dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + DMONITOR_NS_PER_MS);
	if (player->tally->open)
		skip_overdue(player);
	return player->seat.role == ROLE_PRODUCER ? finish_producing(player) : 0;
}

int rounds_live(struct player *player, const struct window_line *line)
{
	const struct rounds *rounds = player->window->rounds;
	struct window_worker *own = player->own;
	struct guard guard;
	int64_t start_ns;
	int failure = guard_open(&guard, player);
	/* A replacement joins a round that is in progress. */
	if (failure == 0 && own->rounds.replaced == 0) {
		tally_clear(player->tally);
		failure = line->ready(line->context, &start_ns);
		own->lateness_ns = dmonitor_clock_now_ns() - rounds->first_start_ns;
	}
	if (failure == 0)
		player_begin(player, rounds->first_start_ns, PLAYER_ENDLESS_NS);
	while (failure == 0 && atomic_load(&rounds->phase) != ROUNDS_END) {
		failure = play_round(player);
		if (failure == 0)
			failure = line->ready(line->context, &start_ns);
	}
	if (failure == EPROTO)
		(void)guard_fail(player, failure,
		                 "get returned a corrupt item that no producer wrote");
	else if (failure != 0)
		(void)guard_fail(player, failure, "cannot continue the round");
	guard_close(&guard);
	return failure;
}
