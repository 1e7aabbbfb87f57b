/* statistics_pairs.c: estimates from pairs of runs, given the logarithms of their ratios. */
#include <math.h>
#include <sys/param.h>

#include <gsl/gsl_statistics_double.h>

#include "statistics.h"

struct statistics_shift statistics_shift_paired(double *logs, size_t count)
{
	const size_t cut = MAX(count / 10, 1), kept = count - 2 * cut;
	statistics_sort(logs, count);
	for (size_t i = 0; i < cut; i++) {
		logs[i] = logs[cut];
		logs[count - 1 - i] = logs[count - 1 - cut];
	}
	return (struct statistics_shift){ .mean = gsl_stats_mean(logs + cut, 1, kept),
		                          .deviation = sqrt(gsl_stats_tss(logs, 1, count) /
		                                            (double)(kept - 1)),
		                          .base_count = kept,
		                          .new_count = kept,
		                          .paired = true };
}

void statistics_sequence_add(struct statistics_sequence *sequence, double value)
{
	const double step = value - sequence->mean;
	sequence->mean += step / (double)++sequence->count;
	sequence->squares += step * (value - sequence->mean);
}

/* The mixture t test of Wang and Ramdas, "Anytime-valid t-tests and confidence sequences for
 * Gaussian means with unknown variance" (2023), with a standard normal prior on the effect size. */
double statistics_sequence_margin(const struct statistics_sequence *sequence, size_t count,
                                  double alpha)
{
	const double n = (double)count;
	const double variance = sequence->squares / (double)MAX(sequence->count, 1);
	const double q = pow(alpha * alpha / (n + 1), 1 / n);
	if (count < STATISTICS_RUNS_MIN || q * (n + 1) <= 1)
		return INFINITY;
	return sqrt(variance * (n + 1) * (1 - q) / (q * (n + 1) - 1));
}
