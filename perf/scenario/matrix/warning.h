/* warning.h: the format of warnings about a suite: where, what, and then why and the remedy. */
#ifndef PERF_WARNING_H
#define PERF_WARNING_H

#include <stdio.h>

#include "perf/scenario/syntax/suite.h"

struct warnings {
	const struct suite *suite;
	FILE *out;
	size_t count;
};

/* Print "FILE:LINE: warning: " for ${place} and the formatted headline on one line, and then
 * ${advice} as an indented paragraph. */
void warning_print(struct warnings *warnings, struct place place, const char *advice,
                   const char *format, ...) __attribute__((format(printf, 4, 5)));

#endif
