/*
 * rounds.h: the workers' side of a run with faults. The workers play their usual roles, in rounds,
 * through a guard that survives lost sessions. Waits have no timeout: if a wakeup is lost, no
 * worker makes progress, and the director (torture/) notices.
 *
 * The load's clock stops between two rounds. Each worker keeps its pending arrivals and the rest of
 * its think time. Consumers empty the buffer at their usual pace, and start the next round busy
 * until that backlog has returned, so later items wait as if there had been no pause.
 *
 * A run on another system (workload_of_jobs()) has one round and no marks. Its consumers continue
 * until the director kills them.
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

/* Work that is shorter than this cannot be mistaken for a stall. */
#define ROUNDS_LONG_WORK_NS (500 * DMONITOR_NS_PER_MS)

enum {
	ROUNDS_LOG_ENTRIES = 1 << 17, /* of one worker in one round, at least */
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
	uint64_t failures;      /* of consecutive calls on another system */
	uint64_t arrivals;      /* the number that it has dealt with */
	int64_t due_ns;         /* of its latest put; 0: the director has dealt with that */
	int64_t resume_ns; /* the end of its think time or carried work, without pauses; or 0 */
	/* After a fault, an operation under a higher token than this counts as recovery. */
	_Atomic uint64_t awaited_token;
};

/* The state that the director and all workers share. */
struct rounds {
	int news_fd;             /* an eventfd that reports recovery to the director */
	int64_t first_start_ns;  /* of the first round: the origin of the run's time */
	int64_t start_ns;        /* of this round */
	int64_t paused_ns;       /* between all rounds so far */
	int64_t planned_end_ns;  /* of the run, if this round is its last one */
	int64_t limit_ns;        /* from then on, consumers skip their work and no arrival starts */
	int64_t end_ns;          /* of this round, once the phase is ROUNDS_REST */
	_Atomic int64_t full_ns; /* when `full` was set */
	_Atomic int64_t busy_ns; /* the latest end of long work or a long hold */
	_Atomic uint32_t phase;  /* enum rounds_phase */
	_Atomic uint32_t round;
	_Atomic uint32_t full;          /* a log is half full, so the round ends early */
	_Atomic uint32_t struck;        /* a fault has been injected */
	_Atomic uint32_t armed;         /* the fault whose recovery is timed, from 1; 0: none */
	_Atomic int64_t gone_on_ns;     /* the time of that recovery; 0: not yet */
	_Atomic uint32_t overlap_count; /* those beyond ROUNDS_OVERLAPS are dropped */
	struct audit_overlap overlaps[ROUNDS_OVERLAPS]; /* by index among all workers */
};

/* Whether this round, which has ended, is the last one. */
bool rounds_is_last(const struct rounds *rounds);

/* A round ends by choice only after this many operations for each one that is under way. */
uint64_t rounds_spacing(const struct factors *factors);

/* The number of entries in the log of a producer or consumer. ${most} limits the part that only
 * makes rounds longer. */
size_t rounds_log_room(const struct factors *factors, size_t most);

/* The share of the time for a backlog that the next round's consumers wait for it to return. In a
 * closed loop, producers that are faster than the consumers restore it sooner. */
double rounds_refill_share(const struct factors *factors);

/* How long an idle process of a long simulation may sleep before it checks on the round. */
int64_t rounds_idle_ns(const struct factors *factors);

/* Wait until ${due_ns}. Returns false if the operation at that time is not part of this round. */
bool rounds_await_arrival(struct player *player, int64_t due_ns, int64_t now_ns);

/* Record a call of ${count} operations before it starts. If the worker is killed during the call,
 * the harness completes its log entry, or has the replacement repeat the arrival. */
void rounds_note_call(struct player *player, size_t count, int64_t due_ns);

/* A worker works, or holds a monitor, for that period. The director must not take it for stuck.
 * ${rounds} may be NULL. */
void rounds_note_busy(struct rounds *rounds, int64_t from_ns, int64_t until_ns);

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
