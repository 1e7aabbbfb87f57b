/* storage_ring.h: the storage.h operations shared by all backends that use a ring buffer. */
#ifndef STORAGE_RING_H
#define STORAGE_RING_H

#include "ring.h"
#include "storage.h"

/* A backend that uses these functions must make this the first member of its state. */
struct storage_ring {
	dmonitor *monitor;
	struct ring ring;
};

struct ring *storage_ring_of(void *state);
size_t storage_ring_capacity_max(size_t item_max_bytes);
int storage_ring_length(void *state, size_t enough, size_t *length);
int storage_ring_put(void *state, const void *item, size_t size_bytes);
int storage_ring_get(void *state, void *item, size_t room_bytes, size_t *size_bytes);

#endif
