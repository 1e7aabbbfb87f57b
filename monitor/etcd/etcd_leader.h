/*
 * etcd_leader.h: leader election among the servers that share a name in etcd. The leader writes in
 * turns: transactions that succeed only for the leader, and only once however often they are sent.
 *
 *   NAME/leader     the leader's host and pid, under its lease
 *   NAME/turn       "PIECES PHASE" (see struct etcd_leader), set by each turn; 0.2.0 omits PHASE
 *   NAME/server     "FORMAT IDENTITY"
 *   NAME/step-down  an operator's request: empty, until a standby adds its name as successor
 *
 * Each function makes one attempt, and returns a result of etcd_http.h. ESTALE means that this
 * process is not the leader. Times are from dmonitor_clock_boot_ns(), which includes system
 * suspend.
 */
#ifndef DMONITOR_ETCD_LEADER_H
#define DMONITOR_ETCD_LEADER_H

#include "etcd_json.h"
#include "etcd_members.h"

/* The leader renews its lease and writes to etcd at least every ETCD_RENEW_NS. It replies to
 * clients only if both succeeded within the last ETCD_TRUSTED_NS. A new leader waits ETCD_FENCE_NS
 * after its predecessor's last write, so the two never reply at the same time. */
#define ETCD_RENEW_NS   INT64_C(600000000)
#define ETCD_TRUSTED_NS INT64_C(1900000000)
#define ETCD_FENCE_NS   INT64_C(2000000000)

enum etcd_phase { ETCD_STARTING, ETCD_ACTIVE, ETCD_STOPPED, ETCD_NO_PHASE };

struct etcd_leader {
	struct etcd_members *members;
	const char *name;
	struct etcd_key claim, turn, server, step_down; /* as last read; claim is NAME/leader */
	struct etcd_key rival; /* NAME/leader as last seen while another server led */
	int64_t turn_seen_ns;  /* when etcd_poll() last saw NAME/turn change */
	size_t pieces;         /* how many parts of a large committed change are in NAME/pieces/ */
	enum etcd_phase phase;
	int64_t lease;
	int64_t renewed_ns; /* when the last successful renewal was sent */
	int64_t fence_ns;   /* the previous leader may reply to clients until then */
	bool leads;
	bool foreign_writes; /* another program wrote to etcd between two of our writes */
	bool rolled_back;    /* etcd has lost a write that it had confirmed */
};

/* Run ${operations}, which are then freed, in a transaction. ${response} may be NULL. */
int etcd_transact(struct etcd_leader *leader, struct dmonitor_text *operations, int64_t work_ms,
                  cJSON **response);

/* Check that all keys under NAME/ may be written, without changing any. */
int etcd_check_permission(struct etcd_leader *leader);

/* Read the keys leader, turn, server and step-down. Only for a process that does not lead. */
int etcd_poll(struct etcd_leader *leader);

/* After etcd_poll(): become the leader if there is none. */
int etcd_lead(struct etcd_leader *leader);

/* Let the next server lead. No reply may be sent to a client afterwards. */
void etcd_resign(struct etcd_leader *leader);

/* Run ${operations} if we still lead. After a temporary error, retry with the same operations. */
int etcd_take_turn(struct etcd_leader *leader, const struct dmonitor_text *operations);

/* Handover: the operator requests it, a standby volunteers, and the leader checks for one. */
int etcd_request_step_down(struct etcd_leader *leader);
int etcd_volunteer(struct etcd_leader *leader);
bool etcd_has_successor(const struct etcd_leader *leader);

#endif
