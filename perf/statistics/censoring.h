/*
 * censoring.h: bounds the error that censored values cause. A value is censored if its operation or
 * item was skipped or did not finish, so that only a lower bound on it is known. Pure.
 *
 * A figure is either exact or a lower bound. Its ceiling says which: 0 if it is exact, and
 * otherwise the highest value that it could have, which may be INFINITY.
 */
#ifndef PERF_CENSORING_H
#define PERF_CENSORING_H

#include "histogram.h"

/* The censored values of one histogram. All zero: there are none. */
struct censoring {
	double counted;     /* the maximum number that are in the histogram, at their last age */
	double omitted;     /* the maximum number that are missing from the histogram */
	double youngest_ns; /* the minimum age of the counted values */
	bool leftovers;     /* the counted values are items left in a closed loop's buffer */
};

/* Add the censored values of another run to ${censoring}. */
void censoring_merge(struct censoring *censoring, const struct censoring *other);

/* The ceiling of a ${quantile} of ${histogram}, which is NULL if it is unknown. A quantile of 1 or
 * more stands for the maximum or the mean. A percentile is exact if it must stay in its bucket. */
double censoring_ceiling_ns(const struct censoring *censoring, const struct histogram *histogram,
                            double quantile);

#endif
