/* client_await.h: sending a request and waiting for the reply, in a session that does not poll. The
 * caller must hold the session's lock. */
#ifndef DMONITOR_CLIENT_AWAIT_H
#define DMONITOR_CLIENT_AWAIT_H

#include "client.h"

/* Compute the deadlines of ${request}. Its reply may be ${grace_ms} late; negative: no limit. */
struct limit dmonitor_limit_of(const dmonitor_session *session,
                               const struct dmonitor_request *request, int64_t grace_ms);

/* Return when the long message in transit will count as stalled, or 0 if there is none. */
int64_t dmonitor_stall_end_ns(const dmonitor_session *session);

/* Send ${request} as soon as possible: 0, ESTALE or ENOMEM. */
int dmonitor_say(dmonitor_session *session, struct dmonitor_request *request);

/* The following functions return 0, ESTALE, EINTR, or ETIMEDOUT at ${due_ns}. Unless ${grace_ms} is
 * 0, a large message in transit postpones the timeout: to ${grace_ms} after its last progress or to
 * dmonitor_stall_end_ns(), whichever is later. */

/* Wait for the outcome of any request that an earlier call gave up on. Call before a new one. */
int dmonitor_settle(dmonitor_session *session, int64_t due_ns, int64_t grace_ms);
int dmonitor_await_link(dmonitor_session *session, int64_t due_ns);
int dmonitor_await(dmonitor_session *session, int64_t due_ns, int64_t grace_ms);
/* Give the link a moment to send a long request whose reply is not awaited. */
void dmonitor_await_sent(dmonitor_session *session);

/* Send a heartbeat, which tells the server that the queue items it delivered have arrived. */
void dmonitor_send_receipt(dmonitor_session *session);
/* Wait for the reply to a request that a signal handler or ${limit} can cancel. After a signal,
 * wait for another ${grace_ms}. On EINPROGRESS, the caller must call dmonitor_suspend(). */
int dmonitor_await_or_cancel(dmonitor_session *session, struct limit *limit, int64_t grace_ms);

/* client_suspend.c */

/* Return EINPROGRESS, and leave the request on the monitor or queue ${name} pending until the
 * program repeats the call. If the request succeeds and the program does not come back, others
 * would be blocked. The library then releases the monitor, or returns the items to the queue
 * ${handle}. It passes the wakeup on to ${condition} (unless ""), and records "cancelled". */
int dmonitor_suspend(dmonitor_session *session, const struct limit *limit, const char *name,
                     uint64_t handle, const char *condition);
/* If a call of limit->action on ${name} is suspended, restore its *${limit} and return true. */
bool dmonitor_resume(dmonitor_session *session, const char *name, struct limit *limit);
/* Return EALREADY if the session has a suspended call, and 0 otherwise. */
int dmonitor_check_not_suspended(dmonitor_session *session);
#endif
