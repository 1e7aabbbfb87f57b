/* statistic.h: reads a number from a server's textual statistics. */
#ifndef PERF_ENGINES_STATISTIC_H
#define PERF_ENGINES_STATISTIC_H

#include <stdlib.h>
#include <string.h>

/* The number after the first ${label} in ${text}; 0 if there is no such label. */
static inline double statistic_of(const char *text, const char *label)
{
	const char *found = strstr(text, label);
	return found != NULL ? strtod(found + strlen(label), NULL) : 0;
}

#endif
