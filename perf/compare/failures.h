/* failures.h: the runs of a point that failed or violated the audit. They have no metrics, so a
 * comparison of metrics alone would overlook them. */
#ifndef PERF_FAILURES_H
#define PERF_FAILURES_H

#include "perf/analysis/run_set.h"

/* Runs that were interrupted, not supported or repeated by --resume count for nothing. */
struct failures {
	size_t runs;        /* that succeeded or failed */
	size_t failed;      /* including those that violated the audit */
	size_t violated;    /* the audit */
	const char *reason; /* status_reason of the first failed run, or "" */
};

/* Count them for ${point} of ${set}. A NULL ${point} has no runs. */
struct failures failures_count(const struct run_set *set, const struct run_set_point *point);

/* Whether a larger share of the runs failed, or violated the audit, in ${new} than in ${base}. */
bool failures_increased(const struct failures *base, const struct failures *new);

/* Describe both in ${text}, and call the base ${base_name}. */
void failures_describe(const struct failures *base, const struct failures *new,
                       const char *base_name, char *text, size_t room_bytes);

#endif
