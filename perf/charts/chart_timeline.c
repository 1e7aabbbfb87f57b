/*
 * chart_timeline.c: the data of plots/timeline.gp: of each point the run with the longest
 * operation, interval by interval: throughput, and below it p50, p99 and maximum. An interval in
 * which nothing was done has no row in timeseries.csv, or a row without percentiles: its
 * throughput is 0, and shown so.
 */
#include "chart_page.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "perf/run/item_result.h"
#include "chart_fit.h"
#include "chart_rows.h"
#include "chart_metric.h"

struct timeline {
	struct chart_page *page;
	struct chart_rows rows;
	size_t *of_run; /* the rows of the run that is being written */
	size_t count;
	const char *responding[OPERATIONS]; /* its operations that have response times */
	size_t responding_count;
	double latency_low_ns, latency_high_ns, start_ns, end_ns;
	double rate_high; /* of the run */
	size_t runs[CHART_ROWS_PANELS_MAX];
	double rate_highs[CHART_ROWS_PANELS_MAX];
};

/* One interval of a run. */
struct interval {
	double start_ns, length_ns;
	double operations;             /* of all kinds */
	double p50_ns, p99_ns, max_ns; /* of the one that is shown; NAN where it was not done */
	double offered_per_s;          /* of all kinds; NAN in closed-loop mode */
};

/* Whether ${operation} was timed from when it was to begin: then that is what is shown of it. */
static bool has_response(const struct timeline *chart, const char *operation)
{
	for (size_t i = 0; i < chart->responding_count; i++) {
		if (strcmp(chart->responding[i], operation) == 0)
			return true;
	}
	return false;
}

static void choose_run(struct timeline *chart, size_t run)
{
	chart->count = chart->responding_count = 0;
	for (size_t row = 0; row < chart->rows.table.rows; row++) {
		if (chart->rows.run[row] != run)
			continue;
		const char *operation = csv_read_cell(&chart->rows.table, row, "operation");

		chart->of_run[chart->count++] = row;
		if (strcmp(csv_read_cell(&chart->rows.table, row, "clock"), "response") == 0 &&
		    !has_response(chart, operation) && chart->responding_count < OPERATIONS)
			chart->responding[chart->responding_count++] = operation;
	}
}

static bool has_operation(const struct timeline *chart, const char *operation)
{
	for (size_t k = 0; k < chart->count; k++) {
		if (strcmp(csv_read_cell(&chart->rows.table, chart->of_run[k], "operation"),
		           operation) == 0)
			return true;
	}
	return false;
}

/* The operation whose latency is shown: the first of the run's that anybody waits in. */
static const char *main_operation(const struct timeline *chart)
{
	static const char *const wanted[] = { ITEM_RESULT_NAME, "put", "enter", "wake",
		                              "broadcast" };

	for (size_t i = 0; i < sizeof(wanted) / sizeof(*wanted); i++) {
		if (has_operation(chart, wanted[i]))
			return wanted[i];
	}
	return csv_read_cell(&chart->rows.table, chart->of_run[0], "operation");
}

static int by_start(const void *left, const void *right)
{
	const struct interval *a = left, *b = right;

	return (a->start_ns > b->start_ns) - (a->start_ns < b->start_ns);
}

/* How many operations a row's count stands for. An item counts as a put and a get once it is
 * delivered, so a filling buffer adds nothing. An enter and its exit are one operation. */
static double weight_of(const char *operation, bool has_gets)
{
	if (strcmp(operation, "put") == 0)
		return !has_gets;
	if (strcmp(operation, "get") == 0)
		return 2;
	return strcmp(operation, "exit") != 0 && strcmp(operation, ITEM_RESULT_NAME) != 0;
}

/* The intervals of the run, by time. Returns how many; ${intervals} has room for all. */
static size_t gather(const struct timeline *chart, const char *operation,
                     struct interval *intervals)
{
	const bool has_gets = has_operation(chart, "get");
	size_t count = 0;

	for (size_t k = 0; k < chart->count; k++) {
		size_t row = chart->of_run[k];
		const char *own = csv_read_cell(&chart->rows.table, row, "operation");
		const double weight = weight_of(own, has_gets);
		bool response = has_response(chart, own);
		double start_ns = csv_read_value(&chart->rows.table, row, "start_ns");
		double length_ns = csv_read_value(&chart->rows.table, row, "length_ns");
		double operations = csv_read_value(&chart->rows.table, row, "count");
		size_t i = 0;

		if (strcmp(csv_read_cell(&chart->rows.table, row, "clock"),
		           response ? "response" : "service") != 0 ||
		    isnan(start_ns) || !(length_ns > 0))
			continue;
		while (i < count && intervals[i].start_ns != start_ns)
			i++;
		if (i == count)
			intervals[count++] =
			    (struct interval){ start_ns, length_ns, 0, NAN, NAN, NAN, 0 };
		intervals[i].operations += isnan(operations) ? 0 : weight * operations;
		if (weight > 0)
			intervals[i].offered_per_s +=
			    weight * csv_read_value(&chart->rows.table, row, "offered_per_s");
		if (strcmp(own, operation) != 0 || !(operations > 0))
			continue;
		intervals[i].p50_ns = csv_read_value(&chart->rows.table, row, "p50_ns");
		intervals[i].p99_ns = csv_read_value(&chart->rows.table, row, "p99_ns");
		intervals[i].max_ns = csv_read_value(&chart->rows.table, row, "max_ns");
	}
	qsort(intervals, count, sizeof(*intervals), by_start);
	return count;
}

static void print_ms(FILE *file, double value_ns)
{
	if (isnan(value_ns))
		fputs(",NaN", file);
	else
		fprintf(file, ",%.6g", value_ns / 1e6);
}

static void write_row(FILE *data, const struct interval *interval, double start_ns, double end_ns)
{
	fprintf(data, "%.6g,%.6g,%.6g", start_ns / 1e9, end_ns / 1e9,
	        interval->operations / interval->length_ns * 1e9);
	print_ms(data, interval->p50_ns);
	print_ms(data, interval->p99_ns);
	print_ms(data, interval->max_ns);
	if (!isnan(interval->offered_per_s))
		fprintf(data, ",%.6g", interval->offered_per_s);
	fputc('\n', data);
}

static void stretch(struct timeline *chart, const struct interval *interval)
{
	double rate = interval->operations / interval->length_ns * 1e9;

	chart->rate_high = fmax(chart->rate_high, fmax(rate, interval->offered_per_s));
	chart->start_ns = fmin(chart->start_ns, interval->start_ns);
	chart->end_ns = fmax(chart->end_ns, interval->start_ns + interval->length_ns);
	if (interval->p50_ns > 0)
		chart->latency_low_ns = fmin(chart->latency_low_ns, interval->p50_ns);
	else if (interval->max_ns > 0) /* too few operations for a median, as at a low rate */
		chart->latency_low_ns = fmin(chart->latency_low_ns, interval->max_ns);
	if (interval->max_ns > 0)
		chart->latency_high_ns = fmax(chart->latency_high_ns, interval->max_ns);
}

/* An interval is a step from its start to its end, and what is not there at all had nothing. A line
 * of steps needs the end of its last one as a row of its own. */
static void write_intervals(struct timeline *chart, const struct interval *intervals, size_t count)
{
	static const struct interval nothing = {
		.length_ns = 1, .p50_ns = NAN, .p99_ns = NAN, .max_ns = NAN, .offered_per_s = NAN
	};

	for (size_t i = 0; i < count; i++) {
		const struct interval *now = &intervals[i];
		double end_ns = now->start_ns + now->length_ns;
		bool last = i + 1 == count;
		bool gap = !last && now[1].start_ns > end_ns + now->length_ns / 2;

		stretch(chart, now);
		write_row(chart->page->data, now, now->start_ns, end_ns);
		if (last || gap || (!isnan(now->max_ns) && isnan(now[1].max_ns)))
			write_row(chart->page->data, now, end_ns, end_ns);
		if (gap)
			write_row(chart->page->data, &nothing, end_ns, now[1].start_ns);
	}
}

/* Where the measured part ends: operations after it were only waited for. */
static double measured_end_s(const struct timeline *chart)
{
	double end_ns = 0;

	for (size_t i = 0; i < chart->count; i++) {
		size_t row = chart->of_run[i];

		if (strcmp(csv_read_cell(&chart->rows.table, row, "phase"), "measured") == 0)
			end_ns =
			    fmax(end_ns, csv_read_value(&chart->rows.table, row, "start_ns") +
			                     csv_read_value(&chart->rows.table, row, "length_ns"));
	}
	return end_ns / 1e9;
}

static void write_panel(void *context, size_t run, const char *name, size_t panel)
{
	struct timeline *chart = context;
	struct interval *intervals;
	const char *operation;
	char latency[64];

	choose_run(chart, run);
	chart->runs[panel - 1] = run;
	operation = main_operation(chart);
	intervals = calloc(chart->count, sizeof(*intervals));
	snprintf(latency, sizeof(latency), "%s %s", operation,
	         has_response(chart, operation) && strcmp(operation, ITEM_RESULT_NAME) != 0
	             ? "response time"
	             : "latency");
	chart_page_entry(chart->page, "latency_name", panel, latency);
	chart_page_element(chart->page, "measured_end", panel, measured_end_s(chart));
	const bool offered =
	    !isnan(csv_read_value(&chart->rows.table, chart->of_run[0], "offered_per_s"));
	chart_page_element(chart->page, "has_offered", panel, offered);
	chart_page_block(chart->page, name,
	                 offered ? "start,end,rate,p50,p99,max,offered"
	                         : "start,end,rate,p50,p99,max");
	chart->rate_high = 0;
	if (intervals)
		write_intervals(chart, intervals, gather(chart, operation, intervals));
	free(intervals);
	chart->rate_highs[panel - 1] = chart->rate_high;
}

/* A block for each panel with the times of its faults. Returns whether there are any. */
static bool write_faults(const struct run_set *results, const struct timeline *chart, size_t panels)
{
	static const char *const columns[] = { "fault", "at_ns", NULL };
	struct chart_rows faults = { .run = NULL };
	char ignored[CHART_REASON_BYTES];
	bool any = false;

	(void)chart_rows_load(results, REPORT_FAULTS_NAME, columns, &faults, ignored,
	                      sizeof(ignored));
	for (size_t panel = 0; panel < panels; panel++) {
		size_t count = 0;

		chart_page_block(chart->page, "faults", "time");
		for (size_t row = 0; row < faults.table.rows; row++) {
			if (faults.run[row] != chart->runs[panel] ||
			    strcmp(csv_read_cell(&faults.table, row, "fault"), "control") == 0)
				continue;
			fprintf(chart->page->data, "%.6g\n",
			        csv_read_value(&faults.table, row, "at_ns") / 1e9);
			count++;
		}
		chart_page_element(chart->page, "faults", panel + 1, (double)count);
		any |= count > 0;
	}
	chart_rows_free(&faults);
	return any;
}

/* Only an open loop shows item latency. Its gets are idle time, which must not select the run. */
static void drop_unshown(const struct run_set *results, struct chart_rows *rows)
{
	struct csv_table *table = &rows->table;
	const size_t longest = (size_t)csv_read_column(table, "max_ns");

	for (size_t row = 0; row < table->rows; row++) {
		if (rows->run[row] == SIZE_MAX)
			continue;
		const char *operation = csv_read_cell(table, row, "operation");
		const bool open =
		    free_metric_is_open(&results->points[results->run[rows->run[row]].point]);

		if (strcmp(operation, ITEM_RESULT_JOB_NAME) == 0 ||
		    (!open && strcmp(operation, ITEM_RESULT_NAME) == 0))
			rows->run[row] = SIZE_MAX;
		else if (open && strcmp(operation, "get") == 0) /* empty the cell */
			table->cells[(row + 1) * table->columns + longest] +=
			    strlen(csv_read_cell(table, row, "max_ns"));
	}
}

bool chart_timeline(const struct run_set *results, struct chart_page *page)
{
	static const char *const columns[] = { "phase",  "start_ns", "length_ns", "operation",
		                               "clock",  "count",    "p50_ns",    "p99_ns",
		                               "max_ns", NULL };
	struct timeline chart = { .page = page, .latency_low_ns = INFINITY };
	size_t drawn;

	if (chart_rows_load(results, "timeseries.csv", columns, &chart.rows, page->reason,
	                    sizeof(page->reason)))
		return false;
	drop_unshown(results, &chart.rows);
	chart.of_run = calloc(chart.rows.table.rows, sizeof(*chart.of_run));
	drawn = chart.of_run ? chart_rows_worst(results, &chart.rows, "max_ns", false, page,
	                                        write_panel, &chart)
	                     : 0;
	free(chart.of_run);
	/* A long real run that sweeps nothing asks how the system behaves over time. */
	page->answers = write_faults(results, &chart, drawn) ||
	                (chart.end_ns >= 300e9 && results->simulated == 0 &&
	                 results->count == results->scope_count);
	for (size_t i = 0; i < drawn; i++)
		chart.rate_high = fmax(chart.rate_high, chart.rate_highs[i]);
	const double unit_s = chart_page_rate_unit(page, "rate", chart.rate_high);
	for (size_t i = 0; i < drawn; i++)
		chart.rate_highs[i] *= unit_s;
	chart_page_linear_axes(page, "rate", chart.rate_highs, drawn);
	chart_page_run_axis(page, chart.start_ns / 1e9, chart.end_ns / 1e9);
	chart_page_time_ticks(page, "latency", chart.latency_low_ns, chart.latency_high_ns, 1e6,
	                      true);
	chart_rows_free(&chart.rows);
	return drawn > 0 ||
	       chart_page_skip(page, "timeseries.csv has no operation from a successful run");
}
