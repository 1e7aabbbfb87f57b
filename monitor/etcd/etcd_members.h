/* etcd_members.h: requests to an etcd cluster, with failover from one member to the next. */
#ifndef DMONITOR_ETCD_MEMBERS_H
#define DMONITOR_ETCD_MEMBERS_H

#include "etcd_http.h"

struct etcd_members;

/* ${list} is HOST:PORT,HOST:PORT,... and ${encrypted} selects TLS. ${on_wait} is called regularly
 * during all requests. Returns 0 or ENOMEM. */
int etcd_members_open(const char *list, bool encrypted, void (*on_wait)(void *context),
                      void *context, struct etcd_members **members);
void etcd_members_close(struct etcd_members *members); /* ${members} may be NULL */

/* Call etcd_http_ask() on the current member; time out after 1 s plus ${work_ms} without progress.
 * After a temporary error, etcd may have executed the request; later calls use the next member. */
int etcd_members_post(struct etcd_members *members, const char *path, const char *request,
                      int64_t work_ms, cJSON **response);

/* Renew a lease. This uses a separate connection, so it also works during a slow request. */
int etcd_members_renew(struct etcd_members *members, int64_t lease);

/* The size of the current member's database; 0 for figures that it does not report. */
struct etcd_usage {
	int64_t size_bytes, used_bytes, quota_bytes;
};

struct etcd_usage etcd_members_usage(struct etcd_members *members);

struct etcd_fault {
	char text[1024];
	const char *remedy;
};

const struct etcd_fault *etcd_members_fault(const struct etcd_members *members);

void etcd_members_limit(struct etcd_members *members, size_t max_bytes);

#endif
