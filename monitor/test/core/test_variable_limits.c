/*
 * test_variable_limits.c: what variables may take, in a message, at a monitor and of the server's
 * time, through the library and a real server.
 */
#include <stdio.h>
#include <stdlib.h>

#include "monitor/wire/wire.h"
#include "monitor/test/support/variables.h"

static int start_small(void **state)
{
	static const char *const arguments[] = { "--max-variables", "3", "--max-variable-bytes",
		                                 "40", NULL };

	return live_start_with(state, arguments);
}

/* They are told by the server's welcome, so that nothing has to be refused by it. */
static void the_library_keeps_to_the_limits_of_its_server(void **state)
{
	static const char bytes[41];
	dmonitor_session *session = live_connect(*state, NULL);
	dmonitor *monitor = live_open(session, "small", 0);

	enters(monitor);
	/* With its name of one letter. */
	assert_int_equal(dmonitor_set(monitor, "a", bytes, 40), EMSGSIZE);
	assert_int_equal(dmonitor_set(monitor, "a", bytes, 39), 0);
	assert_int_equal(dmonitor_set(monitor, "b", "", 0), ENOSPC);
	assert_non_null(strstr(dmonitor_error(session), "3 variables and 40 bytes"));
	exits(monitor);
	enters(monitor);
	sets(monitor, "a", "");
	sets(monitor, "b", "");
	sets(monitor, "c", "");
	assert_int_equal(dmonitor_set(monitor, "d", "", 0), ENOSPC);
	holds(monitor, "d", NULL);
	exits(monitor);
	assert_int_equal(live_sent(*state, "error"), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

/* ${number} of names as long as they may be, all different. */
static const char *long_name(char name[DMONITOR_NAME_BYTES + 1], int number)
{
	snprintf(name, DMONITOR_NAME_BYTES + 1, "%0*d", DMONITOR_NAME_BYTES, number);
	return name;
}

/* Set variables until they fit no message any more: how many did. */
static int fill_message(dmonitor *monitor)
{
	char name[DMONITOR_NAME_BYTES + 1];
	int count = 0, result;

	while ((result = dmonitor_set(monitor, long_name(name, count), "v", 1)) == 0)
		count++;
	assert_int_equal(result, EMSGSIZE);
	return count;
}

enum { SIGNALS = 100 };

static void signal_much(dmonitor *monitor)
{
	char name[DMONITOR_NAME_BYTES + 1];

	for (int i = 0; i < SIGNALS; i++)
		assert_int_equal(dmonitor_signal(monitor, long_name(name, i)), 0);
}

/* Both are said with the exit: what is held back of the one leaves less room to the other. */
static void signals_and_variables_share_a_message(void **state)
{
	dmonitor_session *session = live_connect(*state, NULL);
	dmonitor *monitor = live_open(session, "shared", 0);
	int alone, beside_signals;

	enters(monitor);
	alone = fill_message(monitor);
	/* There is no room to hold them back. */
	signal_much(monitor);
	assert_int_equal(live_received(*state, "SIGNAL"), SIGNALS);
	exits(monitor);
	enters(monitor);
	signal_much(monitor);
	assert_int_equal(live_received(*state, "SIGNAL"), SIGNALS);
	beside_signals = fill_message(monitor);
	assert_true(beside_signals < alone);
	exits(monitor);
	assert_int_equal(live_sent(*state, "error"), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

/* Who says so much that the server puts it off is not bothered with that. */
static void what_is_put_off_is_said_again(void **state)
{
	for (int way = 0; way < 2; way++) {
		dmonitor_session *session = live_connect(*state, ways[way]);
		dmonitor *monitor = live_open(session, "much", 0);
		const int64_t before = live_sent(*state, "error");
		int round = 0;

		do {
			char name[DMONITOR_NAME_BYTES + 1], text[16];

			enters(monitor);
			snprintf(text, sizeof(text), "%d", round);
			for (int i = 0; i < 300; i++)
				sets(monitor, long_name(name, i), text);
			exits(monitor);
			round++;
		} while (round % 20 != 0 || live_sent(*state, "error") == before);
		assert_int_equal(dmonitor_disconnect(&session), 0);
	}
}

#define TEST(name, start) cmocka_unit_test_setup_teardown(name, start, live_stop)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(the_library_keeps_to_the_limits_of_its_server, start_small),
		TEST(signals_and_variables_share_a_message, live_start_tcp),
		TEST(what_is_put_off_is_said_again, live_start_tcp),
	};

	return cmocka_run_group_tests_name("variable limits", tests, NULL, NULL);
}
