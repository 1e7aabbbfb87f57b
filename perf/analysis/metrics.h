/*
 * metrics.h: the one table of what a run is judged by: in which column of its row it stands,
 * and whether more of it is better. Summaries, comparisons and noise go by it.
 */
#ifndef PERF_METRICS_H
#define PERF_METRICS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>

#include "perf/scenario/column.h"

enum metric_better { METRIC_MORE, METRIC_LESS };

struct metric {
	const char *name;   /* the column, but for "over"; ends in the unit */
	const char *label;  /* for people */
	const char *column; /* in which each run has its value */
	const char *more;   /* a column to add to it, or NULL */
	const char *over;   /* a column to divide it by, or NULL */
	enum metric_better better;
	bool usual;      /* compared where nobody says what to compare */
	bool on_request; /* summary.csv omits it, so that stored results keep their rows */
	/* The names of two metrics whose sum it is, or NULL. The second counts as 0 in a run that
	 * lacks it. noise.csv and `--metric all` have the parts instead of the sum. */
	const char *parts[2];
	/* of a percentile: whose histogram it comes from, and which it is; else NULL and 0 */
	const char *operation;
	enum operation_clock clock;
	double quantile;
	const struct metric *stored; /* as in struct column */
};

/* All metrics. The first one every run that is good has. */
extern const struct metric all_metrics[];
extern const size_t all_metric_count;

/* The metric with this canonical or printed name, or NULL. See column_find_printed(). */
const struct metric *metrics_find(const char *name);

/* The one that it was probably meant to be, or NULL. */
const char *metrics_suggest(const char *name);

/* The column that gives ${metric} its quantity and unit. */
const struct column *metrics_column(const struct metric *metric);

/* The unit's name in result files, where a count has none. */
const char *metrics_unit(const struct metric *metric);

/* "more" or "less" */
const char *metrics_better(const struct metric *metric);

/* Print all of them for people. */
void metrics_help(FILE *out);

#endif
