/* core_queue_check.c: the invariants of queues, verified from scratch. */
#include "core_queue_internal.h"

#include <string.h>

struct census {
	struct dmonitor_item_totals queue, all;
	uint64_t token;   /* the highest token that the core has issued */
	uint64_t last_id; /* the last id seen among the backlog and the blocked items */
	uint64_t now_ns;  /* the current time on the queue's clock */
	size_t waits;
	bool faulty;
};

static void count_item(struct census *census, const struct item *item, unsigned state)
{
	census->faulty |=
	    item->state != state || item->id > census->token || item->token > census->token;
	census->faulty |=
	    item->timed && state != DMONITOR_ITEM_DELAYED && item->ready_ns > census->now_ns;
	if (!item->delivered && !item->timed) {
		census->faulty |= item->id <= census->last_id;
		census->last_id = item->id;
	}
	if (item->queue->discarded && state != DMONITOR_ITEM_RESERVED)
		return;
	census->queue.counts[state]++;
	census->queue.bytes += item->size_bytes + DMONITOR_ITEM_COST;
	census->all.counts[state]++;
	census->all.bytes += item->size_bytes + DMONITOR_ITEM_COST;
}

static const char *check_items(struct queue *queue, struct census *census)
{
	const struct queue_wait *put;
	struct handle *handle;
	struct item *item;

	census->queue = (struct dmonitor_item_totals){ .bytes = 0 };
	census->last_id = 0;
	RB_FOREACH (item, item_tree, &queue->returned)
		count_item(census, item, DMONITOR_ITEM_READY);
	DL_FOREACH (queue->backlog, item)
		count_item(census, item, DMONITOR_ITEM_READY);
	DL_FOREACH (queue->waits[WAIT_PUT], put)
		DL_FOREACH (put->blocked, item)
			count_item(census, item, DMONITOR_ITEM_BLOCKED);
	RB_FOREACH (item, item_tree, &queue->delayed)
		count_item(census, item, DMONITOR_ITEM_DELAYED);
	RB_FOREACH (item, item_tree, &queue->failed)
		count_item(census, item, DMONITOR_ITEM_FAILED);
	DL_FOREACH (queue->handles, handle) {
		MUST(handle->id <= census->token, "a queue handle has not been issued");
		RB_FOREACH (item, item_tree, &handle->reserved)
			count_item(census, item, DMONITOR_ITEM_RESERVED);
	}
	MUST(!census->faulty, "an item is early or out of order, or has the wrong state or token");
	MUST((queue->due.due_ns != 0) == (queue->items.counts[DMONITOR_ITEM_DELAYED] > 0),
	     "the timer of a queue does not match its delayed items");
	MUST(memcmp(&census->queue, &queue->items, sizeof(queue->items)) == 0,
	     "the stored totals of a queue are wrong");
	return NULL;
}

static const char *check_waits(const struct queue *queue, bool holds_off, struct census *census)
{
	const int64_t ready = queue->items.counts[DMONITOR_ITEM_READY];
	const struct queue_wait *wait;

	for (int kind = 0; kind < WAIT_KINDS; kind++)
		DL_FOREACH (queue->waits[kind], wait) {
			MUST(!queue->discarded, "a request is pending on a discarded queue");
			MUST(wait->next == NULL || wait->ticket < wait->next->ticket,
			     "the pending requests of a queue are not in FIFO order");
			MUST(kind != WAIT_PUT ||
			         (wait->blocked != NULL && ready >= queue_settings(queue).capacity),
			     "a PUT is pending although it could proceed");
			MUST(kind != WAIT_TAKE || ready == 0 || wait->handle->session->peer == 0 ||
			         holds_off,
			     "a TAKE is pending although an item is ready");
			MUST(kind != WAIT_JOIN || !queue_is_idle(queue),
			     "a JOIN is pending on an idle queue");
			census->waits++;
		}
	return NULL;
}

const char *queues_check(const struct dmonitor_core *core)
{
	struct queue_tree queues = core->queues.by_id;
	struct census census = { .token = core->token };
	struct queue *queue;

	RB_FOREACH (queue, queue_tree, &queues) {
		const char *fault;

		census.now_ns = queue_now_ns(core, queue);
		fault = check_items(queue, &census);
		if (fault == NULL)
			fault = check_waits(queue, core_holds_off(core), &census);
		if (fault != NULL)
			return fault;
		MUST(queue->id <= core->token, "the id of a queue has not been issued");
		MUST(queue->handles != NULL || item_any(queue) != NULL || queue_is_pinned(queue),
		     "an unused queue has not been deleted");
	}
	MUST(memcmp(&census.all, &core->queues.items, sizeof(census.all)) == 0 &&
	         census.waits == core->queues.waits,
	     "the stored totals of all queues are wrong");
	for (const struct session *session = core->sessions; session != NULL;
	     session = session->hh.next) {
		const struct queue_client *client = &session->queues;

		MUST((client->wait.handle_id != 0) == (client->wait.handle != NULL) &&
		         (client->last.handle_id != 0) == (client->last.handle != NULL),
		     "a session refers to an unknown queue handle");
		MUST(client->wait.handle == NULL || session->pending == NULL,
		     "a session has two pending requests");
		MUST(client->last.handle == NULL || !core_holds_off(core),
		     "an item was delivered in a hold-off");
	}
	return NULL;
}
