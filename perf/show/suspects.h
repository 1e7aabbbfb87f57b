/* suspects.h: why runs are suspect: how many of them for each reason that quality.h knows. */
#ifndef PERF_SUSPECTS_H
#define PERF_SUSPECTS_H

#include "perf/analysis/run_set.h"

enum { SUSPECTS_MAX = 16, SUSPECTS_KIND_BYTES = 32 };

struct suspect {
	char kind[SUSPECTS_KIND_BYTES]; /* "oversubscription": what stands before the colon */
	size_t runs;
	const char *example; /* how one of them has it, up to "; " or the end; of the results */
};

/* The reasons of all good runs that are suspect, the most frequent first. Returns how many. */
size_t suspects_count(const struct run_set *results, struct suspect suspects[SUSPECTS_MAX]);

/* The same, added to the ${count} reasons that ${suspects} already holds. */
size_t suspects_add(const struct run_set *results, struct suspect suspects[SUSPECTS_MAX],
                    size_t count);

#endif
