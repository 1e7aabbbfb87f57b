/* fence.h: monitors that only guard a resource which checks fencing tokens, such as the ring of a
 * bounded buffer in shared memory.
 *
 * The resource itself shows whether an owner's change counts, so the server confirms no exit. The
 * library borrows the monitor while the program re-enters quickly. Such a loan is *revocable*: each
 * entry uses two tokens, the second of which tells the resource that the entry is over. If the
 * borrower stalls there, another client takes the resource, and has the server end the loan. */
#ifndef DMONITOR_FENCE_H
#define DMONITOR_FENCE_H

#include "monitor/dmonitor.h"

struct dmonitor_fence {
	struct dmonitor_fence *next;
	uint64_t turn_max; /* the most entries in a row in which one owner can make progress */
	/* Make the resource refuse the ${count} tokens from ${first} on, if their borrower is
	 * between two entries, and return whether it does. Any thread may call this. */
	bool (*seize)(struct dmonitor_fence *fence, uint64_t first, uint64_t count);
};

/* Declare that one open of ${monitor} only guards the resource of ${fence}, and writes no
 * variables. The above applies while that is true of all its opens in the session, unless it polls
 * or has DMONITOR_NO_LEND. Remove the fence before the resource or the open goes away. */
void dmonitor_add_fence(dmonitor *monitor, struct dmonitor_fence *fence);
void dmonitor_remove_fence(dmonitor *monitor, struct dmonitor_fence *fence);

enum dmonitor_hold {
	DMONITOR_HOLD_UNFENCED, /* the exit is as the flags specify */
	DMONITOR_HOLD_FENCED,   /* the caller must ask the resource whether its change counts */
	DMONITOR_HOLD_BORROWED, /* in addition, it must pass its token + 1 before the exit */
	DMONITOR_HOLD_REENTERED /* in addition, the loan may have been seized before this entry */
};

/* How the caller holds ${monitor}. */
enum dmonitor_hold dmonitor_hold(const dmonitor *monitor);

/* Exit, and return the loan: the resource has refused the token of a re-entry. */
int dmonitor_forfeit(dmonitor *monitor);

#endif
