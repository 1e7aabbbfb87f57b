/* limit_group.h: points that have the same limit and remedy, and the words for these. Pure. */
#ifndef PERF_LIMIT_GROUP_H
#define PERF_LIMIT_GROUP_H

#include "findings.h"

struct limit_group {
	const struct point_limit *limit; /* of its first point; NULL while it is empty */
	size_t count;
	size_t calling;   /* points whose limiting workers spend most of their time in calls */
	double low, high; /* of the utilisations */
	double futile;    /* the highest share of futile entries into the monitors */
};

/* Whether two points belong to one group. */
bool limit_group_matches(const struct point_limit *a, const struct point_limit *b);

void limit_group_add(struct limit_group *group, const struct run_set *results,
                     const struct run_set_point *point);

/* Append, for example, "the server (100 % busy): raise batch". Without ${figures}, omit the
 * parentheses. */
void limit_group_print(const struct limit_group *group, bool figures, char text[FINDING_BYTES]);

/* Append a sentence, after a space, on points that all keep up with their arrivals. */
void limit_group_print_rate(const struct limit_group *group, char text[FINDING_BYTES]);

#endif
