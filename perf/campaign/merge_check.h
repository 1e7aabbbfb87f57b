/* merge_check.h: whether run folders belong together. */
#ifndef PERF_MERGE_CHECK_H
#define PERF_MERGE_CHECK_H

#include <stddef.h>

#include "perf/results/csv_read.h"
#include "merge.h"

/* ${results}: of each folder. Errors: EINVAL with a sentence that names the first difference in
 * ${error}; ENOMEM. */
int merge_check(const struct csv_table *results, size_t count, char error[MERGE_ERROR_BYTES]);

#endif
