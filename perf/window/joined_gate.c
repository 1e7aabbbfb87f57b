/* joined_gate.c: see joined_gate.h. */
#include "joined_gate.h"

#include "../../monitor/clock.h"
#include "item_gate.h"

#define POLL_NS DMONITOR_NS_PER_MS

/* How many workers of ${role} at this player's buffer have not finished the phase. */
static size_t count_active(const struct player *player, const struct joined_resting *resting,
                           enum workload_role role)
{
	const size_t finished = role == ROLE_PRODUCER ? resting->producers : resting->consumers;
	const size_t all = player_companions(player, role);
	return finished < all ? all - finished : 0;
}

/* Release up to ${active} workers of the other role, if the buffer blocks them. */
static int release(struct player *player, size_t active)
{
	const size_t capacity = (size_t)player->window->factors->capacity;
	const bool puts = player->seat.role == ROLE_PRODUCER;
	size_t length;
	int failure = player->engine->length(player->connection, &length);
	if (failure != 0 || length != (puts ? 0 : capacity))
		return failure;
	for (size_t i = 0; failure == 0 && i < active && i < capacity; i++) {
		if (puts)
			actor_make_mark(&player->actor, JOINED_GATE_MARK);
		failure = puts ? actor_put(&player->actor) : actor_get(&player->actor);
	}
	return failure;
}

int joined_gate_close(struct player *player)
{
	const struct joined_remote *remote = player->window->remote;
	const enum workload_role other =
	    player->seat.role == ROLE_PRODUCER ? ROLE_CONSUMER : ROLE_PRODUCER;
	struct joined_resting resting;
	int failure = remote->rest(remote->context, true, &resting);
	if (failure != 0 || count_active(player, &resting, player->seat.role) > 0)
		return failure;
	while (failure == 0 && count_active(player, &resting, other) > 0) {
		failure = release(player, count_active(player, &resting, other));
		dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + POLL_NS);
		if (failure == 0)
			failure = remote->rest(remote->context, false, &resting);
	}
	return failure;
}

int joined_gate_drain(struct player *player)
{
	size_t length = 0;
	if (player->seat.role != ROLE_CONSUMER || player->seat.number != player->monitor ||
	    player->window->remote == NULL || !item_gate_applies(player))
		return 0;
	int failure = player->engine->length(player->connection, &length);
	for (; failure == 0 && length > 0; length--)
		failure = actor_get(&player->actor);
	return failure;
}
