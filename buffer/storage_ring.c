/* storage_ring.c: the storage operations of a buffer whose items are in a ring buffer. */
#include "storage_ring.h"

#include <errno.h>

#include "monitor/client/ownership.h"
#include "bounded_buffer.h"

struct ring *storage_ring_of(void *state)
{
	return &((struct storage_ring *)state)->ring;
}

int storage_ring_length(void *state, size_t enough, size_t *length)
{
	struct storage_ring *memory = state;
	int error;

	(void)enough;
	/* Store our fencing token in the ring now, so that it rejects earlier lock owners.
	 * Otherwise a client that has lost the lock could add an item after we found the ring
	 * empty. It cannot signal without the lock, so we would keep waiting. */
	if ((error = ring_enter(&memory->ring, dmonitor_latest_token(memory->monitor))) != 0)
		return error;
	return ring_length(&memory->ring, length);
}

/* Map EAGAIN (ring full or empty) to ESTALE. The caller has just checked the length, so another
 * client must have changed the ring, which means that the caller has lost the monitor. */
static int as_owner(int error)
{
	return error == EAGAIN ? ESTALE : error;
}

int storage_ring_put(void *state, const void *item, size_t size_bytes)
{
	struct storage_ring *memory = state;
	const uint64_t token = dmonitor_latest_token(memory->monitor);

	return as_owner(ring_put(&memory->ring, token, item, size_bytes));
}

int storage_ring_get(void *state, void *item, size_t room_bytes, size_t *size_bytes)
{
	struct storage_ring *memory = state;
	const uint64_t token = dmonitor_latest_token(memory->monitor);

	return as_owner(ring_get(&memory->ring, token, item, room_bytes, size_bytes));
}

/* The limit ignores the item size: a ring that is too large fails when its memory is allocated. */
size_t storage_ring_capacity_max(size_t item_max_bytes)
{
	(void)item_max_bytes;
	return BOUNDED_BUFFER_CAPACITY_MAX;
}
