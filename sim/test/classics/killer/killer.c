/*
 * killer.c: linked with a classic problem it kills participants, drawn by $KILLER_SEED, each at a
 * call of the library's, drawn too: just before it, or a moment later, while it lasts. The first of
 * each role lives on, and so does the witness. The linker puts it in between (--wrap).
 */
#include <errno.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <time.h>

#include "sim/classics/participant.h"
#include "sim/distribution.h"

enum { CALLS_MAX = 300, MOMENT_NS = 2 * 1000 * 1000 };

static struct distribution_random chance;
static uint64_t calls_left; /* until death; 0: it lives on */

/* Be killed within a moment, whatever goes on then. */
static void arm(void)
{
	struct sigevent event = { .sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGKILL };
	const struct itimerspec when = { .it_value.tv_nsec =
		                             1 + (long)(distribution_next(&chance) % MOMENT_NS) };
	timer_t timer;

	if (timer_create(CLOCK_MONOTONIC, &event, &timer) != 0 ||
	    timer_settime(timer, 0, &when, NULL) != 0)
		abort();
}

static void count_call(void)
{
	if (calls_left == 0 || --calls_left > 0)
		return;
	if (distribution_next(&chance) % 2 == 0)
		raise(SIGKILL);
	arm();
}

struct participant *__real_participant_open(const struct participant_run *run, size_t role,
                                            size_t number);
struct participant *__wrap_participant_open(const struct participant_run *run, size_t role,
                                            size_t number);
struct participant *__wrap_participant_open(const struct participant_run *run, size_t role,
                                            size_t number)
{
	struct participant *self = __real_participant_open(run, role, number);
	const char *seed = getenv("KILLER_SEED");

	if (seed == NULL)
		abort();
	distribution_seed(&chance, strtoull(seed, NULL, 10), role * CLASSIC_ROLE_MAX + number);
	if (role != PARTICIPANT_WITNESS && number > 0 && distribution_next(&chance) % 4 > 0)
		calls_left = 1 + distribution_next(&chance) % CALLS_MAX;
	return self;
}

/* Every second attempt fails as it does when the server is slow to reply. */
int __real_dmonitor_enter_for(dmonitor *monitor, int64_t timeout_ms);
int __wrap_dmonitor_enter_for(dmonitor *monitor, int64_t timeout_ms);
int __wrap_dmonitor_enter_for(dmonitor *monitor, int64_t timeout_ms)
{
	static bool late;

	late = !late;
	return late ? ECONNABORTED : __real_dmonitor_enter_for(monitor, timeout_ms);
}

#define WRAP(name, parameters, arguments)                                                          \
	int __real_##name parameters;                                                              \
	int __wrap_##name parameters;                                                              \
	int __wrap_##name parameters                                                               \
	{                                                                                          \
		count_call();                                                                      \
		return __real_##name arguments;                                                    \
	}

WRAP(dmonitor_enter, (dmonitor * monitor), (monitor))
WRAP(dmonitor_exit, (dmonitor * monitor), (monitor))
WRAP(dmonitor_wait_for, (dmonitor * monitor, const char *condition, int64_t timeout_ms),
     (monitor, condition, timeout_ms))
WRAP(dmonitor_signal, (dmonitor * monitor, const char *condition), (monitor, condition))
WRAP(dmonitor_broadcast, (dmonitor * monitor, const char *condition), (monitor, condition))
WRAP(dmonitor_set, (dmonitor * monitor, const char *variable, const void *value, size_t size_bytes),
     (monitor, variable, value, size_bytes))
