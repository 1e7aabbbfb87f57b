/*
 * shared.h: the monitor that all who use a semaphore, a barrier or a read-write lock share, and
 * what stands in its variables.
 *
 * Each variable is a row of whole numbers, of eight bytes each, the lowest first, so that machines
 * of different kinds read the same. What one step changes is one variable: should memory run out
 * between two, what has been written is right.
 */
#ifndef DMONITOR_SYNC_SHARED_H
#define DMONITOR_SYNC_SHARED_H

#include <stddef.h>
#include <stdint.h>

#include "monitor/client/explain.h"
#include "monitor/client/name_map.h"
#include "monitor/client/ownership.h"

enum {
	SHARED_NAME_BYTES = DMONITOR_SYNC_NAME_BYTES + sizeof("semaphore"),
	SHARED_NUMBER_ROOM = sizeof("18446744073709551615"),
	SHARED_NUMBERS_MAX = 4,
	SHARED_LEAST_MS = 100
};

struct shared {
	dmonitor_session *session;
	dmonitor *monitor;
	char name[SHARED_NAME_BYTES + 1]; /* the monitor's: "semaphore:jobs" */
	int64_t deadline_ns;              /* see shared_begin(); otherwise 0 */
};

/* Open the monitor of the ${kind} ${name}; all else is dmonitor_open()'s. */
int shared_open(struct shared *shared, dmonitor_session *session, const char *kind,
                const char *name);

/* Open another monitor, NAME/NUMBER, which one of those who share this one can own. */
int shared_open_numbered(const struct shared *shared, uint64_t number, dmonitor **monitor);

/* Milliseconds until ${deadline_ns}, as time-outs are given: -1 for never. */
int64_t shared_left_ms(int64_t deadline_ns);

/* Enclose a call that has a timeout, so that it also ends during an outage. See
 * dmonitor_set_deadline(). */
void shared_begin(struct shared *shared, int64_t deadline_ns);
void shared_end(struct shared *shared);

/* Whether that call has run out of time while the server is silent. */
bool shared_has_given_up(const struct shared *shared);

/* Enter by the deadline, but wait 100 ms at least: others are inside for a moment only. */
int shared_enter(const struct shared *shared, int64_t deadline_ns);

/* Enter, whatever interrupts it, to give something back. Fails when the session is lost, or
 * inherited by fork(). */
int shared_return(const struct shared *shared);

/* As dmonitor_exit(), but once more where memory runs out: that leaves us inside, and everybody
 * else outside. */
int shared_leave(dmonitor *monitor);

/* Leave the shared monitor, and return ${error}, or, where that is 0, how it went. */
int shared_exit(const struct shared *shared, int error);

/* Decode one number of a variable. */
uint64_t shared_number(const unsigned char *bytes);

/* Read and write the variable ${name}, inside. Errors are those of dmonitor_get() and
 * dmonitor_set(), and EPROTO: it is something else. */
int shared_get(const struct shared *shared, const char *name, uint64_t *numbers, size_t count);
int shared_set(const struct shared *shared, const char *name, const uint64_t *numbers,
               size_t count);

/* Have the server write what was set, and say whether it has room for it. For what is longer than
 * before: an exit may not wait for the answer. Others may have been inside meanwhile. */
int shared_write(const struct shared *shared);

/* Explain that something was not to be had in ${timeout_ms}: EBUSY for a try, else ETIMEDOUT. */
int shared_late(const struct shared *shared, int64_t timeout_ms);

#endif
