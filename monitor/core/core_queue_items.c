/* core_queue_items.c: moving items between their states. Only item_new() allocates. */
#include "core_queue_internal.h"

#include <string.h>

/* The items of discarded queues are freed this many at a time, to keep journal commits short. */
enum { SWEEP_ITEMS = 250 };

static uint64_t key_of(const struct item *item)
{
	return item->state == DMONITOR_ITEM_READY || item->state == DMONITOR_ITEM_DELAYED
	           ? item->ready_ns
	           : item->token;
}

static int item_order(const struct item *a, const struct item *b)
{
	if (key_of(a) != key_of(b))
		return key_of(a) < key_of(b) ? -1 : 1;
	return (a->id > b->id) - (a->id < b->id);
}

RB_GENERATE(item_tree, item, node, item_order)

struct item *item_new(struct queue *queue, const void *bytes, size_t size_bytes)
{
	struct item *item = malloc(sizeof(*item) + size_bytes);

	if (item == NULL)
		return NULL;
	*item = (struct item){ .queue = queue, .size_bytes = size_bytes & 0xffffff };
	if (size_bytes > 0)
		memcpy(item->bytes, bytes, size_bytes);
	return item;
}

/* Add ${item} to the totals, or subtract it if ${sign} is -1. */
static void count(struct dmonitor_core *core, const struct item *item, int64_t sign)
{
	struct queue *queue = item->queue;
	const int64_t bytes = sign * (item->size_bytes + DMONITOR_ITEM_COST);

	if (item->state == DMONITOR_ITEM_RESERVED) {
		item->holder->reserved_count += sign;
		for (int limit = 0; limit < WORKER_LIMITS; limit++) {
			if (sign > 0)
				item->holder->credit_bytes[limit] +=
				    item->size_bytes + CREDIT_ITEM_COST;
			else if (item->holder->reserved_count == 0)
				item->holder->credit_bytes[limit] = 0;
		}
		queue->reserved_bytes += bytes;
	} else if (item->state == ITEM_REMOVED || queue->discarded) {
		return;
	}
	queue->items.counts[item->state] += sign;
	queue->items.bytes += bytes;
	core->queues.items.counts[item->state] += sign;
	core->queues.items.bytes += bytes;
}

/* The list in which ${item} belongs, or NULL if it belongs in a tree. */
static struct item **list_of(const struct item *item)
{
	if (item->state == DMONITOR_ITEM_BLOCKED)
		return &item->holder->session->queues.wait.blocked;
	if (item->state == ITEM_REMOVED)
		return &item->holder->session->queues.last.removed;
	return item->delivered || item->timed ? NULL : &item->queue->backlog;
}

static struct item_tree *tree_of(const struct item *item)
{
	if (item->state == DMONITOR_ITEM_RESERVED)
		return &item->holder->reserved;
	if (item->state == DMONITOR_ITEM_DELAYED)
		return &item->queue->delayed;
	return item->state == DMONITOR_ITEM_FAILED ? &item->queue->failed : &item->queue->returned;
}

void item_attach(struct dmonitor_core *core, struct item *item, unsigned state,
                 struct handle *holder)
{
	struct item **list;

	item->state = state & 7;
	item->holder = holder;
	list = list_of(item);
	if (list != NULL)
		DL_APPEND(*list, item);
	else
		RB_INSERT(item_tree, tree_of(item), item);
	count(core, item, 1);
}

void item_detach(struct dmonitor_core *core, struct item *item)
{
	struct item **list = list_of(item);

	if (list != NULL)
		DL_DELETE(*list, item);
	else
		RB_REMOVE(item_tree, tree_of(item), item);
	count(core, item, -1);
}

void item_delete(struct dmonitor_core *core, struct item *item)
{
	item_detach(core, item);
	row_free(&item->row, item);
}

void item_stamp(const struct dmonitor_core *core, struct item *item)
{
	item->ready_ns = queue_now_ns(core, item->queue);
	item->timed = item->delivered = true;
	row_changed(&item->row);
}

void item_admit(struct dmonitor_core *core, struct item *item)
{
	const struct item *last = RB_MAX(item_tree, &item->queue->returned);

	item_detach(core, item);
	/* ${item} was waiting for room in the queue. If a delayed item became ready meanwhile, give
	 * ${item} a new timestamp, so that it is delivered after that item. */
	if (last != NULL && last->ready_ns > item->ready_ns)
		item_stamp(core, item);
	item_attach(core, item, DMONITOR_ITEM_READY, NULL);
}

void item_return(struct dmonitor_core *core, struct item *item, bool unused, int64_t delay_ms)
{
	const bool fails =
	    item->was_failed ||
	    (!unused && item->deliveries >= queue_settings(item->queue).max_deliveries);

	if (item->queue->discarded) {
		item_delete(core, item);
		return;
	}
	item_detach(core, item);
	if (unused && !item->was_failed)
		item->deliveries--;
	item->token = 0;
	item->was_failed = false;
	row_changed(&item->row);
	if (fails || unused)
		delay_ms = DMONITOR_ZERO;
	else if (delay_ms == 0)
		delay_ms = item_retry_delay_ms(item);
	if (delay_ms > 0)
		item_delay(core, item, delay_ms);
	else
		item_attach(core, item, fails ? DMONITOR_ITEM_FAILED : DMONITOR_ITEM_READY, NULL);
}

/* One crash says little about an item, so the default retry delay spares its first delivery. */
void item_abandon(struct dmonitor_core *core, struct item *item, bool unused)
{
	const bool at_once = item->deliveries == 1 && item->queue->specified.retry_delay_ms == 0;

	item_return(core, item, unused, at_once ? DMONITOR_ZERO : 0);
}

struct item *item_from(struct item_tree *tree, uint64_t token, uint64_t id)
{
	struct item key = { .token = token, .id = id };

	return RB_NFIND(item_tree, tree, &key);
}

struct item *item_first_ready(struct queue *queue)
{
	struct item *returned = RB_MIN(item_tree, &queue->returned);

	return returned == NULL ||
	               (queue->backlog != NULL && item_order(queue->backlog, returned) < 0)
	           ? queue->backlog
	           : returned;
}

struct item *item_any(struct queue *queue)
{
	if (!RB_EMPTY(&queue->delayed))
		return RB_MIN(item_tree, &queue->delayed);
	return RB_EMPTY(&queue->failed) ? item_first_ready(queue)
	                                : RB_MIN(item_tree, &queue->failed);
}

void queues_sweep(struct dmonitor_core *core, int64_t bytes)
{
	core->queues.swept_ns = core->now_ns;
	for (int freed = 0; core->queues.garbage != NULL && (freed < SWEEP_ITEMS || bytes > 0);
	     freed++) {
		struct queue *queue = core->queues.garbage;
		struct item *item = item_any(queue);

		bytes -= item->size_bytes + DMONITOR_ITEM_COST;
		item_delete(core, item);
		if (item_any(queue) == NULL) {
			core->queues.garbage = queue->next_garbage;
			queue_mark(core, queue);
		}
	}
}
