/*
 * chart_items.c: the data of plots/items.gp: item latency against the key that a scenario sweeps.
 * The points of a scenario that differ only in that key share a panel.
 */
#include <math.h>
#include <string.h>

#include "chart_fit.h"
#include "chart_page.h"

enum { PANELS_MAX = 12, VALUES_MAX = 64, QUANTILES = 3 };

static const double quantiles[QUANTILES] = { 0.5, 0.99, 1 };

struct panel {
	const struct run_set_point *first;
	enum factor axis;
};

static double latency_ns(const struct run_set_point *point, double quantile)
{
	return point->pooled.item ? pooled_ns(&point->pooled.item->histogram, quantile) : -1;
}

/* The factor with the most values in the point's scenario; the workers if none varies. */
static enum factor choose_axis(const struct run_set *results, const struct run_set_point *point)
{
	const struct run_set_point *values[VALUES_MAX];
	enum factor axis = FACTOR_WORKERS;
	size_t most = 2;

	for (enum factor factor = FACTOR_NONE + 1; factor < FACTORS; factor++) {
		if (!(point->scope->telling & (factor_set)1 << factor))
			continue;
		const size_t count =
		    run_set_axis(results, point->scope, factor, values, VALUES_MAX);

		if (count >= most) {
			most = count;
			axis = factor;
		}
	}
	return axis;
}

/* Factors that merely follow the axis do not separate panels. */
static factor_set panel_factors(const struct panel *panel)
{
	return panel->first->scope->telling & ~((factor_set)1 << panel->axis);
}

static bool belongs(const struct panel *panel, const struct run_set_point *point)
{
	return point->pooled.item && point->scope == panel->first->scope &&
	       run_set_alike(panel->first, point, ~panel_factors(panel));
}

static void write_point(FILE *data, const struct run_set *results,
                        const struct run_set_point *point, size_t place, double unit_ns)
{
	fprintf(data, "%zu", place);
	for (size_t i = 0; i < QUANTILES; i++) {
		const double value_ns = latency_ns(point, quantiles[i]);

		if (value_ns > 0)
			fprintf(data, ",%.6g", value_ns / unit_ns);
		else
			fputs(",NaN", data);
	}
	fprintf(data, ",%d\n", run_set_column(results, point, "items_unfinished").high > 0);
}

/* ${ticks} counts the elements of the array tick_name, which all panels share. */
static void write_panel(const struct run_set *results, struct chart_page *page,
                        const struct panel *panel, size_t number, double unit_ns, size_t *ticks)
{
	const struct run_set_point *values[VALUES_MAX];
	char factors[POINT_NAME_BYTES], name[POINT_NAME_BYTES];
	const char *axis = point_name_axis(panel->axis);
	size_t count = run_set_axis(results, panel->first->scope, panel->axis, values, VALUES_MAX);

	count = count < VALUES_MAX ? count : VALUES_MAX;
	point_name_factors(panel->first, panel_factors(panel), factors);
	chart_fit(results, panel->first->scenario, factors, CHART_NAME_MAX, name);
	chart_page_entry(page, "panel_name", number, name);
	chart_page_entry(page, "x_label", number,
	                 panel->axis == FACTOR_WORKERS ? "producers x consumers" : axis);
	chart_page_element(page, "ordered", number,
	                   panel->axis == FACTOR_WORKERS || point_name_is_number(panel->axis));
	chart_page_element(page, "ticks_before", number, (double)*ticks);
	chart_page_element(page, "ticks", number, (double)count);
	chart_page_block(page, name, "x,p50,p99,max,unfinished");
	for (size_t place = 0; place < count; place++) {
		point_name_factors(values[place], (factor_set)1 << panel->axis, name);
		const size_t length = strlen(axis);
		const bool repeats_axis = strncmp(name, axis, length) == 0 && name[length] == ' ';

		chart_page_entry(page, "tick_name", ++*ticks,
		                 name + (repeats_axis ? length + 1 : 0));
		for (size_t i = 0; i < results->count; i++) {
			const struct run_set_point *point = &results->points[i];

			if (belongs(panel, point) &&
			    run_set_same(point, values[place], panel->axis))
				write_point(page->data, results, point, place + 1, unit_ns);
		}
	}
}

/* Whether ${point} is the first one of its panel. */
static bool opens(const struct run_set *results, const struct panel *panel)
{
	const struct run_set_point *point = results->points;

	while (!belongs(panel, point))
		point++;
	return point == panel->first;
}

bool chart_items(const struct run_set *results, struct chart_page *page)
{
	struct panel panels[PANELS_MAX];
	size_t count = 0, ticks = 0;
	double low_ns = INFINITY, high_ns = 0;

	for (size_t i = 0; i < results->count; i++) {
		const struct run_set_point *point = &results->points[i];

		if (!point->pooled.item)
			continue;
		const struct panel panel = { point, choose_axis(results, point) };
		const double median_ns = latency_ns(point, 0.5), max_ns = latency_ns(point, 1);

		low_ns = fmin(low_ns, fmax(median_ns > 0 ? median_ns : max_ns, 1));
		high_ns = fmax(high_ns, fmax(max_ns, 1));
		if (opens(results, &panel) && count++ < PANELS_MAX)
			panels[count - 1] = panel;
	}
	if (count == 0)
		return chart_page_skip(page, "no successful run has item latencies");
	const size_t drawn = count < PANELS_MAX ? count : PANELS_MAX;
	const double unit_ns = chart_page_time_axis(page, "y", low_ns, high_ns);

	chart_page_crop(page, drawn, count, "panels");
	chart_page_number(page, "panels", (double)drawn);
	for (size_t i = 0; i < drawn; i++)
		write_panel(results, page, &panels[i], i + 1, unit_ns, &ticks);
	return true;
}
