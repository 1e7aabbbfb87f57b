/* effect.c: estimates how the values of one scenario key affect a metric. */
#include "effect.h"

#include <errno.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

bool effect_same_scenarios(const struct pair *a, const struct pair *b)
{
	return a->base != NULL && b->base != NULL && a->new->scope == b->new->scope &&
	       a->base->scope == b->base->scope;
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

/* The method for an estimate that combines two others. */
static enum method common_method(enum method a, enum method b)
{
	return a == b ? a : METHOD_UNPAIRED;
}

/* The number of values in the rounds of ${evidence}. */
static size_t count_rounds(const struct evidence *evidence)
{
	const size_t runs = MIN(evidence->base_n, evidence->new_n);
	return MIN(evidence->method == METHOD_PAIRS ? evidence->pairs : runs, EVIDENCE_ROUNDS);
}

static struct statistics_shift paired_shift(const double *base, const double *new, size_t runs)
{
	double logs[EVIDENCE_ROUNDS];
	for (size_t i = 0; i < runs; i++)
		logs[i] = new[i] == base[i] ? 0 : log(new[i] / base[i]);
	return statistics_shift_paired(logs, runs);
}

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

/* Set the shifts of ${evidence}, and its confidence interval, widened to include its change. */
static void set_interval(struct evidence *evidence, const double *base, const double *new,
                         size_t runs)
{
	const bool exact = evidence->method == METHOD_SEEDS;
	double low, high;
	evidence->shift = robust_shift(base, new, runs);
	if (evidence->method == METHOD_PAIRS)
		evidence->of_pairs = paired_shift(base, new, runs);
	statistics_shift_interval(verdict_shift(evidence), STATISTICS_LEVEL, &low, &high);
	evidence->low = exact || low - 1 > evidence->change ? evidence->change : low - 1;
	evidence->high = exact || high - 1 < evidence->change ? evidence->change : high - 1;
}

bool effect_has_value(const struct comparison_row *row, const struct comparison_row *mean)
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
	struct evidence all = { .base_median = NAN,
		                .new_median = NAN,
		                .p_corrected = NAN,
		                .p_trimmed = NAN,
		                .p_suite = NAN,
		                .method = mean->evidence.method };
	size_t runs = EVIDENCE_ROUNDS;
	if (range.count == 1)
		return;
	for (size_t k = 0; k < EVIDENCE_ROUNDS; k++)
		all.rounds[0][k] = all.rounds[1][k] = 1;
	for (size_t i = 0; i < effect->count; i++) {
		const struct evidence *own = &effect->rows[i]->evidence;
		if (!effect_has_value(effect->rows[i], mean))
			continue;
		runs = MIN(runs, count_rounds(own));
		for (size_t k = 0; k < 2 * runs; k++)
			all.rounds[k % 2][k / 2] *= pow(own->rounds[k % 2][k / 2], 1 / count);

		all.change += log1p(own->change) / count;
		all.method = common_method(all.method, own->method);
		all.noise_floor = fmax(all.noise_floor, fmax(own->noise_floor, own->clock_floor));
	}
	const size_t tests = MAX(comparison->tests / range.count, 1);
	all.base_n = all.new_n = runs;

	all.change = expm1(all.change);
	set_interval(&all, all.rounds[0], all.rounds[1], runs);
	all.p_separated =
	    statistics_shift_test(&all.shift, deviation_min / sqrt(count)) * (double)tests;
	if (all.method == METHOD_PAIRS)
		all.p_corrected =
		    statistics_shift_test(&all.of_pairs, deviation_min / sqrt(count)) *
		    (double)tests;
	mean->evidence = all;
	mean->runs_needed = verdict_runs_needed(&all, &comparison->options->rules, tests);
	mean->verdict = range.lower_bounds || isnan(all.low)
	                    ? VERDICT_INCONCLUSIVE
	                    : verdict_judge(&all, mean->metric->better, &comparison->options->rules,
	                                    tests, mean->reason);
}

/* A value of the compared key as a number; -1 if it is a word. */
static int64_t number_of(const struct effect *effect, const char *text)
{
	const struct key *key = effect->comparison->options->by.key;
	struct key_value value;
	char ignored[KEYS_SENTENCE_BYTES];
	return effect->numeric && keys_read(key, text, &value, ignored) == 0
	           ? axis_number(key, &value)
	           : -1;
}

static void insert_value(struct effect *effect, const struct comparison_row *row)
{
	const int64_t number = number_of(effect, row->pair->new_value);
	struct comparison_row *at = effect->means + effect->value_count++;
	for (; at > effect->means && number_of(effect, at[-1].pair->new_value) > number; at--)
		*at = at[-1];
	*at = *row;
}

int effect_init(struct effect *effect, const struct comparison *comparison,
                const struct pair *model, const struct metric *metric)
{
	const struct key *key = comparison->options->by.key;
	size_t pairs = 0;
	*effect =
	    (struct effect){ .comparison = comparison,
		             .rows = calloc(comparison->count + 1, sizeof(struct comparison_row *)),
		             .means = calloc(comparison->count + 1, sizeof(*effect->means)),
		             .numeric = keys_is_numeric(key) };
	if (effect->rows == NULL || effect->means == NULL)
		return ENOMEM;
	for (size_t i = 0; i < comparison->count; i++) {
		const struct comparison_row *row = &comparison->rows[i];
		if (!effect_same_scenarios(row->pair, model))
			continue;
		pairs += i == 0 || row[-1].pair != row->pair;
		if (row->metric != metric || !isfinite(row->evidence.change) ||
		    row->evidence.base_median <= 0)
			continue;
		effect->rows[effect->count++] = row;
		if (index_of(effect, row) == effect->value_count)
			insert_value(effect, row);
	}
	for (size_t i = 0; i < effect->value_count; i++)
		average(effect, &effect->means[i]);
	effect->varied = model->context_end > model->context_start;
	effect->complete = effect->count == pairs;
	return 0;
}

void effect_fini(struct effect *effect)
{
	free(effect->rows);
	free(effect->means);
}

bool effect_is_clear(const struct comparison_row *row)
{
	return row->verdict == VERDICT_IMPROVED || row->verdict == VERDICT_REGRESSED;
}

static double size_of(const struct comparison_row *row)
{
	return fabs(log1p(row->evidence.change));
}

struct effect_range effect_range(const struct effect *effect, const struct comparison_row *mean)
{
	const double threshold = effect->comparison->options->rules.threshold;
	struct effect_range range = { .count = 0 };
	for (size_t i = 0; i < effect->count; i++) {
		const struct comparison_row *row = effect->rows[i];
		const struct evidence *evidence = &row->evidence;
		if (!effect_has_value(row, mean))
			continue;
		if (range.lowest == NULL || evidence->change < range.lowest->evidence.change)
			range.lowest = row;
		if (range.highest == NULL || evidence->change >= range.highest->evidence.change)
			range.highest = row;
		range.count++;
		if (effect_is_clear(row) &&
		    (range.clear == NULL || size_of(row) > size_of(range.clear)))
			range.clear = row;
		range.few_runs |= evidence->method != METHOD_SEEDS &&
		                  MIN(evidence->base_n, evidence->new_n) < STATISTICS_RUNS_MIN;
		range.lower_bounds |=
		    row->spreads[0].ceiling.high > 0 || row->spreads[1].ceiling.high > 0;
	}
	range.differ = range.count > 1 && 1 + range.highest->evidence.low >
	                                      (1 + range.lowest->evidence.high) * (1 + threshold);
	return range;
}

const struct comparison_row *effect_strongest(const struct effect *effect, enum verdict verdict)
{
	const struct comparison_row *strongest = NULL;
	double largest = 0;
	for (size_t i = 0; i < effect->count + effect->value_count; i++) {
		const struct comparison_row *row =
		    i < effect->count ? effect->rows[i] : &effect->means[i - effect->count];
		const double size = size_of(row);
		const struct comparison_row *mean = &effect->means[index_of(effect, row)];
		/* Of equal changes, take the lowest value. */
		if (row->verdict == verdict &&
		    (size > largest || (size == largest && mean < strongest))) {
			strongest = mean;
			largest = size;
		}
	}
	return strongest;
}

bool effect_is_significant(const struct effect *effect)
{
	return effect_strongest(effect, VERDICT_IMPROVED) != NULL ||
	       effect_strongest(effect, VERDICT_REGRESSED) != NULL;
}

struct evidence effect_step(const struct comparison_row *from, const struct comparison_row *to)
{
	const struct evidence *a = &from->evidence, *b = &to->evidence;
	const size_t runs = MIN(count_rounds(a), count_rounds(b));
	struct evidence step = { .base_median = a->new_median,
		                 .new_median = b->new_median,
		                 .change = (1 + b->change) / (1 + a->change) - 1,
		                 .method = common_method(a->method, b->method) };
	set_interval(&step, a->rounds[1], b->rounds[1], runs);
	return step;
}

bool effect_follows(const struct effect *effect, const struct comparison_row *from,
                    const struct comparison_row *to)
{
	return to->pair->base == from->pair->base &&
	       number_of(effect, to->pair->new_value) > number_of(effect, from->pair->new_value);
}

/* Whether all higher values of the key are equivalent to that of ${from}, and no lower one looks
 * better. */
static bool is_level(const struct effect *effect, const struct comparison_row *from)
{
	const double threshold = effect->comparison->options->rules.threshold;
	size_t higher = 0;
	for (size_t i = 0; i < effect->count; i++) {
		if (effect->rows[i]->pair->base != from->pair->base)
			continue;
		const struct evidence step = effect_step(from, effect->rows[i]);
		const double gain =
		    from->metric->better == METRIC_MORE ? step.change : -step.change;
		if (!effect_follows(effect, from, effect->rows[i]) && gain <= threshold)
			continue;
		if (!(step.low >= -threshold && step.high <= threshold))
			return false;
		higher++;
	}
	return index_of(effect, from) + 1 + higher == effect->value_count;
}

/* Neighbouring values such as 31 and 32 are equivalent even under linear scaling, so a plateau must
 * extend to twice its first value. */
const struct comparison_row *effect_find_plateau(const struct effect *effect)
{
	const struct comparison_row *last = &effect->means[effect->value_count - 1];
	if (!effect->complete || effect_range(effect, NULL).lower_bounds)
		return NULL;
	for (const struct comparison_row *mean = effect->means; mean < last; mean++) {
		const int64_t number = number_of(effect, mean->pair->new_value);
		bool level = mean->verdict == VERDICT_IMPROVED &&
		             number > number_of(effect, mean->pair->base_value) &&
		             number <= number_of(effect, last->pair->new_value) / 2;
		for (size_t i = 0; i < effect->count && level; i++)
			level = !effect_has_value(effect->rows[i], mean) ||
			        is_level(effect, effect->rows[i]);
		if (level)
			return mean;
	}
	return NULL;
}
