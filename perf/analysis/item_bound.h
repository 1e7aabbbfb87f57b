/*
 * item_bound.h: how much unfinished items can hide. Such an item counts with the age that it had
 * reached, so a statistic of item latency may be only a lower bound. Pure.
 */
#ifndef PERF_ITEM_BOUND_H
#define PERF_ITEM_BOUND_H

#include "run_set.h"

/* The unfinished items of one or more runs of a point. Initialise it with zeros. */
struct item_bound {
	double unfinished;
	bool open;
	double youngest_ns; /* open loop: no unfinished item counts with a lower age */
};

void item_bound_add(struct item_bound *bound, const struct csv_table *results, size_t row);

/**
 * item_bound_ceiling_ns(bound, latencies, column):
 * The highest value that ${column} could have had if every item had been delivered: 0 if it is
 * exact or is not an item latency, and INFINITY if there is no limit. ${latencies} is the histogram
 * of the same runs, or NULL if it is missing.
 */
double item_bound_ceiling_ns(const struct item_bound *bound, const struct histogram *latencies,
                             const char *column);

/* Whether the true value of ${column} at ${point} may be more than 5 % above the measured one. */
bool item_bound_applies(const struct run_set *set, const struct run_set_point *point,
                        const char *column);

#endif
