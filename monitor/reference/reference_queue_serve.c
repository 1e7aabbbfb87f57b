/* reference_queue_serve.c: how the reference model completes pending PUTs, TAKEs and JOINs. */
#include "reference_queue.h"

#include <stdlib.h>
#include <string.h>

struct dmonitor_reply reference_queue_error(enum dmonitor_code code)
{
	struct dmonitor_reply reply = { .status = DMONITOR_STATUS_ERROR, .code = code };

	strcpy(reply.message, code == DMONITOR_CODE_FORBIDDEN ? DMONITOR_QUEUE_REVOKED_SENTENCE
	                                                      : dmonitor_code_sentence(code));
	return reply;
}

static void complete(struct dmonitor_reference *reference, struct reference_handle *handle,
                     struct dmonitor_reply reply)
{
	struct reference_client *client = reference_client(reference, handle->client);
	const int64_t admitted = handle->pending.request.count - handle->pending.blocked.count;

	if (handle->pending.action == DMONITOR_ACTION_PUT && admitted > 0) {
		reply.queue.count = admitted;
		reply.queue.id = handle->pending.first_id;
		reply.token = ++reference->token;
	}
	reference_items_clear(&handle->pending.blocked);
	memset(&handle->pending, 0, sizeof(handle->pending));
	client->awaits = NULL;
	client->deadline.due_ns = 0;
	reference_complete(reference, client, &reply);
}

void reference_end_pending(struct dmonitor_reference *reference, struct reference_handle *handle,
                           enum dmonitor_status status)
{
	complete(reference, handle, (struct dmonitor_reply){ .status = status });
}

void reference_revoke_queue(struct dmonitor_reference *reference,
                            const struct reference_client *client, const char *name)
{
	if (client->awaits != NULL && strcmp(client->awaits->queue->name, name) == 0)
		complete(reference, client->awaits, reference_queue_error(DMONITOR_CODE_FORBIDDEN));
}

struct dmonitor_reply reference_deliver(struct dmonitor_reference *reference,
                                        struct reference_handle *handle,
                                        const struct dmonitor_queue_request *request)
{
	struct reference_items *from =
	    request->failed ? &handle->queue->failed : &handle->queue->ready;
	struct reference_items *to =
	    request->reserve ? &handle->reserved : &handle->last_take.removed;
	struct dmonitor_reply reply = { .status = DMONITOR_STATUS_DELIVERED,
		                        .token = reference->token + 1 };
	size_t room_bytes = (size_t)request->max_bytes;
	const struct reference_client *client = reference_client(reference, handle->client);
	const int64_t lease_ns = client->lease_ms * REFERENCE_NS_PER_MS;
	const int64_t silent_ns = lease_ns - (client->lease_end_ns - reference->now_ns);
	const int64_t idle_ns = reference_queue_settings(handle->queue).max_deliveries == 1
	                            ? 1
	                            : 10 * REFERENCE_NS_PER_MS;
	bool in_doubt = client->receipts ? silent_ns >= idle_ns : 2 * silent_ns > lease_ns;

	while (from->first != NULL && from->first->size_bytes <= room_bytes &&
	       reply.queue.count < request->count && to->count < DMONITOR_RESERVATIONS) {
		struct reference_item *item = reference_items_remove(from, from->first);

		reference->counts.items_taken += !request->reserve;
		reference->counts.redeliveries += !request->failed && item->deliveries > 0;
		in_doubt |= client->receipts && item->deliveries > 0;
		item->token = ++reference->token;
		item->was_failed = request->failed;
		item->deliveries += !request->failed;
		room_bytes -= item->size_bytes;
		reference_items_append(to, item);
		reply.queue.count++;
	}
	handle->last_take.token = reply.token;
	handle->last_take.count = reply.queue.count;
	handle->last_take.unconfirmed = in_doubt && request->reserve && !request->failed &&
	                                !reference->options.legacy_deliveries;
	return reply.queue.count > 0 ? reply : reference_queue_error(DMONITOR_CODE_ITEM_TOO_LARGE);
}

/* Group the list that starts at ${item} into ${runs} of consecutive ids; returns their number. */
static size_t list_runs(const struct reference_item *item, struct dmonitor_run *runs)
{
	size_t count = 0;

	for (; item != NULL; item = item->next) {
		if (count == 0 || item->id != item->prev->id + 1 ||
		    item->deliveries != item->prev->deliveries)
			runs[count++] =
			    (struct dmonitor_run){ item->id, 0, item->deliveries, 0, 0 };
		runs[count - 1].count++;
	}
	return count;
}

bool reference_attach_items(struct dmonitor_reference *reference, uint64_t client,
                            struct dmonitor_reply *reply)
{
	const struct reference_handle *handle = reference_next_handle(reference, client, NULL);
	const struct reference_item *first, *item;
	struct dmonitor_variable *frame;
	struct dmonitor_run *runs;
	size_t count;
	bool reserved;

	while (handle->last_take.count == 0)
		handle = reference_next_handle(reference, client, handle);
	reserved = handle->last_take.removed.count == 0;
	first = reserved ? handle->reserved.first : handle->last_take.removed.first;
	while (first != NULL && first->token != reply->token)
		first = first->next;
	DL_COUNT(first, item, count);
	if (first == NULL || (int64_t)count != reply->queue.count)
		return false;
	reply->memory = runs = calloc(count, sizeof(*runs) + sizeof(*frame));
	if (runs == NULL) {
		reference->out_of_memory = true;
		return false;
	}
	reply->queue.receipt = handle->last_take.unconfirmed;
	reply->queue.runs = runs;
	reply->queue.run_count = reserved ? list_runs(first, runs) : 0;
	reply->changes = frame = (struct dmonitor_variable *)(void *)(runs + count);
	for (item = first; item != NULL; item = item->next, frame++)
		*frame = (struct dmonitor_variable){ .next = item->next != NULL ? frame + 1 : NULL,
			                             .bytes = item->bytes,
			                             .size_bytes = item->size_bytes };
	return true;
}

/* The handle with the oldest pending ${action}. With ${connected}, skip disconnected sessions. */
static struct reference_handle *oldest(struct dmonitor_reference *reference,
                                       const struct reference_queue *queue,
                                       enum dmonitor_action action, bool connected)
{
	struct reference_handle *handle, *found = NULL;

	DL_FOREACH (queue->handles, handle)
		if (handle->pending.action == action &&
		    (found == NULL || handle->pending.arrival < found->pending.arrival) &&
		    (!connected || reference_client(reference, handle->client)->peer != 0))
			found = handle;
	return found;
}

static bool admit_one(struct dmonitor_reference *reference, struct reference_queue *queue)
{
	struct reference_handle *handle = oldest(reference, queue, DMONITOR_ACTION_PUT, false);
	struct reference_items *blocked;

	if (handle == NULL || queue->ready.count >= reference_queue_settings(queue).capacity)
		return false;
	blocked = &handle->pending.blocked;
	reference->counts.items_admitted++;
	if (queue->ready.count > 0 && queue->ready.first->prev->ready_ns > blocked->first->ready_ns)
		blocked->first->ready_ns = reference_queue_time_ns(reference);
	reference_requeue(reference, queue, reference_items_remove(blocked, blocked->first), false);
	if (blocked->count == 0)
		reference_end_pending(reference, handle, DMONITOR_STATUS_SUCCESS);
	return true;
}

static bool serve_take(struct dmonitor_reference *reference, const struct reference_queue *queue)
{
	struct reference_handle *handle = oldest(reference, queue, DMONITOR_ACTION_TAKE, true);

	if (handle == NULL || queue->ready.count == 0 || reference->holdoff.due_ns != 0)
		return false;
	complete(reference, handle, reference_deliver(reference, handle, &handle->pending.request));
	return true;
}

static bool is_idle(const struct reference_queue *queue)
{
	struct dmonitor_item_totals totals = { 0 };

	reference_add_totals(queue, &totals);
	return totals.counts[DMONITOR_ITEM_BLOCKED] == 0 &&
	       totals.counts[DMONITOR_ITEM_READY] == 0 &&
	       totals.counts[DMONITOR_ITEM_DELAYED] == 0 &&
	       totals.counts[DMONITOR_ITEM_RESERVED] == 0;
}

static void serve(struct dmonitor_reference *reference, struct reference_queue *queue)
{
	static const enum dmonitor_action order[] = { DMONITOR_ACTION_PUT, DMONITOR_ACTION_TAKE,
		                                      DMONITOR_ACTION_JOIN };
	struct reference_handle *handle;

	for (size_t i = 0; queue->discarded && i < sizeof(order) / sizeof(*order); i++)
		while ((handle = oldest(reference, queue, order[i], false)) != NULL)
			complete(reference, handle, reference_queue_error(DMONITOR_CODE_DISCARDED));
	while (admit_one(reference, queue) || serve_take(reference, queue))
		continue;
	while ((handle = oldest(reference, queue, DMONITOR_ACTION_JOIN, false)) != NULL &&
	       is_idle(queue))
		complete(reference, handle,
		         (struct dmonitor_reply){ .status = DMONITOR_STATUS_SUCCESS,
		                                  .queue.count = reference->options.legacy_joins
		                                                     ? 0
		                                                     : queue->failed.count });
	DL_FOREACH (queue->handles, handle)
		if (handle->pending.nonblocking)
			reference_end_pending(reference, handle, DMONITOR_STATUS_TIMEOUT);
}

/* Delete ${queue}, which has no handles or delayed items, or else let it become dormant. */
static void retire(struct dmonitor_reference *reference, struct reference_queue *queue)
{
	const bool has_configured_limit =
	    !queue->discarded && queue->former_max.max_bytes != 0 && queue->fixed.max_bytes > 0;

	DL_DELETE(reference->active, queue);
	queue->prev = NULL;
	if (has_configured_limit || queue->ready.count + queue->failed.count > 0) {
		reference_add_totals(queue, &reference->dormant_items);
		return;
	}
	if (!queue->discarded)
		HASH_DEL(reference->queues, queue);
	free(queue);
}

void reference_serve_queues(struct dmonitor_reference *reference)
{
	struct reference_queue *queue, *next;

	DL_FOREACH_SAFE (reference->active, queue, next) {
		serve(reference, queue);
		if (queue->handles == NULL && queue->delayed.count == 0)
			retire(reference, queue);
	}
}
