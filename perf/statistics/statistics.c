/* statistics.c: medians with their intervals, the rule for percentiles, and Holm's correction. */
#include "statistics.h"

#include <errno.h>
#include <math.h>
#include <stdlib.h>

#include <gsl/gsl_cdf.h>
#include <gsl/gsl_statistics_double.h>

#include "monitor/base/sentence.h"

/* 10 / (1 - 0.999) is 10,000 except for rounding, which must not decide. */
static double samples_needed(double q)
{
	return ceil(STATISTICS_TAIL_SAMPLES / (1.0 - q) / (1.0 + 1e-9));
}

bool statistics_quantile_known(uint64_t count, double q)
{
	return q < 1 && (double)count >= samples_needed(q);
}

const char *statistics_need(double q, char text[STATISTICS_NEED_BYTES])
{
	const long count = lround(samples_needed(q));
	long unit = count >= 1000000 ? 1000000 : count >= 1000 ? 1000 : 1;
	sentence(text, STATISTICS_NEED_BYTES, "a p%g needs %ld", 100 * q, count / unit);
	while ((unit /= 1000) > 0)
		sentence_append(text, STATISTICS_NEED_BYTES, ",%03ld", count / unit % 1000);
	sentence_append(text, STATISTICS_NEED_BYTES, " operations per run");
	return text;
}

/* In floating point, 0.55 * 100 is slightly more than 55. */
double statistics_rank(double count, double q)
{
	return fmax(ceil(q * count * (1 - 0x1p-51)), 1);
}

static int compare(const void *left, const void *right)
{
	double a = *(const double *)left;
	double b = *(const double *)right;
	return (a > b) - (a < b);
}

void statistics_sort(double *values, size_t count)
{
	if (count > 0)
		qsort(values, count, sizeof(*values), compare);
}

double statistics_median(double *values, size_t count)
{
	if (count == 0)
		return NAN;
	statistics_sort(values, count);
	return gsl_stats_median_from_sorted_data(values, 1, count);
}

double statistics_variation(const double *values, size_t count)
{
	if (count < 2)
		return NAN;
	double mean = gsl_stats_mean(values, 1, count);
	return mean != 0.0 ? gsl_stats_sd_m(values, 1, count, mean) / mean : NAN;
}

/* The interval from the rank-th least to the rank-th greatest misses the median if fewer than rank
 * values lie on one of its sides. */
int statistics_median_interval(const double *sorted, size_t count, double level, double *low,
                               double *high)
{
	/* 1 - 2 * 2^-6 is 0.96875 but for rounding, which must not decide. */
	const double allowed = (1.0 - level) / 2.0 * (1.0 + 1e-9);
	size_t rank = 0;
	while (2 * rank < count &&
	       gsl_cdf_binomial_P((unsigned)rank, 0.5, (unsigned)count) <= allowed)
		rank++;
	if (rank == 0)
		return ENODATA;
	*low = sorted[rank - 1];
	*high = sorted[count - rank];
	return 0;
}

static int compare_places(const void *left, const void *right)
{
	return compare(*(const double *const *)left, *(const double *const *)right);
}

/* The least of m values is multiplied by m, the next one by m - 1, and so on; none is less than the
 * one before it. */
int statistics_holm(double *p, size_t count)
{
	double **places = calloc(count + 1, sizeof(*places));
	if (places == NULL)
		return ENOMEM;
	size_t tests = 0;
	for (size_t i = 0; i < count; i++) {
		if (!isnan(p[i]))
			places[tests++] = &p[i];
	}
	qsort(places, tests, sizeof(*places), compare_places);
	double least = 0.0;
	for (size_t i = 0; i < tests; i++) {
		least = fmin(1.0, fmax(least, *places[i] * (double)(tests - i)));
		*places[i] = least;
	}
	free(places);
	return 0;
}
