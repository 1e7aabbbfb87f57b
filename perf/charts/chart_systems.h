/*
 * chart_systems.h: results of several engines, set side by side: which there are, which scenarios
 * more than one of them has played, and by what else the points of those differ. For the chart and
 * for the table of features.
 */
#ifndef PERF_CHART_SYSTEMS_H
#define PERF_CHART_SYSTEMS_H

#include "perf/analysis/point_name.h"
#include "chart_page.h"
#include "perf/analysis/run_set.h"

enum { CHART_SYSTEMS_MAX = 24, CHART_SYSTEMS_ROWS_MAX = 16 };

/* A scenario, and one point for each value of what else differs: 1 process, 2, 8. */
struct chart_systems_row {
	const char *scenario;
	factor_set varying;
	const struct run_set_point *series[CHART_SERIES_MAX];
	size_t series_count;
	bool series_omitted; /* the scenario has more than CHART_SERIES_MAX */
	bool of_kills;       /* no operations, but deaths and what came after them */
};

struct chart_systems {
	const struct run_set *results;
	const char *engines[CHART_SYSTEMS_MAX];
	size_t count, all; /* that have room, and that there are */
	struct chart_systems_row rows[CHART_SYSTEMS_ROWS_MAX];
	size_t row_count;
	struct csv_table summary; /* summary.csv, where there are no histograms; else empty */
};

/* Find them, in the order of the scenarios. Without a scenario that several engines have played
 * there is no row. chart_systems_free(${systems}) releases them. */
void chart_systems_find(const struct run_set *results, struct chart_systems *systems);
void chart_systems_free(struct chart_systems *systems);

/* Iterate over the scenarios that ran on several engines and have a successful run: returns the
 * first point of the scenario after that of ${previous} (NULL: of the first scenario), or NULL at
 * the end. */
const struct run_set_point *chart_systems_next(const struct run_set *results,
                                               const struct run_set_point *previous);

/* Find the series of the scenario of ${point}. */
struct chart_systems_row chart_systems_row_of(const struct run_set *results,
                                              const struct run_set_point *point);

/* Choose the series of ${row} from the points in ${order} (NULL: that of the results). Returns
 * false if there are too many. */
bool chart_systems_fill(const struct run_set *results, const size_t *order,
                        struct chart_systems_row *row);

/* The place of the point's engine among those found, or their count; the same of the series. */
size_t chart_systems_place(const struct chart_systems *systems, const struct run_set_point *point);
size_t chart_systems_series(const struct chart_systems_row *row, const struct run_set_point *point);

/* How long 99 % of all operations of ${point} took at most: those by which it is counted; of puts
 * and gets the slower ones; in an open loop, chart_metric_latency(). -1: not known. ${at_least}
 * tells whether it is only a lower bound. */
double chart_systems_p99_ns(const struct chart_systems *systems, const struct run_set_point *point,
                            bool *at_least);

/* What tells a series of ${row} from the others: "8 processes". */
void chart_systems_name(const struct chart_systems_row *row, size_t series,
                        char name[POINT_NAME_BYTES]);

#endif
