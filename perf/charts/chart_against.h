/*
 * chart_against.h: shared code for charts of a metric against a factor. It turns points into marks
 * along the x axis, and groups the marks into lines. A struct chart_kind describes each chart.
 */
#ifndef PERF_CHART_AGAINST_H
#define PERF_CHART_AGAINST_H

#include "perf/analysis/point_name.h"
#include "chart_page.h"

enum { CHART_LINES_MAX = 48, CHART_MEASURES_MAX = 3 };

struct chart_mark {
	const struct run_set_point *point;
	size_t line;  /* the index of the mark's line, from 0 */
	double x;     /* the numeric value of the factor */
	double aside; /* an offset from x that keeps marks from overlapping */
	size_t value; /* a tie-breaker for different values with the same x */
	struct spread y[CHART_MEASURES_MAX]; /* the count is 0 if a measure is unknown */
};

struct chart_against {
	const struct run_set *results;
	struct chart_page *page;
	const struct chart_kind *kind;
	struct chart_mark *marks; /* sorted along the x axis */
	size_t count, lines;
	enum factor axis; /* kind->axis, or page->axis if that is FACTOR_NONE */
};

struct chart_kind {
	enum factor axis; /* FACTOR_NONE: any; see chart_axis.h */
	bool by_series;   /* each line is a series; see chart_series.h */
	size_t lines_max; /* 0: no limit */
	/* Set the measures of ${point} in ${y}. Returns whether the point is shown. */
	bool (*measure)(const struct run_set *results, const struct run_set_point *point,
	                struct spread *y);
	/* Whether a line joins two points. If this is NULL, a line joins the points of one scenario
	 * that differ only in the axis. */
	bool (*joined)(const struct run_set_point *a, const struct run_set_point *b);
	void (*write)(struct chart_against *chart);
	const char *nothing; /* the reason to report if there is nothing to draw */
};

extern const struct chart_kind chart_throughput, chart_polling, chart_load, chart_loans;
extern const struct chart_kind chart_network, chart_items;

/* Write the data for a chart of ${kind}. Returns false if the chart is skipped. */
bool chart_against(struct chart_page *page, const struct chart_kind *kind);

/* Find the marks and lines without writing them, for a page with several axes. */
struct chart_against chart_against_find(struct chart_page *page, const struct chart_kind *kind);

/* The range of the error bars of the measures ${first} to ${last}. */
struct chart_range chart_against_range(const struct chart_against *chart, size_t first,
                                       size_t last);

/* Write a block with ${measure} along ${line}, in ${unit}. ${header} names the first few or all of
 * these columns: x, the median, the two ends of its bar, the runs, and 1 for a lower bound. */
void chart_against_block(const struct chart_against *chart, size_t line, size_t measure,
                         double unit, const char *title, const char *header);

/* Put x ticks only at the measured values, and extend the axis by the factor ${margin} each way. */
void chart_against_ticks(const struct chart_against *chart, double margin);

/* Distribute the lines, each of which is a series, over panels and write their legends. The names
 * omit the scenario unless ${with_scenario}. Returns has_legend, which is false for the only line
 * of the only scenario. */
bool chart_against_legends(const struct chart_against *chart, bool with_scenario);

/* Name ${line} by its factors and, ${with_scenario}, by the full name of its scenario. */
void chart_against_name(const struct chart_against *chart, size_t line, bool with_scenario,
                        char text[POINT_NAME_BYTES]);

/* Count the marks of open-loop points. */
size_t chart_against_open(const struct chart_against *chart);

/* The first point of ${line}. */
const struct run_set_point *chart_against_first(const struct chart_against *chart, size_t line);

#endif
