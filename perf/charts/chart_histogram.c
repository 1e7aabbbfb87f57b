/*
 * chart_histogram.c: the data of plots/histogram.gp: a row of two panels, such as put and get, for
 * each point. All panels have the same bins and the same axes. The latency axis is logarithmic,
 * because the latencies of one suite can differ by a factor of 10,000. Each bin consists of whole
 * histogram buckets: splitting a bucket would show periodic peaks that the data does not have.
 */
#include "chart_page.h"

#include <math.h>
#include <string.h>

#include "chart_fit.h"
#include "chart_pairs.h"
#include "chart_series.h"
#include "perf/base/units.h"

enum {
	BINS_PER_OCTAVE = 8,
	POLL_LINES_MAX = 8, /* further multiples of the poll interval are less than a bin apart */
	ROW_NAME_MAX = 60   /* characters */
};

struct histograms {
	const struct run_set *results;
	struct chart_page *page;
	struct chart_pairs found;
	double unit_ns;
	double fullest; /* the largest count of any bin */
};

/* Return the bucket at which ${bin} begins. Bin 0 also holds durations of 0 ns. Below about 10 ns
 * some bins are empty, because a bucket is 1 ns wide. */
static size_t first_bucket(size_t bin)
{
	const double edge_ns = exp2((double)bin / BINS_PER_OCTAVE);
	size_t bucket;

	if (bin == 0)
		return 0;
	if (bin >= HISTOGRAM_BITS * BINS_PER_OCTAVE)
		return HISTOGRAM_BUCKETS;
	bucket = histogram_bucket((int64_t)edge_ns);
	return bucket +
	       (2 * edge_ns > (double)(histogram_low_ns(bucket) + histogram_high_ns(bucket)));
}

static void write_bins(struct histograms *chart, const struct histogram *histogram)
{
	for (size_t bin = 0; bin < HISTOGRAM_BITS * BINS_PER_OCTAVE; bin++) {
		const size_t first = first_bucket(bin), end = first_bucket(bin + 1);
		double count = 0;

		for (size_t bucket = first; bucket < end; bucket++)
			count += (double)histogram->buckets[bucket];
		if (count == 0)
			continue;
		/* A logarithmic axis has no 0. */
		fprintf(chart->page->data, "%.13g,%.13g,%.0f\n",
		        fmax((double)histogram_low_ns(first), 0.5) / chart->unit_ns,
		        (double)histogram_low_ns(end) / chart->unit_ns, count);
		chart->fullest = fmax(chart->fullest, count);
	}
}

static void write_panel(struct histograms *chart, const struct chart_distribution *row, size_t side,
                        size_t panel)
{
	const struct histogram *histogram = row->sides[side];
	const double poll_ns = row->point->factors[FACTOR_POLL].number;
	const double lines =
	    poll_ns > 0 ? fmin(floor(chart->found.ns.high / poll_ns), POLL_LINES_MAX) : 0;
	char name[POINT_NAME_BYTES], longest[UNITS_TEXT_BYTES], note[POINT_NAME_BYTES] = "";

	chart_pairs_name(row->pair, side, name, sizeof(name));
	chart_page_block(chart->page, name, "low,high,count");
	if (histogram) {
		write_bins(chart, histogram);
		chart_page_print_time(chart->page, (double)histogram->maximum, longest);
		snprintf(
		    note, sizeof(note), "%.60s: n = %.0f, max %s%s", name, (double)histogram->count,
		    pooled_at_least(row->point, row->pair->operations[side], row->pair->clock, 1)
		        ? ">"
		        : "",
		    longest);
	}
	chart_page_entry(chart->page, "note", panel, note);
	chart_page_element(chart->page, "poll", panel, poll_ns / chart->unit_ns);
	chart_page_element(chart->page, "poll_lines", panel, lines);
}

/* The point's name and, as scenarios may be called anything, its size. */
static void name_row(const struct run_set *results, const struct run_set_point *point,
                     struct chart_page *page, size_t row)
{
	factor_set size = POINT_NAME_SIZE;
	char own[POINT_NAME_BYTES], name[POINT_NAME_BYTES], row_name[2 * POINT_NAME_BYTES + 2];

	point_name(point, own);
	chart_fit(results, point->scenario, own, ROW_NAME_MAX, name);
	point_name_factors(point, FACTOR_BIT(FACTOR_WORKERS), own);
	if (strcmp(own, point->scenario) == 0) /* avoid "2x2: 2x2" */
		size &= ~FACTOR_BIT(FACTOR_WORKERS);
	point_name_factors(point, size & ~point->scope->telling, own);
	snprintf(row_name, sizeof(row_name), "%s%s%s", name, *point->scenario && *own ? ": " : "",
	         *point->scenario ? own : "");
	chart_page_entry(page, "row_name", row, row_name);
}

static void write_row(struct histograms *chart, size_t index)
{
	const struct chart_distribution *row = &chart->found.rows[index];
	const size_t series = chart_series_of(chart->page, row->point);

	name_row(chart->results, row->point, chart->page, index + 1);
	chart_page_element(chart->page, "row_colour", index + 1,
	                   (double)chart_series_colour(series));
	for (size_t side = 0; side < CHART_SIDES; side++)
		write_panel(chart, row, side, CHART_SIDES * index + side + 1);
}

bool chart_histogram(const struct run_set *results, struct chart_page *page)
{
	struct histograms chart = { .results = results, .page = page };
	const double bin_ratio = exp2(1.0 / BINS_PER_OCTAVE);

	if (!chart_pairs_find(results, page, &chart.found))
		return false;
	/* One latency axis covers all panels, with room for the outermost bins. */
	const struct chart_range ns = { chart.found.ns.low / bin_ratio,
		                        chart.found.ns.high * bin_ratio };

	chart.unit_ns = chart_page_time_axis(page, "x", ns);
	chart_page_number(page, "rows", (double)chart.found.count);
	for (size_t i = 0; i < chart.found.count; i++)
		write_row(&chart, i);
	chart_page_number(page, "y_high", fmax(10, 1.5 * chart.fullest));
	return true;
}
