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

#include "chart_bounds.h"
#include "chart_fit.h"
#include "chart_pairs.h"
#include "chart_series.h"

static const double ticks[] = { 0, 0.5, 0.9, 0.99, 0.999, 0.9999, 0.99999, 0.999999 };

enum { TICKS = sizeof(ticks) / sizeof(*ticks), STEPS_PER_DECADE = 24, DECADES = 12 };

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

/* The ranges over all points: of latency, and how far the longest curve can go. */
struct extent {
	double low, high, longest, typical;
};

static void stretch(struct extent *extent, const struct histogram *histogram)
{
	if (!histogram)
		return;
	extent->low = fmin(extent->low, (double)histogram->minimum);
	extent->high = fmax(extent->high, (double)histogram->maximum);
	extent->longest = fmax(extent->longest, (double)histogram->count / 10);
}

static struct extent measure(const struct chart_pairs *found, const struct chart_bound *bounds,
                             size_t bound_count)
{
	struct extent extent = { INFINITY, 0, 1, 0 };

	for (size_t pair = 0; pair < found->pair_count; pair++) {
		for (size_t i = 0; i < found->count; i++) {
			const struct histogram *sides[CHART_SIDES];

			chart_pairs_of(&found->pairs[pair], found->points[i], sides);
			stretch(&extent, sides[0]);
			stretch(&extent, sides[1]);
		}
	}
	for (size_t i = 0; i < bound_count; i++) {
		extent.low = fmin(extent.low, bounds[i].bound_ns);
		extent.high = fmax(extent.high, bounds[i].bound_ns);
	}
	extent.low = fmax(extent.low, 1); /* an axis of logarithms has no 0 */
	extent.typical = fmax(sqrt(extent.low * extent.high), extent.high / 1e5);
	return extent;
}

struct percentiles {
	const struct run_set *results;
	struct chart_page *page;
	struct chart_pairs found;
	size_t drawn, panels; /* curves, and panels so far */
	double unit_ns, maximum_at;
	struct chart_bound bounds[CHART_BOUNDS_MAX];
	size_t bound_count, bounds_drawn;
	struct chart_series_entry legend[CHART_SERIES_MAX]; /* of the current panel */
	size_t in_panel;
};

static size_t count_points(const struct chart_pairs *found, const struct chart_pair *pair)
{
	const struct histogram *sides[CHART_SIDES];
	size_t count = 0;

	for (size_t i = 0; i < found->count; i++)
		count += chart_pairs_of(pair, found->points[i], sides);
	return count;
}

/* The curves of one point. */
static void write_point(struct percentiles *chart, const struct run_set_point *point,
                        const struct chart_pair *pair, double aside)
{
	struct chart_series_entry *entry = &chart->legend[chart->in_panel++];
	char name[POINT_NAME_BYTES];

	entry->series = chart_series_of(chart->results, chart->page, point);
	chart_fit_point(chart->results, point, entry->name);
	chart->drawn++;
	point_name_whole(point, name);
	for (size_t side = 0; side < CHART_SIDES; side++)
		write_curve(chart->page, point, pair->operations[side], pair->clock, name,
		            chart->maximum_at * aside, chart->unit_ns);
}

/* What is expected on one side of the panel. */
static void write_bounds(struct percentiles *chart, const struct chart_pair *pair, size_t side)
{
	for (size_t i = 0; i < chart->bound_count; i++) {
		const struct chart_bound *bound = &chart->bounds[i];
		bool is_maximum = bound->quantile >= 1;

		if (bound->clock != pair->clock ||
		    strcmp(bound->operation, pair->operations[side]) != 0)
			continue;
		chart->bounds_drawn++;
		chart_page_element(chart->page, "bound_panel", chart->bounds_drawn,
		                   (double)chart->panels);
		chart_page_element(chart->page, "bound_side", chart->bounds_drawn,
		                   (double)side + 1);
		chart_page_element(chart->page, "bound_x", chart->bounds_drawn,
		                   is_maximum ? chart->maximum_at : place(bound->quantile));
		chart_page_element(chart->page, "bound_y", chart->bounds_drawn,
		                   bound->bound_ns / chart->unit_ns);
		chart_page_entry(chart->page, "bound_name", chart->bounds_drawn, bound->text);
	}
}

static void begin_panel(struct percentiles *chart, const struct chart_pair *pair)
{
	chart_page_element(chart->page, "panel_first", ++chart->panels, (double)chart->drawn + 1);
	for (size_t side = 0; side < CHART_SIDES; side++) {
		char name[POINT_NAME_BYTES];

		chart_pairs_name(pair, side, name, sizeof(name));
		chart_page_entry(chart->page, "side_name",
		                 (chart->panels - 1) * CHART_SIDES + side + 1, name);
		write_bounds(chart, pair, side);
	}
}

static void end_panel(struct percentiles *chart)
{
	chart_page_element(chart->page, "panel_last", chart->panels, (double)chart->drawn);
	chart_series_panel(chart->page, chart->drawn - chart->in_panel + 1, chart->legend,
	                   chart->in_panel);
	chart->in_panel = 0;
}

/* The panels of one pair: as few as can be, with equally many points in each. */
static void write_pair(struct percentiles *chart, const struct chart_pair *pair)
{
	size_t points = count_points(&chart->found, pair), done = 0;
	size_t panels = (points + CHART_SERIES_MAX - 1) / CHART_SERIES_MAX;
	size_t per_panel = panels > 0 ? (points + panels - 1) / panels : 1;

	for (size_t i = 0; i < chart->found.count; i++) {
		const struct histogram *sides[CHART_SIDES];
		double away = (double)(done % per_panel) - (double)(per_panel - 1) / 2;

		if (!chart_pairs_of(pair, chart->found.points[i], sides))
			continue;
		if (done++ % per_panel == 0)
			begin_panel(chart, pair);
		/* Maxima are often alike: a little apart they stay visible. */
		write_point(chart, chart->found.points[i], pair, pow(1.13, away));
		if (done % per_panel == 0 || done == points)
			end_panel(chart);
	}
}

bool chart_percentiles(const struct run_set *results, struct chart_page *page)
{
	struct percentiles chart = { .results = results, .page = page };

	if (!chart_pairs_find(results, page, &chart.found))
		return false;
	chart.bound_count = chart_bounds_read(results, chart.bounds);
	const struct extent extent = measure(&chart.found, chart.bounds, chart.bound_count);

	page->answers = true;
	chart.unit_ns = chart_page_unit(page, "y", extent.typical);
	chart_page_time_ticks(page, "y", extent.low, extent.high, chart.unit_ns, false);
	chart.maximum_at = lay_out_axis(page, extent.longest);
	for (size_t i = 0; i < chart.found.pair_count; i++)
		write_pair(&chart, &chart.found.pairs[i]);
	chart_page_number(page, "panels", (double)chart.panels);
	chart_page_number(page, "bounds", (double)chart.bounds_drawn);
	return true;
}
