/* expect_table.h: checks stored runs against the `expect` conditions of their scenarios. */
#ifndef PERF_EXPECT_TABLE_H
#define PERF_EXPECT_TABLE_H

#include <stdbool.h>
#include <stddef.h>

#include "perf/analysis/run_set.h"
#include "perf/scenario/syntax/expect.h"
#include "perf/statistics/statistics.h"

/* The result of checking one `expect` condition at one point (parameter combination). */
struct expect_verdict {
	const struct point *point;
	const struct expectation *expectation;
	size_t runs;      /* the runs that were checked, excluding interrupted runs */
	size_t met;       /* the successful runs that met the expectation */
	size_t waived;    /* runs counted as met because the fairness index does not apply */
	const char *cell; /* the worst value of any run; NULL without runs */
	size_t row;       /* the row that has the worst value */
	bool at_least;    /* the worst value is only a lower bound */
	bool undecided;   /* the lower bound passes, but the true value may not */
	bool inflated;    /* ops_per_second passed only by counting puts of unconsumed items */
	bool passed;      /* there are runs, and all met the expectation */
	bool lacking;     /* the engine does not support this point */
	const char *unreadable; /* why a percentile could not be computed, or NULL */
};

struct expect_table {
	const struct run_set *results;
	struct csv_index by_point;       /* an index of all builds' result rows by point_id */
	struct expect_verdict *verdicts; /* in the order of scenarios, expectations, points */
	size_t count;
	size_t failed;             /* the number of failed verdicts */
	struct expect_cell *cells; /* the computed percentiles */
};

/* Judge ${results}, which must outlive *${table}, by the expectations of their resolved.ini. Call
 * expect_table_free() whatever is returned. Errors: ENOMEM. */
int expect_table_make(const struct run_set *results, struct expect_table **table);

/* Fill in ${verdict}, whose point and expectation the caller has set. Use this for the runs of a
 * search: ${table} omits their verdicts, because a search tries failing values on purpose. */
void expect_table_judge(struct expect_table *table, struct expect_verdict *verdict);

/* The verdicts on one expectation of one scenario, at all its points. */
struct expect_group {
	const struct expect_verdict *verdicts;
	size_t count;
	size_t passed, failed; /* numbers of points; points without runs count as neither */
	size_t waived;         /* points that have waived runs */
	const struct expect_verdict *worst;
};

/* Advance ${group}, which starts zeroed, to the next group. Returns false after the last one. */
bool expect_table_next(const struct expect_table *table, struct expect_group *group);

/* Format the worst value in the unit of the limit: "61.2 ms", or "no value" for an empty cell. */
void expect_table_name(const struct expect_verdict *verdict, char *text, size_t room_bytes);

/* Why the cell of ${verdict} is empty. The result is ${text} or a constant. */
const char *expect_table_why_empty(const struct expect_verdict *verdict,
                                   char text[STATISTICS_NEED_BYTES]);

/* Free *${table} and null it; it may be NULL. */
void expect_table_free(struct expect_table **table);

#endif
