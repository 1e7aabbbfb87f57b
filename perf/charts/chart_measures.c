/*
 * chart_measures.c: the data of plots/measures.gp, which draws the charts `network` and `items`:
 * two measures against one x axis (see chart_axis.h), side by side, for each group of lines.
 */
#include "chart_axis.h"

#include <math.h>
#include <string.h>

#include "perf/run/item_result.h"
#include "chart_metric.h"

enum { MEASURES = 2, AXIS_CHARACTERS = 48 };

struct measure {
	const char *label;
	enum { THROUGHPUT, MEAN_LATENCY, ITEM_LATENCY } kind;
	double quantile; /* of the pooled item latencies */
};

/* Times are in ms. The count is 0 if the point has no value that a logarithmic axis can show. */
static struct spread value_of(const struct chart_against *chart, const struct measure *measure,
                              const struct run_set_point *point)
{
	struct spread value = { .count = point->count };
	double unit = 1;

	if (measure->kind == THROUGHPUT) {
		value = chart_metric_throughput(chart->results, point);
	} else if (measure->kind == ITEM_LATENCY) {
		value.median = value.bar_low = value.bar_high =
		    pooled_ns(&point->pooled.item->histogram, measure->quantile) / 1e6;
	} else if (free_metric_is_open(point)) {
		value = run_set_column(chart->results, point,
		                       point->producers > 0 ? "item_latency_mean_ns"
		                       : strcmp(point->factors[FACTOR_WORKLOAD].text, "lock") == 0
		                           ? "enter_response_mean_ns"
		                           : "broadcast_response_mean_ns");
		unit = 1e6;
	} else {
		value = run_set_column(chart->results, point, "avg_latency_ms");
	}
	value.count = value.median > 0 ? value.count : 0;
	value.median /= unit;
	value.bar_low = value.bar_low > 0 ? value.bar_low / unit : value.median;
	value.bar_high /= unit;
	return value;
}

/* Lay out the y axis of measure ${index}. Measures of the same kind share their scale. */
static void lay_out_y(const struct chart_against *chart, const struct measure *measures,
                      size_t index)
{
	const char *name = index == 0 ? "y1" : "y2";
	double low = INFINITY, high = 0;

	for (size_t i = 0; i < MEASURES * chart->count; i++) {
		const struct measure *measure = &measures[i % MEASURES];
		const struct spread value =
		    value_of(chart, measure, chart->marks[i / MEASURES].point);

		if (value.count > 0 && measure->kind == measures[index].kind) {
			low = fmin(low, value.bar_low);
			high = fmax(high, value.bar_high);
		}
	}
	if (measures[index].kind == THROUGHPUT) {
		chart_page_log_axis(chart->page, name, low, high);
		chart_page_text(chart->page, "y1_unit", "operations/s");
	} else {
		chart_page_time_ticks(chart->page, name, 1e6 * low, 1e6 * high, 1e6, false);
	}
	chart_page_entry(chart->page, "measure", index + 1, measures[index].label);
}

static void write_block(const struct chart_against *chart, const struct measure *measure,
                        size_t line, const char *name)
{
	FILE *data = chart->page->data;
	bool apart = false;

	chart_page_block(chart->page, name, "x,value,low,high,runs,lower_bound");
	for (size_t i = 0; i < chart->count; i++) {
		const struct chart_mark *mark = &chart->marks[i];

		if (mark->line != line)
			continue;
		const struct spread value = value_of(chart, measure, mark->point);
		const bool bound = measure->quantile == 0
		                       ? value.ceiling.median > 0
		                       : pooled_at_least(mark->point, ITEM_RESULT_NAME,
		                                         OPERATION_RESPONSE, measure->quantile);

		if (value.count == 0)
			continue;
		if (apart)
			fputc('\n', data); /* interrupts the line */
		apart = chart_axis_is_apart(chart, mark);
		fprintf(data, "%.10g,%.10g,%.10g,%.10g,%zu,%d\n", mark->x, value.median,
		        value.bar_low, value.bar_high, value.count, bound);
	}
}

static void write_chart(const struct chart_against *chart, const struct measure measures[MEASURES])
{
	chart_axis_lay_out(chart, AXIS_CHARACTERS);
	chart_against_legends(chart, true);
	for (size_t i = 0; i < MEASURES; i++)
		lay_out_y(chart, measures, i);
	for (size_t line = 0; line < chart->lines; line++) {
		const struct run_set_point *first = chart_against_first(chart, line)->point;
		char factors[POINT_NAME_BYTES], name[POINT_NAME_BYTES];

		chart_against_factors(chart, first, factors);
		point_name_join(first->scenario, factors, name);
		for (size_t i = 0; i < MEASURES; i++)
			write_block(chart, &measures[i], line, name);
	}
}

/* An engine without a server has no rtt, which is not a second value to draw a curve to. */
static bool varies_rtt(const struct run_set *results, const struct run_set_point *point)
{
	const struct run_set_scope *scope = point->scope;

	if (!(scope->varying & FACTOR_BIT(FACTOR_RTT)) || !(point->throughput.median > 0))
		return false;
	for (size_t i = 0; i < scope->count; i++) {
		const struct run_set_point *other =
		    &results->points[results->members[scope->first + i]];

		if (run_set_same(point, other, FACTOR_ENGINE) &&
		    !run_set_same(point, other, FACTOR_RTT))
			return true;
	}
	return false;
}

static void write_network(struct chart_against *chart)
{
	static const struct measure measures[] = {
		{ "throughput", .kind = THROUGHPUT },
		{ "mean latency", .kind = MEAN_LATENCY },
	};

	chart->page->answers = chart->page->axis == FACTOR_RTT;
	chart_page_number(chart->page, "open_loop", chart_against_open(chart) > 0);
	write_chart(chart, measures);
}

const struct chart_kind chart_network = {
	.axis = FACTOR_RTT,
	.by_series = true,
	.lines_max = CHART_LINES_MAX,
	.shown = varies_rtt,
	.write = write_network,
	.nothing = "no scenario measures throughput at more than one rtt",
};

static bool has_items(const struct run_set *results, const struct run_set_point *point)
{
	(void)results;
	return point->pooled.item && pooled_ns(&point->pooled.item->histogram, 1) > 0;
}

static void write_items(struct chart_against *chart)
{
	struct measure measures[] = {
		{ "p50 item latency", ITEM_LATENCY, 0.5 },
		{ "p99 item latency", ITEM_LATENCY, 0.99 },
	};

	for (size_t i = 0; i < chart->count; i++) {
		if (value_of(chart, &measures[1], chart->marks[i].point).count == 0)
			measures[1] = (struct measure){ "maximum item latency", ITEM_LATENCY, 1 };
	}
	/* The load chart shows the same by rate. A larger buffer trades latency for throughput. */
	chart->page->answers = chart->count > 1 && chart->axis != FACTOR_RATE &&
	                       (chart_against_open(chart) > 0 || chart->axis == FACTOR_CAPACITY);
	write_chart(chart, measures);
}

const struct chart_kind chart_items = {
	.axis = FACTOR_NONE,
	.by_series = true,
	.lines_max = CHART_LINES_MAX,
	.shown = has_items,
	.write = write_items,
	.nothing = "no successful run has item latencies",
};
