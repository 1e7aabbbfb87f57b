/* cpu_times.c: the first line of /proc/stat. */
#include "cpu_times.h"

#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

#include "monitor/base/clock.h"
#include "monitor/base/kernel_files.h"

int64_t cpu_times_tick_ns(void)
{
	return DMONITOR_NS_PER_S / sysconf(_SC_CLK_TCK);
}

bool cpu_times_read(const char *root, struct cpu_times *times)
{
	char text[256];
	int64_t user, nice, system, idle, iowait, irq, softirq, steal;
	/* Time of guests, which would follow, is in user and nice already. */
	if (!kernel_files_line(root, "/proc/stat", "cpu ", text, sizeof(text)) ||
	    sscanf(text,
	           "%" SCNd64 " %" SCNd64 " %" SCNd64 " %" SCNd64 " %" SCNd64 " %" SCNd64
	           " %" SCNd64 " %" SCNd64,
	           &user, &nice, &system, &idle, &iowait, &irq, &softirq, &steal) != 8)
		return false;
	int64_t tick_ns = cpu_times_tick_ns();
	times->busy_ns = (user + nice + system + irq + softirq) * tick_ns;
	times->idle_ns = (idle + iowait) * tick_ns;
	times->steal_ns = steal * tick_ns;
	return true;
}

struct cpu_times cpu_times_between(const struct cpu_times *first, const struct cpu_times *last)
{
	return (struct cpu_times){ .busy_ns = last->busy_ns - first->busy_ns,
		                   .idle_ns = last->idle_ns - first->idle_ns,
		                   .steal_ns = last->steal_ns - first->steal_ns };
}

int64_t cpu_times_all_ns(const struct cpu_times *times)
{
	return times->busy_ns + times->idle_ns + times->steal_ns;
}
