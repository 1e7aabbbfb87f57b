/* crew_internal.h: what the crew of this machine and one whose workers join have in common. */
#ifndef SIM_CREW_INTERNAL_H
#define SIM_CREW_INTERNAL_H

#include "buffer/bounded_buffer.h"
#include "sim/audit/actor.h"
#include "crew.h"

/* What a worker, or who stands in for it, tells the watching process, in shared memory. */
struct board {
	bool present;        /* it has joined, and is ready */
	char trouble[512];   /* why it has failed; empty if it has not */
	char server_id[256]; /* of the server that it found; empty before */
	struct bounded_buffer_watch watch;
	/* The length of a consumer's log while it may be killed, and otherwise 0. The first process
	 * to reset this decides whether the consumer survives. */
	uint64_t killable_at;
	size_t reserved;    /* the number of items that it has meanwhile */
	uint64_t forfeited; /* the number of items that its killed predecessors had reserved */
};

struct crew {
	struct crew_plan plan;
	size_t workers;
	void *shared; /* one mapping: the logs, their entries, the boards */
	size_t shared_bytes;
	struct board *boards; /* for each worker, as the next three */
	struct audit_log *logs;
	struct history_log *histories;
	struct picture_worker *drawn;
	struct picture_item *cells; /* as many as the buffer has */
	size_t candidate;           /* consumers are killed in rotation */
};

/* How many operations worker ${index} is to do. */
uint64_t crew_items_of(const struct crew_plan *plan, size_t index);

/* Do all operations of worker ${index}, with work before each put and after each get. ${observe}
 * is called after each, with the clock, and can end it by an error; it may be NULL. Errors: those
 * of actor.h, and ENOMEM. */
int crew_act(const struct crew_plan *plan, size_t index, bounded_buffer *buffer,
             struct board *board, struct audit_log *log,
             int (*observe)(void *observer, int64_t now_ns), void *observer);

/* Connect as worker ${index}, open the buffer, let ${act} use it, and leave. ${board} gets the
 * server's identity, ${why}, which has GATHERING_ERROR_BYTES, a sentence on what went wrong, unless
 * ${act} has written one. */
int crew_use_buffer(const struct crew_plan *plan, size_t index, struct board *board,
                    int (*act)(void *context, bounded_buffer *buffer), void *context, char *why);

/* Stand in, in this machine, for worker ${index}, who joins from another one. */
int crew_stand_in(struct crew *crew, size_t index, struct worker *self, char *why);

#endif
