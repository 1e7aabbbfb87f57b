/* ceilings.h: the ceiling (see censoring.h) of every cell of a results file. */
#ifndef PERF_CEILINGS_H
#define PERF_CEILINGS_H

#include "perf/results/csv_read.h"

struct ceilings {
	double **rows; /* by row and column; NULL for a run that has no censored values */
	size_t count;
	bool any; /* some cell is a lower bound */
};

/* Find the ceilings of ${results}, with the histograms in ${folder} if they are needed and can be
 * read. Call ceilings_free() whatever is returned. Errors: ENOMEM. */
int ceilings_read(const struct csv_table *results, const char *folder, struct ceilings *ceilings);

/* ${column} may be -1. An empty cell has a ceiling if its percentile is beyond the histogram of an
 * earlier release, and so at least HISTOGRAM_ROWS_OLD_END_NS. */
double ceilings_get(const struct ceilings *ceilings, size_t row, int column);

void ceilings_free(struct ceilings *ceilings);

#endif
