/* ceilings.h: computes ceilings, and percentiles that are not stored, from each run's histograms.
 * If operations were skipped or unfinished, a latency may be only a lower bound. Its ceiling is the
 * highest value that it could really have (see censoring.h). */
#ifndef PERF_CEILINGS_H
#define PERF_CEILINGS_H

#include "perf/results/csv_read.h"
#include "perf/scenario/column.h"

struct ceilings {
	double **rows; /* by row and column; NULL for a run that has no censored values */
	size_t count;
	bool any; /* some cell is a lower bound */
	struct ceilings_reader *reader;
};

/* Find the ceilings of ${results}, using the histograms in ${folder} if readable. Both must outlive
 * ${ceilings}. Returns 0 or ENOMEM; call ceilings_free() in either case. */
int ceilings_read(const struct csv_table *results, const char *folder, struct ceilings *ceilings);

/* Return the ceiling of a cell, or 0 if it is exact or ${column} is -1. An empty cell has a ceiling
 * if its percentile exceeded HISTOGRAM_ROWS_OLD_END_NS, an earlier release's limit. */
double ceilings_get(const struct ceilings *ceilings, size_t row, int column);

/* Compute the value (NAN: none) and the ceiling in ${row} of a percentile that is not stored.
 * Returns false if the run's histogram is missing or incomplete. */
bool ceilings_percentile(const struct ceilings *ceilings, size_t row, const struct column *column,
                         double *value_ns, double *ceiling_ns);

#define CEILINGS_NO_HISTOGRAM                                                                      \
	"histograms.csv is missing or incomplete; restore it, or use p50, p90 or p99"

void ceilings_free(struct ceilings *ceilings);

#endif
