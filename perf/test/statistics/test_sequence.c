/* test_sequence.c: a sequential interval keeps its level although it is examined after every value.
 */
#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <gsl/gsl_cdf.h>

#include "perf/statistics/statistics.h"
#include "sim/distribution.h"

enum { SEQUENCES = 1000, LENGTH = 200 };

/* The percentage of sequences whose interval ever misses 0. One value in ${period} is ${factor}
 * times as noisy. */
static int percent_missed(uint64_t period, double factor)
{
	struct distribution_random random;
	int missed = 0;
	distribution_seed(&random, 1, 0);
	for (int i = 0; i < SEQUENCES; i++) {
		struct statistics_sequence sequence = { 0 };
		while (sequence.count < LENGTH &&
		       fabs(sequence.mean) <=
		           statistics_sequence_margin(&sequence, sequence.count, 0.05)) {
			const double uniform =
			    ((double)(distribution_next(&random) >> 12) + 0.5) * 0x1p-52;
			const double scale = distribution_next(&random) % period == 0 ? factor : 1;
			statistics_sequence_add(&sequence, scale * gsl_cdf_ugaussian_Pinv(uniform));
		}
		missed += sequence.count < LENGTH;
	}
	return (100 * missed + SEQUENCES - 1) / SEQUENCES;
}

static void stopping_early_keeps_the_level(void **state)
{
	(void)state;
	assert_in_range(percent_missed(1, 1), 2, 5);
	assert_in_range(percent_missed(10, 20), 0, 5);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(stopping_early_keeps_the_level) };
	return cmocka_run_group_tests(tests, NULL, NULL);
}
