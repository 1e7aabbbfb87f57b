/* test_soundness.c: whole runs under circumstances that spoil them, and what is then said of them.
 */
#include <errno.h>
#include <fcntl.h>
#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "monitor/base/clock.h"
#include "sim/process/server_process.h"
#include "perf/machine/build_info.h"
#include "perf/machine/cpu_times.h"
#include "perf/campaign/one_run.h"
#include "perf/campaign/run_quality.h"
#include "perf/test/support/support.h"

/* Run ${keys} and judge it, as built by ${provenance}. */
static struct run_result *run(const char *keys, run_watch *watch, void *watcher,
                              const struct provenance *provenance)
{
	struct factors factors = support_factors(keys);
	struct run_request request = {
		.factors = &factors, .seed = 1, .stop_fd = -1, .watch = watch, .watcher = watcher
	};
	struct run_result *result = malloc(sizeof(*result));
	assert_non_null(result);
	run_once(&request, result);
	if (result->status != RUN_OK)
		fail_msg("%s", result->reason);
	run_quality_judge(&factors, provenance, result);
	return result;
}

static void free_result(struct run_result *result)
{
	if (result != NULL)
		run_result_fini(result);
	free(result);
}

static const struct provenance plain = { .sanitized = false };

static void assert_suspect(const struct run_result *result, const char *reason)
{
	if (strstr(result->quality.reasons, reason) == NULL)
		fail_msg("\"%s\" is missing in \"%s\"", reason, result->quality.reasons);
}

static void a_run_tells_what_it_took(void **state)
{
	(void)state;
	struct run_result *result = run("items = 2000\nproducers = 2\n", NULL, NULL, &plain);
	const struct resources *resources = &result->resources;
	assert_in_range(resources->server_max_rss_kib, 1000, 1000000);
	assert_in_range(resources->harness_cpu_ns, 1, (uint64_t)result->duration_ns);
	assert_in_range(resources->timer_pair_p50_ns, 1, 1000000);
	assert_in_range(resources->involuntary_switches, 0, 1000000);
	assert_true(resources->load_avg_1m >= 0);
	assert_true(resources->cpu_wait_ratio >= 0 && resources->cpu_wait_ratio <= 1);
	assert_true(resources->harness_cpu_ratio >= 0 && resources->harness_cpu_ratio < 1);
	assert_true(isnan(resources->host_steal_ratio) ||
	            (resources->host_steal_ratio >= 0 && resources->host_steal_ratio <= 1));
	assert_true(resources->throttled_ns >= 0 || resources->throttled_ns == -1);
	free_result(result);
}

static void workers_of_others_are_not_asked(void **state)
{
	(void)state;
	struct run_result *result =
	    run("engine = null\nitems = 2000\n", NULL, NULL, &plain); /* and no server */
	assert_int_equal(result->resources.server_max_rss_kib, -1);
	assert_true(result->resources.harness_cpu_ns >= 0);
	free_result(result);
}

/* Use all CPUs until ${life_fd} ends. */
static _Noreturn void burn(int life_fd)
{
	long cpus = sysconf(_SC_NPROCESSORS_ONLN);
	pid_t keeper = getpid();
	char ignored;
	for (long i = 0; i < cpus; i++) {
		if (fork() == 0) {
			prctl(PR_SET_PDEATHSIG, SIGKILL);
			while (getppid() == keeper)
				continue;
			_exit(0);
		}
	}
	while (read(life_fd, &ignored, 1) == -1 && errno == EINTR)
		continue;
	_exit(0);
}

/* Start that as nobody's child: what descends from the harness is no neighbour. It lasts until what
 * is returned is closed. */
static int start_burners(void)
{
	int life[2];
	assert_int_equal(pipe2(life, O_CLOEXEC), 0);
	pid_t middle = fork();
	assert_true(middle >= 0);
	if (middle == 0) {
		close(life[1]);
		if (fork() == 0)
			burn(life[0]);
		_exit(0);
	}
	waitpid(middle, NULL, 0);
	close(life[0]);
	return life[1];
}

/* The load itself is slight. */
static void run_beside_burners(const char *keys, struct run_result **result)
{
	int burners = start_burners();
	*result = run(keys, NULL, NULL, &plain);
	close(burners);
}

static void a_noisy_neighbour_is_named(void **state)
{
	(void)state;
	struct run_result *result;
	run_beside_burners("items = 1000\nproduce_time = 1 ms\ncapacity = 100\n", &result);
	assert_true(result->resources.others_cpu_ratio > 0.3);
	assert_suspect(result, "load: other programs used ");
	free_result(result);
}

/* Whose server it is nobody knows here, so its load is no neighbour's. */
static void a_server_that_was_there_is_no_neighbour(void **state)
{
	(void)state;
	struct server_process *server = NULL;
	struct run_result *result;
	char error[256];
	char keys[512];
	assert_int_equal(server_process_start(NULL, &server, error, sizeof(error)), 0);
	snprintf(keys, sizeof(keys), "items = 700\nproduce_time = 1 ms\nserver = %s\n",
	         server_process_endpoint(server));
	run_beside_burners(keys, &result);
	assert_true(result->resources.others_cpu_ratio > 0.3);
	assert_null(strstr(result->quality.reasons, "load: "));
	assert_int_equal(server_process_stop(&server, error, sizeof(error)), 0);
	free_result(result);
}

/* One run is too short to tell; several are not. */
static void short_runs_have_neighbours_too(void **state)
{
	(void)state;
	struct run_result *result = NULL;
	int burners = start_burners();
	int64_t begin_ns = dmonitor_clock_now_ns();
	while (dmonitor_clock_now_ns() - begin_ns < 2 * DMONITOR_NS_PER_S) {
		free_result(result);
		result = run("items = 5\nproduce_time = 1 ms\n", NULL, NULL, &plain);
	}
	close(burners);
	assert_suspect(result, "load: other programs used ");
	free_result(result);
}

/* What the workers use is no neighbour's. Others may have what they like: they have what is left of
 * what all have, by a reading of this test's own. */
static void ones_own_load_is_no_neighbour(void **state)
{
	(void)state;
	struct cpu_times before;
	struct cpu_times after;
	assert_true(cpu_times_read("", &before));
	struct run_result *result = run("engine = null\nproducers = 2\nitems = 300000\n"
	                                "payload = 4 KiB\nworker_cpus = 0\n",
	                                NULL, NULL, &plain);
	assert_true(cpu_times_read("", &after));
	struct cpu_times spent = cpu_times_between(&before, &after);
	double all_ns = (double)cpu_times_all_ns(&spent);
	double busy = (double)spent.busy_ns / all_ns;
	double ours = (double)result->workers_cpu_ns / all_ns;
	if (ours > 0.2) /* who hardly came to run would show nothing */
		assert_true(result->resources.others_cpu_ratio < busy - ours + 0.1);
	free_result(result);
}

static void too_many_workers_are_named(void **state)
{
	(void)state;
	struct run_result *result = run(
	    "producers = 16\nconsumers = 16\nitems = 200\nworker_cpus = 0\n", NULL, NULL, &plain);
	assert_suspect(result, "oversubscription: 32 workers on 1 CPUs");
	free_result(result);
}

/* The first worker rests for a while in the midst of it. */
struct rest {
	int looks;
	pid_t worker;
};

static void take_a_rest(void *watcher, const struct run_view *view)
{
	struct rest *rest = watcher;
	if (strcmp(view->round, "measuring") != 0 || view->done == 0)
		return;
	rest->looks++;
	if (rest->looks == 8) {
		rest->worker = support_find_child("test_soundness");
		kill(rest->worker, SIGSTOP);
	} else if (rest->looks == 20) {
		kill(rest->worker, SIGCONT);
	}
}

static void a_pace_that_changes_is_named(void **state)
{
	(void)state;
	struct rest rest = { .looks = 0 };
	/* Nobody waits for anybody: null passes no items. */
	struct run_result *result = run("engine = null\nproducers = 2\nitems = 1500\n"
	                                "produce_time = 1 ms\nconsume_time = 1 ms\n",
	                                take_a_rest, &rest, &plain);
	assert_true(rest.looks > 20);
	assert_suspect(result, "drift: throughput changed by -");
	assert_true(result->resources.window_slope_per_s < 0);
	free_result(result);
}

static void a_rate_that_is_not_reached_is_named(void **state)
{
	(void)state;
	/* a lock takes more than two millionths of a second */
	struct run_result *result = run("workload = lock\nprocesses = 2\nmode = open\n"
	                                "rate = 500000/s\nduration = 500 ms\n",
	                                NULL, NULL, &plain);
	assert_true(result->window.rate_achieved_ratio < 0.95);
	assert_suspect(result, "rate: ");
	free_result(result);
}

/* Of operations that take no time the harness is all there is. */
static void a_generator_that_is_the_bottleneck_is_named(void **state)
{
	(void)state;
	struct run_result *result =
	    run("engine = null\npayload = 4 KiB\nduration = 300 ms\n", NULL, NULL, &plain);
	assert_suspect(result, "generator: operations, hold time and think time account for ");
	free_result(result);
}

static void a_sanitizer_is_named(void **state)
{
	(void)state;
	static const struct provenance sanitized = { .sanitized = true };
	struct run_result *result = run("engine = null\nitems = 10\n", NULL, NULL, &sanitized);
	assert_suspect(result, build_info_warning() != NULL
	                           ? build_info_warning()
	                           : "build: the server was built with a sanitizer");
	free_result(result);
}

static void of_a_run_that_failed_nothing_is_said(void **state)
{
	(void)state;
	struct factors factors = support_factors("server_cpu = 1023\n");
	struct run_request request = { .factors = &factors, .seed = 1, .stop_fd = -1 };
	static const struct provenance sanitized = { .sanitized = true };
	struct run_result *result = malloc(sizeof(*result));
	assert_non_null(result);
	run_once(&request, result);
	assert_int_equal(result->status, RUN_FAILED);
	run_quality_judge(&factors, &sanitized, result);
	assert_false(quality_is_suspect(&result->quality));
	assert_true(isnan(result->resources.host_steal_ratio));
	assert_int_equal(result->resources.timer_pair_p50_ns, -1);
	free_result(result);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_run_tells_what_it_took),
		cmocka_unit_test(workers_of_others_are_not_asked),
		cmocka_unit_test(a_noisy_neighbour_is_named),
		cmocka_unit_test(a_server_that_was_there_is_no_neighbour),
		cmocka_unit_test(short_runs_have_neighbours_too),
		cmocka_unit_test(ones_own_load_is_no_neighbour),
		cmocka_unit_test(too_many_workers_are_named),
		cmocka_unit_test(a_pace_that_changes_is_named),
		cmocka_unit_test(a_rate_that_is_not_reached_is_named),
		cmocka_unit_test(a_generator_that_is_the_bottleneck_is_named),
		cmocka_unit_test(a_sanitizer_is_named),
		cmocka_unit_test(of_a_run_that_failed_nothing_is_said),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
