/*
 * chart_throughput.c: the data of plots/throughput.gp: throughput against any factor (see
 * chart_axis.h).
 */
#include "chart_axis.h"

#include <math.h>

#include "chart_metric.h"

/* Where the fastest is so many times as fast as the slowest, a linear axis would hide the slow
 * ones. */
enum { LINEAR_MOST = 50 };

/* What all that is drawn has in common. */
struct layout {
	bool logarithmic;
	double unit; /* operations a second to one on the axis */
	size_t per_panel;
};

static bool is_shown(const struct run_set *results, const struct run_set_point *point)
{
	(void)results;
	return point->throughput.count > 0;
}

static struct layout lay_out(const struct chart_against *chart)
{
	struct layout layout = { .unit = 1 };
	double most = 0, least = INFINITY;

	for (size_t i = 0; i < chart->count; i++) {
		const struct spread rate =
		    chart_metric_throughput(chart->results, chart->marks[i].point);

		most = fmax(most, rate.bar_high);
		if (rate.bar_low > 0)
			least = fmin(least, rate.bar_low);
	}
	layout.unit = most >= 3000 ? 1000 : 1 / chart_page_rate_unit(chart->page, "y", most);
	layout.logarithmic = most > LINEAR_MOST * least;
	chart_page_number(chart->page, "logarithmic", layout.logarithmic);
	if (layout.logarithmic) {
		chart_page_log_axis(chart->page, "y", least / layout.unit, most / layout.unit);
	} else {
		chart_page_number(chart->page, "y_low", 0);
		chart_page_number(chart->page, "y_high", most * 1.05 / layout.unit);
	}
	return layout;
}

/* How far to set a mark aside, so that bars at one place of a panel do not cover each other: by all
 * together not so far that they seem to belong to the next tick. */
static double aside(const struct chart_against *chart, const struct layout *layout, size_t index)
{
	size_t panel = chart->marks[index].line / layout->per_panel, before = 0, all = 0;

	for (size_t i = 0; i < chart->count; i++) {
		if (chart->marks[i].x != chart->marks[index].x ||
		    chart->marks[i].line / layout->per_panel != panel)
			continue;
		before += i < index;
		all++;
	}
	return all < 2 ? 0
	               : ((double)before - (double)(all - 1) / 2) *
	                     fmin(0.07, 0.25 / (double)(all - 1));
}

static void write_series(const struct chart_against *chart, const struct layout *layout,
                         size_t series)
{
	const struct run_set_point *first = chart_against_first(chart, series)->point;
	const bool by_workers = chart->axis == FACTOR_WORKERS;
	char factors[POINT_NAME_BYTES], name[POINT_NAME_BYTES];
	bool apart = false;

	chart_against_factors(chart, first, factors);
	point_name_join(first->scenario, factors, name);
	chart_page_block(chart->page, name,
	                 by_workers ? "x,median,low,high,runs,producers,consumers"
	                            : "x,median,low,high,runs,value");
	for (size_t i = 0; i < chart->count; i++) {
		const struct chart_mark *mark = &chart->marks[i];
		FILE *data = chart->page->data;

		if (mark->line != series)
			continue;
		const struct spread spread = chart_metric_throughput(chart->results, mark->point);

		if (apart)
			fputc('\n', data); /* interrupts the line */
		apart = chart_axis_is_apart(chart, mark);
		fprintf(data, "%.10g,%.10g,%.10g,%.10g,%zu", mark->x + aside(chart, layout, i),
		        spread.median / layout->unit, spread.bar_low / layout->unit,
		        spread.bar_high / layout->unit, spread.count);
		point_name_value(mark->point, chart->axis, name);
		if (by_workers)
			fprintf(data, ",%lld,%lld\n", mark->point->producers,
			        mark->point->consumers);
		else
			fprintf(data, ",\"%s\"\n", name);
	}
}

/* A ring for each point whose buffer was not in a steady state, in one block after the series. */
static void write_unsteady(const struct chart_against *chart, const struct layout *layout)
{
	size_t count = 0;

	for (size_t i = 0; i < chart->count; i++) {
		const struct chart_mark *mark = &chart->marks[i];

		if (!run_set_unsteady(chart->results, mark->point))
			continue;
		if (count++ == 0)
			chart_page_block(chart->page, "not sustained", "x,median,series");
		fprintf(chart->page->data, "%.10g,%.10g,%zu\n", mark->x + aside(chart, layout, i),
		        chart_metric_throughput(chart->results, mark->point).median / layout->unit,
		        mark->line + 1);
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

static void write_chart(struct chart_against *chart)
{
	struct layout layout = lay_out(chart);
	const size_t open = chart_against_open(chart);

	layout.per_panel = chart_against_legends(chart, true);
	chart_axis_lay_out(
	    chart,
	    chart->lines == 1 ? 92 : 90 - (size_t)fmin(46, fmax(16, (double)chart->page->longest)));
	chart_page_number(chart->page, "open_loop", open > 0);
	chart->page->answers = chart->count > 1 && 2 * open <= chart->count;
	chart_page_text(chart->page, "y_unit",
	                layout.unit > 1   ? "thousand operations/s"
	                : layout.unit < 1 ? "operations/h"
	                                  : "operations/s");
	for (size_t series = 0; series < chart->lines; series++)
		write_series(chart, &layout, series);
	write_unsteady(chart, &layout);
	if (open == chart->count && keeps_up(chart))
		chart->page->dull = "the throughput is the offered load, which the scenario fixes";
}

const struct chart_kind chart_throughput = {
	.axis = FACTOR_NONE,
	.by_series = true,
	.lines_max = CHART_LINES_MAX,
	.shown = is_shown,
	.write = write_chart,
	.nothing = "no successful run has a throughput value",
};
