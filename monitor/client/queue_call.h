/* queue_call.h: requests on queues, for the bounded buffer. */
#ifndef DMONITOR_QUEUE_CALL_H
#define DMONITOR_QUEUE_CALL_H

#include "monitor/dmonitor.h"
#include "monitor/wire/wire.h"

/* The outcome of a request. It is empty if no reply arrived. */
struct dmonitor_queue_outcome {
	struct dmonitor_queue_reply queue;
	uint64_t token;
	const struct dmonitor_variable *items;
	void *memory; /* holds the items and queue.runs; the caller frees it */
	bool namesake;
	bool resent; /* the server may have executed an ACK or RELEASE twice */
};

/* Send ${request} and wait for its reply. Return 0 or one of the errors in bounded_buffer.h, which
 * dmonitor_error() then describes. */
int dmonitor_queue_call(dmonitor_session *session, struct dmonitor_request *request,
                        struct dmonitor_queue_outcome *outcome);

/* See bounded_buffer_extend_reply_timeout(). */
void dmonitor_queue_extend(dmonitor_session *session, int64_t extra_ms);

/* Whether a queue with the same name as ${monitor} existed when the monitor was last granted. */
bool dmonitor_has_namesake(const dmonitor *monitor);

/* Like dmonitor_peek(), for an already mapped monitor ${name}. Open handles are not affected. */
int dmonitor_peek_by_name(dmonitor_session *session, const char *name, const char *variable,
                          void *value, size_t room_bytes, size_t *size_bytes);

/* Store the changed variables now, unless the next exit will wait until they are stored. */
int dmonitor_write_if_async(dmonitor *monitor);

#endif
