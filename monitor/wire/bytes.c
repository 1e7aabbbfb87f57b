/* bytes.c: a growable FIFO byte buffer. */
#include "bytes.h"

#include <stdlib.h>
#include <string.h>

size_t dmonitor_bytes_size(const struct dmonitor_bytes *bytes)
{
	return bytes->end - bytes->at;
}

void dmonitor_bytes_forget(struct dmonitor_bytes *bytes)
{
	free(bytes->bytes);
	*bytes = (struct dmonitor_bytes){ .room = 0 };
}

bool dmonitor_bytes_make_room(struct dmonitor_bytes *bytes, size_t more)
{
	const size_t size = dmonitor_bytes_size(bytes);
	unsigned char *grown;
	size_t room;

	if (bytes->room - bytes->end >= more)
		return true;
	if (bytes->at > 0)
		memmove(bytes->bytes, bytes->bytes + bytes->at, size);
	bytes->at = 0;
	bytes->end = size;
	if (bytes->room - size >= more)
		return true;
	room = size + more > 2 * bytes->room ? size + more : 2 * bytes->room;
	grown = realloc(bytes->bytes, room);
	if (grown == NULL)
		return false;
	bytes->bytes = grown;
	bytes->room = room;
	return true;
}

void dmonitor_bytes_put(struct dmonitor_bytes *bytes, const void *more, size_t size_bytes)
{
	if (size_bytes > 0)
		memcpy(bytes->bytes + bytes->end, more, size_bytes);
	bytes->end += size_bytes;
}
