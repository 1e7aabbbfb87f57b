/* window_runs.h: helpers for tests of timed runs, real or simulated. Include it after cmocka. */
#ifndef PERF_TEST_WINDOW_RUNS_H
#define PERF_TEST_WINDOW_RUNS_H

#include "monitor/base/clock.h"
#include "runs.h"

#define MS DMONITOR_NS_PER_MS
#define S  DMONITOR_NS_PER_S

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
