/*
 * window_play.c: those whose operations stand by themselves: who puts, who gets, who enters and
 * exits. Nothing here allocates, prints or locks, but for what the engine does: that is what is
 * measured.
 */
#include "../../monitor/clock.h"
#include "item_gate.h"
#include "joined_gate.h"
#include "window_court.h"
#include "window_worker.h"

size_t player_companions(const struct player *player, enum workload_role role)
{
	return window_members(player->window, role, player->monitor);
}

/* Where nobody knows how many items there will be, the last producer of a buffer gives each of its
 * consumers a mark, behind all items. */
static int rest(struct player *player)
{
	const struct joined_remote *remote = player->window->remote;
	struct joined_resting resting = { 0 };
	int failure = 0;
	if (!player->engine->audited || window_of_items(player->window))
		return 0;
	if (remote != NULL)
		failure = remote->rest(remote->context, true, &resting);
	else
		resting.producers = __atomic_add_fetch(&player->window->resting[player->monitor], 1,
		                                       __ATOMIC_ACQ_REL);
	if (resting.producers < player_companions(player, ROLE_PRODUCER))
		return failure;
	size_t consumers = player_companions(player, ROLE_CONSUMER);
	for (size_t i = 0; i < consumers && failure == 0; i++) {
		actor_make_mark(&player->actor, 0);
		failure = actor_put(&player->actor);
	}
	return failure;
}

void player_stamp(struct player *player, int64_t at_ns)
{
	struct item_trace *traces = player->window->traces;
	if (traces != NULL)
		traces[player->index].stamps[player->own->log.count - 1] = at_ns;
}

int player_produce(struct player *player)
{
	const bool gated = item_gate_applies(player);
	int64_t due_ns, begin_ns;
	for (;;) {
		actor_make(&player->actor);
		if (!player_next(player, &due_ns, &begin_ns) ||
		    (gated && !item_gate_pass(player, begin_ns)))
			return gated ? item_gate_close(player) : rest(player);
		/* If this worker is killed, the director logs the put or has it repeated. */
		if (player->window->rounds != NULL)
			player->own->rounds.due_ns = due_ns;
		int failure = actor_put(&player->actor);
		if (failure != 0)
			return failure;
		player_stamp(player, due_ns);
		player->own->operations++;
		tally_end(player->tally, due_ns, begin_ns, player->actor.end_ns);
	}
}

/* Whether a producer of this player's buffer still has arrivals of the window to put. */
static bool producers_are_behind(const struct player *player)
{
	return __atomic_load_n(&player->window->resting[player->monitor], __ATOMIC_RELAXED) <
	       player_companions(player, ROLE_PRODUCER);
}

int player_consume(struct player *player)
{
	const struct window *window = player->window;
	const bool gated = item_gate_applies(player);
	const int64_t end_ns = player->tally->end_ns;
	/* In an open loop, consumers keep their pace during the drain, or late items would look
	 * faster than they are. Their gets count for as long as the late puts extend the run. */
	const bool paced =
	    window->traces != NULL && workload_run_kind(window->factors) == RUN_OF_TIME && !gated;
	if (paced)
		player->tally->end_ns = player->tally->limit_ns;
	for (; player->left > 0; player->left--) {
		int64_t begin_ns = dmonitor_clock_now_ns();
		/* An engine through which nothing passes brings no mark either. */
		if (!player->engine->audited && begin_ns >= end_ns)
			return 0;
		if (gated && !item_gate_pass(player, begin_ns))
			break;
		const bool counts = !paced || begin_ns < end_ns || producers_are_behind(player);
		int failure = actor_get(&player->actor);
		if (failure != 0)
			return failure;
		if (window->remote != NULL && actor_marked(&player->actor) &&
		    player->actor.item.number == JOINED_GATE_MARK)
			continue;
		if (actor_marked(&player->actor))
			break;
		player_stamp(player, player->actor.end_ns);
		player->own->operations++;
		if (counts)
			tally_end(player->tally, begin_ns, begin_ns, player->actor.end_ns);
		player_think(player, &begin_ns);
	}
	return gated ? item_gate_close(player) : 0;
}

int player_lock(struct player *player)
{
	const struct engine *engine = player->engine;
	size_t at = 0;
	int64_t due_ns, begin_ns;
	while (player_next(player, &due_ns, &begin_ns)) {
		int failure = engine->enter(player->connection, at);
		if (failure != 0)
			return failure;
		int64_t entered_ns = dmonitor_clock_now_ns();
		int64_t leaving_ns = entered_ns;
		court_take(player, at);
		court_hold(player, &leaving_ns);
		court_leave(player, at);
		failure = engine->exit(player->connection, at);
		if (failure != 0)
			return failure;
		int64_t left_ns = dmonitor_clock_now_ns();
		player->own->operations++;
		tally_end(player->tally, due_ns, begin_ns, entered_ns);
		tally_end_second(player->tally, due_ns, leaving_ns, left_ns);
		tally_spend(player->tally, leaving_ns - entered_ns);
		at = at + 1 < player->monitors ? at + 1 : 0;
	}
	return 0;
}
