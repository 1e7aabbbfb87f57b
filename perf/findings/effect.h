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
	bool varied;   /* other keys vary too */
	bool complete; /* every pair of points has the metric */
};

/* Whether two pairs compare points of the same scenarios. */
bool effect_same_scenarios(const struct pair *a, const struct pair *b);

/* Collect the rows, if any, with ${metric} and the scenarios of ${model}. Call effect_fini() even
 * on failure. Errors: ENOMEM. */
int effect_init(struct effect *effect, const struct comparison *comparison,
                const struct pair *model, const struct metric *metric);
void effect_fini(struct effect *effect);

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

/* Estimate the change from row ${from} to row ${to}, which must have the same reference. */
struct evidence effect_step(const struct comparison_row *from, const struct comparison_row *to);

/* Whether ${to} has the reference of ${from}, and a higher value of the key. */
bool effect_follows(const struct effect *effect, const struct comparison_row *from,
                    const struct comparison_row *to);

/* The lowest value that is a gain and to which all higher values are equivalent, at every setting
 * of the other keys; or NULL. */
const struct comparison_row *effect_find_plateau(const struct effect *effect);

#endif
