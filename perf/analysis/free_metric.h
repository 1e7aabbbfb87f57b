/* free_metric.h: chooses a point's free metric: the one that its load does not dictate, such as
 * latency at a fixed rate. Tables, charts and findings judge the point by this metric. Pure. */
#ifndef PERF_FREE_METRIC_H
#define PERF_FREE_METRIC_H

#include "run_set.h"

/* Whether a rate or a trace fixes the arrivals of ${point}. */
bool free_metric_is_open(const struct run_set_point *point);

/* Set the free_metric of each point. A crash recovery workload uses the recovery time. An open loop
 * uses the p99 of the latency from the arrival, or its p50 if some runs of the scenario are too
 * short for a p99. Others use operations per second, or delivered items per second if any buffer of
 * ${set} was still filling or emptying, so that its operation rate could not be sustained.
 */
void free_metric_choose(struct run_set *set);

#endif
