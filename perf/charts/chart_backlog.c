/*
 * chart_backlog.c: the data of plots/backlog.gp: backlog and item latency in each sampling
 * interval, for the run of each point that had the largest backlog.
 */
#include <math.h>
#include <string.h>

#include "chart_rows.h"
#include "chart_metric.h"

struct backlog {
	struct chart_page *page;
	struct chart_rows rows;
	double start_s, end_s, latency_low_ms, latency_high_ms;
	double highs[CHART_ROWS_PANELS_MAX];
};

static void write_step(struct backlog *chart, size_t row, double at_s)
{
	static const char *const latencies[] = { "p50_ns", "max_ns" };
	const struct csv_table *table = &chart->rows.table;
	FILE *data = chart->page->data;

	fprintf(data, "%.6g,%.6g,%.6g", at_s, csv_read_value(table, row, "backlog_mean"),
	        csv_read_value(table, row, "backlog_max"));
	for (size_t i = 0; i < sizeof(latencies) / sizeof(*latencies); i++) {
		const double value_ms = csv_read_value(table, row, latencies[i]) / 1e6;

		if (value_ms > 0) {
			fprintf(data, ",%.6g", value_ms);
			chart->latency_low_ms = fmin(chart->latency_low_ms, value_ms);
			chart->latency_high_ms = fmax(chart->latency_high_ms, value_ms);
		} else {
			fputs(",NaN", data);
		}
	}
	fputc('\n', data);
	chart->start_s = fmin(chart->start_s, at_s);
	chart->end_s = fmax(chart->end_s, at_s);
}

static void write_panel(void *context, size_t run, const char *name, size_t panel)
{
	struct backlog *chart = context;
	const struct csv_table *table = &chart->rows.table;
	double measured_end_s = 0, high = 1;

	chart_page_block(chart->page, name, "time,mean,peak,p50,max");
	for (size_t row = 0; row < table->rows; row++) {
		if (chart->rows.run[row] != run)
			continue;
		const double peak = csv_read_value(table, row, "backlog_max");
		const double start_s = csv_read_value(table, row, "start_ns") / 1e9;
		const double end_s = start_s + csv_read_value(table, row, "length_ns") / 1e9;

		if (isnan(peak) || isnan(end_s))
			continue;
		write_step(chart, row, start_s);
		write_step(chart, row, end_s);
		high = fmax(high, peak);
		if (strcmp(csv_read_cell(table, row, "phase"), "measured") == 0)
			measured_end_s = fmax(measured_end_s, end_s);
	}
	chart_page_element(chart->page, "measured_end", panel, measured_end_s);
	chart->highs[panel - 1] = high;
}

bool chart_backlog(const struct run_set *results, struct chart_page *page)
{
	static const char *const columns[] = { "phase", "start_ns", "length_ns", NULL };
	struct backlog chart = { .page = page, .latency_low_ms = INFINITY };

	if (chart_rows_load(results, "timeseries.csv", columns, &chart.rows, page->reason,
	                    sizeof(page->reason)))
		return false;
	const size_t drawn =
	    chart_rows_worst(results, &chart.rows, "backlog_max", false, page, write_panel, &chart);

	chart_rows_free(&chart.rows);
	if (drawn == 0)
		return chart_page_skip(page, "needs a successful timed run that transfers items");
	for (size_t i = 0; i < results->count; i++)
		page->answers |=
		    results->points[i].producers > 0 && free_metric_is_open(&results->points[i]);
	page->dull = "the backlog never exceeds one item";
	for (size_t i = 0; i < drawn; i++)
		page->dull = chart.highs[i] > 1 ? NULL : page->dull;
	if (chart.latency_high_ms == 0)
		chart.latency_low_ms = chart.latency_high_ms = 1;
	chart_page_linear_axes(page, "backlog", chart.highs, drawn);
	chart_page_run_axis(page, chart.start_s, chart.end_s);
	chart_page_time_ticks(page, "latency", 1e6 * chart.latency_low_ms,
	                      1e6 * chart.latency_high_ms, 1e6, true);
	return true;
}
