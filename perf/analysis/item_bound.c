/* item_bound.c: see item_bound.h. */
#include "item_bound.h"

#include <math.h>
#include <string.h>

#define ITEM_LATENCY "item_latency_"

/* A closed loop stops its consumers when the window ends, so a few items are normally left. */
static const double closed_share_max = 0.1;
static const double tolerance = 1.05;

void item_bound_add(struct item_bound *bound, const struct csv_table *results, size_t row)
{
	const double unfinished = csv_read_value(results, row, "items_unfinished");
	double youngest_ns = csv_read_value(results, row, "drain_ns");

	if (!(unfinished > 0))
		return;
	if (csv_read_value(results, row, "ops_skipped") > 0)
		youngest_ns = fmin(youngest_ns, csv_read_value(results, row, "max_lag_ns"));
	bound->youngest_ns =
	    bound->unfinished > 0 ? fmin(bound->youngest_ns, youngest_ns) : youngest_ns;
	bound->unfinished += unfinished;
	bound->open = strcmp(csv_read_cell(results, row, "mode"), "open") == 0;
}

double item_bound_ceiling_ns(const struct item_bound *bound, const struct histogram *latencies,
                             const char *column)
{
	const struct metric *metric = metrics_find(column);

	if (bound->unfinished == 0 || !metric ||
	    strncmp(column, ITEM_LATENCY, strlen(ITEM_LATENCY)) != 0)
		return 0;
	if (!latencies || latencies->count == 0)
		return INFINITY;
	const double count = (double)latencies->count;
	if (metric->quantile == 0) /* the mean or the maximum */
		return !bound->open && bound->unfinished <= closed_share_max * count ? 0 : INFINITY;
	if (bound->open && (double)histogram_quantile(latencies, metric->quantile) * tolerance <
	                       bound->youngest_ns)
		return 0;
	/* At worst, every unfinished item moves from below the percentile to above it. In a closed
	 * loop they are the oldest items already. */
	const double rank = ceil(metric->quantile * count) + bound->unfinished;
	if (rank > count)
		return INFINITY;
	return bound->open ? (double)histogram_quantile(latencies, (rank - 0.5) / count) : 0;
}

bool item_bound_applies(const struct run_set *set, const struct run_set_point *point,
                        const char *column)
{
	const struct histogram *all = point->pooled.item ? &point->pooled.item->histogram : NULL;
	struct item_bound bound = { .unfinished = 0 };

	for (size_t i = 0; i < point->count; i++)
		item_bound_add(&bound, &set->table, point->rows[i]);
	const double ceiling_ns = item_bound_ceiling_ns(&bound, all, column);
	if (ceiling_ns == 0 || isinf(ceiling_ns))
		return ceiling_ns > 0;
	return ceiling_ns >
	       tolerance * (double)histogram_quantile(all, metrics_find(column)->quantile);
}
