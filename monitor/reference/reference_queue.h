/* reference_queue.h: the state of the reference model's queues (docs/protocol.md, section 15). For
 * reference_queue*.c only. Items are in linked lists, so that long queues replay quickly. */
#ifndef DMONITOR_REFERENCE_QUEUE_H
#define DMONITOR_REFERENCE_QUEUE_H

#include <bsd/sys/tree.h>

#include "reference_internal.h"

struct reference_item {
	struct reference_item *prev, *next;
	/* in the queue's `schedule` tree while the item is delayed */
	RB_ENTRY(reference_item) node;
	uint64_t id;
	uint64_t token; /* the token of the latest delivery */
	int64_t deliveries;
	int64_t ready_ns; /* when the item became or becomes ready, by reference_queue_time_ns() */
	bool was_failed;  /* the latest TAKE took it from the list of failed items */
	size_t size_bytes;
	char bytes[];
};

struct reference_items {
	struct reference_item *first;
	int64_t count;
	int64_t bytes; /* includes DMONITOR_ITEM_COST for each item */
};

RB_HEAD(reference_schedule, reference_item);

struct reference_queue {
	UT_hash_handle hh;
	struct reference_queue *prev, *next; /* among the active queues; prev is NULL if dormant */
	char name[DMONITOR_NAME_BYTES + 1];
	uint64_t id; /* the id of the queue's first handle */
	/* shift_ns when the queue was created. Clients see due times as ready_ns + origin_ns. */
	int64_t origin_ns;
	struct dmonitor_queue_settings fixed, former_min, former_max;
	const struct dmonitor_core_options *options;
	bool discarded;
	struct reference_items ready, failed; /* sorted by (ready_ns, id) and by id, respectively */
	struct reference_items delayed;       /* only the totals: the items are in the schedule */
	struct reference_schedule schedule;
	struct reference_handle *handles; /* oldest first */
};

struct reference_handle {
	struct reference_handle *prev, *next;
	struct reference_queue *queue;
	uint64_t id, client;
	struct reference_items reserved; /* ordered by token */

	struct {
		enum dmonitor_action action; /* PUT, TAKE, JOIN or NONE */
		struct dmonitor_queue_request request;
		uint64_t arrival;
		bool nonblocking;  /* timeout_ms is 0 */
		uint64_t first_id; /* PUT: the id of the first item */
		struct reference_items blocked;
	} pending;

	struct {
		uint64_t token;
		int64_t count; /* 0: the session's last TAKE delivered nothing to this handle */
		struct reference_items removed;
		bool unconfirmed;
	} last_take;
};

/* reference_queue.c */
struct reference_queue *reference_queue(const struct dmonitor_reference *reference,
                                        const char *name);
/* Like reference_queue(), for a request that may change the queue: make it active. */
struct reference_queue *reference_activate(struct dmonitor_reference *reference, const char *name);
struct dmonitor_queue_settings reference_queue_settings(const struct reference_queue *queue);
/* The handle of ${client} that follows ${handle}, or its first one if ${handle} is NULL. */
struct reference_handle *reference_next_handle(const struct dmonitor_reference *reference,
                                               uint64_t client,
                                               const struct reference_handle *handle);
void reference_close_handle(struct dmonitor_reference *reference, struct reference_handle *handle);
void reference_items_append(struct reference_items *items, struct reference_item *item);
struct reference_item *reference_items_remove(struct reference_items *items,
                                              struct reference_item *item);
void reference_items_clear(struct reference_items *items);
/* Add the unlinked ${item} to the ready or ${failed} list, or free it if ${queue} is discarded. */
void reference_requeue(struct dmonitor_reference *reference, struct reference_queue *queue,
                       struct reference_item *item, bool failed);
/* Schedule the unlinked ${item} to become ready after ${delay_ms}. */
void reference_delay(struct dmonitor_reference *reference, struct reference_queue *queue,
                     struct reference_item *item, int64_t delay_ms);
/* Delete the ready, delayed and failed items, and return their number. */
int64_t reference_clear_queue(struct reference_queue *queue);
/* ACK, RELEASE or UNDO reserved items with tokens in [token, token + count); returns how many. */
int64_t reference_settle(struct dmonitor_reference *reference, struct reference_handle *handle,
                         enum dmonitor_action action, uint64_t token, int64_t count,
                         int64_t delay_ms);

/* reference_queue_serve.c */
/* Execute a TAKE. The list that it takes from (ready or failed items) must not be empty. */
struct dmonitor_reply reference_deliver(struct dmonitor_reference *reference,
                                        struct reference_handle *handle,
                                        const struct dmonitor_queue_request *request);
struct dmonitor_reply reference_queue_error(enum dmonitor_code code);

/* reference_queue_report.c */
void reference_add_totals(const struct reference_queue *queue, struct dmonitor_item_totals *totals);

/* The clock for item delays. Across a restart, it advances only by the reported downtime. */
static inline int64_t reference_queue_time_ns(const struct dmonitor_reference *reference)
{
	return reference->now_ns - reference->shift_ns;
}

#endif
