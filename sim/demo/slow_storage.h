/* slow_storage.h: lengthens the critical section of every put and get. It normally lasts
 * microseconds, which is too short for the demo to show an owner or an entry queue. */
#ifndef SIM_SLOW_STORAGE_H
#define SIM_SLOW_STORAGE_H

#include <stdint.h>

#include "buffer/bounded_buffer.h"

/* Make each put and get on ${buffer} sleep for ${hold_ms} while it holds the monitor, just before
 * the item moves. Call it at most once per process. */
void slow_storage_install(bounded_buffer *buffer, int64_t hold_ms);

#endif
