/*
 * chart_percentiles.c: the data of plots/percentiles.gp: for each point a curve of each kind of
 * operation, put and get say, from the merged histograms of its runs. The axis is 1 / (1 - q), on
 * which p90, p99, p99.9 are equally far apart. A curve ends where fewer than ten operations lie
 * beyond it; the maximum stands apart, at the right. What a scenario expects of a percentile is a
 * line as far as that percentile, which its curve must stay below there.
 */
#include "chart_page.h"

#include <math.h>
#include <string.h>

#include "perf/results/cells.h"
#include "chart_fit.h"
#include "chart_pairs.h"
#include "chart_series.h"

static const double ticks[] = { 0, 0.5, 0.9, 0.99, 0.999, 0.9999, 0.99999, 0.999999 };

enum {
	TICKS = sizeof(ticks) / sizeof(*ticks),
	STEPS_PER_DECADE = 24,
	DECADES = 12,
	BOUNDS_MAX = 32
};

static double place(double quantile)
{
	return 1 / (1 - quantile);
}

/* The blocks of one curve: all of it, its marked percentiles, its maximum. */
static void write_curve(struct chart_page *page, const struct run_set_point *point,
                        const char *operation, enum operation_clock clock, const char *title,
                        double maximum_at, double unit_ns)
{
	static const char header[] = "x,quantile,latency,lower_bound";
	const struct histogram *histogram = pooled_find(point, operation, clock);

	chart_page_block(page, title, "x,quantile,latency");
	chart_page_feature(page, "ring", histogram && pooled_at_least(point, operation, clock, 1));
	for (int step = 0; step < DECADES * STEPS_PER_DECADE; step++) {
		double x = pow(10, (double)step / STEPS_PER_DECADE);
		double value = pooled_ns(histogram, 1 - 1 / x);

		if (value < 0)
			break;
		fprintf(page->data, "%.6g,%.8g,%.6g\n", x, 1 - 1 / x, value / unit_ns);
	}
	chart_page_block(page, title, header);
	for (size_t i = 1; i < TICKS; i++) {
		double value = pooled_ns(histogram, ticks[i]);

		if (value >= 0)
			fprintf(page->data, "%.6g,%.8g,%.6g,%d\n", place(ticks[i]), ticks[i],
			        value / unit_ns,
			        pooled_at_least(point, operation, clock, ticks[i]));
	}
	chart_page_block(page, title, header);
	if (histogram)
		fprintf(page->data, "%.6g,1,%.6g,%d\n", maximum_at,
		        pooled_ns(histogram, 1) / unit_ns,
		        pooled_at_least(point, operation, clock, 1));
}

/* The ticks as far as the longest curve reaches, and the place of the maxima. Returns that. */
static double lay_out_axis(struct chart_page *page, double longest)
{
	size_t count = 0;
	double maximum_at;

	while (count < TICKS && place(ticks[count]) < longest * 1.5)
		count++;
	maximum_at = fmax(longest, place(ticks[count - 1])) * 5;
	for (size_t i = 0; i < count; i++) {
		char name[16];

		snprintf(name, sizeof(name), "%.8g", 100 * ticks[i]);
		chart_page_element(page, "tick_at", i + 1, place(ticks[i]));
		chart_page_entry(page, "tick_name", i + 1, name);
	}
	chart_page_number(page, "ticks", (double)count);
	chart_page_number(page, "maximum_at", maximum_at);
	return maximum_at;
}

struct percentiles {
	const struct run_set *results;
	struct chart_page *page;
	struct chart_pairs found;
	size_t drawn, panels; /* curves, and panels so far */
	double unit_ns, maximum_at;
	const struct expectation *bounds[BOUNDS_MAX];
	size_t bound_count, bounds_drawn;
};

/* Add ${limit} if it is an upper limit of a latency, unless it is already there. */
static void add_bound(struct percentiles *chart, const struct expectation *limit)
{
	if (limit->column->quantity != QUANTITY_CALL_LATENCY ||
	    limit->column->quantile > CELLS_LATENCY_MAX ||
	    (limit->relation != EXPECT_LE && limit->relation != EXPECT_LT))
		return;
	for (size_t i = 0; i < chart->bound_count; i++) {
		if (chart->bounds[i]->column == limit->column &&
		    chart->bounds[i]->bound == limit->bound)
			return;
	}
	chart->bounds[chart->bound_count++] = limit;
	chart_range_add(&chart->found.ns, limit->bound);
}

/* What is expected on one side of the panel. */
static void write_bounds(struct percentiles *chart, const struct chart_pair *pair, size_t side)
{
	for (size_t i = 0; i < chart->bound_count; i++) {
		const struct column *column = chart->bounds[i]->column;
		char name[EXPECT_PRINT_BYTES];

		if ((column->clock == OPERATION_RESPONSE) != (pair->clock == OPERATION_RESPONSE) ||
		    strcmp(operation_name(column->operation), pair->operations[side]) != 0)
			continue;
		const size_t at = ++chart->bounds_drawn;

		expect_name(chart->bounds[i], name);
		chart_page_element(chart->page, "bound_panel", at, (double)chart->panels);
		chart_page_element(chart->page, "bound_side", at, (double)side + 1);
		chart_page_element(chart->page, "bound_x", at,
		                   column->quantile >= 1 ? chart->maximum_at
		                                         : place(column->quantile));
		chart_page_element(chart->page, "bound_y", at,
		                   chart->bounds[i]->bound / chart->unit_ns);
		chart_page_entry(chart->page, "bound_name", at, name);
	}
}

/* A panel with the first ${per_panel} of ${count} ${points}. */
static void write_panel(struct percentiles *chart, const struct chart_pair *pair,
                        const struct run_set_point **points, size_t count, size_t per_panel)
{
	struct chart_series_entry legend[CHART_SERIES_MAX];
	char name[POINT_NAME_BYTES];

	count = count < per_panel ? count : per_panel;
	chart_page_element(chart->page, "panel_first", ++chart->panels, (double)chart->drawn + 1);
	for (size_t side = 0; side < CHART_SIDES; side++) {
		bool used = side == 0;

		for (size_t i = 0; i < count; i++)
			used |= pooled_find(points[i], pair->operations[side], pair->clock) != NULL;
		chart_pairs_name(pair, side, name, sizeof(name));
		chart_page_entry(chart->page, "side_name",
		                 (chart->panels - 1) * CHART_SIDES + side + 1, used ? name : "");
		write_bounds(chart, pair, side);
	}
	for (size_t i = 0; i < count; i++) {
		/* Maxima are often alike: a little apart they stay visible. */
		const double aside = pow(1.13, (double)i - (double)(per_panel - 1) / 2);

		legend[i].series = chart_series_of(chart->page, points[i]);
		chart_fit_point(chart->results, points[i], legend[i].name);
		point_name_whole(points[i], name);
		for (size_t side = 0; side < CHART_SIDES; side++)
			write_curve(chart->page, points[i], pair->operations[side], pair->clock,
			            name, chart->maximum_at * aside, chart->unit_ns);
	}
	chart_series_panel(chart->page, chart->drawn + 1, legend, count);
	chart->drawn += count;
	chart_page_element(chart->page, "panel_last", chart->panels, (double)chart->drawn);
}

/* The panels of one pair: as few as can be, with equally many points in each. */
static void write_pair(struct percentiles *chart, const struct chart_pair *pair)
{
	const struct run_set_point *points[CHART_POINTS_MAX];
	size_t count = 0;

	for (size_t i = 0; i < chart->found.count; i++) {
		if (chart->found.rows[i].pair == pair)
			points[count++] = chart->found.rows[i].point;
	}
	for (size_t i = 0, per_panel = chart_page_per_panel(count); i < count; i += per_panel)
		write_panel(chart, pair, points + i, count - i, per_panel);
}

bool chart_percentiles(const struct run_set *results, struct chart_page *page)
{
	struct percentiles chart = { .results = results, .page = page };

	if (!chart_pairs_find(results, page, &chart.found))
		return false;
	for (size_t i = 0; results->plan && i < results->plan->scenario_count; i++) {
		const struct expectations *expected = &results->plan->scenarios[i].expectations;

		for (size_t k = 0; k < expected->count && chart.bound_count < BOUNDS_MAX; k++)
			add_bound(&chart, &expected->all[k]);
	}
	const struct chart_range ns = chart.found.ns;

	page->answers = true;
	chart.unit_ns = chart_page_unit(page, "y", fmax(sqrt(ns.low * ns.high), ns.high / 1e5));
	chart_page_time_ticks(page, "y", ns, chart.unit_ns, false);
	chart.maximum_at = lay_out_axis(page, fmax(1, chart.found.most / 10));
	for (size_t i = 0; i < chart.found.pair_count; i++)
		write_pair(&chart, &chart.found.pairs[i]);
	chart_page_number(page, "panels", (double)chart.panels);
	chart_page_number(page, "bounds", (double)chart.bounds_drawn);
	return true;
}
