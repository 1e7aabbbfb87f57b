/* effect_claims.c: stores the effect of a key on one metric as claims of answer.json. Pure. */
#include "findings_internal.h"

/* A numeric sweep with more values than this, not counting the reference, is a long one. */
enum { SHORT_SWEEP_MAX = 2 };

static void store(struct findings *findings, const struct effect *effect, enum claim_kind kind,
                  const struct comparison_row *row)
{
	struct claim claim = claim_of_row(kind, effect->comparison->options->by.key, row);
	claim.finding = findings_statement(findings, row->pair->new).serial;
	findings_claim(findings, claim);
}

static void claim_mean(struct findings *findings, const struct effect *effect,
                       const struct comparison_row *mean)
{
	store(findings, effect, CLAIM_EFFECT, mean);
	for (size_t i = 0; i < effect->count; i++) {
		const struct pair *pair = effect->rows[i]->pair;
		if (effect_has_value(effect->rows[i], mean))
			findings_claim_points(findings, pair->base->id, pair->new->id);
	}
}

static void claim_row(struct findings *findings, const struct effect *effect, enum claim_kind kind,
                      const struct comparison_row *row)
{
	store(findings, effect, kind, row);
	findings_claim_points(findings, row->pair->base->id, row->pair->new->id);
}

/* If ${mean} hides an effect, claim the extreme settings too. */
static void claim_extremes(struct findings *findings, const struct effect *effect,
                           const struct comparison_row *mean)
{
	const struct effect_range range = effect_range(effect, mean);
	const bool hides = range.clear != NULL && (range.differ || !effect_is_clear(mean));
	if (range.count == 1)
		return;

	if (hides && !effect_is_clear(range.lowest) && !effect_is_clear(range.highest)) {
		claim_row(findings, effect, CLAIM_EFFECT, range.clear);
	} else if (hides || range.lower_bounds) {
		claim_row(findings, effect, CLAIM_EFFECT, range.lowest);
		claim_row(findings, effect, CLAIM_EFFECT, range.highest);
	}
}

static void claim_plateau(struct findings *findings, const struct effect *effect,
                          const struct comparison_row *from)
{
	for (size_t i = 0; i < effect->count; i++) {
		if (!effect_follows(effect, from, effect->rows[i]))
			continue;
		struct pair pair;
		const struct comparison_row step =
		    effect_step(effect, from, effect->rows[i], &pair);
		claim_row(findings, effect, CLAIM_PLATEAU, &step);
	}
}

/* Of a long numeric sweep, only the largest gain, the largest cost and the end have extremes. */
static void claim_significant(struct findings *findings, const struct effect *effect)
{
	const struct comparison_row *plateau = effect_find_plateau(effect);
	const struct comparison_row *gain = effect_strongest(effect, VERDICT_IMPROVED);
	const struct comparison_row *cost = effect_strongest(effect, VERDICT_REGRESSED);
	const struct comparison_row *last =
	    plateau != NULL ? plateau : &effect->means[effect->value_count - 1];
	const bool is_short = !effect->numeric || effect->value_count <= SHORT_SWEEP_MAX;
	for (const struct comparison_row *mean = effect->means; mean <= last; mean++) {
		if (is_short || mean == gain || mean == cost || mean == last)
			claim_extremes(findings, effect, mean);
	}

	for (size_t i = 0; i < effect->count && plateau != NULL; i++) {
		if (effect_has_value(effect->rows[i], plateau))
			claim_plateau(findings, effect, effect->rows[i]);
	}
}

void effect_claim(struct findings *findings, const struct effect *effect)
{
	for (size_t i = 0; i < effect->value_count; i++)
		claim_mean(findings, effect, &effect->means[i]);
	if (effect_is_significant(effect))
		claim_significant(findings, effect);
	for (size_t i = 0; i < effect->count && effect->count > effect->value_count; i++)
		claim_row(findings, effect, CLAIM_SETTING, effect->rows[i]);
}
