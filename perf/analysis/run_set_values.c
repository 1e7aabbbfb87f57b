/* run_set_values.c: what the good runs of a point have measured. */
#include <errno.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "perf/statistics/statistics.h"
#include "run_set.h"

int run_set_values(const struct run_set *set, const struct run_set_point *point,
                   const struct metric *metric, double *values, size_t *count,
                   char error[RUN_SET_ERROR_BYTES])
{
	const struct csv_table *table = &set->table;
	const char *const names[] = { metric->column, metric->more, metric->over };
	int columns[3];
	size_t found = 0;
	for (size_t i = 0; i < 3; i++)
		columns[i] = names[i] != NULL ? csv_read_column(table, names[i]) : -1;
	for (size_t i = 0; i < point->count; i++) {
		double cells[] = { NAN, 0, 1 };
		for (size_t k = 0; k < 3; k++) {
			if (names[k] != NULL &&
			    csv_read_number(table, point->rows[i], columns[k], &cells[k], error,
			                    RUN_SET_ERROR_BYTES) != 0)
				return EINVAL;
		}
		const double value = (cells[0] + cells[1]) / cells[2];
		if (isfinite(value))
			values[found++] = value;
	}
	*count = found;
	return 0;
}

int run_set_spread(const struct run_set *set, const struct run_set_point *point,
                   const struct metric *metric, struct spread *spread,
                   char error[RUN_SET_ERROR_BYTES])
{
	double *values = calloc(point->count + 1, sizeof(*values));
	size_t count = 0;
	int failure =
	    values != NULL ? run_set_values(set, point, metric, values, &count, error) : ENOMEM;
	if (failure == 0) {
		*spread =
		    (struct spread){ .count = count, .median = statistics_median(values, count) };
		spread->low = count > 0 ? values[0] : NAN; /* the median has sorted them */
		spread->high = count > 0 ? values[count - 1] : NAN;
		spread->bar_low = spread->low;
		spread->bar_high = spread->high;
		spread->interval =
		    statistics_median_interval(values, count, STATISTICS_LEVEL, &spread->bar_low,
		                               &spread->bar_high) == 0;
	}
	free(values);
	return failure;
}

struct spread run_set_column(const struct run_set *set, const struct run_set_point *point,
                             const char *column)
{
	const struct metric metric = { .column = column };
	struct spread spread;
	char ignored[RUN_SET_ERROR_BYTES];
	if (run_set_spread(set, point, &metric, &spread, ignored) != 0)
		spread = (struct spread){ 0, NAN, NAN, NAN, false, NAN, NAN };
	return spread;
}

bool run_set_unsteady(const struct run_set *set, const struct run_set_point *point)
{
	for (size_t i = 0; i < point->count; i++) {
		if (strstr(csv_read_cell(&set->table, point->rows[i], "quality_reasons"),
		           "backlog:") != NULL)
			return true;
	}
	return false;
}
