/* accepting.h: the transport's listening sockets: accepting, throttling and refusing connections.
 */
#ifndef DMONITOR_ACCEPTING_H
#define DMONITOR_ACCEPTING_H

#include "peers.h"

/* Accept the connections that wait at the socket ${listener}. */
void accepting_take(struct dmonitor_transport *transport, int listener);

/* End a pause in accepting. If an endpoint cannot be reopened, the transport stays `resting`. */
void accepting_resume(struct dmonitor_transport *transport);

void accepting_free(struct dmonitor_transport *transport);

#endif
