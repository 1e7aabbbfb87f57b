/*
 * null.c: the engine that does nothing, and so measures the harness itself: two clock reads, the
 * histogram, the log, the pattern of an item. Nothing passes from producers to consumers, so there
 * is nothing to audit: each get hands out the same item, one that a producer has really made.
 */
#include "engines.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "specimen.h"

struct null_connection {
	size_t size_bytes;
	unsigned char *item;
};

static int null_open(const struct engine_setup *setup, void **connection)
{
	struct null_connection *null = calloc(1, sizeof(*null));
	*connection = null;
	return null == NULL ? ENOMEM : specimen_new(setup, &null->item, &null->size_bytes);
}

static int null_put(void *connection, const void *item, size_t size_bytes)
{
	(void)connection;
	(void)item;
	(void)size_bytes;
	return 0;
}

static int null_get(void *connection, void *item, size_t room_bytes, size_t *size_bytes)
{
	const struct null_connection *null = connection;
	if (null->size_bytes > room_bytes)
		return EMSGSIZE;
	memcpy(item, null->item, null->size_bytes);
	*size_bytes = null->size_bytes;
	return 0;
}

static int null_put_many(void *connection, struct bounded_buffer_item *items, size_t count,
                         size_t *added)
{
	(void)connection;
	(void)items;
	*added = count;
	return 0;
}

static int null_get_many(void *connection, struct bounded_buffer_item *items, size_t max_count,
                         size_t *count)
{
	const struct null_connection *null = connection;
	for (size_t i = 0; i < max_count; i++)
		items[i] = (struct bounded_buffer_item){ .bytes = null->item,
			                                 .size_bytes = null->size_bytes };
	*count = max_count;
	return 0;
}

static int null_ack(void *connection, const struct bounded_buffer_item *items, size_t count)
{
	(void)connection;
	(void)items;
	(void)count;
	return 0;
}

static int null_close(void *connection)
{
	struct null_connection *null = connection;
	free(null->item);
	free(null);
	return 0;
}

const struct engine engine_null = {
	.name = "null",
	.help = "performs no work, to measure the overhead of the harness; no server and no audit",
	.traits = ENGINE_BATCHES | ENGINE_ACKS,
	.open = null_open,
	.put = null_put,
	.get = null_get,
	.put_many = null_put_many,
	.get_many = null_get_many,
	.ack = null_ack,
	.token = engine_no_token,
	.look = engine_no_look,
	.enter = engine_no_step,
	.exit = engine_no_step,
	.owner_token = engine_no_owner_token,
	.close = null_close,
};
