/* probes.h: recovers from stored results which values a search has tried (its probes). */
#ifndef PERF_PROBES_H
#define PERF_PROBES_H

#include "perf/results/csv_read.h"
#include "perf/scenario/matrix/matrix.h"

/* Append to ${matrix} each search probe that has a row in ${results}. With ${only_stored}, replace
 * the default first probe, because the search may have started elsewhere. Errors: ENOMEM. */
int probes_add(struct matrix *matrix, const struct csv_table *results, bool only_stored);

#endif
