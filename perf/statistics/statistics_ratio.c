/* statistics_ratio.c: the bootstrap of a ratio of medians. */
#include <errno.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include <gsl/gsl_statistics_double.h>

#include "sim/distribution.h"
#include "statistics.h"

/* Any of 0..below-1, all alike but for 2^-32: the high half of a product with 32 random bits. */
static size_t draw(struct distribution_random *random, size_t below)
{
	return (size_t)(((distribution_next(random) >> 32) * (uint64_t)below) >> 32);
}

/* Where in a sample, whose members are ${drawn} times in it, the one of rank ${rank}, from 1, is.
 */
static size_t find_rank(const size_t *drawn, size_t rank)
{
	size_t place = 0;
	for (size_t seen = drawn[0]; seen < rank; seen += drawn[++place])
		;
	return place;
}

/* The median of as many values, drawn with replacement. They are in order, so counting how often
 * each was drawn spares sorting them. */
static double draw_median(const double *sorted, size_t count, size_t *drawn,
                          struct distribution_random *random)
{
	memset(drawn, 0, count * sizeof(*drawn));
	for (size_t i = 0; i < count; i++)
		drawn[draw(random, count)]++;
	double upper = sorted[find_rank(drawn, count / 2 + 1)];
	if (count % 2 == 1)
		return upper;
	return (sorted[find_rank(drawn, count / 2)] + upper) / 2.0;
}

/* 0 / 0 is no change, and anything else over 0 is without bounds. */
static double ratio_of(double over, double under)
{
	if (under != 0.0)
		return over / under;
	return over == 0.0 ? 1.0 : INFINITY;
}

/* Interpolated between neighbours, unless one of them is infinite. Reorders ${values}. */
static double quantile(double *values, size_t count, double q)
{
	const double rank = q * (double)(count - 1), weight = rank - floor(rank);
	const double below = gsl_stats_select(values, 1, count, (size_t)floor(rank));
	const double above = gsl_stats_select(values, 1, count, (size_t)ceil(rank));
	return isfinite(above) ? (1 - weight) * below + weight * above : above;
}

int statistics_ratio_interval(const double *base, size_t base_count, const double *new,
                              size_t new_count, double level, uint64_t seed, double *low,
                              double *high)
{
	struct distribution_random random;
	if (base_count == 0 || new_count == 0)
		return ENODATA;
	size_t *drawn = calloc(base_count > new_count ? base_count : new_count, sizeof(*drawn));
	double *ratios = calloc(STATISTICS_RESAMPLES, sizeof(*ratios));
	int failure = drawn != NULL && ratios != NULL ? 0 : ENOMEM;
	distribution_seed(&random, seed, 0);
	for (size_t i = 0; i < STATISTICS_RESAMPLES && failure == 0; i++) {
		double under = draw_median(base, base_count, drawn, &random);
		ratios[i] = ratio_of(draw_median(new, new_count, drawn, &random), under);
	}
	if (failure == 0) {
		*low = quantile(ratios, STATISTICS_RESAMPLES, (1.0 - level) / 2.0);
		*high = quantile(ratios, STATISTICS_RESAMPLES, (1.0 + level) / 2.0);
	}
	free(drawn);
	free(ratios);
	return failure;
}
