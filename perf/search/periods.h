/* periods.h: when a pool of consumers misses its limit, and how many consumers each minute, hour or
 * day of the log needs. The figures come from the queue of estimate.h. Pure. */
#ifndef PERF_PERIODS_H
#define PERF_PERIODS_H

#include "estimate.h"
#include "search_table.h"

enum { PERIODS_MAX = 400, PERIODS_NAME_BYTES = 48 };

struct period {
	size_t first, end;      /* the rows that arrive in it */
	double end_ns;          /* in the replay */
	struct estimate actual; /* with the consumers of the answer */
	bool hopeless;          /* no number of consumers meets the limit */
	size_t needed;          /* unless it is hopeless */
};

struct periods {
	const struct search_answer *answer;
	const char *unit; /* "hour" */
	int64_t length_ns;
	int64_t number;    /* of the first period, counted from 1970 or from the first row */
	size_t sufficient; /* with this many consumers throughout, only hopeless periods miss */
	size_t count;
	struct period all[PERIODS_MAX];
};

/* The periods of a search for the lowest consumers, which the caller frees. NULL if it has no
 * answer, its log has only one period, the estimate does not reproduce the answer, or memory runs
 * out. */
struct periods *periods_make(const struct search_table *table, const struct search_answer *answer);

/* "2026-01-31 14:00", or "hour 3" in a log without dates. Returns ${name}. */
const char *periods_name(const struct periods *periods, size_t index,
                         char name[PERIODS_NAME_BYTES]);

#endif
