/*
 * etcd_leader.h: of all servers that share a name in etcd one leads: who has the key NAME/leader,
 * under a lease. What it writes it writes in turns, each one transaction, which only the leader can
 * take, and once, however often it is said.
 */
#ifndef DMONITOR_ETCD_LEADER_H
#define DMONITOR_ETCD_LEADER_H

#include "../wire/wire_text.h"
#include "etcd_members.h"

struct etcd_leader {
	struct etcd_members *members;
	const char *name;
	int64_t lease;
	int64_t created;    /* revision of the leader's key, */
	int64_t turns;      /* and version of the turn's */
	int64_t revision;   /* the latest known */
	int64_t renewed_ns; /* by our clock; the lease began later, by etcd's */
	int64_t page;       /* how much to read at a time */
};

/* After so long the lease is to be renewed, and after so long it may be over. */
#define ETCD_RENEW_NS   INT64_C(600000000)
#define ETCD_TRUSTED_NS INT64_C(1900000000)

/* Wait until no other server leads, and lead: 0; or an errno value. Tells on stderr what it waits
 * for where that is no server. */
int etcd_lead(struct etcd_leader *leader);

/* Let the next one lead. */
void etcd_lead_no_more(struct etcd_leader *leader);

/* Renew the lease: 0; ESTALE: another server may lead; or why it is not known. */
int etcd_renew(struct etcd_leader *leader);

/* Note ${value}, and do ${operations}, a list as in a transaction, in one turn: 0; ESTALE: another
 * server leads; or why it is not known. Then the same is to be said again. */
int etcd_take_turn(struct etcd_leader *leader, const char *value, const char *operations);

/* Read as the leader does: the "kvs" in *${rows}, to be deleted, of the keys of NAME/ that begin
 * with ${prefix} and come behind ${after}, which may be NULL. As above. */
int etcd_read(struct etcd_leader *leader, const char *prefix, const char *after, cJSON **rows);

/* Add an operation to a list of them: that the key NAME/${prefix}${rest} has ${bytes}; or, with
 * NULL, that it is gone; or that all keys are that begin with NAME/${prefix}. */
void etcd_add_put(struct dmonitor_text *operations, const struct etcd_leader *leader,
                  const char *prefix, const char *rest, const void *bytes, size_t size_bytes);
void etcd_add_clearing(struct dmonitor_text *operations, const struct etcd_leader *leader,
                       const char *prefix);
/* Move the operations of ${group}, if there are any, to ${operations}, as one. */
void etcd_add_group(struct dmonitor_text *operations, struct dmonitor_text *group);

#endif
