/*
 * chart_throughput.c: the data of plots/throughput.gp: throughput against any factor (see
 * chart_axis.h).
 */
#include "chart_axis.h"

#include <math.h>

#include "chart_metric.h"
#include "monitor/base/sentence.h"

/* Where the fastest is so many times as fast as the slowest, a linear axis would hide the slow
 * ones. */
enum { LINEAR_MOST = 50 };

static bool measure(const struct run_set *results, const struct run_set_point *point,
                    struct spread *y)
{
	*y = chart_metric_throughput(results, point);
	return point->throughput.count > 0;
}

/* Lay out the y axis. Returns its unit in operations per second. */
static double lay_out(const struct chart_against *chart)
{
	const struct chart_range range = chart_against_range(chart, 0, 0);
	const bool logarithmic = range.high > LINEAR_MOST * range.low;
	double scale;

	(void)units_of_rate(range.high, &scale);
	const double unit = range.high >= 3000 ? 1000 : 1 / scale;

	chart_page_text(chart->page, "y_unit",
	                unit > 1   ? "thousand operations/s"
	                : unit < 1 ? "operations/h"
	                           : "operations/s");
	chart_page_number(chart->page, "logarithmic", logarithmic);
	if (logarithmic) {
		chart_page_log_axis(chart->page, "y", range.low / unit, range.high / unit);
	} else {
		chart_page_number(chart->page, "y_low", 0);
		chart_page_number(chart->page, "y_high", range.high * 1.05 / unit);
	}
	return unit;
}

static void write_series(const struct chart_against *chart, double unit, size_t series)
{
	const bool has_value = chart->axis != FACTOR_WORKERS;
	const bool has_workers = factor_whole(chart->axis) == FACTOR_WORKERS;
	char name[POINT_NAME_BYTES], header[64];
	bool apart = false;

	chart_against_name(chart, series, true, name);
	sentence(header, sizeof(header), "x,median,low,high,runs%s%s", has_value ? ",value" : "",
	         has_workers ? ",producers,consumers" : "");
	chart_page_block(chart->page, name, header);
	for (size_t i = 0; i < chart->count; i++) {
		const struct chart_mark *mark = &chart->marks[i];
		FILE *data = chart->page->data;

		if (mark->line != series)
			continue;
		if (apart)
			fputc('\n', data); /* interrupts the line */
		apart = chart_axis_is_apart(chart, mark);
		fprintf(data, "%.10g,%.10g,%.10g,%.10g,%zu", mark->x + mark->aside,
		        mark->y->median / unit, mark->y->bar_low / unit, mark->y->bar_high / unit,
		        mark->y->count);
		point_name_value(mark->point, chart->axis, name);
		if (has_value)
			fprintf(data, ",\"%s\"", name);
		if (has_workers)
			fprintf(data, ",%lld,%lld", mark->point->producers, mark->point->consumers);
		fputc('\n', data);
	}
}

/* A ring for each point whose buffer was not in a steady state, in one block after the series. */
static void write_unsteady(const struct chart_against *chart, double unit)
{
	size_t count = 0;

	for (size_t i = 0; i < chart->count; i++) {
		const struct chart_mark *mark = &chart->marks[i];

		if (!run_set_unsteady(chart->results, mark->point))
			continue;
		if (count++ == 0)
			chart_page_block(chart->page, "not sustained", "x,median,series");
		fprintf(chart->page->data, "%.10g,%.10g,%zu\n", mark->x + mark->aside,
		        mark->y->median / unit, mark->line + 1);
	}
	chart_page_number(chart->page, "unsteady", count > 0);
}

static bool keeps_up(const struct chart_against *chart)
{
	for (size_t i = 0; i < chart->count; i++) {
		if (!chart_metric_keeps_up(chart->results, chart->marks[i].point))
			return false;
	}
	return true;
}

/* A successful run has no throughput if, for example, its window was too short. */
static void note_omitted(const struct chart_against *chart)
{
	struct chart_page *page = chart->page;
	size_t omitted = 0;

	for (size_t i = 0; i < chart->results->count; i++) {
		const struct run_set_point *point = &chart->results->points[i];

		if (point->count > 0 && point->throughput.count == 0)
			omitted += chart_axis_shows(page, point->scope);
	}
	if (omitted > 0)
		sentence_append(page->reason, sizeof(page->reason),
		                "%sNot shown: %zu point%s without a throughput.",
		                *page->reason ? " " : "", omitted, sentence_s(omitted));
}

static void write_chart(struct chart_against *chart)
{
	const double unit = lay_out(chart);
	const size_t open = chart_against_open(chart);

	const bool has_legend = chart_against_legends(chart, true);

	chart_axis_lay_out(
	    chart,
	    !has_legend ? 92 : 90 - (size_t)fmin(46, fmax(16, (double)chart->page->longest)));
	chart_page_number(chart->page, "open_loop", open > 0);
	chart->page->answers = chart->count > 1 && 2 * open <= chart->count;
	for (size_t series = 0; series < chart->lines; series++)
		write_series(chart, unit, series);
	write_unsteady(chart, unit);
	note_omitted(chart);
	chart->page->without_latency = true;
	if (open == chart->count && keeps_up(chart))
		chart->page->dull = "the throughput is the offered load, which the scenario fixes";
}

const struct chart_kind chart_throughput = {
	.axis = FACTOR_NONE,
	.by_series = true,
	.lines_max = CHART_LINES_MAX,
	.column = "ops_per_second",
	.measure = measure,
	.write = write_chart,
	.nothing = "no successful run has a throughput value",
};
