/* virtual_timer.h: virtual time and its event queue. */
#ifndef DMONITOR_VIRTUAL_TIMER_H
#define DMONITOR_VIRTUAL_TIMER_H

#include <stdint.h>

#include <bsd/sys/tree.h>

struct virtual_timer {
	RB_ENTRY(virtual_timer) node;
	int64_t due_ns;
	uint64_t serial; /* orders timers that are due together; 0: not set */
	void (*fire)(void *context);
	void *context;
};

int64_t virtual_now_ns(void);

/* Set or move ${timer}. A time in the past means now, and INT64_MAX clears the timer. */
void virtual_timer_set(struct virtual_timer *timer, int64_t due_ns);

/* Set ${timer} for ${due_ns}, unless it is already set for that time or earlier. */
void virtual_timer_advance(struct virtual_timer *timer, int64_t due_ns);

/* Fire the first timer. If none is due by ${until_ns}, move the clock there and return false. */
bool virtual_step(int64_t until_ns);

/* In a timer callback, advance the clock to ${due_ns}. Returns false instead if another timer or
 * the limit of virtual_step() comes first. */
bool virtual_skip_to(int64_t due_ns);

/* Pass the context of every timer to ${discard}, and set the clock back to its start. */
void virtual_timers_reset(void (*discard)(void *context));

#endif
