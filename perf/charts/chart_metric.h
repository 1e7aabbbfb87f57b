/* chart_metric.h: the throughput and the latency by which charts show a point. */
#ifndef PERF_CHART_METRIC_H
#define PERF_CHART_METRIC_H

#include "perf/analysis/free_metric.h"

/* Operations per second, without the puts of items that only piled up in the buffer. */
struct spread chart_metric_throughput(const struct run_set *results,
                                      const struct run_set_point *point);

/* Whether every run achieved 95 % of the offered rate, with a steady backlog. */
bool chart_metric_keeps_up(const struct run_set *results, const struct run_set_point *point);

/* Choose the latency to plot, or NULL without a histogram. An open loop uses the item latency or
 * the response time, as its gets mostly idle. A closed loop uses the operation with the top p99. */
const struct pooled_operation *chart_metric_latency(const struct run_set_point *point);

/* A quantile of ${latency}, which may be NULL, as the table gives it: the median of the runs in an
 * open loop whose runs all have it, and otherwise of all runs pooled. The count is 0 if it is
 * unknown. */
struct spread chart_metric_quantile(const struct run_set *results,
                                    const struct run_set_point *point,
                                    const struct pooled_operation *latency, double quantile);

/* The mean latency in ns: from the arrival in an open loop, and otherwise of an operation. */
struct spread chart_metric_mean(const struct run_set *results, const struct run_set_point *point);

/* Multiply the median and the error bar by ${factor}. */
struct spread chart_metric_scale(struct spread spread, double factor);

/* The indices of all points in the order in which a chart without room for all keeps them: the
 * best of each scenario, the worst, the best of each other engine, the second best, and so on. The
 * caller frees the array. */
size_t *chart_metric_rank(const struct run_set *results);

#endif
