/* pulse.c: a thread that calls a function at a fixed interval. */
#include "pulse.h"

#include <errno.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdlib.h>

#include "monitor/base/clock.h"
#include "monitor/client/client_thread.h"

struct pulse {
	int64_t interval_ns;
	void (*callback)(void *context);
	void *context;
	pthread_t thread;
	sem_t stop;
};

/* Sleep for one interval. Returns true at once if pulse_stop() is called. */
static bool wait_for_stop(struct pulse *pulse)
{
	int64_t due_ns = dmonitor_clock_now_ns() + pulse->interval_ns;
	struct timespec due = dmonitor_clock_timespec(due_ns);
	while (sem_clockwait(&pulse->stop, CLOCK_MONOTONIC, &due) != 0)
		if (errno == ETIMEDOUT)
			return false;
	return true;
}

static void *run_thread(void *context)
{
	struct pulse *pulse = context;
	while (!wait_for_stop(pulse))
		pulse->callback(pulse->context);
	return NULL;
}

int pulse_start(int64_t interval_ns, void (*callback)(void *context), void *context,
                struct pulse **pulse)
{
	struct pulse *started = calloc(1, sizeof(*started));
	if (started == NULL)
		return ENOMEM;
	*started =
	    (struct pulse){ .interval_ns = interval_ns, .callback = callback, .context = context };
	sem_init(&started->stop, 0, 0);
	int failure = dmonitor_thread_start(&started->thread, NULL, run_thread, started);
	if (failure == 0)
		*pulse = started;
	else
		free(started);
	return failure;
}

void pulse_stop(struct pulse **pulse)
{
	struct pulse *stopped = *pulse;
	*pulse = NULL;
	if (stopped == NULL)
		return;
	sem_post(&stopped->stop);
	pthread_join(stopped->thread, NULL);
	sem_destroy(&stopped->stop);
	free(stopped);
}
