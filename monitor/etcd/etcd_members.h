/* etcd_members.h: an etcd of several members: who does not answer is followed by the next one. */
#ifndef DMONITOR_ETCD_MEMBERS_H
#define DMONITOR_ETCD_MEMBERS_H

#include "etcd_http.h"

struct etcd_members;

/* ${list} has HOST:PORT of each, between commas; over TLS if ${encrypted}. ${meanwhile} is called
 * regularly during all requests. 0, ENOMEM. */
int etcd_members_open(const char *list, bool encrypted, void (*meanwhile)(void *context),
                      void *context, struct etcd_members **members);
void etcd_members_close(struct etcd_members *members); /* may be NULL */

/* As etcd_http_ask(), of one member. The request times out when it makes no progress for a second
 * plus ${work_ms}. After a temporary error it may have been executed, and the next member is used.
 */
int etcd_members_ask(struct etcd_members *members, const char *path, const char *request,
                     int64_t work_ms, cJSON **answer);

/* Renew a lease over a separate connection, so that ${meanwhile} can do so during a slow request.
 */
int etcd_members_renew(struct etcd_members *members, int64_t lease);

/* The database of the present member; 0 where it does not report a figure. */
struct etcd_usage {
	int64_t size_bytes, used_bytes, quota_bytes;
};

struct etcd_usage etcd_members_usage(struct etcd_members *members);

/* The last failure, from etcd_http_fault() and etcd_http_remedy(). */
struct etcd_fault {
	char text[1024];
	const char *remedy;
};

const struct etcd_fault *etcd_members_fault(const struct etcd_members *members);

/* As etcd_http_limit(), for etcd_members_ask(). */
void etcd_members_limit(struct etcd_members *members, size_t max_bytes);

#endif
