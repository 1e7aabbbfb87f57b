/* prospects.h: which cells of a point's rows are certain to be empty, before anything is run. */
#ifndef PERF_PROSPECTS_H
#define PERF_PROSPECTS_H

#include <stdbool.h>
#include <stdio.h>

#include "columns.h"

/* Whether ${column} is empty in every run of ${point}; ${why} then gives the reason. */
bool prospects_empty(const struct column *column, const struct point *point,
                     char why[KEYS_SENTENCE_BYTES]);

/* Warn about each expectation whose cell is certain to be empty. Returns their number. */
size_t prospects_warn(const struct suite *suite, const struct matrix *matrix, FILE *out);

#endif
