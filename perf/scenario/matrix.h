/* matrix.h: the points that a suite expands to, and the order in which they are run. Pure. */
#ifndef PERF_MATRIX_H
#define PERF_MATRIX_H

#include <stddef.h>
#include <stdint.h>

#include "suite.h"

enum {
	MATRIX_POINT_ID_BYTES = 17,
	MATRIX_POINTS_MAX = 10000,
	MATRIX_COMBINATIONS_MAX = 1000000, /* skipped ones and doubles included */
	MATRIX_TITLE_BYTES = 256
};

/* One combination of a scenario's values. */
struct point {
	const struct scenario *scenario;
	struct factors factors;
	char id[MATRIX_POINT_ID_BYTES]; /* hash of scenario and factors, the same in every suite */
};

struct planned_run {
	size_t point;
	int64_t repetition; /* from 1 */
};

struct matrix {
	struct point *points;
	size_t point_count;
	size_t skipped;           /* combinations that a scenario leaves out */
	struct planned_run *runs; /* the most that may be, in their order */
	size_t run_count;
};

/**
 * matrix_expand(suite, matrix, error):
 * Expand ${suite}, which must outlive *${matrix}. What a scenario skips is left out, and nothing
 * may be left. Factors that a point's engine ignores are made alike, and points of a scenario that
 * are then the same are run once.
 *
 * Owns     on 0 the caller owns *${matrix} until matrix_free().
 * Errors   EINVAL  more than MATRIX_POINTS_MAX points or MATRIX_COMBINATIONS_MAX combinations of a
 *                  scenario, or items that cannot lie where a point says;
 *                  a sentence is in ${error}, with file:line if it is about a key
 *          ENOMEM  likewise
 */
int matrix_expand(const struct suite *suite, struct matrix **matrix, char error[SUITE_ERROR_BYTES]);

/* What does not reach the engine must not make two points of one: give it the value that it has in
 * all points. */
void matrix_settle(struct factors *factors);

/* Store combination ${number} of the axes of ${scenario} in *${factors}, not yet settled. Returns
 * false if there are not that many combinations. */
bool matrix_choose(const struct scenario *scenario, size_t number, struct factors *factors);

/* The most runs that a point with ${factors} may come to: more than repetitions where it has a
 * ci_target and its max_repetitions are more. */
int64_t matrix_most_repetitions(const struct factors *factors);

/* Fill in the runs of ${matrix}, whose points are there, in the order that ${suite} asks for.
 * ENOMEM. For matrix_expand(). */
int matrix_order(const struct suite *suite, struct matrix *matrix);

/* The seed of one run: from the suite's, the point and the repetition alone. */
int64_t matrix_seed(const struct suite *suite, const struct point *point, int64_t repetition);

/* What ${point} is, and what tells it from its scenario's other points, for people: "pairs p=4 c=4
 * items=100 cap=10 monitor transport=ipc". */
void matrix_title(const struct point *point, char title[MATRIX_TITLE_BYTES]);

/* Free *${matrix} and null it; it may be NULL. */
void matrix_free(struct matrix **matrix);

#endif
