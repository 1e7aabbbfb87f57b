/*
 * test_classics_parts.c: a classic problem whose participants are started one by one, by nobody in
 * particular: that they find each other, and who has died, and leave nothing on the server.
 */
#include <errno.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "monitor/dmonitor.h"
#include "sim/process/server_process.h"
#include "sim/test/support/program.h"

static const char *const names[] = { "taker/1", "taker/2", "taker/3", "taker/4", "witness" };

enum { PARTS = sizeof(names) / sizeof(names[0]), WITNESS = PARTS - 1 };

static struct server_process *server;
static dmonitor_session *session; /* the test's own */
static dmonitor *monitor;         /* that of the parts */
static struct program parts[PARTS];

/* Start one participant of a run of the semaphore's, of four that nothing joins but the server. */
static void start_part(struct program *program, const char *part, const char *pace)
{
	const char *const arguments[] = { "--server", server_process_endpoint(server),
		                          "--run",    "parts",
		                          "--part",   part,
		                          "--pace",   pace,
		                          "--takers", "4",
		                          NULL };

	program_start(program, "classics/counting_semaphore", arguments, false);
}

/* One who is soon done, and one who is not, whoever waits for it. */
#define QUICK "200 us"
#define SLOW  "1000 s"

static void end_part(struct program *program, int expected_status)
{
	int wait_status;

	assert_int_equal(waitpid(program->pid, &wait_status, 0), program->pid);
	assert_true(WIFEXITED(wait_status));
	assert_int_equal(WEXITSTATUS(wait_status), expected_status);
	close(program->output_fd);
}

static void kill_part(struct program *program)
{
	assert_int_equal(kill(program->pid, SIGKILL), 0);
	assert_int_equal(waitpid(program->pid, NULL, 0), program->pid);
	close(program->output_fd);
}

/* Whether there is a variable of this name, and it is not 0; inside. */
static bool is_set(const char *variable)
{
	const void *value;
	size_t size_bytes;

	if (dmonitor_get(monitor, variable, &value, &size_bytes) != 0)
		return false;
	for (size_t i = 0; i < size_bytes; i++)
		if (((const unsigned char *)value)[i] != 0)
			return true;
	return false;
}

/* Wait until somebody has come, which is told to nobody unless it is the last. */
static void await(const char *variable)
{
	assert_int_equal(dmonitor_enter(monitor), 0);
	while (!is_set(variable))
		(void)dmonitor_wait_for(monitor, "all-have-come", 5);
	assert_int_equal(dmonitor_exit(monitor), 0);
}

/* However long one looks; this is enough to see it where they do. */
static void assert_nobody_begins(void)
{
	assert_int_equal(dmonitor_enter(monitor), 0);
	for (int i = 0; i < 50; i++) {
		assert_false(is_set("given"));
		assert_true(is_set("taker/0"));
		assert_int_equal(dmonitor_wait_for(monitor, "never", 1), ETIMEDOUT);
	}
	assert_int_equal(dmonitor_exit(monitor), 0);
}

static void await_all(void)
{
	await("taker/0");
	await("taker/1");
	await("taker/2");
	await("taker/3");
}

/* Nothing is left on the server. */
static void assert_forgotten(void)
{
	static const char *const some[] = { "taker/0", "checks", "available", "held/0",
		                            "--takers" };
	const void *value;
	size_t size_bytes;

	assert_int_equal(dmonitor_enter(monitor), 0);
	for (size_t i = 0; i < sizeof(some) / sizeof(some[0]); i++)
		assert_int_equal(dmonitor_get(monitor, some[i], &value, &size_bytes), ENOENT);
	assert_int_equal(dmonitor_exit(monitor), 0);
}

static int start(void **state)
{
	char sentence[256];

	(void)state;
	assert_int_equal(server_process_start(NULL, &server, sentence, sizeof(sentence)), 0);
	assert_int_equal(dmonitor_connect(server_process_endpoint(server), NULL, &session), 0);
	return dmonitor_open(session, "counting_semaphore/parts", 0, &monitor);
}

static int stop(void **state)
{
	char sentence[256];

	(void)state;
	assert_int_equal(dmonitor_disconnect(&session), 0);
	return server_process_stop(&server, sentence, sizeof(sentence));
}

static void parts_make_a_run_and_leave_nothing(void **state)
{
	(void)state;
	/* Nobody begins, and the witness does not end, before all have come. */
	start_part(&parts[WITNESS], names[WITNESS], QUICK);
	start_part(&parts[0], names[0], QUICK);
	await("taker/0");
	assert_nobody_begins();
	for (size_t i = 1; i < WITNESS; i++)
		start_part(&parts[i], names[i], QUICK);
	program_read_until(&parts[WITNESS], "the invariant held at all ");
	assert_int_equal(program_count(&parts[WITNESS], "granted 80 times"), 1);
	for (size_t i = 0; i < PARTS; i++)
		end_part(&parts[i], 0);
	assert_forgotten();
}

/* The server is all that they have in common: no parent tells them. */
static void one_that_is_killed_is_missed(void **state)
{
	(void)state;
	for (size_t i = 0; i < PARTS; i++)
		start_part(&parts[i], names[i], i == 1 ? SLOW : QUICK);
	await_all();
	kill_part(&parts[1]);
	program_read_until(&parts[WITNESS], "the invariant held at all ");
	assert_int_equal(program_count(&parts[WITNESS], " died\n"), 1);
	assert_int_equal(program_count(&parts[WITNESS], "taker 2 died\n"), 1);
	for (size_t i = 0; i < PARTS; i++)
		if (i != 1)
			end_part(&parts[i], 0);
	assert_forgotten();
}

static void nobody_is_there_twice(void **state)
{
	static struct program second;

	(void)state;
	for (size_t i = 0; i < WITNESS; i++)
		start_part(&parts[i], names[i], i == 0 ? QUICK : SLOW);
	await_all();
	start_part(&second, "taker/2", QUICK);
	program_read_until(&second,
	                   "taker 2: another process is already running as this participant\n");
	end_part(&second, 1);
	/* Nor after it has come to its end. */
	end_part(&parts[0], 0);
	start_part(&second, "taker/1", QUICK);
	program_read_until(
	    &second,
	    "taker 1: another process has already run as this participant; use a new --run name\n");
	end_part(&second, 1);
	for (size_t i = 1; i < WITNESS; i++)
		kill_part(&parts[i]);
}

static void there_are_no_others(void **state)
{
	static struct program stranger;

	(void)state;
	start_part(&stranger, "taker/5", QUICK);
	program_read_until(&stranger, "--part: 'taker/5' is not a participant of this run; "
	                              "expected ROLE/NUMBER or witness\n");
	end_part(&stranger, 2);
}

/* Without a word all would wait for the one whom only some count. */
static void others_with_other_numbers_are_told(void **state)
{
	static struct program stranger;
	const char *const fewer[] = { "--server", server_process_endpoint(server),
		                      "--run",    "parts",
		                      "--part",   "taker/2",
		                      "--takers", "2",
		                      NULL };
	const char *const longer[] = { "--server", server_process_endpoint(server),
		                       "--run",    "parts",
		                       "--takers", "4",
		                       "--rounds", "30",
		                       NULL };

	(void)state;
	start_part(&parts[0], names[0], QUICK);
	await("taker/0");
	program_start(&stranger, "classics/counting_semaphore", fewer, false);
	program_read_until(
	    &stranger,
	    "taker 2: --takers is 2 here, but 4 for the other participants of this run\n");
	end_part(&stranger, 2);
	/* Also if there is a parent. It adds nothing. */
	program_start(&stranger, "classics/counting_semaphore", longer, false);
	program_read_until(&stranger,
	                   "--rounds is 30 here, but 20 for the other participants of this run\n");
	end_part(&stranger, 2);
	assert_int_equal(program_count(&stranger, "failed"), 0);
	/* Those who go on have not noticed. */
	for (size_t i = 1; i < PARTS; i++)
		start_part(&parts[i], names[i], QUICK);
	program_read_until(&parts[WITNESS], "the invariant held at all ");
	assert_int_equal(program_count(&parts[WITNESS], " died\n"), 0);
	for (size_t i = 0; i < PARTS; i++)
		end_part(&parts[i], 0);
	assert_forgotten();
}

int main(void)
{
	const struct CMUnitTest tests[] = {
#define TEST(name) cmocka_unit_test_setup_teardown(name, start, stop)
		TEST(parts_make_a_run_and_leave_nothing),
		TEST(one_that_is_killed_is_missed),
		TEST(nobody_is_there_twice),
		TEST(there_are_no_others),
		TEST(others_with_other_numbers_are_told),
#undef TEST
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
