/* chart_bounds.h: what the scenarios of a run folder expect of latencies, as charts show it. */
#ifndef PERF_CHART_BOUNDS_H
#define PERF_CHART_BOUNDS_H

#include "perf/analysis/run_set.h"
#include "perf/scenario/expect.h"

enum { CHART_BOUNDS_MAX = 32 };

struct chart_bound {
	const char *operation;
	enum operation_clock clock;
	double quantile; /* 1: the maximum */
	double bound_ns;
	char text[EXPECT_PRINT_BYTES]; /* "put_p99_ns <= 50 ms" */
};

/* The bounds that the scenarios of ${results} state, as far as they are known, each once. Returns
 * how many. */
size_t chart_bounds_read(const struct run_set *results,
                         struct chart_bound bounds[CHART_BOUNDS_MAX]);

#endif
