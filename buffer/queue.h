/* queue.h: queues, which are buffers that the server implements itself, without a monitor. */
#ifndef BUFFER_QUEUE_H
#define BUFFER_QUEUE_H

#include "monitor/client/queue_call.h"
#include "handle.h"

static inline bool is_queue(const struct bounded_buffer *buffer)
{
	return buffer->storage == NULL;
}

/* Send ${action} without arguments. Store the reply's count in *${count}, unless that is NULL. */
int queue_ask(struct bounded_buffer *buffer, enum dmonitor_action action, size_t *count);

int queue_close(struct bounded_buffer *buffer);

/* Fetch the maximum item size again, which an operator may have raised. */
void queue_refresh(struct bounded_buffer *buffer);

/* Put as many of the ${count} items as fit into one message, and increase *${added}. */
int queue_put(struct bounded_buffer *buffer, struct bounded_buffer_item *items, size_t count,
              int64_t delay_ms, int64_t timeout_ms, size_t *added);
int queue_get(struct bounded_buffer *buffer, void *item, size_t room_bytes, size_t *size_bytes,
              int64_t timeout_ms);

/* Receive a batch as ${take} specifies. The items point into buffer->batch until the next one. */
int queue_take(struct bounded_buffer *buffer, const struct dmonitor_queue_request *take,
               int64_t timeout_ms, struct bounded_buffer_item *items, size_t *count);

/* Return EINVAL if ${buffer} is NULL or ${complete} is false, ENOTSUP if not a queue, else 0. */
int queue_required(const struct bounded_buffer *buffer, bool complete);

/* 0 if ${buffer} is a queue and ${delay_ms} is valid. */
int queue_check_delay(const struct bounded_buffer *buffer, int64_t delay_ms);

#endif
