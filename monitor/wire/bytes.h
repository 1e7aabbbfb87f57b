/* bytes.h: a growable byte buffer. Data is appended at the end and consumed from the front. */
#ifndef DMONITOR_BYTES_H
#define DMONITOR_BYTES_H

#include <stddef.h>

/* The unread data is bytes[at] to bytes[end - 1]; ${room} is the capacity. All zero is empty. */
struct dmonitor_bytes {
	unsigned char *bytes;
	size_t at, end, room;
};

size_t dmonitor_bytes_size(const struct dmonitor_bytes *bytes);

/* Make space to append ${more} bytes, which may move the unread data. False: out of memory. */
bool dmonitor_bytes_make_room(struct dmonitor_bytes *bytes, size_t more);

/* Append ${size_bytes} bytes. The caller must have made room for them. */
void dmonitor_bytes_put(struct dmonitor_bytes *bytes, const void *more, size_t size_bytes);

/* Free the buffer's memory, and leave the buffer empty. */
void dmonitor_bytes_forget(struct dmonitor_bytes *bytes);

#endif
