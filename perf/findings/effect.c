/* effect.c: estimates how the values of one scenario key affect a metric. */
#include "effect.h"

#include <errno.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "perf/compare/average.h"

/* A longer run would raise the latency of a buffer that was still filling. That latency is thus a
 * lower bound, which can show only that it is worse than the other side's. An overload that has not
 * shown yet is no evidence of equal latencies either. */
static void bound_unsteady(struct comparison_row *row)
{
	const struct run_set_point *points[] = { row->pair->base, row->pair->new };
	if (row->metric == NULL || points[0] == NULL || points[1] == NULL)
		return;

	for (size_t side = 0; side < 2; side++) {
		const struct point_limit *limit = &points[side]->limit;
		const enum budget_unsteady why = point_limit_unsteady(limit, row->metric);
		const bool hides_overload =
		    why != BUDGET_STEADY && limit->overloaded && row->verdict == VERDICT_EQUIVALENT;
		if (why != BUDGET_FILLING && !hides_overload)
			continue;
		row->spreads[side].ceiling.median = row->spreads[side].ceiling.high = INFINITY;
		if (row->verdict != (side == 0 ? VERDICT_IMPROVED : VERDICT_REGRESSED))
			row->verdict = VERDICT_INCONCLUSIVE;
	}
}

int effect_compare(const struct comparison_side *side, const struct comparison_options *options,
                   struct comparison *comparison, char error[RUN_SET_ERROR_BYTES])
{
	const int failure = comparison_make(side, side, options, comparison, error);
	for (size_t i = 0; failure == 0 && i < comparison->count; i++)
		bound_unsteady(&comparison->rows[i]);
	return failure;
}

struct comparison_row effect_compare_pair(const struct run_set *results,
                                          const struct comparison_options *options,
                                          const struct pair *pair, const struct metric *metric)
{
	const struct metric *const metrics[] = { metric, NULL };
	const struct comparison_side side = { .set = results };
	struct comparison_options own = *options;
	own.by = (struct comparison_by){ .points = { pair->base, pair->new } };
	own.metrics = metrics;

	struct comparison comparison;
	char ignored[RUN_SET_ERROR_BYTES];
	struct comparison_row row = { .evidence = { .base_median = NAN,
		                                    .new_median = NAN,
		                                    .change = NAN,
		                                    .low = NAN,
		                                    .high = NAN },
		                      .verdict = VERDICT_NOT_COMPARABLE };
	if (effect_compare(&side, &own, &comparison, ignored) == 0)
		row = comparison.rows[comparison.count - 1];
	comparison_free(&comparison);

	row.pair = pair;
	row.metric = metric;
	return row;
}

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

bool effect_has_value(const struct comparison_row *row, const struct comparison_row *mean)
{
	return mean == NULL || strcmp(row->pair->new_value, mean->pair->new_value) == 0;
}

/* One value of the key has a row for each setting of the other keys. Replace each mean, a copy of
 * the first such row, with their average. Errors: ENOMEM. */
static int average(struct effect *effect)
{
	const struct comparison_row **rows = (const struct comparison_row **)calloc(
	    effect->count + 1, sizeof(struct comparison_row *));
	int failure = rows != NULL ? 0 : ENOMEM;
	for (size_t i = 0; i < effect->value_count && failure == 0; i++) {
		size_t count = 0;
		for (size_t k = 0; k < effect->count; k++) {
			if (effect_has_value(effect->rows[k], &effect->means[i]))
				rows[count++] = effect->rows[k];
		}
		if (count > 1)
			failure = average_rows(effect->comparison, rows, count, &effect->means[i]);
	}
	free((void *)rows);
	return failure;
}

int64_t effect_number(const struct key *key, const char *text)
{
	struct key_value value;
	char ignored[KEYS_SENTENCE_BYTES];
	return keys_is_numeric(key) && keys_read(key, text, &value, ignored) == 0
	           ? axis_number(key, &value)
	           : -1;
}

bool effect_is_numeric(const struct comparison *comparison)
{
	for (size_t i = 0; i < comparison->count; i++) {
		const struct pair *pair = comparison->rows[i].pair;
		if (strcmp(pair->base_value, "auto") == 0 || strcmp(pair->new_value, "auto") == 0)
			return false;
	}
	return keys_is_numeric(comparison->options->by.key);
}

static int64_t number_of(const struct effect *effect, const char *text)
{
	return effect_number(effect->comparison->options->by.key, text);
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
	size_t pairs = 0;
	*effect =
	    (struct effect){ .comparison = comparison,
		             .rows = calloc(comparison->count + 1, sizeof(struct comparison_row *)),
		             .means = calloc(comparison->count + 1, sizeof(*effect->means)),
		             .numeric = effect_is_numeric(comparison) };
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
	effect->complete = effect->count == pairs;
	return average(effect);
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
		range.lower_bounds |= comparison_has_lower_bound(row);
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

struct comparison_row effect_step(const struct effect *effect, const struct comparison_row *from,
                                  const struct comparison_row *to, struct pair *pair)
{
	const struct comparison *comparison = effect->comparison;
	*pair = *to->pair;
	pair->base = from->pair->new;
	memcpy(pair->base_value, from->pair->new_value, sizeof(pair->base_value));
	return effect_compare_pair(comparison->new.set, comparison->options, pair, to->metric);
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
		const struct comparison_row *to = effect->rows[i];
		if (to->pair->base != from->pair->base)
			continue;
		const double change = (1 + to->evidence.change) / (1 + from->evidence.change) - 1;
		const double gain = from->metric->better == METRIC_MORE ? change : -change;
		if (!effect_follows(effect, from, to) && gain <= threshold)
			continue;

		struct pair pair;
		if (effect_step(effect, from, to, &pair).verdict != VERDICT_EQUIVALENT)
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
