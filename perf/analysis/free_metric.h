/* free_metric.h: chooses the metric by which a point (one parameter combination) is judged. It must
 * be free to vary: at a fixed arrival rate, that is latency rather than throughput. Pure. */
#ifndef PERF_FREE_METRIC_H
#define PERF_FREE_METRIC_H

#include "run_set.h"

/* Whether ${point} is an open loop: a rate or a trace fixes the arrival times. */
bool free_metric_is_open(const struct run_set_point *point);

/* Set each point's free_metric. Crash recovery uses the recovery time. An open loop uses the p99
 * latency since arrival, or the p50 if some runs of the scenario are too short for a p99. Other
 * points use operations per second; if a buffer in ${set} was still filling or emptying, that rate
 * is not sustainable, so they use delivered items per second. */
void free_metric_choose(struct run_set *set);

#endif
