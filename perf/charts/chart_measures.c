/*
 * chart_measures.c: the data of plots/measures.gp, which draws the charts `network` and `items`:
 * several measures against one x axis (see chart_axis.h). A group of lines has one panel for each
 * measure. If the lines do not fit into one group, each scenario begins a new one.
 */
#include "chart_axis.h"

#include <math.h>

#include "monitor/base/sentence.h"
#include "perf/run/item_result.h"
#include "chart_fit.h"

enum { GROUPS_MAX = 8, MEASURES_MAX = 3 };

struct measure {
	const char *label;
	const char *column;
	double quantile; /* if not 0: use this quantile of the pooled item latencies, in ms */
};

struct group {
	const struct run_set_point *firsts[CHART_SERIES_MAX];
	size_t lines[CHART_SERIES_MAX];
	size_t count;
};

/* The count is 0 if the point has no value that a logarithmic axis can show. */
static struct spread value_of(const struct chart_against *chart, const struct measure *measure,
                              const struct run_set_point *point)
{
	struct spread value = { .count = point->count };

	if (measure->quantile == 0)
		value = run_set_column(chart->results, point, measure->column);
	else
		value.median = value.bar_low = value.bar_high =
		    pooled_ns(&point->pooled.item->histogram, measure->quantile) / 1e6;
	value.count = value.median > 0 ? value.count : 0;
	value.bar_low = value.bar_low > 0 ? value.bar_low : value.median;
	return value;
}

/* Lay out the y axis with the given ${number}. Returns false if no point has a value. */
static bool lay_out_y(const struct chart_against *chart, const struct measure *measure,
                      size_t number)
{
	double low = INFINITY, high = 0;
	char name[16];

	for (size_t i = 0; i < chart->count; i++) {
		const struct spread value = value_of(chart, measure, chart->marks[i].point);

		if (value.count > 0) {
			low = fmin(low, value.bar_low);
			high = fmax(high, value.bar_high);
		}
	}
	if (high <= 0)
		return false;
	sentence(name, sizeof(name), "y%zu", number);
	if (strcmp(measure->column, "ops_per_second") == 0) {
		chart_page_log_axis(chart->page, name, low, high);
		chart_page_text(chart->page, "y1_unit", "operations/s");
	} else {
		chart_page_time_ticks(chart->page, name, 1e6 * low, 1e6 * high, 1e6, false);
	}
	chart_page_entry(chart->page, "measure", number, measure->label);
	return true;
}

static bool is_one_group(const struct chart_against *chart)
{
	return chart->lines <= CHART_SERIES_MAX;
}

/* Put the lines into groups. Returns how many lines have found room. */
static size_t fill_groups(const struct chart_against *chart, struct group groups[GROUPS_MAX])
{
	size_t placed = 0;

	for (size_t line = 0; line < chart->lines; line++) {
		const struct run_set_point *first = chart_against_first(chart, line)->point;
		struct group *group = groups;

		while (
		    group < groups + GROUPS_MAX && group->count > 0 && !is_one_group(chart) &&
		    (group->count == CHART_SERIES_MAX || group->firsts[0]->scope != first->scope))
			group++;
		if (group == groups + GROUPS_MAX)
			continue;
		group->firsts[group->count] = first;
		group->lines[group->count++] = line;
		placed++;
	}
	return placed;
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

/* ${measures} ends with one that has no label. */
static void write_chart(const struct chart_against *chart, const struct measure *measures)
{
	struct chart_page *page = chart->page;
	struct group groups[GROUPS_MAX] = { { .count = 0 } };
	const struct measure *drawn[MEASURES_MAX];
	size_t count = 0, group = 0, series = 0;

	chart_axis_lay_out(chart);
	for (; measures->label; measures++) {
		if (lay_out_y(chart, measures, count + 1))
			drawn[count++] = measures;
	}
	chart_page_number(page, "measures", (double)count);
	chart_page_crop(page, fill_groups(chart, groups), chart->lines, "lines");
	for (; group < GROUPS_MAX && groups[group].count > 0; group++) {
		chart_page_entry(page, "group_name", group + 1,
		                 is_one_group(chart) ? "" : groups[group].firsts[0]->scenario);
		chart_page_element(page, "group_first", group + 1, (double)series + 1);
		for (size_t i = 0; i < groups[group].count; i++) {
			const struct run_set_point *first = groups[group].firsts[i];
			char factors[POINT_NAME_BYTES], name[POINT_NAME_BYTES];

			chart_against_factors(chart, first, factors);
			chart_fit(chart->results,
			          is_one_group(chart) || factors[0] == '\0' ? first->scenario : "",
			          factors, CHART_NAME_MAX, name);
			chart_page_series(page, ++series, name, i + 1, i + 1);
			for (size_t k = 0; k < count; k++)
				write_block(chart, drawn[k], groups[group].lines[i], name);
		}
		chart_page_element(page, "group_last", group + 1, (double)series);
	}
	chart_page_number(page, "groups", (double)group);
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
		{ "throughput", .column = "ops_per_second" },
		{ "mean latency", .column = "avg_latency_ms" },
		{ .label = NULL },
	};

	write_chart(chart, measures);
}

const struct chart_kind chart_network = {
	.axis = FACTOR_RTT,
	.by_series = true,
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
	static const struct measure measures[] = {
		{ "p50 item latency", "item_latency_p50_ns", 0.5 },
		{ "p99 item latency", "item_latency_p99_ns", 0.99 },
		{ "maximum item latency", "item_latency_max_ns", 1 },
		{ .label = NULL },
	};

	write_chart(chart, measures);
}

const struct chart_kind chart_items = {
	.axis = FACTOR_NONE,
	.by_series = true,
	.shown = has_items,
	.write = write_items,
	.nothing = "no successful run has item latencies",
};
