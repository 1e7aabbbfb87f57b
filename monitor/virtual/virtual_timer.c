/* virtual_timer.c: the virtual clock, and its timers in a tree that is ordered by due time. */
#include "virtual_timer.h"

#include <stddef.h>

#include "monitor/base/clock.h"

/* The clock starts above 0, because the library and the harness use the time 0 for "not set". */
#define START_NS DMONITOR_NS_PER_S

static int compare(const struct virtual_timer *a, const struct virtual_timer *b)
{
	if (a->due_ns != b->due_ns)
		return a->due_ns < b->due_ns ? -1 : 1;
	return (a->serial > b->serial) - (a->serial < b->serial);
}

RB_HEAD(virtual_timers, virtual_timer);
RB_PROTOTYPE(virtual_timers, virtual_timer, node, compare)
RB_GENERATE(virtual_timers, virtual_timer, node, compare)

static struct virtual_timers timers;
static struct virtual_timer *first; /* the minimum of the tree */
static uint64_t last_serial;
static int64_t now_ns = START_NS;
static int64_t horizon_ns; /* the until_ns of the running virtual_step() */

int64_t virtual_now_ns(void)
{
	return now_ns;
}

void virtual_timer_set(struct virtual_timer *timer, int64_t due_ns)
{
	if (timer == first)
		first = RB_NEXT(virtual_timers, &timers, timer);
	if (timer->serial != 0)
		RB_REMOVE(virtual_timers, &timers, timer);
	timer->serial = 0;
	if (due_ns == INT64_MAX)
		return;
	timer->due_ns = due_ns > now_ns ? due_ns : now_ns;
	timer->serial = ++last_serial;
	RB_INSERT(virtual_timers, &timers, timer);
	if (first == NULL || timer->due_ns < first->due_ns)
		first = timer;
}

void virtual_timer_advance(struct virtual_timer *timer, int64_t due_ns)
{
	if (timer->serial == 0 || due_ns < timer->due_ns)
		virtual_timer_set(timer, due_ns);
}

bool virtual_step(int64_t until_ns)
{
	struct virtual_timer *due = first;

	if (due == NULL || due->due_ns > until_ns) {
		if (now_ns < until_ns)
			now_ns = until_ns;
		return false;
	}
	now_ns = due->due_ns;
	horizon_ns = until_ns;
	virtual_timer_set(due, INT64_MAX);
	due->fire(due->context);
	return true;
}

bool virtual_skip_to(int64_t due_ns)
{
	if (due_ns > horizon_ns || (first != NULL && first->due_ns <= due_ns))
		return false;
	now_ns = due_ns;
	return true;
}

void virtual_timers_reset(void (*discard)(void *context))
{
	struct virtual_timer *timer;

	while ((timer = RB_ROOT(&timers)) != NULL) {
		virtual_timer_set(timer, INT64_MAX);
		discard(timer->context);
	}
	now_ns = START_NS;
}
