/* effect.h: the rows of a comparison by a key that describe its effect in one scenario. Pure. */
#ifndef PERF_EFFECT_H
#define PERF_EFFECT_H

#include "perf/compare/comparison.h"

/* All rows have the same free metric and the same reference value. There is at least one. */
struct effect {
	const struct comparison *comparison;
	const struct comparison_row **rows;
	size_t count;
	/* A row for each value besides the reference, in the order of the scenario. If other keys
	 * vary, it compares the geometric means over their settings, repetition by repetition. */
	struct comparison_row *means;
	size_t value_count;
	bool numeric; /* the key is a quantity or a work time */
	bool varied;  /* other keys vary too */
};

/* Call ${visit} for each effect in ${comparison}. Errors: ENOMEM. */
int effect_visit(const struct comparison *comparison,
                 void (*visit)(const struct effect *effect, void *context), void *context);

/* Whether the verdict of ${row} is a cost or a gain. */
bool effect_is_clear(const struct comparison_row *row);

struct effect_range {
	const struct comparison_row *lowest, *highest; /* by their ratios */
	double low, high;                /* the relative changes that enclose all intervals */
	size_t count, clear, equivalent; /* rows */
	bool alike; /* the ratios differ no more than noise explains, so a mean describes them */
	bool few_runs, lower_bounds; /* in any row */
};

/* Summarise the rows behind ${mean}, or all rows if it is NULL. */
struct effect_range effect_range(const struct effect *effect, const struct comparison_row *mean);

/* Summarise ${mean} itself, or all means. */
struct effect_range effect_range_of_means(const struct effect *effect,
                                          const struct comparison_row *mean);

/* The mean of the value that has the largest change with ${verdict}, or NULL. */
const struct comparison_row *effect_strongest(const struct effect *effect, enum verdict verdict);

struct effect_plateau {
	const struct comparison_row *mean;
	const char *worst; /* the later value with the largest clear decline, or NULL */
	double decline;
	double low, high; /* enclose the intervals of the changes from it to all later values */
};

/* Find the first value that is a gain, and on which no later value clearly improves. Returns false
 * if there is none before the last, if the values are not in order, or if there are too few runs.
 */
bool effect_find_plateau(const struct effect *effect, struct effect_plateau *plateau);

#endif
