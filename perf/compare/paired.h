/* paired.h: compares simulated runs in pairs. Runs with the same seed get the same load and have no
 * noise, so no significance test or minimum run count is needed. With `compare --by`, the two sides
 * have different seeds, so they are paired only if nothing is random. */
#ifndef PERF_PAIRED_H
#define PERF_PAIRED_H

#include "comparison.h"

/* Check that no edit prevents the pairing of simulated runs, because a test without pairs would
 * miss regressions. Errors: EINVAL, with a message in ${error}. */
int paired_check_seeds(const struct run_set *base, const struct run_set *new,
                       char error[RUN_SET_ERROR_BYTES]);

/* Reduce ${base} and ${new}, which must be copies, to the runs with matching seeds. Returns
 * false, and leaves them as they are, unless both are simulated and all runs of one side have a
 * counterpart. ${rows} has room for the runs of both. */
bool paired_match(const struct comparison *comparison, struct run_set_point *base,
                  struct run_set_point *new, size_t *rows);

/* Whether the matched runs agree in every stored metric, and so can be treated as identical. */
bool paired_identical(const struct comparison *comparison, const struct run_set_point *base,
                      const struct run_set_point *new);

/* Set ${evidence}'s confidence interval from the ratios ${new}[i] / ${base}[i]. Errors: ENOMEM. */
int paired_interval(struct evidence *evidence, const double *base, const double *new);

#endif
