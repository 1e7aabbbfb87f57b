/* run_holder.c: the process of `dmonitor run` that holds the monitor. Library calls can block while
 * the server is unreachable, so a second thread makes them all, and publishes when the lease will
 * expire. The main thread terminates the command before that deadline. */
#include "run_job.h"

#include <errno.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "monitor/base/clock.h"
#include "nesting.h"
#include "time_limit.h"

enum {
	CHECK_MS = 500,   /* interval of eviction checks; at most a tenth of the lease */
	MARGIN_MS = 100,  /* time for SIGKILL to act; at most a tenth of the lease */
	STOPPED_MS = 100, /* polling interval while the job is stopped, as by Ctrl-Z */
	RELEASE_MS = 1000 /* minimum wait for the server to confirm the release */
};

struct holder {
	struct run_job *job;
	sem_t command_gone;
	atomic_bool lost;     /* the server has taken the monitor away */
	char loss[256];       /* why the monitor was lost; written before `lost` is set */
	atomic_bool released; /* the server has confirmed a clean release */
	atomic_bool done;     /* the session has ended, or could not get the monitor */
	atomic_int failure;   /* the exit status if the monitor was not acquired, or -1 */
};

static int64_t within_lease_ns(const struct run_job *job, int64_t span_ms)
{
	const int64_t span_ns = span_ms * DMONITOR_NS_PER_MS;

	return span_ns < job->lease_ns / 10 ? span_ns : job->lease_ns / 10;
}

/* Whether to flag the monitor as abandoned, which warns the next owner of half-done work. Do so if
 * the command was cut short. If it never ran, pass on the flag that we received. */
static bool leaves_abandoned(const struct run_job *job)
{
	if (!job->started)
		return job->grant.abandoned;
	return job->cause != RUN_NO_CAUSE || job->status == -1 || WIFSIGNALED(job->status);
}

/* ----- The session's thread ----- */

/* Whether the command's parent, the starter process, is stopped, as by Ctrl-Z. */
static bool is_stopped(const struct run_job *job)
{
	siginfo_t info = { 0 };

	return waitid(P_PID, (id_t)job->starter, &info, WSTOPPED | WNOHANG | WNOWAIT) == 0 &&
	       info.si_pid != 0;
}

/* Connect and enter the monitor. Returns -1 on success, or the exit status for the failure. */
static int acquire(const struct run_job *job, dmonitor_session **session, dmonitor **monitor)
{
	const struct command_line *line = job->line;
	const struct time_limit limit = time_limit_start(line);
	const char *name = line->words[0], *label = basename(line->words[1]);
	const struct dmonitor_options options = {
		.label = dmonitor_id_valid(label) ? label : NULL,
		.connect_timeout_ms = time_limit_connect_ms(&limit),
		.lease_ms = job->lease_ns / DMONITOR_NS_PER_MS,
		/* The server normally frees the monitor when the connection closes. If no other
		 * process shares our socket, killing us would free it while the command still runs.
		 * So in that case, have the server wait for the lease to expire. */
		.flags = job->shares_descriptors ? 0 : DMONITOR_LEASE_ONLY,
	};
	int error;

	if ((error = dmonitor_connect(line->server, &options, session)) == 0 &&
	    (error = dmonitor_open(*session, name, 0, monitor)) == 0) {
		const int64_t timeout_ms = time_limit_enter_ms(&limit);

		if (timeout_ms < 0 && nesting_refuse(*session, name))
			return EXIT_NO;
		error = dmonitor_enter_for(*monitor, timeout_ms);
	}
	if (error == 0)
		return -1;
	if (error == EBUSY || error == ETIMEDOUT)
		return line->busy_status;
	return report(exit_status_of(error), "%s", dmonitor_error(*session));
}

/* Like acquire(), but if the job is stopped (Ctrl-Z) when the monitor is granted, release the
 * monitor with its abandoned flag unchanged, and request it again once the job continues. */
static int acquire_while_running(const struct run_job *job, dmonitor_session **session,
                                 dmonitor **monitor)
{
	const struct timespec pause = { .tv_nsec = STOPPED_MS * DMONITOR_NS_PER_MS };
	int failure;

	while ((failure = acquire(job, session, monitor)) < 0 && is_stopped(job)) {
		if (dmonitor_last_grant(*monitor).abandoned)
			dmonitor_abandon(session);
		else
			dmonitor_exit(*monitor);
		dmonitor_disconnect(session);
		while (is_stopped(job))
			nanosleep(&pause, NULL);
	}
	return failure;
}

/* Publish the time by which the command must have exited: just before the lease expires. Read the
 * clock before the remaining lease time, so that a delay in between errs on the early side. */
static void publish_deadline(struct run_job *job, const dmonitor *monitor)
{
	const int64_t now_ns = run_now_ns(job);

	/* Do not extend the deadline once SIGTERM is due: the main thread is about to send it. */
	if (job->deadline_ns != 0 && job->kill_ns == 0 &&
	    now_ns >= job->deadline_ns - job->notice_ns)
		return;
	job->deadline_ns = now_ns + dmonitor_remaining_ms(monitor) * DMONITOR_NS_PER_MS -
	                   within_lease_ns(job, MARGIN_MS);
	run_wake(getpid());
}

static bool is_command_gone(struct holder *holder)
{
	const int64_t due_ns = dmonitor_clock_now_ns() + within_lease_ns(holder->job, CHECK_MS);
	const struct timespec due = dmonitor_clock_timespec(due_ns);

	return sem_clockwait(&holder->command_gone, CLOCK_MONOTONIC, &due) == 0;
}

/* Tell the main thread that the monitor is lost. The cause is the text after ": " in ${error}. */
static void note_loss(struct holder *holder, const char *error)
{
	const char *colon = strstr(error, ": ");

	if (holder->lost)
		return;
	snprintf(holder->loss, sizeof(holder->loss), "%s", colon == NULL ? error : colon + 2);
	holder->lost = true;
	run_wake(getpid());
}

/* Until the command exits, keep checking that we own the monitor. Each check renews the lease. */
static void hold(struct holder *holder, const dmonitor_session *session, dmonitor *monitor)
{
	struct run_job *job = holder->job;

	/* Renew the lease first if much of it has passed during the wait for the monitor. */
	if (dmonitor_remaining_ms(monitor) * DMONITOR_NS_PER_MS < job->lease_ns * 3 / 4)
		dmonitor_check(monitor);
	publish_deadline(job, monitor);
	while (!is_command_gone(holder)) {
		const int error = dmonitor_check(monitor);

		if (error == ESTALE || error == EPERM) {
			note_loss(holder, dmonitor_error(session));
		} else if (!is_stopped(job)) {
			publish_deadline(job, monitor);
		}
	}
}

static void *use_session(void *argument)
{
	struct holder *holder = argument;
	struct run_job *job = holder->job;
	dmonitor_session *session = NULL;
	dmonitor *monitor = NULL;

	holder->failure = acquire_while_running(job, &session, &monitor);
	if (holder->failure < 0) {
		job->grant = dmonitor_last_grant(monitor);
		job->counts_suspend = job->grant.counts_suspend;
		snprintf(job->server_id, sizeof(job->server_id), "%s", dmonitor_server_id(session));
		hold(holder, session, monitor);
		if (leaves_abandoned(job))
			dmonitor_abandon(&session);
		else /* exit explicitly, as dmonitor_disconnect() does not retry in an outage */
			holder->released = dmonitor_exit(monitor) == 0;
	}
	dmonitor_disconnect(&session);
	holder->done = true;
	run_wake(getpid());
	return NULL;
}

/* ----- The main thread ----- */

/* Print a message if the monitor was lost. Return whether any cause of termination is recorded. */
static bool report_cause(const struct holder *holder)
{
	const struct run_job *job = holder->job;
	const enum run_cause cause = job->cause;
	const char *effect = job->started ? "terminating the command" : "not starting the command";

	if (cause == RUN_LOST)
		report(0, "lost monitor %s; %s (%s)", job->line->words[0], effect, holder->loss);
	if (cause == RUN_EXPIRING)
		report(0,
		       "lost monitor %s; %s (the lease of %g s is running out because the server "
		       "is unreachable, dmonitor was stopped, or the lease is shorter than 15 "
		       "round trips; a longer --lease tolerates longer delays)",
		       job->line->words[0], effect, job->line->lease_s);
	return cause != RUN_NO_CAUSE;
}

/* Reap children, and return whether the command has exited. If we terminated it, all its
 * descendants must have exited too. */
static bool reap(struct run_job *job)
{
	const pid_t starter = job->starter;
	int status;
	pid_t ended;

	while ((ended = run_reap(job, &status)) > 0) {
		if (ended == starter && WIFSIGNALED(status)) {
			job->end_signal = WTERMSIG(status);
			run_terminate(job, RUN_KILLED);
		}
	}
	return job->kill_ns != 0 ? ended < 0 : job->starter == 0;
}

static void supervise(struct holder *holder)
{
	struct run_job *job = holder->job;
	bool reported = false;

	while (!reap(job)) {
		const pid_t starter = job->starter;
		struct run_signal received;
		int64_t due_ns;

		if (holder->lost || holder->done)
			run_terminate(job, holder->lost ? RUN_LOST : RUN_NO_CAUSE);
		due_ns = run_enforce(job, RUN_HOLDER);
		if (starter != 0)
			run_wake(starter);
		reported = reported || report_cause(holder);
		received = run_wait(job, RUN_HOLDER, due_ns);
		if (starter != 0)
			run_relay(starter, received);
	}
	if (!reported)
		report_cause(holder);
}

/* Have the session's thread release the monitor, and wait RELEASE_MS for that. If the command ended
 * normally, wait as long as the lease lasts, because an expired lease would falsely tell the next
 * owner that the command crashed. */
static void release(struct holder *holder)
{
	const struct run_job *job = holder->job;
	int64_t due_ns = run_now_ns(job) + RELEASE_MS * DMONITOR_NS_PER_MS;

	if (!leaves_abandoned(job) && job->deadline_ns > due_ns)
		due_ns = job->deadline_ns;
	sem_post(&holder->command_gone);
	while (!holder->done && run_now_ns(job) < due_ns) {
		const int number = run_wait(job, RUN_HOLDER, due_ns).number;

		/* A signal shortens the wait to RELEASE_MS but does not end it, because it may be a
		 * late duplicate of the signal that terminated the command. */
		if (number != 0 && sigismember(&job->ignored, number) == 0 &&
		    due_ns > run_now_ns(job) + RELEASE_MS * DMONITOR_NS_PER_MS)
			due_ns = run_now_ns(job) + RELEASE_MS * DMONITOR_NS_PER_MS;
	}
	if (!leaves_abandoned(job) && !holder->released)
		report(0,
		       "warning: the server did not confirm the release of %s; unless the release "
		       "arrived, the next owner will see a crash",
		       job->line->words[0]);
}

int run_holder(struct run_job *job)
{
	static struct holder holder; /* the session's thread may outlive this call */
	const pid_t starter = run_spawn(job, RUN_STARTER);
	pthread_t thread;
	int error = errno;

	if (starter == 0)
		_exit(run_starter(job));
	/* Leave our parent's process group, in which our child stays. Leave the session too: the
	 * kernel resumes a stopped group whose shell has died (an orphaned group) only if no member
	 * has a parent elsewhere in the same session. */
	setsid();
	holder.job = job;
	holder.failure = -1;
	sem_init(&holder.command_gone, 0, 0);
	if (starter > 0)
		error = pthread_create(&thread, NULL, use_session, &holder);
	if (error != 0)
		return report(EXIT_NO, "cannot create a process: %s", strerror(error));
	pthread_detach(thread);
	supervise(&holder);
	if (job->deadline_ns != 0)
		release(&holder);
	return holder.failure >= 0 ? holder.failure : run_exit_status(job);
}
