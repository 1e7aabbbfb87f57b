/*
 * etcd_quota.h: stops a run before it fills an existing etcd, which keeps every revision until its
 * operator compacts it, and refuses all writes at its quota. A worker reads the database's size
 * whenever it has sent a small share of the remaining space, so a large quota costs few requests.
 */
#ifndef PERF_ENGINES_ETCD_QUOTA_H
#define PERF_ENGINES_ETCD_QUOTA_H

#include "etcd_gateway.h"

struct etcd_quota {
	struct etcd_http *http; /* NULL: the server is private, and compacts itself */
	double writers;
	double share_bytes;  /* how much the worker may send before it reads the size again */
	double recent_bytes; /* bytes sent since recent_ns; the size may not include them yet */
	int64_t recent_ns;
};

void etcd_quota_init(struct etcd_quota *quota, const struct engine_setup *setup,
                     struct etcd_http *http);

/* Call before each request that may write. ENOTSUP, with the cause in ${error}: do not send it. */
int etcd_quota_spend(struct etcd_quota *quota, size_t request_bytes, char *error,
                     size_t error_bytes);

#endif
