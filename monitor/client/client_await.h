/* client_await.h: sending a request in a locked push session, and waiting for its reply. */
#ifndef DMONITOR_CLIENT_AWAIT_H
#define DMONITOR_CLIENT_AWAIT_H

#include "client.h"

/* Compute the deadlines of ${request}. Its reply may be ${grace_ms} late; negative: no limit. */
struct limit dmonitor_limit_of(const dmonitor_session *session,
                               const struct dmonitor_request *request, int64_t grace_ms);

/* Return the time at which the current transfer counts as stalled, or 0 without a transfer. */
int64_t dmonitor_stall_end_ns(const dmonitor_session *session);

/* Send ${request} as soon as possible: 0, ESTALE or ENOMEM. */
int dmonitor_say(dmonitor_session *session, struct dmonitor_request *request);

/* The following functions return 0, ESTALE, ETIMEDOUT at ${due_ns}, or EINTR. While a long message
 * is in transit, they time out no earlier than ${grace_ms} after its last progress, or than
 * dmonitor_stall_end_ns(). With a ${grace_ms} of 0, they ignore the transfer. */

/* Wait until any abandoned request is resolved, which must happen before the next request. */
int dmonitor_settle(dmonitor_session *session, int64_t due_ns, int64_t grace_ms);
/* Wait until the session is connected. */
int dmonitor_await_link(dmonitor_session *session, int64_t due_ns);
int dmonitor_await(dmonitor_session *session, int64_t due_ns, int64_t grace_ms);
/* Give the link a moment to send a long request whose reply is not awaited. */
void dmonitor_await_sent(dmonitor_session *session);

/* Confirm a delivery with a heartbeat. */
void dmonitor_send_receipt(dmonitor_session *session);
/* Wait for the reply to a request that a signal handler or ${limit} can cancel. After a signal,
 * wait for another ${grace_ms}. On EINPROGRESS, the caller must call dmonitor_suspend(). */
int dmonitor_await_or_cancel(dmonitor_session *session, struct limit *limit, int64_t grace_ms);

/* client_suspend.c */

/* Leave the request on the monitor or queue ${name} pending, and return EINPROGRESS. If it succeeds
 * but the call stays suspended, the library gives back the grant or the delivery to ${handle},
 * signals ${condition} unless it is empty, and changes the reply to "cancelled". */
int dmonitor_suspend(dmonitor_session *session, const struct limit *limit, const char *name,
                     uint64_t handle, const char *condition);
/* If the request of *${limit} on ${name} is suspended, continue it with its original limit. */
bool dmonitor_resume(dmonitor_session *session, const char *name, struct limit *limit);
/* Return EALREADY if the session has a suspended call, and 0 otherwise. */
int dmonitor_check_not_suspended(dmonitor_session *session);
#endif
