/* planted_server.c: slows monitor_server down for regression.py. The linker wraps the core's step
 * function, so the product has no such code.
 *
 * PLANTED_ROUNDS adds arithmetic to each message. PLANTED_SLEEPS is the number of sleeps per
 * message, and PLANTED_SLEEP_S their length. */
#include <stdlib.h>

#include "monitor/base/clock.h"
#include "monitor/core/core.h"

typedef int step_function(struct dmonitor_core *core, struct dmonitor_event *event,
                          struct dmonitor_outbox *outbox);
step_function real_step __asm__("__real_dmonitor_core_step");
step_function planted_step __asm__("__wrap_dmonitor_core_step");

static double rounds, sleeps, sleep_s;

static double setting(const char *name)
{
	const char *text = getenv(name);
	return text != NULL ? strtod(text, NULL) : 0;
}

__attribute__((constructor)) static void read_settings(void)
{
	rounds = setting("PLANTED_ROUNDS");
	sleeps = setting("PLANTED_SLEEPS");
	sleep_s = setting("PLANTED_SLEEP_S");
}

static void slow_down(void)
{
	static double sleeps_due;
	uint64_t state = 1;
	for (int64_t i = 0; i < (int64_t)rounds; i++) {
		state = state * state + 3;
		__asm__ volatile("" : "+r"(state));
	}
	sleeps_due += sleeps;
	if (sleeps_due < 1)
		return;
	sleeps_due--;
	dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + (int64_t)(sleep_s * 1e9));
}

int planted_step(struct dmonitor_core *core, struct dmonitor_event *event,
                 struct dmonitor_outbox *outbox)
{
	if (event->kind == DMONITOR_EVENT_MESSAGE)
		slow_down();
	return real_step(core, event, outbox);
}
