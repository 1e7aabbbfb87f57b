/*
 * chart_loans.c: the data of plots/loans.gp: the longest wait against the number of workers, of
 * scenarios that compare tenures. What differs in anything but the workers is a line of its own.
 */
#include "chart_against.h"

#include <math.h>

#include "chart_caption.h"
#include "chart_series.h"

static struct spread wait_of(const struct run_set *results, const struct run_set_point *point)
{
	return run_set_column(results, point, "longest_wait_ns");
}

static bool compares_tenures(const struct run_set *results, const struct run_set_scope *scope)
{
	double low_ns = INFINITY, high_ns = -1;

	for (size_t i = 0; i < scope->count; i++) {
		const size_t point = results->members[scope->first + i];
		const double tenure_ns = results->points[point].factors[FACTOR_TENURE].number;

		/* -1: nothing was lent. */
		if (tenure_ns >= 0) {
			low_ns = fmin(low_ns, tenure_ns);
			high_ns = fmax(high_ns, tenure_ns);
		}
	}
	return low_ns < high_ns;
}

static bool is_shown(const struct run_set *results, const struct run_set_point *point)
{
	return compares_tenures(results, point->scope) && wait_of(results, point).median > 0;
}

/* Returns the ns of the axis' unit. */
static double lay_out_waits(const struct chart_against *chart)
{
	double low_ns = INFINITY, high_ns = 0;

	for (size_t i = 0; i < chart->count; i++) {
		const struct spread wait = wait_of(chart->results, chart->marks[i].point);

		low_ns = fmin(low_ns, wait.bar_low);
		high_ns = fmax(high_ns, wait.bar_high);
	}
	return chart_page_time_axis(chart->page, "y", low_ns, high_ns);
}

/* Whether all lines are of one scenario. */
static bool is_alone(const struct chart_against *chart)
{
	size_t i = 0;

	while (i < chart->count && chart->marks[i].point->scope == chart->marks[0].point->scope)
		i++;
	return i == chart->count;
}

static void write_line(const struct chart_against *chart, size_t line, double unit_ns)
{
	const struct run_set_point *first = chart_against_first(chart, line)->point;
	char factors[POINT_NAME_BYTES], name[POINT_NAME_BYTES];

	chart_series_factors(chart->results, first, factors);
	point_name_join(is_alone(chart) ? "" : first->scenario, factors, name);
	chart_page_block(chart->page, name, "workers,median,low,high,runs");
	for (size_t i = 0; i < chart->count; i++) {
		const struct chart_mark *mark = &chart->marks[i];
		const struct spread wait = wait_of(chart->results, mark->point);

		if (mark->line == line)
			chart_page_spread(chart->page, mark->x, &wait, unit_ns);
	}
}

static void write_chart(struct chart_against *chart)
{
	const double unit_ns = lay_out_waits(chart);

	if (is_alone(chart)) {
		char runs[CHART_CAPTION_BYTES], bars[CHART_CAPTION_BYTES];

		chart_caption_scenario(chart->results, chart->marks[0].point, runs, bars);
		chart_page_text(chart->page, "runs", runs);
		chart_page_text(chart->page, "bar", bars);
	}
	chart->page->answers = true;
	chart_against_ticks(chart, 1, 1.2);
	chart_against_legends(chart, !is_alone(chart));
	for (size_t line = 0; line < chart->lines; line++)
		write_line(chart, line, unit_ns);
}

const struct chart_kind chart_loans = {
	.axis = FACTOR_WORKERS,
	.by_series = true,
	.shown = is_shown,
	.write = write_chart,
	.nothing = "no scenario varies the lending tenure",
};
