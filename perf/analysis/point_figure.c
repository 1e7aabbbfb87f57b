/* point_figure.c: see point_figure.h. */
#include "point_figure.h"

#include <math.h>
#include <string.h>

#include "free_metric.h"
#include "perf/engines/engine.h"
#include "perf/results/columns.h"

enum { CLOSED = POINT_FIGURE_CLOSED, OPEN = POINT_FIGURE_OPEN, ANY = CLOSED | OPEN };

const struct point_figure point_figures[] = {
	{ "ops/s", "ops_per_second", .loads = 0, .kind = POINT_FIGURE_RATE,
	  .importance = POINT_FIGURE_USEFUL },
	{ "total time", "total_duration_s", .loads = CLOSED, .kind = POINT_FIGURE_OF_ITEMS,
	  .importance = POINT_FIGURE_ESSENTIAL },
	{ "mean latency", "avg_latency_ms", .loads = CLOSED, .kind = POINT_FIGURE_OF_ITEMS,
	  .importance = POINT_FIGURE_ESSENTIAL },
	{ "items/s", "items_per_second", .loads = OPEN, .importance = POINT_FIGURE_USEFUL },
	{ "lost", "jobs_lost", .loads = ANY, .kind = POINT_FIGURE_SUM, .unless_zero = true,
	  .importance = POINT_FIGURE_ESSENTIAL },
	{ "repeated", "jobs_repeated", .loads = ANY, .kind = POINT_FIGURE_SUM, .unless_zero = true,
	  .importance = POINT_FIGURE_ESSENTIAL },
	{ "recovery", "gone_on_median_ns", .loads = ANY, .kind = POINT_FIGURE_RECOVERY,
	  .importance = POINT_FIGURE_USEFUL },
	{ "put p50", "put_p50_ns", .loads = CLOSED },
	{ "put p99", "put_p99_ns", .loads = CLOSED },
	{ "item p50", "item_latency_p50_ns", .loads = OPEN },
	{ "item p99", "item_latency_p99_ns", .loads = ANY, .importance = POINT_FIGURE_USEFUL },
	{ "job p99", "job_latency_p99_ns", .loads = OPEN, .kind = POINT_FIGURE_JOB,
	  .importance = POINT_FIGURE_USEFUL },
	{ "backlog", "backlog_mean", .loads = OPEN },
	{ "consumers busy", "consumer_busy_ratio", .loads = OPEN, .kind = POINT_FIGURE_BUSY,
	  .unless_zero = true },
	{ "enter p50", "enter_p50_ns", .loads = CLOSED },
	{ "enter p99", "enter_p99_ns", .loads = CLOSED },
	{ "broadcast p50", "broadcast_p50_ns", .loads = CLOSED },
	{ "broadcast p99", "broadcast_p99_ns", .loads = CLOSED },
	{ "wake p50", "wake_p50_ns", .loads = CLOSED },
	{ "wake p99", "wake_p99_ns", .loads = CLOSED },
	{ "put response p50", "put_response_p50_ns", .loads = 0 },
	{ "put response p99", "put_response_p99_ns", .loads = 0 },
	{ "enter response p50", "enter_response_p50_ns", .loads = OPEN },
	{ "enter response p99", "enter_response_p99_ns", .loads = OPEN },
	{ "broadcast response p50", "broadcast_response_p50_ns", .loads = OPEN },
	{ "broadcast response p99", "broadcast_response_p99_ns", .loads = OPEN },
	{ "get p50", "get_p50_ns", .loads = 0, .kind = POINT_FIGURE_GET },
	{ "get p99", "get_p99_ns", .loads = 0, .kind = POINT_FIGURE_GET },
	{ "msg/op", "messages_per_operation", .loads = ANY, .importance = POINT_FIGURE_MINOR },
	{ "server busy", "server_busy_ratio", .loads = ANY, .kind = POINT_FIGURE_BUSY,
	  .importance = POINT_FIGURE_MINOR },
};

struct point_figure point_figure_of(const struct metric *metric)
{
	for (size_t i = 0; i < POINT_FIGURES; i++) {
		if (strcmp(point_figures[i].metric, metric->name) == 0)
			return point_figures[i];
	}
	return (struct point_figure){ .heading = metric->label, .metric = metric->name };
}

const struct column *point_figure_column(const struct point_figure *figure)
{
	const struct metric *metric = metrics_find(figure->metric);
	return metric != NULL ? metrics_column(metric) : columns_find(figure->metric);
}

bool point_figure_diverges(const struct run_set_point *point)
{
	return (point->automatic & AUTOMATIC_DURATION) && point->limit.overloaded;
}

bool point_figure_will_block(const struct run_set_point *point)
{
	return point_figure_diverges(point) &&
	       (point->producers <= 0 || point->planned == NULL ||
	        !(engine_of(point->planned->factors.engine)->traits & ENGINE_UNBOUNDED));
}

bool point_figure_is_unbounded(const struct run_set_point *point, const struct column *column)
{
	return point_figure_diverges(point) && column != NULL &&
	       point_limit_grows(column, point_figure_will_block(point));
}

/* A percentile covers the operations of all runs. Any other figure is the median of the runs, and
 * so are the percentiles of an open loop, because its findings compare runs. */
static struct point_value read_metric(const struct run_set *results,
                                      const struct run_set_point *point,
                                      const struct metric *metric)
{
	const struct spread own = run_set_metric(results, point, metric);
	bool at_least;
	const double pooled = pooled_metric_ns(point, metric, &at_least);
	if (isnan(pooled) || (free_metric_is_open(point) && own.count == point->count))
		return (struct point_value){ own.median, .at_least = own.ceiling.median > 0 };
	return (struct point_value){ pooled, at_least, .pooled = true };
}

struct point_value point_figure_value(const struct run_set *results,
                                      const struct run_set_point *point,
                                      const struct point_figure *figure)
{
	const struct point_value none = { .value = NAN };
	if (figure->kind == POINT_FIGURE_SUM)
		return (struct point_value){ .value = run_set_sum(results, point, figure->metric) };
	if (figure->kind == POINT_FIGURE_OF_ITEMS && !(point->factors[FACTOR_ITEMS].number > 0))
		return none;
	if (figure->kind == POINT_FIGURE_BUSY || figure->kind == POINT_FIGURE_OF_ITEMS)
		return (struct point_value){
			.value = run_set_column(results, point, figure->metric).median
		};
	if (figure->kind == POINT_FIGURE_GET && free_metric_is_open(point))
		return none;
	if (figure->kind == POINT_FIGURE_JOB &&
	    !(run_set_column(results, point, "consumer_busy_ratio").median > 0))
		return none;
	if (figure->kind == POINT_FIGURE_RECOVERY && point->stuck.median >= 1)
		return none;

	const struct metric *metric = metrics_find(figure->metric);
	struct point_value value = read_metric(results, point, metric);
	const bool drifts = point_limit_unsteady(&point->limit, metric) != BUDGET_STEADY ||
	                    point_figure_is_unbounded(point, metrics_column(metric));
	value.unsteady = drifts && !value.at_least;
	return value;
}
