/* client_await.h: sending a request in a locked push session, and waiting for its reply. */
#ifndef DMONITOR_CLIENT_AWAIT_H
#define DMONITOR_CLIENT_AWAIT_H

#include "client.h"

/* The timeout of a request. The server counts it from the arrival of the request, which a reconnect
 * delays. In that case the library cancels the request when the time is up. */
struct limit {
	int64_t end_ns; /* INT64_MAX: the library does not cancel */
	int64_t links;  /* identifies the connection at the start of the call; 0: there was none */
	bool cancelled;
	bool interrupted; /* before the request was sent */
};

struct limit dmonitor_limit_of(const dmonitor_session *session, int64_t timeout_ms);

/* Send ${request} as soon as possible: 0, ESTALE or ENOMEM. */
int dmonitor_say(dmonitor_session *session, struct dmonitor_request *request);

/* The following functions return 0, ESTALE, ETIMEDOUT at ${due_ns}, or EINTR. */

/* Wait until an abandoned request is resolved. No reply in the sequence can be awaited before. */
int dmonitor_settle(dmonitor_session *session, int64_t due_ns);
/* Wait until the session is connected. */
int dmonitor_await_link(dmonitor_session *session, int64_t due_ns);
int dmonitor_await(dmonitor_session *session, int64_t due_ns);
/* Wait for the reply to a request that a signal handler or ${limit} can cancel. After a handler,
 * the reply has ${grace_ms}. */
int dmonitor_await_or_cancel(dmonitor_session *session, struct limit *limit, int64_t due_ns,
                             int64_t grace_ms);

#endif
