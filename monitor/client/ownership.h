/* ownership.h: internal calls on monitors, for the bounded buffer and sync/. */
#ifndef DMONITOR_OWNERSHIP_H
#define DMONITOR_OWNERSHIP_H

#include "monitor/dmonitor_binding.h"

/* Replace the deferred signals of a lent monitor that the caller holds. When the monitor is
 * returned, the server wakes the waiters on the ${count} conditions ${names} one by one, each after
 * the previous one exits. One waiter can often do all the work, and each futile wakeup costs a
 * message and a context switch. Return 0, ENOMEM, or ENOTSUP if the monitor is not lent. */
int dmonitor_give_turns(dmonitor *monitor, const char *const *names, size_t count);

/* Entering a lent monitor does not contact the server. If ${monitor} is lent, confirm its ownership
 * and its deferred writes with dmonitor_check(). Otherwise return 0. */
int dmonitor_confirm(dmonitor *monitor);

/* Whether dmonitor_withdraw() has been called for the session's suspended call. */
bool dmonitor_is_withdrawn(dmonitor_session *session);

/* Make the following calls part of one operation that must end by ${deadline_ns} (INT64_MAX: never)
 * even if the server is silent; 0 ends the operation. An exit, write, check, wait, or enter with a
 * timeout of 0 returns ECONNABORTED a second after it. Its request stays in flight. After such a
 * wait the caller must exit, and its view of the variables is out of date. A polling session
 * ignores the deadline. */
void dmonitor_set_deadline(dmonitor_session *session, int64_t deadline_ns);

/* Override DMONITOR_INTERRUPTIBLE for enter and wait. Repeating an interrupted call instead would
 * lose its queue position. */
void dmonitor_ignore_signals(dmonitor *monitor, bool ignore);

/* Ask whether ${token} belongs to the current owner, which may be any client: 0, EPERM, or an error
 * of dmonitor_peek_for(). The session must not poll. */
int dmonitor_check_token(dmonitor *monitor, uint64_t token, int64_t timeout_ms);

/* Have the server store the changed variables now; the caller keeps the monitor. A server that is
 * not known to support WRITE receives them with the next exit instead. The result is then ENOTSUP
 * if that exit is asynchronous, because it would not report a refusal. Other errors are those of
 * dmonitor_exit(). */
int dmonitor_write_now(dmonitor *monitor);

#endif
