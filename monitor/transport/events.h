/* events.h: waiting for the transport's sockets and signals. Only for transport.c. */
#ifndef DMONITOR_EVENTS_H
#define DMONITOR_EVENTS_H

#include "peers.h"

/* Block SIGTERM, SIGINT and SIGHUP, and receive them as events: 0 or an errno value. */
int events_open_signals(struct dmonitor_transport *transport);

/* Wait for events until ${deadline_ns}, and record them in the transport and its peers. Return
 * whether there is anything to do. This sends nothing, because replies may await a commit. */
bool events_await(struct dmonitor_transport *transport, int64_t deadline_ns);

#endif
