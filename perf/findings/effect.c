/* effect.c: estimates how the values of one scenario key affect a metric. */
#include "effect.h"

#include <errno.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

static bool is_relevant(const struct comparison_row *row)
{
	return isfinite(row->evidence.change) && row->evidence.base_median > 0 &&
	       row->metric == row->pair->new->free_metric &&
	       row->metric == row->pair->base->free_metric && !run_set_is_probe(row->pair->new);
}

static bool belong_together(const struct comparison_row *row, const struct comparison_row *model)
{
	return is_relevant(row) && row->metric == model->metric &&
	       row->pair->new->scope == model->pair->new->scope &&
	       row->pair->base->scope == model->pair->base->scope;
}

/* The index in ${effect}->means of ${row}'s value of the key; value_count if it is absent. */
static size_t index_of(const struct effect *effect, const struct comparison_row *row)
{
	size_t index = 0;
	while (index < effect->value_count &&
	       strcmp(effect->means[index].pair->new_value, row->pair->new_value) != 0)
		index++;
	return index;
}

/* Assume that runs vary by at least 5 %, because a few runs may agree closely by chance. */
static const double deviation_min = 0.05;

/* Ratios within this factor of each other count as alike, even if they differ significantly. */
static const double alike_factor = 1.25;

/* Compare two samples on a log scale. Drop their extremes if those cause most of the variance. */
static struct statistics_shift robust_shift(const double *base, const double *new, size_t runs)
{
	double sorted[2][EVIDENCE_ROUNDS];
	for (size_t side = 0; side < 2; side++) {
		memcpy(sorted[side], side == 0 ? base : new, runs * sizeof(double));
		statistics_sort(sorted[side], runs);
	}
	const struct statistics_shift whole = statistics_shift(base, runs, new, runs);
	const struct statistics_shift trimmed =
	    statistics_shift_trimmed(sorted[0], runs, sorted[1], runs);
	return trimmed.deviation < whole.deviation / 2 ? trimmed : whole;
}

/* Set the confidence interval of ${evidence}, widened to include the observed change. */
static void set_interval(struct evidence *evidence)
{
	double low, high;
	statistics_shift_interval(&evidence->shift, STATISTICS_LEVEL, &low, &high);
	evidence->low = evidence->paired || low - 1 > evidence->change ? evidence->change : low - 1;
	evidence->high =
	    evidence->paired || high - 1 < evidence->change ? evidence->change : high - 1;
}

static bool has_value(const struct comparison_row *row, const struct comparison_row *mean)
{
	return mean == NULL || strcmp(row->pair->new_value, mean->pair->new_value) == 0;
}

/* One value of the key has a row for each setting of the other keys. Replace ${mean}, a copy of the
 * first such row, with their geometric mean, which can be significant when no single row is. */
static void average(const struct effect *effect, struct comparison_row *mean)
{
	const struct comparison *comparison = effect->comparison;
	const struct effect_range range = effect_range(effect, mean);
	const double count = (double)range.count;
	struct evidence all = {
		.p_corrected = NAN, .p_trimmed = NAN, .p_suite = NAN, .paired = true
	};
	size_t runs = EVIDENCE_ROUNDS;
	if (range.count == 1)
		return;
	for (size_t k = 0; k < EVIDENCE_ROUNDS; k++)
		all.rounds[0][k] = all.rounds[1][k] = 1;
	for (size_t i = 0; i < effect->count; i++) {
		const struct evidence *own = &effect->rows[i]->evidence;
		if (!has_value(effect->rows[i], mean))
			continue;
		runs = MIN(runs, MIN(own->base_n, own->new_n));
		for (size_t k = 0; k < 2 * runs; k++)
			all.rounds[k % 2][k / 2] *= pow(own->rounds[k % 2][k / 2], 1 / count);

		all.change += log1p(own->change) / count;
		all.paired &= own->paired;
		all.noise_floor = fmax(all.noise_floor, fmax(own->noise_floor, own->clock_floor));
	}
	const size_t tests = MAX(comparison->tests / range.count, 1);
	all.base_n = all.new_n = runs;

	all.shift = robust_shift(all.rounds[0], all.rounds[1], runs);
	all.change = expm1(all.change);
	all.p_separated =
	    statistics_shift_test(&all.shift, deviation_min / sqrt(count)) * (double)tests;
	set_interval(&all);
	mean->evidence = all;
	mean->runs_needed = verdict_runs_needed(&all, &comparison->options->rules, tests);
	mean->verdict = range.lower_bounds || isnan(all.low)
	                    ? VERDICT_INCONCLUSIVE
	                    : verdict_judge(&all, mean->metric->better, &comparison->options->rules,
	                                    tests, mean->reason);
}

/* Fill ${effect} from the rows with the same scenarios and metric as ${first}. Returns false if
 * such a row precedes ${first}, because the group has then been handled already. */
static bool gather(struct effect *effect, const struct comparison_row *first)
{
	const struct comparison *comparison = effect->comparison;
	effect->count = effect->value_count = 0;
	for (size_t i = 0; i < comparison->count; i++) {
		const struct comparison_row *row = &comparison->rows[i];
		if (!belong_together(row, first))
			continue;
		if (row < first)
			return false;
		effect->rows[effect->count++] = row;
		if (index_of(effect, row) == effect->value_count)
			effect->means[effect->value_count++] = *row;
	}
	for (size_t i = 0; i < effect->value_count; i++)
		average(effect, &effect->means[i]);
	effect->varied = first->pair->new->scope->count > effect->value_count + 1;
	return true;
}

int effect_visit(const struct comparison *comparison,
                 void (*visit)(const struct effect *effect, void *context), void *context)
{
	const struct key *key = comparison->options->by.key;
	struct effect effect = { .comparison = comparison,
		                 .rows =
		                     calloc(comparison->count + 1, sizeof(struct comparison_row *)),
		                 .means = calloc(comparison->count + 1, sizeof(*effect.means)),
		                 .numeric =
		                     keys_is_quantity(key) || key->type == KEY_DISTRIBUTION };
	const int failure = effect.rows != NULL && effect.means != NULL ? 0 : ENOMEM;
	for (size_t i = 0; i < comparison->count && failure == 0; i++) {
		if (is_relevant(&comparison->rows[i]) && gather(&effect, &comparison->rows[i]))
			visit(&effect, context);
	}
	free(effect.rows);
	free(effect.means);
	return failure;
}

bool effect_is_clear(const struct comparison_row *row)
{
	return row->verdict == VERDICT_IMPROVED || row->verdict == VERDICT_REGRESSED;
}

struct effect_range effect_summarise(const struct effect *effect, const struct comparison_row *mean,
                                     bool of_means)
{
	struct effect_range range = { .low = NAN, .high = NAN };
	double errors = 0; /* the sum of the standard errors of the logarithms */
	for (size_t i = 0; i < (of_means ? effect->value_count : effect->count); i++) {
		const struct comparison_row *row = of_means ? &effect->means[i] : effect->rows[i];
		const struct evidence *evidence = &row->evidence;
		if (!has_value(row, mean))
			continue;
		if (range.lowest == NULL || evidence->change < range.lowest->evidence.change)
			range.lowest = row;
		if (range.highest == NULL || evidence->change >= range.highest->evidence.change)
			range.highest = row;
		range.low = fmin(range.low, evidence->low);
		range.high = fmax(range.high, evidence->high);
		range.count++;
		errors += (log1p(evidence->high) - log1p(evidence->low)) / 4;
		range.clear += effect_is_clear(row);
		range.equivalent += row->verdict == VERDICT_EQUIVALENT;
		range.few_runs |= !evidence->paired &&
		                  MIN(evidence->base_n, evidence->new_n) < STATISTICS_RUNS_MIN;
		range.lower_bounds |=
		    row->spreads[0].ceiling.high > 0 || row->spreads[1].ceiling.high > 0;
	}
	/* `chance` is the gap between the highest and lowest of n ratios that noise alone can
	 * explain: each seldom strays by more than sqrt(2 ln n) standard errors. */
	const double count = (double)range.count,
	             chance = 2 * sqrt(2 * log(count)) * errors / count;
	range.alike = range.count > 0 && !range.lower_bounds && isfinite(errors) &&
	              log1p(range.highest->evidence.change) - log1p(range.lowest->evidence.change) <
	                  fmax(chance, log(alike_factor));
	return range;
}

struct effect_range effect_range(const struct effect *effect, const struct comparison_row *mean)
{
	return effect_summarise(effect, mean, false);
}

const struct comparison_row *effect_strongest(const struct effect *effect, enum verdict verdict)
{
	const struct comparison_row *strongest = NULL;
	double largest = 0;
	for (size_t i = 0; i < effect->count + effect->value_count; i++) {
		const struct comparison_row *row =
		    i < effect->count ? effect->rows[i] : &effect->means[i - effect->count];
		const double size = fabs(log1p(row->evidence.change));
		if (row->verdict == verdict && size > largest) {
			strongest = &effect->means[index_of(effect, row)];
			largest = size;
		}
	}
	return strongest;
}

/* Estimate the change from row ${from} to row ${to}, which must have the same reference. */
static struct evidence step_between(const struct comparison_row *from,
                                    const struct comparison_row *to)
{
	const struct evidence *a = &from->evidence, *b = &to->evidence;
	const size_t runs = MIN(MIN(a->new_n, b->new_n), EVIDENCE_ROUNDS);
	struct evidence step = { .change = (1 + b->change) / (1 + a->change) - 1,
		                 .paired = a->paired && b->paired };
	step.shift = robust_shift(a->rounds[1], b->rounds[1], runs);
	set_interval(&step);
	return step;
}

/* Whether ${to} is not clearly better than ${from} by more than ${factor}. If it is clearly worse,
 * and the worst so far, record that in ${plateau}. */
static bool is_level(const struct comparison_row *from, const struct comparison_row *to,
                     double factor, struct effect_plateau *plateau)
{
	const struct evidence step = step_between(from, to);
	const double size = fabs(log1p(step.change));
	const bool clear = (step.low > 0 || step.high < 0) && size > log(factor);
	const bool better = (step.change > 0) == (from->metric->better == METRIC_MORE);
	if (clear && !better && size > log(alike_factor) && size > fabs(log1p(plateau->decline))) {
		plateau->worst = to->pair->new_value;
		plateau->decline = step.change;
	}
	return !isnan(step.low) && !(better && (clear || size > log(factor * alike_factor)));
}

/* Whether no key value after ${from} is much better, either on average or in any single row. */
static bool is_plateau(const struct effect *effect, const struct comparison_row *from,
                       struct effect_plateau *plateau)
{
	const double threshold = effect->comparison->options->rules.threshold;
	bool level = true;
	*plateau = (struct effect_plateau){ from, .low = NAN, .high = NAN };
	for (const struct comparison_row *to = from + 1; to < effect->means + effect->value_count;
	     to++) {
		const struct evidence step = step_between(from, to);
		level &= is_level(from, to, 1 + threshold, plateau);
		plateau->low = fmin(plateau->low, step.low);
		plateau->high = fmax(plateau->high, step.high);
	}
	for (size_t i = 0; i < effect->count && level; i++) {
		const struct comparison_row *row = effect->rows[i];
		for (size_t k = i + 1; k < effect->count && has_value(row, from); k++) {
			if (effect->rows[k]->pair->base == row->pair->base)
				level &= is_level(row, effect->rows[k], alike_factor, plateau);
		}
	}
	return level && !isnan(plateau->low);
}

/* Whether the key's values ascend, and all have the same number of rows. */
static bool is_series(const struct effect *effect)
{
	const struct key *key = effect->comparison->options->by.key;
	int64_t previous = -1;
	for (size_t i = 0; i < effect->value_count; i++) {
		struct key_value value;
		char wrong[KEYS_SENTENCE_BYTES];
		if (keys_read(key, effect->means[i].pair->new_value, &value, wrong) != 0 ||
		    axis_number(key, &value) <= previous ||
		    effect_range(effect, &effect->means[i]).count * effect->value_count !=
		        effect->count)
			return false;
		previous = axis_number(key, &value);
	}
	return true;
}

bool effect_find_plateau(const struct effect *effect, struct effect_plateau *plateau)
{
	const bool usable = !effect_range(effect, NULL).lower_bounds && is_series(effect);
	for (size_t i = 0; usable && i < effect->value_count; i++) {
		if (effect->means[i].verdict == VERDICT_IMPROVED &&
		    is_plateau(effect, &effect->means[i], plateau))
			return true;
	}
	return false;
}
