/* snapshot.h: the state of the demo's buffer at one instant, as the server reported it: a monitor's
 * owner, entry queue and condition waiters, or a server queue's items and clients. */
#ifndef SIM_SNAPSHOT_H
#define SIM_SNAPSHOT_H

#include <stddef.h>

#include "buffer/access.h"

enum {
	SNAPSHOT_NAME_BYTES = 24,
	SNAPSHOT_NAMES = 5, /* more do not fit on a line */
	SNAPSHOT_CONDITIONS = 2
};

static inline const char *snapshot_condition_name(size_t index)
{
	return index == 0 ? NOT_FULL : NOT_EMPTY;
}

/* Clients in FIFO order. Only the first SNAPSHOT_NAMES are named. */
struct snapshot_queue {
	size_t length;
	bool incomplete; /* the server truncated its list, so length is a lower bound */
	char names[SNAPSHOT_NAMES][SNAPSHOT_NAME_BYTES];
};

struct snapshot {
	bool known;                      /* false: no usable reply; the other fields are zero */
	char owner[SNAPSHOT_NAME_BYTES]; /* empty: the monitor is free */
	bool lent; /* the owner caches the lock, and may not be using it now */
	struct snapshot_queue entry_queue;
	struct snapshot_queue waiters[SNAPSHOT_CONDITIONS];
	/* Only for a server queue, whose `waiters` above are unordered and may have no names. */
	size_t ready;
	size_t reserved;
	struct snapshot_queue holders; /* the consumers that have reserved items */
};

#endif
