/*
 * chart_breakdown.c: the data of plots/breakdown.gp: of what parts the mean of an operation is
 * made, for means add up and percentiles do not. What can be told apart: the lag of an operation
 * that began later than it was to (its response time less its service time), and, of a lock, the
 * wait to enter, the time inside, and the exit.
 */
#include "chart_page.h"

#include <math.h>
#include <string.h>

#include "chart_fit.h"
#include "chart_rows.h"

enum { BARS_MAX = 30, ROW_NAME_MAX = 56 };

enum part { LAG, SERVICE, WAIT, HOLD, EXIT, BUFFER, PARTS };

static const char *const part_names[PARTS] = { "start delay", "service time", "enter",
	                                       "hold",        "exit",         "in the buffer" };

struct bar {
	const struct run_set_point *point;
	const char *operation;
	double part_ns[PARTS];
};

struct sum {
	double ns, operations;
};

struct breakdown {
	const struct run_set *results;
	struct chart_page *page;
	struct chart_rows rows;
	struct sum (*sums)[OPERATIONS][OPERATION_CLOCKS]; /* by point */
	struct bar bars[BARS_MAX];
	size_t count;
};

/* Add up the rows of all good runs, point by point. */
static void add_up(struct breakdown *chart)
{
	const struct csv_table *table = chart->rows.table;

	for (size_t row = 0; row < table->rows; row++) {
		const char *name = csv_read_cell(table, row, "operation");
		double count = csv_read_value(table, row, "count");
		double mean_ns = csv_read_value(table, row, "mean_ns");
		bool response = strcmp(csv_read_cell(table, row, "clock"), "response") == 0;
		enum operation operation = chart_rows_operation(name);
		struct sum *sum;

		if (chart->rows.run[row] == SIZE_MAX || operation == OPERATIONS || isnan(mean_ns) ||
		    !(count > 0))
			continue;
		sum = &chart->sums[chart->results->run[chart->rows.run[row]].point][operation]
		                  [response];
		sum->ns += mean_ns * count;
		sum->operations += count;
	}
}

/* The mean of ${operation} by ${clock} over all good runs of a point; NAN without any. */
static double mean_ns(const struct breakdown *chart, size_t point, enum operation operation,
                      enum operation_clock clock)
{
	const struct sum *sum = &chart->sums[point][operation][clock];

	return sum->operations > 0 ? sum->ns / sum->operations : NAN;
}

/* An operation that had a schedule, or the item that it put. Returns whether there is one. */
static bool find_scheduled(const struct breakdown *chart, size_t point, enum operation operation,
                           struct bar *found)
{
	double service_ns = mean_ns(chart, point, operation, OPERATION_SERVICE);
	double response_ns = mean_ns(chart, point, operation, OPERATION_RESPONSE);
	struct bar bar = { .point = &chart->results->points[point],
		           .operation = operation_name(operation) };

	if (isnan(service_ns) || isnan(response_ns))
		return false;
	bar.part_ns[LAG] = fmax(0, response_ns - service_ns);
	bar.part_ns[SERVICE] = service_ns;
	const double item_ns =
	    run_set_column(chart->results, bar.point, "item_latency_mean_ns").median;

	if (operation == OPERATION_PUT && item_ns > 0) {
		bar.operation = "item";
		/* A consumer may have the item before its put returns. */
		bar.part_ns[SERVICE] = fmin(service_ns, fmax(0, item_ns - bar.part_ns[LAG]));
		bar.part_ns[BUFFER] = fmax(0, item_ns - response_ns);
	}
	*found = bar;
	return true;
}

/* One turn with a lock: enter, stay inside, leave. Returns whether this is what the point did. */
static bool find_turn(const struct breakdown *chart, size_t point, struct bar *found)
{
	const struct run_set_point *shown = &chart->results->points[point];
	struct bar bar = { .point = shown, .operation = "lock cycle" };
	double enter_ns = mean_ns(chart, point, OPERATION_ENTER, OPERATION_SERVICE);
	double exit_ns = mean_ns(chart, point, OPERATION_EXIT, OPERATION_SERVICE);

	if (isnan(enter_ns) || isnan(exit_ns))
		return false;
	bar.part_ns[LAG] =
	    fmax(0, mean_ns(chart, point, OPERATION_ENTER, OPERATION_RESPONSE) - enter_ns);
	bar.part_ns[WAIT] = enter_ns;
	bar.part_ns[HOLD] = fmax(0, (double)shown->factors[FACTOR_HOLD].number);
	bar.part_ns[EXIT] = exit_ns;
	*found = bar;
	return true;
}

static bool find_bar(const struct breakdown *chart, size_t index, struct bar *bar)
{
	return find_turn(chart, index, bar) || find_scheduled(chart, index, OPERATION_PUT, bar) ||
	       find_scheduled(chart, index, OPERATION_BROADCAST, bar);
}

/* A block for each part: where it begins and ends in each bar. */
static void write_part(struct breakdown *chart, enum part part, double unit_ns)
{
	chart_page_block(chart->page, part_names[part], "row,from,to");
	for (size_t i = 0; i < chart->count; i++) {
		double from_ns = 0;

		for (enum part before = 0; before < part; before++)
			from_ns += chart->bars[i].part_ns[before];
		fprintf(chart->page->data, "%zu,%.6g,%.6g\n", i + 1, from_ns / unit_ns,
		        (from_ns + chart->bars[i].part_ns[part]) / unit_ns);
	}
}

static void write_bars(struct breakdown *chart)
{
	double least_ns = INFINITY, most_ns = 0, unit_ns;
	bool used[PARTS] = { false };

	chart_page_number(chart->page, "rows", (double)chart->count);
	for (size_t i = 0; i < chart->count; i++) {
		char factors[POINT_NAME_BYTES], rest[POINT_NAME_BYTES], name[POINT_NAME_BYTES];
		double sum_ns = 0;

		chart_page_draws(chart->page, chart->bars[i].point, NULL);
		point_name(chart->bars[i].point, factors);
		point_name_join(factors, chart->bars[i].operation, rest);
		chart_fit(chart->results, chart->bars[i].point->scenario, rest, ROW_NAME_MAX, name);
		chart_page_name(chart->page, "row_name", i + 1, name);
		chart_page_entry(chart->page, "row_mark", i + 1,
		                 pooled_any_at_least(chart->bars[i].point) ? ">" : "");
		for (enum part part = 0; part < PARTS; part++) {
			sum_ns += chart->bars[i].part_ns[part];
			used[part] |= chart->bars[i].part_ns[part] > 0;
		}
		least_ns = fmin(least_ns, sum_ns);
		most_ns = fmax(most_ns, sum_ns);
	}
	unit_ns = chart_page_unit(chart->page, "x", most_ns / 2);
	chart_page_number(chart->page, "x_high", most_ns / unit_ns * 1.05);
	chart_page_number(chart->page, "parts", PARTS);
	for (enum part part = 0; part < PARTS; part++) {
		chart_page_entry(chart->page, "part_name", part + 1,
		                 used[part] ? part_names[part] : "");
		write_part(chart, part, unit_ns);
	}
	if (chart->count > 1 && least_ns > 0.98 * most_ns)
		chart->page->dull = "all points have the same mean latency";
}

bool chart_breakdown(const struct run_set *results, struct chart_page *page)
{
	static const char *const columns[] = { "operation", "clock", "count", "mean_ns", NULL };
	struct breakdown chart = { .results = results, .page = page };
	size_t *needs = chart_page_alloc(page, results->count, sizeof(*needs));

	chart.sums = chart_page_alloc(page, results->count, sizeof(*chart.sums));
	if (!needs || !chart.sums || !chart_rows_load(page, "operations.csv", columns, &chart.rows))
		return false;
	add_up(&chart);
	for (size_t i = 0; i < results->count; i++)
		needs[i] = find_bar(&chart, i, &(struct bar){ 0 });
	chart_page_keep(page, needs, BARS_MAX, "points");
	for (size_t i = 0; i < results->count; i++) {
		if (needs[i])
			find_bar(&chart, i, &chart.bars[chart.count++]);
	}
	write_bars(&chart);
	return chart.count > 0 ||
	       chart_page_skip(page, "needs a lock workload or an open-loop run (mode = open)");
}
