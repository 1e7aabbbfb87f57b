/* chart_measures.c: writes the data for plots/measures.gp, which draws the charts `network` and
 * `items`. Each shows two metrics in adjacent panels with the same x axis. */
#include "chart_axis.h"

#include "chart_metric.h"

enum { MEASURES = 2, AXIS_CHARACTERS = 48 };

/* Hide the parts of ${y} that a logarithmic axis cannot show. */
static struct spread positive(struct spread y)
{
	y.bar_low = y.bar_low > 0 ? y.bar_low : y.median;
	return y.median > 0 ? y : (struct spread){ 0 };
}

/* Write both panels. The right one always shows a time; times are written in ms. */
static void write_chart(const struct chart_against *chart, const char *left, double left_unit,
                        const char *right)
{
	char name[POINT_NAME_BYTES];

	chart_axis_lay_out(chart, AXIS_CHARACTERS);
	chart_against_legends(chart, true);
	chart_page_entry(chart->page, "measure", 1, left);
	chart_page_entry(chart->page, "measure", 2, right);
	for (size_t line = 0; line < chart->lines; line++) {
		chart_against_name(chart, line, true, name);
		for (size_t i = 0; i < MEASURES; i++)
			chart_against_block(chart, line, i, i == 0 ? left_unit : 1e6, name,
			                    "x,value,low,high,runs,lower_bound");
	}
}

/* Whether the scenario has several rtt values for this engine. Serverless engines have no rtt. */
static bool varies_rtt(const struct run_set *results, const struct run_set_point *point)
{
	const struct run_set_scope *scope = point->scope;

	if (!(scope->varying & FACTOR_BIT(FACTOR_RTT)) || !(point->throughput.median > 0))
		return false;
	for (size_t i = 0; i < scope->count; i++) {
		const struct run_set_point *other = run_set_member(results, scope, i);

		if (run_set_same(point, other, FACTOR_ENGINE) &&
		    !run_set_same(point, other, FACTOR_RTT))
			return true;
	}
	return false;
}

static bool measure_network(const struct run_set *results, const struct run_set_point *point,
                            struct spread *y)
{
	y[0] = positive(chart_metric_throughput(results, point));
	y[1] = positive(chart_metric_mean(results, point));
	return varies_rtt(results, point);
}

static void write_network(struct chart_against *chart)
{
	const struct chart_range rates = chart_against_range(chart, 0, 0);

	chart->page->answers = chart->page->axis == FACTOR_RTT;
	chart_page_feature(chart->page, "open", chart_against_open(chart) > 0);
	chart_page_feature(chart->page, "closed", chart_against_open(chart) < chart->count);
	chart_page_log_axis(chart->page, "y1", rates.low, rates.high);
	chart_page_text(chart->page, "y1_unit", "operations/s");
	chart_page_time_ticks(chart->page, "y2", chart_against_range(chart, 1, 1), 1e6, false);
	write_chart(chart, "throughput", 1, "mean latency");
}

const struct chart_kind chart_network = {
	.axis = FACTOR_RTT,
	.by_series = true,
	.lines_max = CHART_LINES_MAX,
	.column = "ops_per_second",
	.measure = measure_network,
	.write = write_network,
	.nothing = "no scenario measures throughput at more than one rtt",
};

static bool measure_items(const struct run_set *results, const struct run_set_point *point,
                          struct spread *y)
{
	static const double quantiles[] = { 0.5, 0.99, 1 };

	for (size_t i = 0; i < sizeof(quantiles) / sizeof(*quantiles); i++)
		y[i] = positive(
		    chart_metric_quantile(results, point, point->pooled.item, quantiles[i]));
	return y[2].count > 0;
}

static void write_items(struct chart_against *chart)
{
	const bool has_p50 = chart_against_range(chart, 0, 0).high > 0;
	bool has_p99 = true;

	for (size_t i = 0; i < chart->count; i++)
		has_p99 &= chart->marks[i].y[1].count > 0;
	for (size_t i = 0; i < chart->count && !has_p50; i++)
		chart->marks[i].y[0] = positive(
		    run_set_column(chart->results, chart->marks[i].point, "item_latency_mean_ns"));
	for (size_t i = 0; i < chart->count && !has_p99; i++)
		chart->marks[i].y[1] = chart->marks[i].y[2];
	chart_page_feature(chart->page, "p50", has_p50);
	chart_page_time_ticks(chart->page, "y1", chart_against_range(chart, 0, 1), 1e6, false);
	chart_page_time_ticks(chart->page, "y2", chart_against_range(chart, 0, 1), 1e6, false);
	/* Let this chart come first in the report if arrivals have a set rate (open loop) or x is
	 * the capacity. If x is the rate, leave that position to the chart `load`. */
	chart->page->answers = chart->count > 1 && chart->axis != FACTOR_RATE &&
	                       (chart_against_open(chart) > 0 || chart->axis == FACTOR_CAPACITY);
	write_chart(chart, has_p50 ? "p50 item latency" : "mean item latency", 1e6,
	            has_p99 ? "p99 item latency" : "maximum item latency");
}

const struct chart_kind chart_items = {
	.axis = FACTOR_NONE,
	.by_series = true,
	.lines_max = CHART_LINES_MAX,
	.measure = measure_items,
	.write = write_items,
	.nothing = "no successful run has item latencies",
};
