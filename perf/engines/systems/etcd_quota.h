/* etcd_quota.h: stops a run before it fills a user's etcd. etcd keeps every revision until it is
 * compacted, and refuses all writes at its quota. To save requests, a worker rereads the database
 * size only after it has used a small share of the remaining space. */
#ifndef PERF_ENGINES_ETCD_QUOTA_H
#define PERF_ENGINES_ETCD_QUOTA_H

#include "etcd_gateway.h"

struct etcd_quota {
	struct etcd_http *http; /* NULL: no checks, as the server is ours or has no quota */
	double writers;
	double share_bytes;  /* how much the worker may send before it reads the size again */
	double recent_bytes; /* bytes sent since recent_ns; the size may not include them yet */
	int64_t recent_ns;
};

void etcd_quota_init(struct etcd_quota *quota, const struct engine_setup *setup,
                     struct etcd_http *http);

/* Call before each write request. Returns ENOTSUP, with ${error} set, if etcd is too full. */
int etcd_quota_spend(struct etcd_quota *quota, size_t request_bytes, char *error,
                     size_t error_bytes);

#endif
