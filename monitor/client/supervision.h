/* supervision.h: for a program that holds a monitor on behalf of other processes. */
#ifndef DMONITOR_SUPERVISION_H
#define DMONITOR_SUPERVISION_H

#include "monitor/dmonitor.h"

/* How long a message in transit may make no progress. This allows for several TCP retransmits. */
enum { DMONITOR_STALL_MS = 5000 };

struct dmonitor_grant {
	uint64_t token;
	bool abandoned;
	bool counts_suspend; /* the lease also runs while this machine is suspended */
};

/* Describe the last grant of ${monitor}. Unlike dmonitor_token() and dmonitor_abandoned(), the
 * result does not change while the library reconnects. */
struct dmonitor_grant dmonitor_last_grant(const dmonitor *monitor);

/* Like dmonitor_disconnect(), but the server marks the session's monitors as abandoned. Not for
 * polling sessions or lent monitors. */
void dmonitor_abandon(dmonitor_session **session);

/* Whether the last request timed out because a newly started server is not granting yet. */
bool dmonitor_met_holdoff(const dmonitor_session *session);

/* Call ${callback}, with the session locked, whenever a long message makes progress. */
void dmonitor_on_progress(dmonitor_session *session, void (*callback)(void));

#endif
