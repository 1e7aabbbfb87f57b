/* findings_effects.c: stores the effect of each swept key in each scenario as claims, from the
 * results of `compare --by`, and has the curves described. Pure. */
#include "findings_internal.h"

#include <errno.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "perf/analysis/answer_metrics.h"
#include "perf/scenario/workload.h"
#include "sweep.h"

/* The effect on one metric. It has a separate comparison if the reference lacks that metric. */
struct candidate {
	struct effect effect;
	struct comparison_options options;
	struct comparison comparison;
	bool quoted;
};

static int candidate_init(struct candidate *candidate, const struct comparison *comparison,
                          const struct pair *model, const struct metric *metric)
{
	char ignored[RUN_SET_ERROR_BYTES];
	int failure = effect_init(&candidate->effect, comparison, model, metric);
	if (failure != 0 || candidate->effect.count > 0 ||
	    *comparison->options->by.reference != '\0')
		return failure;
	candidate->options = *comparison->options;
	candidate->options.by.needs = metric;
	if (model->base->scope == model->new->scope)
		candidate->options.by.scope = model->new->scope;
	failure =
	    effect_compare(&comparison->new, &candidate->options, &candidate->comparison, ignored);
	if (failure != 0) /* ENOENT: only one value has the metric */
		return failure == ENOENT ? 0 : failure;
	effect_fini(&candidate->effect);
	failure = effect_init(&candidate->effect, &candidate->comparison, model, metric);
	candidate->effect.complete = false;
	return failure;
}

/* Mark the significant effects on one topic as quoted, until one of them covers all points. If
 * there are none, return false, and mark the first effect that was measured. */
static bool choose(struct findings *findings, const struct comparison *comparison,
                   const struct pair *model, const struct metric *const *choices,
                   struct candidate *candidates)
{
	struct candidate *first = NULL;
	bool significant = false;
	for (size_t k = 0; k < ANSWER_CHOICES && choices[k] != NULL; k++) {
		const struct effect *effect = &candidates[k].effect;
		findings->no_memory |=
		    candidate_init(&candidates[k], comparison, model, choices[k]) != 0;
		if (effect->count == 0)
			continue;
		if (first == NULL)
			first = &candidates[k];
		candidates[k].quoted = effect_is_significant(effect);
		significant |= candidates[k].quoted;
		if (candidates[k].quoted && effect->complete)
			break;
	}
	if (!significant && first != NULL)
		first->quoted = true;
	return significant;
}

/* Whether the statements on the curves of ${model} are along ${key}. */
static bool is_described(const struct findings *findings, const struct key *key,
                         const struct pair *model)
{
	if (model->base->scope != model->new->scope ||
	    findings_statement(findings, model->new).serial == 0)
		return false;
	const enum factor axis = curve_axis(&findings->results, model->new->scope);
	return axis == factor_of_key(key) || axis == factor_whole(factor_of_key(key));
}

/* Claim all topics if any effect is significant, and otherwise only the first. */
static void add_effect(struct findings *findings, const struct comparison *comparison,
                       const struct pair *model)
{
	const struct answer_metrics metrics =
	    answer_metrics_of(comparison->new.set, model->new->scope);
	const bool faults = run_set_column(comparison->new.set, model->new, "faults_done").high > 0;
	struct candidate candidates[ANSWER_TOPICS_MAX * ANSWER_CHOICES] = { 0 };
	const size_t before = findings->claim_count;
	bool significant = false;
	for (size_t i = 0; i < metrics.count; i++)
		significant |= choose(findings, comparison, model, metrics.topics[i],
		                      &candidates[i * ANSWER_CHOICES]);
	for (size_t i = 0; i < metrics.count * ANSWER_CHOICES; i++) {
		struct effect *effect = &candidates[i].effect;
		bool quoted = candidates[i].quoted;
		/* A suite with faults and few runs is meant to count lost jobs, not to measure
		 * speed. */
		if (quoted && !significant)
			quoted = findings->claim_count == before &&
			         !(faults && effect_range(effect, NULL).few_runs);
		if (quoted)
			effect_claim(findings, effect);
		effect_fini(effect);
		comparison_free(&candidates[i].comparison);
	}

	if (is_described(findings, comparison->options->by.key, model))
		findings_defer_claims(findings);
	else if (findings->claim_count > before)
		findings_add_contrast(findings, comparison, model);
}

void findings_add_effects_of(struct findings *findings, const struct comparison *comparison)
{
	const struct comparison_by *by = &comparison->options->by;
	const bool only_between = by->quoted != NULL && by->scope == NULL;
	for (size_t i = 0; i < comparison->count; i++) {
		const struct pair *pair = comparison->rows[i].pair;
		size_t first = 0;
		if (pair->base == NULL || run_set_is_probe(pair->new) ||
		    (only_between && pair->base->scope == pair->new->scope))
			continue;
		while (!effect_same_scenarios(comparison->rows[first].pair, pair))
			first++;
		if (first == i)
			add_effect(findings, comparison, pair);
	}
}

/* The number of values that ${key} has in ${scope}; 0 in a search. */
static size_t count_values(const struct run_set *results, const struct run_set_scope *scope,
                           const struct key *key)
{
	const struct run_set_point *values[SWEEP_POINTS_MAX],
	    *point = run_set_member(results, scope, 0);
	if (factor_of_key(key) == FACTOR_NONE || run_set_is_probe(point))
		return 0;
	if (point->planned != NULL)
		return scenario_axis(point->planned->scenario, key->name)->value_count;
	return run_set_axis(results, scope, factor_of_key(key), values, SWEEP_POINTS_MAX);
}

static size_t count_swept_keys(const struct run_set *results, const struct run_set_scope *scope)
{
	size_t count = 0;
	for (size_t i = 0; i < scenario_key_count; i++)
		count += count_values(results, scope, &scenario_keys[i]) > 1;
	return count;
}

/* Add the effect of ${key} within ${scope}, or between scenarios if that is NULL. */
static void compare_values(struct findings *findings, const struct key *key,
                           const struct run_set_scope *scope)
{
	const struct comparison_side side = { .set = &findings->results };
	const struct answer_metrics metrics =
	    answer_metrics_of(side.set, scope != NULL ? scope : &side.set->all);
	struct comparison_options options = { .by = { key, .scope = scope, .quoted = &metrics },
		                              COMPARISON_DEFAULTS };
	struct comparison comparison;
	char error[RUN_SET_ERROR_BYTES];
	if ((scope != NULL ? scope->count : side.set->count) > SWEEP_POINTS_MAX) {
		findings_add(
		    findings, FINDING_LIMIT,
		    "With more than %d points, use `compare --by KEY` for the effect of a key.",
		    SWEEP_POINTS_MAX);
		return;
	}
	if (scope != NULL)
		options.rules.alpha /= (double)count_swept_keys(side.set, scope);
	const int failure = effect_compare(&side, &options, &comparison, error);
	if (failure == 0)
		findings_add_effects_of(findings, &comparison);
	else if (failure != ENOENT) /* ENOENT: only one value has runs */
		findings_add(findings, FINDING_CAVEAT, "Cannot compare the values of %s: %s",
		             key->name, error);
	comparison_free(&comparison);
}

/* Each scenario is a separate family of tests, so that its claims do not depend on the others. */
static void add_key(struct findings *findings, const struct key *key)
{
	const struct run_set *results = &findings->results;
	for (size_t i = 0; i < results->scope_count; i++) {
		if (count_values(results, &results->scopes[i], key) > 1 &&
		    !findings_key_is_ignored(findings, &results->scopes[i], key))
			compare_values(findings, key, &results->scopes[i]);
	}
	/* Separate scenarios are often unrelated, so compare them only by engine. */
	if (key->factor == FACTOR_ENGINE && results->scope_count > 1)
		compare_values(findings, key, NULL);
}

/* Rank ${key} for the order of the findings; 0 if it is not swept. The engine comes first, also if
 * it differs only between scenarios; then the key with the most values. */
static size_t prominence(const struct run_set *results, const struct key *key)
{
	const enum factor factor = factor_of_key(key);
	size_t max = 0;
	if (factor == FACTOR_ENGINE)
		return results->all.varying & FACTOR_BIT(factor) ? SIZE_MAX - 1 : 0;
	for (size_t i = 0; i < results->scope_count; i++)
		max = MAX(max, count_values(results, &results->scopes[i], key));
	/* In a tie, the worker counts rank lower, because they are seldom a suite's subject. */
	return max > 1 ? 2 * max + (key->factor != FACTOR_WORKERS) : 0;
}

/* The summary lists the overloaded points, which the statements on their curves may all have. */
static void unlist_overloads(struct findings *findings)
{
	const struct run_set *results = &findings->results;
	for (size_t i = 0; i < results->count; i++) {
		const struct run_set_point *point = &results->points[i];
		if (point->limit.overloaded && !findings_statement(findings, point).listed)
			return;
	}
	for (size_t i = 0; i < findings->claim_count; i++) {
		if (findings->claims[i].kind == CLAIM_OVERLOAD)
			findings_unlist(findings, findings->claims[i].finding);
	}
}

void findings_add_effects(struct findings *findings)
{
	const struct suite *plan = findings->results.plan;
	size_t left = 0, ranks[SCENARIO_KEYS_MAX] = { 0 };
	if (run_set_is_against(&findings->results) || findings->results.is_shard)
		return;
	findings->statements = calloc(findings->results.count + 1, sizeof(struct statement));
	findings->no_memory |= findings->statements == NULL;
	if (findings->no_memory)
		return;

	findings_add_curves(findings);
	unlist_overloads(findings);
	findings_add_ranges(findings);
	findings_add_limits(findings);
	for (size_t i = 0; i < scenario_key_count; i++) {
		ranks[i] = prominence(&findings->results, &scenario_keys[i]);
		left += ranks[i] > 0;
		if (plan == NULL || strcmp(plan->settings.answer_key, scenario_keys[i].name) != 0)
			continue;
		if (ranks[i] > 0)
			ranks[i] = SIZE_MAX;
		else
			findings_add(findings, FINDING_CAVEAT,
			             "answer_key names %s, but no scenario sweeps it.",
			             scenario_keys[i].name);
	}
	char swept[FINDING_BYTES] = "";
	while (left-- > 0) {
		size_t next = 0;
		for (size_t i = 1; i < scenario_key_count; i++)
			next = ranks[i] > ranks[next] ? i : next;

		sentence_append(swept, sizeof(swept), "%s%s",
		                *swept == '\0' ? ""
		                : left > 0     ? ", "
		                               : " and ",
		                scenario_keys[next].name);
		ranks[next] = 0;
		add_key(findings, &scenario_keys[next]);
	}
	if (plan == NULL || *plan->settings.description != '\0')
		return;
	bool counts_jobs = true, has_faults = true;
	for (size_t i = 0; i < findings->results.count; i++) {
		const struct point *planned = findings->results.points[i].planned;
		counts_jobs &= planned != NULL && workload_of_jobs(&planned->factors);
		has_faults &= planned != NULL && planned->factors.producers > 0 &&
		              strcmp(planned->factors.faults, "none") != 0;
	}
	const struct run_set *results = &findings->results;
	if (counts_jobs || (has_faults && !answer_metrics_of(results, &results->all).named))
		sentence(findings->question, FINDING_BYTES, "Do faults lose or repeat jobs?");
	else if (*swept != '\0')
		sentence(findings->question, FINDING_BYTES, "How does the %s depend on %s?",
		         answer_metrics_main(results, &results->all)->label, swept);
}
