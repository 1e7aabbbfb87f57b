/* batch.c: the calls that transfer several items. */
#include "queue.h"

#include <errno.h>
#include <stdlib.h>

#include "monitor/base/clock.h"
#include "monitor/client/explain.h"

static int put_one(struct bounded_buffer *buffer, struct bounded_buffer_item *item,
                   int64_t timeout_ms, size_t *added)
{
	const int error = bounded_buffer_put_for(buffer, item->bytes, item->size_bytes, timeout_ms);

	if (error != 0)
		return error;
	item->id = item->deliveries = 0;
	item->token = buffer->token;
	++*added;
	return 0;
}

int bounded_buffer_put_many(bounded_buffer *buffer, struct bounded_buffer_item *items, size_t count,
                            int64_t timeout_ms, size_t *added)
{
	return bounded_buffer_put_delayed(buffer, items, count, 0, timeout_ms, added);
}

int bounded_buffer_put_delayed(bounded_buffer *buffer, struct bounded_buffer_item *items,
                               size_t count, int64_t delay_ms, int64_t timeout_ms, size_t *added)
{
	const int64_t deadline_ns = dmonitor_deadline_ns(timeout_ms);
	size_t done = 0;
	int error = 0;

	if (added != NULL)
		*added = 0;
	if (buffer == NULL || (items == NULL && count > 0))
		return handle_incomplete(buffer);
	if (delay_ms != 0)
		error = queue_check_delay(buffer, delay_ms);
	for (size_t i = 0; error == 0 && i < count; i++)
		error = handle_check_item(buffer, items[i].bytes, items[i].size_bytes);
	while (error == 0 && done < count) {
		const int64_t left_ms = access_left_ms(deadline_ns);

		error = is_queue(buffer) ? queue_put(buffer, items + done, count - done, delay_ms,
		                                     left_ms, &done)
		                         : put_one(buffer, items + done, left_ms, &done);
	}
	if (added != NULL)
		*added = done;
	return error == EBUSY && timeout_ms != 0 ? ETIMEDOUT : error;
}

/* Validate the arguments of a call that receives a batch, and fill in the limits of ${take}. */
static int begin_take(const struct bounded_buffer *buffer, const struct bounded_buffer_item *items,
                      size_t max_count, size_t *count, struct dmonitor_queue_request *take)
{
	if (count != NULL)
		*count = 0;
	take->count = max_count < DMONITOR_BATCH_ITEMS ? (int64_t)max_count : DMONITOR_BATCH_ITEMS;
	take->max_bytes = DMONITOR_BATCH_BYTES;
	if (buffer == NULL || items == NULL || count == NULL)
		handle_incomplete(buffer);
	else if (max_count == 0)
		dmonitor_explain(buffer->session, EINVAL, "buffer %s: max_count must be at least 1",
		                 buffer->name);
	else
		return 0;
	return EINVAL;
}

static int get_each(struct bounded_buffer *buffer, struct bounded_buffer_item *items,
                    size_t max_count, int64_t timeout_ms, size_t *count)
{
	const size_t all_bytes = buffer->item_max_bytes * DMONITOR_BATCH_ITEMS;
	size_t room_bytes = all_bytes < DMONITOR_BATCH_BYTES ? all_bytes : DMONITOR_BATCH_BYTES;
	int error = 0;

	if (buffer->batch == NULL)
		buffer->batch = malloc(room_bytes);
	if (buffer->batch == NULL)
		return dmonitor_explain(buffer->session, ENOMEM,
		                        "out of memory while using buffer %s", buffer->name);
	for (char *room = buffer->batch; error == 0 && *count < max_count;) {
		size_t size_bytes = SIZE_MAX; /* stays SIZE_MAX unless an item is received */

		error = bounded_buffer_get_for(buffer, room, room_bytes, &size_bytes,
		                               *count == 0 ? timeout_ms : 0);
		if (size_bytes == SIZE_MAX)
			break;
		items[(*count)++] = (struct bounded_buffer_item){ .bytes = room,
			                                          .size_bytes = size_bytes,
			                                          .token = buffer->token };
		room += size_bytes;
		room_bytes -= size_bytes;
	}
	return *count > 0 &&
	               (error == ETIMEDOUT || error == EBUSY || error == EMSGSIZE || error == EINTR)
	           ? 0
	           : error;
}

int bounded_buffer_get_many(bounded_buffer *buffer, struct bounded_buffer_item *items,
                            size_t max_count, int64_t timeout_ms, size_t *count)
{
	struct dmonitor_queue_request take = { .reserve = false };
	const int error = begin_take(buffer, items, max_count, count, &take);

	if (error != 0)
		return error;
	return is_queue(buffer) ? queue_take(buffer, &take, timeout_ms, items, count)
	                        : get_each(buffer, items, (size_t)take.count, timeout_ms, count);
}

int bounded_buffer_reserve(bounded_buffer *buffer, struct bounded_buffer_item *items,
                           size_t max_count, unsigned flags, int64_t timeout_ms, size_t *count)
{
	const unsigned unknown =
	    flags & ~(unsigned)(BOUNDED_BUFFER_ACK_PREVIOUS | BOUNDED_BUFFER_FAILED);
	struct dmonitor_queue_request take = { .reserve = true,
		                               .failed = (flags & BOUNDED_BUFFER_FAILED) != 0 };
	int error = begin_take(buffer, items, max_count, count, &take);

	if (error == 0)
		error = queue_required(buffer, true);
	if (error != 0)
		return error;
	if (unknown != 0)
		return dmonitor_explain(buffer->session, EINVAL,
		                        "bounded_buffer_reserve: unknown flags %#x", unknown);
	if ((flags & BOUNDED_BUFFER_ACK_PREVIOUS) != 0) {
		take.ack_token = buffer->reserved_token;
		take.ack_count = (int64_t)buffer->reserved_count;
	}
	error = queue_take(buffer, &take, timeout_ms, items, count);
	if (error == 0 || (take.ack_token != 0 && (error == ETIMEDOUT || error == EINTR))) {
		buffer->reserved_token = error == 0 ? items[0].token : 0;
		buffer->reserved_count = *count;
	}
	return error;
}
