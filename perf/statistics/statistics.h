/*
 * statistics.h: what may be said about samples, and when. The unit of statistics is the run: these
 * work on one number a run, or ask how many operations stand behind a percentile. Pure.
 */
#ifndef PERF_STATISTICS_H
#define PERF_STATISTICS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* A percentile with fewer samples beyond it than this is an accident, and is not reported. */
enum { STATISTICS_TAIL_SAMPLES = 10, STATISTICS_NEED_BYTES = 64 };

/* What an interval is for, where nothing else is said; and how many runs one takes. */
#define STATISTICS_LEVEL 0.95
enum { STATISTICS_RUNS_MIN = 6, STATISTICS_RESAMPLES = 10000 };

/* Whether ${count} samples carry the quantile ${q}: at least STATISTICS_TAIL_SAMPLES beyond it. */
bool statistics_quantile_known(uint64_t count, double q);

/* Returns "a p95 needs 200 operations per run" in ${text}. */
const char *statistics_need(double q, char text[STATISTICS_NEED_BYTES]);

/* The nearest rank of the quantile ${q} among ${count} samples, counted from 1. */
double statistics_rank(double count, double q);

void statistics_sort(double *values, size_t count);

/* The median of ${count} values, of an even number the mean of the middle two. Sorts ${values}.
 * NAN if there is none. */
double statistics_median(double *values, size_t count);

/* Standard deviation, with ${count} - 1, over the mean. NAN below two values, or if the mean is 0.
 */
double statistics_variation(const double *values, size_t count);

/**
 * statistics_median_interval(sorted, count, level, low, high):
 * The interval *${low}..*${high} that holds the median of what the ${count} values, in rising
 * order, were drawn from, with a probability of at least ${level} (0.95, say), whatever its
 * distribution: the narrowest pair of order statistics, as far from either end, that does.
 *
 * Errors   ENODATA  so few values carry no such interval: for 0.95, fewer than 6
 */
int statistics_median_interval(const double *sorted, size_t count, double level, double *low,
                               double *high);

/**
 * statistics_ratio_interval(base, base_count, new, new_count, level, seed, low, high):
 * The interval of median(${new}) / median(${base}), both in rising order, by the bootstrap:
 * STATISTICS_RESAMPLES times as many values as there are on each side are drawn from it, with
 * replacement, and the middle ${level} of the ratios is the interval. The same for the same
 * ${seed}. A bound is infinite where drawn medians of the base are 0.
 *
 * Errors   ENODATA  no value on one side
 *          ENOMEM
 */
int statistics_ratio_interval(const double *base, size_t base_count, const double *new,
                              size_t new_count, double level, uint64_t seed, double *low,
                              double *high);

/**
 * statistics_rank_test(a, a_count, b, b_count, p):
 * Mann and Whitney's test, two-sided: how probable it is, if both sides were drawn from the same,
 * that the ranks of one side differ from what is expected as much as they do. Up to 60 values it
 * is exact, ties included: over all ways of dealing the ranks to the sides. Beyond, by the normal
 * approximation, corrected for ties and continuity.
 *
 * Errors   ENODATA  no value on one side
 *          ENOMEM
 */
int statistics_rank_test(const double *a, size_t a_count, const double *b, size_t b_count,
                         double *p);

/* The least p that the test can find for so many values without ties: 2 over all ways. */
double statistics_rank_test_least(size_t a_count, size_t b_count);

/* The difference between two samples on a logarithmic scale. */
struct statistics_shift {
	double mean;      /* of the new logarithms, minus that of the base */
	double deviation; /* pooled standard deviation of the logarithms */
	size_t base_count, new_count;
	bool paired; /* the deviation is that of the differences within pairs */
};

/* Mean and deviation are NAN if a side has fewer than two values, or one that is not positive. */
struct statistics_shift statistics_shift(const double *base, size_t base_count, const double *new,
                                         size_t new_count);

/* The same for sorted samples without their lowest and highest values, by Yuen's method. NAN if a
 * side has fewer than STATISTICS_TRIM_MIN values. */
enum { STATISTICS_TRIM_MIN = 5 };
struct statistics_shift statistics_shift_trimmed(const double *base, size_t base_count,
                                                 const double *new, size_t new_count);

/* The same from the logarithms of the ratios of at least STATISTICS_TRIM_MIN pairs, which it
 * overwrites. It trims a tenth of them, and at least one, at each end. */
struct statistics_shift statistics_shift_paired(double *logs, size_t count);

/* The p-value of Student's two-sided t test, with a standard deviation of at least
 * ${min_deviation}. NAN if ${shift} is undefined. */
double statistics_shift_test(const struct statistics_shift *shift, double min_deviation);

/* Student's confidence interval of the ratio of the geometric means; NAN likewise. */
void statistics_shift_interval(const struct statistics_shift *shift, double level, double *low,
                               double *high);

/* A sample that grows until it allows a verdict. It starts as all zero. */
struct statistics_sequence {
	size_t count;
	double mean, squares; /* the sum of the squared deviations from the mean */
};

void statistics_sequence_add(struct statistics_sequence *sequence, double value);

/* The half-width of the confidence interval of the mean, for ${count} values with the variance of
 * ${sequence}; infinite for too few. For normal values, the probability that the interval ever
 * misses the true mean, at any count, is at most ${alpha}. */
double statistics_sequence_margin(const struct statistics_sequence *sequence, size_t count,
                                  double alpha);

/* Holm's correction: raise each of the ${count} values so that all of those that are then below
 * some alpha hold together with an error of at most alpha. NAN is no test, and does not count.
 * Errors: ENOMEM. */
int statistics_holm(double *p, size_t count);

#endif
