/* chart_throughput.c: the data of the chart `throughput`, whose x axis is any factor. */
#include "chart_curves.h"

#include "chart_metric.h"
#include "monitor/base/sentence.h"

enum measure { OPERATIONS_PER_S, ITEMS_PER_S };

static bool measure(const struct run_set *results, const struct run_set_point *point,
                    struct spread *y)
{
	y[OPERATIONS_PER_S] = chart_metric_throughput(results, point);
	y[ITEMS_PER_S] = run_set_column(results, point, "items_per_second");
	return point->throughput.count > 0;
}

/* The unit of the data file, in operations per second. */
static double choose_unit(const struct chart_against *chart)
{
	const double high = chart_against_range(chart, OPERATIONS_PER_S, OPERATIONS_PER_S).high;
	double unit_s;

	(void)units_of_rate(high, &unit_s);
	const double unit = high >= 3000 ? 1000 : 1 / unit_s;
	const char *name = unit < 1 ? "operations/h" : "operations/s";

	chart_page_text(chart->page, "y_unit", unit > 1 ? "thousand operations/s" : name);
	return unit;
}

/* The rate of an open loop counts items, so its chart does too. */
static bool counts_items(const struct chart_against *chart)
{
	for (size_t i = 0; i < chart->count; i++) {
		const struct chart_mark *mark = &chart->marks[i];

		if (!free_metric_is_open(mark->point) || mark->y[ITEMS_PER_S].count == 0 ||
		    mark->point->processes > 0)
			return false;
	}
	return true;
}

static void write_series(const struct chart_against *chart, double unit, size_t series)
{
	const bool has_value = !chart->by_workers, has_items = counts_items(chart);
	const bool has_workers = factor_whole(chart->axis) == FACTOR_WORKERS;
	char name[POINT_NAME_BYTES], header[128];
	bool apart = false;

	chart_against_name(chart, series, true, name);
	sentence(header, sizeof(header), "x,median,low,high,runs%s%s%s", has_value ? ",value" : "",
	         has_workers ? ",producers,consumers" : "",
	         has_items ? ",items,items_low,items_high" : "");
	chart_page_block(chart->page, name, header);
	for (size_t i = 0; i < chart->count; i++) {
		const struct chart_mark *mark = &chart->marks[i];
		const struct spread *items = &mark->y[ITEMS_PER_S];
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
			chart_page_cell(chart->page, name);
		if (has_workers)
			fprintf(data, ",%lld,%lld", mark->point->producers, mark->point->consumers);
		if (has_items)
			fprintf(data, ",%.10g,%.10g,%.10g", items->median / unit,
			        items->bar_low / unit, items->bar_high / unit);
		fputc('\n', data);
	}
}

/* The points whose buffer was not in a steady state, in one block after the series. */
static void write_unsteady(const struct chart_against *chart, double unit)
{
	size_t count = 0;

	for (size_t i = 0; i < chart->count; i++) {
		const struct chart_mark *mark = &chart->marks[i];

		if (!mark->hollow)
			continue;
		if (count++ == 0)
			chart_page_block(chart->page, "not sustained", "x,median,series");
		fprintf(chart->page->data, "%.10g,%.10g,%zu\n", mark->x + mark->aside,
		        mark->y->median / unit, mark->line + 1);
	}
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
	const double unit = choose_unit(chart);
	const size_t open = chart_against_open(chart);
	struct chart_curves curves = { "Throughput",
		                       "Operations",
		                       metrics_find("ops_per_second"),
		                       CHART_RATE,
		                       .is_throughput = true,
		                       .blocks = 1,
		                       .columns = "median low high",
		                       .data_unit = unit };

	if (counts_items(chart)) {
		curves.quantity = "Delivered items";
		curves.metric = metrics_find("items_per_second");
		curves.measure = ITEMS_PER_S;
		curves.columns = "items items_low items_high";
	}
	for (size_t i = 0; i < chart->count; i++)
		chart->marks[i].hollow = run_set_unsteady(chart->results, chart->marks[i].point);
	chart_page_feature(chart->page, "operations", curves.measure == OPERATIONS_PER_S);
	for (size_t i = 0; i < chart->count && curves.measure == OPERATIONS_PER_S; i++)
		chart_page_feature(chart->page, "twice", chart->marks[i].point->producers > 0);
	chart_curves_write(chart, &curves);

	chart->page->answers = chart->count > 1 && 2 * open <= chart->count;
	for (size_t series = 0; series < chart->lines; series++)
		write_series(chart, unit, series);
	write_unsteady(chart, unit);
	chart_against_note_omitted(chart, "a throughput"); /* a window may be too short for one */
	chart->page->without_latency = true;
	if (open == chart->count && keeps_up(chart))
		chart->page->dull = "the throughput is the offered load, which the scenario fixes";
}

const struct chart_kind chart_throughput = {
	.axis = FACTOR_NONE,
	.lines_max = CHART_LINES_MAX,
	.column = "ops_per_second",
	.measure = measure,
	.write = write_chart,
	.nothing = "no successful run has a throughput value",
};
