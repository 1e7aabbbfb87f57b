/*
 * test_interruptions.c: how long the library's calls take while a client cannot reach the server.
 * The tests run in virtual time, so they can check durations and use the default lease.
 */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "monitor/test/virtual/simulation/simulation.h"

#define MS INT64_C(1000000)

struct client {
	dmonitor_session *session;
	dmonitor *monitor;
};

static struct client open_client(const struct dmonitor_options *options)
{
	struct client client;

	assert_int_equal(dmonitor_connect("ipc://simulated", options, &client.session), 0);
	assert_int_equal(dmonitor_open(client.session, "m", 0, &client.monitor), 0);
	return client;
}

/* Run a simulation in which each client executes the function in ${state}. */
static void play(void **state)
{
	simulation_body *const *body = *state;
	const struct simulation_faults none = { .lose = 0 };

	for (uint64_t seed = 1; seed <= 20; seed++) {
		struct simulation *simulation = simulation_new(seed, &none, *body);

		simulation_run(simulation, 100000 * MS);
		assert_null(simulation_fault(simulation));
		assert_true(simulation_all_ended(simulation));
		simulation_free(&simulation);
	}
}

static int64_t ms_since(const struct simulation *simulation, int64_t start_ns)
{
	return (simulation_now_ns(simulation) - start_ns) / MS;
}

/* A holder keeps its monitor through an outage of almost a whole lease. The library must retry
 * often enough to reconnect in the little time that remains. */
static void a_holder_survives_most_of_its_lease(struct simulation *simulation, int number)
{
	struct client client;

	if (number > 0)
		return;
	client = open_client(NULL);
	assert_int_equal(dmonitor_enter(client.monitor), 0);
	simulation_interrupt(simulation, 4400 * MS);
	assert_int_equal(dmonitor_exit(client.monitor), 0);
	assert_int_equal(dmonitor_disconnect(&client.session), 0);
}

static void timeouts_include_the_reconnect(struct simulation *simulation, int number)
{
	struct client client;
	int64_t start_ns;

	if (number > 1)
		return;
	client = open_client(NULL);
	if (number == 0) {
		assert_int_equal(dmonitor_enter(client.monitor), 0);
		simulation_sleep(simulation, 10000 * MS);
	} else {
		simulation_sleep(simulation, 100 * MS);
		start_ns = simulation_now_ns(simulation);
		simulation_interrupt(simulation, 1000 * MS);
		assert_int_equal(dmonitor_enter_for(client.monitor, 2000), ETIMEDOUT);
		assert_in_range(ms_since(simulation, start_ns), 1980, 2050);

		simulation_interrupt(simulation, 1000 * MS);
		assert_int_equal(dmonitor_enter_for(client.monitor, 100), ECONNABORTED);

		assert_int_equal(dmonitor_enter(client.monitor), 0);
		start_ns = simulation_now_ns(simulation);
		simulation_interrupt(simulation, 1000 * MS);
		assert_int_equal(dmonitor_wait_for(client.monitor, "c", 2000), ETIMEDOUT);
		assert_in_range(ms_since(simulation, start_ns), 1980, 2050);
		assert_true(dmonitor_entered(client.monitor));
	}
	assert_int_equal(dmonitor_disconnect(&client.session), 0);
}

/* Open a session with ${options} and disconnect during an outage, so that the session remains on
 * the server. */
static void leave_session_behind(struct simulation *simulation,
                                 const struct dmonitor_options *options)
{
	struct client client = open_client(options);
	const int64_t start_ns = simulation_now_ns(simulation);

	simulation_interrupt(simulation, 1100 * MS);
	assert_int_equal(dmonitor_disconnect(&client.session), ETIMEDOUT);
	assert_in_range(ms_since(simulation, start_ns), 990, 1010);
	simulation_sleep(simulation, 200 * MS);
}

static void only_the_default_timeout_is_extended_for_a_namesake(struct simulation *simulation,
                                                                int number)
{
	struct dmonitor_options options = { .process_id = "worker", .lease_ms = 30000 };
	const int64_t start_ns = simulation_now_ns(simulation);
	dmonitor_session *session;

	if (number > 0)
		return;
	leave_session_behind(simulation, &options);
	options.connect_timeout_ms = 5000;
	assert_int_equal(dmonitor_connect("ipc://simulated", &options, &session), EADDRINUSE);
	assert_in_range(ms_since(simulation, start_ns), 6150, 6250);
	options.connect_timeout_ms = 0;
	assert_int_equal(dmonitor_connect("ipc://simulated", &options, &session), 0);
	assert_in_range(ms_since(simulation, start_ns), 30000, 30100);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

#define SCENARIO(body)                                                                             \
	{                                                                                          \
#body, play, NULL, NULL, &(simulation_body *)                                      \
		{                                                                                  \
			body                                                                       \
		}                                                                                  \
	}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(a_holder_survives_most_of_its_lease),
		SCENARIO(timeouts_include_the_reconnect),
		SCENARIO(only_the_default_timeout_is_extended_for_a_namesake),
	};

	return cmocka_run_group_tests_name("interruptions", tests, NULL, NULL);
}
