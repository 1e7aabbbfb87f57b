/* cgroup.h: the share of the CPUs' time that this process may have, and whether it was kept from
 * more. Both generations of cgroups. */
#ifndef PERF_CGROUP_H
#define PERF_CGROUP_H

#include <limits.h>
#include <stdbool.h>
#include <stdint.h>

struct cgroup {
	double quota_cpus;     /* the least of its own and all above it; NAN: there is no limit */
	char folder[PATH_MAX]; /* of the one with that limit; "" */
	bool unified;          /* of the second generation */
};

/* ${root} is that of kernel_files.h. */
void cgroup_look(const char *root, struct cgroup *cgroup);

/* How long its processes have been kept waiting so far because the quota was used up, summed over
 * CPUs; 0 without a quota, -1 where it is not told. */
int64_t cgroup_throttled_ns(const char *root, const struct cgroup *cgroup);

/* The lowest memory limit of this process's cgroups; INT64_MAX if there is none. */
int64_t cgroup_memory_bytes(const char *root);

#endif
