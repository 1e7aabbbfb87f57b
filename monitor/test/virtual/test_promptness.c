/*
 * test_promptness.c: how soon others hear what uses of a loan have told, in virtual time: a look at
 * the real clock would prove nothing on a busy machine.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "monitor/test/virtual/simulation/simulation.h"

#define US INT64_C(1000)
#define MS INT64_C(1000000)

static int64_t told_ns, heard_ns;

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

/* The borrower signals, keeps the monitor, and turns to something else. */
static void signal_and_go(struct simulation *simulation, int client)
{
	dmonitor_session *session;
	dmonitor *monitor;

	if (client > 1)
		return;
	monitor = open_monitor(client, &session);
	if (client == 1) {
		assert_int_equal(dmonitor_enter(monitor), 0);
		assert_int_equal(dmonitor_wait(monitor, "c"), 0);
		heard_ns = simulation_now_ns(simulation);
		assert_int_equal(dmonitor_exit(monitor), 0);
	} else {
		simulation_sleep(simulation, 100 * MS);
		for (int i = 0; i < 100; i++)
			use(monitor);
		assert_int_equal(dmonitor_enter(monitor), 0);
		assert_int_equal(dmonitor_signal(monitor, "c"), 0);
		assert_int_equal(dmonitor_exit(monitor), 0);
		told_ns = simulation_now_ns(simulation);
		simulation_sleep(simulation, 1000 * MS);
	}
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

/* Within one and a half tenures, and two messages of up to 2 ms. */
static void a_signal_is_heard_soon(void **state)
{
	(void)state;
	play(signal_and_go);
	assert_true(heard_ns > told_ns);
	assert_true(heard_ns - told_ns <= 150 * US + 2 * 2 * MS);
}

static void write_on(struct simulation *simulation, int client)
{
	int64_t since_ns = 0;
	dmonitor_session *session;
	dmonitor *monitor;

	if (client > 0)
		return;
	monitor = open_monitor(client, &session);
	for (int i = 1; i <= 40000; i++) {
		const bool owed = simulation_owes(monitor);

		use(monitor);
		if (!owed)
			since_ns = simulation_now_ns(simulation);
		/* By the first use after 10 ms, or by the keeper, which looks every 5. */
		if (simulation_owes(monitor))
			assert_true(simulation_now_ns(simulation) - since_ns < 11 * MS);
		simulation_sleep(simulation, i % 1900 == 0 ? 11 * MS : 5 * US);
		assert_true(i % 1900 != 0 || !simulation_owes(monitor));
	}
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

/* Though nobody else wants the monitor, and whether or not the program goes on. */
static void what_is_written_is_told_within_20_ms(void **state)
{
	(void)state;
	play(write_on);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_signal_is_heard_soon),
		cmocka_unit_test(what_is_written_is_told_within_20_ms),
	};

	return cmocka_run_group_tests_name("promptness", tests, NULL, NULL);
}
