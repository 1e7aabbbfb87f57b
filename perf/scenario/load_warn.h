/* load_warn.h: warnings about an open-loop load that does not fit its measurement window. */
#ifndef PERF_LOAD_WARN_H
#define PERF_LOAD_WARN_H

#include <stdio.h>

#include "matrix.h"

/* Print each kind of warning at most once per scenario. Returns the number of lines. */
size_t load_warn(const struct suite *suite, const struct matrix *matrix, FILE *out);

#endif
