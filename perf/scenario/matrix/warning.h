/* warning.h: prints warnings about a suite, each with its location, a headline and advice. */
#ifndef PERF_WARNING_H
#define PERF_WARNING_H

#include <stdio.h>

#include "matrix.h"

struct warnings {
	const struct suite *suite;
	FILE *out;
	size_t count;
};

/* Print "FILE:LINE: warning: " for ${place} and the formatted headline on one line, and then
 * ${advice} as an indented paragraph. */
void warning_print(struct warnings *warnings, struct place place, const char *advice,
                   const char *format, ...) __attribute__((format(printf, 4, 5)));

/* Warn about the rules of rules_table.h that ${scenario} violates, once per rule and key. */
void warning_print_rules(struct warnings *warnings, const struct matrix *matrix,
                         const struct scenario *scenario);

#endif
