/* periods.h: when a pool of consumers misses its limit, and how many consumers each minute, hour or
 * day of the log needs. The figures come from the queue of estimate.h. Pure. */
#ifndef PERF_PERIODS_H
#define PERF_PERIODS_H

#include "estimate.h"
#include "search_table.h"

enum { PERIODS_MAX = 400, PERIODS_NAME_BYTES = 48 };

struct period {
	size_t first, end;      /* the range of trace rows that arrive in the period */
	double end_ns;          /* the end of the period, in replay time */
	struct estimate actual; /* the result with the pool size that the search found */
	bool hopeless;          /* no number of consumers meets the limit */
	size_t needed;          /* the consumers needed, unless ${hopeless} is set */
};

struct periods {
	const struct search_answer *answer;
	const char *unit; /* "minute", "hour" or "day" */
	int64_t length_ns;
	int64_t number;    /* the first period's index, counted from 1970 or from the first row */
	size_t sufficient; /* the smallest constant pool that passes every period that can pass */
	size_t count;
	struct period all[PERIODS_MAX];
};

/* Break a search for the fewest consumers down by period; the caller frees the result. Returns NULL
 * without an answer, a second period, an estimate that matches the runs, or memory. */
struct periods *periods_make(const struct search_table *table, const struct search_answer *answer);

/* Label a period: "2026-01-31 14:00", or "hour 3" in a log without dates. Returns ${name}. */
const char *periods_name(const struct periods *periods, size_t index,
                         char name[PERIODS_NAME_BYTES]);

#endif
