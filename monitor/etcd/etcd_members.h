/* etcd_members.h: an etcd of several members: who does not answer is followed by the next one. */
#ifndef DMONITOR_ETCD_MEMBERS_H
#define DMONITOR_ETCD_MEMBERS_H

#include <stdbool.h>

#include "etcd_http.h"

struct etcd_members;

/* ${list} has HOST:PORT of each, between commas; over TLS if ${encrypted}. An answer may take a
 * second. 0, ENOMEM. */
int etcd_members_open(const char *list, bool encrypted, struct etcd_members **members);
void etcd_members_close(struct etcd_members *members); /* may be NULL */

/* As etcd_http_ask(), of one member. After an error the next one is asked, and what was asked for
 * may have been done. */
int etcd_members_ask(struct etcd_members *members, const char *path, const char *request,
                     cJSON **answer);

/* How much of its quota the present member has taken, in percent; 0 where it does not tell. */
int etcd_members_percent_full(struct etcd_members *members);

/* Why the last request failed, in words. */
const char *etcd_members_fault(const struct etcd_members *members);

#endif
