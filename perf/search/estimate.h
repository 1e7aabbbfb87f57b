/* estimate.h: the replay of a trace through an ideal FIFO queue, which takes milliseconds. It
 * chooses the first probes of a search and explains the answer, but never decides it. Pure. */
#ifndef PERF_ESTIMATE_H
#define PERF_ESTIMATE_H

#include "perf/scenario/matrix/matrix.h"

/* The limit that a replay comes closest to, or exceeds the most. */
struct estimate {
	const struct expectation *limit; /* NULL without rows, or without a limit on latency */
	double value_ns;
	double ratio;   /* of the value to the limit; the replay passes up to 1 */
	double work_ns; /* of all rows */
};

/* Whether the queue models the runs of ${point}, and one of its limits if it has any. */
bool estimate_applies(const struct point *point);

/* Serve the rows from ${first} to before ${end} of the shaped trace of ${point}. ${free_ns} is a
 * min-heap of the times at which the ${consumers} become free; 0 consumers means unlimited. */
struct estimate estimate_serve(const struct point *point, size_t first, size_t end,
                               int64_t *free_ns, size_t consumers);

/* A heap of ${consumers} after the warm-up, which the caller frees; NULL without memory. */
int64_t *estimate_warm_up(const struct point *point, size_t consumers);

/* The best rank that should pass in the search of ${probe}, with a trace_spread of at least
 * ${spread_ns}. Returns the number of candidates if none should, and -1 without an estimate. */
int64_t estimate_rank(const struct suite *suite, const struct point *probe, int64_t spread_ns);

/* Start each search with its estimate and the neighbour that should fail. Errors: ENOMEM. */
int estimate_choose_probes(const struct suite *suite, struct matrix *matrix);

#endif
