/* headroom.h: reserves memory, so that clients can still remove data from a full server. */
#ifndef DMONITOR_HEADROOM_H
#define DMONITOR_HEADROOM_H

#include "monitor/core/core.h"

/* Make allocations fail before the kernel would kill the process at its cgroup's memory limit. */
void headroom_adopt_cgroup_limit(void);
/* Keep memory for libzmq, which aborts if an allocation fails. Call this before it starts. */
void headroom_share_with_zeromq(void);
/* Whether libzmq still has enough memory if messages in transit take ${size_bytes} more. */
bool headroom_allows_transfer(size_t size_bytes);
/* Whether there is memory to add the items or variables of ${request} to ${core}. Workers may
 * use part of the memory that is otherwise kept free. */
bool headroom_admits(struct dmonitor_core *core, const struct dmonitor_request *request);

#endif
