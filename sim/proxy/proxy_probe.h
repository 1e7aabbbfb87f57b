/* proxy_probe.h: measures the round-trip time through a proxy, acting as both client and server. */
#ifndef SIM_PROXY_PROBE_H
#define SIM_PROXY_PROBE_H

#include "proxy.h"

/* Time round trips through the proxy's ${port}, which forwards to ${listener}, and return their
 * median. Errors: ETIMEDOUT, EPIPE, and those of socket(2). */
int proxy_probe(uint16_t port, int listener, const struct proxy_delay *delay, int64_t *median_ns);

/* The approximate duration of proxy_probe(). */
int64_t proxy_probe_ns(const struct proxy_delay *delay);

#endif
