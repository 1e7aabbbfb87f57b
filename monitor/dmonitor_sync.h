/*
 * dmonitor_sync.h: a distributed semaphore, barrier and read-write lock that tolerate crashes.
 *
 * Processes on any machine that open the same name on the same server share the same object. A name
 * is any non-empty string, of any length. Semaphores, barriers, read-write locks and monitors have
 * separate namespaces.
 *
 * The rules in dmonitor.h on results, threads, timeouts and common errors apply, and
 * dmonitor_error() also describes failures of these calls. A handle belongs to the thread that uses
 * its session, and must be closed before the session is disconnected. After fork(), calls on an
 * inherited handle return EINVAL in the child, and closing the handle there only frees it. Two
 * handles in one session count as two participants.
 *
 * A participant has failed if it is killed, is disconnected for too long, or exits without closing
 * its handle. The server detects a killed process immediately on a direct connection. It detects a
 * stopped process, an unreachable machine or a crash behind a proxy when the lease expires.
 *
 * Closing the last handle removes the object from the server, including what failed participants
 * left, so a program can use one name per database row. A semaphore or barrier also uses the
 * names NAME/1, NAME/2 and so on: do not give these to other objects of the same kind.
 *
 * A timeout of 0 requests a non-blocking attempt. Each object is built on a monitor, which other
 * clients hold briefly during their calls. Even with a timeout below 100 ms, a call waits up to 100
 * ms for that monitor, so it fails only if the object itself is unavailable.
 *
 * Any call that waits may also fail with these errors, and then has no effect:
 *          EINTR         only with DMONITOR_INTERRUPTIBLE
 *          ECONNABORTED  the server did not reply in time; the call ends at most about a second
 *                        after its timeout. If the server executed the request, the library rolls
 *                        it back, at the latest in the next call on the handle or in its close
 * Calls without a timeout, including release, unlock and close, wait until an outage ends or the
 * session is lost, unless their description gives a limit.
 */
#ifndef DMONITOR_SYNC_H
#define DMONITOR_SYNC_H

#include <stdbool.h>
#include <stdint.h>

#include "dmonitor.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef struct dmonitor_semaphore dmonitor_semaphore; /* a semaphore handle and its permits */
typedef struct dmonitor_barrier dmonitor_barrier;     /* one party of a barrier */
typedef struct dmonitor_rwlock dmonitor_rwlock;       /* one reader or writer of a lock */

/*
 * The semaphore: a fixed number of permits, each of which belongs to the handle that acquired it. A
 * permit becomes available again when the holder releases it, closes its handle, or fails. Permits
 * are granted in FIFO order, so small requests cannot starve a large one.
 *
 * Acquire and release each enter and exit a monitor once. That costs 3 messages with an
 * asynchronous exit or 4 with a confirmed exit, plus 2 if the caller has to wait. The first waiter
 * checks every 100 ms, plus 1 ms per participant, whether the permit holders are alive, at a cost
 * of 2 messages per holder; the other waiters check less often. Each call scans all open handles of
 * the semaphore, so it suits hundreds of handles, not many thousands.
 */

/**
 * dmonitor_semaphore_open(session, name, permits, semaphore):
 * Open the semaphore ${name}, whose total number of permits is ${permits}. The call creates the
 * semaphore if no client has it open.
 *
 * Owns     on success the caller owns *${semaphore} until dmonitor_semaphore_close().
 * Blocks   until the call has entered the semaphore's monitor twice.
 * Errors   EEXIST  the semaphore is already open with a different number of permits
 *          EINVAL  ${permits} is 0
 *          others  the errors of dmonitor_open() and dmonitor_enter()
 */
DMONITOR_API int dmonitor_semaphore_open(dmonitor_session *session, const char *name,
                                         unsigned permits, dmonitor_semaphore **semaphore);

/**
 * dmonitor_semaphore_acquire(semaphore, permits), dmonitor_semaphore_acquire_for(..., timeout_ms):
 * Atomically acquire the given number of ${permits}, after all earlier requests. A handle that
 * already holds permits may acquire more.
 *
 * Errors   EBUSY      ${timeout_ms} was 0 and the permits are not available
 *          ETIMEDOUT  the permits were not granted in time
 *          EDEADLK    the request plus the permits that the handle holds exceeds the total
 *          EINVAL     ${permits} is 0 or exceeds the total
 */
DMONITOR_API int dmonitor_semaphore_acquire(dmonitor_semaphore *semaphore, unsigned permits);
DMONITOR_API int dmonitor_semaphore_acquire_for(dmonitor_semaphore *semaphore, unsigned permits,
                                                int64_t timeout_ms);

/**
 * dmonitor_semaphore_release(semaphore, permits):
 * Release the given number of ${permits} held by this handle.
 *
 * Blocks   until the call has entered and exited the semaphore's monitor; a signal handler does not
 *          interrupt it.
 * Errors   EPERM         the handle holds fewer permits
 *          ECONNABORTED  the server did not confirm; the permits are released anyway
 */
DMONITOR_API int dmonitor_semaphore_release(dmonitor_semaphore *semaphore, unsigned permits);

/**
 * dmonitor_semaphore_close(semaphore):
 * Release all permits of this handle, free the handle and set *${semaphore} to NULL. *${semaphore}
 * may already be NULL.
 *
 * Blocks   until the call has entered the semaphore's monitor. A handle without permits waits at
 *          most about a second for a silent server.
 * Errors   the errors of dmonitor_enter() and dmonitor_exit(); the handle is freed in any case
 */
DMONITOR_API int dmonitor_semaphore_close(dmonitor_semaphore **semaphore);

/*
 * The barrier: a reusable meeting point for a fixed number of parties. No party passes until all
 * have arrived.
 *
 * A handle is a party from open to close. If a party fails, the barrier is broken: all current and
 * future waits return EOWNERDEAD until a client resets the barrier. Another process can replace the
 * failed party. Closing a handle also frees its slot, but does not break the barrier.
 *
 * Each round costs each party one enter, one wait and one exit. The first waiter checks every 100
 * ms whether the other parties are alive, at a cost of 2 messages per party; later waiters check
 * less often.
 */

/**
 * dmonitor_barrier_open(session, name, parties, barrier):
 * Join the barrier ${name}, whose number of parties is ${parties} (1 to 1000). The call creates the
 * barrier if no client has it open.
 *
 * Owns     on success the caller owns *${barrier} until dmonitor_barrier_close().
 * Blocks   until the call has entered the barrier's monitor twice.
 * Errors   EEXIST  the barrier is already open with a different number of parties
 *          EBUSY   the barrier already has all its parties, and they are alive
 *          EINVAL  ${parties} is out of range
 *          others  the errors of dmonitor_open() and dmonitor_enter()
 */
DMONITOR_API int dmonitor_barrier_open(dmonitor_session *session, const char *name,
                                       unsigned parties, dmonitor_barrier **barrier);

/**
 * dmonitor_barrier_wait(barrier), dmonitor_barrier_wait_for(barrier, timeout_ms):
 * Arrive at the barrier and wait until all parties have arrived. A party that times out no longer
 * counts as arrived and may call again; the other parties keep waiting.
 *
 * Errors   EOWNERDEAD    a party has failed: the barrier is broken until it is reset
 *          ECANCELED     another client reset the barrier during the wait
 *          EBUSY         ${timeout_ms} was 0 and some parties have not arrived
 *          ETIMEDOUT     some parties did not arrive in time
 *          ECONNABORTED  the server did not reply in time: this party may or may not count as
 *                        arrived. If the round was completed, its next wait returns 0 at once
 */
DMONITOR_API int dmonitor_barrier_wait(dmonitor_barrier *barrier);
DMONITOR_API int dmonitor_barrier_wait_for(dmonitor_barrier *barrier, int64_t timeout_ms);

/**
 * dmonitor_barrier_reset(barrier):
 * Start a new round in which no party has arrived, and clear the broken state. Current waiters get
 * ECANCELED.
 *
 * Errors   the errors of dmonitor_enter() and dmonitor_exit()
 */
DMONITOR_API int dmonitor_barrier_reset(dmonitor_barrier *barrier);

/**
 * dmonitor_barrier_close(barrier):
 * Leave the barrier, free the handle and set *${barrier} to NULL. *${barrier} may already be NULL.
 *
 * Blocks   until the call has entered the barrier's monitor.
 * Errors   the errors of dmonitor_enter() and dmonitor_exit(); the handle is freed in any case
 */
DMONITOR_API int dmonitor_barrier_close(dmonitor_barrier **barrier);

/*
 * The read-write lock: any number of readers, or one writer, can hold the lock at a time.
 *
 * The lock is granted in FIFO order, and consecutive readers hold it together. Neither readers nor
 * writers can starve.
 *
 * When a reader or writer fails, its lock is released. Waiters do not poll for failures, because
 * the server notifies them. A write lock costs one enter and exit of a monitor, plus one for each
 * client that has read since the last writer. A read lock costs two enters and two exits. The first
 * use of a lock that the server does not store yet costs one more round trip, as does writing a
 * lock whose name ends in a slash and a number.
 *
 * The readers of a lock "db" use the names "db/1", "db/2" and so on internally, skipping those in
 * use. So if you start to use a lock named "db/1" later, it may have to wait for a reader of "db".
 * Timeouts apply to that wait.
 */

/**
 * dmonitor_rwlock_open(session, name, lock):
 * Open the read-write lock ${name}. The call sends no message.
 *
 * Owns     on success the caller owns *${lock} until dmonitor_rwlock_close().
 * Errors   the errors of dmonitor_open()
 */
DMONITOR_API int dmonitor_rwlock_open(dmonitor_session *session, const char *name,
                                      dmonitor_rwlock **lock);

/**
 * dmonitor_rwlock_read(lock), dmonitor_rwlock_read_for(lock, timeout_ms):
 * dmonitor_rwlock_write(lock), dmonitor_rwlock_write_for(lock, timeout_ms):
 * Acquire the lock for reading or for writing, and hold it until dmonitor_rwlock_unlock().
 *
 * Errors   EBUSY      ${timeout_ms} was 0, and another client holds a conflicting lock, is
 *                     waiting for the lock, or is just closing it
 *          ETIMEDOUT  the lock was not granted in time
 *          EDEADLK    this handle already holds the lock, or another handle in this session holds a
 *                     conflicting lock
 *          ESTALE     in addition to the common cause: this handle held the lock and has lost it
 */
DMONITOR_API int dmonitor_rwlock_read(dmonitor_rwlock *lock);
DMONITOR_API int dmonitor_rwlock_read_for(dmonitor_rwlock *lock, int64_t timeout_ms);
DMONITOR_API int dmonitor_rwlock_write(dmonitor_rwlock *lock);
DMONITOR_API int dmonitor_rwlock_write_for(dmonitor_rwlock *lock, int64_t timeout_ms);

/* Return whether a writer failed while holding the lock. If so, the resources that the lock
 * protects may be partly updated. Only the next reader or writer gets true. Like
 * dmonitor_abandoned(), the call may also return true after a client failed at the head of the
 * queue. */
DMONITOR_API bool dmonitor_rwlock_abandoned(const dmonitor_rwlock *lock);

/**
 * dmonitor_rwlock_unlock(lock):
 * Release the read lock or the write lock.
 *
 * Errors   EPERM   the handle does not hold the lock
 *          others  the errors of dmonitor_exit(); the lock is released anyway
 */
DMONITOR_API int dmonitor_rwlock_unlock(dmonitor_rwlock *lock);

/* Release the lock if it is held, free the handle and set *${lock} to NULL. *${lock} may already be
 * NULL. If the handle was used and the lock is idle, the call removes the lock from the server,
 * unless the next holder must still learn that a writer failed. That costs as much as a write lock,
 * but never waits for another holder. The errors are those of dmonitor_close(); the handle is freed
 * in any case. */
DMONITOR_API int dmonitor_rwlock_close(dmonitor_rwlock **lock);

#ifdef __cplusplus
}
#endif

#endif
