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
