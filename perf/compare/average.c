/* average.c: reduces each repetition to one geometric mean per side, and compares those. */
#include "average.h"

#include <errno.h>
#include <math.h>
#include <stdlib.h>
#include <sys/param.h>

/* Assume that runs vary by at least 5 %, because a few runs may agree closely by chance. */
static const double deviation_min = 0.05;

static size_t count_rounds(const struct evidence *evidence)
{
	if (evidence->method == METHOD_PAIRS)
		return evidence->pairs;
	return MIN(evidence->base_n, evidence->new_n);
}

/* Compare two samples on a log scale, and sort them. Drop their extremes if those cause most of the
 * variance. */
static struct statistics_shift robust_shift(double *base, double *new, size_t rounds)
{
	const struct statistics_shift whole = statistics_shift(base, rounds, new, rounds);

	statistics_sort(base, rounds);
	statistics_sort(new, rounds);
	const struct statistics_shift trimmed = statistics_shift_trimmed(base, rounds, new, rounds);
	return trimmed.deviation < whole.deviation / 2 ? trimmed : whole;
}

/* Set the shifts of ${mean}, and its confidence interval, widened to include its change. */
static int set_interval(const struct comparison_row *const *rows, size_t count,
                        struct evidence *mean)
{
	const size_t rounds = mean->base_n;
	double *base = calloc(3 * rounds + 1, sizeof(*base));
	if (base == NULL)
		return ENOMEM;

	double *new = base + rounds, *logs = new + rounds;
	for (size_t k = 0; k < rounds; k++) {
		base[k] = new[k] = 1;
		for (size_t i = 0; i < count; i++) {
			base[k] *= pow(rows[i]->runs[0][k], 1 / (double)count);
			new[k] *= pow(rows[i]->runs[1][k], 1 / (double)count);
		}
		logs[k] = new[k] == base[k] ? 0 : log(new[k] / base[k]);
	}
	if (mean->method == METHOD_PAIRS)
		mean->of_pairs = statistics_shift_paired(logs, rounds);
	mean->shift = robust_shift(base, new, rounds);
	free(base);

	const bool exact = mean->method == METHOD_SEEDS;
	double low, high;
	statistics_shift_interval(verdict_shift(mean), STATISTICS_LEVEL, &low, &high);
	mean->low = exact || low - 1 > mean->change ? mean->change : low - 1;
	mean->high = exact || high - 1 < mean->change ? mean->change : high - 1;
	return 0;
}

int average_rows(const struct comparison *comparison, const struct comparison_row *const *rows,
                 size_t count, struct comparison_row *mean)
{
	struct evidence all = { .base_n = count_rounds(&rows[0]->evidence),
		                .base_median = NAN,
		                .new_median = NAN,
		                .p_corrected = NAN,
		                .p_trimmed = NAN,
		                .p_suite = NAN,
		                .method = rows[0]->evidence.method };
	bool lower_bounds = false;
	for (size_t i = 0; i < count; i++) {
		const struct evidence *own = &rows[i]->evidence;
		all.base_n = all.new_n = MIN(all.base_n, count_rounds(own));
		all.change += log1p(own->change) / (double)count;
		all.noise_floor = fmax(all.noise_floor, fmax(own->noise_floor, own->clock_floor));
		if (own->method != all.method)
			all.method = METHOD_UNPAIRED;
		lower_bounds |= comparison_has_lower_bound(rows[i]);
	}
	all.change = expm1(all.change);
	if (set_interval(rows, count, &all) != 0)
		return ENOMEM;

	const size_t tests = MAX(comparison->tests / count, 1);
	const double deviation = deviation_min / sqrt((double)count);
	all.p_separated = statistics_shift_test(&all.shift, deviation) * (double)tests;
	if (all.method == METHOD_PAIRS)
		all.p_corrected = statistics_shift_test(&all.of_pairs, deviation) * (double)tests;

	const struct verdict_rules *rules = &comparison->options->rules;
	mean->evidence = all;
	mean->runs_needed = verdict_runs_needed(&all, rules, tests);
	mean->verdict = VERDICT_INCONCLUSIVE;
	if (!lower_bounds && !isnan(all.low))
		mean->verdict =
		    verdict_judge(&all, mean->metric->better, rules, tests, mean->reason);
	return 0;
}
