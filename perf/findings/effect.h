/* effect.h: groups the rows of `compare --by KEY` into the key's effect on one metric. Pure. */
#ifndef PERF_EFFECT_H
#define PERF_EFFECT_H

#include "perf/compare/comparison.h"

/* The comparison rows that share their scenarios and their metric. */
struct effect {
	const struct comparison *comparison;
	const struct comparison_row **rows;
	size_t count;
	/* One row per value of the compared key, except the reference, in ascending order if the
	 * key is numeric. If other keys vary too, it is the geometric mean over their settings. */
	struct comparison_row *means;
	size_t value_count;
	bool numeric;  /* the key is a quantity or a work time */
	bool complete; /* every pair of points has the metric */
};

/* Like comparison_make() within one ${side}, but a latency that was not steady is a lower bound. */
int effect_compare(const struct comparison_side *side, const struct comparison_options *options,
                   struct comparison *comparison, char error[RUN_SET_ERROR_BYTES]);

/* Compare the points of ${pair} in the same way, by the rules of ${options}. The row refers to
 * ${pair}, and its change is NAN if they cannot be compared. */
struct comparison_row effect_compare_pair(const struct run_set *results,
                                          const struct comparison_options *options,
                                          const struct pair *pair, const struct metric *metric);

/* Whether two pairs compare points of the same scenarios. */
bool effect_same_scenarios(const struct pair *a, const struct pair *b);

/* Collect the rows, if any, with ${metric} and the scenarios of ${model}. Call effect_fini() even
 * on failure. Errors: ENOMEM. */
int effect_init(struct effect *effect, const struct comparison *comparison,
                const struct pair *model, const struct metric *metric);
void effect_fini(struct effect *effect);

/* A value of ${key} as a number; -1 if it is a word. */
int64_t effect_number(const struct key *key, const char *text);

/* Whether the compared values have an order, which `auto` lacks. */
bool effect_is_numeric(const struct comparison *comparison);

/* Whether ${row} shows a significant improvement or regression. */
bool effect_is_clear(const struct comparison_row *row);

/* Whether ${row} was averaged into ${mean}. Every row matches NULL. */
bool effect_has_value(const struct comparison_row *row, const struct comparison_row *mean);

struct effect_range {
	const struct comparison_row *lowest, *highest; /* the rows with the extreme ratios */
	const struct comparison_row *clear;            /* the largest significant change, or NULL */
	size_t count;
	bool differ; /* the extreme ratios' intervals are more than the threshold apart */
	bool few_runs, lower_bounds; /* some row has too few runs, or only a lower bound */
};

/* Summarise the rows that were averaged into ${mean}, or all rows if ${mean} is NULL. */
struct effect_range effect_range(const struct effect *effect, const struct comparison_row *mean);

/* Return the row of ${effect}->means with ${verdict} and the largest change, or NULL. */
const struct comparison_row *effect_strongest(const struct effect *effect, enum verdict verdict);

/* Whether any row or mean is significant. */
bool effect_is_significant(const struct effect *effect);

/* Compare the new point of row ${to} with that of row ${from}. The result refers to ${pair}. */
struct comparison_row effect_step(const struct effect *effect, const struct comparison_row *from,
                                  const struct comparison_row *to, struct pair *pair);

/* Whether ${to} has the reference of ${from}, and a higher value of the key. */
bool effect_follows(const struct effect *effect, const struct comparison_row *from,
                    const struct comparison_row *to);

/* The lowest value that is a gain and to which all higher values are equivalent, at every setting
 * of the other keys; or NULL. */
const struct comparison_row *effect_find_plateau(const struct effect *effect);

#endif
