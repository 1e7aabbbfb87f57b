/* test_workers_stop.c: a worker must not be suspended before it has set its parent-death signal. To
 * provoke that race, the __wrap_ functions block the worker just before prctl() until the parent
 * waits for it. */
#include <poll.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "sim/process/workers.h"
#include "sim/test/support/orphan.h"

int __real_prctl(int option, ...);
int __wrap_prctl(int option, int value);
int __real_poll(struct pollfd *fds, nfds_t count, int timeout_ms);
int __wrap_poll(struct pollfd *fds, nfds_t count, int timeout_ms);
int __real_kill(pid_t pid, int signal_number);
int __wrap_kill(pid_t pid, int signal_number);

/* The worker continues when the parent closes its end of this pipe. */
static int hold[2];
static bool released, stopped_early;

int __wrap_prctl(int option, int value)
{
	char byte;

	if (option == PR_SET_PDEATHSIG && (close(hold[1]) != 0 || read(hold[0], &byte, 1) != 0))
		_exit(1);
	return __real_prctl(option, (unsigned long)value, 0UL, 0UL, 0UL);
}

static void release(void)
{
	if (!released)
		close(hold[1]);
	released = true;
}

int __wrap_poll(struct pollfd *fds, nfds_t count, int timeout_ms)
{
	if (timeout_ms != 0)
		release();
	return __real_poll(fds, count, timeout_ms);
}

int __wrap_kill(pid_t pid, int signal_number)
{
	stopped_early |= signal_number == SIGSTOP && !released;
	return __real_kill(pid, signal_number);
}

static int idle(void *context, size_t index, struct worker *self)
{
	(void)context;
	(void)index;
	worker_ready(self);
	return 0;
}

static struct workers *workers;

static int start(void **state)
{
	const struct workers_plan plan = { .count = 1, .run = idle, .stop_fd = -1 };

	(void)state;
	released = stopped_early = false;
	return pipe(hold) != 0 || workers_start(&plan, &workers) != 0;
}

static int finish(void **state)
{
	(void)state;
	release();
	close(hold[0]);
	workers_free(&workers);
	return !orphan_none();
}

static void stopping_waits_for_a_starting_worker(void **state)
{
	siginfo_t info;

	(void)state;
	assert_int_equal(workers_kill(workers, 0, SIGSTOP), 0);
	assert_false(stopped_early);
	assert_int_equal(waitid(P_PID, (id_t)workers_pid(workers, 0), &info, WSTOPPED), 0);
}

static void freeing_neither_stops_nor_waits_for_a_starting_worker(void **state)
{
	(void)state;
	workers_free(&workers);
	assert_false(stopped_early);
	assert_false(released);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, start, finish)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(stopping_waits_for_a_starting_worker),
		TEST(freeing_neither_stops_nor_waits_for_a_starting_worker),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
