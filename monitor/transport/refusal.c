/* refusal.c: see refusal.h. */
#include "refusal.h"

#include <stdio.h>

#include "monitor/base/clock.h"
#include "monitor/wire/endpoint.h"
#include "server_log.h"

#define QUIET_NS (10 * DMONITOR_NS_PER_S)

void refusal_log(enum refusal reason, int descriptor)
{
	static const char *const texts[REFUSALS] = {
		[REFUSAL_VERSION] =
		    "uses ZMTP 2 or older, or another protocol; the server requires "
		    "ZMTP 3 (ZeroMQ 4 or later)",
		[REFUSAL_MECHANISM] = "uses the wrong security mechanism; curve+ endpoints require "
		                      "CURVE, and all others NULL",
		[REFUSAL_SOCKET_TYPE] = "uses the wrong socket type; use REQ or DEALER",
	};
	static int64_t next_ns[REFUSALS];
	const int64_t now_ns = dmonitor_clock_now_ns();
	struct sockaddr_storage address;
	socklen_t size_bytes = sizeof(address);
	char peer[ENDPOINT_TCP_BYTES];

	if (now_ns < next_ns[reason])
		return;
	next_ns[reason] = now_ns + QUIET_NS;
	if (descriptor >= 0 &&
	    getpeername(descriptor, (struct sockaddr *)&address, &size_bytes) == 0 &&
	    endpoint_write_tcp((struct sockaddr *)&address, size_bytes, peer))
		server_log(LOG_WARNS, "connection refused: the peer at %s %s", peer, texts[reason]);
	else
		server_log(LOG_WARNS, "connection refused: a peer %s", texts[reason]);
}
