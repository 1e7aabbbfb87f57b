/* reference_queue_report.c: the queue totals of STATUS, and the expected reply to QUEUES. */
#include "reference_queue.h"

#include <stdlib.h>
#include <string.h>

enum { PAGE_ENTRIES = 100, HOLDERS_MAX = 1000 };

static void add(struct dmonitor_item_totals *totals, enum dmonitor_item_state state,
                const struct reference_items *items)
{
	totals->counts[state] += items->count;
	totals->bytes += items->bytes;
}

void reference_add_totals(const struct reference_queue *queue, struct dmonitor_item_totals *totals)
{
	const struct reference_handle *handle;

	add(totals, DMONITOR_ITEM_READY, &queue->ready);
	add(totals, DMONITOR_ITEM_DELAYED, &queue->delayed);
	add(totals, DMONITOR_ITEM_FAILED, &queue->failed);
	DL_FOREACH (queue->handles, handle) {
		add(totals, DMONITOR_ITEM_BLOCKED, &handle->pending.blocked);
		add(totals, DMONITOR_ITEM_RESERVED, &handle->reserved);
	}
}

struct dmonitor_item_totals dmonitor_reference_items(const struct dmonitor_reference *reference)
{
	struct dmonitor_item_totals totals = reference->dormant_items;
	const struct reference_queue *queue;

	DL_FOREACH (reference->active, queue)
		reference_add_totals(queue, &totals);
	return totals;
}

static struct dmonitor_listed_queue describe(struct dmonitor_reference *reference,
                                             const struct reference_queue *queue,
                                             struct dmonitor_holder *holders)
{
	struct dmonitor_listed_queue listed = { .name = queue->name,
		                                .settings = reference_queue_settings(queue),
		                                .holders = holders };
	const struct reference_handle *handle;

	reference_add_totals(queue, &listed.items);
	if (queue->ready.first != NULL)
		listed.oldest_ms =
		    (reference_queue_time_ns(reference) - queue->ready.first->ready_ns) /
		    REFERENCE_NS_PER_MS;
	DL_FOREACH (queue->handles, handle) {
		const struct reference_client *client = reference_client(reference, handle->client);

		listed.handles++;
		listed.producers += handle->pending.action == DMONITOR_ACTION_PUT;
		listed.consumers += handle->pending.action == DMONITOR_ACTION_TAKE;
		listed.joiners += handle->pending.action == DMONITOR_ACTION_JOIN;
		if (handle->reserved.count > 0 && listed.holder_count < HOLDERS_MAX)
			holders[listed.holder_count++] =
			    (struct dmonitor_holder){ client->id, client->label,
				                      handle->reserved.count, client->peer == 0 };
	}
	return listed;
}

struct dmonitor_reply reference_list_queues(struct dmonitor_reference *reference,
                                            const struct dmonitor_request *request)
{
	const char *name = request->queue.name;
	struct dmonitor_reply reply = reference_reply_to(request, DMONITOR_STATUS_OK);
	struct dmonitor_holder *holders;
	struct dmonitor_queue_list *list =
	    malloc(sizeof(*list) + PAGE_ENTRIES * sizeof(list->queues[0]) +
	           (PAGE_ENTRIES + HOLDERS_MAX) * sizeof(*holders));
	const struct reference_queue *queue;
	size_t holder_count = 0;

	if (list == NULL) {
		reference->out_of_memory = true;
		return reply;
	}
	*list = (struct dmonitor_queue_list){ 0 };
	holders = (struct dmonitor_holder *)(void *)&list->queues[PAGE_ENTRIES];
	for (queue = reference->queues; queue != NULL; queue = queue->hh.next) {
		if (name != NULL ? strcmp(queue->name, name) != 0
		                 : queue->id < request->queue.first_id)
			continue;
		if (list->count + holder_count >= PAGE_ENTRIES) {
			list->next_id = queue->id;
			break;
		}
		list->queues[list->count] = describe(reference, queue, holders + holder_count);
		holder_count += list->queues[list->count++].holder_count;
	}
	reply.memory = reply.queues = list;
	return reply;
}
