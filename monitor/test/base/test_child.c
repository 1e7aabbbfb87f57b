/* test_child.c: children end with their parent, and their output and status are returned. */
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "monitor/base/child.h"

/* A child command that kills its parent. If the child survives that, it exits with 0 after 10 s. */
static const char *const kills_parent[] = { "sh", "-c", "kill -KILL $PPID; exec sleep 10", NULL };

static int kill_parent(void *context)
{
	(void)context;
	kill(getppid(), SIGKILL);
	return (int)sleep(10);
}

/* Run ${start} in a new process, whose child kills it. Adopt the orphaned child, and assert that it
 * dies of ${signal_number}. */
static void assert_child_gets(int signal_number, void (*start)(void))
{
	int status;

	assert_int_equal(prctl(PR_SET_CHILD_SUBREAPER, 1), 0);
	const pid_t parent = fork();
	assert_true(parent >= 0);
	if (parent == 0) {
		start();
		_exit(0);
	}
	assert_true(WIFSIGNALED(child_wait(parent)));
	assert_true(wait(&status) > 0);
	assert_true(WIFSIGNALED(status));
	assert_int_equal(WTERMSIG(status), signal_number);
}

static void start_captured(void)
{
	char line[8];

	child_first_line(kills_parent, line, sizeof(line));
}

static void start_function(void)
{
	child_call(kill_parent, &(int){ 0 }, sizeof(int));
}

static void start_with_sigterm(void)
{
	const struct child_program program = { kills_parent, .death_signal = SIGTERM };

	child_wait(child_start(&program, CHILD_NULL, CHILD_NULL, CHILD_NULL));
}

static void children_end_with_their_parent(void **state)
{
	(void)state;
	assert_child_gets(SIGKILL, start_captured);
	assert_child_gets(SIGKILL, start_function);
	assert_child_gets(SIGTERM, start_with_sigterm);
}

static void capture_returns_output_and_status(void **state)
{
	const char *const arguments[] = { "sh", "-c", "pwd; echo error >&2; exit 3", NULL };
	const struct child_program program = { arguments, .directory = "/" };
	char *output;

	(void)state;
	assert_int_equal(child_capture(&program, false, &output), W_EXITCODE(3, 0));
	assert_string_equal(output, "/\n");
	free(output);
	assert_int_equal(child_capture(&program, true, &output), W_EXITCODE(3, 0));
	assert_string_equal(output, "/\nerror\n");
	free(output);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(children_end_with_their_parent),
		cmocka_unit_test(capture_returns_output_and_status),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
