/*
 * test_guarded.c: the variables of a program that are a monitor's own: what an owner writes is what
 * the next one reads, wherever that runs, and nothing else is.
 */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "monitor/dmonitor.h"
#include "sim/classics/guarded.h"
#include "sim/process/server_process.h"

static struct server_process *server;

/* As each process begins with them. */
static uint64_t slots = 3;
static int single = 7, each[4] = { 1, 2, 3, 4 };

static const struct guarded variables[] = {
	GUARDED(single),
	GUARDED_EACH(each, slots),
	{ .name = NULL },
};

static int start(void **state)
{
	char sentence[256];

	(void)state;
	return server_process_start(NULL, &server, sentence, sizeof(sentence));
}

static int stop(void **state)
{
	char sentence[256];

	(void)state;
	return server_process_stop(&server, sentence, sizeof(sentence));
}

/* What a process does once it has entered and read; what it returns is its exit status. */
typedef int act_function(dmonitor *monitor);

/* Let a process enter, read, act, and end as it is then: inside, unless it has exited. Its exit
 * status; if it cannot read, the error. */
static int as_owner(act_function *act)
{
	const pid_t child = fork();
	int wait_status;

	if (child == 0) {
		dmonitor_session *session;
		dmonitor *monitor;
		int error;

		if (dmonitor_connect(server_process_endpoint(server), NULL, &session) != 0 ||
		    dmonitor_open(session, "monitor", 0, &monitor) != 0 ||
		    dmonitor_enter(monitor) != 0)
			_exit(255);
		if ((error = guarded_read(variables, monitor)) != 0)
			_exit(error);
		_exit(act(monitor));
	}
	assert_int_equal(waitpid(child, &wait_status, 0), child);
	assert_true(WIFEXITED(wait_status));
	return WEXITSTATUS(wait_status);
}

static int tell_single(dmonitor *monitor)
{
	return dmonitor_exit(monitor) == 0 ? single : 255;
}

static int tell_second(dmonitor *monitor)
{
	return dmonitor_exit(monitor) == 0 ? each[1] : 255;
}

static int tell_fourth(dmonitor *monitor)
{
	return dmonitor_exit(monitor) == 0 ? each[3] : 255;
}

static int raise_and_exit(dmonitor *monitor)
{
	single++;
	each[1]++;
	each[3]++; /* beyond the count: nobody else's business */
	return guarded_write(variables, monitor) + dmonitor_exit(monitor);
}

static int raise_and_die(dmonitor *monitor)
{
	single++;
	each[1]++;
	return guarded_write(variables, monitor);
}

static int raise_wait_raise_and_die(dmonitor *monitor)
{
	single++;
	if (guarded_write(variables, monitor) != 0 ||
	    dmonitor_wait_for(monitor, "c", 0) != ETIMEDOUT ||
	    guarded_read(variables, monitor) != 0)
		return 255;
	single++;
	return guarded_write(variables, monitor);
}

static int raise_without_writing(dmonitor *monitor)
{
	single++;
	return dmonitor_exit(monitor);
}

static int remove_and_exit(dmonitor *monitor)
{
	return guarded_remove(variables, monitor) + dmonitor_exit(monitor);
}

/* How many of them the server knows. */
static int count_known(dmonitor *monitor)
{
	static const char *const names[] = { "single", "each/0", "each/1", "each/2", "each/3" };
	const void *value;
	size_t size_bytes;
	int known = 0;

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		known += dmonitor_get(monitor, names[i], &value, &size_bytes) == 0 ? 1 : 0;
	return known;
}

static int put_another_size(dmonitor *monitor)
{
	return dmonitor_set(monitor, "each/1", "long", 5) + dmonitor_exit(monitor);
}

static void first_owner_has_what_the_program_begins_with(void **state)
{
	(void)state;
	assert_int_equal(as_owner(count_known), 0);
	assert_int_equal(as_owner(tell_single), 7);
	assert_int_equal(as_owner(tell_second), 2);
}

static void written_is_what_the_next_one_reads(void **state)
{
	(void)state;
	for (int round = 1; round <= 5; round++) {
		assert_int_equal(as_owner(raise_and_exit), 0);
		assert_int_equal(as_owner(tell_single), 7 + round);
		assert_int_equal(as_owner(tell_second), 2 + round);
		assert_int_equal(as_owner(tell_fourth), 4);
	}
	assert_int_equal(as_owner(count_known), 4);
}

static void what_is_not_written_is_not_read(void **state)
{
	(void)state;
	assert_int_equal(as_owner(raise_and_exit), 0);
	assert_int_equal(as_owner(raise_without_writing), 0);
	assert_int_equal(as_owner(tell_single), 8);
}

static void who_dies_inside_leaves_what_it_found(void **state)
{
	(void)state;
	assert_int_equal(as_owner(raise_and_die), 0);
	assert_int_equal(as_owner(tell_single), 7);
	assert_int_equal(as_owner(raise_and_exit), 0);
	assert_int_equal(as_owner(raise_and_die), 0);
	assert_int_equal(as_owner(tell_single), 8);
	assert_int_equal(as_owner(tell_second), 3);
}

static void what_a_wait_has_written_survives_its_writer(void **state)
{
	(void)state;
	assert_int_equal(as_owner(raise_wait_raise_and_die), 0);
	assert_int_equal(as_owner(tell_single), 8);
}

static void removed_leaves_nothing(void **state)
{
	(void)state;
	assert_int_equal(as_owner(raise_and_exit), 0);
	assert_int_equal(as_owner(remove_and_exit), 0);
	assert_int_equal(as_owner(count_known), 0);
	assert_int_equal(as_owner(tell_single), 7);
}

static void another_size_is_told(void **state)
{
	(void)state;
	assert_int_equal(as_owner(put_another_size), 0);
	assert_int_equal(as_owner(tell_single), EPROTO);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
#define TEST(name) cmocka_unit_test_setup_teardown(name, start, stop)
		TEST(first_owner_has_what_the_program_begins_with),
		TEST(written_is_what_the_next_one_reads),
		TEST(what_is_not_written_is_not_read),
		TEST(who_dies_inside_leaves_what_it_found),
		TEST(what_a_wait_has_written_survives_its_writer),
		TEST(removed_leaves_nothing),
		TEST(another_size_is_told),
#undef TEST
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
