/*
 * redis.c: the engines over a Redis server, or one that speaks its protocol; and what they do on
 * its lists, where the server blocks who must wait. Locks that expire are in redis_lock.c.
 *
 * A buffer is two lists: its free slots, and its items. Who puts takes a slot and appends an item;
 * who gets takes an item and appends a slot. The two commands leave together, because the server
 * keeps the second back while the first is blocked: a put or a get is one round trip, and who is
 * killed while blocked takes no slot along, unless it is served just then or its item is half sent.
 */
#include "perf/engines/engines.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/base/sentence.h"
#include "redis_connection.h"
#include "refusal.h"

int redis_take_unread(struct redis_connection *redis)
{
	int failure = 0;
	bool lost = false;
	for (; redis->unread > 0 && failure == 0; redis->unread--) {
		long long answer = 0;
		failure = redis_link_take_number(redis->link, &answer);
		lost |= failure == 0 && answer == 0;
	}
	return failure == 0 && lost ? ESTALE : failure;
}

void redis_index(struct redis_connection *redis, struct place *place, const char *suffix)
{
	if (strcmp(place->indexed, suffix) == 0)
		return;
	sentence(place->indexed, sizeof(place->indexed), "%s", suffix);
	redisAppendCommand(redis->link, "HINCRBY %s %s.%s 1", place->names.index,
	                   place->names.slots, suffix);
	redis->unread++;
}

int redis_leave(struct redis_connection *redis)
{
	redis->unread++;
	if (redis->factors->exit_mode == EXIT_CONFIRMED)
		return redis_take_unread(redis);
	return redis_link_flush(redis->link);
}

static int redis_put(void *connection, const void *item, size_t size_bytes)
{
	struct redis_connection *redis = connection;
	const struct redis_place *buffer = &redis->places[0].names;
	const char *push[] = { "RPUSH", buffer->items, item };
	const size_t push_bytes[] = { strlen(push[0]), strlen(push[1]), size_bytes };
	redisReply *slot;
	long long ignored;
	redisAppendCommand(redis->link, "BLPOP %s 0", buffer->slots);
	redisAppendCommandArgv(redis->link, 3, push, push_bytes); /* copies less than %b does */
	int failure = redis_link_take_popped(redis->link, &slot);
	if (failure != 0)
		return failure;
	freeReplyObject(slot);
	return redis_link_take_number(redis->link, &ignored);
}

static int redis_get(void *connection, void *item, size_t room_bytes, size_t *size_bytes)
{
	struct redis_connection *redis = connection;
	const struct redis_place *buffer = &redis->places[0].names;
	redisReply *popped;
	long long ignored;
	redisAppendCommand(redis->link, "BLPOP %s 0", buffer->items);
	redisAppendCommand(redis->link, "RPUSH %s 1", buffer->slots);
	int failure = redis_link_take_popped(redis->link, &popped);
	if (failure != 0)
		return failure;
	const redisReply *got = popped->element[1];
	if (got->len <= room_bytes) {
		memcpy(item, got->str, got->len);
		*size_bytes = got->len;
	} else {
		failure = EMSGSIZE;
	}
	freeReplyObject(popped);
	int slot_failure = redis_link_take_number(redis->link, &ignored);
	/* Do not drop an item that has arrived. The next call reports a closed connection. */
	return failure != 0 || slot_failure == ECONNRESET ? failure : slot_failure;
}

static uint64_t redis_owner_token(void *connection, size_t monitor)
{
	return ((struct redis_connection *)connection)->places[monitor].token;
}

static int redis_close(void *connection)
{
	struct redis_connection *redis = connection;
	redis_lease_close(&redis->lease);
	int failure = redis->link != NULL ? redis_take_unread(redis) : 0;
	redis_batch_free(redis->batch);
	redis_link_close(redis->link);
	free(redis);
	return failure;
}

static int open_places(const struct engine_setup *setup, struct redis_connection *redis)
{
	const struct engine *engine = engine_of(setup->factors->engine);
	int64_t slots = setup->monitors.step == 0 ? setup->factors->capacity : 1;
	bool expires = setup->monitors.step > 0 && engine->enter != redis_token_enter;
	const bool recount = setup->monitors.step == 0 && engine_has_faults(setup->factors);
	int failure = expires ? redis_lock_open(redis) : 0;
	for (size_t i = 0; i < redis->count && failure == 0; i++) {
		struct redis_place *names = &redis->places[i].names;
		redis_place_name(names, setup, i);
		if (setup->monitors.step > 0 || !redis_batch_is_gated(setup->factors))
			failure = redis_place_create(redis->link, names, slots, recount);
	}
	return failure;
}

static int redis_open(const struct engine_setup *setup, void **connection)
{
	size_t count = engine_place_count(setup);
	struct redis_connection *redis =
	    calloc(1, sizeof(struct redis_connection) + count * sizeof(struct place));
	*connection = redis;
	if (redis == NULL)
		return ENOMEM;
	redis->count = count;
	redis->factors = setup->factors;
	redis->setup = *setup;
	int failure = redis_link_open(&redis->setup, &redis->link);
	if (failure == 0 && !engine_is_private(setup))
		failure = redis_place_check_memory(redis->link, setup);
	if (failure == 0)
		failure = open_places(setup, redis);
	if (failure == 0 && setup->monitors.step == 0 &&
	    (setup->factors->batch > 1 || setup->factors->ack == ACK_YES))
		failure = redis_batch_open(redis);
	if (failure == 0)
		failure = redis_link_wait_forever(redis->link);
	return refusal_default(setup, "Redis", failure);
}

/* What all have in common. */
#define COMMON_TRAITS                                                                              \
	(ENGINE_DURABLE | ENGINE_BATCHES | ENGINE_ACKS | ENGINE_TLS | ENGINE_ONE_THREAD)
#define ON_LISTS                                                                                   \
	.needs_server = true, .audited = true, .open = redis_open, .put = redis_put,               \
	.get = redis_get, .put_many = redis_batch_put, .get_many = redis_batch_get,                \
	.ack = redis_batch_ack, .inherit = redis_batch_inherit, .token = engine_no_token,          \
	.look = engine_no_look, .owner_token = redis_owner_token, .close = redis_close,            \
	.remove = redis_place_remove, .messages = redis_link_messages

/* And those whose locks have all that is usually added to them. */
#define WITH_LEASES                                                                                \
	.promises = { .fencing = true, .turns = true, .machines = true, .conditions = "lists" },   \
	.traits = COMMON_TRAITS | ENGINE_EXITS | ENGINE_LEASES | ENGINE_PLAIN_BUFFER,              \
	.enter = redis_lease_enter, .exit = redis_lease_exit, .wait = redis_lease_wait,            \
	.signal = redis_lease_signal, .broadcast = redis_lease_broadcast

const struct engine engine_redis = {
	ON_LISTS,
	.name = "redis",
	.help = "Redis lists with blocking pops, served in FIFO order; a lock is never released if "
	        "its owner crashes. With ack = yes, the buffer is a stream with a consumer group",
	.server = "redis.py",
	/* No fencing: numbers begin anew with the first user, and may go back with a snapshot. */
	.traits = COMMON_TRAITS | ENGINE_EXITS,
	.promises = { .turns = true, .machines = true, .conditions = "lists" },
	.enter = redis_token_enter,
	.exit = redis_token_exit,
	.wait = redis_token_wait,
	.signal = redis_token_signal,
	.broadcast = redis_token_broadcast,
};

const struct engine engine_redis_poll = {
	ON_LISTS,
	.name = "redis-poll",
	.help = "the buffer of the redis engine, with a SET NX PX lock that workers retry every "
	        "poll_interval",
	.server = "redis.py",
	.traits = COMMON_TRAITS | ENGINE_POLLS | ENGINE_LEASES | ENGINE_PLAIN_BUFFER,
	.promises = { .machines = true },
	.enter = redis_poll_enter,
	.exit = redis_poll_exit,
};

const struct engine engine_redis_lease = {
	ON_LISTS,
	WITH_LEASES,
	.name = "redis-lease",
	.help = "like redis, but a lock expires unless its owner renews it, so other workers "
	        "recover when the owner crashes",
	.server = "redis.py",
};

const struct engine engine_valkey = {
	ON_LISTS,
	WITH_LEASES,
	.name = "valkey",
	.help = "like redis-lease, but on a Valkey server",
	.server = "valkey.py",
};
