/* journal_reserve.h: decides which writes may exceed a journal file's quota. Pure.
 *
 * The reserve has several parts, so that one kind of write cannot use up the space of another. Each
 * part limits the growth of the data, not its size, so it is also available to a journal that is
 * far above its quota. Deleting data refills the parts. */
#ifndef DMONITOR_JOURNAL_RESERVE_H
#define DMONITOR_JOURNAL_RESERVE_H

#include "monitor/core/core.h"

/* The disk space that the largest request needs in the -wal file, the main file and a copy. */
enum { REQUEST_BYTES = 4 << 20 };

enum reserve_part {
	RESERVE_LOCKS,   /* the variables of semaphores, barriers and read-write locks */
	RESERVE_RESULTS, /* a worker's writes, up to the size of the items that it has reserved */
	RESERVE_EVENTS,  /* the variables of events, which outlast their clients and can pile up */
	RESERVE_GENERAL, /* a worker's other writes, and small writes of any client */
	RESERVE_PARTS
};

/* Initialise all members to zero. Do so again whenever the data is below the quota. */
struct reserve {
	int64_t used_bytes[RESERVE_PARTS];
	int64_t data_bytes;       /* the size of the data before the latest request */
	bool admitted;            /* the reserve admitted that request */
	enum reserve_part latest; /* the part that did */
};

/* The disk space that a request needs, and the journal's state before it. All are in bytes. */
struct reserve_demand {
	int64_t cost, items, variables;
	int64_t quota, size, free; /* `free` includes the unused pages of the file */
};

/* Whether the reserve has room for ${request}. Call this before the core processes it. */
bool reserve_admit(struct reserve *reserve, struct dmonitor_core *core,
                   const struct dmonitor_request *request, const struct reserve_demand *demand);

#endif
