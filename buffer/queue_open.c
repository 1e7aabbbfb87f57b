/* queue_open.c: opening and closing a queue. */
#include "queue.h"

#include <errno.h>
#include <inttypes.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "monitor/client/explain.h"
#include "monitor/client/name_map.h"

/* Fail with EEXIST if a buffer in shared memory or in monitor variables has the queue's name. The
 * variables need checking only if ${namesake} is set: the server has a monitor of that name. */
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

/* ESTALE (session lost) counts as success: the server closes a lost session's handles itself. */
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

void queue_refresh(struct bounded_buffer *buffer)
{
	struct dmonitor_request request = { .action = DMONITOR_ACTION_OPEN,
		                            .timeout_ms = -1,
		                            .queue.name = buffer->name };
	struct dmonitor_queue_outcome outcome;
	struct bounded_buffer second = *buffer;

	if (dmonitor_queue_call(buffer->session, &request, &outcome) != 0)
		return;
	buffer->item_max_bytes = (size_t)outcome.queue.settings.item_max_bytes;
	second.handle = outcome.queue.handle;
	queue_close(&second);
}

static int check_settings(dmonitor_session *session, const struct bounded_buffer_settings *settings)
{
	const struct {
		const char *name;
		int64_t value, min, max;
	} ranges[] = {
		{ "capacity", settings->capacity, 0, DMONITOR_SETTING_MAX },
		{ "item_max_bytes", settings->item_max_bytes, 0, DMONITOR_BATCH_BYTES },
		{ "max_deliveries", settings->max_deliveries, 0, DMONITOR_SETTING_MAX },
		{ "max_bytes", settings->max_bytes, BOUNDED_BUFFER_NONE, DMONITOR_INTEGER_MAX },
		{ "retry_delay_ms", settings->retry_delay_ms, BOUNDED_BUFFER_NONE,
		  DMONITOR_DELAY_MAX_MS },
		{ "max_retry_delay_ms", settings->max_retry_delay_ms, BOUNDED_BUFFER_NONE,
		  DMONITOR_DELAY_MAX_MS },
	};

	for (size_t i = 0; i < sizeof(ranges) / sizeof(*ranges); i++)
		if (ranges[i].value < ranges[i].min || ranges[i].value > ranges[i].max)
			return dmonitor_explain(
			    session, EINVAL, "invalid queue %s %" PRId64 ": expected 0 to %" PRId64,
			    ranges[i].name, ranges[i].value, ranges[i].max);
	return 0;
}

int bounded_buffer_open_queue(dmonitor_session *session, const char *name, size_t capacity,
                              size_t item_max_bytes, size_t max_deliveries, bounded_buffer **buffer)
{
	const struct bounded_buffer_settings settings = { .capacity = (int64_t)capacity,
		                                          .item_max_bytes = (int64_t)item_max_bytes,
		                                          .max_deliveries =
		                                              (int64_t)max_deliveries };

	return bounded_buffer_open_queue_with(session, name, &settings, buffer);
}

static_assert((int)BOUNDED_BUFFER_NONE == (int)DMONITOR_ZERO, "the settings are copied unchanged");

int bounded_buffer_open_queue_with(dmonitor_session *session, const char *name,
                                   const struct bounded_buffer_settings *settings,
                                   bounded_buffer **buffer)
{
	char mapped[DMONITOR_NAME_BYTES + 1];
	struct dmonitor_request request = { .action = DMONITOR_ACTION_OPEN,
		                            .timeout_ms = -1,
		                            .queue.name = dmonitor_name_map(name, mapped) };
	struct bounded_buffer *made;
	int error, cancelling;

	if (settings == NULL || buffer == NULL)
		return dmonitor_explain(
		    session, EINVAL,
		    "bounded_buffer_open_queue: the settings or the output pointer is NULL");
	error = check_settings(session, settings);
	if (error != 0)
		return error;
	request.queue.settings = (struct dmonitor_queue_settings){
		settings->capacity,  settings->item_max_bytes, settings->max_deliveries,
		settings->max_bytes, settings->retry_delay_ms, settings->max_retry_delay_ms
	};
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
