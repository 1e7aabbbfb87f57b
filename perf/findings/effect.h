/* effect.h: groups the rows of `compare --by KEY` into the key's effect in each scenario. Pure. */
#ifndef PERF_EFFECT_H
#define PERF_EFFECT_H

#include "perf/compare/comparison.h"

/* One or more comparison rows that share their scenario, metric and reference value. */
struct effect {
	const struct comparison *comparison;
	const struct comparison_row **rows;
	size_t count;
	/* One row per value of the compared key, except the baseline value, in scenario order. If
	 * other keys vary too, the row is the geometric mean over all their settings. */
	struct comparison_row *means;
	size_t value_count;
	bool numeric; /* the key is a quantity or a work time */
	bool varied;  /* other keys vary too */
};

/* Call ${visit} for each effect in ${comparison}. Errors: ENOMEM. */
int effect_visit(const struct comparison *comparison,
                 void (*visit)(const struct effect *effect, void *context), void *context);

/* Whether ${row} shows a significant improvement or regression. */
bool effect_is_clear(const struct comparison_row *row);

struct effect_range {
	const struct comparison_row *lowest, *highest; /* the rows with the extreme ratios */
	double low, high;                /* the range that covers all rows' confidence intervals */
	size_t count, clear, equivalent; /* row counts: total and by verdict */
	bool alike; /* the ratios differ no more than noise explains, so a mean describes them */
	bool few_runs, lower_bounds; /* some row has too few runs, or only a lower bound */
};

/* Summarise the rows that were averaged into ${mean}, or all rows if ${mean} is NULL. */
struct effect_range effect_range(const struct effect *effect, const struct comparison_row *mean);

/* Like effect_range(), but with ${of_means} summarise the averaged rows themselves. */
struct effect_range effect_summarise(const struct effect *effect, const struct comparison_row *mean,
                                     bool of_means);

/* Return the row of ${effect}->means with ${verdict} and the largest change, or NULL. */
const struct comparison_row *effect_strongest(const struct effect *effect, enum verdict verdict);

struct effect_plateau {
	const struct comparison_row *mean;
	const char *worst; /* the later value with the largest clear decline, or NULL */
	double decline;
	double low, high; /* the range of plausible changes from the plateau to later values */
};

/* Find where gains level off: the first key value that beats the baseline and that no later one
 * clearly beats. Returns false if only the last value qualifies or none does, if the values do not
 * ascend, or if there are too few runs. */
bool effect_find_plateau(const struct effect *effect, struct effect_plateau *plateau);

#endif
