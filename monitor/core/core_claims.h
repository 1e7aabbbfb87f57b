/* core_claims.h: read-only views of the monitors that clients hold or wait for. The server compares
 * them with the clients' permissions, and withdraws a claim with DMONITOR_EVENT_REVOKE. */
#ifndef DMONITOR_CORE_CLAIMS_H
#define DMONITOR_CORE_CLAIMS_H

#include "core.h"

enum dmonitor_claim_state {
	DMONITOR_CLAIM_PENDING, /* in the entry queue, or waiting on a condition */
	DMONITOR_CLAIM_GRANTED, /* the owner, but the client has not received the grant */
	DMONITOR_CLAIM_HELD,
	DMONITOR_CLAIM_LENT
};

struct dmonitor_claim {
	char process_id[DMONITOR_ID_BYTES + 1];
	char monitor_name[DMONITOR_NAME_BYTES + 1];
	enum dmonitor_claim_state state;
	bool session_waits; /* a session's WAIT for this monitor has not returned */
	bool is_put;        /* the claim is a pending PUT, and monitor_name names a queue */
};

/* Call ${visit} for each claim of the clients on ${peer}. It must not pass events to the core. */
void dmonitor_core_claims(const struct dmonitor_core *core, dmonitor_peer peer,
                          void (*visit)(void *context, const struct dmonitor_claim *claim),
                          void *context);

/* Store in ${claim} the sender's claim on the monitor that the message ${event} names or, for a
 * HELLO, the session's pending request. Return false if there is none. */
bool dmonitor_core_claim_of(const struct dmonitor_core *core, const struct dmonitor_event *event,
                            struct dmonitor_claim *claim);

/* Whether the message ${event} names a client that is disconnected or on another connection. */
bool dmonitor_core_is_elsewhere(const struct dmonitor_core *core,
                                const struct dmonitor_event *event);

/* Whether the message ${event} is its sender's latest request, and not an old duplicate or out of
 * sequence. Call this after the core has processed ${event}. */
bool dmonitor_core_is_latest(const struct dmonitor_core *core, const struct dmonitor_event *event);

/* Whether the message ${event} names a polling client that is on no other connection and does not
 * own the monitor. A poll then cannot return a grant. */
bool dmonitor_core_polls_outside(const struct dmonitor_core *core,
                                 const struct dmonitor_event *event);

/* The request on ${peer} that is postponed because another client has its process_id, or NULL. */
const struct dmonitor_request *dmonitor_core_deferred(const struct dmonitor_core *core,
                                                      dmonitor_peer peer);

#endif
