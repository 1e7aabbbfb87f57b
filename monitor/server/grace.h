/* grace.h: the grace period in which clients reconnect after a restart, a takeover or a suspension.
 * It is extended while the server delays clients, and while more keep reconnecting. Pure. */
#ifndef DMONITOR_GRACE_H
#define DMONITOR_GRACE_H

#include <stddef.h>
#include <stdint.h>

struct grace {
	int64_t period_ns;
	int64_t outage_ns;
	int64_t due_ns; /* time of the next sample; INT64_MAX: no grace period is running */
	int64_t sampled_ns;
	int64_t end_ns;
	int64_t limit_ns;    /* upper bound on end_ns */
	int64_t progress_ns; /* when a client last reconnected */
	int64_t delay_ns;    /* delay caused by the server, not yet added to end_ns */
	size_t min_absent;
	bool resumed; /* a suspension has ended since the last sample */
};

enum grace_change {
	GRACE_UNCHANGED,
	GRACE_EXTENDED, /* end_ns has moved */
	GRACE_STALLED   /* as above, but due to a server stall: the clients' leases restart too */
};

/* Begin the grace period of a server that has started at ${now_ns}. */
void grace_init(struct grace *grace, int64_t period_ms, int64_t outage_ms, int64_t now_ns);

/* A suspension has ended: the next sample is due now, and starts a new grace period. */
void grace_resume(struct grace *grace);

/* Extend the grace period if necessary; call this at due_ns. ${absent} is the number of
 * disconnected sessions, and ${backlog} is true if new connections are waiting for the server. */
enum grace_change grace_sample(struct grace *grace, int64_t now_ns, size_t absent, bool backlog);

#endif
