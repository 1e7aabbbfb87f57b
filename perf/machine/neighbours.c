/* neighbours.c: all that the CPUs have done, less what this process and its children have: those
 * that it has reaped, and all that live. */
#include "neighbours.h"

#include <math.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/resource.h>
#include <unistd.h>

#include "monitor/base/clock.h"
#include "sim/process/process_tree.h"
#include "cpu_times.h"

#define WINDOW_NS (DMONITOR_NS_PER_S / 2)

enum {
	NOTES = 64, /* runs of a few ms in half a second */
	TICKS_MIN = 50
};

struct note {
	int64_t now_ns;
	struct cpu_times cpus;
	int64_t own_ns; /* -1: unknown */
};

static struct note notes[NOTES];
static size_t noted;

static int64_t nanoseconds(struct timeval time)
{
	return time.tv_sec * DMONITOR_NS_PER_S + time.tv_usec * DMONITOR_NS_PER_US;
}

/* CPU time of this process and all that it has started so far; -1 where that cannot be told. */
static int64_t own_cpu_ns(void)
{
	struct rusage reaped;
	if (getrusage(RUSAGE_CHILDREN, &reaped) != 0 ||
	    access("/proc/thread-self/children", R_OK) != 0)
		return -1;
	return process_tree_cpu_ns(getpid()) + nanoseconds(reaped.ru_utime) +
	       nanoseconds(reaped.ru_stime);
}

static bool take(struct note *note)
{
	*note = (struct note){ .now_ns = dmonitor_clock_now_ns(), .own_ns = own_cpu_ns() };
	return cpu_times_read("", &note->cpus);
}

void neighbours_note(void)
{
	if (take(&notes[noted % NOTES]))
		noted++;
}

/* The latest note that is old enough, or the oldest; NULL: there is none. */
static const struct note *find(int64_t now_ns)
{
	const struct note *found = NULL;
	for (size_t back = 1; back <= noted && back <= NOTES; back++) {
		found = &notes[(noted - back) % NOTES];
		if (now_ns - found->now_ns >= WINDOW_NS)
			break;
	}
	return found;
}

void neighbours_look(struct neighbours *neighbours)
{
	struct note now;
	*neighbours = (struct neighbours){ .steal_ratio = NAN, .others_ratio = NAN };
	if (!take(&now))
		return;
	const struct note *then = find(now.now_ns);
	if (then == NULL)
		return;
	struct cpu_times spent = cpu_times_between(&then->cpus, &now.cpus);
	int64_t all_ns = cpu_times_all_ns(&spent);
	if (all_ns < TICKS_MIN * cpu_times_tick_ns())
		return;
	neighbours->steal_ratio = (double)spent.steal_ns / (double)all_ns;
	if (then->own_ns < 0 || now.own_ns < 0)
		return;
	/* Ticks are rounded: that of nobody else may come out a little below 0. */
	neighbours->others_ratio =
	    fmax((double)(spent.busy_ns - (now.own_ns - then->own_ns)), 0) / (double)all_ns;
}
