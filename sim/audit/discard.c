/* discard.c: see discard.h. */
#include "discard.h"

#include "monitor/base/child.h"

struct remains {
	const char *endpoint;
	const char *buffer_name;
	size_t capacity;
	size_t item_bytes;
	enum bounded_buffer_storage storage;
};

/* In the child. To open the buffer makes it if it is not there; but then it goes at once. */
static int discard(void *context)
{
	const struct dmonitor_options options = { .label = "discard" };
	const struct remains *remains = context;
	dmonitor_session *session;
	bounded_buffer *buffer;
	int error;

	if ((error = dmonitor_connect(remains->endpoint, &options, &session)) != 0)
		return error;
	error = bounded_buffer_open(session, remains->buffer_name, remains->capacity,
	                            remains->item_bytes, remains->storage, &buffer);
	if (error == 0) {
		error = bounded_buffer_discard(buffer);
		bounded_buffer_close(&buffer);
	}
	dmonitor_disconnect(&session);
	return error;
}

int discard_buffer(const char *endpoint, const char *buffer_name, size_t capacity,
                   size_t item_bytes, enum bounded_buffer_storage storage)
{
	struct remains remains = { endpoint, buffer_name, capacity, item_bytes, storage };

	return child_call(discard, &remains, sizeof(remains));
}
