/* average.h: the mean effect of one value of a key, over the settings of the other keys. Pure. */
#ifndef PERF_AVERAGE_H
#define PERF_AVERAGE_H

#include "comparison.h"

/**
 * average_rows(comparison, rows, count, mean):
 * Replace the evidence and the verdict of ${mean} with those of the geometric mean of the ${count}
 * ${rows}, which can be significant when no single row is. ${comparison} must be one by a key.
 *
 * Errors   ENOMEM
 */
int average_rows(const struct comparison *comparison, const struct comparison_row *const *rows,
                 size_t count, struct comparison_row *mean);

#endif
