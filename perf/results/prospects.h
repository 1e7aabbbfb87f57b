/* prospects.h: predicts, before any run, which result columns will be empty. */
#ifndef PERF_PROSPECTS_H
#define PERF_PROSPECTS_H

#include <stdio.h>

#include "columns.h"

/* Warn about each expectation whose cell is certain to be empty. Returns their number. */
size_t prospects_warn(const struct suite *suite, const struct matrix *matrix, FILE *out);

#endif
