/* reference_queue_request.c: the effect that each queue request has on arrival. */
#include "reference_queue.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

static struct dmonitor_reply success(int64_t count)
{
	return (struct dmonitor_reply){ .status = DMONITOR_STATUS_SUCCESS, .queue.count = count };
}

static struct dmonitor_reply at_limit(struct dmonitor_reference *reference,
                                      const struct dmonitor_request *request, int64_t limit,
                                      const char *of)
{
	reference_note_limit(reference, limit, of);
	return reference_refusal_of(reference, request, DMONITOR_CODE_LIMIT);
}

static struct dmonitor_reply no_memory(struct dmonitor_reference *reference)
{
	reference->out_of_memory = true;
	return success(0);
}

static const char *const setting_names[] = { "capacity",  "item_max_bytes", "max_deliveries",
	                                     "max_bytes", "retry_delay_ms", "max_retry_delay_ms" };

enum { SETTINGS = sizeof(setting_names) / sizeof(*setting_names) };

static int64_t *setting(struct dmonitor_queue_settings *of, int index)
{
	return (int64_t *[]){ &of->capacity,  &of->item_max_bytes, &of->max_deliveries,
		              &of->max_bytes, &of->retry_delay_ms, &of->max_retry_delay_ms }[index];
}

/* Merge the settings that ${queue} already has into ${wanted}. Return false, with the error in
 * ${reply}, if they conflict. */
static bool fix(struct reference_queue *queue, struct dmonitor_queue_settings *wanted,
                struct dmonitor_reply *reply)
{
	for (int i = 0; i < SETTINGS; i++) {
		const int64_t value = *setting(wanted, i), fixed = *setting(&queue->fixed, i);

		if (fixed != 0 && value != 0 && value != fixed &&
		    (value < *setting(&queue->former_min, i) ||
		     value > *setting(&queue->former_max, i))) {
			*reply = reference_queue_error(DMONITOR_CODE_MISMATCH);
			snprintf(reply->message, sizeof(reply->message),
			         "The queue's %s is %lld, not %lld", setting_names[i],
			         (long long)MAX(fixed, 0), (long long)MAX(value, 0));
			return false;
		}
		*setting(wanted, i) = fixed != 0 ? fixed : value;
	}
	return true;
}

struct dmonitor_reply reference_configure(struct dmonitor_reference *reference,
                                          const struct dmonitor_request *request)
{
	struct reference_queue *queue = reference_activate(reference, request->queue.name);
	struct dmonitor_reply reply = reference_reply_to(request, DMONITOR_STATUS_SUCCESS);
	struct dmonitor_queue_settings wanted = request->queue.settings, before;

	if (queue == NULL)
		return reference_refusal_of(reference, request, DMONITOR_CODE_UNKNOWN_QUEUE);
	before = reference_queue_settings(queue);
	for (int i = 0; i < SETTINGS; i++) {
		const int64_t former =
		    *setting(&before, i) != 0 ? *setting(&before, i) : DMONITOR_ZERO;
		int64_t *min = setting(&queue->former_min, i),
		        *max = setting(&queue->former_max, i);

		if (*setting(&wanted, i) == 0)
			continue;
		*min = *min == 0 ? former : MIN(*min, former);
		*max = *max == 0 ? former : MAX(*max, former);
		*setting(&queue->fixed, i) = *setting(&wanted, i);
	}
	reply.queue.settings = reference_queue_settings(queue);
	return reply;
}

static struct reference_handle *new_handle(struct dmonitor_reference *reference, uint64_t client,
                                           const char *name)
{
	struct reference_queue *queue = reference_activate(reference, name);
	const uint64_t id = ++reference->token;
	struct reference_handle *handle;

	if (queue == NULL) {
		queue = calloc(1, sizeof(*queue));
		if (queue == NULL)
			return NULL;
		strcpy(queue->name, name);
		HASH_ADD_STR(reference->queues, name, queue);
		if (queue->hh.tbl == NULL) {
			free(queue);
			return NULL;
		}
		queue->id = id;
		queue->origin_ns = reference->shift_ns;
		queue->options = &reference->options;
		DL_APPEND(reference->active, queue);
		reference->counts.queues++;
	}
	handle = malloc(sizeof(*handle));
	if (handle == NULL)
		return NULL;
	*handle = (struct reference_handle){ .queue = queue, .id = id, .client = client };
	DL_APPEND(queue->handles, handle);
	return handle;
}

static struct dmonitor_reply open_queue(struct dmonitor_reference *reference, uint64_t client,
                                        const struct dmonitor_request *request)
{
	const struct dmonitor_limits *limits = &reference->options.limits;
	struct reference_queue *queue = reference_queue(reference, request->queue.name);
	struct dmonitor_queue_settings fixed = request->queue.settings;
	struct dmonitor_reply reply = success(0);
	struct reference_handle *handle = NULL;
	int64_t handles = 0;

	if (queue != NULL && !fix(queue, &fixed, &reply))
		return reply;
	while ((handle = reference_next_handle(reference, client, handle)) != NULL)
		handles++;
	if (handles >= limits->places)
		return at_limit(reference, request, limits->places, "queue handles per session");
	if (queue == NULL && HASH_COUNT(reference->queues) >= limits->monitors)
		return at_limit(reference, request, limits->monitors, "queues");
	handle = new_handle(reference, client, request->queue.name);
	if (handle == NULL)
		return no_memory(reference);
	handle->queue->fixed = fixed;
	reply.queue.handle = handle->id;
	reply.queue.settings = reference_queue_settings(handle->queue);
	reply.queue.settings.max_bytes = reply.queue.settings.retry_delay_ms =
	    reply.queue.settings.max_retry_delay_ms = 0;
	reply.namesake = reference_monitor(reference, request->queue.name) != NULL;
	return reply;
}

static struct dmonitor_reply leave_pending(struct dmonitor_reference *reference,
                                           struct reference_handle *handle,
                                           const struct dmonitor_request *request)
{
	struct reference_client *client = reference_client(reference, handle->client);

	handle->pending.action = request->action;
	handle->pending.request = request->queue;
	handle->pending.request.name = NULL;
	handle->pending.arrival = ++reference->serial;
	handle->pending.nonblocking = request->timeout_ms == 0;
	if (request->timeout_ms > 0)
		reference_timer_set(reference, &client->deadline,
		                    reference_later(reference, request->timeout_ms));
	client->awaits = handle;
	return (struct dmonitor_reply){ .status = DMONITOR_STATUS_NONE };
}

static struct dmonitor_reply put(struct dmonitor_reference *reference,
                                 struct reference_handle *handle,
                                 const struct dmonitor_request *request)
{
	const int64_t item_max_bytes = reference_queue_settings(handle->queue).item_max_bytes;
	const int64_t limit = reference->options.limits.queue_bytes;
	const int64_t max_bytes = reference_queue_settings(handle->queue).max_bytes;
	const uint64_t first_id = reference->token + 1;
	struct dmonitor_item_totals own = { 0 };
	struct dmonitor_reply reply;
	int64_t bytes = 0;
	const struct dmonitor_variable *frame;

	DL_FOREACH (request->changes, frame) {
		if ((int64_t)frame->size_bytes > item_max_bytes) {
			reply = reference_queue_error(DMONITOR_CODE_ITEM_TOO_LARGE);
			snprintf(reply.message, sizeof(reply.message),
			         "An item has %zu bytes; the queue's item_max_bytes is %lld",
			         frame->size_bytes, (long long)item_max_bytes);
			return reply;
		}
		bytes += (int64_t)frame->size_bytes + DMONITOR_ITEM_COST;
	}
	reference_add_totals(handle->queue, &own);
	if (max_bytes > 0 && own.bytes + bytes > max_bytes) {
		reply = reference_queue_error(DMONITOR_CODE_LIMIT);
		snprintf(
		    reply.message, sizeof(reply.message),
		    "The queue would exceed its max_bytes of %lld; dmonitor configure can raise it",
		    (long long)max_bytes);
		return reply;
	}
	if (dmonitor_reference_items(reference).bytes + bytes > limit && !request->uses_reserve)
		return at_limit(reference, request, limit,
		                "bytes in all queues (--max-queue-bytes)");
	if (request->shortage != NULL)
		return at_limit(reference, request, -1, request->shortage);
	DL_FOREACH (request->changes, frame) {
		struct reference_item *item = calloc(1, sizeof(*item) + frame->size_bytes);

		if (item == NULL)
			return no_memory(reference);
		item->id = ++reference->token;
		item->ready_ns = reference_queue_time_ns(reference);
		item->size_bytes = frame->size_bytes;
		if (frame->size_bytes > 0)
			memcpy(item->bytes, frame->bytes, frame->size_bytes);
		if (request->queue.delay_ms > 0)
			reference_delay(reference, handle->queue, item, request->queue.delay_ms);
		else
			reference_items_append(&handle->pending.blocked, item);
	}
	if (request->queue.delay_ms <= 0) {
		handle->pending.first_id = first_id;
		return leave_pending(reference, handle, request);
	}
	reference->counts.items_admitted += (uint64_t)request->queue.count;
	reply = success(request->queue.count);
	reply.queue.id = first_id;
	reply.token = ++reference->token;
	return reply;
}

static struct dmonitor_reply take(struct dmonitor_reference *reference,
                                  struct reference_handle *handle,
                                  const struct dmonitor_request *request)
{
	const struct dmonitor_queue_request *wanted = &request->queue;
	struct reference_handle *own = NULL;

	if (wanted->ack_token != 0)
		reference_settle(reference, handle, DMONITOR_ACTION_ACK, wanted->ack_token,
		                 wanted->ack_count, 0);
	while ((own = reference_next_handle(reference, handle->client, own)) != NULL) {
		own->last_take.count = 0;
		reference_items_clear(&own->last_take.removed);
	}
	if (handle->queue->discarded)
		return reference_queue_error(DMONITOR_CODE_DISCARDED);
	if (wanted->reserve && handle->reserved.count >= DMONITOR_RESERVATIONS)
		return reference_queue_error(DMONITOR_CODE_RESERVED);
	if (!wanted->failed)
		return leave_pending(reference, handle, request);
	if (handle->queue->failed.count == 0 || reference->holdoff.due_ns != 0)
		return (struct dmonitor_reply){ .status = DMONITOR_STATUS_TIMEOUT };
	return reference_deliver(reference, handle, wanted);
}

static struct dmonitor_reply undo(struct dmonitor_reference *reference,
                                  struct reference_handle *handle, bool fail)
{
	struct reference_items *removed = &handle->last_take.removed;
	struct reference_item *item;

	reference->counts.items_taken -= (uint64_t)removed->count;
	while (removed->first != NULL)
		reference_items_append(&handle->reserved,
		                       reference_items_remove(removed, removed->first));
	DL_FOREACH (handle->reserved.first, item)
		if (fail &&
		    item->token - handle->last_take.token < (uint64_t)handle->last_take.count)
			item->was_failed = true;
	return success(reference_settle(reference, handle, DMONITOR_ACTION_UNDO,
	                                handle->last_take.token, handle->last_take.count, 0));
}

static struct dmonitor_reply join(struct dmonitor_reference *reference,
                                  struct reference_handle *handle,
                                  const struct dmonitor_request *request)
{
	const struct reference_handle *other;

	DL_FOREACH (handle->queue->handles, other)
		if (other->client == handle->client && other->reserved.count > 0)
			return reference_queue_error(DMONITOR_CODE_RESERVED);
	return leave_pending(reference, handle, request);
}

static struct dmonitor_reply retry(struct dmonitor_reference *reference,
                                   struct reference_queue *queue,
                                   const struct dmonitor_queue_request *wanted)
{
	struct dmonitor_reply reply = success(0);
	struct reference_item *item, *next;

	DL_FOREACH_SAFE (queue->failed.first, item, next) {
		if (reply.queue.count == wanted->count ||
		    (wanted->last_id != 0 && item->id > wanted->last_id))
			break;
		if (item->id < wanted->first_id)
			continue;
		reply.queue.count++;
		reply.queue.id = item->id;
		item->deliveries = 0;
		reference->counts.retries++;
		reference_requeue(reference, queue, reference_items_remove(&queue->failed, item),
		                  false);
	}
	return reply;
}

static struct dmonitor_reply execute(struct dmonitor_reference *reference,
                                     struct reference_handle *handle,
                                     const struct dmonitor_request *request)
{
	switch (request->action) {
	case DMONITOR_ACTION_CLOSE:
		reference_close_handle(reference, handle);
		return success(0);
	case DMONITOR_ACTION_ACK:
	case DMONITOR_ACTION_RELEASE:
		return success(reference_settle(reference, handle, request->action, request->token,
		                                request->queue.count, request->queue.delay_ms));
	case DMONITOR_ACTION_UNDO:
		return undo(reference, handle, request->queue.fail);
	case DMONITOR_ACTION_TAKE:
		return take(reference, handle, request);
	default:
		break;
	}
	if (handle->queue->discarded)
		return reference_queue_error(DMONITOR_CODE_DISCARDED);
	switch (request->action) {
	case DMONITOR_ACTION_DISCARD:
		handle->queue->discarded = true;
		HASH_DEL(reference->queues, handle->queue);
		reference->counts.items_discarded += (uint64_t)reference_clear_queue(handle->queue);
		return success(0);
	case DMONITOR_ACTION_PUT:
		return put(reference, handle, request);
	case DMONITOR_ACTION_JOIN:
		return join(reference, handle, request);
	case DMONITOR_ACTION_RETRY:
		return retry(reference, handle->queue, &request->queue);
	default: /* LENGTH */
		return success(handle->queue->ready.count);
	}
}

struct dmonitor_reply reference_queue_request(struct dmonitor_reference *reference, uint64_t client,
                                              const struct dmonitor_request *request)
{
	struct reference_handle *handle = NULL;
	struct dmonitor_reply reply;

	if (request->action == DMONITOR_ACTION_OPEN)
		return open_queue(reference, client, request);
	do
		handle = reference_next_handle(reference, client, handle);
	while (handle != NULL && handle->id != request->queue.handle);
	if (handle == NULL || strcmp(handle->queue->name, request->queue.name) != 0)
		return reference_refusal_of(reference, request, DMONITOR_CODE_NOT_OPEN);
	reply = execute(reference, handle, request);
	if (request->ref != NULL)
		strcpy(reply.ref, request->ref);
	return reply;
}
