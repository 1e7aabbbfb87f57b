/* test_drift.c: the line through the rates, against one that is computed another way. */
#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "monitor/base/clock.h"
#include "perf/statistics/drift.h"

#define INTERVAL_NS (100 * DMONITOR_NS_PER_MS)

static void assert_near(double value, double expected, double within)
{
	if (!(fabs(value - expected) <= within))
		fail_msg("%g is not %g", value, expected);
}

static void a_steady_pace_has_no_slope(void **state)
{
	(void)state;
	struct drift drift = { .begun = false };
	struct drift_line line;
	for (int i = 0; i <= 20; i++)
		drift_add(&drift, 5 + i * INTERVAL_NS, (uint64_t)i * 1000);
	assert_true(drift_line(&drift, &line));
	assert_near(line.change, 0, 1e-9);
}

static void a_pace_that_halves_is_told(void **state)
{
	(void)state;
	struct drift drift = { .begun = false };
	struct drift_line line;
	uint64_t done = 0;
	/* from 1100 to 500 operations an interval: the mean is 800, the change -600 in 60 */
	drift_add(&drift, 0, done);
	for (int i = 1; i <= 61; i++) {
		done += (uint64_t)(1100 - 10 * (i - 1));
		drift_add(&drift, i * INTERVAL_NS, done);
	}
	assert_true(drift_line(&drift, &line));
	assert_near(line.slope_per_s, -100.0 / 800, 1e-6);
	assert_near(line.change, -100.0 / 800 * 6.1, 1e-6);
	assert_true(line.t < -1000);
}

/* Intervals of any length: sums must give what the textbook's two passes give. */
static void the_sums_give_the_textbooks_line(void **state)
{
	(void)state;
	enum { N = 200 };
	static double s[N];
	static double rate[N];
	struct drift drift = { .begun = false };
	struct drift_line line;
	int64_t now_ns = DMONITOR_NS_PER_S * 1000000; /* eleven days after boot */
	int64_t began_ns = now_ns;
	uint64_t done = 777;
	srand(1);
	drift_add(&drift, now_ns, done);
	for (int i = 0; i < N; i++) {
		int64_t length_ns = INTERVAL_NS + rand() % INTERVAL_NS;
		uint64_t more = 500 + (uint64_t)i + (uint64_t)(rand() % 400);
		double length_s = (double)length_ns / (double)DMONITOR_NS_PER_S;
		s[i] = (double)(now_ns - began_ns) / (double)DMONITOR_NS_PER_S + length_s / 2;
		rate[i] = (double)more / length_s;
		now_ns += length_ns;
		done += more;
		drift_add(&drift, now_ns, done);
	}
	double mean_s = 0, mean_rate = 0, s_s = 0, s_rate = 0, rest = 0;
	for (int i = 0; i < N; i++) {
		mean_s += s[i] / N;
		mean_rate += rate[i] / N;
	}
	for (int i = 0; i < N; i++) {
		s_s += (s[i] - mean_s) * (s[i] - mean_s);
		s_rate += (s[i] - mean_s) * (rate[i] - mean_rate);
	}
	double slope = s_rate / s_s;
	for (int i = 0; i < N; i++) {
		double off = rate[i] - mean_rate - slope * (s[i] - mean_s);
		rest += off * off;
	}
	assert_true(drift_line(&drift, &line));
	assert_near(line.slope_per_s, slope / mean_rate, 1e-9);
	assert_near(line.t, slope / sqrt(rest / (N - 2) / s_s), 1e-6);
}

static void too_little_says_nothing(void **state)
{
	(void)state;
	struct drift drift = { .begun = false };
	struct drift idle = { .begun = false };
	struct drift_line line;
	for (int i = 0; i < DRIFT_INTERVALS_MIN; i++) {
		drift_add(&drift, i * INTERVAL_NS, (uint64_t)(i * i));
		assert_false(drift_line(&drift, &line));
	}
	drift_add(&drift, DRIFT_INTERVALS_MIN * INTERVAL_NS, 1000);
	assert_true(drift_line(&drift, &line));
	for (int i = 0; i < 100; i++)
		drift_add(&idle, i * INTERVAL_NS, 0);
	assert_false(drift_line(&idle, &line));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_steady_pace_has_no_slope),
		cmocka_unit_test(a_pace_that_halves_is_told),
		cmocka_unit_test(the_sums_give_the_textbooks_line),
		cmocka_unit_test(too_little_says_nothing),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
