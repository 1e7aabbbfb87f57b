/* chart_load.c: the data of the chart `load`: item latency or response time against the offered
 * rate. The latency of an overloaded point is not a steady-state value, so its marker is hollow. */
#include "chart_curves.h"

#include <string.h>

#include "chart_metric.h"
#include "monitor/base/sentence.h"

enum { LINES_MAX = 12, QUANTILES = 3 };

enum block { LINE, SUSTAINED, HOLLOW, BLOCKS };

static const double quantiles[QUANTILES] = { 0.5, 0.99, 0.999 };

static bool measure(const struct run_set *results, const struct run_set_point *point,
                    struct spread *y)
{
	for (size_t i = 0; i < QUANTILES; i++)
		y[i] = chart_metric_quantile(results, point, chart_metric_latency(point),
		                             quantiles[i]);
	return y[0].count > 0 && point->factors[FACTOR_RATE].number > 0;
}

static bool is_steady(const struct chart_against *chart, const struct run_set_point *point)
{
	return chart_metric_keeps_up(chart->results, point) &&
	       point->limit.unsteady == BUDGET_STEADY;
}

/* One percentile: its line, then the marks that are sustained, then the others. */
static void write_blocks(const struct chart_against *chart, size_t line, size_t quantile,
                         double unit_ns)
{
	static const char *const titles[BLOCKS] = { "line", "sustained", "not sustained" };

	for (enum block block = LINE; block < BLOCKS; block++) {
		chart_page_block(chart->page, titles[block], "rate,latency,achieved,x,low,high");
		for (size_t i = 0; i < chart->count; i++) {
			const struct chart_mark *mark = &chart->marks[i];
			const struct spread *y = &mark->y[quantile];
			const bool sustained = !mark->hollow && y->ceiling.median == 0;

			if (mark->line != line || y->count == 0 ||
			    (block != LINE && sustained != (block == SUSTAINED)))
				continue;
			fprintf(
			    chart->page->data, "%.10g,%.6g,%.6g,%.10g,%.6g,%.6g\n",
			    mark->point->factors[FACTOR_RATE].number, y->median / unit_ns,
			    run_set_column(chart->results, mark->point, "rate_achieved_ratio").low,
			    mark->x + mark->aside, y->bar_low / unit_ns, y->bar_high / unit_ns);
		}
	}
}

/* Choose the percentile, and name it in ${quantity}. */
static void choose_measures(const struct chart_against *chart, struct chart_curves *curves,
                            char quantity[POINT_NAME_BYTES])
{
	const char *operation = chart_metric_latency(chart->marks[0].point)->operation;
	const bool items = strcmp(operation, "item") == 0;
	char prefix[COLUMN_NAME_BYTES], name[POINT_NAME_BYTES];
	bool mixed = false;

	for (size_t i = 0; i < chart->count; i++)
		mixed |=
		    strcmp(chart_metric_latency(chart->marks[i].point)->operation, operation) != 0;
	sentence(prefix, sizeof(prefix), "%s_%s", operation, items ? "latency" : "response");
	/* The lowest rates often have too few arrivals for a p99. */
	const size_t needed = chart->count > chart->lines ? chart->count / 2 + 1 : chart->count;

	chart_curves_choose_latency(chart, prefix, needed, curves);

	sentence(name, sizeof(name), "%s %s", operation, items ? "latency" : "response time");
	sentence(quantity, POINT_NAME_BYTES, "%s %s", curves->measure > 0 ? "p99" : "p50",
	         mixed ? "item latency or response time" : name);
	chart_page_feature(chart->page, items && !mixed ? "item" : "response", true);
	chart_page_feature(chart->page, "percentile", true);
}

static void write_chart(struct chart_against *chart)
{
	const struct chart_range range = chart_against_range(chart, 0, QUANTILES - 1);
	char quantity[POINT_NAME_BYTES];
	struct chart_curves curves = { "Latency",          quantity,
		                       .unit = CHART_TIME, .blocks = (size_t)QUANTILES * BLOCKS,
		                       .stride = BLOCKS,   .columns = "latency low high" };

	curves.data_unit = chart_page_unit(chart->page, "y", sqrt(range.low * range.high));
	choose_measures(chart, &curves, quantity);
	for (size_t i = 0; i < chart->count; i++)
		chart->marks[i].hollow = !is_steady(chart, chart->marks[i].point);
	chart_curves_write(chart, &curves);

	for (size_t line = 0; line < chart->lines; line++) {
		for (size_t quantile = 0; quantile < QUANTILES; quantile++)
			write_blocks(chart, line, quantile, curves.data_unit);
	}
	chart->page->answers = chart->page->axis == FACTOR_RATE;
	if (chart->count == chart->lines)
		chart->page->dull = "no scenario varies the rate";
}

const struct chart_kind chart_load = {
	.axis = FACTOR_RATE,
	.lines_max = LINES_MAX,
	.measure = measure,
	.write = write_chart,
	.nothing = "needs a successful open-loop run (mode = open) at a constant rate, with at "
	           "least 20 arrivals",
};
