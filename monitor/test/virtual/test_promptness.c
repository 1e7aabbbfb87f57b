/*
 * test_promptness.c: how soon a client that caches a lock sends its signals and writes. The tests
 * use virtual time, because real durations would prove nothing on a busy machine.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "monitor/test/virtual/simulation/simulation.h"

#define US INT64_C(1000)
#define MS INT64_C(1000000)

static int64_t signalled_ns, woken_ns;

static dmonitor *open_monitor(int client, dmonitor_session **session)
{
	const struct dmonitor_options options = {
		.process_id = client == 0 ? "borrower" : "waiter",
		.flags = DMONITOR_ASYNC_EXIT | (client == 0 ? DMONITOR_LEND : 0),
	};
	dmonitor *monitor;

	assert_int_equal(dmonitor_connect("ipc://simulated", &options, session), 0);
	assert_int_equal(dmonitor_open(*session, "m", 0, &monitor), 0);
	return monitor;
}

static void use(dmonitor *monitor)
{
	assert_int_equal(dmonitor_enter(monitor), 0);
	assert_int_equal(dmonitor_set(monitor, "x", "1", 1), 0);
	assert_int_equal(dmonitor_exit(monitor), 0);
}

static void play(simulation_body *body)
{
	const struct simulation_faults none = { .lose = 0 };
	struct simulation *simulation = simulation_new(1, &none, body);

	simulation_run(simulation, 10000 * MS);
	assert_true(simulation_all_ended(simulation));
	assert_null(simulation_fault(simulation));
	simulation_free(&simulation);
}

/* A client that caches the monitor's lock signals a waiter, and then sleeps without returning the
 * lock to the server. */
static void signal_and_sleep(struct simulation *simulation, int client)
{
	dmonitor_session *session;
	dmonitor *monitor;

	if (client > 1)
		return;
	monitor = open_monitor(client, &session);
	if (client == 1) {
		assert_int_equal(dmonitor_enter(monitor), 0);
		assert_int_equal(dmonitor_wait(monitor, "c"), 0);
		woken_ns = simulation_now_ns(simulation);
		assert_int_equal(dmonitor_exit(monitor), 0);
	} else {
		simulation_sleep(simulation, 100 * MS);
		for (int i = 0; i < 100; i++)
			use(monitor);
		assert_int_equal(dmonitor_enter(monitor), 0);
		assert_int_equal(dmonitor_signal(monitor, "c"), 0);
		assert_int_equal(dmonitor_exit(monitor), 0);
		signalled_ns = simulation_now_ns(simulation);
		simulation_sleep(simulation, 1000 * MS);
	}
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

/* A client may keep a cached lock for a time slice of 100 us while another client wants it. The
 * waiter must wake within 1.5 such slices, plus the network delay of two messages (up to 2 ms
 * each). */
static void a_signal_is_delivered_soon(void **state)
{
	(void)state;
	play(signal_and_sleep);
	assert_true(woken_ns > signalled_ns);
	assert_true(woken_ns - signalled_ns <= 150 * US + 2 * 2 * MS);
}

static void keep_writing(struct simulation *simulation, int client)
{
	int64_t since_ns = 0;
	dmonitor_session *session;
	dmonitor *monitor;

	if (client > 0)
		return;
	monitor = open_monitor(client, &session);
	for (int i = 1; i <= 40000; i++) {
		const bool was_dirty = simulation_owes(monitor);

		use(monitor);
		if (!was_dirty)
			since_ns = simulation_now_ns(simulation);
		/* Buffered writes are sent after 10 ms, by the next call or by the background
		 * thread. */
		if (simulation_owes(monitor))
			assert_true(simulation_now_ns(simulation) - since_ns < 11 * MS);
		simulation_sleep(simulation, i % 1900 == 0 ? 11 * MS : 5 * US);
		assert_true(i % 1900 != 0 || !simulation_owes(monitor));
	}
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

/* A client that caches a lock sends its writes within 20 ms, whether it is busy or idle, and even
 * if no other client wants the lock. */
static void writes_are_sent_within_20_ms(void **state)
{
	(void)state;
	play(keep_writing);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_signal_is_delivered_soon),
		cmocka_unit_test(writes_are_sent_within_20_ms),
	};

	return cmocka_run_group_tests_name("promptness", tests, NULL, NULL);
}
