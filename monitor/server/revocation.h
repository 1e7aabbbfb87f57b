/* revocation.h: applies the loss of a use= or put= permission to clients that already hold or wait
 * for a monitor. They receive no further grant or variable. An owner keeps the monitor until it
 * exits, because it may be in its critical section. */
#ifndef DMONITOR_REVOCATION_H
#define DMONITOR_REVOCATION_H

#include "monitor/core/core.h"
#include "monitor/keys/keys.h"
#include "monitor/transport/transport.h"

struct revocation {
	const struct keys *keys;
	const struct dmonitor_core *core;
	struct dmonitor_transport *transport;
	/* Passes ${event} to the core, records it and sends the replies; returns 0 or ENOMEM. */
	int (*step)(void *context, struct dmonitor_event *event);
	void *context;
	bool returning; /* the current message may move its client to a new connection */
};

/* Check every connected client, after a reload of the key file. */
void revocation_after_reload(const struct revocation *revocation);

/* Call these before and after the core handles the message ${event} from the client with ${key}.
 * They catch clients that were disconnected when the permissions changed, and release the monitor
 * after a forbidden EXIT. If the first returns ENOMEM, do not serve the message. */
int revocation_before_message(struct revocation *revocation, const char *key,
                              const struct dmonitor_event *event);
void revocation_after_message(const struct revocation *revocation, const char *key,
                              const struct dmonitor_event *event);

#endif
