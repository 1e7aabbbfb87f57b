/*
 * chart_repetitions.c: the data of plots/repetitions.gp: each good run in the order in which they
 * were done, as a share of its own point's median, so that fast and slow points lie on one level
 * and a drift of the machine shows in all of them. Steps show the median of each tenth of the runs.
 */
#include "chart_series.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "perf/statistics/statistics.h"
#include "chart_metric.h"

enum { RUNS_TO_TELL = 3, STEPS = 10, STEP_RUNS = 5 };

struct dot {
	double order, percent;
	size_t row;
};

struct repetitions {
	const struct run_set *results;
	struct chart_page *page;
	struct dot *dots; /* in their order */
	size_t count;
	size_t series_count; /* 1 if the runs are not coloured by series */
	bool coloured;
	struct chart_series_entry series[CHART_SERIES_MAX];
};

static bool is_suspect(const struct repetitions *chart, size_t row)
{
	const struct csv_table *table = &chart->results->table;

	return strcmp(csv_read_cell(table, row, "quality"), "suspect") == 0;
}

static int by_order(const void *left, const void *right)
{
	const struct dot *a = left, *b = right;

	return a->order != b->order ? (a->order > b->order) - (a->order < b->order)
	                            : (a->row > b->row) - (a->row < b->row);
}

/* Add the runs of the closed loops by their throughput, or of the ${open} ones by their latency. */
static void gather(struct repetitions *chart, bool open)
{
	const struct run_set *results = chart->results;

	for (size_t i = 0; i < results->count; i++) {
		const struct run_set_point *point = &results->points[i];
		const char *column = point->free_metric->column;
		const struct spread all = run_set_column(results, point, column);

		if (free_metric_is_open(point) != open ||
		    (point->free_metric->better == METRIC_LESS) != open ||
		    all.count < RUNS_TO_TELL || !(all.median > 0))
			continue;
		for (size_t k = 0; k < point->count; k++) {
			const size_t row = point->rows[k];
			const double value = csv_read_value(&results->table, row, column);
			const double order = csv_read_value(&results->table, row, "order_index");

			if (!isnan(value))
				chart->dots[chart->count++] =
				    (struct dot){ isnan(order) ? (double)row + 1 : order,
					          100 * value / all.median, row };
		}
	}
	qsort(chart->dots, chart->count, sizeof(*chart->dots), by_order);
	chart_page_text(chart->page, "quantity", open ? "latency" : "throughput");
}

static const struct run_set_point *point_of(const struct repetitions *chart, size_t dot)
{
	return &chart->results->points[chart->results->run[chart->dots[dot].row].point];
}

static size_t series_of(const struct repetitions *chart, size_t dot)
{
	return chart->coloured ? chart_series_of(chart->results, chart->page, point_of(chart, dot))
	                       : 0;
}

/* Colour the runs by series, unless the suite has more series than there are colours. */
static void name_series(struct repetitions *chart)
{
	const struct run_set_point *examples[CHART_SERIES_MAX] = { NULL };

	chart->coloured = true;
	for (size_t i = 0; i < chart->count && chart->coloured; i++) {
		if (series_of(chart, i) < CHART_SERIES_MAX)
			examples[series_of(chart, i)] = point_of(chart, i);
		else
			chart->coloured = false;
	}
	for (size_t i = 0; i < CHART_SERIES_MAX && chart->coloured; i++) {
		struct chart_series_entry *entry = &chart->series[chart->series_count];

		if (!examples[i])
			continue;
		entry->series = i;
		chart_series_name(chart->results, examples[i], entry->name);
		chart_page_series(chart->page, ++chart->series_count, entry->name, i + 1, 1);
		chart_page_element(chart->page, "series_colour", chart->series_count,
		                   (double)i + 1);
	}
	if (!chart->coloured)
		chart->series[chart->series_count++] = (struct chart_series_entry){ 0, "all runs" };
	chart_page_number(chart->page, "coloured", chart->coloured);
	chart_page_number(chart->page, "series", (double)chart->series_count);
}

/* The dots of one series, the suspect ones or the others. gnuplot needs one at least. */
static void write_dots(struct repetitions *chart, size_t series, bool suspect)
{
	chart_page_block(chart->page, suspect ? "suspect" : chart->series[series].name,
	                 "order,percent");
	for (size_t i = 0; i < chart->count; i++) {
		if (series_of(chart, i) != chart->series[series].series ||
		    is_suspect(chart, chart->dots[i].row) != suspect)
			continue;
		fprintf(chart->page->data, "%.0f,%.6g\n", chart->dots[i].order,
		        chart->dots[i].percent);
	}
}

/* The median of each tenth of the runs, or of each few where there are not so many. */
static void write_steps(struct repetitions *chart)
{
	double *values = calloc(chart->count, sizeof(*values));
	size_t steps = chart->count / STEP_RUNS < STEPS ? chart->count / STEP_RUNS : STEPS;

	char each[64] = "";

	if (steps > 0)
		snprintf(each, sizeof(each), chart->count % steps ? "%zu or %zu" : "%zu",
		         chart->count / steps, chart->count / steps + 1);
	chart_page_text(chart->page, "each", each);
	chart_page_block(chart->page, "medians", "order,percent");
	for (size_t step = 0; values && step < steps; step++) {
		size_t first = step * chart->count / steps;
		size_t last = (step + 1) * chart->count / steps - 1;
		double median;

		for (size_t i = first; i <= last; i++)
			values[i - first] = chart->dots[i].percent;
		median = statistics_median(values, last - first + 1);
		fprintf(chart->page->data, "%.10g,%.6g\n%.10g,%.6g\n",
		        chart->dots[first].order - 0.5, median, chart->dots[last].order + 0.5,
		        median);
	}
	free(values);
}

/* 100 % in the middle, and at least 20 % to either side: a tenth more or less is no drift. */
static void lay_out(struct repetitions *chart)
{
	double away = 20;
	size_t suspects = 0;

	for (size_t i = 0; i < chart->count; i++) {
		away = fmax(away, fabs(chart->dots[i].percent - 100));
		suspects += is_suspect(chart, chart->dots[i].row);
	}
	chart_page_number(chart->page, "y_low", fmax(0, 100 - away * 1.1));
	chart_page_number(chart->page, "y_high", 100 + away * 1.1);
	chart_page_number(chart->page, "x_low", chart->dots[0].order - 1);
	chart_page_number(chart->page, "x_high", chart->dots[chart->count - 1].order + 1);
	chart_page_number(chart->page, "suspects", (double)suspects);
}

bool chart_repetitions(const struct run_set *results, struct chart_page *page)
{
	struct repetitions chart = { .results = results, .page = page };

	chart.dots = calloc(results->table.rows ? results->table.rows : 1, sizeof(*chart.dots));
	if (!chart.dots)
		return chart_page_skip(page, "out of memory");
	gather(&chart, false);
	if (chart.count == 0)
		gather(&chart, true);
	if (results->simulated == results->count)
		page->dull = "simulated runs do not depend on the speed of the machine";
	if (chart.count > 0) {
		name_series(&chart);
		lay_out(&chart);
		for (size_t i = 0; i < chart.series_count; i++) {
			write_dots(&chart, i, false);
			write_dots(&chart, i, true);
		}
		write_steps(&chart);
	}
	free(chart.dots);
	return chart.count > 0 ||
	       chart_page_skip(page, "needs a point with at least 3 successful runs");
}
