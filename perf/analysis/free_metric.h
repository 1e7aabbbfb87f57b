/* free_metric.h: chooses the metric by which a point (one parameter combination) is judged. The
 * settings must not dictate it: a fixed arrival rate fixes throughput, so latency is used. Pure. */
#ifndef PERF_FREE_METRIC_H
#define PERF_FREE_METRIC_H

#include "run_set.h"

/* Whether ${point} is an open loop: a rate or a trace fixes the arrival times. */
bool free_metric_is_open(const struct run_set_point *point);

/* Set the metric by which each parameter combination is judged. Crash tests use the recovery time.
 * Workloads with fixed arrival times use the p99 latency, or the p50 if all points of the scenario
 * are too short for a p99. The rest use operations per second. That rate is not sustainable while a
 * buffer fills or empties, so if that happened in any of them, they use items per second. */
void free_metric_choose(struct run_set *set);

#endif
