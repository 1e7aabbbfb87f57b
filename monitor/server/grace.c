/* grace.c: decides how far to extend the grace period in which clients may reconnect. */
#include "grace.h"

#include <sys/param.h>

#define MS INT64_C(1000000)

/* The interval between calls of grace_sample(). A gap of twice this means the server stalled. */
#define SAMPLE_NS (50 * MS)

/* Ignore delays caused by the server until they add up to this; a normal restart causes less. */
#define MIN_DELAY_NS (250 * MS)

/* The maximum extension while no client reconnects. Without this limit, a flood of unrelated
 * connections could keep extending the grace period. */
#define NO_PROGRESS_NS (6000 * MS)

/* The minimum grace period after a suspension, in which the server could not confirm that it is the
 * leader. It is twice the longest pause between a client's attempts to reconnect. */
#define RESUMED_NS (3000 * MS)

/* The total extension is limited to this or to outage_ns, whichever is longer. */
#define MAX_EXTENSION_NS (30000 * MS)

static void begin(struct grace *grace, int64_t now_ns, int64_t period_ns)
{
	grace->sampled_ns = grace->progress_ns = now_ns;
	grace->end_ns = now_ns + period_ns;
	grace->limit_ns = grace->end_ns + MAX(grace->outage_ns, MAX_EXTENSION_NS);
	grace->min_absent = SIZE_MAX;
}

void grace_init(struct grace *grace, int64_t period_ms, int64_t outage_ms, int64_t now_ns)
{
	*grace = (struct grace){ .period_ns = period_ms * MS,
		                 .outage_ns = outage_ms * MS,
		                 .due_ns = now_ns };
	begin(grace, now_ns, grace->period_ns);
}

void grace_resume(struct grace *grace)
{
	grace->resumed = true;
	grace->due_ns = grace->sampled_ns;
}

enum grace_change grace_sample(struct grace *grace, int64_t now_ns, size_t absent, bool backlog)
{
	const int64_t elapsed_ns = now_ns - grace->sampled_ns;
	const bool blocked = elapsed_ns > 2 * SAMPLE_NS;
	enum grace_change change = GRACE_EXTENDED;
	int64_t end_ns = grace->end_ns;

	if (grace->resumed) {
		grace->resumed = false;
		begin(grace, now_ns, MAX(grace->period_ns, RESUMED_NS));
		grace->due_ns = now_ns + SAMPLE_NS;
		return GRACE_STALLED;
	}
	if (blocked)
		grace->progress_ns += elapsed_ns;
	if (blocked || (backlog && absent > 0))
		grace->delay_ns += elapsed_ns;
	/* Add twice the delay, because exponential backoff can double a delayed client's wait. */
	if (grace->delay_ns >= MIN(MIN_DELAY_NS, grace->period_ns / 2)) {
		end_ns += 2 * grace->delay_ns;
		grace->delay_ns = 0;
		change = GRACE_STALLED;
	}
	if (absent < grace->min_absent) {
		grace->min_absent = absent;
		grace->progress_ns = now_ns;
		if (absent > 0)
			end_ns = MAX(end_ns, now_ns + grace->period_ns / 2);
	}
	end_ns = MIN(end_ns, grace->progress_ns + grace->period_ns + NO_PROGRESS_NS);
	end_ns = MIN(end_ns, grace->limit_ns);
	if (end_ns > MAX(grace->end_ns, now_ns))
		grace->end_ns = end_ns;
	else
		change = GRACE_UNCHANGED;
	grace->sampled_ns = now_ns;
	grace->due_ns = now_ns < grace->end_ns ? MIN(now_ns + SAMPLE_NS, grace->end_ns) : INT64_MAX;
	return change;
}
