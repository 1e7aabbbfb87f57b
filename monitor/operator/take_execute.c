/* take_execute.c: runs the command of `dmonitor take` on one item. This process (the "holder" in
 * run_job.h) forks a "starter", which runs the command and terminates it if this process dies. */
#include "take.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "monitor/base/clock.h"
#include "descendants.h"
#include "run_job.h"
#include "stop_signal.h"

static bool set_number(const char *name, uint64_t number)
{
	char text[24];

	snprintf(text, sizeof(text), "%" PRIu64, number);
	return setenv(name, text, 1) == 0;
}

/* Put ${item} on stdin, and its metadata in the environment. Stdin is an in-memory file. With a
 * pipe, the writer would block if the command did not read, and would truncate the item if it
 * died. */
static bool pass_item(const struct bounded_buffer_item *item)
{
	const int file = memfd_create("item", MFD_CLOEXEC);

	return file >= 0 &&
	       pwrite(file, item->bytes, item->size_bytes, 0) == (ssize_t)item->size_bytes &&
	       dup2(file, STDIN_FILENO) >= 0 && set_number("DMONITOR_ITEM_ID", item->id) &&
	       set_number("DMONITOR_TOKEN", item->token) &&
	       set_number("DMONITOR_DELIVERIES", item->deliveries);
}

static int start(struct run_job *job, const struct bounded_buffer_item *item)
{
	run_take_signals(job);
	descendants_adopt();
	prctl(PR_SET_PDEATHSIG, SIGCHLD);
	job->processes[RUN_STARTER] = getpid();
	if (stop_signal_count() > 0)
		return 0;
	if (pass_item(item))
		return run_starter(job);
	return report(EXIT_NO, "cannot pass the item to the command: %s", strerror(errno));
}

/* Whether the first SIGTERM, SIGINT or SIGHUP came from outside the command and its descendants.
 * Only the first counts, because the command may react by signalling its whole process group. */
static bool is_stopped_from_outside(const struct run_job *job)
{
	const pid_t sender = stop_signal_sender();

	return sender == 0 || (sender != job->command && !descendants_include(sender, job->reaped));
}

/* Wait for the starter process to exit, and return whether a stop signal came from outside the job.
 * Meanwhile, send a request each second to detect whether the server has evicted this client. */
static bool supervise(const struct queue_client *client, struct run_job *job)
{
	const struct timespec second = { .tv_sec = 1 };
	int64_t checked_ns = run_now_ns(job);
	bool announced = false, from_outside = false;
	sigset_t child, mask;
	size_t length;

	sigemptyset(&child);
	sigaddset(&child, SIGCHLD);
	pthread_sigmask(SIG_BLOCK, &child, &mask);
	while (job->starter != 0) {
		if (run_reap(job, NULL) > 0)
			continue;
		if (stop_signal_count() > 0 && !announced) {
			/* Identify the sender now, because it may soon exit. */
			from_outside = is_stopped_from_outside(job);
			report(0, "stopping when the command exits; send the signal again to "
			          "terminate it");
			announced = true;
		}
		if (stop_signal_count() > 1)
			run_terminate(job, RUN_KILLED);
		if (sigtimedwait(&child, NULL, &second) > 0 ||
		    run_now_ns(job) - checked_ns < DMONITOR_NS_PER_S)
			continue;
		if (bounded_buffer_length(client->queue, &length) == ESTALE)
			run_terminate(job, RUN_LOST);
		checked_ns = run_now_ns(job);
	}
	pthread_sigmask(SIG_SETMASK, &mask, NULL);
	return announced ? from_outside : stop_signal_count() > 0 && is_stopped_from_outside(job);
}

/* Acknowledge ${item} if the command succeeded, or else put it back. An item has a limited number
 * of delivery attempts. Use none up if the item is not to blame: the command never started, or was
 * ${stopped} from outside. A stop does use one up if it killed the command's parent process
 * (job->status is -1). */
static int settle(const struct queue_client *client, struct run_job *job,
                  const struct bounded_buffer_item *item, bool stopped, int *failure)
{
	const int status = run_exit_status(job);
	const int64_t delay_ms = client->line->delay_ms;
	int error;

	if (status == 0)
		return queue_client_status(client, bounded_buffer_ack(client->queue, item, 1));
	if (!job->started || job->cause == RUN_LOST || (stopped && job->status != -1)) {
		error = bounded_buffer_unget(client->queue);
		return error == 0 ? status : queue_client_status(client, error);
	}
	fprintf(stderr,
	        "dmonitor: %s failed with status %d on item %" PRIu64 " (delivery %" PRIu64 ")\n",
	        client->line->words[1], status, item->id, item->deliveries);
	*failure = status;
	error = delay_ms == 0 ? bounded_buffer_release(client->queue, item, 1)
	                      : bounded_buffer_release_delayed(client->queue, item, 1,
	                                                       delay_ms > 0 ? delay_ms : 0);
	return queue_client_status(client, error);
}

int take_execute(const struct queue_client *client, const struct bounded_buffer_item *item,
                 int *failure)
{
	struct run_job *job = run_job_new(client->line);
	bool stopped = false;
	pid_t starter;
	int status;

	if (job == NULL) {
		bounded_buffer_unget(client->queue);
		return EXIT_NO;
	}
	job->for_item = true;
	job->processes[RUN_HOLDER] = getpid();
	signal(SIGCHLD, SIG_DFL); /* an inherited SIG_IGN would hide the starter's exit */
	starter = fork();
	if (starter == 0)
		_exit(start(job, item));
	if (starter < 0) {
		report(0, "cannot create a process: %s", strerror(errno));
	} else {
		job->starter = job->processes[RUN_STARTER] = starter;
		stopped = supervise(client, job);
	}
	status = settle(client, job, item, stopped, failure);
	run_job_free(job);
	return status;
}
