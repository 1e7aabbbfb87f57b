/* point_figure.h: the figures in the table of points, and their values. The printed table and
 * table.csv both read them here. Pure. */
#ifndef PERF_POINT_FIGURE_H
#define PERF_POINT_FIGURE_H

#include "run_set.h"

enum point_figure_kind {
	POINT_FIGURE_METRIC,
	POINT_FIGURE_RATE, /* of operations, which may not be sustainable */
	POINT_FIGURE_GET,  /* omitted in an open loop, where a get is mostly idle time */
	POINT_FIGURE_JOB,  /* omitted without work, where it repeats the item latency */
	POINT_FIGURE_SUM,  /* over the runs */
	POINT_FIGURE_BUSY,
	POINT_FIGURE_RECOVERY,
	POINT_FIGURE_OF_ITEMS /* a column that only a run of a fixed number of items shows */
};

enum { POINT_FIGURE_CLOSED = 1, POINT_FIGURE_OPEN = 2, POINT_FIGURES = 30 };

/* A narrow table drops the least important columns, and the last among equals. */
enum point_figure_importance {
	POINT_FIGURE_MINOR = -1,
	POINT_FIGURE_ORDINARY,
	POINT_FIGURE_USEFUL,
	POINT_FIGURE_SPREAD,   /* of the main figure */
	POINT_FIGURE_ESSENTIAL /* never dropped */
};

struct point_figure {
	const char *heading;
	const char *metric; /* or a column of the results */
	int loads;          /* for which the terminal shows it: closed loops, open loops or both */
	enum point_figure_kind kind;
	bool unless_zero; /* omitted if it is 0 at all points */
	enum point_figure_importance importance;
};

/* In the order of their columns. */
extern const struct point_figure point_figures[POINT_FIGURES];

/* The entry of point_figures for ${metric}, or else a plain figure. */
struct point_figure point_figure_of(const struct metric *metric);

/* The column that gives ${figure} its quantity and unit, for figure_print(). */
const struct column *point_figure_column(const struct point_figure *figure);

/* Whether the steady state of ${point} was to be measured, but an overload leaves it none. Its
 * waits then only reflect the window that the harness chose. */
bool point_figure_diverges(const struct run_set_point *point);

/* Whether ${point} diverges, and its scheduled calls must wait sooner or later. A put to an
 * unbounded queue never does. */
bool point_figure_will_block(const struct run_set_point *point);

/* Whether ${point} diverges, and ${column} is among the figures that grow without limit. */
bool point_figure_is_unbounded(const struct run_set_point *point, const struct column *column);

struct point_value {
	double value;  /* NAN if the point has none */
	bool at_least; /* it is a lower bound */
	bool unsteady; /* a longer run may give another value */
	bool pooled;   /* it covers the operations of all runs, and is not their median */
};

struct point_value point_figure_value(const struct run_set *results,
                                      const struct run_set_point *point,
                                      const struct point_figure *figure);

#endif
