/* probes.h: the probes of a search are not known in advance, so stored results supply them. */
#ifndef PERF_PROBES_H
#define PERF_PROBES_H

#include "perf/results/csv_read.h"
#include "perf/scenario/matrix/matrix.h"

/* Append to ${matrix} every probe of its searches that has a row in ${results}. ENOMEM. With
 * ${only_stored}, they replace the first probe, which an estimate may have moved. */
int probes_add(struct matrix *matrix, const struct csv_table *results, bool only_stored);

#endif
