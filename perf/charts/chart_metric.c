/* chart_metric.c: computes the throughput and latency to plot, and ranks points by them. */
#include "chart_metric.h"

#include <float.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/base/sentence.h"

static double count_of(const struct run_set_point *point, const char *operation)
{
	const struct histogram *histogram = pooled_find(point, operation, OPERATION_SERVICE);

	return histogram ? (double)histogram->count : 0;
}

struct spread chart_metric_throughput(const struct run_set *results,
                                      const struct run_set_point *point)
{
	/* A delivered item is two operations, a put and a get. A metric is the sum of .column and
	 * .more, so naming the column twice doubles it. */
	const struct metric delivered = { .column = "items_per_second",
		                          .more = "items_per_second" };
	struct spread rate = run_set_metric(results, point, &delivered);
	if (!run_set_unsteady(results, point) || rate.count == 0)
		return point->throughput;
	const double locks = count_of(point, "enter");
	const double locks_per_s = point->throughput.median * locks /
	                           fmax(1, locks + count_of(point, "put") + count_of(point, "get"));

	rate.median += locks_per_s;
	rate.bar_low += locks_per_s;
	rate.bar_high += locks_per_s;
	return rate;
}

bool chart_metric_keeps_up(const struct run_set *results, const struct run_set_point *point)
{
	if (point->limit.constant_rate)
		return !point->limit.overloaded;
	return !(run_set_column(results, point, "rate_achieved_ratio").low < 0.95) &&
	       !run_set_unsteady(results, point);
}

const struct pooled_operation *chart_metric_latency(const struct run_set_point *point)
{
	const bool open = free_metric_is_open(point);
	const struct pooled_operation *worst = NULL;

	if (open && point->pooled.item)
		return point->pooled.item;
	for (size_t i = 0; i < point->pooled.count; i++) {
		const struct pooled_operation *each = point->pooled.operations[i];

		if ((!open || each->clock == OPERATION_RESPONSE) &&
		    (!worst ||
		     pooled_ns(&each->histogram, 0.99) > pooled_ns(&worst->histogram, 0.99)))
			worst = each;
	}
	return worst;
}

struct spread chart_metric_quantile(const struct run_set *results,
                                    const struct run_set_point *point,
                                    const struct pooled_operation *latency, double quantile)
{
	const double ns = latency ? pooled_ns(&latency->histogram, quantile) : -1;
	struct spread spread = { ns < 0 ? 0 : point->count, ns, .bar_low = ns, .bar_high = ns };

	for (size_t i = 0; i < all_metric_count && latency && free_metric_is_open(point); i++) {
		const struct metric *metric = &all_metrics[i];

		if (!metric->operation || metric->quantile != quantile ||
		    strcmp(metric->operation, latency->operation) != 0 ||
		    metric->clock != latency->clock)
			continue;
		const struct spread runs = run_set_column(results, point, metric->column);

		if (runs.count == point->count)
			return runs;
	}
	const bool filling =
	    latency == point->pooled.item && point->limit.unsteady == BUDGET_FILLING;
	if (latency &&
	    (filling || pooled_at_least(point, latency->operation, latency->clock, quantile)))
		spread.ceiling.median = INFINITY;
	return spread;
}

struct spread chart_metric_scale(struct spread spread, double factor)
{
	spread.median *= factor;
	spread.bar_low *= factor;
	spread.bar_high *= factor;
	return spread;
}

struct spread chart_metric_mean(const struct run_set *results, const struct run_set_point *point)
{
	const bool lock = strcmp(point->factors[FACTOR_WORKLOAD].text, "lock") == 0;

	if (!free_metric_is_open(point))
		return chart_metric_scale(run_set_column(results, point, "avg_latency_ms"), 1e6);
	return run_set_column(results, point,
	                      point->producers > 0 ? "item_latency_mean_ns"
	                      : lock               ? "enter_response_mean_ns"
	                                           : "broadcast_response_mean_ns");
}

struct spread chart_metric_positive(struct spread spread)
{
	spread.bar_low = spread.bar_low > 0 ? spread.bar_low : spread.median;
	return spread.median > 0 ? spread : (struct spread){ 0 };
}

static double mean_of(const struct run_set *results, const struct run_set_point *point,
                      const char *column)
{
	return run_set_sum(results, point, column) / (double)point->count;
}

static double role_share(const struct run_set *results, const struct run_set_point *point,
                         enum resource role, const char *part)
{
	static const char *const roles[BUDGET_ROLES] = { "producer", "consumer", "process" };
	char column[COLUMN_NAME_BYTES];

	sentence(column, sizeof(column), "%s_%s_ratio", roles[role], part);
	return mean_of(results, point, column);
}

struct role_budget chart_metric_role(const struct run_set *results,
                                     const struct run_set_point *point, enum resource role)
{
	/* fmax() replaces NAN with 0. */
	return (struct role_budget){ .work = fmax(0, role_share(results, point, role, "work")),
		                     .hold = fmax(0, role_share(results, point, role, "hold")),
		                     .wait = fmax(0, role_share(results, point, role, "wait")),
		                     .monitor =
		                         fmax(0, role_share(results, point, role, "monitor")),
		                     .call = role_share(results, point, role, "call") };
}

double chart_metric_busy(const struct run_set *results, const struct run_set_point *point,
                         enum resource resource)
{
	static const char *const columns[] = { [RESOURCE_MONITOR] = "monitor_busy_ratio",
		                               [RESOURCE_SERVER] = "server_load_ratio",
		                               [RESOURCE_CPU] = "cpu_busy_ratio" };

	if (resource >= (enum resource)BUDGET_ROLES)
		return mean_of(results, point, columns[resource]);

	const struct role_budget time = chart_metric_role(results, point, resource);

	return time.work + time.hold + time.call;
}

static int by_key(const void *left, const void *right, void *context)
{
	const size_t a = *(const size_t *)left, b = *(const size_t *)right;
	const double *keys = context;

	return keys[a] != keys[b] ? (keys[a] > keys[b]) - (keys[a] < keys[b]) : (a > b) - (a < b);
}

/* The value by which ${point} is ranked; lower is better. */
static double cost_of(const struct run_set *results, const struct run_set_point *point)
{
	const struct metric *metric = point->free_metric;
	const double cost = metric->better == METRIC_MORE
	                        ? -chart_metric_throughput(results, point).median
	                        : run_set_column(results, point, metric->column).median;

	return !isnan(cost) ? cost : point->count > 0 ? DBL_MAX : INFINITY;
}

/* On entry, ${keys} has cost_of() for each of a scenario's ${members}. Replace it with a display
 * priority: 0 for the best point, 0.5 for the worst, 0.75 for each other engine's best, 1 for the
 * second best, 1.5 for the second worst, and so on. Failed points stay at infinity. */
static void rank_scenario(const struct run_set_point *points, size_t *members, size_t count,
                          double *keys)
{
	qsort_r(members, count, sizeof(*members), by_key, keys);
	while (count > 0 && isinf(keys[members[count - 1]]))
		count--;
	for (size_t i = 0; i < count; i++) {
		size_t best = 0; /* the index of the best point with the same engine */

		while (!run_set_same(&points[members[best]], &points[members[i]], FACTOR_ENGINE))
			best++;
		keys[members[i]] =
		    fmin(i > 0 && best == i ? 0.75 : (double)i, (double)(count - i) - 0.5);
	}
}

size_t *chart_metric_rank(const struct run_set *results)
{
	size_t *ranked = calloc(results->count + 1, sizeof(*ranked));
	double *keys = calloc(results->count + 1, sizeof(*keys));

	if (!ranked || !keys) {
		free(ranked);
		free(keys);
		return NULL;
	}
	for (size_t i = 0; i < results->count; i++) {
		ranked[i] = results->members[i];
		keys[i] = cost_of(results, &results->points[i]);
	}
	for (size_t i = 0; i < results->scope_count; i++)
		rank_scenario(results->points, ranked + results->scopes[i].first,
		              results->scopes[i].count, keys);
	qsort_r(ranked, results->count, sizeof(*ranked), by_key, keys);
	free(keys);
	return ranked;
}
