/* window_runs.h: what the tests of real and of simulated windows share. Include it after cmocka. */
#ifndef PERF_TEST_WINDOW_RUNS_H
#define PERF_TEST_WINDOW_RUNS_H

#include <stdlib.h>

#include "../../monitor/clock.h"
#include "../campaign/one_run.h"
#include "support.h"

#define MS DMONITOR_NS_PER_MS
#define S  DMONITOR_NS_PER_S

static inline struct run_result *run_with(const char *keys, run_watch *watch)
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

static inline void free_result(struct run_result *result)
{
	run_result_fini(result);
	free(result);
}

static inline void assert_ok(const struct run_result *result)
{
	if (result->status != RUN_OK)
		fail_msg("%s", result->reason);
	assert_int_equal(result->audit, RUN_AUDIT_OK);
	assert_int_equal(result->window.intrusions, 0);
	assert_int_equal(result->window.unsignalled, 0);
}

static inline const struct histogram *service(const struct run_result *result,
                                              enum operation operation)
{
	return &result->latency[operation][OPERATION_SERVICE];
}

static inline const struct histogram *response(const struct run_result *result,
                                               enum operation operation)
{
	return &result->latency[operation][OPERATION_RESPONSE];
}

static inline int64_t quantile(const struct histogram *histogram, double q)
{
	return histogram_quantile(histogram, q);
}

#endif
