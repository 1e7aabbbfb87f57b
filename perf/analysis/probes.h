/* probes.h: the probes of a search are not known in advance, so stored results supply them. */
#ifndef PERF_PROBES_H
#define PERF_PROBES_H

#include "perf/results/csv_read.h"
#include "perf/scenario/matrix/matrix.h"

/* Append to ${matrix} each search probe that has a row in ${results}. With ${only_stored}, drop the
 * default first probe, because an estimate may have chosen another. Errors: ENOMEM. */
int probes_add(struct matrix *matrix, const struct csv_table *results, bool only_stored);

#endif
