/*
 * dmonitor_binding.h: support for language bindings and wrappers of dmonitor.h.
 *
 * These functions implement nested transactions, cancellation and ownership tests in the C++ and
 * Python interfaces. The rules in dmonitor.h on results, threads and errors apply.
 */
#ifndef DMONITOR_BINDING_H
#define DMONITOR_BINDING_H

#include "dmonitor.h"

#ifdef __cplusplus
extern "C" {
#endif

/**
 * dmonitor_savepoint(monitor, level), dmonitor_rollback_to(monitor, level):
 * Save and restore the variable changes and deferred signals of the current critical section.
 * ${level} is the nesting depth, starting at 0; lower levels need not exist. dmonitor_savepoint()
 * replaces the savepoint of that level. dmonitor_rollback_to() keeps it, so the call can be
 * repeated. Both remove all deeper savepoints. Releasing the monitor by exit or wait removes all
 * savepoints, and so does dmonitor_rollback(). If ${level} does not exist, dmonitor_rollback_to()
 * is equivalent to dmonitor_rollback(). It never fails because of a limit or a lack of memory.
 *
 * Owns     a rollback invalidates the results of dmonitor_get() and dmonitor_next().
 * Blocks   never.
 * Errors   EPERM  the caller is not the owner
 */
DMONITOR_API int dmonitor_savepoint(dmonitor *monitor, unsigned level);
DMONITOR_API int dmonitor_rollback_to(dmonitor *monitor, unsigned level);

/* Return a counter, initially 0, in which a binding can keep the nesting depth of the transactions
 * on ${monitor}. The library does not use it. ${monitor} must not be NULL. */
DMONITOR_API unsigned *dmonitor_nesting(dmonitor *monitor);

/**
 * dmonitor_interrupt_on(eventfd):
 * Let other threads interrupt the calling thread through the non-blocking ${eventfd}; -1 turns this
 * off. Whenever a call of this thread waits under DMONITOR_INTERRUPTIBLE and the eventfd is
 * readable, the library reads it and behaves as if a signal handler had run. Other waits leave the
 * eventfd unread, as may a call whose reply arrives immediately.
 *
 * Owns     the caller must keep ${eventfd} open until it sets another one or -1.
 * Blocks   never.
 */
DMONITOR_API void dmonitor_interrupt_on(int eventfd);

/**
 * dmonitor_suspend_after(session, slice_ms), dmonitor_withdraw(session):
 * Let an interpreter run its signal handlers while a request keeps its queue position. With a
 * positive ${slice_ms}, an enter, a wait, or a put, get, reserve or join on a server queue returns
 * EINPROGRESS after that time, or when a signal handler would otherwise cancel it. The call is
 * then suspended. Repeat it, without the items that it has added, to continue it with the original
 * timeout. After dmonitor_withdraw(), the repeated call behaves as if a signal handler had
 * interrupted it. A call with a timeout of 0 is suspended only while a long message is in
 * transit, and no call is suspended in a session that polls or records a history.
 *
 * A suspended call must not block other clients. So if the server grants one that has been
 * suspended for ${slice_ms} or more, the library releases the monitor or gives the items back, and
 * the repeated call returns EINTR. Only dmonitor_wait_for() keeps the monitor.
 *
 * Acquiring a read-write lock can be suspended too. A writer that is suspended while it waits for
 * readers keeps later clients waiting until its call is repeated. A session with a positive
 * ${slice_ms} must not use semaphores, barriers, or buffers other than queues.
 *
 * Until the call ends, other calls that would send a request in this session return EALREADY.
 * dmonitor_withdraw() returns whether the session has a suspended call.
 */
DMONITOR_API void dmonitor_suspend_after(dmonitor_session *session, int64_t slice_ms);
DMONITOR_API bool dmonitor_withdraw(dmonitor_session *session);

/**
 * dmonitor_wait_or_leave(monitor, condition, timeout_ms, forward):
 * Like dmonitor_wait_for(), for a caller that can start again without the monitor. With ${forward},
 * a wakeup that the caller does not receive is passed on to the next waiter on ${condition}.
 *
 * Errors   after these two, the caller does not hold the monitor:
 *          ECONNABORTED  the server has been silent for half a second after the timeout or a signal
 *                        handler. A wait that writes variables or signals waits for the server
 *          ECANCELED     the call was granted while it was suspended; the variables were written
 */
DMONITOR_API int dmonitor_wait_or_leave(dmonitor *monitor, const char *condition,
                                        int64_t timeout_ms, bool forward);

/* Like dmonitor_exit() with DMONITOR_ASYNC_EXIT, whatever the handle's flags. */
DMONITOR_API int dmonitor_exit_async(dmonitor *monitor);

/* Like dmonitor_peek(), but return ECONNABORTED if no reply arrives within ${timeout_ms}. */
DMONITOR_API int dmonitor_peek_for(dmonitor *monitor, const char *variable, void *value,
                                   size_t room_bytes, size_t *size_bytes, int64_t timeout_ms);

/* Return the underlying monitor that the caller holds for ${lock}, or NULL if it has not acquired
 * the lock. Use it only for queries such as dmonitor_check(), and only until the unlock. */
struct dmonitor_rwlock;
DMONITOR_API dmonitor *dmonitor_rwlock_monitor(const struct dmonitor_rwlock *lock);

/* Like dmonitor_token(), but also return the token while the library reconnects and ownership is
 * unconfirmed. The result is 0 if the caller has not entered the monitor or the session is lost. */
DMONITOR_API uint64_t dmonitor_latest_token(const dmonitor *monitor);

/* The abandoned flag tells an owner that an earlier owner crashed, and an exit normally clears it.
 * With ${keep}, exits through this handle leave it set, so that the next owner can do the repairs.
 * Return the previous setting. ${monitor} must not be NULL. No effect in a polling session. */
DMONITOR_API bool dmonitor_keep_abandoned(dmonitor *monitor, bool keep);

#ifdef __cplusplus
}
#endif

#endif
