/* search_table.h: the state of each search, derived from the results in a run directory. */
#ifndef PERF_SEARCH_TABLE_H
#define PERF_SEARCH_TABLE_H

#include "expect_table.h"

enum probe_outcome {
	PROBE_PENDING, /* it lacks runs */
	PROBE_PASSED,
	PROBE_FAILED,
	PROBE_UNDECIDED /* a run failed or lacks a value, which is no evidence about capacity */
};

struct probe_result {
	const struct point *point;
	enum probe_outcome outcome;
	const char *overload; /* how a run did not sustain the load, or NULL */
	bool generator;       /* the workers could not offer the load */
	const char *cut_by;   /* "drain" or "max_lag", if only that key makes the probe fail */
	double overflow;      /* the most items that did not fit into the buffers */
	bool overshoots;      /* it fails only on limits that a lower rank meets more easily */
	const char *error;    /* why the probe is undecided */
	bool unsupported;
	/* On the first unmet expectation; else on the one that decides the search, or the first. */
	struct expect_verdict verdict;
};

/* One search. Its probes are in order of rank. */
struct search_answer {
	const struct point *first;
	const struct probe_result *probes;
	size_t count;
	/* The narrowest interval that contains the limit; NULL at an end of the axis. */
	const struct probe_result *failing, *passing;
	const struct probe_result *undecided;    /* within it, and nearest to `passing`; or NULL */
	const struct probe_result *overshooting; /* the first above `failing`; or NULL */
	int64_t next;        /* the rank to probe next; -1: the search has ended */
	int64_t probes_left; /* at most, if bisection continues */
};

struct search_table {
	struct expect_table *expected;
	struct probe_result *probes;
	struct search_answer *answers;
	size_t count;
};

/* Whether ${suite}, which may be NULL, has a search. */
bool search_table_applies(const struct suite *suite);

/* Judge the expectations and probes of ${results}, which must outlive ${table}. Call
 * search_table_free() whatever is returned. Errors: ENOMEM. */
int search_table_make(const struct run_set *results, struct search_table *table);

/* Whether a search has no passing value, although its engine supports it. */
bool search_table_is_unmet(const struct search_answer *answer);

void search_table_free(struct search_table *table);

#endif
