/*
 * chart_pairs.h: which kinds of operations stand side by side in charts of latency: put and get,
 * enter and exit, and what else was measured, each by its own clock: service time and response
 * time are never in one panel.
 */
#ifndef PERF_CHART_PAIRS_H
#define PERF_CHART_PAIRS_H

#include "perf/analysis/run_set.h"

enum { CHART_PAIRS_MAX = 12, CHART_SIDES = 2 };

struct chart_pair {
	const char *operations[CHART_SIDES]; /* the second may be "" */
	enum operation_clock clock;
};

/* The pairs that any point has durations of. Returns how many. */
size_t chart_pairs_find(const struct run_set *results, struct chart_pair pairs[CHART_PAIRS_MAX]);

/* The durations of ${point} on either side, NULL for none. Returns whether there are any. */
bool chart_pairs_of(const struct chart_pair *pair, const struct run_set_point *point,
                    const struct histogram *sides[CHART_SIDES]);

/* What one side shows: "put", "put response time"; "" of nothing. */
void chart_pairs_name(const struct chart_pair *pair, size_t side, char *text, size_t room);

#endif
