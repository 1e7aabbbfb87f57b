/* discard.h: removes a buffer from a server that outlives the users of the buffer. */
#ifndef SIM_DISCARD_H
#define SIM_DISCARD_H

#include <stddef.h>

#include "buffer/bounded_buffer.h"

/**
 * discard_buffer(endpoint, buffer_name, capacity, item_bytes, storage):
 * Remove the buffer ${buffer_name}, which is in the variables or a queue of the server at
 * ${endpoint}, if it is there. Done by a child of its own, as this process must not hold a ZeroMQ
 * context.
 *
 * Blocks   some round trips; until the server gives those up who were killed inside.
 * Errors   those of dmonitor_connect() and bounded_buffer_discard(); ECHILD
 */
int discard_buffer(const char *endpoint, const char *buffer_name, size_t capacity,
                   size_t item_bytes, enum bounded_buffer_storage storage);

#endif
