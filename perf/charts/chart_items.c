/* chart_items.c: the data of the chart `items`: the item latency against any factor. Each line has
 * two blocks, in ms: the p50, or else the mean, and the p99, or else the maximum. */
#include "chart_curves.h"

#include "chart_metric.h"

enum measure { TYPICAL, TAIL, MAXIMUM, MEASURES };

static bool measure(const struct run_set *results, const struct run_set_point *point,
                    struct spread *y)
{
	static const double quantiles[MEASURES] = { 0.5, 0.99, 1 };

	for (size_t i = 0; i < MEASURES; i++)
		y[i] = chart_metric_positive(
		    chart_metric_quantile(results, point, point->pooled.item, quantiles[i]));
	return y[MAXIMUM].count > 0;
}

/* Replace the percentiles for which the runs had too few items. */
static void choose_measures(struct chart_against *chart, struct chart_curves *curves)
{
	const bool has_p50 = chart_against_range(chart, TYPICAL, TYPICAL).high > 0;

	chart_curves_choose_latency(chart, "item_latency", chart->count, curves);
	if (curves->measure == TAIL)
		return;

	curves->quantity = has_p50 ? "p50 item latency" : "Mean item latency";
	curves->second_name = "maximum";
	if (!has_p50)
		curves->metric = metrics_find("item_latency_mean_ns");
	for (size_t i = 0; i < chart->count; i++) {
		struct chart_mark *mark = &chart->marks[i];

		mark->y[TAIL] = mark->y[MAXIMUM];
		if (!has_p50)
			mark->y[TYPICAL] = chart_metric_positive(
			    run_set_metric(chart->results, mark->point, curves->metric));
	}
}

static void write_chart(struct chart_against *chart)
{
	struct chart_curves curves = { "Item latency",     "p99 item latency",
		                       .unit = CHART_TIME, .blocks = 2,
		                       .stride = 1,        .columns = "value low high",
		                       .data_unit = 1e6 };
	char name[POINT_NAME_BYTES];

	choose_measures(chart, &curves);
	for (size_t i = 0; i < chart->count; i++)
		chart->marks[i].hollow = chart->marks[i].point->limit.overloaded;
	chart_page_feature(chart->page, "item", true);
	chart_page_feature(chart->page, "percentile", curves.metric->quantile > 0);
	chart_curves_write(chart, &curves);

	for (size_t line = 0; line < chart->lines; line++) {
		chart_against_name(chart, line, true, name);
		for (size_t i = TYPICAL; i <= TAIL; i++)
			chart_against_block(chart, line, i, curves.data_unit, name,
			                    "x,value,low,high,runs,lower_bound");
	}

	/* Let this chart come first in the report if arrivals have a set rate (open loop) or x is
	 * the capacity. If x is the rate, leave that position to the chart `load`. */
	chart->page->answers = chart->count > 1 && chart->axis != FACTOR_RATE &&
	                       (chart_against_open(chart) > 0 || chart->axis == FACTOR_CAPACITY);
}

const struct chart_kind chart_items = {
	.axis = FACTOR_NONE,
	.lines_max = CHART_LINES_MAX,
	.measure = measure,
	.write = write_chart,
	.nothing = "no successful run has item latencies",
};
