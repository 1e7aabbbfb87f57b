/* censoring.c: computes how high a statistic could be if some latencies are only lower bounds. */
#include "censoring.h"

#include <math.h>

#include "statistics.h"

/* A closed-loop run normally ends with some items still in its buffer. Treat that as a stall only
 * if they are over 10 % of all items, or if one has waited over twice as long as the slowest
 * delivered item. */
static const double leftover_share_max = 0.1;
static const double leftover_age_max = 2;

void censoring_merge(struct censoring *censoring, const struct censoring *other)
{
	if (other->counted > 0) {
		censoring->youngest_ns = censoring->counted > 0
		                             ? fmin(censoring->youngest_ns, other->youngest_ns)
		                             : other->youngest_ns;
		censoring->leftovers = other->leftovers;
	}
	censoring->counted += other->counted;
	censoring->omitted += other->omitted;
}

/* Return the upper bound of the bucket that holds the ${rank}th smallest value (from 1). */
static double bucket_end_ns(const struct histogram *histogram, double rank)
{
	size_t bucket = 0;
	for (double seen = 0; bucket < HISTOGRAM_BUCKETS; bucket++) {
		seen += (double)histogram->buckets[bucket];
		if (seen >= rank)
			return (double)histogram_high_ns(bucket);
	}
	return INFINITY;
}

double censoring_ceiling_ns(const struct censoring *censoring, const struct histogram *histogram,
                            double quantile)
{
	if (!(censoring->counted + censoring->omitted > 0))
		return 0;
	if (histogram == NULL || histogram->count == 0)
		return INFINITY;
	const double count = (double)histogram->count;
	const double finished = count - censoring->counted;
	if (quantile >= 1) {
		const bool normal = censoring->leftovers &&
		                    censoring->counted <= leftover_share_max * count &&
		                    bucket_end_ns(histogram, count) <=
		                        leftover_age_max * bucket_end_ns(histogram, finished);
		return normal ? 0 : INFINITY;
	}
	const double rank = statistics_rank(count + censoring->omitted, quantile);
	if (censoring->leftovers)
		return rank <= finished ? 0 : INFINITY;
	/* An unfinished operation is recorded with its time so far, at least youngest_ns. If that
	 * may be below the percentile, assume the worst: all of them really belong above it, which
	 * moves the percentile up by `counted` positions. */
	double ceiling_ns = bucket_end_ns(histogram, rank);
	if (ceiling_ns > censoring->youngest_ns)
		ceiling_ns = bucket_end_ns(histogram, rank + censoring->counted);
	const bool stays = isfinite(ceiling_ns) &&
	                   ceiling_ns == bucket_end_ns(histogram, statistics_rank(count, quantile));
	return stays ? 0 : ceiling_ns;
}
