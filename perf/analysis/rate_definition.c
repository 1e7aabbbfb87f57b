/* rate_definition.c: see rate_definition.h. */
#include "rate_definition.h"

#include <math.h>
#include <string.h>

#include "perf/results/columns.h"

enum { FIRST_CORRECTED_SCHEMA = 15 };

/* The relative error of a quotient of cells with nine digits, and of cells that were shortened. */
#define CELL_ROUNDING        2e-8
#define SPREADSHEET_ROUNDING 0.01

/* Before schema 9, a file has no column for the work of producers and consumers. */
static bool may_have_work(const struct csv_table *table, size_t row)
{
	static const char *const columns[] = { "produce_time", "consume_time", "trace" };
	if (csv_read_column(table, "consume_time") < 0 && csv_read_value(table, row, "items") > 0)
		return true;
	for (size_t i = 0; i < sizeof(columns) / sizeof(*columns); i++) {
		const char *cell = csv_read_cell(table, row, columns[i]);
		if (*cell != '\0' && strcmp(cell, "0") != 0)
			return true;
	}
	return csv_read_value(table, row, "hold_mean_ns") > 0 ||
	       csv_read_value(table, row, "think_mean_ns") > 0;
}

/* Whether the figures of a run show that its throughput is counted, whatever its schema. */
static bool is_counted(const struct csv_table *table, size_t row)
{
	const double total_s = csv_read_value(table, row, "total_duration_s");
	const double window_s = csv_read_value(table, row, "duration_ns") / 1e9;
	const double plain = csv_read_value(table, row, "operations") / total_s;
	const double deviation = fabs(csv_read_value(table, row, "ops_per_second") / plain - 1);

	/* A run of items corrects only its duration, from which the rate then follows. */
	if (isnan(window_s))
		return deviation > SPREADSHEET_ROUNDING;

	/* A timed run that was not extended to its window or rounds ends with an operation. */
	const bool extended = fabs(total_s / window_s - 1) < CELL_ROUNDING ||
	                      *csv_read_cell(table, row, "rounds") != '\0';
	return !extended && deviation < CELL_ROUNDING;
}

enum rate_definition rate_definition_of(const struct run_set *set,
                                        const struct run_set_point *point)
{
	const struct csv_table *table = &set->table;
	if (csv_read_column(table, COLUMNS_OPS_CORRECTION) >= 0)
		return run_set_column(set, point, COLUMNS_OPS_CORRECTION).count > 0
		           ? RATES_CORRECTED
		           : RATES_COUNTED;

	bool counted = true;
	for (size_t i = 0; i < point->count; i++) {
		const double schema = csv_read_value(table, point->rows[i], "schema_version");
		if (!(schema >= FIRST_CORRECTED_SCHEMA))
			return RATES_COUNTED;
		counted &= is_counted(table, point->rows[i]);
	}
	return counted || !may_have_work(table, point->first) ? RATES_COUNTED : RATES_APPENDED;
}

static bool lacks_correction(const struct run_set *set, const struct run_set_point *point,
                             const struct run_set_point *twin)
{
	return point->throughput.count > 0 && rate_definition_of(set, point) == RATES_COUNTED &&
	       rate_definition_of(set, twin) != RATES_COUNTED;
}

const char *rate_definition_older_build(const struct run_set *set)
{
	return run_set_older_build(set, lacks_correction);
}

/* The definitions differ in how they count the last batch of each worker. */
double rate_definition_gap(const struct run_set *set, const struct run_set_point *point)
{
	const struct csv_table *table = &set->table;
	const double operations = run_set_column(set, point, "operations").low;
	const double puts = run_set_column(set, point, "items").low;
	if (!(puts > 0))
		return fmin(csv_read_value(table, point->first, "processes") / operations, 1);

	const double workers = fmax(csv_read_value(table, point->first, "producers"),
	                            csv_read_value(table, point->first, "consumers"));
	const double batch = fmax(csv_read_value(table, point->first, "batch"), 1);
	const double items = fmin(puts, operations - puts); /* some puts only fill the buffer */
	return fmin(workers * batch / fmax(items, 1), 1);
}
