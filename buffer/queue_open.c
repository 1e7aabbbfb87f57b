/* queue_open.c: opening and closing a queue. */
#include "queue.h"

#include <errno.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "monitor/client/explain.h"
#include "monitor/client/name_map.h"

/* The queue exists by now, so a buffer whose open begins later sees it. An earlier buffer in
 * variables has a monitor, the ${namesake}, but that may also be an unrelated lock. */
static int check_name(struct bounded_buffer *buffer, bool namesake)
{
	const struct storage_place place = { .session = buffer->session,
		                             .server_id = dmonitor_server_id(buffer->session),
		                             .name = buffer->name };
	const int error = namesake ? storage_variables.find(&place) : ENOENT;

	if (error == 0)
		return handle_exists_elsewhere(&place, "variables");
	if (error == EINTR || error == ESTALE)
		return error;
	return storage_shared_memory.find(&place) == 0
	           ? handle_exists_elsewhere(&place, "shared memory")
	           : 0;
}

/* The server closes the handles of a lost session by itself. */
int queue_close(struct bounded_buffer *buffer)
{
	const int error = queue_ask(buffer, DMONITOR_ACTION_CLOSE, NULL);

	return error == ESTALE ? 0 : error;
}

static int open_handle(struct bounded_buffer *buffer, struct dmonitor_request *request)
{
	struct dmonitor_queue_outcome outcome;
	int error = dmonitor_queue_call(buffer->session, request, &outcome);

	if (error != 0)
		return error;
	snprintf(buffer->name, sizeof(buffer->name), "%s", request->queue.name);
	buffer->handle = outcome.queue.handle;
	buffer->capacity = (size_t)outcome.queue.settings.capacity;
	buffer->item_max_bytes = (size_t)outcome.queue.settings.item_max_bytes;
	error = check_name(buffer, outcome.namesake);
	if (error != 0)
		queue_close(buffer);
	return error;
}

int bounded_buffer_open_queue(dmonitor_session *session, const char *name, size_t capacity,
                              size_t item_max_bytes, size_t max_deliveries, bounded_buffer **buffer)
{
	char mapped[DMONITOR_NAME_BYTES + 1];
	struct dmonitor_request request = { .action = DMONITOR_ACTION_OPEN,
		                            .timeout_ms = -1,
		                            .queue = { .name = dmonitor_name_map(name, mapped),
		                                       .settings = { (int64_t)capacity,
		                                                     (int64_t)item_max_bytes,
		                                                     (int64_t)max_deliveries } } };
	struct bounded_buffer *made;
	int error, cancelling;

	if (buffer == NULL)
		return dmonitor_explain(session, EINVAL,
		                        "bounded_buffer_open_queue: the output pointer is NULL");
	if (capacity > DMONITOR_SETTING_MAX || item_max_bytes > DMONITOR_BATCH_BYTES ||
	    max_deliveries > DMONITOR_SETTING_MAX)
		return dmonitor_explain(session, EINVAL,
		                        "invalid queue capacity %zu, item size %zu or delivery "
		                        "limit %zu: expected at most %d, %d and %d",
		                        capacity, item_max_bytes, max_deliveries,
		                        DMONITOR_SETTING_MAX, DMONITOR_BATCH_BYTES,
		                        DMONITOR_SETTING_MAX);
	made = malloc(sizeof(*made));
	if (made == NULL)
		return dmonitor_explain(session, ENOMEM, "out of memory while opening a queue");
	*made = (struct bounded_buffer){ .session = session,
		                         .process = getpid(),
		                         .watch = &made->unwatched };
	pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, &cancelling);
	error = open_handle(made, &request);
	pthread_setcancelstate(cancelling, NULL);
	if (error != 0)
		free(made);
	else
		*buffer = made;
	return error;
}
