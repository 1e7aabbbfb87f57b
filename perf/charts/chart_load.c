/*
 * chart_load.c: the data of plots/load.gp: item latency or response time against the offered rate.
 * Points that differ only in their rate form a panel. The latency of an overloaded point is not a
 * steady-state value, so its marker is hollow.
 */
#include "chart_against.h"

#include "chart_fit.h"
#include "chart_metric.h"

enum { PANELS_MAX = 12, QUANTILES = 3 };

static const double quantiles[QUANTILES] = { 0.5, 0.99, 0.999 };

static bool measure(const struct run_set *results, const struct run_set_point *point,
                    struct spread *y)
{
	for (size_t i = 0; i < QUANTILES; i++)
		y[i] = chart_metric_quantile(results, point, chart_metric_latency(point),
		                             quantiles[i]);
	return y[0].count > 0 && point->factors[FACTOR_RATE].number > 0;
}

/* The axes of all panels. Returns the ns of the latencies' unit. */
static double lay_out(const struct chart_against *chart)
{
	size_t known = QUANTILES; /* quantiles of which some point has enough operations */

	while (known > 0 && chart_against_range(chart, known - 1, known - 1).high == 0)
		known--;
	const double high = chart->marks[chart->count - 1].x;
	const double unit_s = chart_page_rate_unit(chart->page, high);
	chart_page_log_axis(chart->page, "rate", unit_s * chart->marks[0].x, unit_s * high);
	chart_page_number(chart->page, "quantiles", (double)known);
	return chart_page_time_axis(chart->page, "y", chart_against_range(chart, 0, QUANTILES - 1));
}

/* One curve: its line, then the marks of the sustained, then those of the others. */
static void write_curve(const struct chart_against *chart, size_t family, size_t curve,
                        double unit_ns)
{
	enum { LINE, SUSTAINED, HOLLOW, BLOCKS };

	for (int block = LINE; block < BLOCKS; block++) {
		static const char *const titles[] = { "line", "sustained", "not sustained" };
		chart_page_block(chart->page, titles[block], "rate,latency,achieved");
		for (size_t i = 0; i < chart->count; i++) {
			const struct chart_mark *mark = &chart->marks[i];
			double value_ns = mark->y[curve].median;
			double achieved =
			    run_set_column(chart->results, mark->point, "rate_achieved_ratio").low;
			bool sustained = chart_metric_keeps_up(chart->results, mark->point) &&
			                 mark->y[curve].ceiling.median == 0 &&
			                 mark->point->limit.unsteady == BUDGET_STEADY;

			if (mark->line != family || value_ns < 0 ||
			    (block != LINE && sustained != (block == SUSTAINED)))
				continue;
			chart_page_feature(chart->page, "hollow", block == HOLLOW);
			fprintf(chart->page->data, "%.10g,%.6g,%.6g\n", mark->x, value_ns / unit_ns,
			        achieved);
		}
	}
}

static void write_chart(struct chart_against *chart)
{
	const double unit_ns = lay_out(chart);
	const size_t panels = chart->lines;

	chart->page->answers = chart->page->axis == FACTOR_RATE;
	if (chart->count == panels)
		chart->page->dull = "no scenario varies the rate";
	chart_page_number(chart->page, "panels", (double)panels);
	for (size_t family = 0; family < panels; family++) {
		const struct run_set_point *first = chart_against_first(chart, family);
		char factors[POINT_NAME_BYTES], name[POINT_NAME_BYTES];

		point_name_factors(
		    first, run_set_telling(chart->results, first->scope, FACTOR_BIT(FACTOR_RATE)),
		    factors);
		chart_fit(chart->results, first->scenario, factors, CHART_NAME_MAX, name);
		chart_page_entry(chart->page, "panel_name", family + 1, name);
		chart_page_entry(chart->page, "operation", family + 1,
		                 chart_metric_latency(first)->operation);
		for (size_t k = 0; k < QUANTILES; k++)
			write_curve(chart, family, k, unit_ns);
	}
}

const struct chart_kind chart_load = {
	.axis = FACTOR_RATE,
	.lines_max = PANELS_MAX,
	.measure = measure,
	.write = write_chart,
	.nothing = "needs a successful open-loop run (mode = open) at a constant rate, with at "
	           "least 20 arrivals",
};
