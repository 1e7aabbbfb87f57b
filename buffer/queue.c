/* queue.c: the calls on an open queue, as requests to the server. */
#include "queue.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/client/explain.h"

static int call(struct bounded_buffer *buffer, struct dmonitor_request *request,
                struct dmonitor_queue_outcome *outcome)
{
	request->queue.name = buffer->name;
	request->queue.handle = buffer->handle;
	return dmonitor_queue_call(buffer->session, request, outcome);
}

/* Send a PUT or TAKE request and wait for the reply. Record the progress in buffer->watch. */
static int transfer(struct bounded_buffer *buffer, struct dmonitor_request *request,
                    struct dmonitor_queue_outcome *outcome)
{
	struct bounded_buffer_watch *watch = buffer->watch;
	int error;

	publish(&watch->phase, BOUNDED_BUFFER_WAITING);
	publish(&watch->begun, watch->begun + 1);
	error = call(buffer, request, outcome);
	if (outcome->queue.count > 0) {
		buffer->token = outcome->token;
		if (request->action == DMONITOR_ACTION_TAKE)
			buffer->token += (uint64_t)outcome->queue.count - 1;
		publish(&watch->owned, buffer->token);
		publish(&watch->token, buffer->token);
		publish(&watch->moved, watch->moved + 1);
	} else if (error == ECONNABORTED) {
		publish(&watch->unknown, watch->unknown + 1);
	} else {
		publish(&watch->begun, watch->begun - 1);
	}
	publish(&watch->phase, BOUNDED_BUFFER_OUTSIDE);
	return error;
}

int queue_required(const struct bounded_buffer *buffer, bool complete)
{
	if (buffer == NULL || !complete) {
		handle_incomplete(buffer);
		return EINVAL;
	}
	if (is_queue(buffer))
		return 0;
	return dmonitor_explain(buffer->session, ENOTSUP,
	                        "buffer %s is not a queue: this call needs BOUNDED_BUFFER_SERVER",
	                        buffer->name);
}

int queue_check_delay(const struct bounded_buffer *buffer, int64_t delay_ms)
{
	const int error = queue_required(buffer, true);

	if (error != 0 || (delay_ms >= 0 && delay_ms <= DMONITOR_DELAY_MAX_MS))
		return error;
	return dmonitor_explain(buffer->session, EINVAL,
	                        "invalid delay of %" PRId64
	                        " ms for queue %s: expected 0 to 10^12 ms",
	                        delay_ms, buffer->name);
}

int queue_ask(struct bounded_buffer *buffer, enum dmonitor_action action, size_t *count)
{
	const bool drops = action == DMONITOR_ACTION_CLOSE && buffer->unsettled == 0;
	struct dmonitor_request request = { .action = action, .timeout_ms = drops ? 0 : -1 };
	struct dmonitor_queue_outcome outcome;
	const int error = call(buffer, &request, &outcome);

	if (error == 0 && count != NULL)
		*count = (size_t)outcome.queue.count;
	return error;
}

int queue_put(struct bounded_buffer *buffer, struct bounded_buffer_item *items, size_t count,
              int64_t delay_ms, int64_t timeout_ms, size_t *added)
{
	struct dmonitor_request request = { .action = DMONITOR_ACTION_PUT,
		                            .timeout_ms = timeout_ms,
		                            .queue.delay_ms = delay_ms };
	struct dmonitor_queue_outcome outcome;
	struct dmonitor_variable single, *frames;
	size_t sent = 1, bytes = items[0].size_bytes;
	int error;

	while (sent < count && sent < DMONITOR_BATCH_ITEMS &&
	       bytes + items[sent].size_bytes <= DMONITOR_BATCH_BYTES)
		bytes += items[sent++].size_bytes;
	frames = sent == 1 ? &single : malloc(sent * sizeof(*frames));
	if (frames == NULL)
		return dmonitor_explain(buffer->session, ENOMEM,
		                        "out of memory while using queue %s", buffer->name);
	for (size_t i = 0; i < sent; i++)
		frames[i] =
		    (struct dmonitor_variable){ .next = i + 1 < sent ? &frames[i + 1] : NULL,
			                        .bytes = items[i].bytes,
			                        .size_bytes = items[i].size_bytes };
	request.changes = frames;
	request.queue.count = (int64_t)sent;
	/* The server rejects the whole batch if it does not fit, so retry with half the items. */
	while ((error = transfer(buffer, &request, &outcome)) == ENOSPC && sent > 1) {
		sent /= 2;
		frames[sent - 1].next = NULL;
		request.queue.count = (int64_t)sent;
	}
	if (frames != &single)
		free(frames);
	for (size_t i = 0; i < sent && (int64_t)i < outcome.queue.count; i++) {
		items[i].id = outcome.queue.id + i;
		items[i].token = outcome.token;
		items[i].deliveries = 0;
		++*added;
	}
	return error;
}

int queue_get(struct bounded_buffer *buffer, void *item, size_t room_bytes, size_t *size_bytes,
              int64_t timeout_ms)
{
	struct dmonitor_request request = { .action = DMONITOR_ACTION_TAKE,
		                            .timeout_ms = timeout_ms,
		                            .queue.count = 1 };
	struct dmonitor_queue_outcome outcome;
	int error;

	request.queue.max_bytes =
	    room_bytes < DMONITOR_BATCH_BYTES ? (int64_t)room_bytes : DMONITOR_BATCH_BYTES;
	error = transfer(buffer, &request, &outcome);
	if (error != 0)
		return error;
	*size_bytes = outcome.items->size_bytes;
	if (*size_bytes > 0)
		memcpy(item, outcome.items->bytes, *size_bytes);
	free(outcome.memory);
	return 0;
}

int queue_take(struct bounded_buffer *buffer, const struct dmonitor_queue_request *take,
               int64_t timeout_ms, struct bounded_buffer_item *items, size_t *count)
{
	struct dmonitor_request request = { .action = DMONITOR_ACTION_TAKE,
		                            .timeout_ms = timeout_ms,
		                            .queue = *take };
	struct dmonitor_queue_outcome outcome;
	const int error = transfer(buffer, &request, &outcome);
	size_t taken = 0;

	if (error != 0)
		return error;
	free(buffer->batch);
	buffer->batch = outcome.memory;
	for (const struct dmonitor_variable *frame = outcome.items; frame != NULL;
	     frame = frame->next, taken++)
		items[taken] = (struct bounded_buffer_item){ .bytes = frame->bytes,
			                                     .size_bytes = frame->size_bytes,
			                                     .token = outcome.token + taken };
	for (size_t run = 0; run < outcome.queue.run_count; run++)
		for (int64_t i = 0; i < outcome.queue.runs[run].count; i++, items++) {
			items->id = outcome.queue.runs[run].id + (uint64_t)i;
			items->deliveries = (uint64_t)outcome.queue.runs[run].deliveries;
		}
	buffer->unsettled += take->reserve ? (int64_t)taken : 0;
	*count = taken;
	return 0;
}

/* Send ACK or RELEASE for each sequence of consecutive tokens. */
static int settle(struct bounded_buffer *buffer, enum dmonitor_action action,
                  const struct bounded_buffer_item *items, size_t count, int64_t delay_ms)
{
	int error = queue_required(buffer, items != NULL || count == 0);
	int64_t missing = 0;

	for (size_t first = 0, length; error == 0 && first < count; first += length) {
		struct dmonitor_request request = { .action = action,
			                            .timeout_ms = -1,
			                            .token = items[first].token,
			                            .queue.delay_ms = delay_ms };
		struct dmonitor_queue_outcome outcome;

		length = 1;
		while (first + length < count && length < DMONITOR_BATCH_ITEMS &&
		       items[first + length].token == request.token + length)
			length++;
		request.queue.count = (int64_t)length;
		error = call(buffer, &request, &outcome);
		buffer->unsettled -= outcome.queue.count;
		if (error == ESTALE && first > 0)
			error = ECONNABORTED;
		if (!outcome.resent)
			missing += request.queue.count - outcome.queue.count;
	}
	if (error != 0 || missing == 0)
		return error;
	return dmonitor_explain(buffer->session, EPERM,
	                        "this handle of queue %s has no reservation for %" PRId64
	                        " of the items: acknowledge or release each delivery once, on the "
	                        "handle that received it",
	                        buffer->name, missing);
}

int bounded_buffer_ack(bounded_buffer *buffer, const struct bounded_buffer_item *items,
                       size_t count)
{
	return settle(buffer, DMONITOR_ACTION_ACK, items, count, 0);
}

int bounded_buffer_release(bounded_buffer *buffer, const struct bounded_buffer_item *items,
                           size_t count)
{
	return settle(buffer, DMONITOR_ACTION_RELEASE, items, count, 0);
}

int bounded_buffer_release_delayed(bounded_buffer *buffer, const struct bounded_buffer_item *items,
                                   size_t count, int64_t delay_ms)
{
	const int error = queue_check_delay(buffer, delay_ms);

	return error != 0 ? error
	                  : settle(buffer, DMONITOR_ACTION_RELEASE, items, count,
	                           delay_ms == 0 ? DMONITOR_ZERO : delay_ms);
}

void bounded_buffer_extend_reply_timeout(dmonitor_session *session, int64_t extra_ms)
{
	if (session != NULL)
		dmonitor_queue_extend(session, extra_ms);
}

int bounded_buffer_unget(bounded_buffer *buffer)
{
	const int error = queue_required(buffer, true);

	return error != 0 ? error : queue_ask(buffer, DMONITOR_ACTION_UNDO, NULL);
}

int bounded_buffer_fail(bounded_buffer *buffer)
{
	struct dmonitor_request request = { .action = DMONITOR_ACTION_UNDO,
		                            .timeout_ms = -1,
		                            .queue.fail = true };
	struct dmonitor_queue_outcome outcome;
	const int error = queue_required(buffer, true);

	return error != 0 ? error : call(buffer, &request, &outcome);
}

int bounded_buffer_join(bounded_buffer *buffer, int64_t timeout_ms)
{
	struct dmonitor_request request = { .action = DMONITOR_ACTION_JOIN,
		                            .timeout_ms = timeout_ms };
	struct dmonitor_queue_outcome outcome;
	int error = queue_required(buffer, true);

	if (error == 0)
		error = call(buffer, &request, &outcome);
	if (error != 0 || outcome.queue.count == 0)
		return error;
	return dmonitor_explain(
	    buffer->session, ENOTEMPTY,
	    "queue %s has %" PRId64 " failed item%s; use 'dmonitor retry' to "
	    "deliver such items again, or 'dmonitor take --failed' to remove them",
	    buffer->name, outcome.queue.count, outcome.queue.count == 1 ? "" : "s");
}

int bounded_buffer_retry(bounded_buffer *buffer, uint64_t id, size_t *count)
{
	struct dmonitor_request request = {
		.action = DMONITOR_ACTION_RETRY,
		.timeout_ms = -1,
		.queue = { .count = DMONITOR_BATCH_ITEMS, .first_id = id, .last_id = id }
	};
	struct dmonitor_queue_outcome outcome;
	int error = queue_required(buffer, count != NULL);

	if (count != NULL)
		*count = 0;
	if (error != 0)
		return error;
	/* Start each batch after the last id, to skip retried items that have failed again. */
	do {
		error = call(buffer, &request, &outcome);
		*count += (size_t)outcome.queue.count;
		request.queue.first_id = outcome.queue.id + 1;
	} while (error == 0 && outcome.queue.count == DMONITOR_BATCH_ITEMS);
	return error;
}
