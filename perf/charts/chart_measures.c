/* chart_measures.c: writes the data for plots/measures.gp, which draws the chart `network`. It
 * shows two metrics in adjacent panels with the same x axis. */
#include "chart_axis.h"

#include "chart_metric.h"

enum { MEASURES = 2, AXIS_CHARACTERS = 48 };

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
	y[0] = chart_metric_positive(chart_metric_throughput(results, point));
	y[1] = chart_metric_positive(chart_metric_mean(results, point));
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
	.lines_max = CHART_LINES_MAX,
	.column = "ops_per_second",
	.measure = measure_network,
	.write = write_network,
	.nothing = "no scenario measures throughput at more than one rtt",
};
