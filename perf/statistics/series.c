/* series.c: the arithmetic of intervals. */
#include "series.h"

#include <string.h>

#include "statistics.h"

void series_clear(struct series *series)
{
	if (series->count > 0)
		memset(series->intervals, 0, series->count * sizeof(*series->intervals));
}

/* As histogram.c's, with fewer buckets: group 0 is exact, each later one has buckets of 2^g. */
static size_t bucket_of(int64_t value_ns)
{
	uint64_t value = (uint64_t)value_ns;
	if (value < 2 * SERIES_HALF)
		return (size_t)value;
	if (value >> SERIES_BITS != 0)
		return SERIES_BUCKETS - 1;
	unsigned group = 63 - 4 - (unsigned)__builtin_clzll(value);
	return (size_t)group * SERIES_HALF + (size_t)(value >> group);
}

static int64_t low_ns(size_t bucket)
{
	if (bucket < 2 * SERIES_HALF)
		return (int64_t)bucket;
	unsigned group = (unsigned)(bucket / SERIES_HALF) - 1;
	return (int64_t)(SERIES_HALF + bucket % SERIES_HALF) << group;
}

void series_add(struct series *series, int64_t at_ns, int64_t value_ns)
{
	series_add_batch(series, at_ns, value_ns, 1);
}

void series_add_batch(struct series *series, int64_t at_ns, int64_t value_ns, size_t items)
{
	if (series->count == 0 || at_ns < series->start_ns || value_ns < 0)
		return;
	size_t index = (size_t)((at_ns - series->start_ns) / series->interval_ns);
	if (index >= series->count)
		return;
	struct series_interval *interval = &series->intervals[index];
	uint32_t *bucket = &interval->buckets[bucket_of(value_ns)];
	/* Nobody else writes, but series_peek() may read. */
	interval->count++;
	interval->extra_items += items - 1;
	__atomic_store_n(bucket, *bucket + 1, __ATOMIC_RELAXED);
	if (value_ns > interval->maximum)
		__atomic_store_n(&interval->maximum, value_ns, __ATOMIC_RELAXED);
}

void series_peek(const struct series *series, size_t index, struct series_interval *interval)
{
	const struct series_interval *seen = &series->intervals[index];
	int64_t maximum = __atomic_load_n(&seen->maximum, __ATOMIC_RELAXED);
	if (maximum > interval->maximum)
		interval->maximum = maximum;
	/* What is counted is what was seen, so that it adds up. */
	for (size_t i = 0; i < SERIES_BUCKETS; i++) {
		uint32_t here = __atomic_load_n(&seen->buckets[i], __ATOMIC_RELAXED);
		interval->buckets[i] += here;
		interval->count += here;
	}
}

void series_merge(struct series_interval *interval, const struct series_interval *other)
{
	interval->count += other->count;
	interval->extra_items += other->extra_items;
	if (other->maximum > interval->maximum)
		interval->maximum = other->maximum;
	for (size_t i = 0; i < SERIES_BUCKETS; i++)
		interval->buckets[i] += other->buckets[i];
}

int64_t series_quantile(const struct series_interval *interval, double q)
{
	const uint64_t rank = (uint64_t)statistics_rank((double)interval->count, q);
	if (interval->count == 0)
		return -1;
	if (rank >= interval->count)
		return interval->maximum;
	uint64_t seen = 0;
	size_t bucket = 0;
	while ((seen += interval->buckets[bucket]) < rank)
		bucket++;
	int64_t low = low_ns(bucket);
	int64_t middle = low + (low_ns(bucket + 1) - 1 - low) / 2;
	return middle > interval->maximum ? interval->maximum : middle;
}

int64_t series_known_quantile(const struct series_interval *interval, double q)
{
	return statistics_quantile_known(interval->count, q) ? series_quantile(interval, q) : -1;
}
