/*
 * chart_against.h: what charts of a metric against a factor share: the points that have both, as
 * marks along an axis, and which of them make one line. What each such chart is stands in a row of
 * its file.
 */
#ifndef PERF_CHART_AGAINST_H
#define PERF_CHART_AGAINST_H

#include "perf/analysis/point_name.h"
#include "chart_page.h"

enum { CHART_LINES_MAX = 48 };

struct chart_mark {
	const struct run_set_point *point;
	size_t line;  /* from 0 */
	double x;     /* the factor's number */
	size_t value; /* equal for marks with the same value of the factor */
};

struct chart_against {
	const struct run_set *results;
	struct chart_page *page;
	const struct chart_kind *kind;
	struct chart_mark *marks; /* along the axis */
	size_t count, lines;
	enum factor axis; /* the kind's or, if that has none, the page's */
};

struct chart_kind {
	enum factor axis; /* FACTOR_NONE: any; see chart_axis.h */
	bool by_file;     /* lines are numbered as the results have them, not along the axis */
	bool by_series; /* each line is a series (see chart_series.h), in the order of their numbers
	                 */
	size_t lines_max; /* at most CHART_LINES_MAX; 0: no limit */
	bool (*shown)(const struct run_set *results, const struct run_set_point *point);
	/* Whether a line joins two points. NULL: it does if they are of one scenario, and differ in
	 * nothing but the axis. */
	bool (*joined)(const struct chart_against *chart, const struct run_set_point *a,
	               const struct run_set_point *b);
	void (*write)(struct chart_against *chart);
	const char *nothing; /* why there is no such chart without marks */
};

extern const struct chart_kind chart_throughput, chart_polling, chart_load, chart_loans;
extern const struct chart_kind chart_network, chart_items;

/* Draw a chart of ${kind}. Returns as a chart_writer. */
bool chart_against(const struct run_set *results, struct chart_page *page,
                   const struct chart_kind *kind);

/* Find the marks and lines alone, for who draws several such axes; free(${chart}->marks) releases
 * them. ${chart} has results, page and kind. False: there is not enough memory. */
bool chart_against_find(struct chart_against *chart);

/* Lay out the x axis for ${unit} of the factor to one on it, with ticks at the numbers that were
 * run and nowhere else: from the lowest, divided by ${margin}, to the highest times that. */
void chart_against_ticks(const struct chart_against *chart, double unit, double margin);

/* Distribute the lines, each of which is a series, over panels and write their legends. The names
 * omit the scenario unless ${with_scenario}. Returns the number of lines per panel. */
size_t chart_against_legends(const struct chart_against *chart, bool with_scenario);

/* Name the factors that distinguish the line of ${point} within its scenario. */
void chart_against_factors(const struct chart_against *chart, const struct run_set_point *point,
                           char text[POINT_NAME_BYTES]);

/* How many marks are of an open loop. */
size_t chart_against_open(const struct chart_against *chart);

/* The first mark of ${line}. */
const struct chart_mark *chart_against_first(const struct chart_against *chart, size_t line);

#endif
