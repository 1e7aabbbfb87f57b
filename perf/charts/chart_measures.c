/* chart_measures.c: writes the data for plots/measures.gp, which draws the chart `network`. It
 * shows two metrics in adjacent panels with the same x axis. */
#include "chart_axis.h"

#include "monitor/base/sentence.h"
#include "chart_extremes.h"
#include "chart_metric.h"

enum { MEASURES = 2, AXIS_CHARACTERS = 48, LINES_MAX = 2 * CHART_SERIES_MAX };

/* Write both panels. The right one always shows a time; times are written in ms. */
static void write_chart(const struct chart_against *chart, const char *left, double left_unit,
                        const char *right)
{
	char name[POINT_NAME_BYTES];

	chart_axis_lay_out(chart, AXIS_CHARACTERS);
	chart_against_legends(chart, chart->results->scope_count > 1);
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

	if (!(scope->varying & FACTOR_BIT(FACTOR_RTT)))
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
	return point->throughput.median > 0 && varies_rtt(results, point);
}

/* The title relates the throughput at the longest rtt to that at the shortest, on the lines that
 * have both. The arrivals of an open loop set its throughput, so that gets the range of its
 * latency. */
static void state_finding(const struct chart_against *chart)
{
	const struct chart_mark *nearest = chart->marks,
	                        *farthest = &chart->marks[chart->count - 1];
	double near_rates[LINES_MAX] = { 0 };
	struct chart_extremes latencies = { 0 };
	struct chart_range ratios = { 0 };

	for (const struct chart_mark *mark = nearest; mark <= farthest; mark++) {
		const struct spread *latency = &mark->y[1];

		if (latency->count > 0)
			chart_extremes_add(&latencies, mark->point, latency->median,
			                   latency->ceiling.median > 0);
		if (run_set_same(mark->point, nearest->point, FACTOR_RTT))
			near_rates[mark->line] = mark->y[0].median;
		else if (run_set_same(mark->point, farthest->point, FACTOR_RTT) &&
		         near_rates[mark->line] > 0)
			chart_range_add(&ratios, mark->y[0].median / near_rates[mark->line]);
	}
	if (chart_against_open(chart) > 0 || ratios.high == 0) {
		chart_extremes_title(chart->page, &latencies, "The mean latency", CHART_TIME_NS);
		return;
	}

	/* "400 times" is easier to read than "0.0025 times". */
	const struct chart_mark *named = farthest, *base = nearest;
	if (ratios.high < 0.1) {
		named = nearest;
		base = farthest;
		ratios = (struct chart_range){ .low = 1 / ratios.high, .high = 1 / ratios.low };
	}

	char value[POINT_NAME_BYTES], subject[POINT_NAME_BYTES], reference[POINT_NAME_BYTES];

	point_name_value(named->point, FACTOR_RTT, value);
	sentence(subject, sizeof(subject), "Throughput with rtt = %s", value);
	point_name_value(base->point, FACTOR_RTT, value);
	sentence(reference, sizeof(reference), "that with rtt = %s", value);
	chart_extremes_ratio(chart->page, subject, ratios, reference);
}

static void note_omitted(struct chart_against *chart)
{
	const struct run_set *results = chart->results;

	chart->omitted = 0; /* it has counted the engines without a network too */
	for (const struct run_set_point *at = results->points;
	     at < results->points + results->count; at++)
		chart->omitted +=
		    at->count > 0 && !(at->throughput.median > 0) && varies_rtt(results, at);
	chart_against_note_omitted(chart, "a throughput");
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
	note_omitted(chart);
	state_finding(chart);
	write_chart(chart, "throughput", 1, "mean latency");
}

const struct chart_kind chart_network = {
	.axis = FACTOR_RTT,
	.lines_max = LINES_MAX,
	.column = "ops_per_second",
	.measure = measure_network,
	.write = write_network,
	.nothing = "no scenario measures throughput at more than one rtt",
};
