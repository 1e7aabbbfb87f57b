/*
 * rounds.h: the workers' side of a run with faults. The workers play their usual roles, in rounds,
 * through a guard that survives lost sessions. Waits have no timeout: if a wakeup is lost, no
 * worker makes progress, and the director (torture/) notices.
 *
 * A worker may be killed between any two stores, and its replacement continues with what it finds
 * in the shared memory. An operation is logged by one store, and the buffer's watch shows how far
 * the next one got. With a queue, a call is logged before it starts (sim/audit/actor.c).
 */
#ifndef PERF_ROUNDS_H
#define PERF_ROUNDS_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "sim/audit/audit.h"

struct factors;
struct player;
struct window;
struct window_line;

enum {
	ROUNDS_LOG_ENTRIES = 1 << 17, /* of one worker in one round */
	ROUNDS_OVERLAPS = 64
};

enum rounds_phase {
	ROUNDS_RUN,  /* start operations */
	ROUNDS_REST, /* finish the round */
	ROUNDS_END   /* disconnect and exit */
};

/* The state of one worker that outlives its process. */
struct rounds_worker {
	uint64_t earlier;       /* log entries of earlier rounds */
	uint64_t unknown;       /* the watch's count when the current operation started */
	uint64_t replaced;      /* times that it was killed */
	uint64_t sessions_lost; /* and replaced by a new session */
	uint64_t arrivals;      /* the number that it has dealt with */
	int64_t due_ns;         /* of its latest put; 0: the director has dealt with that */
	/* After a fault, an operation under a higher token than this counts as recovery. */
	_Atomic uint64_t awaited_token;
};

/* The state that the director and all workers share. */
struct rounds {
	int (*hold)(struct player *); /* the role of the lock holders */
	int news_fd;                  /* an eventfd that reports recovery to the director */
	int64_t first_start_ns;       /* of the first round: the origin of the run's time */
	int64_t start_ns;             /* of this round */
	int64_t planned_end_ns;       /* of this round */
	int64_t end_ns;               /* of this round, once the phase is ROUNDS_REST */
	_Atomic uint32_t phase;       /* enum rounds_phase */
	_Atomic uint32_t round;
	_Atomic uint32_t full;          /* a log is half full, so the round ends early */
	_Atomic uint32_t armed;         /* the fault whose recovery is timed, from 1; 0: none */
	_Atomic int64_t gone_on_ns;     /* the time of that recovery; 0: not yet */
	_Atomic uint32_t overlap_count; /* those beyond ROUNDS_OVERLAPS are dropped */
	struct audit_overlap overlaps[ROUNDS_OVERLAPS]; /* by index among all workers */
};

/* Connect, play all rounds and disconnect. On failure the worker's error has a message. */
int rounds_live(struct player *player, const struct window_line *line);

/* Whether workers must start no further operation in this round. */
bool rounds_over(const struct rounds *rounds);

/* The number of entries in the log of a producer or consumer. */
size_t rounds_log_room(const struct factors *factors);

/* Wait until the operation at ${due_ns} is near. Returns false if the round ends
 * first. */
bool rounds_await_arrival(const struct window *window, int64_t due_ns);

/* Worker ${index} has logged all its operations so far. */
void rounds_logged(const struct window *window, size_t index);

/* How to log an operation whose exit was not confirmed. In shared memory, a worker that has lost
 * the monitor can still move an item, late. In variables, only the owner's exit moves an item. */
enum audit_doubt rounds_unconfirmed(const struct window *window);

/* Mark the latest entry of worker ${index} as unconfirmed if its exit was asynchronous and the
 * worker has not been granted the monitor since. */
void rounds_doubt_open_exit(const struct window *window, size_t index);

/* Worker ${index} has lost its session, perhaps before its latest logged operation. */
void rounds_log_lost(const struct window *window, size_t index);

#endif
