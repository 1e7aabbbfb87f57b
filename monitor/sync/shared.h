/* shared.h: the monitor that all users of a semaphore, barrier or read-write lock share. Each of
 * its variables is an array of 64-bit integers, little-endian on all architectures. Each state
 * change writes only one variable, so running out of memory cannot leave it half done. */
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
	SHARED_MIN_WAIT_MS = 100
};

struct shared {
	dmonitor_session *session;
	dmonitor *monitor;
	char name[SHARED_NAME_BYTES + 1]; /* the monitor's name, such as "semaphore:jobs" */
	int64_t deadline_ns;              /* set by shared_begin(); 0 outside a call */
};

/* Open the monitor KIND:NAME. The errors are those of dmonitor_open(). */
int shared_open(struct shared *shared, dmonitor_session *session, const char *kind,
                const char *name);

/* Open the monitor KIND:NAME/NUMBER, which a single participant holds. */
int shared_open_numbered(const struct shared *shared, uint64_t number, dmonitor **monitor);

/* The timeout in milliseconds until ${deadline_ns}; -1 if there is no deadline. */
int64_t shared_left_ms(int64_t deadline_ns);

/* Call these before and after an operation with a timeout, so that it returns by ${deadline_ns}
 * even if the server is unreachable. See dmonitor_set_deadline(). */
void shared_begin(struct shared *shared, int64_t deadline_ns);
void shared_end(struct shared *shared);

/* Whether the deadline of shared_begin() has passed while the server is unreachable. */
bool shared_has_given_up(const struct shared *shared);

/* Enter the monitor by the deadline, but wait at least 100 ms. Other clients hold it briefly to
 * update the state, and that alone should not make a try-lock fail. */
int shared_enter(const struct shared *shared, int64_t deadline_ns);

/* Enter the monitor despite signals and outages, as a release must. The call fails if the session
 * is lost or was inherited through fork(). */
int shared_enter_uninterruptible(const struct shared *shared);

/* Like dmonitor_exit(), but retry once after ENOMEM, which would leave the monitor held. */
int shared_leave(dmonitor *monitor);

/* Exit the shared monitor. Returns ${error} if it is not 0, and otherwise the exit's result. */
int shared_exit(const struct shared *shared, int error);

/* Decode a 64-bit little-endian integer. */
uint64_t shared_number(const unsigned char *bytes);

/* Read or write the variable ${name}, with the monitor held. The errors are those of dmonitor_get()
 * and dmonitor_set(), and EPROTO if the variable has an unexpected size. */
int shared_get(const struct shared *shared, const char *name, uint64_t *numbers, size_t count);
int shared_set(const struct shared *shared, const char *name, const uint64_t *numbers,
               size_t count);

/* Send the changed variables to the server, and wait for the result. Use this if they grow, because
 * an asynchronous exit would not report a lack of space. It briefly releases the monitor. */
int shared_commit(const struct shared *shared);

/* Set the error message for a timeout. Returns EBUSY if ${timeout_ms} is 0, or else ETIMEDOUT. */
int shared_explain_timeout(const struct shared *shared, int64_t timeout_ms);

#endif
