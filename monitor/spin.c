/* spin.c: see spin.h. */
#include "spin.h"

#include <sched.h>

#include "clock.h"

/* A wait that slept includes the wakeup, so the threshold is above the spin's own limit. One long
 * wait counts as LONG_WAIT_NS, so that a single pause does not end the spinning. */
enum {
	SHORT_WAIT_NS = DMONITOR_SPIN_NS * 3 / 2,
	LONG_WAIT_NS = DMONITOR_SPIN_NS * 6,
	AVERAGED_WAITS = 8
};

/* A yield to a CPU-bound thread lasts for its whole time slice, whereas a sleeper would preempt it.
 * After an allowance, such delays may take only one part in DELAY_SHARE of the time. A longer delay
 * than DELAY_MAX_NS means that the process was stopped. */
enum {
	DELAY_MIN_NS = 500000,
	DELAY_MAX_NS = 10000000,
	DELAY_ALLOWANCE_NS = 4000000,
	DELAY_SHARE = 100
};

static int64_t lesser(int64_t a, int64_t b)
{
	return a < b ? a : b;
}

static bool is_worthwhile(const struct dmonitor_spin *spin, int64_t now_ns)
{
	return spin->mean_ns < SHORT_WAIT_NS &&
	       spin->repaid_ns - now_ns < DELAY_ALLOWANCE_NS * DELAY_SHARE;
}

static void charge_delay(struct dmonitor_spin *spin, int64_t now_ns)
{
	if (spin->repaid_ns < now_ns)
		spin->repaid_ns = now_ns;
	spin->repaid_ns += lesser(now_ns - spin->begin_ns, DELAY_MAX_NS) * DELAY_SHARE;
}

bool dmonitor_spin_begin(struct dmonitor_spin *spin, int64_t due_ns, dmonitor_spin_poll *has_input,
                         void *context)
{
	int64_t now_ns = dmonitor_clock_now_ns();

	if (spin->disabled || due_ns <= now_ns + DMONITOR_SPIN_NS)
		return false;
	spin->begin_ns = now_ns;
	if (!is_worthwhile(spin, now_ns))
		return false;
	while (now_ns - spin->begin_ns < DMONITOR_SPIN_NS) {
		if (has_input(context))
			return true;
		sched_yield(); /* the sender may be waiting for this CPU */
		now_ns = dmonitor_clock_now_ns();
	}
	if (now_ns - spin->begin_ns >= DELAY_MIN_NS)
		charge_delay(spin, now_ns);
	return false;
}

void dmonitor_spin_end(struct dmonitor_spin *spin)
{
	int64_t wait_ns;

	if (spin->begin_ns == 0)
		return;
	wait_ns = lesser(dmonitor_clock_now_ns() - spin->begin_ns, LONG_WAIT_NS);
	spin->mean_ns += (wait_ns - spin->mean_ns) / AVERAGED_WAITS;
	spin->begin_ns = 0;
}
