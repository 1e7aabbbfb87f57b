/* command_run.c: `dmonitor run`, a lock for shell scripts: its options, and the guard process. See
 * run_job.h for the design. */
#include <errno.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "monitor/base/clock.h"
#include "descendants.h"
#include "run_job.h"

static void set_times(struct run_job *job, const struct command_line *line)
{
	job->lease_ns = (int64_t)(line->lease_s * 1000 + 0.5) * DMONITOR_NS_PER_MS;
	/* SIGTERM is sent notice_ns before the lease expires. Cap that at half the lease, or it
	 * could be sent before a healthy lease has had time to be renewed. */
	job->notice_ns =
	    job->kill_after_ns < job->lease_ns / 2 ? job->kill_after_ns : job->lease_ns / 2;
	if (line->kill_after_s >= 0 && job->notice_ns < job->kill_after_ns)
		report(0,
		       "warning: if the lease runs out, SIGKILL follows SIGTERM after %g s; "
		       "--kill-after %g needs a --lease of at least %g",
		       line->lease_s / 2, line->kill_after_s, line->kill_after_s * 2);
}

static int end_by(int number)
{
	sigset_t signals;

	sigemptyset(&signals);
	sigaddset(&signals, number);
	signal(number, SIG_DFL);
	raise(number);
	sigprocmask(SIG_UNBLOCK, &signals, NULL);
	return 128 + number;
}

/* The child process that held the monitor was killed, so terminate and reap the command here. We
 * share that child's server connection, so the monitor stays held until we exit. */
static void take_over(struct run_job *job)
{
	pid_t ended;

	run_terminate(job, RUN_KILLED);
	while ((ended = run_reap(job, NULL)) >= 0)
		if (ended == 0)
			run_wait(job, RUN_GUARD, run_enforce(job, RUN_GUARD));
}

static int guard(struct run_job *job)
{
	int status;
	pid_t holder;

	if (!descendants_are_visible())
		report(0,
		       "warning: /proc is missing or belongs to another PID namespace, so dmonitor "
		       "can terminate the command but not its descendants; mount /proc");
	run_take_signals(job);
	descendants_adopt();
	descendants_reserve();
	holder = run_spawn(job, RUN_HOLDER);
	if (holder < 0)
		return report(EXIT_NO, "cannot create a process: %s", strerror(errno));
	if (holder == 0)
		_exit(run_holder(job));
	while (waitpid(holder, &status, WNOHANG) == 0)
		run_relay(holder, run_wait(job, RUN_GUARD, INT64_MAX));
	if (WIFSIGNALED(status)) {
		take_over(job);
		return end_by(WTERMSIG(status));
	}
	return job->end_signal != 0 ? end_by(job->end_signal) : WEXITSTATUS(status);
}

int command_run(const struct command_line *line)
{
	struct run_job *job;
	int status;

	if (!run_has_valid_lease(line))
		return EXIT_BAD_USAGE;
	job = run_job_new(line);
	if (job == NULL)
		return EXIT_NO;
	job->processes[RUN_GUARD] = getpid();
	job->shares_descriptors = true;
	set_times(job, line);
	status = guard(job);
	run_job_free(job);
	return status;
}
