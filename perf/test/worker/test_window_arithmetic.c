/* test_window_arithmetic.c: what the harness counts and times in each workload. The runs are
 * simulated, so the bounds are tight and no test needs a second try. */
#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "perf/test/support/window_runs.h"

/* An open loop has evenly spaced arrivals, unless ${keys} says otherwise. */
static struct run_result *run(const char *keys)
{
	char all[768];
	const bool is_regular = strstr(keys, "mode = open") != NULL && !strstr(keys, "arrival");
	snprintf(all, sizeof(all), "clock = virtual\n%s%s",
	         is_regular ? "arrival = constant\n" : "", keys);
	return run_with(all, NULL);
}

/* Whether the run lasted 1 s, plus the time to finish its last operation, and the workers did equal
 * shares of the operations, as they must with a FIFO lock. */
static bool is_a_window_of_a_second(const struct run_result *result)
{
	struct fairness fairness;
	worker_line_fairness(result->lines, result->line_count, &fairness);
	return result->duration_ns >= S && result->duration_ns < 1001 * MS &&
	       result->operations > 100 && fairness.jain_index > 0.9999;
}

static void a_lock_is_measured_for_a_time(void **state)
{
	(void)state;
	struct run_result *result =
	    run("workload = lock\nprocesses = 3\nduration = 1 s\nwarmup_time = 200 ms\n"
	        "hold = exp(100 us)\nexit = async\n");
	assert_true(is_a_window_of_a_second(result));
	assert_ok(result);
	assert_int_equal(service(result, OPERATION_ENTER)->count, result->operations);
	assert_int_equal(service(result, OPERATION_EXIT)->count, result->operations);
	assert_int_equal(service(result, OPERATION_PUT)->count, 0);
	assert_int_equal(response(result, OPERATION_ENTER)->count, 0);
	assert_int_equal(result->server_messages, 3 * (int64_t)result->operations);
	assert_true(isnan(result->window.rate_achieved_ratio));
	assert_int_equal(result->window.late, -1);
	assert_int_equal(result->window.unfinished, 0);
	struct fairness fairness;
	uint64_t operations = 0;
	assert_int_equal(result->line_count, 3);
	for (size_t i = 0; i < 3; i++) {
		assert_int_equal(result->lines[i].seat.role, ROLE_LOCKER);
		operations += result->lines[i].operations;
	}
	assert_int_equal(operations, result->operations);
	worker_line_fairness(result->lines, 3, &fairness);
	assert_int_equal(fairness.longest_wait_ns, service(result, OPERATION_ENTER)->maximum);
	free_result(result);
}

static bool keeps_littles_law(const struct run_result *result)
{
	return fabs(result->window.littles_law_ratio - 1) <= 0.002;
}

/* A closed-loop worker is always in a call, holding a monitor or thinking. The times recorded for
 * these must therefore add up to the duration of the run. */
static void littles_law_holds(void **state)
{
	static const char *const loads[] = {
		"workload = lock\nprocesses = 4\nthink = 1 ms\n",
		"workload = lock\nprocesses = 2\nhold = 1 ms\n",
		"workload = ping_pong\nprocesses = 2\n",
		"workload = broadcast\nprocesses = 3\nthink = 1 ms\n",
		"producers = 2\nconsumers = 2\ncapacity = 4\n",
		"producers = 1\nconsumers = 2\nproduce_time = 1 ms\n",
	};
	(void)state;
	for (size_t i = 0; i < sizeof(loads) / sizeof(loads[0]); i++) {
		char keys[256];
		snprintf(keys, sizeof(keys), "duration = 1500 ms\nwarmup_time = 100 ms\n%s",
		         loads[i]);
		struct run_result *result = run(keys);
		assert_true(keeps_littles_law(result));
		assert_ok(result);
		free_result(result);
	}
}

static bool had_to_wait(const struct run_result *result)
{
	/* The warm-up's items are audited, but not measured. */
	return result->wakeups > 0 &&
	       result->audited.produced > service(result, OPERATION_PUT)->count;
}

static void items_pass_for_a_time_and_are_audited(void **state)
{
	static const char *const kinds[] = {
		"storage = shared_memory\n",
		"storage = variables\npayload = 200 B\n",
		"engine = monitor-poll\npoll_interval = 1 ms\n",
		"monitors = 2\nproducers = 3\n",
		"exit = confirmed\n",
	};
	(void)state;
	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
		char keys[256];
		snprintf(keys, sizeof(keys),
		         "producers = 2\nconsumers = 2\ncapacity = 1\nduration = 500 ms\n"
		         "warmup_time = 100 ms\nlend = no\n");
		char *at =
		    strstr(kinds[i], "producers") != NULL ? keys + strlen("producers = 2\n") : keys;
		char all[512];
		snprintf(all, sizeof(all), "%s%s", at, kinds[i]);
		struct run_result *result = run(all);
		assert_true(had_to_wait(result));
		assert_ok(result);
		const struct histogram *puts = service(result, OPERATION_PUT);
		const struct histogram *gets = service(result, OPERATION_GET);
		assert_true(result->audited.history_checked);
		assert_int_equal(result->audited.produced, result->audited.consumed);
		assert_int_equal(result->operations, puts->count + gets->count);
		assert_true(result->futile_wakeups <= result->wakeups);
		free_result(result);
	}
}

static void each_wake_up_is_timed_from_its_signal(void **state)
{
	(void)state;
	struct run_result *result = run("workload = ping_pong\nprocesses = 4\nmonitors = 2\n"
	                                "duration = 500 ms\nwarmup_time = 100 ms\n");
	assert_ok(result);
	assert_int_equal(service(result, OPERATION_WAKE)->count, result->operations);
	assert_true(result->wakeups >= (int64_t)result->operations);
	assert_int_equal(result->futile_wakeups, 0);
	/* A wakeup takes at least the trip to the server and back. */
	assert_true(service(result, OPERATION_WAKE)->minimum > 1000);
	free_result(result);
}

static bool wakes_quickly(const struct run_result *result)
{
	return quantile(service(result, OPERATION_WAKE), 1) < MS / 10;
}

/* In ping_pong, the hold time lowers the throughput, but is not part of the wakeup latency. */
static void hold_time_is_not_wakeup_latency(void **state)
{
	(void)state;
	struct run_result *result = run("workload = ping_pong\nprocesses = 2\nhold = 20 ms\n"
	                                "duration = 1 s\nwarmup_time = 0\n");
	assert_true(wakes_quickly(result));
	assert_ok(result);
	/* The workers hold the monitor 50 times, but each one's first time needs no wakeup. */
	assert_int_equal(result->operations, 48);
	free_result(result);
}

static void a_broadcast_is_over_when_the_last_one_is_awake(void **state)
{
	(void)state;
	struct run_result *result = run("workload = broadcast\nprocesses = 5\nmonitors = 2\n"
	                                "duration = 500 ms\nwarmup_time = 100 ms\n");
	assert_ok(result);
	const struct histogram *broadcasts = service(result, OPERATION_BROADCAST);
	const struct histogram *wakes = service(result, OPERATION_WAKE);
	assert_int_equal(broadcasts->count, result->operations);
	/* three listeners at one monitor, two at the other */
	assert_in_range(wakes->count, 2 * broadcasts->count, 3 * broadcasts->count);
	assert_true(histogram_mean(broadcasts) > histogram_mean(wakes));
	assert_int_equal(broadcasts->maximum, wakes->maximum);
	assert_int_equal(result->line_count, 7);
	free_result(result);
}

static bool did_all(const struct run_result *result)
{
	return service(result, OPERATION_PUT)->count > 0 &&
	       service(result, OPERATION_GET)->count > 0 &&
	       service(result, OPERATION_ENTER)->count > 0;
}

static void buffer_and_locks_can_be_mixed(void **state)
{
	(void)state;
	struct run_result *result =
	    run("workload = mixed\nproducers = 1\nconsumers = 2\nprocesses = 2\nmonitors = 100\n"
	        "think = 1 ms\nduration = 500 ms\nwarmup_time = 100 ms\n");
	assert_true(did_all(result));
	assert_ok(result);
	assert_int_equal(result->operations, service(result, OPERATION_PUT)->count +
	                                         service(result, OPERATION_GET)->count +
	                                         service(result, OPERATION_ENTER)->count);
	assert_int_equal(result->line_count, 5);
	free_result(result);
}

/* Each locker rotates through its own monitors, so there is no contention. */
static void separate_monitors_have_no_contention(void **state)
{
	(void)state;
	struct run_result *result = run("workload = lock\nprocesses = 2\nmonitors = 1001\n"
	                                "duration = 500 ms\nwarmup_time = 0\nexit = async\n");
	assert_ok(result);
	/* Three messages for each operation: the enter, its reply and the exit. */
	assert_int_equal(result->server_messages, 3 * (int64_t)result->operations);
	free_result(result);
}

/* The time series counts each completed operation once, and includes empty intervals. */
static void intervals_hold_every_operation(void **state)
{
	(void)state;
	struct run_result *result =
	    run("workload = lock\nprocesses = 2\nmode = open\nrate = 200/s\nduration = 1 s\n"
	        "warmup_time = 300 ms\ninterval = 100 ms\n");
	assert_ok(result);
	uint64_t counts[2] = { 0 };
	size_t warmups = 0, measured = 0;
	for (size_t i = 0; i < result->window.interval_count; i++) {
		const struct window_interval *interval = &result->window.intervals[i];
		assert_int_equal(interval->length_ns, 100 * MS);
		assert_int_equal(interval->operation, OPERATION_ENTER);
		if (interval->phase == PHASE_WARMUP) {
			assert_true(interval->start_ns < 0);
			warmups += interval->clock == OPERATION_SERVICE;
			continue;
		}
		counts[interval->clock] += interval->count;
		if (interval->phase == PHASE_MEASURED && interval->clock == OPERATION_SERVICE)
			assert_int_equal(interval->start_ns, (int64_t)measured++ * 100 * MS);
	}
	assert_int_equal(warmups, 3);
	assert_int_equal(measured, 10);
	assert_int_equal(counts[OPERATION_SERVICE], result->operations);
	assert_int_equal(counts[OPERATION_RESPONSE], result->operations);
	free_result(result);
}

static bool reaches_its_rate(const struct run_result *result)
{
	return result->window.rate_achieved_ratio > 0.99;
}

static void open_arrivals_keep_their_rate(void **state)
{
	static const char *const kinds[] = {
		"workload = lock\nprocesses = 2\narrival = constant\n",
		"workload = lock\nprocesses = 2\narrival = poisson\n",
		"workload = broadcast\nprocesses = 2\n",
		"producers = 2\nconsumers = 1\n",
		"workload = mixed\nproducers = 1\nconsumers = 1\nprocesses = 1\n",
	};
	(void)state;
	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
		char keys[256];
		snprintf(keys, sizeof(keys),
		         "mode = open\nrate = 200/s\nduration = 1 s\nwarmup_time = 100 ms\n%s",
		         kinds[i]);
		struct run_result *result = run(keys);
		assert_true(reaches_its_rate(result));
		assert_ok(result);
		uint64_t arrived = 0;
		for (enum operation operation = 0; operation < OPERATIONS; operation++)
			arrived += response(result, operation)->count;
		if (strstr(kinds[i], "poisson") == NULL)
			assert_int_equal(arrived, 200);
		else
			assert_in_range(arrived, 140, 260);
		assert_int_equal(result->window.skipped, 0);
		assert_int_equal(result->window.unfinished, 0);
		assert_int_equal(result->window.lag.count, arrived);
		assert_true(isnan(result->window.littles_law_ratio));
		free_result(result);
	}
}

/* With a hold time of 10 ms, only 100 of the 1,000 arrivals per second can be served. */
static void a_rate_that_is_not_reached_is_reported(void **state)
{
	(void)state;
	struct run_result *result =
	    run("workload = lock\nprocesses = 1\nhold = 10 ms\nmode = open\nrate = 1000/s\n"
	        "duration = 1 s\nwarmup_time = 0\nmax_lag = 10 s\ndrain = 500 ms\n");
	assert_ok(result);
	assert_true(fabs(result->window.rate_achieved_ratio - 0.1) < 0.002);
	assert_int_equal(result->window.unfinished, 850);
	/* An operation that never started counts too: its response time is how long it has
	 * waited. */
	assert_int_equal(response(result, OPERATION_ENTER)->count, 1000);
	assert_true(quantile(response(result, OPERATION_ENTER), 0.5) > 500 * MS);
	free_result(result);
	result = run("workload = lock\nprocesses = 1\nhold = 10 ms\nmode = open\nrate = 1000/s\n"
	             "duration = 1 s\nwarmup_time = 0\nmax_lag = 50 ms\n");
	assert_ok(result);
	assert_true(fabs(result->window.rate_achieved_ratio - 0.1) < 0.002);
	assert_true(result->window.skipped > 800);
	assert_int_equal(result->window.unfinished, 0);
	assert_true(result->window.lag.maximum <= 50 * MS);
	free_result(result);
}

/* A put takes a round trip of 100 ms, in which 10 items arrive and form the next batch. On average
 * they wait 50 ms for that put, and then 100 ms to reach the consumer. */
static void each_item_of_a_batch_counts_from_its_own_arrival(void **state)
{
	(void)state;
	struct run_result *result =
	    run("mode = open\nrate = 100/s\nduration = 5 s\nstorage = server\nproducers = 1\n"
	        "consumers = 4\nbatch = 50\ncapacity = 100\nrtt = 100 ms\n");
	assert_ok(result);
	assert_int_equal(result->items.latency.count, 500);
	assert_int_equal(result->items.unfinished, 0);
	assert_in_range(llround(histogram_mean(&result->items.latency)), 145 * MS, 160 * MS);
	free_result(result);
}

static void each_item_of_a_batch_has_its_produce_time(void **state)
{
	(void)state;
	struct run_result *result =
	    run("duration = 1 s\nwarmup_time = 0\nstorage = server\nproducers = 1\nconsumers = 1\n"
	        "batch = 5\nproduce_time = 30 ms\n");
	assert_ok(result);
	assert_int_equal(result->audited.produced, 30);
	free_result(result);
}

/* The arrivals are at 0.5 s and 1.5 s. */
static void a_window_lasts_beyond_its_last_arrival(void **state)
{
	(void)state;
	struct run_result *result =
	    run("workload = lock\nprocesses = 1\nmode = open\nrate = 1/s\nduration = 2 s\n");
	assert_ok(result);
	assert_int_equal(result->operations, 2);
	assert_int_equal(result->duration_ns, 2 * S);
	free_result(result);
}

/* 10 items arrive in 1 s, and each takes 1 s of work. The run continues for 2 s more (the drain),
 * so the consumer starts 3 items and leaves 7 unfinished. */
static void consumers_keep_their_pace_in_the_drain(void **state)
{
	(void)state;
	struct run_result *result =
	    run("mode = open\nrate = 10/s\nduration = 1 s\nwarmup_time = 0\ndrain = 2 s\n"
	        "producers = 1\nconsumers = 1\ncapacity = 2\nconsume_time = 1 s\n");
	assert_ok(result);
	assert_int_equal(result->items.unfinished, 7);
	assert_int_equal(result->window.unfinished, 5);
	free_result(result);
}

/* A run with faults pauses for an audit about every 10 s. */
static void rounds_change_neither_the_duration_nor_the_latency(void **state)
{
	(void)state;
	struct run_result *result =
	    run("mode = open\nrate = 120/s\nduration = 35 s\nstorage = server\nproducers = "
	        "1\nconsumers = 1\n"
	        "faults = control\nfault_interval = 5 s\n");
	assert_int_equal(result->status, RUN_OK);
	assert_true(result->torture.rounds >= 3);
	assert_in_range(result->duration_ns, 35 * S, 35 * S + MS);
	assert_int_equal(result->items.latency.count, 120 * 35);
	assert_true(result->items.latency.maximum < MS);
	free_result(result);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_lock_is_measured_for_a_time),
		cmocka_unit_test(littles_law_holds),
		cmocka_unit_test(items_pass_for_a_time_and_are_audited),
		cmocka_unit_test(each_wake_up_is_timed_from_its_signal),
		cmocka_unit_test(hold_time_is_not_wakeup_latency),
		cmocka_unit_test(a_broadcast_is_over_when_the_last_one_is_awake),
		cmocka_unit_test(buffer_and_locks_can_be_mixed),
		cmocka_unit_test(separate_monitors_have_no_contention),
		cmocka_unit_test(intervals_hold_every_operation),
		cmocka_unit_test(open_arrivals_keep_their_rate),
		cmocka_unit_test(a_rate_that_is_not_reached_is_reported),
		cmocka_unit_test(each_item_of_a_batch_counts_from_its_own_arrival),
		cmocka_unit_test(each_item_of_a_batch_has_its_produce_time),
		cmocka_unit_test(a_window_lasts_beyond_its_last_arrival),
		cmocka_unit_test(consumers_keep_their_pace_in_the_drain),
		cmocka_unit_test(rounds_change_neither_the_duration_nor_the_latency),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
