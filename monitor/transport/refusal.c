/* refusal.c: logs refused connections, and notifies clients of the connection limit. */
#include "refusal.h"

#include <string.h>

#include "monitor/base/clock.h"
#include "monitor/wire/endpoint.h"
#include "monitor/wire/wire_text.h"
#include "monitor/wire/zmtp.h"
#include "monitor/tls/tls.h"
#include "server_log.h"

#define QUIET_NS (10 * DMONITOR_NS_PER_S)

static bool name_peer(int descriptor, char peer[ENDPOINT_TCP_BYTES])
{
	struct sockaddr_storage address;
	socklen_t size_bytes = sizeof(address);

	return getpeername(descriptor, (struct sockaddr *)&address, &size_bytes) == 0 &&
	       endpoint_write_tcp((struct sockaddr *)&address, size_bytes, peer);
}

void refusal_log(enum refusal reason, int descriptor)
{
	static const char *const texts[REFUSALS] = {
		[REFUSAL_VERSION] =
		    "uses ZMTP 2 or older, or another protocol; the server requires "
		    "ZMTP 3 (ZeroMQ 4 or later)",
		[REFUSAL_MECHANISM] = "uses the wrong security mechanism; curve+ endpoints require "
		                      "CURVE, and all others NULL",
		[REFUSAL_SOCKET_TYPE] = "uses the wrong socket type; use REQ or DEALER",
		[REFUSAL_TLS] = "uses TLS, which requires a tls+tcp:// endpoint",
		[REFUSAL_CONNECTIONS] = "exceeds the connection limit; raise --max-connections",
		[REFUSAL_DESCRIPTORS] =
		    "exceeds the limit on file descriptors; raise ulimit -n or LimitNOFILE",
		[REFUSAL_ERRORS] = "has sent too many invalid requests in a row (--max-refused)",
		[REFUSAL_UNREAD] = "has sent an incomplete message that exceeds --max-unread-kib",
	};
	static int64_t next_ns[REFUSALS];
	const int64_t now_ns = dmonitor_clock_now_ns();
	char peer[ENDPOINT_TCP_BYTES];

	if (now_ns < next_ns[reason])
		return;
	next_ns[reason] = now_ns + QUIET_NS;
	if (name_peer(descriptor, peer))
		server_log(LOG_WARNS, "connection refused: the peer at %s %s", peer, texts[reason]);
	else
		server_log(LOG_WARNS, "connection refused: a peer %s", texts[reason]);
}

void refusal_send_limit(int descriptor, bool tls)
{
	unsigned char greeting[ZMTP_GREETING_BYTES];

	zmtp_write_greeting(greeting);
	greeting[ZMTP_LIMIT_FLAG] = 1;
	send(descriptor, tls ? (const void *)TLS_LIMIT_ALERT : greeting,
	     tls ? sizeof(TLS_LIMIT_ALERT) - 1 : sizeof(greeting), MSG_NOSIGNAL | MSG_DONTWAIT);
}

void refusal_log_tls(const char *fault, int descriptor)
{
	enum { RECENT = 16 };
	static struct {
		uint64_t digest;
		int64_t next_ns;
	} recent[RECENT];
	const uint64_t digest = dmonitor_digest(0, fault, strlen(fault));
	const int64_t now_ns = dmonitor_clock_now_ns();
	char peer[ENDPOINT_TCP_BYTES];

	if (recent[digest % RECENT].digest == digest && now_ns < recent[digest % RECENT].next_ns)
		return;
	recent[digest % RECENT].digest = digest;
	recent[digest % RECENT].next_ns = now_ns + QUIET_NS;
	server_log(LOG_WARNS, "closed the TLS connection from %s: %s",
	           name_peer(descriptor, peer) ? peer : "a peer", fault);
}
