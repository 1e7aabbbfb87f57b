/* run_starter.c: the process of `dmonitor run` that starts the command and forwards signals. */
#include "run_job.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "monitor/base/clock.h"
#include "nesting.h"

/* One pkill(1) can signal several of our processes, which all relay the signal to this one. The
 * command must get it only once, so wait for the copies before forwarding it: COLLECT_MS after a
 * relayed copy, or up to AWAIT_RELAY_MS after a signal sent directly to this process. */
enum { COLLECT_MS = 20, AWAIT_RELAY_MS = 1000 };

struct starter {
	struct run_job *job;
	pid_t command;    /* 0: not started yet; -1: ended */
	bool interrupted; /* the command was sent a terminating signal, such as SIGTERM */
	struct arrival {
		bool at[RUN_ROLES];
		int64_t due_ns; /* when to forward the signal; 0 if it is not pending */
	} arrivals[NSIG];
};

static bool set_environment(const struct run_job *job)
{
	char token[24], *held;
	bool done;

	snprintf(token, sizeof(token), "%" PRIu64, job->grant.token);
	if (asprintf(&held, "%s %s,%s,%d", nesting_held(), job->line->words[0], job->server_id,
	             (int)job->processes[RUN_HOLDER]) < 0)
		return false;
	done = setenv(NESTING_VARIABLE, held, 1) == 0 && setenv("DMONITOR_TOKEN", token, 1) == 0 &&
	       (job->grant.abandoned ? setenv("DMONITOR_ABANDONED", "1", 1)
	                             : unsetenv("DMONITOR_ABANDONED")) == 0;
	free(held);
	return done;
}

[[noreturn]] static void execute(struct run_job *job)
{
	char **words = job->line->words + 1;
	int error;

	/* Have the kernel kill the command if its parent dies, in case all our processes die. */
	prctl(PR_SET_PDEATHSIG, SIGKILL);
	job->command = getpid();
	if (getppid() != job->processes[RUN_STARTER] || job->kill_ns != 0)
		_exit(EXIT_NO);
	run_restore_signals(job);
	job->started = true;
	execvp(words[0], words);
	error = errno;
	job->started = false;
	report(0, "%s: %s", words[0], strerror(error));
	_exit(error == ENOENT ? 127 : 126);
}

static bool start(struct starter *starter)
{
	starter->command = starter->job->for_item || set_environment(starter->job) ? fork() : -1;
	if (starter->command == 0)
		execute(starter->job);
	if (starter->command < 0)
		report(0, "cannot create a process: %s", strerror(errno));
	return starter->command > 0;
}

static bool asks_to_end(const struct run_job *job, int number)
{
	return number != SIGUSR1 && number != SIGUSR2 && sigismember(&job->ignored, number) == 0;
}

static void collect(struct starter *starter, struct run_signal received)
{
	struct arrival *arrival = &starter->arrivals[received.number];
	const bool own = received.first == RUN_STARTER;
	const int64_t due_ns =
	    run_now_ns(starter->job) + (own ? AWAIT_RELAY_MS : COLLECT_MS) * DMONITOR_NS_PER_MS;

	arrival->at[received.first] = true;
	if (arrival->due_ns == 0 || due_ns < arrival->due_ns)
		arrival->due_ns = due_ns;
	/* Note a request to terminate. Ignore Ctrl-C, which an interactive command may survive. */
	if (own && !received.from_terminal && asks_to_end(starter->job, received.number))
		starter->interrupted = true;
}

/* Whether the command already got the signal, as a member of our process group. Infer that if our
 * two processes in the group (guard, starter) got it, and the one outside (holder) did not. */
static bool has_reached(const struct arrival *arrival, pid_t command)
{
	return arrival->at[RUN_GUARD] && arrival->at[RUN_STARTER] && !arrival->at[RUN_HOLDER] &&
	       getpgid(command) == getpgrp();
}

/* Forward the due signals to the command. Return the next due time, at most ${due_ns}. */
static int64_t forward(struct starter *starter, int64_t due_ns)
{
	const int64_t now_ns = run_now_ns(starter->job);

	for (int number = 1; number < NSIG && starter->command > 0; number++) {
		struct arrival *arrival = &starter->arrivals[number];

		if (arrival->due_ns > now_ns && arrival->due_ns < due_ns)
			due_ns = arrival->due_ns;
		if (arrival->due_ns == 0 || arrival->due_ns > now_ns)
			continue;
		if (!starter->job->for_item && !has_reached(arrival, starter->command)) {
			kill(starter->command, number);
			starter->interrupted |= asks_to_end(starter->job, number);
		}
		*arrival = (struct arrival){ 0 };
	}
	return due_ns;
}

/* Reap children, and return whether this process can exit. If the command was terminated, all its
 * descendants must have exited; after a normal exit, its background processes may keep running. */
static bool reap(struct starter *starter)
{
	struct run_job *job = starter->job;
	int status;
	pid_t ended;

	while ((ended = run_reap(job, &status)) > 0) {
		if (ended != starter->command)
			continue;
		starter->command = -1;
		job->status = status;
		if (starter->interrupted || WIFSIGNALED(status))
			run_terminate(job, RUN_NO_CAUSE);
	}
	return job->kill_ns != 0 ? ended < 0 : starter->command < 0;
}

int run_starter(struct run_job *job)
{
	struct starter starter = { .job = job };

	/* Rename this process, so that it survives `killall -9 dmonitor` and can clean up. */
	prctl(PR_SET_NAME, "run-starter");
	while (!reap(&starter)) {
		const bool granted = job->for_item || job->deadline_ns != 0;
		const int64_t due_ns = run_enforce(job, RUN_STARTER);
		struct run_signal received;

		if (starter.command == 0 && (job->kill_ns != 0 || (granted && !start(&starter))))
			break;
		received = run_wait(job, RUN_STARTER, forward(&starter, due_ns));
		if (received.number != 0 && starter.command != 0) {
			collect(&starter, received);
		} else if (received.number != 0 &&
		           sigismember(&job->ignored, received.number) == 0) {
			job->end_signal = received.number;
			break;
		}
	}
	return 0;
}
