/* wire_queue.h: the parts of requests and replies that concern queues. wire.h includes this file.
 */
#ifndef DMONITOR_WIRE_QUEUE_H
#define DMONITOR_WIRE_QUEUE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	DMONITOR_BATCH_ITEMS = 1000,
	DMONITOR_BATCH_BYTES = 1 << 20,
	DMONITOR_SETTING_MAX = INT32_MAX, /* of the capacity and the delivery limit */
	DMONITOR_DELIVERIES = 5,          /* the default delivery limit */
	DMONITOR_RESERVATIONS = 10000,    /* per handle */
	DMONITOR_ITEM_COST = 128 /* the bytes that an item counts in addition to its size */
};

enum dmonitor_item_state {
	DMONITOR_ITEM_BLOCKED,
	DMONITOR_ITEM_READY,
	DMONITOR_ITEM_RESERVED,
	DMONITOR_ITEM_FAILED,
	DMONITOR_ITEM_STATES
};

/* 0: not specified. */
struct dmonitor_queue_settings {
	int64_t capacity, item_max_bytes, max_deliveries;
};

/* The items of a PUT are the request's changes, without names. A decoded request has the defaults
 * of count, ack_count and max_bytes filled in. Elsewhere 0 means absent, except in max_bytes. */
struct dmonitor_queue_request {
	const char *name;
	uint64_t handle;
	struct dmonitor_queue_settings settings;
	int64_t count, max_bytes;
	bool reserve, failed;
	uint64_t ack_token;
	int64_t ack_count;
	uint64_t first_id, last_id;
};

/* Delivered items with consecutive ids and the same delivery count. */
struct dmonitor_run {
	uint64_t id;
	int64_t count, deliveries;
};

/* Delivered items are the reply's changes, without names. The runs live as long as they do. */
struct dmonitor_queue_reply {
	uint64_t handle, id;
	struct dmonitor_queue_settings settings;
	int64_t count;
	const struct dmonitor_run *runs;
	size_t run_count;
};

struct dmonitor_item_totals {
	int64_t counts[DMONITOR_ITEM_STATES];
	int64_t bytes; /* with DMONITOR_ITEM_COST for each item */
};

struct dmonitor_holder {
	const char *id, *label;
	int64_t reserved;
	bool disconnected;
};

struct dmonitor_listed_queue {
	const char *name;
	struct dmonitor_queue_settings settings;
	struct dmonitor_item_totals items;
	int64_t oldest_ms, handles, producers, consumers, joiners;
	const struct dmonitor_holder *holders;
	size_t holder_count;
};

/* The reply to QUEUES: one block for free(). Its strings are valid until the core's next step. */
struct dmonitor_queue_list {
	uint64_t next_id; /* 0: this is the last page */
	size_t count;
	struct dmonitor_listed_queue queues[];
};

#endif
