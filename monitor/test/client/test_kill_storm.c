/*
 * test_kill_storm.c: processes that change a monitor's variables are killed at random moments, over
 * tcp and over ipc, by push and by polling. All variables together are a function of one number,
 * the generation; each exit or wait makes it the next one, some variables being set and others
 * unset by it. So after each death whoever enters sees the generation that the last owner had
 * found, or, if the death came after the exit was sent, the one that it was to leave: whole, and
 * never any other.
 */
#include <errno.h>
#include <sched.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>

#include <cmocka.h>

#include "monitor/base/clock.h"
#include "monitor/test/support/live.h"

enum { WORKERS = 4, KILLS = 60, VARIABLES = 8, VALUE_MAX = 3000, LATEST_KILL_NS = 3000000 };

/* The reference. The owner writes it, inside. */
struct shared {
	volatile uint64_t found; /* the generation that the present owner found, or the last one */
	volatile uint64_t intended; /* and the one that it leaves, if it leaves */
	volatile uint64_t entries;  /* how often somebody was inside and found all as it must be */
	volatile bool over;
};

struct worker {
	struct shared *shared;
	int64_t poll_interval_ms;
};

static uint64_t mix(uint64_t number)
{
	number = (number ^ number >> 31) * UINT64_C(0x9e3779b97f4a7c15);
	number = (number ^ number >> 29) * UINT64_C(0xbf58476d1ce4e5b9);
	return number ^ number >> 32;
}

/* The value of variable ${i} in ${generation}; 0: it is unset. Nothing is set in generation 0. */
static size_t value_of(uint64_t generation, unsigned i, unsigned char value[VALUE_MAX])
{
	/* Each stays as it is for some generations, so that grants have changes to tell. */
	const uint64_t random = mix((generation + i) / (1 + i % 3) * VARIABLES + i);
	const size_t size_bytes = generation == 0 || random % 4 == 0 ? 0 : 1 + random % VALUE_MAX;

	memset(value, (int)(random >> 32 & 0xff), size_bytes);
	return size_bytes;
}

static const char *name_of(unsigned i)
{
	static const char *const names[VARIABLES] = { "a", "b", "c", "d", "e", "f", "g", "h" };

	return names[i];
}

static bool is_generation(dmonitor *monitor, uint64_t generation)
{
	unsigned char value[VALUE_MAX];

	for (unsigned i = 0; i < VARIABLES; i++) {
		const size_t size_bytes = value_of(generation, i, value);
		const void *there;
		size_t there_bytes;
		const int result = dmonitor_get(monitor, name_of(i), &there, &there_bytes);

		if (result != (size_bytes == 0 ? ENOENT : 0))
			return false;
		if (result == 0 &&
		    (there_bytes != size_bytes || memcmp(there, value, size_bytes) != 0))
			return false;
	}
	return true;
}

/* We have become the owner: see that the variables are as they must be, and note how. */
static bool look(struct shared *shared, dmonitor *monitor)
{
	if (is_generation(monitor, shared->intended))
		shared->found = shared->intended;
	else if (!is_generation(monitor, shared->found))
		return false;
	shared->entries++;
	return true;
}

/* Make them the next generation, with what leaves the monitor next. */
static bool change(struct shared *shared, dmonitor *monitor)
{
	const uint64_t next = shared->found + 1;
	unsigned char value[VALUE_MAX];

	shared->intended = next;
	for (unsigned i = 0; i < VARIABLES; i++) {
		const size_t size_bytes = value_of(next, i, value);
		const int result = size_bytes == 0
		                       ? dmonitor_unset(monitor, name_of(i))
		                       : dmonitor_set(monitor, name_of(i), value, size_bytes);

		if (result != 0)
			return false;
	}
	return true;
}

static int be_worker(const char *endpoint, void *argument)
{
	const struct worker *worker = argument;
	const struct dmonitor_options options = { .poll_interval_ms = worker->poll_interval_ms };
	struct shared *shared = worker->shared;
	dmonitor_session *session = live_connect(endpoint, &options);
	dmonitor *monitor = live_open(session, "m", 0);

	for (unsigned round = 0; !shared->over; round++) {
		if (dmonitor_enter(monitor) != 0)
			return 1;
		if (!look(shared, monitor) || !change(shared, monitor))
			return 2;
		/* A wait writes as an exit does, and brings what others have written meanwhile. */
		if (round % 3 == 0) {
			const int result = dmonitor_wait_for(monitor, "c", 1);

			if (result != 0 && result != ETIMEDOUT)
				return 3;
			if (!look(shared, monitor) || !change(shared, monitor))
				return 4;
		}
		if (round % 2 == 0 && dmonitor_signal(monitor, "c") != 0)
			return 5;
		if (dmonitor_exit(monitor) != 0)
			return 6;
	}
	return dmonitor_disconnect(&session);
}

static void sleep_up_to(uint64_t limit_ns)
{
	const int64_t now_ns = dmonitor_clock_now_ns();
	const struct timespec moment = { .tv_nsec = (long)(mix((uint64_t)now_ns) % limit_ns) };

	nanosleep(&moment, NULL);
}

static void kill_one(pid_t process)
{
	int status;

	assert_int_equal(kill(process, SIGKILL), 0);
	assert_int_equal(waitpid(process, &status, 0), process);
	/* Not one that had already found something wrong. */
	assert_true(WIFSIGNALED(status));
}

static void storm(const char *endpoint, int64_t poll_interval_ms)
{
	struct worker worker = { .shared = live_shared(sizeof(struct shared)),
		                 .poll_interval_ms = poll_interval_ms };
	pid_t workers[WORKERS];

	for (int i = 0; i < WORKERS; i++)
		workers[i] = live_fork(endpoint, be_worker, &worker);
	for (int i = 0; i < KILLS; i++) {
		const uint64_t entries = worker.shared->entries;
		pid_t *killed = &workers[i % WORKERS];

		sleep_up_to(LATEST_KILL_NS);
		kill_one(*killed);
		/* Others have found all as it must be, and a new one comes. */
		while (worker.shared->entries < entries + WORKERS) {
			assert_int_equal(waitpid(-1, NULL, WNOHANG), 0);
			sched_yield();
		}
		*killed = live_fork(endpoint, be_worker, &worker);
	}
	worker.shared->over = true;
	for (int i = 0; i < WORKERS; i++)
		live_join(workers[i]);
	assert_true(worker.shared->found >= KILLS);
}

static void every_death_leaves_all_or_nothing_by_push(void **state)
{
	storm(*state, 0);
}

static void every_death_leaves_all_or_nothing_by_polling(void **state)
{
	storm(*state, 1);
}

#define TEST(name, start) cmocka_unit_test_setup_teardown(name, start, live_stop)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(every_death_leaves_all_or_nothing_by_push, live_start_tcp),
		TEST(every_death_leaves_all_or_nothing_by_push, live_start_ipc),
		TEST(every_death_leaves_all_or_nothing_by_polling, live_start_tcp),
	};

	return cmocka_run_group_tests_name("kill storm", tests, NULL, NULL);
}
