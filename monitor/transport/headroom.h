/* headroom.h: keeps enough memory free for clients to drain a server that has run out of it. */
#ifndef DMONITOR_HEADROOM_H
#define DMONITOR_HEADROOM_H

#include "monitor/core/core.h"

/* Make allocations fail before the kernel would kill the process at its cgroup's memory limit. */
void headroom_adopt_cgroup_limit(void);
/* The bytes that the process can allocate, or 0 if they are fewer than ${wanted}. */
int64_t headroom_available(int64_t wanted);
/* Whether there is memory to add the items or variables in ${changes} to ${core}. */
bool headroom_admits(const struct dmonitor_core *core, const struct dmonitor_variable *changes);

#endif
