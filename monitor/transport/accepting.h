/* accepting.h: the transport's listening sockets: accepting, throttling and refusing connections.
 */
#ifndef DMONITOR_ACCEPTING_H
#define DMONITOR_ACCEPTING_H

#include "peers.h"

/* Accept the connections that wait at the listener ${source}. */
void accepting_take(struct dmonitor_transport *transport, const struct source *source);

/* Charge ${cost_ns} of CPU time to the budget for new connections. */
void accepting_charge(struct dmonitor_transport *transport, int64_t cost_ns);

/* The connection of ${peer} has ended. If it is a TLS client that may return, allow for that. */
void accepting_expect_return(struct dmonitor_transport *transport, const struct peer *peer);

/* End a pause in accepting. If an endpoint cannot be reopened, the transport stays `resting`. */
void accepting_resume(struct dmonitor_transport *transport);

void accepting_free(struct dmonitor_transport *transport);

#endif
