/* censoring.h: bounds the error that censored values cause. A latency is censored if its operation
 * was skipped or did not finish, so that only a lower bound is known. The "ceiling" of a statistic
 * is the highest value that it could have (perhaps INFINITY), or 0 if it is exact. Pure. */
#ifndef PERF_CENSORING_H
#define PERF_CENSORING_H

#include "histogram.h"

/* Describes a histogram's censored values (skipped or unfinished operations); all zero if none. */
struct censoring {
	double counted;     /* at most this many were recorded, with their time elapsed so far */
	double omitted;     /* at most this many are missing from the histogram */
	double youngest_ns; /* a lower bound on the values in `counted` */
	bool leftovers;     /* the counted values are items left in a closed loop's buffer */
};

void censoring_merge(struct censoring *censoring, const struct censoring *other);

/* Return the highest value that ${quantile} could really have, or 0 if censoring cannot change its
 * bucket. A ${quantile} of 1 or more means the maximum or the mean. ${histogram} may be NULL. */
double censoring_ceiling_ns(const struct censoring *censoring, const struct histogram *histogram,
                            double quantile);

#endif
