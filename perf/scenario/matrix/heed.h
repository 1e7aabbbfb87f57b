/* heed.h: warnings about settings that have no effect, and about points that can never run. */
#ifndef PERF_HEED_H
#define PERF_HEED_H

#include <stdio.h>

#include "matrix.h"
#include "warning.h"

/**
 * heed_warn(suite, matrix, out):
 * Print the remarks of ${suite}, a warning for each setting that no run uses, and those of
 * rules_table.h. A setting is one line of a file or one --set; it is used if it applies to at least
 * one point of a scenario that has or inherits it. In a scenario that lists every key, as
 * resolved.ini does, only values other than the default are settings.
 * Returns the number of warnings.
 */
size_t heed_warn(const struct suite *suite, const struct matrix *matrix, FILE *out);

#endif
