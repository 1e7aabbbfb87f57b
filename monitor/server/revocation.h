/*
 * revocation.h: applies a withdrawn use= or put= permission to clients that already hold or wait.
 * Such a client receives no further grant or variable. An owner keeps the monitor until it
 * exits, because it may be in its critical section.
 */
#ifndef DMONITOR_REVOCATION_H
#define DMONITOR_REVOCATION_H

#include "monitor/core/core.h"
#include "monitor/keys/keys.h"
#include "monitor/transport/transport.h"

struct revocation {
	const struct keys *keys;
	const struct dmonitor_core *core;
	struct dmonitor_transport *transport;
	/* Steps the core, records the event and sends the replies; returns 0 or ENOMEM. */
	int (*step)(void *context, struct dmonitor_event *event);
	void *context;
	bool returning; /* the current message may move its client to a new connection */
};

/* Check every connected client, after a reload of the key file. */
void revocation_after_reload(const struct revocation *revocation);

/* Call these around the step of each message ${event} from the client with ${key}. They cover
 * clients that were disconnected during a reload or a restart, and owners that exit. The first
 * returns ENOMEM if the message must not be served. */
int revocation_before_message(struct revocation *revocation, const char *key,
                              const struct dmonitor_event *event);
void revocation_after_message(const struct revocation *revocation, const char *key,
                              const struct dmonitor_event *event);

#endif
