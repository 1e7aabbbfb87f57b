/* limit_group.h: points that have the same limit and remedy, and the words for these. Pure. */
#ifndef PERF_LIMIT_GROUP_H
#define PERF_LIMIT_GROUP_H

#include "findings.h"

struct limit_group {
	const struct point_limit *limit; /* of its first point; NULL while it is empty */
	size_t count;
	/* The points at which the limiting workers spend most of their time in calls, at which the
	 * network or polls take much of the monitor's time, and whose journal syncs each commit. */
	size_t calling, distant, polled, synced;
	double low, high; /* of the utilisations */
	double futile;    /* the highest share of futile entries into the monitors */
};

/* Whether two points belong to one group. */
bool limit_group_matches(const struct point_limit *a, const struct point_limit *b);

/* Whether every change at ${point} waits for a disk. */
bool limit_group_is_synced(const struct run_set_point *point);

void limit_group_add(struct limit_group *group, const struct run_set *results,
                     const struct run_set_point *point);

/* Append, for example, "the server (100 % busy): raise batch". Without ${figures}, the text
 * serves only to tell which groups can share a sentence. */
void limit_group_print(const struct limit_group *group, bool figures, char text[FINDING_BYTES]);

/* Append a sentence, after a space, on points that all keep up with their arrivals. */
void limit_group_print_rate(const struct limit_group *group, char text[FINDING_BYTES]);

#endif
