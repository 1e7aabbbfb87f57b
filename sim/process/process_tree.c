/* process_tree.c: the kernel lists the children of each thread. */
#include "process_tree.h"

#include <stdio.h>

#include "monitor/base/clock.h"

static FILE *open_children(pid_t parent)
{
	char path[64];

	snprintf(path, sizeof(path), "/proc/%ld/task/%ld/children", (long)parent, (long)parent);
	return fopen(path, "re");
}

int64_t process_tree_cpu_ns(pid_t root)
{
	int64_t sum_ns = dmonitor_clock_cpu_ns(root);
	FILE *children = sum_ns < 0 ? NULL : open_children(root);
	int child;

	if (children == NULL)
		return sum_ns;
	while (fscanf(children, "%d", &child) == 1) {
		const int64_t cpu_ns = process_tree_cpu_ns(child);

		sum_ns += cpu_ns > 0 ? cpu_ns : 0;
	}
	fclose(children);
	return sum_ns;
}

pid_t process_tree_child(pid_t parent)
{
	FILE *children = open_children(parent);
	int child = 0;

	if (children == NULL)
		return 0;
	while (fscanf(children, "%d", &child) == 1)
		continue;
	fclose(children);
	return child;
}
