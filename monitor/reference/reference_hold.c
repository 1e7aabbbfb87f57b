/* reference_hold.c: the reference model of the maximum hold time (--max-hold-ms). */
#include "reference_internal.h"

enum { STALL_MS = 50 }; /* as in docs/protocol.md */

void reference_hold_begins(struct dmonitor_reference *reference, struct reference_place *place)
{
	const int64_t max_ms = reference->options.max_hold_ms;

	if (max_ms > 0 && place->deadline.due_ns == 0 &&
	    (place->tokens == 0 || reference_count(reference, place->monitor, false) > 0))
		reference_timer_set(reference, &place->deadline,
		                    reference_later(reference, max_ms));
	if (place->fenced && place->tokens > 0 && place->stall.due_ns == 0 &&
	    reference_count(reference, place->monitor, false) +
	            reference_count(reference, place->monitor, true) >
	        0)
		reference_timer_set(reference, &place->stall, reference_later(reference, STALL_MS));
}

void reference_hold_wanted(struct dmonitor_reference *reference, const char *name)
{
	struct reference_place *owner = reference_owner(reference, name);

	if (owner != NULL)
		reference_hold_begins(reference, owner);
}

void reference_hold_over(struct dmonitor_reference *reference, struct reference_place *place)
{
	const int64_t max_ns = reference->options.max_hold_ms * REFERENCE_NS_PER_MS;

	if (place->tokens > 0 && reference_count(reference, place->monitor, false) == 0) {
		place->deadline.due_ns = 0;
		return;
	}
	if (reference->stalled_ns != 0 && reference->stalled_ns + max_ns > place->deadline.due_ns) {
		reference_timer_set(reference, &place->deadline, reference->stalled_ns + max_ns);
		return;
	}
	reference->counts.ended_hold++;
	reference_end(reference, place->client, true);
}
