/* reference_queue.c: the reference model's queues, handles and items. */
#include "reference_queue.h"

#include <stdlib.h>
#include <string.h>

struct reference_queue *reference_queue(const struct dmonitor_reference *reference,
                                        const char *name)
{
	struct reference_queue *queue;

	DL_FOREACH (reference->queues, queue)
		if (!queue->discarded && strcmp(queue->name, name) == 0)
			break;
	return queue;
}

bool reference_has_queue(const struct dmonitor_reference *reference, const char *name)
{
	return reference_queue(reference, name) != NULL;
}

struct dmonitor_queue_settings reference_queue_settings(const struct reference_queue *queue)
{
	const struct dmonitor_queue_settings *fixed = &queue->fixed;

	return (struct dmonitor_queue_settings){
		.capacity = fixed->capacity != 0 ? fixed->capacity : INT32_MAX,
		.item_max_bytes = fixed->item_max_bytes != 0 ? fixed->item_max_bytes : 1 << 20,
		.max_deliveries = fixed->max_deliveries != 0 ? fixed->max_deliveries : 5,
	};
}

struct reference_handle *reference_next_handle(const struct dmonitor_reference *reference,
                                               uint64_t client,
                                               const struct reference_handle *handle)
{
	for (const struct reference_queue *queue = handle ? handle->queue : reference->queues;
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

void reference_requeue(struct dmonitor_reference *reference, struct reference_queue *queue,
                       struct reference_item *item, bool failed)
{
	struct reference_items *items = failed ? &queue->failed : &queue->ready;
	struct reference_item *next = items->first;

	if (queue->discarded) {
		reference->counts.items_discarded++;
		free(item);
		return;
	}
	if (next != NULL && next->prev->id < item->id)
		next = NULL;
	while (next != NULL && next->id < item->id)
		next = next->next;
	insert(items, next, item);
}

static void come_back(struct dmonitor_reference *reference, struct reference_queue *queue,
                      struct reference_item *item)
{
	const bool at_limit = item->deliveries >= reference_queue_settings(queue).max_deliveries;

	reference_requeue(reference, queue, item, item->was_failed || at_limit);
}

int64_t reference_settle(struct dmonitor_reference *reference, struct reference_handle *handle,
                         enum dmonitor_action action, uint64_t token, int64_t count)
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
			come_back(reference, handle->queue, item);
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

	DL_FOREACH_SAFE (handle->reserved.first, item, next)
		come_back(reference, handle->queue, item);
	reference_items_clear(&handle->pending.blocked);
	reference_items_clear(&handle->last_take.removed);
	DL_DELETE(handle->queue->handles, handle);
	free(handle);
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
	DL_FOREACH_SAFE (reference->queues, queue, next) {
		reference_items_clear(&queue->ready);
		reference_items_clear(&queue->failed);
		free(queue);
	}
}
