/*
 * chart_heatmap.c: the data of plots/heatmap.gp. A grid is what lies between two factors while all
 * others stand still: the points of one scenario, throughput at the left, p99 at the right, and in
 * both the darker cell is the worse one. Which two factors: those with the most values.
 */
#include "chart_page.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "chart_fit.h"
#include "perf/base/units.h"
#include "monitor/base/utf8.h"

enum { GRIDS_MAX = 8, SIDE_MAX = 16, DARK_PERCENT = 55 };

enum shade { RATE, P99, METRICS };

/* The values of one factor among some points, in rising order. */
struct grid_axis {
	enum factor factor;
	const struct run_set_point *values[SIDE_MAX];
	size_t count;
	bool too_long;
};

struct grid {
	const struct run_set_point *first; /* one of its points */
	struct grid_axis x, y;
};

struct heatmap {
	const struct run_set *results;
	struct chart_page *page;
	struct grid grids[GRIDS_MAX];
	size_t count, all;
};

/* The longer of a point's operations: what a reader may have to wait at worst. */
static double p99_ns(const struct run_set_point *point)
{
	double worst = -1;

	for (size_t i = 0; i < point->pooled.count; i++)
		worst = fmax(worst, pooled_ns(&point->pooled.operations[i]->histogram, 0.99));
	return worst;
}

static double value_of(const struct run_set_point *point, enum shade metric)
{
	if (metric == P99)
		return p99_ns(point);
	return point->throughput.count ? point->throughput.median : -1;
}

static bool is_in_grid(const struct grid *grid, const struct run_set_point *point)
{
	return grid->first->scope == point->scope &&
	       run_set_alike(grid->first, point,
	                     FACTOR_BIT(grid->x.factor) | FACTOR_BIT(grid->y.factor));
}

/* The factors of a scenario with the most values and the second most: those are x and y. Returns
 * false if there are no two. */
static bool choose_axes(const struct run_set *results, const struct run_set_scope *scope,
                        struct grid *grid)
{
	grid->x = grid->y = (struct grid_axis){ .factor = FACTOR_NONE };
	for (enum factor factor = 0; factor < FACTORS; factor++) {
		struct grid_axis axis = { .factor = factor };

		if (!(scope->telling & FACTOR_BIT(factor)))
			continue;
		axis.count = run_set_axis(results, scope, factor, axis.values, SIDE_MAX);
		axis.too_long = axis.count > SIDE_MAX;
		axis.count -= axis.too_long;
		if (axis.count > grid->x.count) {
			grid->y = grid->x;
			grid->x = axis;
		} else if (axis.count > grid->y.count) {
			grid->y = axis;
		}
	}
	return grid->y.count > 1;
}

/* Whether the points of a grid fill more than half of it: in a few cells no corner shows. */
static bool is_filled(const struct run_set *results, const struct grid *grid)
{
	size_t points = 0;

	for (size_t i = 0; i < results->count; i++)
		points += is_in_grid(grid, &results->points[i]);
	return 2 * points > grid->x.count * grid->y.count;
}

/* Find the grids: each point that is in none begins another. */
static void find_grids(struct heatmap *chart)
{
	const struct run_set_scope *scope = NULL;
	struct grid grid = { 0 };
	bool has_axes = false;

	for (size_t i = 0; i < chart->results->count; i++) {
		const struct run_set_point *point = &chart->results->points[i];
		bool known = false;

		if (scope != point->scope) {
			scope = point->scope;
			has_axes = choose_axes(chart->results, scope, &grid);
		}
		if (!has_axes)
			continue;
		grid.first = point;
		for (size_t k = 0; k < i && !known; k++)
			known = is_in_grid(&grid, &chart->results->points[k]);
		if (known || !is_filled(chart->results, &grid))
			continue;
		if (chart->count < GRIDS_MAX)
			chart->grids[chart->count++] = grid;
		chart->all++;
	}
}

/* The word with which the names of all of an axis' values begin, "capacity " say; "" if there is
 * none. */
static void find_title(const struct grid_axis *axis, char title[POINT_NAME_BYTES])
{
	for (size_t i = 0; i < axis->count; i++) {
		char name[POINT_NAME_BYTES];

		point_name_factors(axis->values[i], FACTOR_BIT(axis->factor), name);
		name[strcspn(name, " ")] = '\0';
		if (i == 0)
			snprintf(title, POINT_NAME_BYTES, "%s", name);
		else if (strcmp(name, title) != 0)
			*title = '\0';
	}
	if (axis->count < 2)
		*title = '\0';
}

/* Name the values of an axis, without their common title. Returns how long the longest name is. */
static size_t name_axis(struct chart_page *page, const char *array, size_t at,
                        const struct grid_axis *axis, const char *title)
{
	size_t longest = 0;

	for (size_t i = 0; i < axis->count; i++) {
		char name[POINT_NAME_BYTES];
		const char *rest = name;

		point_name_factors(axis->values[i], FACTOR_BIT(axis->factor), name);
		if (*name == '\0')
			snprintf(name, sizeof(name), "-");
		if (*title && name[strlen(title)] == ' ')
			rest = name + strlen(title) + 1;
		chart_page_entry(page, array, at * SIDE_MAX + i + 1, rest);
		if (utf8_width(rest) > longest)
			longest = utf8_width(rest);
	}
	return longest;
}

static void name_value(double value, enum shade metric, char text[UNITS_TEXT_BYTES])
{
	if (metric == P99)
		units_print_time(value, text);
	else
		units_print_throughput(value, text);
}

/* Lowest and highest of a metric over all of a grid. False if no point has it. */
static bool range_of(const struct heatmap *chart, const struct grid *grid, enum shade metric,
                     double *low, double *high)
{
	*low = INFINITY;
	*high = 0;
	for (size_t i = 0; i < chart->results->count; i++) {
		const struct run_set_point *point = &chart->results->points[i];
		double value = value_of(point, metric);

		if (is_in_grid(grid, point) && value > 0) {
			*low = fmin(*low, value);
			*high = fmax(*high, value);
		}
	}
	return *high > 0;
}

/* The cells of one panel. bad is 0 for its best cell and 100 for the worst, on a scale of
 * logarithms: a factor of two is as far at either end. */
static void write_cells(struct heatmap *chart, const struct grid *grid, enum shade metric)
{
	double low, high;
	chart_page_block(chart->page, metric == RATE ? "throughput" : "p99", "x,y,bad,dark,text");
	if (!range_of(chart, grid, metric, &low, &high))
		low = high = 1;
	for (size_t i = 0; i < chart->results->count; i++) {
		const struct run_set_point *point = &chart->results->points[i];
		double value = value_of(point, metric), bad = 0;
		char name[UNITS_TEXT_BYTES];
		size_t x = run_set_place(grid->x.values, grid->x.count, point, grid->x.factor);
		size_t y = run_set_place(grid->y.values, grid->y.count, point, grid->y.factor);

		if (!is_in_grid(grid, point) || !(value > 0) || x == grid->x.count ||
		    y == grid->y.count)
			continue;
		if (high > low)
			bad = 100 * log(value / low) / log(high / low);
		if (metric == RATE)
			bad = 100 - bad;
		name_value(value, metric, name);
		fprintf(chart->page->data, "%zu,%zu,%.4g,%d,%s%s\n", x + 1, y + 1, bad,
		        bad > DARK_PERCENT,
		        metric == P99 && pooled_any_at_least(point, 0.99) ? ">" : "", name);
	}
}

/* What the two ends of a panel's scale bar mean. */
static void write_scale(struct heatmap *chart, const struct grid *grid, enum shade metric,
                        size_t panel)
{
	double low, high;
	char best[UNITS_TEXT_BYTES] = "", worst[UNITS_TEXT_BYTES] = "";

	if (range_of(chart, grid, metric, &low, &high)) {
		name_value(metric == RATE ? high : low, metric, best);
		name_value(metric == RATE ? low : high, metric, worst);
	}
	chart_page_entry(chart->page, "best", panel, best);
	chart_page_entry(chart->page, "worst", panel, worst);
}

static void write_grid(struct heatmap *chart, size_t index)
{
	const struct grid *grid = &chart->grids[index];
	char factors[POINT_NAME_BYTES], name[POINT_NAME_BYTES], title[POINT_NAME_BYTES] = "";
	factor_set axes = FACTOR_BIT(grid->x.factor) | FACTOR_BIT(grid->y.factor);

	point_name_factors(grid->first, run_set_telling(chart->results, grid->first->scope, axes),
	                   factors);
	chart_fit(chart->results, grid->first->scenario, factors, CHART_NAME_MAX, name);
	chart_page_entry(chart->page, "grid_name", index + 1, name);
	chart_page_element(chart->page, "x_count", index + 1, (double)grid->x.count);
	chart_page_element(chart->page, "y_count", index + 1, (double)grid->y.count);
	find_title(&grid->x, title);
	chart_page_entry(chart->page, "x_title", index + 1,
	                 *title && grid->x.factor == FACTOR_POLL ? "poll interval" : title);
	name_axis(chart->page, "x_name", index, &grid->x, title);
	chart_page_element(chart->page, "y_longest", index + 1,
	                   (double)name_axis(chart->page, "y_name", index, &grid->y, ""));
	for (enum shade metric = RATE; metric < METRICS; metric++) {
		write_scale(chart, grid, metric, METRICS * index + metric + 1);
		write_cells(chart, grid, metric);
	}
}

bool chart_heatmap(const struct run_set *results, struct chart_page *page)
{
	struct heatmap chart = { .results = results, .page = page };

	find_grids(&chart);
	if (chart.count == 0)
		return chart_page_skip(page, "no scenario varies two parameters independently");
	chart_page_crop(page, chart.count, chart.all, "grids");
	chart_page_number(page, "grids", (double)chart.count);
	chart_page_number(page, "side_max", SIDE_MAX);
	for (size_t i = 0; i < chart.count; i++) {
		if (chart.grids[i].x.too_long || chart.grids[i].y.too_long)
			snprintf(page->reason, sizeof(page->reason),
			         "only the first %d values of an axis are shown", SIDE_MAX);
		write_grid(&chart, i);
	}
	return true;
}
