/* chart_metric.h: selects the throughput and latency figures that charts plot. */
#ifndef PERF_CHART_METRIC_H
#define PERF_CHART_METRIC_H

#include "perf/analysis/free_metric.h"

/* Operations per second, without the puts of items that only piled up in the buffer. */
struct spread chart_metric_throughput(const struct run_set *results,
                                      const struct run_set_point *point);

/* Whether every run achieved 95 % of the offered rate, with a steady backlog. */
bool chart_metric_keeps_up(const struct run_set *results, const struct run_set_point *point);

/* Choose the latency to plot; NULL without a histogram. If arrivals have a set rate (open loop),
 * the duration of a get is mostly idle waiting, so use the item latency or the response time.
 * Otherwise use the operation with the highest p99. */
const struct pooled_operation *chart_metric_latency(const struct run_set_point *point);

/* Return ${quantile} of ${latency}, which may be NULL, computed as in the results table. An open
 * loop uses the median of the per-run quantiles, if every run has one; otherwise all runs are
 * pooled. The result's count is 0 if the quantile is unknown. */
struct spread chart_metric_quantile(const struct run_set *results,
                                    const struct run_set_point *point,
                                    const struct pooled_operation *latency, double quantile);

/* The mean latency in ns: from the arrival in an open loop, and otherwise of an operation. */
struct spread chart_metric_mean(const struct run_set *results, const struct run_set_point *point);

struct spread chart_metric_scale(struct spread spread, double factor);

/* Hide the parts of ${spread} that a logarithmic axis cannot show. */
struct spread chart_metric_positive(struct spread spread);

/* The mean shares of ${role}'s time. Unknown ones are 0, except that `call` is NAN if all are. */
struct role_budget chart_metric_role(const struct run_set *results,
                                     const struct run_set_point *point, enum resource role);

/* The share of the time in which ${resource}, at most RESOURCE_CPU, was busy, or NAN. */
double chart_metric_busy(const struct run_set *results, const struct run_set_point *point,
                         enum resource resource);

/* Return all point indices by priority, for charts that cannot show every point. In each scenario
 * the best point comes first, then the worst, the best of each other engine, the second best, and
 * so on. The caller frees the array. */
size_t *chart_metric_rank(const struct run_set *results);

#endif
