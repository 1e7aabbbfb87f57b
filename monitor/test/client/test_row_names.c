/*
 * test_row_names.c: a program that uses a new name for every database row keeps a constant heap,
 * and leaves no monitors on the server. An argument sets the number of rows.
 */
#include <errno.h>
#include <malloc.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "buffer/bounded_buffer.h"
#include "monitor/test/support/live.h"

/* SLACK_BYTES is the heap growth allowed for caches, including malloc's. It is small enough to
 * detect a leak of 128 bytes per row. */
enum { WARM_UP_ROWS = 50, SLACK_BYTES = 24 << 10 };

static int rows = 200;

static size_t heap_bytes(void)
{
	const struct mallinfo2 heap = mallinfo2();

	return heap.uordblks + heap.hblkhd;
}

/* Use ${name} as a condition and a variable of ${table}, and for a monitor and a buffer. */
static void use_row(dmonitor_session *session, dmonitor *table, dmonitor_session *rival,
                    const char *name)
{
	char taken[48];
	dmonitor *own, *theirs;
	bounded_buffer *buffer;

	assert_int_equal(dmonitor_enter(table), 0);
	assert_int_equal(dmonitor_set(table, name, "x", 1), 0);
	assert_int_equal(dmonitor_signal(table, name), 0);
	assert_int_equal(dmonitor_wait_for(table, name, 0), ETIMEDOUT);
	assert_int_equal(dmonitor_unset(table, name), 0);
	assert_int_equal(dmonitor_broadcast(table, name), 0);
	assert_int_equal(dmonitor_exit(table), 0);

	snprintf(taken, sizeof(taken), "taken.%s", name);
	own = live_open(session, taken, 0);
	theirs = live_open(rival, taken, 0);
	assert_int_equal(dmonitor_enter(theirs), 0);
	assert_int_not_equal(dmonitor_enter_for(own, 0), 0);
	assert_int_equal(dmonitor_close(&theirs), 0);
	assert_int_equal(dmonitor_close(&own), 0);

	own = live_open(session, name, 0);
	assert_int_equal(dmonitor_enter(own), 0);
	assert_int_equal(dmonitor_close(&own), 0);

	assert_int_equal(
	    bounded_buffer_open(session, name, 2, 8, BOUNDED_BUFFER_VARIABLES, &buffer), 0);
	assert_int_equal(bounded_buffer_discard(buffer), 0);
	assert_int_equal(bounded_buffer_close(&buffer), 0);
}

static void check_rows(const char *endpoint, unsigned flags, int64_t poll_interval_ms)
{
	const struct dmonitor_options lasting = { .lease_ms = 3600000 };
	const struct dmonitor_options options = { .lease_ms = 3600000,
		                                  .flags = flags,
		                                  .poll_interval_ms = poll_interval_ms };
	dmonitor_session *session = live_connect(endpoint, &options);
	dmonitor_session *rival = live_connect(endpoint, &lasting);
	dmonitor *table = live_open(session, "table", 0);
	size_t before_bytes = 0;

	for (int row = -WARM_UP_ROWS; row < rows; row++) {
		char name[32];

		if (row == 0)
			before_bytes = heap_bytes();
		snprintf(name, sizeof(name), "row%d", row);
		use_row(session, table, rival, name);
	}
	assert_in_range(heap_bytes(), 1, before_bytes + SLACK_BYTES);
	/* The reply to this ENTER shows that the server has executed all earlier exits. */
	assert_int_equal(dmonitor_enter(table), 0);
	assert_int_equal(live_length(endpoint, NULL, "monitors"), 1);
	assert_int_equal(dmonitor_disconnect(&rival), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

static void a_push_session_leaks_nothing(void **state)
{
	check_rows(*state, 0, 0);
}

static void a_polling_session_leaks_nothing(void **state)
{
	check_rows(*state, 0, 1);
}

static void a_session_with_all_optimisations_leaks_nothing(void **state)
{
	check_rows(*state, DMONITOR_LEND | DMONITOR_ASYNC_EXIT | DMONITOR_RECURSIVE, 0);
}

/* With these limits, a leak on the server soon makes a call fail. */
static int start(void **state)
{
	static const char *const arguments[] = {
		"--max-monitors", "4", "--max-places", "4", "--max-conditions", "2", NULL
	};

	return live_start_with(state, arguments);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, start, live_stop)

int main(int count, char **arguments)
{
	const struct CMUnitTest tests[] = {
		TEST(a_push_session_leaks_nothing),
		TEST(a_polling_session_leaks_nothing),
		TEST(a_session_with_all_optimisations_leaks_nothing),
	};

	if (count > 1)
		rows = (int)strtol(arguments[1], NULL, 10);
	return cmocka_run_group_tests_name("row names", tests, NULL, NULL);
}
