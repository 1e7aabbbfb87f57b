/* significance.c: see significance.h. docs/metrics.md explains the method. */
#include "significance.h"

#include <errno.h>
#include <math.h>
#include <stdlib.h>

/* Runs that happen to agree closely, or that fall into one histogram bucket, do not prove that the
 * next run will: the t test assumes that runs vary by at least 5 %. */
static const double deviation_min = 0.05;

int significance_test(struct evidence *evidence, const double *base, const double *new)
{
	const size_t base_n = evidence->base_n;
	const size_t new_n = evidence->new_n;
	evidence->base_median = (base[(base_n - 1) / 2] + base[base_n / 2]) / 2.0;
	evidence->new_median = (new[(new_n - 1) / 2] + new[new_n / 2]) / 2.0;
	evidence->change = evidence->new_median == evidence->base_median
	                       ? 0.0
	                       : evidence->new_median / evidence->base_median - 1.0;
	evidence->separated = new[0] > base[base_n - 1] || new[new_n - 1] < base[0];
	evidence->shift = statistics_shift(base, base_n, new, new_n);
	return statistics_rank_test(base, base_n, new, new_n, &evidence->p);
}

/* The median standard deviation of ${metric} over all points. If runs alternate between two
 * levels, a few runs of one point may hide that, but the other points show it. */
static double typical_deviation(const struct significance_row *rows, size_t count,
                                const struct metric *metric, double *scratch)
{
	size_t found = 0;
	for (size_t i = 0; i < count; i++) {
		if (rows[i].metric == metric && !isnan(rows[i].evidence->shift.deviation))
			scratch[found++] = rows[i].evidence->shift.deviation;
	}
	return statistics_median(scratch, found);
}

int significance_correct(const struct significance_row *rows, size_t count)
{
	double *scratch = calloc(count + 1, sizeof(*scratch));
	if (scratch == NULL)
		return ENOMEM;
	for (size_t i = 0; i < count; i++)
		scratch[i] = rows[i].evidence->p;
	const int failure = statistics_holm(scratch, count);
	for (size_t i = 0; i < count; i++)
		rows[i].evidence->p_corrected = scratch[i];
	for (size_t i = 0; i < count; i++) {
		struct evidence *evidence = rows[i].evidence;
		evidence->p_separated = NAN;
		if (!evidence->separated || isnan(evidence->shift.mean))
			continue;
		const double typical = typical_deviation(rows, count, rows[i].metric, scratch);
		const double p =
		    statistics_shift_test(&evidence->shift, fmax(typical, deviation_min));
		evidence->p_separated = fmin(1.0, p * (double)count);
	}
	free(scratch);
	return failure;
}

bool significance_is_possible(const struct evidence *evidence, double alpha, size_t tests)
{
	if (alpha > 0.0 && !isnan(evidence->shift.mean))
		return true;
	return statistics_rank_test_least(evidence->base_n, evidence->new_n) * (double)tests <
	       alpha;
}
