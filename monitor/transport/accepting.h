/* accepting.h: accepts, throttles and refuses connections at the listening sockets. */
#ifndef DMONITOR_ACCEPTING_H
#define DMONITOR_ACCEPTING_H

#include "peers.h"

void accepting_take(struct dmonitor_transport *transport, const struct source *source);

/* Charge ${cost_ns} of CPU time to the budget for new connections. */
void accepting_charge(struct dmonitor_transport *transport, int64_t cost_ns);

/* ${peer} has disconnected. If it used TLS, allow extra CPU time for its reconnect handshake. */
void accepting_expect_return(struct dmonitor_transport *transport, const struct peer *peer);

/* End a pause in accepting. The pause continues if an endpoint cannot be reopened. */
void accepting_resume(struct dmonitor_transport *transport);

void accepting_free(struct dmonitor_transport *transport);

#endif
