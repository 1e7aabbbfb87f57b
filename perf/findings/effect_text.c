/* effect_text.c: turns the effect of a key on one metric into claims and a sentence. Pure. */
#include "findings_internal.h"

#include <math.h>
#include <string.h>

#include "perf/analysis/free_metric.h"

/* A sentence lists all values of a numeric key only up to this many, not counting the reference. */
enum { LISTED_MAX = 2 };

struct writer {
	struct findings *findings;
	const struct effect *effect;
	const struct key *key;
	char *text; /* of FINDING_BYTES */
};

#define APPEND(writer, ...) sentence_append((writer)->text, FINDING_BYTES, __VA_ARGS__)

static void store_mean(const struct writer *writer, const struct comparison_row *mean)
{
	const struct effect *effect = writer->effect;
	findings_claim(writer->findings, claim_of_row(CLAIM_EFFECT, writer->key, mean));
	for (size_t i = 0; i < effect->count; i++) {
		const struct pair *pair = effect->rows[i]->pair;
		if (effect_has_value(effect->rows[i], mean))
			findings_claim_points(writer->findings, pair->base->id, pair->new->id);
	}
}

static void store_row(const struct writer *writer, enum claim_kind kind,
                      const struct comparison_row *row)
{
	findings_claim(writer->findings, claim_of_row(kind, writer->key, row));
	findings_claim_points(writer->findings, row->pair->base->id, row->pair->new->id);
}

/* Append "capacity = 16", or "producers = consumers = 4" if the scenario ties two keys. */
static void add_setting(const struct writer *writer, const char *value)
{
	const struct point *planned = writer->effect->means->pair->new->planned;
	for (size_t i = 0; i < scenario_key_count; i++) {
		if (&scenario_keys[i] == writer->key ||
		    (planned != NULL && scenario_values(planned->scenario, &scenario_keys[i]) ==
		                            scenario_values(planned->scenario, writer->key)))
			APPEND(writer, "%s = ", scenario_keys[i].name);
	}
	APPEND(writer, "%s", value);
}

/* An open loop's throughput follows its arrivals, so it is not a speed. */
static bool is_speed(const struct comparison_row *row)
{
	return row->metric == metrics_find("ops_per_second") &&
	       !free_metric_is_open(row->pair->new) && !free_metric_is_open(row->pair->base);
}

/* Append "33.7x [18.6, 71.3]", for the ${first} ratio of a sentence also "as fast as monitor", and
 * then the other ${settings} and an unclear verdict, as in "(p=4, inconclusive)", or else a
 * latency's medians. */
static void add_ratio(const struct writer *writer, const struct comparison_row *row, bool first,
                      bool settings)
{
	const struct claim claim = claim_of_row(CLAIM_EFFECT, writer->key, row);
	const struct pair *pair = row->pair;
	char context[POINT_NAME_BYTES] = "", all[POINT_NAME_BYTES];
	claim_print_ratio(&claim, writer->text, FINDING_BYTES);
	if (first && is_speed(row))
		APPEND(writer, " as fast as %s", claim.values[0]);
	else if (first)
		APPEND(writer, " the %s of %s", claim.metric->label, claim.values[0]);
	if (settings)
		sentence(context, sizeof(context), "%.*s", pair->context_end - pair->context_start,
		         pair->title + pair->context_start);
	point_name_join(context + strspn(context, ", "),
	                effect_is_clear(row) ? "" : claim_verdict(&claim), all);
	if (!settings && effect_is_clear(row) && claim.metric->better == METRIC_LESS &&
	    !isnan(claim.medians[0])) {
		char medians[2][POINT_NAME_BYTES];
		findings_print_pair(claim.metric, claim.medians, claim.at_least, medians);
		sentence(all, sizeof(all), "%s -> %s", medians[0], medians[1]);
	}
	if (*all != '\0')
		APPEND(writer, " (%s)", all);
}

/* Append "engine = local is 33.7x [18.6, 71.3] as fast as monitor" for the ${first} value, and ";
 * redis is 1.32x [...]" for others. If the mean would hide an effect, give the extremes. */
static void add_value(const struct writer *writer, const struct comparison_row *mean, bool first)
{
	const struct effect_range range = effect_range(writer->effect, mean);
	const bool hides = range.clear != NULL && (range.differ || !effect_is_clear(mean));
	if (first)
		add_setting(writer, mean->pair->new_value);
	else
		APPEND(writer, "; %s", mean->pair->new_value);
	APPEND(writer, " %s ", is_speed(mean) ? "is" : "has");
	if (range.count == 1) {
		add_ratio(writer, mean, first, writer->effect->varied);
	} else if (hides && !effect_is_clear(range.lowest) && !effect_is_clear(range.highest)) {
		store_row(writer, CLAIM_EFFECT, range.clear);
		add_ratio(writer, range.clear, first, true);
	} else if (hides || range.lower_bounds) {
		store_row(writer, CLAIM_EFFECT, range.lowest);
		store_row(writer, CLAIM_EFFECT, range.highest);
		add_ratio(writer, range.lowest, first, true);
		APPEND(writer, " and %s", range.differ && !range.lower_bounds ? "up to " : "");
		add_ratio(writer, range.highest, false, true);
	} else {
		APPEND(writer, "on average ");
		add_ratio(writer, mean, first, false);
	}
}

static void store_step(const struct writer *writer, const struct comparison_row *from,
                       const struct comparison_row *to)
{
	struct pair pair = *to->pair;
	const struct comparison_row step = { &pair, to->metric, effect_step(from, to),
		                             .verdict = VERDICT_EQUIVALENT };
	pair.base = from->pair->new;
	memcpy(pair.base_value, from->pair->new_value, sizeof(pair.base_value));
	store_row(writer, CLAIM_PLATEAU, &step);
}

static void add_plateau(const struct writer *writer, const struct comparison_row *plateau)
{
	const struct effect *effect = writer->effect;
	for (size_t i = 0; i < effect->count; i++) {
		for (size_t k = 0; k < effect->count && effect_has_value(effect->rows[i], plateau);
		     k++) {
			if (effect_follows(effect, effect->rows[i], effect->rows[k]))
				store_step(writer, effect->rows[i], effect->rows[k]);
		}
	}
	APPEND(
	    writer,
	    ". The measured values above %s bring no further gain in %s (within %g %%, up to %s)",
	    plateau->pair->new_value, plateau->metric->label,
	    100 * effect->comparison->options->rules.threshold,
	    effect->means[effect->value_count - 1].pair->new_value);
}

static bool lists_values(const struct effect *effect)
{
	return !effect->numeric || effect->value_count <= LISTED_MAX;
}

/* For a long numeric sweep, name only the largest gain, the largest cost and the highest value. */
static void add_significant(const struct writer *writer)
{
	const struct effect *effect = writer->effect;
	const struct comparison_row *plateau = effect_find_plateau(effect);
	const struct comparison_row *gain = effect_strongest(effect, VERDICT_IMPROVED);
	const struct comparison_row *cost = effect_strongest(effect, VERDICT_REGRESSED);
	const struct comparison_row *last =
	    plateau != NULL ? plateau : &effect->means[effect->value_count - 1];
	size_t named = 0;
	for (const struct comparison_row *mean = effect->means; mean <= last; mean++) {
		if (lists_values(effect) || mean == gain || mean == cost || mean == last)
			add_value(writer, mean, named++ == 0);
	}
	if (plateau != NULL)
		add_plateau(writer, plateau);
}

/* The means of an effect that is not significant. */
struct observed {
	const struct comparison_row *lowest, *highest;
	double low, high; /* the ratios that enclose all their confidence intervals */
	bool equivalent;
};

static struct observed observe(const struct effect *effect)
{
	struct observed all = { effect->means, effect->means, NAN, NAN, true };
	for (size_t i = 0; i < effect->value_count; i++) {
		const struct comparison_row *mean = &effect->means[i];
		if (mean->evidence.change < all.lowest->evidence.change)
			all.lowest = mean;
		if (mean->evidence.change >= all.highest->evidence.change)
			all.highest = mean;
		all.low = fmin(all.low, 1 + mean->evidence.low);
		all.high = fmax(all.high, 1 + mean->evidence.high);
		all.equivalent &= mean->verdict == VERDICT_EQUIVALENT;
	}
	return all;
}

/* Explain why there is no verdict, and how many runs would give one. */
static void add_doubt(const struct writer *writer, const struct observed *all)
{
	const struct effect_range range = effect_range(writer->effect, NULL);
	const bool rises =
	    log1p(all->highest->evidence.change) > -log1p(all->lowest->evidence.change);
	const struct comparison_row *largest = rises ? all->highest : all->lowest;
	if (range.lower_bounds) {
		APPEND(writer,
		       ". This is inconclusive, because some figures are only lower bounds");
		return;
	}
	if (range.few_runs) {
		APPEND(writer, " (too few runs for a verdict; use --repetitions %d)",
		       STATISTICS_RUNS_MIN);
		return;
	}
	APPEND(writer, ". This is inconclusive");
	if (isnan(all->low))
		return;
	if (all->low > 1 || all->high < 1)
		APPEND(writer, ", given the number of comparisons and the threshold");
	claim_print_number(writer->text, FINDING_BYTES, ": the data allow ", all->low, "x");
	claim_print_number(writer->text, FINDING_BYTES, " to ", all->high, "x");
	if (largest->runs_needed > 0 && largest->verdict == VERDICT_INCONCLUSIVE)
		APPEND(writer, ", and a verdict on the value %s needs about %zu runs per point",
		       largest->pair->new_value, largest->runs_needed);
}

static void add_insignificant(const struct writer *writer, bool advises)
{
	const struct effect *effect = writer->effect;
	const struct observed all = observe(effect);
	const char *label = effect->means->metric->label;
	const char *how = effect->count > effect->value_count ? " on average" : "";
	const char *separator = " ";
	APPEND(writer, "Compared with ");
	add_setting(writer, effect->means->pair->base_value);
	if (all.equivalent) {
		APPEND(writer, ", no other measured value changes the %s by more than %g %%%s",
		       label, 100 * effect->comparison->options->rules.threshold, how);
		return;
	}
	APPEND(writer, ", the observed %s is%s", label, how);
	for (size_t i = 0; i < effect->value_count; i++) {
		const struct comparison_row *mean = &effect->means[i];
		if (!lists_values(effect) && mean != all.lowest && mean != all.highest)
			continue;
		claim_print_number(writer->text, FINDING_BYTES, separator,
		                   1 + mean->evidence.change, "x");
		APPEND(writer, " with %s", mean->pair->new_value);
		separator = ", ";
	}
	if (advises)
		add_doubt(writer, &all);
	else
		APPEND(writer, " (inconclusive)");
}

void effect_describe(struct findings *findings, const struct effect *effect, bool advises,
                     char text[FINDING_BYTES])
{
	const struct writer writer = { findings, effect, effect->comparison->options->by.key,
		                       text };
	if (*text != '\0')
		sentence_append(text, FINDING_BYTES, ". ");
	for (size_t i = 0; i < effect->value_count; i++)
		store_mean(&writer, &effect->means[i]);
	if (effect_is_significant(effect))
		add_significant(&writer);
	else
		add_insignificant(&writer, advises);
}
