/*
 * access.h: a buffer call's way into the monitor and out of it, and a debt that it may leave: the
 * wake-up that an operation has used which the server then refused to write. Somebody else must
 * have it, or would sleep beside a buffer that has what it waits for.
 */
#ifndef BUFFER_ACCESS_H
#define BUFFER_ACCESS_H

#include <stdbool.h>
#include <stdint.h>

#include "monitor/client/fence.h"
#include "ring.h"

/* The conditions on which a put and a get wait. */
#define NOT_FULL  "not_full"
#define NOT_EMPTY "not_empty"

struct access {
	struct dmonitor_fence fence; /* first, so that its callback finds the ring */
	struct ring *ring;           /* NULL: there is no fence */
	dmonitor *monitor;
	bool with_exit; /* what is done inside is written with the exit, which may be refused */
	bool owes_a_wake_up;
};

/* Let ${ring} confirm the exits from now on, or no longer; see monitor/client/fence.h. */
void access_add_fence(struct access *access, struct ring *ring);
void access_remove_fence(struct access *access);

/* Milliseconds until ${deadline_ns}, rounded up; -1: no limit. */
int64_t access_left_ms(int64_t deadline_ns);

/* Enter, waiting at most ${timeout_ms}, which end at the deadline; what is owed is paid before
 * that. Errors are those of dmonitor_enter_for(), and ECANCELED: the server has refused for a limit
 * of its own; the exit before, perhaps, which did not wait for its answer, and then what was to be
 * written with it was not. */
int access_enter(struct access *access, int64_t timeout_ms, int64_t deadline_ns);

/* Leave. Running out of memory would leave us inside, and everybody else outside, so that is tried
 * once more; nothing else is worth it. Errors are those of dmonitor_exit(). */
int access_leave(struct access *access);

/* The same after a put or get. 0 means that later owners will see its effect. */
int access_commit(struct access *access);

/* The exit was refused, and we are outside: whoever waits is awakened by the deadline, or else by
 * the next call. */
void access_refused(struct access *access, int64_t deadline_ns);

/* Pay what is owed, if anything is, however long it takes. */
void access_settle(struct access *access);

/* Inside: whoever waits looks again once we have left. */
int access_awaken_all(struct access *access);

#endif
