/* pooled.c: rows of histograms find their point by their run's name. */
#include "pooled.h"

#include <errno.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "monitor/base/sentence.h"
#include "perf/run/item_result.h"
#include "perf/statistics/statistics.h"
#include "histogram_rows.h"
#include "run_set.h"

static struct pooled_operation *find(const struct pooled *pooled, const char *operation,
                                     enum operation_clock clock)
{
	if (strcmp(operation, ITEM_RESULT_NAME) == 0 && clock == OPERATION_RESPONSE)
		return pooled->item;
	if (strcmp(operation, ITEM_RESULT_JOB_NAME) == 0 && clock == OPERATION_RESPONSE)
		return pooled->job;
	for (size_t i = 0; i < pooled->count; i++) {
		if (pooled->operations[i]->clock == clock &&
		    strcmp(pooled->operations[i]->operation, operation) == 0)
			return pooled->operations[i];
	}
	return NULL;
}

static struct pooled_operation *add(struct pooled *pooled, const char *operation,
                                    enum operation_clock clock)
{
	struct pooled_operation *added = malloc(sizeof(*added));
	struct pooled_operation **more =
	    reallocarray(pooled->operations, pooled->count + 1, sizeof(*more));
	if (more != NULL)
		pooled->operations = more;
	if (more == NULL || added == NULL) {
		free(added);
		return NULL;
	}
	sentence(added->operation, sizeof(added->operation), "%s", operation);
	added->clock = clock;
	histogram_init(&added->histogram);
	if (strcmp(operation, ITEM_RESULT_NAME) == 0 && clock == OPERATION_RESPONSE)
		return pooled->item = added;
	if (strcmp(operation, ITEM_RESULT_JOB_NAME) == 0 && clock == OPERATION_RESPONSE)
		return pooled->job = added;
	return more[pooled->count++] = added;
}

/* Rows of one run follow each other, and so do those of one operation. */
static int merge(struct run_set *set, const struct histogram_rows *rows,
                 char error[RUN_SET_ERROR_BYTES])
{
	const char *last_run = NULL;
	size_t run = SIZE_MAX;
	for (size_t row = 0; row < rows->table.rows; row++) {
		const char *run_id = csv_read_text(&rows->table, row, rows->run_id);
		const char *operation = csv_read_text(&rows->table, row, rows->operation);
		const bool response = strcmp(histogram_rows_clock(rows, row), "response") == 0;
		const enum operation_clock clock =
		    response ? OPERATION_RESPONSE : OPERATION_SERVICE;
		if (last_run == NULL || strcmp(run_id, last_run) != 0)
			run = run_set_row(set, run_id);
		last_run = run_id;
		if (run == SIZE_MAX)
			continue;
		struct pooled *pooled = &set->points[set->run[run].point].pooled;
		struct pooled_operation *merged = find(pooled, operation, clock);
		if (merged == NULL)
			merged = add(pooled, operation, clock);
		if (merged == NULL)
			return ENOMEM;
		if (histogram_rows_add(rows, row, &merged->histogram, error, RUN_SET_ERROR_BYTES) !=
		    0)
			return EINVAL;
		set->histograms = true;
	}
	return 0;
}

/* The extremes that buckets do not keep: the maximum of all runs, where a column has it, and the
 * lowest bucket's low end. */
static void set_extremes(const struct run_set *set, const struct run_set_point *point,
                         struct pooled_operation *merged)
{
	struct histogram *histogram = &merged->histogram;
	struct spread longest = { .count = 0 };
	char column[POOLED_OPERATION_BYTES + 8];
	size_t first = 0;
	size_t last = HISTOGRAM_BUCKETS - 1;
	while (histogram->buckets[first] == 0)
		first++;
	while (histogram->buckets[last] == 0)
		last--;
	sentence(column, sizeof(column), "%s_max_ns", merged->operation);
	if (merged->clock == OPERATION_SERVICE)
		longest = run_set_column(set, point, column);
	else if (merged == point->pooled.item)
		longest = run_set_column(set, point, "item_latency_max_ns");
	else if (merged == point->pooled.job)
		longest = run_set_column(set, point, "job_latency_max_ns");
	histogram->minimum = histogram_low_ns(first);
	histogram->maximum =
	    longest.count > 0 ? (int64_t)longest.high : histogram_high_ns(last) - 1;
}

int pooled_load(struct run_set *set, char *error)
{
	char *path;
	struct histogram_rows rows;
	if (asprintf(&path, "%s/" REPORT_HISTOGRAMS_NAME, set->folder) < 0)
		return ENOMEM;
	int failure = access(path, F_OK) != 0 ? ENOENT : 0;
	if (failure == 0)
		failure = histogram_rows_read(path, &rows, error, RUN_SET_ERROR_BYTES);
	free(path);
	if (failure != 0)
		return failure == ENOENT ? 0 : failure;
	failure = merge(set, &rows, error);
	csv_read_free(&rows.table);
	for (size_t i = 0; i < set->count && failure == 0; i++) {
		const struct run_set_point *point = &set->points[i];
		for (size_t k = 0; k < point->pooled.count; k++)
			set_extremes(set, point, point->pooled.operations[k]);
		if (point->pooled.item != NULL)
			set_extremes(set, point, point->pooled.item);
		if (point->pooled.job != NULL)
			set_extremes(set, point, point->pooled.job);
	}
	return failure;
}

void pooled_free(struct pooled *pooled)
{
	for (size_t i = 0; i < pooled->count; i++)
		free(pooled->operations[i]);
	free(pooled->operations);
	free(pooled->item);
	free(pooled->job);
	*pooled = (struct pooled){ .count = 0 };
}

const struct histogram *pooled_find(const struct run_set_point *point, const char *operation,
                                    enum operation_clock clock)
{
	const struct pooled_operation *found = find(&point->pooled, operation, clock);
	return found != NULL ? &found->histogram : NULL;
}

double pooled_ns(const struct histogram *histogram, double quantile)
{
	if (histogram == NULL)
		return -1;
	if (quantile >= 1)
		return (double)histogram->maximum;
	if (!statistics_quantile_known(histogram->count, quantile))
		return -1;
	return (double)histogram_quantile(histogram, quantile);
}

/* Which operations were too long is not known, but that some were. */
double pooled_metric_ns(const struct run_set *set, const struct run_set_point *point,
                        const struct metric *metric)
{
	if (metric->operation == NULL || run_set_column(set, point, "histogram_overflow").high > 0)
		return NAN;
	const bool response = strcmp(metric->clock, "response") == 0;
	const double value_ns =
	    pooled_ns(pooled_find(point, metric->operation,
	                          response ? OPERATION_RESPONSE : OPERATION_SERVICE),
	              metric->quantile);
	return value_ns < 0 ? NAN : value_ns;
}
