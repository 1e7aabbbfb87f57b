/* cgroup.c: /proc/self/cgroup says where, and there, and in each folder above, is a limit or none.
 */
#include "cgroup.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "clock.h"
#include "kernel_files.h"
#include "sentence.h"

#define MOUNTED "/sys/fs/cgroup"

/* CPUs' worth of time of one folder: "QUOTA PERIOD", or two files. NAN: no limit. */
static double read_quota(const char *root, const struct cgroup *cgroup)
{
	char path[PATH_MAX + 32];
	char text[64];
	int64_t quota_us;
	int64_t period_us;
	if (cgroup->unified) {
		sentence(path, sizeof(path), "%s/cpu.max", cgroup->folder);
		bool found = kernel_files_line(root, path, "", text, sizeof(text));
		char *space = strchr(text, ' ');
		if (!found || space == NULL)
			return NAN;
		quota_us = strncmp(text, "max", 3) == 0 ? -1 : strtoll(text, NULL, 10);
		period_us = strtoll(space, NULL, 10);
	} else {
		sentence(path, sizeof(path), "%s/cpu.cfs_quota_us", cgroup->folder);
		quota_us = kernel_files_number(root, path, "");
		sentence(path, sizeof(path), "%s/cpu.cfs_period_us", cgroup->folder);
		period_us = kernel_files_number(root, path, "");
	}
	return quota_us > 0 && period_us > 0 ? (double)quota_us / (double)period_us : NAN;
}

/* The folder of this process's cgroup for one of ${controllers}, which NULL ends. */
static bool find_folder(const char *root, const char *const *controllers, struct cgroup *cgroup)
{
	char line[PATH_MAX];
	char id[64];
	for (int hierarchy = 1; hierarchy < 32; hierarchy++) {
		for (size_t i = 0; controllers[i] != NULL; i++) {
			sentence(id, sizeof(id), "%d:%s:", hierarchy, controllers[i]);
			if (!kernel_files_line(root, "/proc/self/cgroup", id, line, sizeof(line)))
				continue;
			sentence(cgroup->folder, sizeof(cgroup->folder), MOUNTED "/%s%s",
			         controllers[i], line);
			return true;
		}
	}
	if (!kernel_files_line(root, "/proc/self/cgroup", "0::", line, sizeof(line)))
		return false;
	cgroup->unified = true;
	sentence(cgroup->folder, sizeof(cgroup->folder), MOUNTED "%s", line);
	return true;
}

void cgroup_look(const char *root, struct cgroup *cgroup)
{
	static const char *const controllers[] = { "cpu,cpuacct", "cpuacct,cpu", "cpu", NULL };
	struct cgroup here = { .quota_cpus = NAN };
	*cgroup = here;
	if (!find_folder(root, controllers, &here))
		return;
	/* A container may be shown a path that leads out of its own mount: what is not there is
	 * no limit, and the mount's own folder is always looked at. */
	while (strlen(here.folder) >= strlen(MOUNTED)) {
		here.quota_cpus = read_quota(root, &here);
		if (here.quota_cpus > 0 && !(cgroup->quota_cpus <= here.quota_cpus))
			*cgroup = here;
		*strrchr(here.folder, '/') = '\0';
	}
}

int64_t cgroup_memory_bytes(const char *root)
{
	static const char *const controllers[] = { "memory", NULL };
	struct cgroup here = { .folder = "" };
	int64_t lowest = INT64_MAX;
	(void)find_folder(root, controllers, &here);
	for (; strlen(here.folder) >= strlen(MOUNTED); *strrchr(here.folder, '/') = '\0') {
		char path[PATH_MAX + 32];
		sentence(path, sizeof(path), "%s/memory.%s", here.folder,
		         here.unified ? "max" : "limit_in_bytes");
		const int64_t limit = kernel_files_number(root, path, "");
		if (limit > 0 && limit < lowest)
			lowest = limit;
	}
	return lowest;
}

int64_t cgroup_throttled_ns(const char *root, const struct cgroup *cgroup)
{
	char path[PATH_MAX + 32];
	if (cgroup->folder[0] == '\0')
		return 0;
	sentence(path, sizeof(path), "%s/cpu.stat", cgroup->folder);
	int64_t time =
	    kernel_files_number(root, path, cgroup->unified ? "throttled_usec" : "throttled_time");
	return time >= 0 && cgroup->unified ? time * DMONITOR_NS_PER_US : time;
}
