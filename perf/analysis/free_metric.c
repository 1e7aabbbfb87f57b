/* free_metric.c: chooses the metric by which each parameter combination (point) is judged. */
#include "free_metric.h"

#include <string.h>

bool free_metric_is_open(const struct run_set_point *point)
{
	return strcmp(run_set_setting(point, "mode"), "open") == 0;
}

static size_t runs_with(const struct run_set *set, const struct run_set_point *point,
                        const char *column)
{
	return run_set_column(set, point, column).count;
}

/* Latency columns in order of preference. A very short run has only the mean. */
static const char *const latencies[][3] = {
	{ "item_latency_p50_ns", "item_latency_p99_ns", "item_latency_mean_ns" },
	{ "put_response_p50_ns", "put_response_p99_ns", "put_response_mean_ns" },
	{ "broadcast_response_p50_ns", "broadcast_response_p99_ns", "broadcast_response_mean_ns" },
	{ "enter_response_p50_ns", "enter_response_p99_ns", "enter_response_mean_ns" },
};

/* The first row of latencies[] for which ${point} has data. NULL if there is none, or if ${point}
 * is not an open loop (a workload with fixed arrival times). */
static const char *const *latency_of(const struct run_set *set, const struct run_set_point *point)
{
	for (size_t i = 0; i < sizeof(latencies) / sizeof(*latencies); i++) {
		if (free_metric_is_open(point) && runs_with(set, point, latencies[i][0]) +
		                                          runs_with(set, point, latencies[i][2]) >
		                                      0)
			return latencies[i];
	}
	return NULL;
}

static const char *choose(const struct run_set *set, const struct run_set_point *point,
                          bool has_p99, bool unsteady)
{
	const char *const *latency = latency_of(set, point);
	if (latency != NULL)
		return latency[has_p99];
	if (runs_with(set, point, "ops_per_second") == 0 &&
	    runs_with(set, point, "kills_stuck") + runs_with(set, point, "gone_on_median_ns") > 0)
		return "gone_on_median_ns";
	return unsteady && runs_with(set, point, "items_per_second") > 0 ? "items_per_second"
	                                                                 : "ops_per_second";
}

/* Choose the metric of each parameter combination (point) in the group ${scope}. A point with no
 * successful run has no data to choose by, so it gets the metric of a point that has some. */
static void choose_in_scope(struct run_set *set, const struct run_set_scope *scope, bool unsteady)
{
	const size_t *members = set->members + scope->first;
	const struct run_set_point *measured = &set->points[members[0]];
	bool has_p99 = false;
	for (size_t i = 0; i < scope->count; i++) {
		const struct run_set_point *point = &set->points[members[i]];
		const char *const *latency = latency_of(set, point);
		has_p99 |= latency != NULL && runs_with(set, point, latency[1]) == point->count;
		measured = point->count > 0 ? point : measured;
	}
	for (size_t i = 0; i < scope->count; i++) {
		struct run_set_point *point = &set->points[members[i]];
		point->free_metric = metrics_find(
		    choose(set, point->count > 0 ? point : measured, has_p99, unsteady));
	}
}

void free_metric_choose(struct run_set *set)
{
	bool unsteady = false;
	for (size_t i = 0; i < set->count; i++)
		unsteady |=
		    !free_metric_is_open(&set->points[i]) && run_set_unsteady(set, &set->points[i]);
	for (size_t i = 0; i < set->scope_count; i++)
		choose_in_scope(set, &set->scopes[i], unsteady);
}
