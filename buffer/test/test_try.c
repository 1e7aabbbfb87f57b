/*
 * test_try.c: a put or get with a zero or short timeout fails if the buffer is full or empty, but
 * not because another client briefly holds the monitor.
 */
#include <errno.h>
#include <pthread.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "buffer/bounded_buffer.h"
#include "buffer/test/support/live.h"
#include "monitor/base/clock.h"

#define NAME "tried"

/* How long a call with a shorter timeout waits to enter the monitor. */
enum { ENTRY_MS = 100 };

/* A call that another thread makes, on a session of its own. */
struct attempt {
	dmonitor_session *session;
	bounded_buffer *buffer;
	bool put; /* false for a get */
	int64_t timeout_ms;
	int result;
	atomic_bool done;
};

static void begin(struct attempt *attempt, int64_t poll_interval_ms)
{
	const struct dmonitor_options options = { .poll_interval_ms = poll_interval_ms };

	assert_int_equal(dmonitor_connect(live_endpoint(), &options, &attempt->session), 0);
	attempt->buffer = live_open(attempt->session, NAME, 1, 1);
}

static void end(struct attempt *attempt)
{
	assert_int_equal(bounded_buffer_discard(attempt->buffer), 0);
	assert_int_equal(bounded_buffer_close(&attempt->buffer), 0);
	assert_int_equal(dmonitor_disconnect(&attempt->session), 0);
}

static void *make_attempt(void *context)
{
	struct attempt *attempt = context;
	const int64_t timeout_ms = attempt->timeout_ms;
	char item;
	size_t size;

	attempt->result =
	    attempt->put ? bounded_buffer_put_for(attempt->buffer, "x", 1, timeout_ms)
	                 : bounded_buffer_get_for(attempt->buffer, &item, 1, &size, timeout_ms);
	atomic_store(&attempt->done, true);
	return NULL;
}

/* Run ${attempt} in a thread while holding ${monitor}. Release the monitor as soon as the thread is
 * in its entry queue. Return whether all this took less than ENTRY_MS. */
static bool attempt_while_held(struct attempt *attempt, dmonitor *monitor)
{
	const int64_t late_ns = dmonitor_clock_now_ns() + ENTRY_MS * DMONITOR_NS_PER_MS;
	pthread_t thread;

	atomic_store(&attempt->done, false);
	assert_int_equal(dmonitor_enter(monitor), 0);
	assert_int_equal(pthread_create(&thread, NULL, make_attempt, attempt), 0);
	while (live_in_line(NAME) == 0 && !atomic_load(&attempt->done))
		continue;
	assert_int_equal(dmonitor_exit(monitor), 0);
	assert_int_equal(pthread_join(thread, NULL), 0);
	return dmonitor_clock_now_ns() < late_ns;
}

/* Assert that ${attempt} succeeds although we briefly hold ${monitor}. On a busy machine we may
 * hold it so long that the attempt times out, so repeat a failure that took that long. */
static void assert_succeeds(struct attempt *attempt, dmonitor *monitor)
{
	size_t length;

	for (int i = 0; i < 50; i++)
		if (attempt_while_held(attempt, monitor) || attempt->result == 0)
			break;
	assert_int_equal(attempt->result, 0);
	assert_int_equal(bounded_buffer_length(attempt->buffer, &length), 0);
	assert_int_equal(length, attempt->put ? 1 : 0);
}

static void a_try_waits_for_a_briefly_held_monitor(void **state)
{
	dmonitor_session *session = live_connect();
	dmonitor *monitor;

	(void)state;
	assert_int_equal(dmonitor_open(session, NAME, 0, &monitor), 0);
	for (int64_t poll_interval_ms = 0; poll_interval_ms < 2; poll_interval_ms++) {
		struct attempt attempt = { .timeout_ms = 0 };

		begin(&attempt, poll_interval_ms);
		for (; attempt.timeout_ms < 2; attempt.timeout_ms++) {
			attempt.put = true;
			assert_succeeds(&attempt, monitor);
			attempt.put = false;
			assert_succeeds(&attempt, monitor);
		}
		end(&attempt);
	}
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

/* A put or get with a zero timeout must return promptly even if its session polls only once per
 * hour. */
static void polling_try_ends_before_the_next_poll(void **state)
{
	dmonitor_session *session = live_connect();
	dmonitor *monitor;
	struct attempt attempt;

	(void)state;
	begin(&attempt, 3600000);
	assert_int_equal(dmonitor_open(session, NAME, 0, &monitor), 0);
	assert_int_equal(dmonitor_enter(monitor), 0);
	assert_int_equal(bounded_buffer_put_for(attempt.buffer, "x", 1, 0), EBUSY);
	assert_int_equal(dmonitor_disconnect(&session), 0);
	end(&attempt);
}

static int start_server(void **state)
{
	live_start(*state);
	return 0;
}

static int stop_server(void **state)
{
	(void)state;
	live_stop();
	return 0;
}

#define TEST(name, place)                                                                          \
	cmocka_unit_test_prestate_setup_teardown(name, start_server, stop_server, &place)
#define TESTS(place)                                                                               \
	TEST(a_try_waits_for_a_briefly_held_monitor, place),                                       \
	    TEST(polling_try_ends_before_the_next_poll, place)

int main(void)
{
	static struct live_place memory = { "tcp", BOUNDED_BUFFER_SHARED_MEMORY, NULL },
	                         variables = { "tcp", BOUNDED_BUFFER_VARIABLES, NULL };
	const struct CMUnitTest tests[] = { TESTS(memory), TESTS(variables) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
