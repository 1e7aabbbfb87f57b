/* core_queue_serve.c: serves pending PUT, TAKE and JOIN requests. Every such request starts as
 * pending, so one that can succeed at once takes the same code path as one that waits. */
#include "core_queue_internal.h"

#include <errno.h>
#include <stdio.h>
#include <sys/param.h>

void queue_wait_link(struct dmonitor_core *core, struct queue_wait *wait, struct handle *handle)
{
	wait->handle = handle;
	wait->handle_id = handle->id;
	wait->deadline.kind = TIMER_QUEUE;
	wait->deadline.of = handle->session;
	DL_APPEND(handle->queue->waits[wait->kind], wait);
	core->queues.waits++;
}

void queue_wait_drop(struct dmonitor_core *core, struct queue_wait *wait)
{
	while (wait->blocked != NULL)
		item_delete(core, wait->blocked);
	core_timer_clear(core, &wait->deadline);
	DL_DELETE(wait->handle->queue->waits[wait->kind], wait);
	core->queues.waits--;
	*wait = (struct queue_wait){ .handle = NULL };
}

static void finish(struct dmonitor_core *core, struct session *session,
                   struct dmonitor_reply *reply)
{
	struct queue_wait *wait = &session->queues.wait;

	if (wait->kind == WAIT_PUT && wait->count > 0) {
		reply->queue.count = wait->count;
		reply->queue.id = wait->first_id;
		reply->token = ++core->token;
	}
	if (wait->kind == WAIT_JOIN && reply->status == DMONITOR_STATUS_SUCCESS &&
	    !core->options.legacy_joins)
		reply->queue.count = wait->handle->queue->items.counts[DMONITOR_ITEM_FAILED];
	reply->seq = session->seq;
	queue_wait_drop(core, wait);
	session_answer(core, session, reply);
}

void queue_wait_end(struct dmonitor_core *core, struct session *session,
                    enum dmonitor_status status)
{
	struct dmonitor_reply reply = { .status = status };

	finish(core, session, &reply);
}

void queue_wait_fail(struct dmonitor_core *core, struct session *session, enum dmonitor_code code)
{
	struct dmonitor_reply reply = { .status = DMONITOR_STATUS_ERROR, .code = code };

	snprintf(reply.message, sizeof(reply.message), "%s",
	         code == DMONITOR_CODE_FORBIDDEN ? DMONITOR_QUEUE_REVOKED_SENTENCE
	                                         : dmonitor_code_sentence(code));
	finish(core, session, &reply);
}

/* ----- Deliveries ----- */

int queue_client_reserve(struct queue_client *client, int64_t count)
{
	struct dmonitor_run *runs;

	if (count <= client->room)
		return 0;
	runs = realloc(client->runs, (size_t)count * (sizeof(*runs) + sizeof(*client->frames)));
	if (runs == NULL)
		return ENOMEM;
	client->runs = runs;
	client->frames = (struct dmonitor_variable *)(void *)(runs + count);
	client->room = count;
	return 0;
}

void queue_forget_last_take(struct dmonitor_core *core, struct session *session)
{
	struct last_take *last = &session->queues.last;

	while (last->removed != NULL)
		item_delete(core, last->removed);
	*last = (struct last_take){ .handle = NULL };
}

/* Whether the client of ${handle} must confirm a delivery before it counts towards max_deliveries.
 * Otherwise a client that has died unnoticed would use up one of the item's attempts. Confirmations
 * (receipts) are costly, so require one only if the client has been idle, or the item is being
 * redelivered or has only one attempt. A client that cannot send receipts is presumed alive until
 * it has been silent for half its lease. */
static bool is_in_doubt(const struct dmonitor_core *core, const struct handle *handle,
                        int64_t deliveries)
{
	enum { IDLE_NS = 10000000 };
	const struct session *session = handle->session;
	const int64_t silent_ns = core->now_ns - (session->lease_end_ns - session->lease_ns);

	if (!session->queues.receipts)
		return silent_ns > session->lease_ns / 2 && !core->options.legacy_deliveries;
	return deliveries > 1 || silent_ns >= IDLE_NS ||
	       (silent_ns > 0 && queue_settings(handle->queue).max_deliveries == 1);
}

bool queue_deliver(struct dmonitor_core *core, const struct queue_wait *take, bool failed,
                   struct dmonitor_reply *reply)
{
	struct handle *handle = take->handle;
	struct last_take *last = &handle->session->queues.last;
	int64_t count = 0, bytes = 0, deliveries = 0;

	while (count < take->count &&
	       (!take->reserve || handle->reserved_count < DMONITOR_RESERVATIONS)) {
		struct item *item = failed ? RB_MIN(item_tree, &handle->queue->failed)
		                           : item_first_ready(handle->queue);

		if (item == NULL || bytes + item->size_bytes > take->max_bytes)
			break;
		item_detach(core, item);
		item->token = ++core->token;
		item->deliveries += !failed;
		item->was_failed = failed;
		item->delivered = true;
		deliveries = MAX(deliveries, item->deliveries);
		row_changed(&item->row);
		item_attach(core, item, take->reserve ? DMONITOR_ITEM_RESERVED : ITEM_REMOVED,
		            handle);
		bytes += item->size_bytes;
		count++;
	}
	if (count == 0)
		return false;
	last->handle = handle;
	last->handle_id = handle->id;
	last->unconfirmed = take->reserve && !failed && is_in_doubt(core, handle, deliveries);
	reply->status = DMONITOR_STATUS_DELIVERED;
	reply->token = last->token = core->token - (uint64_t)count + 1;
	reply->queue.count = last->count = count;
	return true;
}

static void add_to_runs(struct dmonitor_run *runs, size_t *count, const struct item *item)
{
	struct dmonitor_run *run = *count == 0 ? NULL : &runs[*count - 1];

	if (run != NULL && run->id + (uint64_t)run->count == item->id &&
	    run->deliveries == item->deliveries)
		run->count++;
	else
		runs[(*count)++] = (struct dmonitor_run){ item->id, 1, item->deliveries, 0, 0 };
}

bool queue_attach_items(const struct session *session, struct dmonitor_reply *reply)
{
	const struct queue_client *client = &session->queues;
	const struct last_take *last = &client->last;
	const bool reserved = last->removed == NULL;
	struct item *item;

	if (last->handle == NULL)
		return false;
	item = reserved ? item_from(&last->handle->reserved, last->token, 0) : last->removed;
	for (int64_t i = 0; i < last->count; i++) {
		if (item == NULL)
			return false;
		client->frames[i] =
		    (struct dmonitor_variable){ .next = i + 1 < last->count ? &client->frames[i + 1]
			                                                    : NULL,
			                        .bytes = item->bytes,
			                        .size_bytes = item->size_bytes };
		if (reserved)
			add_to_runs(client->runs, &reply->queue.run_count, item);
		item = reserved ? RB_NEXT(item_tree, NULL, item) : item->next;
	}
	reply->queue.receipt = last->unconfirmed;
	reply->changes = client->frames;
	reply->queue.runs = client->runs;
	return true;
}

/* ----- Serving ----- */

static void admit(struct dmonitor_core *core, struct queue *queue)
{
	const int64_t capacity = queue_settings(queue).capacity;
	struct queue_wait *put;

	while ((put = queue->waits[WAIT_PUT]) != NULL) {
		struct session *session = put->handle->session;
		struct item *item;

		while ((item = put->blocked) != NULL) {
			if (queue->items.counts[DMONITOR_ITEM_READY] >= capacity)
				return;
			item_admit(core, item);
			put->count++;
			row_changed(&session->row);
		}
		queue_wait_end(core, session, DMONITOR_STATUS_SUCCESS);
	}
}

/* The next TAKE to serve. Skip disconnected clients: a crashed one would hold the items up. */
static struct queue_wait *next_take(const struct queue *queue)
{
	struct queue_wait *take =
	    queue->items.counts[DMONITOR_ITEM_READY] > 0 ? queue->waits[WAIT_TAKE] : NULL;

	while (take != NULL && take->handle->session->peer == 0)
		take = take->next;
	return take;
}

static void serve(struct dmonitor_core *core, struct queue *queue)
{
	struct queue_wait *wait;

	for (int kind = 0; queue->discarded && kind < WAIT_KINDS; kind++)
		while ((wait = queue->waits[kind]) != NULL)
			queue_wait_fail(core, wait->handle->session, DMONITOR_CODE_DISCARDED);
	admit(core, queue);
	while (!core_holds_off(core) && (wait = next_take(queue)) != NULL) {
		struct dmonitor_reply reply = { .status = DMONITOR_STATUS_NONE };

		if (queue_deliver(core, wait, false, &reply))
			finish(core, wait->handle->session, &reply);
		else
			queue_wait_fail(core, wait->handle->session, DMONITOR_CODE_ITEM_TOO_LARGE);
		admit(core, queue);
	}
	while (queue_is_idle(queue) && (wait = queue->waits[WAIT_JOIN]) != NULL)
		queue_wait_end(core, wait->handle->session, DMONITOR_STATUS_SUCCESS);
}

static int by_id(const struct queue *a, const struct queue *b)
{
	return a->id < b->id ? -1 : 1;
}

void queues_serve(struct dmonitor_core *core)
{
	struct queue_table *table = &core->queues;
	struct queue_wait *arrived = table->arrived;
	struct queue *queue;

	LL_SORT2(table->marked, by_id, next_marked);
	while ((queue = table->marked) != NULL) {
		table->marked = queue->next_marked;
		queue->marked = false;
		serve(core, queue);
		queue_drop_if_unused(core, queue);
	}
	table->arrived = NULL;
	if (arrived == NULL || arrived->handle == NULL)
		return;
	if (table->timeout_ms == 0)
		queue_wait_end(core, arrived->handle->session, DMONITOR_STATUS_TIMEOUT);
	else if (table->timeout_ms > 0)
		core_timer_set(core, &arrived->deadline,
		               core_later(core->now_ns, table->timeout_ms));
}

void queues_session_resumed(struct dmonitor_core *core, const struct session *session)
{
	if (session->queues.wait.handle != NULL)
		queue_mark(core, session->queues.wait.handle->queue);
}
