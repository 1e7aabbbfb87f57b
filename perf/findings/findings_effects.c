/* findings_effects.c: writes one sentence on the effect of each swept key in each scenario. It uses
 * the results of `compare --by` for the metric that free_metric.h chooses. Pure. */
#include "findings_internal.h"

#include <errno.h>
#include <math.h>
#include <string.h>

#include "perf/scenario/workload.h"
#include "effect.h"

/* Limit the number of points, because pairing them takes quadratic time. */
enum { POINTS_MAX = 400 };

/* A finding lists all values of a numeric key only up to this many, not counting the reference. */
enum { LISTED_MAX = 2 };

static void add_ratio(char text[FINDING_BYTES], const char *before, double change,
                      const char *after)
{
	sentence_append(text, FINDING_BYTES, "%s%.*f%s", before, comparison_decimals(1 + change),
	                1 + change, after);
}

/* Append the ratio and its confidence interval, such as "33.7x [18.6, 71.3]". */
static void add_estimate(char text[FINDING_BYTES], const struct comparison_row *row)
{
	const bool base = row->spreads[0].ceiling.median > 0,
	           new = row->spreads[1].ceiling.median > 0;
	add_ratio(text,
	          base == new ? ""
	          : new       ? "at least "
	                      : "at most ",
	          row->evidence.change, "x");
	if (base || new || isnan(row->evidence.low) || row->evidence.paired)
		return;
	add_ratio(text, " [", row->evidence.low, "");
	add_ratio(text, ", ", row->evidence.high, "]");
}

/* Extract the other keys' settings from the title of ${pair}, without the word "simulated". */
static const char *context_of(const struct pair *pair, char text[POINT_NAME_BYTES])
{
	sentence(text, POINT_NAME_BYTES, "%.*s", pair->context_end - pair->context_start,
	         pair->title + pair->context_start);
	return text + strspn(text, ", ");
}

/* Append the other settings and an unclear verdict, such as " (p=4, inconclusive)". */
static void add_qualifiers(char text[FINDING_BYTES], const struct comparison_row *row, bool context)
{
	char settings[POINT_NAME_BYTES], all[POINT_NAME_BYTES];
	point_name_join(context ? context_of(row->pair, settings) : "",
	                effect_is_clear(row)                 ? ""
	                : row->verdict == VERDICT_EQUIVALENT ? "equivalent"
	                                                     : "inconclusive",
	                all);
	if (*all != '\0')
		sentence_append(text, FINDING_BYTES, " (%s)", all);
}

/* Append "capacity = 16", or "producers = consumers = 4" if the scenario ties two keys. */
static void add_setting(char text[FINDING_BYTES], const struct effect *effect, const char *value)
{
	const struct key *key = effect->comparison->options->by.key;
	const struct point *planned = effect->means->pair->new->planned;
	for (size_t i = 0; i < scenario_key_count; i++) {
		if (&scenario_keys[i] == key ||
		    (planned != NULL && scenario_values(planned->scenario, &scenario_keys[i]) ==
		                            scenario_values(planned->scenario, key)))
			sentence_append(text, FINDING_BYTES, "%s = ", scenario_keys[i].name);
	}
	sentence_append(text, FINDING_BYTES, "%s", value);
}

/* Append "engine = local is 33.7x [18.6, 71.3] as fast as monitor" for the ${first} value, and ";
 * redis is 1.32x [...]" for others. If the ratio depends on other keys, give its extremes. */
static void add_value(char text[FINDING_BYTES], const struct effect *effect,
                      const struct comparison_row *mean, bool first)
{
	const struct effect_range range = effect_range(effect, mean);
	const bool speed = mean->metric->better == METRIC_MORE;
	const double lowest = range.lowest->evidence.change,
	             highest = range.highest->evidence.change;
	const bool agree =
	    range.alike || (lowest * highest > 0 && 1 + highest < 1.5 * (1 + lowest));
	const bool extremes =
	    range.count > 1 &&
	    (effect_is_clear(mean) ? range.clear > 0 && !agree : range.clear > 0 || !range.alike);
	const struct comparison_row *quoted = extremes ? range.lowest : mean;
	if (first)
		add_setting(text, effect, mean->pair->new_value);
	else
		sentence_append(text, FINDING_BYTES, "; %s", mean->pair->new_value);
	sentence_append(text, FINDING_BYTES, " %s %s", speed ? "is" : "has",
	                range.count > 1 && !extremes ? "on average " : "");
	add_estimate(text, quoted);
	if (first && speed)
		sentence_append(text, FINDING_BYTES, " as fast as %s", mean->pair->base_value);
	else if (first)
		sentence_append(text, FINDING_BYTES, " the %s of %s", mean->metric->label,
		                mean->pair->base_value);
	add_qualifiers(text, quoted, extremes || (range.count == 1 && effect->varied));
	if (extremes) {
		sentence_append(text, FINDING_BYTES, " and %s",
		                range.lower_bounds || lowest == highest ? "" : "up to ");
		add_estimate(text, range.highest);
		add_qualifiers(text, range.highest, true);
	}
}

static bool lists_values(const struct effect *effect)
{
	return !effect->numeric || effect->value_count <= LISTED_MAX;
}

/* Describe the significant changes, or return false if there are none. For a long numeric sweep,
 * name only the worst value and the value at which the gain levels off (or else the best value). */
static bool add_clear(char text[FINDING_BYTES], const struct effect *effect)
{
	struct effect_plateau plateau;
	const bool levels = !lists_values(effect) && effect_find_plateau(effect, &plateau);
	const struct comparison_row *gain =
	    levels ? plateau.mean : effect_strongest(effect, VERDICT_IMPROVED);
	const struct comparison_row *cost = effect_strongest(effect, VERDICT_REGRESSED);
	const bool several = effect->count > effect->value_count;
	size_t named = 0;
	if (gain == NULL && cost == NULL)
		return false;
	for (const struct comparison_row *mean = effect->means;
	     mean < effect->means + effect->value_count; mean++) {
		if (lists_values(effect) || mean == gain || mean == cost)
			add_value(text, effect, mean, named++ == 0);
	}
	if (levels && plateau.worst != NULL)
		sentence_append(
		    text, FINDING_BYTES,
		    ". Values above %s bring no further gain, and %s is clearly worse (%s%+.0f %%)",
		    gain->pair->new_value, plateau.worst, several ? "up to " : "",
		    100 * plateau.decline);
	else if (levels)
		sentence_append(
		    text, FINDING_BYTES,
		    ". Values above %s bring no clear further gain (%s%+.0f %% to %+.0f %%)",
		    gain->pair->new_value, several ? "on average " : "", floor(100 * plateau.low),
		    ceil(100 * plateau.high));
	return true;
}

/* Append a range such as "1.2x (p=1) to 1.9x (p=4) with ipc"; without "(p=...)" if ${averaged}. */
static void add_observed(char text[FINDING_BYTES], const struct effect_range *range, bool averaged)
{
	const struct comparison_row *const ends[] = { range->lowest, range->highest };
	const bool differ = strcmp(ends[0]->pair->new_value, ends[1]->pair->new_value) != 0;
	for (size_t i = 0; i < 2 && i < range->count; i++) {
		const struct pair *pair = ends[i]->pair;
		char settings[POINT_NAME_BYTES];
		add_ratio(text, i == 0 ? " " : " to ", ends[i]->evidence.change, "x");
		if (differ)
			sentence_append(text, FINDING_BYTES, " (with %s)", pair->new_value);
		else if (range->count > 1 && !averaged && pair->context_end > pair->context_start)
			sentence_append(text, FINDING_BYTES, " (%s)", context_of(pair, settings));
	}
	if (!differ)
		sentence_append(text, FINDING_BYTES, " with %s", ends[0]->pair->new_value);
}

/* Describe an effect that is not significant: the observed ratios, their confidence interval, and
 * the number of runs that a verdict would need. */
static void add_unclear(char text[FINDING_BYTES], const struct effect *effect)
{

	bool averaged = effect->count > effect->value_count;
	for (size_t i = 0; i < effect->value_count; i++)
		averaged &= effect_range(effect, &effect->means[i]).alike;
	const struct effect_range all = effect_summarise(effect, NULL, averaged);
	const char *how = averaged ? " on average" : "";
	const struct comparison_row *largest = effect->means;
	sentence_append(text, FINDING_BYTES, "%s with ", *text ? "compared" : "Compared");
	add_setting(text, effect, largest->pair->base_value);
	if (all.equivalent == all.count) {
		sentence_append(text, FINDING_BYTES,
		                ", no other measured value changes the %s by more than %g %%%s",
		                largest->metric->label,
		                100 * effect->comparison->options->rules.threshold, how);
		return;
	}
	sentence_append(text, FINDING_BYTES, ", the observed %s is%s", largest->metric->label, how);
	for (size_t i = 0; i < effect->value_count; i++) {
		const struct effect_range range =
		    effect_summarise(effect, &effect->means[i], averaged);
		if (fabs(log1p(effect->means[i].evidence.change)) >
		    fabs(log1p(largest->evidence.change)))
			largest = &effect->means[i];
		sentence_append(text, FINDING_BYTES, "%s",
		                i > 0 && lists_values(effect) ? "," : "");
		if (i == 0 || lists_values(effect))
			add_observed(text, lists_values(effect) ? &range : &all, averaged);
	}
	if (all.lower_bounds) {
		sentence_append(
		    text, FINDING_BYTES,
		    ". This is inconclusive, because some figures are only lower bounds");
	} else if (all.few_runs) {
		sentence_append(text, FINDING_BYTES,
		                " (too few runs for a verdict; use --repetitions %d)",
		                STATISTICS_RUNS_MIN);
	} else {
		add_ratio(text,
		          all.low > 0 || all.high < 0
		              ? ". This is inconclusive, given the number of comparisons and the "
		                "threshold: the data suggest "
		              : ". This is inconclusive: the data allow ",
		          all.low, "x");
		add_ratio(text, " to ", all.high, "x");
		if (largest->runs_needed > 0 && largest->verdict == VERDICT_INCONCLUSIVE)
			sentence_append(
			    text, FINDING_BYTES,
			    ", and a verdict on the value %s needs about %zu runs per point",
			    largest->pair->new_value, largest->runs_needed);
	}
}

static void add_effect(const struct effect *effect, void *context)
{
	struct findings *findings = context;
	const struct comparison_by *by = &effect->comparison->options->by;

	const struct effect_range all = effect_range(effect, NULL);
	const struct pair *pair = all.highest->pair;
	char text[FINDING_BYTES] = "";
	/* With injected faults, omit an effect that has too few runs to be significant. Such suites
	 * are meant to count lost jobs, not to measure speed. */
	if (all.few_runs && all.clear == 0 &&
	    run_set_column(&findings->results, pair->new, "faults_done").high > 0)
		return;
	/* Separate scenarios are often unrelated, so compare them only by engine. */
	if (pair->base->scope != pair->new->scope && by->effects_only &&
	    by->key->factor != FACTOR_ENGINE)
		return;
	if (pair->base->scope != pair->new->scope)
		sentence(text, sizeof(text), "Scenarios %s and %s: ", pair->new->scenario,
		         pair->base->scenario);
	else if (findings->results.scope_count > 1)
		sentence(text, sizeof(text), "Scenario %s: ", pair->new->scenario);
	if (!add_clear(text, effect))
		add_unclear(text, effect);
	if (pair->new->planned == NULL &&
	    pair->base->scope == pair->new->scope && * pair->remark != '\0')
		sentence_append(text, sizeof(text), " (with %s, %s)", pair->new_value,
		                pair->remark);
	findings_add(findings, FINDING_ANSWER, "%s.", text);
}

void findings_add_effects_of(struct findings *findings, const struct comparison *comparison)
{
	findings->no_memory |= effect_visit(comparison, add_effect, findings) != 0;
}

/* Rank ${key} for the order of the findings; 0 if it is not swept. The engine comes first, also if
 * it differs only between scenarios; then the key with the most values. */
static size_t prominence(const struct run_set *results, const struct key *key)
{
	const struct run_set_point *values[POINTS_MAX];
	const enum factor factor = factor_of_key(key);
	size_t max = 0;
	if (factor == FACTOR_ENGINE)
		return results->all.varying & FACTOR_BIT(factor) ? SIZE_MAX : 0;
	for (size_t i = 0; i < results->scope_count && factor != FACTOR_NONE; i++) {
		const struct run_set_scope *scope = &results->scopes[i];
		const struct run_set_point *point = run_set_member(results, scope, 0);
		const size_t count =
		    point->planned != NULL
		        ? scenario_axis(point->planned->scenario, key->name)->value_count
		        : run_set_axis(results, scope, factor, values, POINTS_MAX);
		max = count > 1 && count > max && !run_set_is_probe(point) ? count : max;
	}
	/* In a tie, the worker counts rank lower, because they are seldom a suite's subject. */
	return max > 0 ? 2 * max + (key->factor != FACTOR_WORKERS) : 0;
}

void findings_add_effects(struct findings *findings)
{
	const struct comparison_side side = { .set = &findings->results };
	size_t left = 0, ranks[SCENARIO_KEYS_MAX] = { 0 };
	if (findings->results.count > POINTS_MAX) {
		findings_add(
		    findings, FINDING_ANSWER,
		    "With more than %d points, use `compare --by KEY` for the effect of a key.",
		    POINTS_MAX);
		return;
	}
	for (size_t i = 0; i < scenario_key_count; i++) {
		ranks[i] = prominence(&findings->results, &scenario_keys[i]);
		left += ranks[i] > 0;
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
		const struct comparison_options options = {
			.by = { &scenario_keys[next], .effects_only = true }, COMPARISON_DEFAULTS
		};
		struct comparison comparison;
		char error[RUN_SET_ERROR_BYTES];
		const int failure = comparison_make(&side, &side, &options, &comparison, error);
		if (failure == 0)
			findings_add_effects_of(findings, &comparison);
		else if (failure != ENOENT) /* ENOENT: only one value has runs */
			findings_add(findings, FINDING_CAVEAT,
			             "Cannot compare the values of %s: %s",
			             scenario_keys[next].name, error);
		comparison_free(&comparison);
	}
	const struct suite *plan = findings->results.plan;
	if (plan == NULL || *plan->settings.description != '\0')
		return;
	bool counts_jobs = true;
	for (size_t i = 0; i < findings->results.count; i++) {
		const struct point *planned = findings->results.points[i].planned;
		counts_jobs &= planned != NULL && workload_of_jobs(&planned->factors);
	}
	if (counts_jobs)
		sentence(findings->question, FINDING_BYTES, "Do faults lose or repeat jobs?");
	else if (*swept != '\0')
		sentence(findings->question, FINDING_BYTES, "How does the %s depend on %s?",
		         findings->results.points->free_metric->label, swept);
}
