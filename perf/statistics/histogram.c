/* histogram.c: the arithmetic of log-linear buckets. */
#include "histogram.h"

#include <string.h>

#include "statistics.h"

void histogram_init(struct histogram *histogram)
{
	histogram_init_totals(histogram);
	memset(histogram->buckets, 0, sizeof(histogram->buckets));
}

void histogram_init_totals(struct histogram *histogram)
{
	memset(histogram, 0, offsetof(struct histogram, buckets));
	histogram->minimum = INT64_MAX;
	histogram->maximum = -1;
}

/* Group 0 holds 0..127, one value a bucket, over 2 * HALF buckets. Each later group g holds the
 * values with 7 + g binary digits, 2^g of them a bucket, over HALF buckets. */
size_t histogram_bucket(int64_t value_ns)
{
	uint64_t value = (uint64_t)value_ns;
	if (value < 2 * HISTOGRAM_HALF)
		return (size_t)value;
	unsigned group = 63 - 6 - (unsigned)__builtin_clzll(value);
	return (size_t)group * HISTOGRAM_HALF + (size_t)(value >> group);
}

int64_t histogram_low_ns(size_t bucket)
{
	if (bucket < 2 * HISTOGRAM_HALF)
		return (int64_t)bucket;
	unsigned group = (unsigned)(bucket / HISTOGRAM_HALF) - 1;
	return (int64_t)(HISTOGRAM_HALF + bucket % HISTOGRAM_HALF) << group;
}

int64_t histogram_high_ns(size_t bucket)
{
	return histogram_low_ns(bucket + 1);
}

/* The highest bit marks a sum in units of 2^32 ns. */
uint64_t histogram_pack_sum(double sum)
{
	return sum < 0x1p63 ? (uint64_t)sum : UINT64_C(1) << 63 | (uint64_t)(sum / 0x1p32);
}

double histogram_unpack_sum(uint64_t packed)
{
	return packed >> 63 == 0 ? (double)packed : (double)(packed & INT64_MAX) * 0x1p32;
}

void histogram_add_totals(struct histogram *histogram, int64_t value_ns)
{
	if (value_ns < 0) {
		histogram->negative++;
		return;
	}
	histogram->count++;
	histogram->sum += (double)value_ns;
	if (value_ns < histogram->minimum)
		histogram->minimum = value_ns;
	if (value_ns > histogram->maximum)
		histogram->maximum = value_ns;
	if (value_ns >> HISTOGRAM_BITS != 0)
		histogram->overflow++;
}

void histogram_add(struct histogram *histogram, int64_t value_ns)
{
	histogram_add_totals(histogram, value_ns);
	if ((uint64_t)value_ns >> HISTOGRAM_BITS == 0)
		histogram->buckets[histogram_bucket(value_ns)]++;
}

void histogram_merge(struct histogram *histogram, const struct histogram *other)
{
	for (size_t i = 0; i < HISTOGRAM_BUCKETS; i++)
		histogram->buckets[i] += other->buckets[i];
	histogram->count += other->count;
	histogram->overflow += other->overflow;
	histogram->negative += other->negative;
	histogram->sum += other->sum;
	if (other->minimum < histogram->minimum)
		histogram->minimum = other->minimum;
	if (other->maximum > histogram->maximum)
		histogram->maximum = other->maximum;
}

int64_t histogram_quantile(const struct histogram *histogram, double q)
{
	const uint64_t rank = (uint64_t)statistics_rank((double)histogram->count, q);
	if (rank >= histogram->count && histogram->count > 0)
		return histogram->maximum;
	uint64_t seen = 0;
	size_t bucket = 0;
	while (bucket < HISTOGRAM_BUCKETS && (seen += histogram->buckets[bucket]) < rank)
		bucket++;
	if (bucket == HISTOGRAM_BUCKETS)
		return -1;
	int64_t low = histogram_low_ns(bucket);
	int64_t middle = low + (histogram_high_ns(bucket) - 1 - low) / 2;
	if (middle < histogram->minimum)
		return histogram->minimum;
	return middle > histogram->maximum ? histogram->maximum : middle;
}

double histogram_mean(const struct histogram *histogram)
{
	if (histogram->count == 0)
		return -1.0;
	return histogram->sum / (double)histogram->count;
}
