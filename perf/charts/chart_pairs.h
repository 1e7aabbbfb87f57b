/*
 * chart_pairs.h: which kinds of operations stand side by side in charts of latency: put and get,
 * enter and exit, and what else was measured, each by its own clock: service time and response
 * time are never in one panel.
 */
#ifndef PERF_CHART_PAIRS_H
#define PERF_CHART_PAIRS_H

#include "chart_page.h"

enum { CHART_PAIRS_MAX = 12, CHART_SIDES = 2 };

struct chart_pair {
	const char *operations[CHART_SIDES]; /* the second may be "" */
	enum operation_clock clock;
};

struct chart_pairs {
	struct chart_pair pairs[CHART_PAIRS_MAX];
	const struct run_set_point *points[CHART_POINTS_MAX];
	size_t pair_count, count;
};

/* Find the measured pairs, and the points that fit on ${page}. Returns as a chart_writer. */
bool chart_pairs_find(const struct run_set *results, struct chart_page *page,
                      struct chart_pairs *found);

/* The durations of ${point} on either side, NULL for none. Returns whether there are any. */
bool chart_pairs_of(const struct chart_pair *pair, const struct run_set_point *point,
                    const struct histogram *sides[CHART_SIDES]);

/* What one side shows: "put", "put response time"; "" of nothing. */
void chart_pairs_name(const struct chart_pair *pair, size_t side, char *text, size_t room);

#endif
