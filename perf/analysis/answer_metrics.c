/* answer_metrics.c: see answer_metrics.h. */
#include "answer_metrics.h"

#include <string.h>

#include "curve.h"
#include "free_metric.h"
#include "monitor/base/sentence.h"
#include "perf/results/columns.h"

const struct metric answer_total_time = { .name = "total_duration_s",
	                                  .label = "total time",
	                                  .column = "total_duration_s",
	                                  .better = METRIC_LESS };
const struct metric answer_mean_latency = { .name = "avg_latency_ms",
	                                    .label = "mean latency",
	                                    .column = "avg_latency_ms",
	                                    .better = METRIC_LESS };

bool answer_metrics_same_items(const struct run_set *set)
{
	for (size_t i = 0; i < set->count; i++) {
		const struct run_set_point *point = &set->points[i];
		if (!(point->factors[FACTOR_ITEMS].number > 0) ||
		    point->producers != set->points->producers ||
		    !run_set_same(point, set->points, FACTOR_ITEMS))
			return false;
	}
	return true;
}

int answer_metrics_read(const char *text, struct answer_metrics *metrics, char *error, size_t room)
{
	struct answer_metrics read = { .named = true };
	for (text += strspn(text, ", \t"); *text != '\0'; text += strspn(text, ", \t")) {
		char name[KEYS_TEXT_BYTES];
		const size_t length = strcspn(text, ",");
		sentence(name, sizeof(name), "%.*s", (int)length, text);
		const struct metric *metric = metrics_find(name);
		if (metric == NULL && columns_find_printed(name) != NULL)
			return sentence(error, room,
			                "answer_metrics: the answer cannot compare \"%s\"; use it "
			                "in expect or show --metric, or choose from the first list "
			                "of `performance_test help metrics`",
			                name);
		if (metric == NULL)
			return sentence(error, room,
			                "answer_metrics: unknown metric \"%s\"; see "
			                "`performance_test help metrics`",
			                name);
		if (read.count == ANSWER_TOPICS_MAX)
			return sentence(error, room, "answer_metrics: name at most %d metrics",
			                ANSWER_TOPICS_MAX);
		for (size_t i = 0; i < read.count; i++) {
			if (read.topics[i][0] == metric)
				return sentence(error, room, "answer_metrics: \"%s\" appears twice",
				                name);
		}
		read.topics[read.count++][0] = metric;
		text += length;
	}
	*metrics = read;
	return 0;
}

struct chooser {
	const struct run_set *set;
	const struct run_set_scope *scope;
	struct answer_metrics chosen;
};

static size_t count_points(const struct chooser *chooser, const struct metric *metric)
{
	size_t count = 0;
	for (size_t i = 0; i < chooser->scope->count; i++) {
		const struct run_set_point *point = run_set_member(chooser->set, chooser->scope, i);
		count += run_set_metric(chooser->set, point, metric).count > 0;
	}
	return count;
}

/* Add the ${choices} that some point has as a topic. Returns false if there are none. */
static bool add_topic(struct chooser *chooser, const struct metric *const *choices, size_t count)
{
	struct answer_metrics *chosen = &chooser->chosen;
	size_t found = 0;
	for (size_t k = 0; k < count; k++) {
		if (count_points(chooser, choices[k]) > 0)
			chosen->topics[chosen->count][found++] = choices[k];
	}
	chosen->count += found > 0;
	return found > 0;
}

static bool add_metric(struct chooser *chooser, const char *name)
{
	const struct metric *metric = metrics_find(name);
	return add_topic(chooser, &metric, 1);
}

static bool add_latency(struct chooser *chooser, const char *operation, bool response)
{
	static const char *const statistics[ANSWER_CHOICES] = { "p99", "p50", "mean" };
	const struct metric *choices[ANSWER_CHOICES];
	for (size_t k = 0; k < ANSWER_CHOICES; k++) {
		char name[COLUMN_NAME_BYTES];
		sentence(name, sizeof(name), "%s%s %s", operation, response ? " response" : "",
		         statistics[k]);
		choices[k] = metrics_find(name);
	}
	/* The mean only stands in for a missing p99. */
	const bool has_p99 = count_points(chooser, choices[0]) >= count_points(chooser, choices[2]);
	return add_topic(chooser, choices, has_p99 ? 2 : 3);
}

static void add_defaults(struct chooser *chooser)
{
	bool open = true;
	for (size_t i = 0; i < chooser->scope->count; i++)
		open &= free_metric_is_open(run_set_member(chooser->set, chooser->scope, i));
	if (!open && !add_metric(chooser, "throughput"))
		add_metric(chooser, "recovery");
	if (!add_latency(chooser, "item", false))
		add_latency(chooser, "put", open);
	add_latency(chooser, "enter", open);
	if (!add_latency(chooser, "broadcast", open))
		add_latency(chooser, "wake", false);
	if (open)
		add_metric(chooser, "throughput");
}

struct answer_metrics answer_metrics_of(const struct run_set *set,
                                        const struct run_set_scope *scope)
{
	struct chooser chooser = { .set = set, .scope = scope };
	struct answer_metrics named = { .count = 0 };
	char ignored[KEYS_SENTENCE_BYTES]; /* `run` has checked the key */
	if (set->plan != NULL)
		(void)answer_metrics_read(set->plan->settings.answer_metrics, &named, ignored,
		                          sizeof(ignored));
	for (size_t i = 0; i < named.count; i++)
		chooser.chosen.named |= add_topic(&chooser, named.topics[i], 1);
	if (!chooser.chosen.named)
		add_defaults(&chooser);
	return chooser.chosen;
}

/* Whether the points that the answer compares with those of ${scope} differ in the work per item.
 */
static bool work_varies(const struct run_set *set, const struct run_set_scope *scope)
{
	const enum factor work = factor_of_key(keys_named("consume_time"));
	const struct run_set_point *first = run_set_member(set, scope, 0);
	for (size_t i = 0; i < set->count; i++) {
		const struct run_set_point *point = &set->points[i];
		const bool is_compared = point->scope == first->scope ||
		                         (point->scope->count == 1 && first->scope->count == 1);
		if (is_compared && point->free_metric == first->free_metric &&
		    point->factors[work].number != first->factors[work].number)
			return true;
	}
	return false;
}

static bool all_have(const struct run_set *set, const struct run_set_scope *scope, const char *key,
                     const char *value)
{
	for (size_t i = 0; i < scope->count; i++) {
		if (strcmp(run_set_setting(run_set_member(set, scope, i), key), value) != 0)
			return false;
	}
	return true;
}

/* Whether all points of ${scope} keep up with their arrivals, and its curves follow the capacity.
 */
static bool sizes_buffer(const struct run_set *set, const struct run_set_scope *scope)
{
	for (size_t i = 0; i < scope->count; i++) {
		const struct run_set_point *point = run_set_member(set, scope, i);
		if (!free_metric_is_open(point) || point->limit.overloaded)
			return false;
	}
	return set->measured &&
	       curve_axis(set, run_set_member(set, scope, 0)->scope) == FACTOR_CAPACITY;
}

/* The latency that answers better than the table's first metric ${shared}, or NULL. */
static const char *better_latency(const struct run_set *set, const struct run_set_scope *scope,
                                  const struct metric *shared)
{
	/* A full buffer does not delay the items, but blocks their producers. */
	if (sizes_buffer(set, scope))
		return shared == metrics_find("item p99") ? "put response p99"
		                                          : "put_response_mean_ns";

	/* An item's wait does not compare jobs of different lengths, and its median is almost 0
	 * whenever most items find an idle consumer. */
	if (shared == metrics_find("item p99"))
		return work_varies(set, scope) ? "job p99" : NULL;
	if (shared == metrics_find("item p50"))
		return work_varies(set, scope) ? "job_latency_mean_ns" : "item_latency_mean_ns";

	/* A single item has no throughput to speak of, and broadcasts are spaced by pauses. */
	if (all_have(set, scope, "items", "1") && all_have(set, scope, "producers", "1"))
		return "item_latency_mean_ns";
	if (shared->better == METRIC_MORE && all_have(set, scope, "workload", "broadcast"))
		return "broadcast_mean_ns";
	if (shared->better == METRIC_MORE && all_have(set, scope, "workload", "ping_pong"))
		return "wake_mean_ns";
	return NULL;
}

const struct metric *answer_metrics_main(const struct run_set *set,
                                         const struct run_set_scope *scope)
{
	const struct answer_metrics metrics = answer_metrics_of(set, scope);
	const struct metric *shared = run_set_member(set, scope, 0)->free_metric;
	bool is_shared = true;
	for (size_t i = 0; i < scope->count; i++)
		is_shared &= run_set_member(set, scope, i)->free_metric == shared;
	if (metrics.count > 0 && (metrics.named || !is_shared))
		return metrics.topics[0][0];

	const char *name = better_latency(set, scope, shared);
	const struct chooser chooser = { .set = set, .scope = scope };
	if (name != NULL && count_points(&chooser, metrics_find(name)) > 0)
		return metrics_find(name);
	return shared;
}
