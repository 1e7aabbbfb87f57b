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

/* Like dmonitor_token(), but also return the token while the library reconnects and ownership is
 * unconfirmed. The result is 0 if the caller has not entered the monitor or the session is lost. */
DMONITOR_API uint64_t dmonitor_latest_token(const dmonitor *monitor);

/* With ${keep}, every exit of this handle passes the result of dmonitor_abandoned() on to the next
 * owner. Use this if the caller repairs nothing. Return the previous setting. ${monitor} must not
 * be NULL. The setting has no effect in a polling session. */
DMONITOR_API bool dmonitor_keep_abandoned(dmonitor *monitor, bool keep);

#ifdef __cplusplus
}
#endif

#endif
