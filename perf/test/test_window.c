/* test_window.c: measured windows, live: each workload, closed and open, and what is noticed when
 * server, workers or the harness itself do not keep to the rules. */
#include <errno.h>
#include <math.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#include "../../monitor/clock.h"
#include "../../sim/server_process.h"
#include "../campaign/one_run.h"
#include "support.h"

#define MS DMONITOR_NS_PER_MS
#define S  DMONITOR_NS_PER_S

static struct run_result *run_with(const char *keys, run_watch *watch)
{
	struct factors factors = support_factors(keys);
	struct run_request request = {
		.factors = &factors, .seed = 1, .stop_fd = -1, .watch = watch
	};
	struct run_result *result = malloc(sizeof(*result));
	assert_non_null(result);
	run_once(&request, result);
	assert_true(support_has_no_child());
	return result;
}

static struct run_result *run(const char *keys)
{
	return run_with(keys, NULL);
}

static void free_result(struct run_result *result)
{
	run_result_fini(result);
	free(result);
}

static void assert_ok(const struct run_result *result)
{
	if (result->status != RUN_OK)
		fail_msg("%s", result->reason);
	assert_int_equal(result->audit, RUN_AUDIT_OK);
	assert_int_equal(result->window.intrusions, 0);
	assert_int_equal(result->window.unsignalled, 0);
}

/* The same again, a few times, until ${fine}: what is asked there this machine can be kept from by
 * what else it does, and a wrong program never meets it. */
static struct run_result *run_until(const char *keys, run_watch *watch,
                                    bool (*fine)(const struct run_result *result))
{
	for (int tries = 0; tries < 6; tries++) {
		struct run_result *result = run_with(keys, watch);
		if (result->status != RUN_OK || fine(result))
			return result;
		free_result(result);
	}
	fail_msg("not once as it should be: %s", keys);
	return NULL;
}

static const struct histogram *service(const struct run_result *result, enum operation operation)
{
	return &result->latency[operation][OPERATION_SERVICE];
}

static const struct histogram *response(const struct run_result *result, enum operation operation)
{
	return &result->latency[operation][OPERATION_RESPONSE];
}

static int64_t quantile(const struct histogram *histogram, double q)
{
	return histogram_quantile(histogram, q);
}

/* To the end of the last that began in it; and who waits longest goes first, so none does less. */
static bool is_a_window_of_a_second(const struct run_result *result)
{
	struct fairness fairness;
	worker_line_fairness(result->lines, result->line_count, &fairness);
	return result->duration_ns > 990 * MS && result->duration_ns < 1010 * MS &&
	       result->operations > 100 && fairness.jain_index > 0.9;
}

static void a_lock_is_measured_for_a_time(void **state)
{
	(void)state;
	struct run_result *result =
	    run_until("workload = lock\nprocesses = 3\nduration = 1 s\nwarmup_time = 200 ms\n"
	              "hold = exp(100 us)\n",
	              NULL, is_a_window_of_a_second);
	assert_ok(result);
	assert_int_equal(service(result, OPERATION_ENTER)->count, result->operations);
	assert_int_equal(service(result, OPERATION_EXIT)->count, result->operations);
	assert_int_equal(service(result, OPERATION_PUT)->count, 0);
	assert_int_equal(response(result, OPERATION_ENTER)->count, 0);
	assert_true(result->start_skew_ns >= 0);
	assert_true(result->server_messages >= 2 * (int64_t)result->operations);
	assert_true(result->server_cpu_ns > 0);
	assert_true(isnan(result->window.rate_achieved_ratio));
	assert_int_equal(result->window.late, -1);
	assert_int_equal(result->window.unfinished, 0);
	/* a line a worker, together all there is */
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
	return fabs(result->window.littles_law_ratio - 1) <= 0.05;
}

/* Closed loop: what operations, holding and thinking take is all that there is. The pauses are long
 * because a busy hypervisor delays each wakeup by about 1 ms, which is not counted. */
static void littles_law_holds(void **state)
{
	static const char *const loads[] = {
		"workload = lock\nprocesses = 4\nthink = 50 ms\n",
		"workload = lock\nprocesses = 2\nhold = 1 ms\n",
		"workload = ping_pong\nprocesses = 2\n",
		"workload = broadcast\nprocesses = 3\nthink = 50 ms\n",
		"producers = 2\nconsumers = 2\ncapacity = 4\n",
		"producers = 1\nconsumers = 2\nproduce_time = 50 ms\n",
	};
	(void)state;
	for (size_t i = 0; i < sizeof(loads) / sizeof(loads[0]); i++) {
		char keys[256];
		snprintf(keys, sizeof(keys), "duration = 1500 ms\nwarmup_time = 100 ms\n%s",
		         loads[i]);
		struct run_result *result = run_until(keys, NULL, keeps_littles_law);
		assert_ok(result);
		free_result(result);
	}
}

static bool breaks_littles_law(const struct run_result *result)
{
	return result->operations > 1000 && result->window.littles_law_ratio < 0.95;
}

/* The null engine does nothing, so most of the time goes into the harness: that must show. */
static void a_harness_that_is_the_bottleneck_shows(void **state)
{
	(void)state;
	struct run_result *result = run_until("engine = null\nworkload = lock\nprocesses = 1\n"
	                                      "duration = 200 ms\nwarmup_time = 0\n",
	                                      NULL, breaks_littles_law);
	assert_int_equal(result->status, RUN_OK);
	assert_int_equal(result->audit, RUN_AUDIT_UNCHECKED);
	free_result(result);
}

static bool had_to_wait(const struct run_result *result)
{
	/* the warm-up's are audited too, and no numbers */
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
		"exit = confirmed\ntransport = ipc\n",
	};
	(void)state;
	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
		char keys[256];
		snprintf(keys, sizeof(keys),
		         "producers = 2\nconsumers = 2\ncapacity = 3\nduration = 500 ms\n"
		         "warmup_time = 100 ms\n");
		char *at =
		    strstr(kinds[i], "producers") != NULL ? keys + strlen("producers = 2\n") : keys;
		char all[512];
		snprintf(all, sizeof(all), "%s%s", at, kinds[i]);
		struct run_result *result = run_until(all, NULL, had_to_wait);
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
	/* a signal goes to the server and comes back as a grant: less than this there cannot be */
	assert_true(service(result, OPERATION_WAKE)->minimum > 1000);
	free_result(result);
}

static bool wakes_quickly(const struct run_result *result)
{
	return quantile(service(result, OPERATION_WAKE), 0.5) < 20 * MS;
}

/* A player holds the ball for a while: that is in no wake-up, and in the pace. */
static void holding_the_ball_is_no_waking(void **state)
{
	(void)state;
	struct run_result *result = run_until("workload = ping_pong\nprocesses = 2\nhold = 20 ms\n"
	                                      "duration = 1 s\nwarmup_time = 0\n",
	                                      NULL, wakes_quickly);
	assert_ok(result);
	assert_true(result->operations <= 50);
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
	struct run_result *result = run_until(
	    "workload = mixed\nproducers = 1\nconsumers = 2\nprocesses = 2\nmonitors = 100\n"
	    "think = 1 ms\nduration = 500 ms\nwarmup_time = 100 ms\n",
	    NULL, did_all);
	assert_ok(result);
	assert_int_equal(result->operations, service(result, OPERATION_PUT)->count +
	                                         service(result, OPERATION_GET)->count +
	                                         service(result, OPERATION_ENTER)->count);
	assert_int_equal(result->line_count, 5);
	free_result(result);
}

/* Each goes round its own, so nobody meets anybody. */
static void many_monitors_are_no_contention(void **state)
{
	(void)state;
	struct run_result *result = run("workload = lock\nprocesses = 2\nmonitors = 1001\n"
	                                "duration = 500 ms\nwarmup_time = 0\n");
	assert_ok(result);
	/* an enter and its answer, and the exit */
	assert_int_equal(result->server_messages, 3 * (int64_t)result->operations);
	free_result(result);
}

/* Intervals hold all that ended, empty ones included, and nothing twice. */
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
	return result->window.rate_achieved_ratio > 0.95;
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
		struct run_result *result = run_until(keys, NULL, reaches_its_rate);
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

/* The server stands still for a second, once in each run. */
static void stop_server(void)
{
	static pid_t stopped;
	pid_t server = support_find_child("monitor_server");
	if (server == stopped)
		return;
	stopped = server;
	kill(server, SIGSTOP);
	dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + S);
	kill(server, SIGCONT);
}

/* In the midst of the window. */
static void stop_for_a_second(void *watcher, const struct run_view *view)
{
	(void)watcher;
	if (strcmp(view->round, "measuring") == 0 && view->done >= 300)
		stop_server();
}

static bool serves_quickly(const struct run_result *result)
{
	return quantile(service(result, OPERATION_ENTER), 0.99) < 100 * MS;
}

/* Each enter is held up for 20 ms by the one before it. */
static void see_what_it_takes(void *watcher, const struct run_view *view)
{
	int64_t *longest_ns = watcher;
	if (strcmp(view->round, "measuring") == 0 && view->p99_ns > *longest_ns)
		*longest_ns = view->p99_ns;
}

static void who_watches_sees_what_operations_take(void **state)
{
	(void)state;
	struct factors factors = support_factors(
	    "workload = lock\nprocesses = 2\nhold = 20 ms\nduration = 1 s\nwarmup_time = 0\n");
	int64_t longest_ns = -1;
	struct run_request request = { .factors = &factors,
		                       .seed = 1,
		                       .stop_fd = -1,
		                       .watch = see_what_it_takes,
		                       .watcher = &longest_ns };
	struct run_result *result = malloc(sizeof(*result));
	assert_non_null(result);
	run_once(&request, result);
	assert_ok(result);
	assert_true(longest_ns >= 19 * MS);
	assert_true(longest_ns <= service(result, OPERATION_ENTER)->maximum);
	free_result(result);
}

/* Coordinated omission: those that were to arrive meanwhile waited too, though nobody asked. */
static void a_stall_shows_in_response_times(void **state)
{
	(void)state;
	struct run_result *result =
	    run_until("workload = lock\nprocesses = 2\nmode = open\nrate = 500/s\nduration = 3 s\n"
	              "warmup_time = 100 ms\n",
	              stop_for_a_second, serves_quickly);
	assert_ok(result);
	assert_int_equal(response(result, OPERATION_ENTER)->count, 1500);
	assert_true(quantile(response(result, OPERATION_ENTER), 0.99) >= 800 * MS);
	/* but for the few that were under way */
	assert_true(service(result, OPERATION_ENTER)->maximum >= 800 * MS);
	assert_true(result->window.late >= 400);
	/* and in the intervals: some have no operation at all */
	size_t empty = 0;
	for (size_t i = 0; i < result->window.interval_count; i++)
		empty += result->window.intervals[i].clock == OPERATION_RESPONSE &&
		         result->window.intervals[i].count == 0;
	assert_true(empty >= 5);
	free_result(result);
}

/* What can be done is less than a tenth of what arrives: the exact tenth is what this machine can.
 */
static void a_rate_that_is_not_reached_is_told(void **state)
{
	(void)state;
	struct run_result *result =
	    run("workload = lock\nprocesses = 1\nhold = 10 ms\nmode = open\nrate = 1000/s\n"
	        "duration = 1 s\nwarmup_time = 0\nmax_lag = 10 s\ndrain = 500 ms\n");
	assert_ok(result);
	assert_true(result->window.rate_achieved_ratio < 0.11);
	assert_true(result->window.unfinished > 700);
	/* the age of what never began is in the response times */
	assert_int_equal(response(result, OPERATION_ENTER)->count, 1000);
	assert_true(quantile(response(result, OPERATION_ENTER), 0.5) > 500 * MS);
	free_result(result);
	result = run("workload = lock\nprocesses = 1\nhold = 10 ms\nmode = open\nrate = 1000/s\n"
	             "duration = 1 s\nwarmup_time = 0\nmax_lag = 50 ms\n");
	assert_ok(result);
	assert_true(result->window.rate_achieved_ratio < 0.11);
	assert_true(result->window.skipped > 800);
	assert_int_equal(result->window.unfinished, 0);
	assert_true(result->window.lag.maximum <= 50 * MS);
	free_result(result);
}

/* In the warm-up, so that what was to arrive there is late. */
static void stop_in_the_warmup(void *watcher, const struct run_view *view)
{
	(void)watcher;
	if (strcmp(view->round, "warming up") == 0 && view->done > 0)
		stop_server();
}

/* Of the second that the server stood still, in which intervals are empty, nothing is left. */
static bool begins_on_time(const struct run_result *result)
{
	size_t empty = 0;
	for (size_t i = 0; i < result->window.interval_count; i++)
		empty += result->window.intervals[i].phase == PHASE_WARMUP &&
		         result->window.intervals[i].count == 0;
	return empty > 0 && quantile(&result->window.lag, 0.5) < 50 * MS &&
	       result->window.lag.maximum < 400 * MS;
}

static void nothing_is_late_of_a_slow_warm_up(void **state)
{
	(void)state;
	struct run_result *result =
	    run_until("workload = lock\nprocesses = 2\nmode = open\nrate = 500/s\nduration = 1 s\n"
	              "warmup_time = 1 s\n",
	              stop_in_the_warmup, begins_on_time);
	assert_ok(result);
	assert_int_equal(response(result, OPERATION_ENTER)->count, 500);
	free_result(result);
}

/* A server that stands still until all are connecting; then one of the workers stands still. */
static pid_t late_server;
static bool one_was_late;

static void delay_one(void *watcher, const struct run_view *view)
{
	(void)watcher;
	pid_t worker = support_find_child("test_window");
	if (one_was_late || strcmp(view->round, "connecting") != 0 || worker == 0)
		return;
	one_was_late = true;
	kill(worker, SIGSTOP);
	kill(late_server, SIGCONT);
	dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + S);
	kill(worker, SIGCONT);
}

/* The others wait for it, and nothing of that is measured. */
static void a_late_worker_delays_the_start_alone(void **state)
{
	(void)state;
	struct server_process *server;
	char sentence[256], keys[512];
	struct run_result *result = malloc(sizeof(*result));
	bool good = false;
	assert_non_null(result);
	assert_int_equal(server_process_start(NULL, &server, sentence, sizeof(sentence)), 0);
	late_server = server_process_pid(server);
	snprintf(keys, sizeof(keys),
	         "server = %s\nworkload = lock\nprocesses = 3\nthink = 5 ms\n"
	         "duration = 500 ms\nwarmup_time = 0\n",
	         server_process_endpoint(server));
	struct factors factors = support_factors(keys);
	struct run_request request = {
		.factors = &factors, .seed = 1, .stop_fd = -1, .watch = delay_one
	};
	for (int tries = 0; tries < 6 && !good; tries++) {
		one_was_late = false;
		kill(late_server, SIGSTOP);
		run_once(&request, result);
		assert_ok(result);
		good = one_was_late && result->start_skew_ns < 100 * MS &&
		       result->duration_ns < 600 * MS &&
		       service(result, OPERATION_ENTER)->maximum < S;
		run_result_fini(result);
	}
	assert_true(good);
	free(result);
	assert_int_equal(server_process_stop(&server, sentence, sizeof(sentence)), 0);
}

static void kill_worker(void *watcher, const struct run_view *view)
{
	(void)watcher;
	if (view->done > 0 && support_find_child("test_window") != 0)
		kill(support_find_child("test_window"), SIGKILL);
}

static void a_worker_that_dies_fails_the_run(void **state)
{
	static const char *const loads[] = { "workload = lock\n", "workload = ping_pong\n",
		                             "workload = broadcast\n", "monitors = 1\n" };
	(void)state;
	for (size_t i = 0; i < sizeof(loads) / sizeof(loads[0]); i++) {
		char keys[256];
		snprintf(keys, sizeof(keys), "duration = 30 s\nwarmup_time = 0\n%s", loads[i]);
		struct run_result *result = run_with(keys, kill_worker);
		assert_int_equal(result->status, RUN_FAILED);
		assert_non_null(strstr(result->reason, "was killed by signal 9"));
		assert_int_equal(result->duration_ns, -1);
		free_result(result);
	}
}

/* As one would whose wake-up was lost. */
static void stop_worker(void *watcher, const struct run_view *view)
{
	(void)watcher;
	if (view->done > 0 && support_find_child("test_window") != 0)
		kill(support_find_child("test_window"), SIGSTOP);
}

static void who_waits_for_ever_fails_the_run(void **state)
{
	(void)state;
	struct factors factors =
	    support_factors("workload = ping_pong\nduration = 1 s\nwarmup_time = 0\ndrain = 0\n");
	struct run_request request = {
		.factors = &factors, .seed = 1, .stop_fd = -1, .watch = stop_worker
	};
	struct run_result *result = malloc(sizeof(*result));
	assert_non_null(result);
	factors.timeout_ns = 500 * MS;
	run_once(&request, result);
	assert_true(support_has_no_child());
	assert_int_equal(result->status, RUN_FAILED);
	assert_non_null(strstr(result->reason, "the run exceeded its timeout: player"));
	free_result(result);
}

static void a_window_in_which_nothing_happens_is_no_result(void **state)
{
	(void)state;
	struct run_result *result = run("workload = lock\nprocesses = 1\nthink = 10 s\n"
	                                "duration = 100 ms\nwarmup_time = 0\n");
	assert_int_equal(result->status, RUN_FAILED);
	assert_string_equal(result->reason,
	                    "no operation that started in the measurement window completed");
	free_result(result);
}

/* Neither in variables nor in monitors. */
static void nothing_stays_on_a_server_that_goes_on(void **state)
{
	(void)state;
	struct server_process *server;
	char sentence[256], keys[512];
	assert_int_equal(server_process_start(NULL, &server, sentence, sizeof(sentence)), 0);
	snprintf(keys, sizeof(keys),
	         "server = %s\nstorage = variables\nworkload = mixed\nmonitors = 3\n"
	         "duration = 200 ms\nwarmup_time = 0\n",
	         server_process_endpoint(server));
	struct factors factors = support_factors(keys);
	struct run_request request = { .factors = &factors, .seed = 1, .stop_fd = -1 };
	struct run_result *result = malloc(sizeof(*result));
	assert_non_null(result);
	run_once(&request, result);
	assert_ok(result);
	assert_int_equal(result->server_messages, -1);
	assert_int_equal(support_count_monitors(server_process_endpoint(server)), 0);
	assert_int_equal(server_process_stop(&server, sentence, sizeof(sentence)), 0);
	free_result(result);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_lock_is_measured_for_a_time),
		cmocka_unit_test(littles_law_holds),
		cmocka_unit_test(a_harness_that_is_the_bottleneck_shows),
		cmocka_unit_test(items_pass_for_a_time_and_are_audited),
		cmocka_unit_test(each_wake_up_is_timed_from_its_signal),
		cmocka_unit_test(holding_the_ball_is_no_waking),
		cmocka_unit_test(a_broadcast_is_over_when_the_last_one_is_awake),
		cmocka_unit_test(buffer_and_locks_can_be_mixed),
		cmocka_unit_test(many_monitors_are_no_contention),
		cmocka_unit_test(intervals_hold_every_operation),
		cmocka_unit_test(open_arrivals_keep_their_rate),
		cmocka_unit_test(who_watches_sees_what_operations_take),
		cmocka_unit_test(a_stall_shows_in_response_times),
		cmocka_unit_test(a_rate_that_is_not_reached_is_told),
		cmocka_unit_test(nothing_is_late_of_a_slow_warm_up),
		cmocka_unit_test(a_late_worker_delays_the_start_alone),
		cmocka_unit_test(a_worker_that_dies_fails_the_run),
		cmocka_unit_test(who_waits_for_ever_fails_the_run),
		cmocka_unit_test(a_window_in_which_nothing_happens_is_no_result),
		cmocka_unit_test(nothing_stays_on_a_server_that_goes_on),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
