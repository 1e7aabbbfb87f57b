/* joiner.c: the processes of one worker that joins a gathering. */
#include "joiner.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>

#include "monitor/base/clock.h"
#include "sim/process/process_tree.h"
#include "sim/process/workers.h"

enum { WORKER, WATCHER, PROCESSES };

/* What the two tell the caller, and the worker the watcher, in shared memory. */
struct board {
	bool joined;
	bool full;
	bool passed_over; /* a gathering has had no place for us */
	bool last;        /* so has the last one, whose end we wait for without a limit */
	bool more;
	bool
	    over; /* the organiser has said that all is done; it, or the server, may be gone then */
	struct gathering_place place;
	int error[PROCESSES];
	char why[PROCESSES][GATHERING_ERROR_BYTES];
};

struct joiner {
	const struct joiner_plan *plan;
	struct board *board;
};

/* There is no place now. */
static void note_waiting(void *context, bool full)
{
	const struct joiner *joiner = context;

	joiner->board->full = full;
	joiner->board->passed_over |= full;
	if (!full && joiner->plan->waiting != NULL)
		joiner->plan->waiting();
}

static int work(struct joiner *joiner, struct worker *self)
{
	const struct joiner_plan *plan = joiner->plan;
	struct board *board = joiner->board;
	struct gathering_place *place = &board->place;
	struct gathering_found found;
	int error = gathering_join(plan->endpoint, plan->gathering, plan->role, note_waiting,
	                           joiner, place, &found, board->why[WORKER]);

	if (error == EUSERS && (plan->has_met || board->passed_over)) {
		/* The last gathering does not need us either. Stay until it has ended. */
		note_waiting(joiner, true);
		__atomic_store_n(&board->last, true, __ATOMIC_RELAXED);
		if (plan->unneeded != NULL)
			plan->unneeded();
		(void)gathering_watch(plan->endpoint, found.plan.instance, 0, board->why[WORKER]);
	}
	if (error == EUSERS)
		free(found.text);
	if (error != 0)
		return error;
	board->joined = true;
	board->more = found.plan.more;
	/* From here on the watcher watches. */
	worker_ready(self);
	found.plan.endpoint = plan->endpoint;
	error = gathering_check_release(place, "worker", "coordinator", board->why[WORKER]);
	if (error == 0)
		error = plan->work(place, &found.plan, board->why[WORKER]);
	if (error != 0) {
		gathering_fail(place, board->why[WORKER]);
	} else {
		__atomic_store_n(&board->over, true, __ATOMIC_RELEASE);
		gathering_leave(place);
	}
	free(found.text);
	return error;
}

static int watch(const struct joiner *joiner, struct worker *self)
{
	struct board *board = joiner->board;
	int error;

	worker_ready(self);
	error = gathering_watch(joiner->plan->endpoint, board->place.instance, board->place.index,
	                        board->why[WATCHER]);
	return __atomic_load_n(&board->over, __ATOMIC_ACQUIRE) ? 0 : error;
}

static int run_process(void *context, size_t index, struct worker *self)
{
	struct joiner *joiner = context;
	const int error = index == WORKER ? work(joiner, self) : watch(joiner, self);

	joiner->board->error[index] = error;
	return error;
}

static void name_process(void *context, size_t index, char *text, size_t room_bytes)
{
	(void)context;
	snprintf(text, room_bytes, "%s",
	         index == WORKER ? "the worker" : "the process that watches the coordinator");
}

/* Whether a signal killed the worker; workers_error() then names the signal. A dying process
 * closes its connection before it can be reaped, so the watcher may report the coordinator's
 * reaction first. SIGSTOP decides the case: a live worker stops, and a dying one exits. */
static bool worker_was_killed(struct workers *workers)
{
	const id_t pid = (id_t)workers_pid(workers, WORKER);
	siginfo_t info = { .si_code = 0 };
	int wait_status;

	if (workers_ended(workers, WORKER, &wait_status))
		return WIFSIGNALED(wait_status);
	workers_kill(workers, WORKER, SIGSTOP);
	while (waitid(P_PID, pid, &info, WEXITED | WSTOPPED | WNOWAIT) == -1 && errno == EINTR)
		continue;
	/* A guardian exits a moment after its worker. */
	while (!workers_ended(workers, WORKER, &wait_status)) {
		if (info.si_code == CLD_STOPPED ||
		    (info.si_code == 0 && !process_tree_has_exited((pid_t)pid)))
			return false;
		dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + DMONITOR_NS_PER_MS);
		workers_check(workers);
	}
	return WIFSIGNALED(wait_status);
}

/* Report the cause, not its consequence: first a killed worker, then a lost coordinator. */
static int explain(struct workers *workers, const struct board *board, int error,
                   struct joiner_result *result)
{
	const bool has_reason = error == ECHILD && !worker_was_killed(workers);
	const size_t first = board->error[WATCHER] == EOWNERDEAD ? WATCHER : WORKER;

	for (size_t i = 0; has_reason && i < PROCESSES; i++) {
		const size_t index = (first + i) % PROCESSES;

		if (board->error[index] != 0) {
			snprintf(result->error, sizeof(result->error), "%s", board->why[index]);
			return board->error[index];
		}
	}
	snprintf(result->error, sizeof(result->error), "%s", workers_error(workers));
	return error;
}

int joiner_run(const struct joiner_plan *plan, struct joiner_result *result)
{
	struct joiner joiner = { .plan = plan };
	const struct workers_plan processes = { .count = PROCESSES,
		                                .run = run_process,
		                                .name = name_process,
		                                .context = &joiner,
		                                .needed = WORKER + 1,
		                                .guarded = plan->guarded,
		                                .stop_fd = plan->stop_fd };
	struct workers *workers;
	int error;

	*result = (struct joiner_result){ .joined = false };
	joiner.board = mmap(NULL, sizeof(*joiner.board), PROT_READ | PROT_WRITE,
	                    MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (joiner.board == MAP_FAILED) {
		snprintf(result->error, sizeof(result->error), "%s", strerror(errno));
		return errno;
	}
	if ((error = workers_start(&processes, &workers)) != 0) {
		snprintf(result->error, sizeof(result->error), "%s", strerror(error));
	} else {
		error = workers_await_ready(workers, plan->patience_ns);
		if (error == ETIMEDOUT && __atomic_load_n(&joiner.board->last, __ATOMIC_RELAXED))
			error = workers_await_ready(workers, -1);
		if (error == 0) {
			workers_go(workers, 0);
			error = workers_await_end(workers, -1);
		}
		if (error != 0)
			error = explain(workers, joiner.board, error, result);
		workers_free(&workers);
	}
	result->joined = joiner.board->joined;
	result->ready = joiner.board->place.begun;
	result->full = joiner.board->full && !result->joined;
	result->more = joiner.board->more;
	munmap(joiner.board, sizeof(*joiner.board));
	return error;
}
