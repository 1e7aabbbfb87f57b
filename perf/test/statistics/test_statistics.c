/* test_statistics.c: intervals and tests against enumeration; more of it is in test_compare.py. */
#include <errno.h>
#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "sim/distribution.h"
#include "perf/statistics/statistics.h"

enum { VALUES_MAX = 2000 };

/* 1, 2, 3, ...: each value is its own rank. */
static const double *ranks(void)
{
	static double values[VALUES_MAX];
	for (size_t i = 0; i < VALUES_MAX; i++)
		values[i] = (double)(i + 1);
	return values;
}

/* Ranks from the tables of the sign test. */
static void the_interval_of_a_median_has_the_ranks_of_the_tables(void **state)
{
	(void)state;
	static const struct {
		size_t count;
		double level, low, high;
	} cases[] = { { 6, 0.95, 1, 6 },   { 7, 0.95, 1, 7 },    { 8, 0.95, 1, 8 },
		      { 9, 0.95, 2, 8 },   { 10, 0.95, 2, 9 },   { 11, 0.95, 2, 10 },
		      { 12, 0.95, 3, 10 }, { 15, 0.95, 4, 12 },  { 20, 0.95, 6, 15 },
		      { 25, 0.95, 8, 18 }, { 50, 0.95, 18, 33 }, { 100, 0.95, 40, 61 },
		      { 8, 0.99, 1, 8 },   { 10, 0.99, 1, 10 },  { 5, 0.90, 1, 5 },
		      { 1, 0.0, 1, 1 },    { 6, 0.96875, 1, 6 }, { 2000, 0.95, 956, 1045 } };
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		double low = -1, high = -1;
		assert_int_equal(statistics_median_interval(ranks(), cases[i].count, cases[i].level,
		                                            &low, &high),
		                 0);
		assert_true(low == cases[i].low);
		assert_true(high == cases[i].high);
	}
}

static void too_few_values_have_no_interval(void **state)
{
	(void)state;
	double low = -1, high = -1;
	for (size_t count = 0; count < 6; count++)
		assert_int_equal(statistics_median_interval(ranks(), count, 0.95, &low, &high),
		                 ENODATA);
	assert_int_equal(statistics_median_interval(ranks(), 7, 0.99, &low, &high), ENODATA);
	assert_true(low == -1 && high == -1);
}

/* Each of the 2^count ways in which values can lie below or above the median is as probable. */
static void the_interval_of_a_median_holds_it_as_often_as_it_says(void **state)
{
	(void)state;
	for (size_t count = 6; count <= 16; count++) {
		double low, high;
		unsigned held = 0, narrower = 0;
		assert_int_equal(statistics_median_interval(ranks(), count, 0.95, &low, &high), 0);
		for (uint32_t way = 0; way < UINT32_C(1) << count; way++) {
			int below = __builtin_popcount(way);
			held += below >= (int)low && below < (int)high;
			narrower += below >= (int)low + 1 && below < (int)high - 1;
		}
		assert_true(held >= 0.95 * (double)(UINT32_C(1) << count));
		assert_true(narrower < 0.95 * (double)(UINT32_C(1) << count));
	}
}

static bool is_near(double a, double b)
{
	return fabs(a - b) <= 1e-9;
}

/* How many of the other values are less, and half of those that are alike. */
static double wins(const double *all, size_t count, uint32_t side)
{
	double sum = 0;
	for (size_t i = 0; i < count; i++) {
		for (size_t k = 0; k < count; k++) {
			if ((side >> i & 1) == 0 || (side >> k & 1) != 0)
				continue;
			sum += all[i] > all[k] ? 1.0 : all[i] == all[k] ? 0.5 : 0.0;
		}
	}
	return sum;
}

/* U counted pair by pair, for every way of dealing the values to the sides. */
static double enumerate(const double *all, size_t count, size_t a_count)
{
	const double expected = (double)a_count * (double)(count - a_count) / 2.0;
	const double far = fabs(wins(all, count, (UINT32_C(1) << a_count) - 1) - expected);
	double as_far = 0, ways = 0;
	for (uint32_t side = 0; side < UINT32_C(1) << count; side++) {
		if (__builtin_popcount(side) != (int)a_count)
			continue;
		ways++;
		as_far += fabs(wins(all, count, side) - expected) >= far - 1e-9;
	}
	return as_far / ways;
}

static void the_rank_test_is_exact(void **state)
{
	(void)state;
	struct distribution_random random;
	distribution_seed(&random, 7, 1);
	for (size_t a_count = 1; a_count <= 6; a_count++) {
		for (size_t b_count = 1; b_count <= 6; b_count++) {
			/* few different values: many ties */
			for (uint64_t different = 2; different < 200; different *= 5) {
				double all[12], p = -1;
				for (size_t i = 0; i < a_count + b_count; i++)
					all[i] = (double)(distribution_next(&random) % different);
				assert_int_equal(
				    statistics_rank_test(all, a_count, all + a_count, b_count, &p),
				    0);
				assert_true(is_near(p, enumerate(all, a_count + b_count, a_count)));
			}
		}
	}
}

static void the_least_p_is_that_of_sides_apart(void **state)
{
	(void)state;
	for (size_t a_count = 2; a_count <= 12; a_count++) {
		for (size_t b_count = 2; b_count <= 12; b_count++) {
			double p;
			statistics_rank_test(ranks(), a_count, ranks() + a_count, b_count, &p);
			assert_true(is_near(p, statistics_rank_test_least(a_count, b_count)));
		}
	}
}

static void a_side_without_values_is_no_test(void **state)
{
	(void)state;
	double p = -1, low = -1, high = -1;
	assert_int_equal(statistics_rank_test(ranks(), 0, ranks(), 6, &p), ENODATA);
	assert_int_equal(statistics_rank_test(ranks(), 6, ranks(), 0, &p), ENODATA);
	assert_int_equal(statistics_ratio_interval(ranks(), 0, ranks(), 6, 0.95, 1, &low, &high),
	                 ENODATA);
	assert_int_equal(statistics_ratio_interval(ranks(), 6, ranks(), 0, 0.95, 1, &low, &high),
	                 ENODATA);
	assert_true(p == -1 && low == -1 && high == -1);
}

static void the_ratio_of_constants_is_known(void **state)
{
	(void)state;
	static const double fours[] = { 4, 4, 4, 4, 4, 4 }, fives[] = { 5, 5, 5, 5, 5, 5, 5 };
	static const double zeros[] = { 0, 0, 0, 0, 0, 0 }, some[] = { 0, 0, 0, 2, 2, 2 };
	double low, high;
	statistics_ratio_interval(fours, 6, fives, 7, 0.95, 1, &low, &high);
	assert_true(low == 1.25 && high == 1.25);
	statistics_ratio_interval(zeros, 6, zeros, 6, 0.95, 1, &low, &high);
	assert_true(low == 1 && high == 1);
	statistics_ratio_interval(some, 6, fours, 6, 0.95, 1, &low, &high);
	assert_true(low == 2 && isinf(high) && high > 0);
}

/* Of 0.01, 0.04, 0.03, 0.005: times 4, 3, 2, 1 in rising order, and none below the one before. */
static void holms_correction_goes_step_by_step(void **state)
{
	(void)state;
	double p[] = { 0.01, NAN, 0.04, 0.03, 0.005, NAN };
	double great[] = { 0.6, 0.7 };
	assert_int_equal(statistics_holm(p, 6), 0);
	assert_true(is_near(p[0], 0.03) && is_near(p[2], 0.06) && is_near(p[3], 0.06) &&
	            is_near(p[4], 0.02));
	assert_true(isnan(p[1]) && isnan(p[5]));
	assert_int_equal(statistics_holm(great, 2), 0);
	assert_true(great[0] == 1 && great[1] == 1);
	assert_int_equal(statistics_holm(p, 0), 0);
}

static void variation_is_the_deviation_over_the_mean(void **state)
{
	(void)state;
	static const double values[] = { 2, 4, 4, 4, 5, 5, 7, 9 }, zeros[] = { -1, 1 };
	assert_true(is_near(statistics_variation(values, 8), sqrt(32.0 / 7) / 5));
	assert_true(isnan(statistics_variation(values, 1)));
	assert_true(isnan(statistics_variation(zeros, 2)));
}

/* The two-sided 5 % critical value of Student's t is 4.303 for 2 degrees of freedom and 2.228 for
 * 10. The smaller side determines the degrees of freedom. */
static void the_t_test_has_the_critical_values_of_the_tables(void **state)
{
	(void)state;
	static const struct {
		size_t base_count, new_count;
		double critical;
	} cases[] = { { 2, 2, 4.303 }, { 6, 6, 2.228 }, { 2, 6, 4.303 }, { 30, 6, 2.228 } };
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		const size_t base_count = cases[i].base_count, new_count = cases[i].new_count;
		const double error = 0.1 * sqrt(1 / (double)base_count + 1 / (double)new_count);
		const struct statistics_shift shift = { cases[i].critical * error, 0.1, base_count,
			                                new_count, false };
		double low, high;
		assert_true(fabs(statistics_shift_test(&shift, 0) - 0.05) < 1e-4);
		statistics_shift_interval(&shift, 0.95, &low, &high);
		assert_true(fabs(low - 1) < 1e-4 && fabs(log(high) - 2 * shift.mean) < 1e-4);
	}
}

/* The resampled median of 1 to 9 is 8 or more with a probability of 3.04 %, and 9 with one of
 * 0.14 %. The lower tail is symmetric. */
static void the_bootstrap_leaves_half_of_the_risk_in_each_tail(void **state)
{
	(void)state;
	double low, high;
	assert_int_equal(statistics_ratio_interval(ranks(), 1, ranks(), 9, 0.96, 1, &low, &high),
	                 0);
	assert_true(low == 2 && high == 8);
	assert_int_equal(statistics_ratio_interval(ranks(), 1, ranks(), 9, 0.9, 1, &low, &high), 0);
	assert_true(low == 3 && high == 7);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_interval_of_a_median_has_the_ranks_of_the_tables),
		cmocka_unit_test(too_few_values_have_no_interval),
		cmocka_unit_test(the_interval_of_a_median_holds_it_as_often_as_it_says),
		cmocka_unit_test(the_rank_test_is_exact),
		cmocka_unit_test(the_least_p_is_that_of_sides_apart),
		cmocka_unit_test(a_side_without_values_is_no_test),
		cmocka_unit_test(the_ratio_of_constants_is_known),
		cmocka_unit_test(holms_correction_goes_step_by_step),
		cmocka_unit_test(variation_is_the_deviation_over_the_mean),
		cmocka_unit_test(the_t_test_has_the_critical_values_of_the_tables),
		cmocka_unit_test(the_bootstrap_leaves_half_of_the_risk_in_each_tail),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
