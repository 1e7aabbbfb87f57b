/* answer_metrics.h: chooses the metrics that answer a suite's question. Pure. */
#ifndef PERF_ANSWER_METRICS_H
#define PERF_ANSWER_METRICS_H

#include "run_set.h"

enum { ANSWER_TOPICS_MAX = 6, ANSWER_CHOICES = 3 };

/* A topic is one metric, or a latency's p99, p50 and mean in that order of preference. */
struct answer_metrics {
	const struct metric *topics[ANSWER_TOPICS_MAX][ANSWER_CHOICES];
	size_t count;
	bool named; /* by the key answer_metrics */
};

/* Parse the key answer_metrics. Returns 0, or EINVAL with a message in ${error}. */
int answer_metrics_read(const char *text, struct answer_metrics *metrics, char *error, size_t room);

/* The named metrics that some point of ${scope} has. Without any: the throughput and the latencies,
 * or the recovery time. */
struct answer_metrics answer_metrics_of(const struct run_set *set,
                                        const struct run_set_scope *scope);

/* The metric with which the answer for ${scope} starts. */
const struct metric *answer_metrics_main(const struct run_set *set,
                                         const struct run_set_scope *scope);

/* The figures in the table of a run of items. Users cannot name them as metrics. */
extern const struct metric answer_total_time, answer_mean_latency;

/* Whether all points pass the same fixed number of items, so that their total times compare. */
bool answer_metrics_same_items(const struct run_set *set);

#endif
