/* pulse.c: see pulse.h. */
#include "pulse.h"

#include <errno.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdbool.h>
#include <stdlib.h>

#include "monitor/base/clock.h"
#include "monitor/client/client_thread.h"

struct pulse {
	int64_t interval_ns;
	void (*beat)(void *context);
	void *context;
	pthread_t thread;
	sem_t ending;
};

/* Whether the pulse is to end before the next beat is due. */
static bool ends_before_next(struct pulse *pulse)
{
	int64_t due_ns = dmonitor_clock_now_ns() + pulse->interval_ns;
	struct timespec due = dmonitor_clock_timespec(due_ns);
	while (sem_clockwait(&pulse->ending, CLOCK_MONOTONIC, &due) != 0)
		if (errno == ETIMEDOUT)
			return false;
	return true;
}

static void *keep_beating(void *context)
{
	struct pulse *pulse = context;
	while (!ends_before_next(pulse))
		pulse->beat(pulse->context);
	return NULL;
}

int pulse_start(int64_t interval_ns, void (*beat)(void *context), void *context,
                struct pulse **pulse)
{
	struct pulse *started = calloc(1, sizeof(*started));
	if (started == NULL)
		return ENOMEM;
	*started = (struct pulse){ .interval_ns = interval_ns, .beat = beat, .context = context };
	sem_init(&started->ending, 0, 0);
	int failure = dmonitor_thread_start(&started->thread, keep_beating, started);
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
	sem_post(&stopped->ending);
	pthread_join(stopped->thread, NULL);
	sem_destroy(&stopped->ending);
	free(stopped);
}
