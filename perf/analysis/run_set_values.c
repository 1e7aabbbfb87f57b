/* run_set_values.c: reads and summarises the measurements of a point's successful runs. */
#include <errno.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/base/sentence.h"
#include "free_metric.h"
#include "perf/results/columns.h"
#include "perf/results/quota.h"
#include "perf/results/stored_quality.h"
#include "perf/results/lower_bounds.h"
#include "perf/statistics/statistics.h"
#include "histogram_rows.h"
#include "rate_definition.h"
#include "run_set.h"

/* At this fairness index, the standard deviation of the counts is a tenth of their mean. */
#define EVEN_JAIN_INDEX 0.99

/* Store ${metric} of each run of ${point} in ${values}. If only a range is known for a value, store
 * its lower bound. ${uppers}, unless NULL, gets the upper bounds. */
static int read_values(const struct run_set *set, const struct run_set_point *point,
                       const struct metric *metric, double *values, double *uppers, size_t *count,
                       char error[RUN_SET_ERROR_BYTES])
{
	const struct csv_table *table = &set->table;
	const char *const names[] = { metric->column, metric->more, metric->over };
	int columns[3];
	size_t found = 0;
	for (size_t i = 0; i < 3; i++)
		columns[i] = names[i] != NULL ? csv_read_column(table, names[i]) : -1;
	const struct column *absent = columns[0] < 0 ? columns_find_printed(names[0]) : NULL;
	for (size_t i = 0; i < point->count; i++) {
		double cells[] = { NAN, 0, 1 };
		for (size_t k = 0; k < 3; k++) {
			if (names[k] != NULL &&
			    csv_read_number(table, point->rows[i], columns[k], &cells[k], error,
			                    RUN_SET_ERROR_BYTES) != 0)
				return EINVAL;
		}
		double ceiling = ceilings_get(&set->ceilings, point->rows[i], columns[0]);
		if (absent != NULL && absent->stored != NULL &&
		    !ceilings_percentile(&set->ceilings, point->rows[i], absent, &cells[0],
		                         &ceiling))
			return sentence(error, RUN_SET_ERROR_BYTES, "%s: cannot compute %s: %s",
			                set->folder, absent->name, CEILINGS_NO_HISTOGRAM);
		if (isnan(cells[0]) && ceiling > 0)
			cells[0] = HISTOGRAM_ROWS_OLD_END_NS;
		if (isnan(cells[1]) && metric->parts[1] != NULL)
			cells[1] = 0;
		const double value = (cells[0] + cells[1]) / cells[2];
		if (!isfinite(value))
			continue;
		if (uppers != NULL)
			uppers[found] = ceiling > 0 ? ceiling : value;
		values[found++] = value;
	}
	*count = found;
	return 0;
}

int run_set_values(const struct run_set *set, const struct run_set_point *point,
                   const struct metric *metric, double *values, size_t *count,
                   char error[RUN_SET_ERROR_BYTES])
{
	return read_values(set, point, metric, values, NULL, count, error);
}

double run_set_value(const struct run_set *set, size_t row, const struct metric *metric)
{
	const struct run_set_point run = { .rows = &row, .count = 1 };
	char ignored[RUN_SET_ERROR_BYTES];
	double value = NAN;
	size_t count;
	(void)read_values(set, &run, metric, &value, NULL, &count, ignored);
	return value;
}

static struct spread spread_of(double *values, size_t count)
{
	struct spread spread = { .count = count, .variation = statistics_variation(values, count) };
	spread.median = statistics_median(values, count);
	spread.low = spread.bar_low = count > 0 ? values[0] : NAN; /* the values are now sorted */
	spread.high = spread.bar_high = count > 0 ? values[count - 1] : NAN;
	spread.interval = statistics_median_interval(values, count, STATISTICS_LEVEL,
	                                             &spread.bar_low, &spread.bar_high) == 0;
	return spread;
}

static double if_above(double ceiling, double value)
{
	return ceiling > value ? ceiling : 0;
}

int run_set_spread(const struct run_set *set, const struct run_set_point *point,
                   const struct metric *metric, struct spread *spread,
                   char error[RUN_SET_ERROR_BYTES])
{
	double *values = calloc(2 * point->count + 1, sizeof(*values));
	if (values == NULL)
		return ENOMEM;

	double *uppers = values + point->count;
	size_t count = 0;
	const int failure = read_values(set, point, metric, values, uppers, &count, error);
	const bool is_exact = memcmp(values, uppers, count * sizeof(*values)) == 0;
	if (failure == 0)
		*spread = spread_of(values, count);

	if (failure == 0 && !is_exact) {
		const struct spread upper = spread_of(uppers, count);
		spread->ceiling =
		    (struct spread_ceilings){ if_above(upper.median, spread->median),
			                      if_above(upper.low, spread->low),
			                      if_above(upper.high, spread->high),
			                      if_above(upper.bar_low, spread->bar_low),
			                      if_above(upper.bar_high, spread->bar_high) };
	}
	free(values);
	return failure;
}

struct spread run_set_metric(const struct run_set *set, const struct run_set_point *point,
                             const struct metric *metric)
{
	struct spread spread;
	char ignored[RUN_SET_ERROR_BYTES];
	return run_set_spread(set, point, metric, &spread, ignored) == 0 ? spread
	                                                                 : spread_of(NULL, 0);
}

struct spread run_set_column(const struct run_set *set, const struct run_set_point *point,
                             const char *column)
{
	return run_set_metric(set, point, &(struct metric){ .column = column });
}

double run_set_sum(const struct run_set *set, const struct run_set_point *point, const char *column)
{
	double total = point->count > 0 ? 0 : NAN;
	for (size_t i = 0; i < point->count; i++)
		total += csv_read_value(&set->table, point->rows[i], column);
	return total;
}

void run_set_lower_bounds(const struct spread *spread, char cell[COLUMNS_CELL_BYTES])
{
	static const char *const names[] = { "median", "ci_low", "ci_high", "minimum", "maximum" };
	const struct spread_ceilings *ceiling = &spread->ceiling;
	const double ceilings[] = { ceiling->median, spread->interval ? ceiling->bar_low : 0,
		                    spread->interval ? ceiling->bar_high : 0, ceiling->low,
		                    ceiling->high };
	cell[0] = '\0';
	for (size_t i = 0; i < sizeof(names) / sizeof(*names); i++) {
		if (ceilings[i] > 0)
			lower_bounds_add(cell, names[i]);
	}
}

size_t run_set_runs_with(const struct run_set *set, const struct run_set_point *point,
                         uint64_t codes)
{
	size_t runs = 0;
	for (size_t i = 0; i < point->count; i++)
		runs += (stored_quality_codes(&set->table, point->rows[i]) & codes) != 0;
	return runs;
}

static bool has_fast_items(const struct run_set *set, const struct run_set_point *point)
{
	const char *pattern = csv_read_cell(&set->table, point->rows[0], "item_pattern");
	return strcmp(pattern, COLUMNS_FAST_PATTERN) == 0;
}

bool run_set_has_slower_harness(const struct run_set *set, const struct run_set_point *point,
                                const struct run_set *twins, const struct run_set_point *twin)
{
	return point->count > 0 && twin->count > 0 && !twin->simulated &&
	       !has_fast_items(set, point) && has_fast_items(twins, twin);
}

/* Whether equal shares would have given the same run: without work or batches, a consumer can hold
 * up no item, so it is enough that all took about equally many. */
static bool resembles_equal_shares(const struct run_set *set, const struct run_set_point *point)
{
	const size_t row = point->rows[0];
	return csv_read_value(&set->table, row, "consume_time") == 0 &&
	       !(csv_read_value(&set->table, row, "batch") > 1) &&
	       run_set_column(set, point, QUOTA_COLUMN).median >= EVEN_JAIN_INDEX;
}

bool run_set_has_older_shares(const struct run_set *set, const struct run_set_point *point,
                              const struct run_set *twins, const struct run_set_point *twin)
{
	if (point->count == 0 || twin->count == 0 ||
	    *csv_read_cell(&set->table, point->rows[0], "consumer_shares") != '\0')
		return false;
	/* The consumers of external engines have always been free. */
	const size_t row = twin->rows[0];
	return quota_has_free_consumers(&twins->table, row) &&
	       csv_read_value(&twins->table, row, "consumers") > 1 &&
	       *csv_read_cell(&twins->table, row, "engine_digest") == '\0' &&
	       !resembles_equal_shares(twins, twin);
}

const char *run_set_older_build(const struct run_set *set, run_set_predates *predates)
{
	for (size_t i = 0; i < set->count && set->builds > 1; i++) {
		const struct run_set_point *point = &set->points[i];
		for (size_t k = 0; k < point->scope->count; k++) {
			const struct run_set_point *other = run_set_member(set, point->scope, k);
			if (strcmp(other->id, point->id) == 0 && predates(set, point, other))
				return point->build;
		}
	}
	return NULL;
}

bool run_set_unsteady(const struct run_set *set, const struct run_set_point *point)
{
	/* With work, a closed loop's throughput is sustainable even while its buffer fills. */
	if (run_set_runs_with(set, point, QUALITY_ANY_BACKLOG) == 0)
		return false;
	return free_metric_is_open(point) ||
	       (run_set_column(set, point, "ops_per_second").count > 0 &&
	        rate_definition_of(set, point) == RATES_COUNTED);
}

bool run_set_versions(const struct run_set *set, const char *name, char *text, size_t room_bytes)
{
	const int column = csv_read_column(&set->table, name);
	text[0] = '\0';
	for (size_t row = 0; row < set->table.rows; row++) {
		const char *version = csv_read_text(&set->table, row, column);
		size_t first = 0;
		while (strcmp(csv_read_text(&set->table, first, column), version) != 0)
			first++;
		if (first == row && *version != '\0')
			sentence_append(text, room_bytes, "%s%s", *text ? ", " : "", version);
	}
	return text[0] != '\0';
}
