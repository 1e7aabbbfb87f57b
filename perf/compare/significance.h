/*
 * significance.h: the p-values of a whole comparison. The rank test assumes nothing about the
 * noise, but cannot tell a large change from a small one: with few runs and many tests, even its
 * smallest p-value does not survive the correction. Three t tests decide those cases: on all
 * runs, without the extreme runs, and on all points together. Pure.
 */
#ifndef PERF_SIGNIFICANCE_H
#define PERF_SIGNIFICANCE_H

#include "verdict.h"

/* Record the base_n values of ${base} and the new_n values of ${new}, in the order of their runs.
 */
void significance_record(struct evidence *evidence, const double *base, const double *new);

/**
 * significance_test(evidence, base, new):
 * Fill in the medians, the change and the uncorrected tests of ${evidence} from the base_n values
 * of ${base} and the new_n values of ${new}. Both are sorted and not empty.
 *
 * Errors   ENOMEM
 */
int significance_test(struct evidence *evidence, const double *base, const double *new);

/* One tested metric of one point. */
struct significance_row {
	struct evidence *evidence;
	const struct metric *metric;
};

/* Set p_corrected, p_separated and p_trimmed in all ${count} ${rows}, which form one family of
 * tests. Errors: ENOMEM. */
int significance_correct(const struct significance_row *rows, size_t count);

/* Set p_suite in the rows of each metric that changed alike at nearly all points. Errors: ENOMEM.
 */
int significance_pool(const struct significance_row *rows, size_t count);

/* An outlier can stretch the confidence interval across the threshold. If only the tests that
 * ignore outliers are significant, recompute the interval without the extreme runs. */
void significance_trim_interval(struct evidence *evidence, const struct verdict_rules *rules);

/* Whether any change at all could be significant at ${alpha} in one of ${tests} rows. */
bool significance_is_possible(const struct evidence *evidence, double alpha, size_t tests);

#endif
