/* reference_queue.c: the reference model's queues, handles and items. */
#include "reference_queue.h"

#include <stdckdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

static int by_time(const struct reference_item *a, const struct reference_item *b)
{
	if (a->ready_ns != b->ready_ns)
		return a->ready_ns < b->ready_ns ? -1 : 1;
	return (a->id > b->id) - (a->id < b->id);
}

RB_PROTOTYPE(reference_schedule, reference_item, node, by_time)
RB_GENERATE(reference_schedule, reference_item, node, by_time)

struct reference_queue *reference_queue(const struct dmonitor_reference *reference,
                                        const char *name)
{
	struct reference_queue *queue;

	HASH_FIND_STR(reference->queues, name, queue);
	return queue;
}

static int by_id(const struct reference_queue *a, const struct reference_queue *b)
{
	return (a->id > b->id) - (a->id < b->id);
}

struct reference_queue *reference_activate(struct dmonitor_reference *reference, const char *name)
{
	struct reference_queue *queue = reference_queue(reference, name);
	struct dmonitor_item_totals items = { 0 };

	if (queue == NULL || queue->prev != NULL)
		return queue;
	DL_INSERT_INORDER(reference->active, queue, by_id);
	reference_add_totals(queue, &items);
	reference->dormant_items.bytes -= items.bytes;
	for (int state = 0; state < DMONITOR_ITEM_STATES; state++)
		reference->dormant_items.counts[state] -= items.counts[state];
	return queue;
}

struct dmonitor_queue_settings reference_queue_settings(const struct reference_queue *queue)
{
	const struct dmonitor_queue_settings *fixed = &queue->fixed;

	return (struct dmonitor_queue_settings){
		.capacity = fixed->capacity != 0 ? fixed->capacity : INT32_MAX,
		.item_max_bytes = fixed->item_max_bytes != 0 ? fixed->item_max_bytes : 1 << 20,
		.max_deliveries = fixed->max_deliveries != 0 ? fixed->max_deliveries : 5,
		.max_bytes = MAX(fixed->max_bytes, 0),
		.retry_delay_ms = fixed->retry_delay_ms != 0 ? MAX(fixed->retry_delay_ms, 0)
		                                             : queue->options->retry_delay_ms,
		.max_retry_delay_ms =
		    fixed->max_retry_delay_ms != 0 ? MAX(fixed->max_retry_delay_ms, 0) : 3600000,
	};
}

struct reference_handle *reference_next_handle(const struct dmonitor_reference *reference,
                                               uint64_t client,
                                               const struct reference_handle *handle)
{
	for (const struct reference_queue *queue = handle ? handle->queue : reference->active;
	     queue != NULL; queue = queue->next, handle = NULL)
		for (struct reference_handle *next = handle ? handle->next : queue->handles;
		     next != NULL; next = next->next)
			if (next->client == client)
				return next;
	return NULL;
}

/* Insert ${item} before ${next}, or at the end if ${next} is NULL. */
static void insert(struct reference_items *items, struct reference_item *next,
                   struct reference_item *item)
{
	DL_PREPEND_ELEM(items->first, next, item);
	items->count++;
	items->bytes += (int64_t)item->size_bytes + DMONITOR_ITEM_COST;
}

void reference_items_append(struct reference_items *items, struct reference_item *item)
{
	insert(items, NULL, item);
}

struct reference_item *reference_items_remove(struct reference_items *items,
                                              struct reference_item *item)
{
	DL_DELETE(items->first, item);
	items->count--;
	items->bytes -= (int64_t)item->size_bytes + DMONITOR_ITEM_COST;
	return item;
}

void reference_items_clear(struct reference_items *items)
{
	struct reference_item *item, *next;

	DL_FOREACH_SAFE (items->first, item, next)
		free(item);
	*items = (struct reference_items){ 0 };
}

static bool precedes(const struct reference_item *a, const struct reference_item *b, bool failed)
{
	return failed ? a->id < b->id : by_time(a, b) < 0;
}

void reference_requeue(struct dmonitor_reference *reference, struct reference_queue *queue,
                       struct reference_item *item, bool failed)
{
	struct reference_items *items = failed ? &queue->failed : &queue->ready;
	struct reference_item *front = items->first, *back = NULL;

	if (queue->discarded) {
		reference->counts.items_discarded++;
		free(item);
		return;
	}
	/* Search from both ends: most items belong near one of them. */
	while (front != NULL && precedes(front, item, failed)) {
		struct reference_item *before = (back != NULL ? back : items->first)->prev;

		front = precedes(before, item, failed) ? back : front->next;
		back = before;
	}
	insert(items, front, item);
}

void reference_delay(struct dmonitor_reference *reference, struct reference_queue *queue,
                     struct reference_item *item, int64_t delay_ms)
{
	item->ready_ns = reference_later(reference, delay_ms) - reference->shift_ns;
	RB_INSERT(reference_schedule, &queue->schedule, item);
	queue->delayed.count++;
	queue->delayed.bytes += (int64_t)item->size_bytes + DMONITOR_ITEM_COST;
}

static struct reference_item *first_delayed(struct reference_queue *queue)
{
	return RB_MIN(reference_schedule, &queue->schedule);
}

static struct reference_item *unschedule(struct reference_queue *queue, struct reference_item *item)
{
	RB_REMOVE(reference_schedule, &queue->schedule, item);
	queue->delayed.count--;
	queue->delayed.bytes -= (int64_t)item->size_bytes + DMONITOR_ITEM_COST;
	return item;
}

void reference_promote(struct dmonitor_reference *reference, int64_t max_count)
{
	for (int64_t count = 0; count < max_count; count++) {
		struct reference_queue *queue, *first = NULL;

		DL_FOREACH (reference->active, queue)
			if (queue->delayed.count > 0 &&
			    (first == NULL ||
			     first_delayed(queue)->ready_ns < first_delayed(first)->ready_ns))
				first = queue;
		if (first == NULL ||
		    first_delayed(first)->ready_ns > reference_queue_time_ns(reference))
			return;
		reference_requeue(reference, first, unschedule(first, first_delayed(first)), false);
	}
}

static struct reference_item key_of(const struct reference_queue *queue, uint64_t due, uint64_t id)
{
	struct reference_item key = { .id = id };

	if (ckd_sub(&key.ready_ns, due, queue->origin_ns))
		key.ready_ns = INT64_MAX;
	return key;
}

static void list_delayed(struct dmonitor_reference *reference, struct reference_queue *queue,
                         const struct dmonitor_queue_request *wanted, struct dmonitor_reply *reply)
{
	struct reference_item key = key_of(queue, wanted->due, wanted->first_id);
	struct reference_item *item = RB_NFIND(reference_schedule, &queue->schedule, &key);
	struct {
		struct dmonitor_run runs[DMONITOR_BATCH_ITEMS];
		struct dmonitor_variable frames[DMONITOR_BATCH_ITEMS];
	} *page = reply->memory = malloc(sizeof(*page));
	size_t room = DMONITOR_BATCH_BYTES;
	int64_t n = 0;

	reference->out_of_memory |= page == NULL;
	if (page == NULL || item == NULL)
		return;
	do {
		const int64_t left_ns = MAX(item->ready_ns - reference_queue_time_ns(reference), 0);

		page->runs[n] =
		    (struct dmonitor_run){ item->id, 1, item->deliveries,
			                   (uint64_t)(item->ready_ns + queue->origin_ns),
			                   left_ns / REFERENCE_NS_PER_MS };
		page->frames[n] = (struct dmonitor_variable){ .next = &page->frames[n + 1],
			                                      .bytes = item->bytes,
			                                      .size_bytes = item->size_bytes };
		room -= item->size_bytes;
		item = RB_NEXT(reference_schedule, NULL, item);
	} while (++n < wanted->count && item != NULL && item->size_bytes <= room);
	page->frames[n - 1].next = NULL;
	reply->status = DMONITOR_STATUS_DELIVERED;
	reply->changes = page->frames;
	reply->queue =
	    (struct dmonitor_queue_reply){ .count = n, .runs = page->runs, .run_count = (size_t)n };
}

struct dmonitor_reply reference_delayed(struct dmonitor_reference *reference,
                                        const struct dmonitor_request *request)
{
	struct reference_queue *queue = reference_queue(reference, request->queue.name);
	struct dmonitor_reply reply = reference_reply_to(request, DMONITOR_STATUS_SUCCESS);

	if (queue != NULL && request->positions.count == 0 && !request->queue.remove)
		list_delayed(reference, queue, &request->queue, &reply);
	for (size_t i = 0; queue != NULL && i < request->positions.count; i++) {
		const struct dmonitor_run at = dmonitor_position_of(request->positions.names[i]);
		struct reference_item key = key_of(queue, at.due, at.id);
		struct reference_item *item = RB_FIND(reference_schedule, &queue->schedule, &key);

		if (item == NULL)
			continue;
		unschedule(queue, item)->ready_ns = reference_queue_time_ns(reference);
		reply.queue.count++;
		reference->counts.items_discarded += request->queue.remove;
		if (request->queue.remove)
			free(item);
		else
			reference_requeue(reference, queue, item, false);
	}
	return reply;
}

int64_t reference_clear_queue(struct reference_queue *queue)
{
	const int64_t count = queue->ready.count + queue->delayed.count + queue->failed.count;

	reference_items_clear(&queue->ready);
	reference_items_clear(&queue->failed);
	while (queue->delayed.count > 0)
		free(unschedule(queue, first_delayed(queue)));
	return count;
}

static void return_item(struct dmonitor_reference *reference, struct reference_queue *queue,
                        struct reference_item *item, int64_t delay_ms)
{
	const struct dmonitor_queue_settings settings = reference_queue_settings(queue);
	const bool fails = item->was_failed || item->deliveries >= settings.max_deliveries;

	if (delay_ms == 0 && !fails) {
		/* A double avoids overflow, and is exact up to the maximum delay. */
		const double backoff_ms = (double)settings.retry_delay_ms *
		                          (double)(INT64_C(1) << MIN(item->deliveries - 1, 62));

		delay_ms = (int64_t)MIN(backoff_ms, (double)settings.max_retry_delay_ms);
	}
	if (delay_ms > 0 && !fails && !queue->discarded)
		reference_delay(reference, queue, item, delay_ms);
	else
		reference_requeue(reference, queue, item, fails);
}

int64_t reference_settle(struct dmonitor_reference *reference, struct reference_handle *handle,
                         enum dmonitor_action action, uint64_t token, int64_t count,
                         int64_t delay_ms)
{
	struct reference_item *item, *next;
	int64_t found = 0;

	DL_FOREACH_SAFE (handle->reserved.first, item, next) {
		if (item->token < token || item->token - token >= (uint64_t)count)
			continue;
		found++;
		reference_items_remove(&handle->reserved, item);
		if (action == DMONITOR_ACTION_ACK) {
			reference->counts.items_acknowledged++;
			free(item);
		} else if (action == DMONITOR_ACTION_RELEASE) {
			return_item(reference, handle->queue, item, delay_ms);
		} else {
			item->deliveries -= !item->was_failed;
			reference->counts.redeliveries -= !item->was_failed && item->deliveries > 0;
			reference_requeue(reference, handle->queue, item, item->was_failed);
		}
	}
	return found;
}

void reference_close_handle(struct dmonitor_reference *reference, struct reference_handle *handle)
{
	struct reference_item *item, *next;

	if (handle->last_take.unconfirmed)
		reference_settle(reference, handle, DMONITOR_ACTION_UNDO, handle->last_take.token,
		                 handle->last_take.count, 0);
	DL_FOREACH_SAFE (handle->reserved.first, item, next)
		return_item(reference, handle->queue, item,
		            handle->queue->fixed.retry_delay_ms == 0 && item->deliveries == 1
		                ? DMONITOR_ZERO
		                : 0);
	reference_items_clear(&handle->pending.blocked);
	reference_items_clear(&handle->last_take.removed);
	DL_DELETE(handle->queue->handles, handle);
	free(handle);
}

void reference_confirm(const struct dmonitor_reference *reference, uint64_t client)
{
	struct reference_handle *handle = NULL;

	while ((handle = reference_next_handle(reference, client, handle)) != NULL)
		handle->last_take.unconfirmed = false;
}

void reference_close_handles(struct dmonitor_reference *reference, uint64_t client)
{
	struct reference_handle *handle = reference_next_handle(reference, client, NULL), *next;

	for (; handle != NULL; handle = next) {
		next = reference_next_handle(reference, client, handle);
		reference_close_handle(reference, handle);
	}
}

void reference_free_queues(struct dmonitor_reference *reference)
{
	struct reference_queue *queue, *next;

	for (size_t i = 0; i < reference->client_count; i++)
		reference_close_handles(reference, reference->clients[i].number);
	DL_FOREACH_SAFE (reference->active, queue, next)
		if (queue->discarded)
			free(queue);
	HASH_ITER (hh, reference->queues, queue, next) {
		HASH_DEL(reference->queues, queue);
		reference_clear_queue(queue);
		free(queue);
	}
}
