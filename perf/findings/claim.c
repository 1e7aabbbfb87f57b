/* claim.c: see claim.h. */
#include "claim.h"

#include <math.h>

#include "monitor/base/sentence.h"

struct claim claim_of_row(enum claim_kind kind, const struct key *key,
                          const struct comparison_row *row)
{
	const struct evidence *evidence = &row->evidence;
	struct claim claim = { .kind = kind,
		               .scenario = row->pair->new->scenario,
		               .key = key,
		               .metric = row->metric,
		               .medians = { evidence->base_median, evidence->new_median },
		               .at_least = { row->spreads[0].ceiling.median > 0,
		                             row->spreads[1].ceiling.median > 0 },
		               .ratio = 1 + evidence->change,
		               .low = 1 + evidence->low,
		               .high = 1 + evidence->high,
		               .verdict = row->verdict };
	if (claim.at_least[0] || claim.at_least[1])
		claim.low = claim.high = NAN;
	sentence(claim.values[0], KEYS_TEXT_BYTES, "%s", row->pair->base_value);
	sentence(claim.values[1], KEYS_TEXT_BYTES, "%s", row->pair->new_value);
	return claim;
}

void claim_print_number(char *text, size_t room, const char *before, double ratio,
                        const char *after)
{
	sentence_append(text, room, "%s%.*f%s", before, comparison_decimals(ratio), ratio, after);
}

void claim_print_ratio(const struct claim *claim, char *text, size_t room)
{
	const char *bound = "";
	if (claim->at_least[0] != claim->at_least[1])
		bound = claim->at_least[1] ? "at least " : "at most ";
	claim_print_number(text, room, bound, claim->ratio, "x");
	if (claim->low < claim->high) {
		claim_print_number(text, room, " [", claim->low, "");
		claim_print_number(text, room, ", ", claim->high, "]");
	}
}

const char *claim_verdict(const struct claim *claim)
{
	switch (claim->verdict) {
	case VERDICT_IMPROVED:
		return "gain";
	case VERDICT_REGRESSED:
		return "cost";
	case VERDICT_EQUIVALENT:
		return "equivalent";
	default:
		return "inconclusive";
	}
}
