/* chart_against.h: shared code for charts of a metric against a factor. Each point (parameter
 * combination) is plotted as a mark, and lines join the marks. See struct chart_kind. */
#ifndef PERF_CHART_AGAINST_H
#define PERF_CHART_AGAINST_H

#include "perf/analysis/point_name.h"
#include "chart_page.h"

enum { CHART_LINES_MAX = 48, CHART_MEASURES_MAX = 3 };

struct chart_mark {
	const struct run_set_point *point;
	size_t line;  /* the index of the mark's line, from 0 */
	double x;     /* the numeric value of the factor */
	double aside; /* an offset that keeps the marks of a category from overlapping */
	bool hollow;  /* the point did not sustain its load */
	size_t value; /* a tie-breaker for different values with the same x */
	struct spread y[CHART_MEASURES_MAX]; /* the count is 0 if a measure is unknown */
};

struct chart_against {
	const struct run_set *results;
	struct chart_page *page;
	const struct chart_kind *kind;
	struct chart_mark *marks; /* sorted along the x axis */
	size_t count, lines;
	size_t omitted;   /* successful points of the page that have no value */
	enum factor axis; /* see chart_axis_of() */
	bool by_workers;  /* that axis is the workers, or the only role whose number varies */
};

struct chart_kind {
	enum factor axis;   /* the x axis; FACTOR_NONE: chosen by chart_axis.h */
	size_t lines_max;   /* 0: no limit */
	const char *column; /* runs without a value in this column are not drawn; may be NULL */
	/* Store the y values of ${point} in ${y}. Returns false to omit the point. If this is NULL,
	 * y[0] is the page's metric. */
	bool (*measure)(const struct run_set *results, const struct run_set_point *point,
	                struct spread *y);
	/* Whether a line joins two points. If this is NULL, each line is a curve; see curve.h. */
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

/* The y range that covers the error bars of y[${first}] to y[${last}] in all marks. */
struct chart_range chart_against_range(const struct chart_against *chart, size_t first,
                                       size_t last);

/* Write a gnuplot data block with y[${measure}] / ${unit} for each mark of ${line}. ${header} names
 * the leading columns to write, out of: x, median, bar low, bar high, runs, lower-bound flag. */
void chart_against_block(const struct chart_against *chart, size_t line, size_t measure,
                         double unit, const char *title, const char *header);

/* Put x ticks only at the measured values, and extend the axis by the factor ${margin} each way. */
void chart_against_ticks(const struct chart_against *chart, double margin);

/* Distribute the lines over panels and write the legends, with scenario names if ${with_scenario}.
 * Returns whether a legend is needed: there are several lines or several scenarios. */
bool chart_against_legends(const struct chart_against *chart, bool with_scenario);

/* Name what distinguishes ${line}, or ${mark}, from the others. The result may be empty. */
void chart_against_label(const struct chart_against *chart, size_t line,
                         char text[POINT_NAME_BYTES]);
void chart_against_label_mark(const struct chart_against *chart, const struct chart_mark *mark,
                              char text[POINT_NAME_BYTES]);

/* The title of a data block: the factors of ${line} and, if ${with_scenario} is set, its scenario's
 * full name. */
void chart_against_name(const struct chart_against *chart, size_t line, bool with_scenario,
                        char text[POINT_NAME_BYTES]);

/* Say in the caption how many points are omitted because they lack ${what}, if any are. */
void chart_against_note_omitted(const struct chart_against *chart, const char *what);

/* Count the marks of open-loop points. */
size_t chart_against_open(const struct chart_against *chart);

const struct run_set_point *chart_against_first(const struct chart_against *chart, size_t line);

#endif
