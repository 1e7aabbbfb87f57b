/*
 * chart_network.c: the data of plots/network.gp: throughput and latency against the round-trip
 * time. Each scenario that varies `rtt` has a row of two panels, or several rows if it has many
 * lines. The x axis is logarithmic; `none` and 0 have places to the left of its smallest value.
 */
#include "chart_against.h"

#include <math.h>

#include "../base/units.h"
#include "chart_fit.h"

enum { ROWS_MAX = 8 };

/* The lines of one pair of panels. */
struct panel_row {
	const struct run_set_point *firsts[CHART_SERIES_MAX];
	size_t lines[CHART_SERIES_MAX];
	size_t count;
};

/* Where the values that have no logarithm are drawn. */
struct x_axis {
	double none, zero, gap;
};

static bool is_shown(const struct run_set *results, const struct run_set_point *point)
{
	(void)results;
	return (point->scope->varying & FACTOR_BIT(FACTOR_RTT)) != 0 &&
	       point->throughput.count > 0 && point->throughput.median > 0;
}

/* A jitter is absent where `rtt` is none, and a scenario may tie it to `rtt`. */
static factor_set along_line(const struct run_set_point *point)
{
	return FACTOR_BIT(FACTOR_RTT) | (~point->scope->telling & FACTOR_BIT(FACTOR_JITTER));
}

static bool are_joined(const struct chart_against *chart, const struct run_set_point *a,
                       const struct run_set_point *b)
{
	(void)chart;
	return a->scope == b->scope && run_set_alike(a, b, along_line(a));
}

static double place_of(const struct x_axis *axis, double rtt_ns)
{
	return rtt_ns > 0 ? log10(rtt_ns) : rtt_ns < 0 ? axis->none : axis->zero;
}

static struct x_axis lay_out_x(const struct chart_against *chart)
{
	const struct chart_mark *marks = chart->marks;
	const double highest = log10(fmax(marks[chart->count - 1].x, 1));
	double lowest = highest, labelled = -INFINITY;
	bool has_zero = false;
	struct x_axis axis;
	size_t ticks = 0;

	for (size_t i = 0; i < chart->count; i++) {
		if (marks[i].x > 0)
			lowest = fmin(lowest, log10(marks[i].x));
		has_zero = has_zero || fpclassify(marks[i].x) == FP_ZERO;
	}
	axis.gap = highest > lowest ? (highest - lowest) / 4 : 1;
	axis.zero = lowest - axis.gap;
	axis.none = has_zero ? axis.zero - axis.gap : axis.zero;
	for (size_t i = 0; i < chart->count; i++) {
		const double place = place_of(&axis, marks[i].x);
		char name[UNITS_TEXT_BYTES] = "none";

		if (place - labelled < axis.gap / 2) /* the labels would overlap */
			continue;
		if (marks[i].x >= 0)
			snprintf(name, sizeof(name), "%.4g", marks[i].x / 1e6);
		chart_page_element(chart->page, "x_tick", ++ticks, place);
		chart_page_entry(chart->page, "x_name", ticks, name);
		labelled = place;
	}
	chart_page_number(chart->page, "x_ticks", (double)ticks);
	chart_page_number(chart->page, "x_low", place_of(&axis, marks[0].x) - axis.gap / 3);
	chart_page_number(chart->page, "x_high",
	                  place_of(&axis, marks[chart->count - 1].x) + axis.gap / 3);
	return axis;
}

static struct spread latency_ms(const struct chart_against *chart, const struct chart_mark *mark)
{
	return run_set_column(chart->results, mark->point, "avg_latency_ms");
}

static void lay_out_y(const struct chart_against *chart)
{
	double rate_low = INFINITY, rate_high = 0, low_ms = INFINITY, high_ms = 0;

	for (size_t i = 0; i < chart->count; i++) {
		const struct spread *rate = &chart->marks[i].point->throughput;
		const struct spread latency = latency_ms(chart, &chart->marks[i]);

		rate_low = fmin(rate_low, rate->bar_low > 0 ? rate->bar_low : rate->median);
		rate_high = fmax(rate_high, rate->bar_high);
		if (latency.count > 0 && latency.bar_low > 0) {
			low_ms = fmin(low_ms, latency.bar_low);
			high_ms = fmax(high_ms, latency.bar_high);
		}
	}
	chart_page_low_log_axis(chart->page, "rate", rate_low, rate_high);
	chart_page_low_log_axis(chart->page, "latency", high_ms > 0 ? low_ms : 1,
	                        high_ms > 0 ? high_ms : 1);
}

/* Put the lines into rows. Returns how many lines have found room. */
static size_t fill_rows(const struct chart_against *chart, struct panel_row rows[ROWS_MAX])
{
	size_t placed = 0;

	for (size_t line = 0; line < chart->lines; line++) {
		const struct run_set_point *first = chart_against_first(chart, line)->point;
		struct panel_row *row = rows;

		while (row < rows + ROWS_MAX && row->count > 0 &&
		       (row->count == CHART_SERIES_MAX || row->firsts[0]->scope != first->scope))
			row++;
		if (row == rows + ROWS_MAX)
			continue;
		row->firsts[row->count] = first;
		row->lines[row->count++] = line;
		placed++;
	}
	return placed;
}

/* Two blocks: throughput, then latency. */
static void write_line(const struct chart_against *chart, const struct x_axis *axis, size_t line,
                       const char *name)
{
	for (int block = 0; block < 2; block++) {
		chart_page_block(chart->page, name, "place,median,low,high,runs");
		for (size_t i = 0; i < chart->count; i++) {
			const struct chart_mark *mark = &chart->marks[i];

			if (mark->line != line)
				continue;
			const struct spread value =
			    block == 0 ? mark->point->throughput : latency_ms(chart, mark);
			chart_page_spread(chart->page, place_of(axis, mark->x), &value, 1);
		}
	}
}

static void write_chart(struct chart_against *chart)
{
	struct chart_page *page = chart->page;
	struct panel_row rows[ROWS_MAX] = { { .count = 0 } };
	const struct x_axis axis = lay_out_x(chart);
	size_t row = 0, series = 0;

	lay_out_y(chart);
	chart_page_crop(page, fill_rows(chart, rows), chart->lines, "lines");
	for (; row < ROWS_MAX && rows[row].count > 0; row++) {
		chart_page_entry(page, "row_name", row + 1, rows[row].firsts[0]->scenario);
		chart_page_element(page, "row_first", row + 1, (double)series + 1);
		for (size_t i = 0; i < rows[row].count; i++) {
			const struct run_set_point *first = rows[row].firsts[i];
			char factors[POINT_NAME_BYTES], name[POINT_NAME_BYTES];

			point_name_apart(
			    first, run_set_telling(chart->results, first->scope, along_line(first)),
			    factors);
			chart_fit(chart->results, factors[0] == '\0' ? first->scenario : "",
			          factors, CHART_NAME_MAX, name);
			chart_page_series(page, ++series, name, i + 1, i + 1);
			write_line(chart, &axis, rows[row].lines[i], name);
		}
		chart_page_element(page, "row_last", row + 1, (double)series);
	}
	chart_page_number(page, "panels", (double)row);
}

const struct chart_kind chart_network = {
	.axis = FACTOR_RTT,
	.by_file = true,
	.shown = is_shown,
	.joined = are_joined,
	.write = write_chart,
	.nothing = "no scenario measures throughput at more than one rtt",
};
