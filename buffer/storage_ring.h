/* storage_ring.h: the functions of storage.h for a ring, wherever its memory comes from. */
#ifndef STORAGE_RING_H
#define STORAGE_RING_H

#include "ring.h"
#include "storage.h"

/* The storage's state must begin with this. */
struct storage_ring {
	dmonitor *monitor;
	struct ring ring;
};

size_t storage_ring_capacity_max(size_t item_max_bytes);
int storage_ring_length(void *state, size_t enough, size_t *length);
int storage_ring_put(void *state, const void *item, size_t size_bytes);
int storage_ring_get(void *state, void *item, size_t room_bytes, size_t *size_bytes);

#endif
