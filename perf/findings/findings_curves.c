/* findings_curves.c: describes each curve in one sentence, with its values and its limit. Curves of
 * the same shape and limit share a sentence. Pure. */
#include "findings_internal.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "perf/analysis/answer_metrics.h"
#include "perf/analysis/free_metric.h"
#include "sweep.h"

#define APPEND(text, ...) sentence_append(text, FINDING_BYTES, __VA_ARGS__)

/* A sentence gives the values of at most this many curves, and a scenario has at most this many
 * sentences in the printed answer. */
enum { QUOTED_MAX = 3, SENTENCES_MAX = 3 };

/* A second metric changes the decision only if it varies by at least this factor. */
#define DECISIVE_SPAN 2

/* The curves of one sentence. */
struct group {
	const struct shape **shapes;
	size_t count;
};

struct writer {
	struct findings *findings;
	const struct run_set *results;
	struct sweep sweep;
	struct group *groups;
	size_t group_count;
	bool has_second; /* the answer already has a sentence on a second metric */
};

static const struct run_set_scope *scope_of(const struct shape *shape)
{
	return shape->points->point->scope;
}

static bool is_better(const struct shape *a, const struct shape *b)
{
	const double own = shape_best(a)->figure.value, other = shape_best(b)->figure.value;
	return a->metric->better == METRIC_MORE ? own > other : own < other;
}

static bool share_limits(const struct run_set *results, const struct shape *a,
                         const struct shape *b)
{
	char texts[2][FINDING_BYTES] = { "", "" };
	shape_print_limits(results, &a, 1, false, texts[0]);
	shape_print_limits(results, &b, 1, false, texts[1]);
	return strcmp(texts[0], texts[1]) == 0;
}

static size_t count_curves(const struct writer *writer, const struct run_set_scope *scope)
{
	size_t count = 0;
	for (size_t i = 0; i < writer->sweep.count; i++) {
		const struct shape *shape = &writer->sweep.shapes[i];
		count += shape->kind != SHAPE_EMPTY && scope_of(shape) == scope;
	}
	return count;
}

/* Different scenarios share a sentence only if each is one curve. */
static bool share_sentence(const struct writer *writer, const struct shape *a,
                           const struct shape *b)
{
	if (a->kind != b->kind || a->kind == SHAPE_SINGLE || !sweep_changes_alike(a, b))
		return false;
	if (scope_of(a) != scope_of(b) &&
	    count_curves(writer, scope_of(a)) + count_curves(writer, scope_of(b)) > 2)
		return false;
	return share_limits(writer->results, a, b);
}

/* ${members} has room for all shapes, and ${placed} is a zeroed flag for each. */
static void form_groups(struct writer *writer, const struct shape **members, bool *placed)
{
	const struct shape *shapes = writer->sweep.shapes;
	for (size_t i = 0; i < writer->sweep.count; i++) {
		if (placed[i] || shapes[i].kind == SHAPE_EMPTY)
			continue;
		struct group *group = &writer->groups[writer->group_count++];
		*group = (struct group){ members, 0 };
		for (size_t k = i; k < writer->sweep.count; k++) {
			if (placed[k] ||
			    (k != i && !share_sentence(writer, &shapes[i], &shapes[k])))
				continue;
			group->shapes[group->count++] = &shapes[k];
			placed[k] = true;
		}
		members += group->count;
	}
}

static const struct shape *find_extreme(const struct group *group, bool best)
{
	const struct shape *extreme = group->shapes[best ? 0 : group->count - 1];
	for (size_t i = 0; i < group->count; i++) {
		if (best ? is_better(group->shapes[i], extreme)
		         : is_better(extreme, group->shapes[i]))
			extreme = group->shapes[i];
	}
	return extreme;
}

static bool is_quoted(const struct group *group, const struct shape *shape)
{
	return group->count <= QUOTED_MAX || shape == find_extreme(group, true) ||
	       shape == find_extreme(group, false);
}

static void print_several(const struct writer *writer, const struct group *group,
                          char text[FINDING_BYTES])
{
	const struct shape *first = group->shapes[0];
	const bool is_all = group->count == writer->sweep.count;
	if (group->count > QUOTED_MAX || !is_all)
		APPEND(text, "At %s%zu settings, ", is_all ? "all " : "", group->count);
	sweep_print_metric(first->metric, text);
	sweep_print_meaning(first, text);
	APPEND(text, " ");
	shape_print_change(first, text);
	APPEND(text, ".");

	for (size_t i = 0; i < group->count; i++) {
		if (!is_quoted(group, group->shapes[i]))
			continue;
		APPEND(text, " For %s: ", group->shapes[i]->label);
		shape_print_values(group->shapes[i], group->count > 2, text);
		APPEND(text, ".");
	}
}

/* For a run of items, the total time is often the question. */
static void print_total_time(const struct run_set *results, const struct shape *shape,
                             char text[FINDING_BYTES])
{
	if (!answer_metrics_same_items(results))
		return;

	struct shape times = sweep_reshape(shape, results, &answer_total_time);
	if (times.kind != SHAPE_EMPTY && times.highest->figure.value >= 1) {
		APPEND(text, " The whole run takes ");
		times.claim.metric = NULL; /* its ratio would repeat that of the throughput */
		shape_print_values(&times, false, text);
		APPEND(text, ".");
	}
	shape_fini(&times);
}

/* The metric of ${choices} that the most points have, so that all curves use the same; or NULL. */
static const struct metric *most_measured(const struct run_set *results,
                                          const struct metric *const *choices)
{
	const struct metric *found = NULL;
	size_t max = 0;
	for (size_t k = 0; k < ANSWER_CHOICES && choices[k] != NULL; k++) {
		size_t count = 0;
		for (size_t i = 0; i < results->count; i++)
			count += run_set_metric(results, &results->points[i], choices[k]).count > 0;
		if (count > max) {
			found = choices[k];
			max = count;
		}
	}
	return found;
}

/* Whether ${latency} speaks against the choice that ${rate} suggests, or decides an open one. */
static bool changes_decision(const struct shape *rate, const struct shape *latency)
{
	if (!shape_is_clear(latency) || shape_span(latency) < DECISIVE_SPAN)
		return false;
	if (!shape_is_clear(rate))
		return true;
	if (!rate->numeric)
		return !latency->points[shape_best(rate) - rate->points].leads;

	/* Every further worker waits too, which is news only if it brings no throughput. */
	const bool rate_stalls = rate->kind == SHAPE_PLATEAU || rate->kind == SHAPE_FADING;
	const bool rate_gains = rate->rises && rate->kind != SHAPE_TURNS;
	if (latency->highest < latency->lowest)
		return false;
	if (*rate->key == '\0')
		return !rate_gains || rate_stalls;
	return rate_gains && (rate_stalls || shape_counted(rate) == NULL);
}

/* Whether added workers queue for a shared resource, which then explains their ${latency}. */
static bool only_waits(const struct shape *rate, const struct shape *latency)
{
	const unsigned shared = RESOURCE_BIT(RESOURCE_MONITOR) | RESOURCE_BIT(RESOURCE_SERVER);
	const bool adds_workers = shape_counted(rate) != NULL && strcmp(rate->key, "monitors") != 0;
	const bool stalls = rate->turn != NULL || !shape_changes(rate) || !rate->rises;
	return adds_workers && stalls && latency->highest > latency->lowest &&
	       (rate->last->point->limit.resources & shared) != 0;
}

/* Append the sentences on the further metrics of ${shape}, which the group's ${label} precedes. */
static void print_second(struct writer *writer, const struct shape *shape, const char *label,
                         char text[FINDING_BYTES])
{
	const struct run_set *results = writer->results;
	const struct answer_metrics metrics = answer_metrics_of(results, scope_of(shape));
	const bool is_rate =
	    shape->metric->better == METRIC_MORE && !free_metric_is_open(shape->first->point);
	if (!metrics.named && (!is_rate || writer->sweep.count > QUOTED_MAX))
		return;

	const bool is_series = *shape->key == '\0' && shape->numeric;
	const bool counts_items = *run_set_setting(shape->first->point, "items") != '\0';
	const bool thinks =
	    shape->first->point->factors[factor_of_key(keys_named("think"))].number > 0;
	const bool always = metrics.named || thinks;
	const bool is_brief =
	    metrics.named ? writer->sweep.count > 1 : shape->turn == NULL && !thinks;
	for (size_t i = 1; i < metrics.count && (always || !writer->has_second); i++) {
		const struct metric *metric = most_measured(results, metrics.topics[i]);
		if (!metrics.named && is_series && counts_items)
			metric = &answer_mean_latency;
		if (metric == NULL)
			continue;

		struct shape second = sweep_reshape(shape, results, metric);
		if (second.kind != SHAPE_EMPTY && (always || changes_decision(shape, &second))) {
			APPEND(text, *label != '\0' ? " For %s, " : " ", label);
			if (!metrics.named && shape_is_clear(&second) && only_waits(shape, &second))
				APPEND(text, "%s workers only wait longer, so ",
				       *label != '\0' ? "further" : "Further");
			sweep_print(&second, is_brief, text);
			APPEND(text, ".");
			writer->has_second = true;
		}
		shape_fini(&second);
	}
}

/* A ranking that follows a series of the same scenarios has the same limits. */
static bool repeats_limits(const struct writer *writer, const struct shape *shape)
{
	if (*shape->key != '\0' || shape->numeric || shape == writer->sweep.shapes)
		return false;
	return *shape[-1].key == '\0' && shape[-1].numeric;
}

static void print_group(struct writer *writer, const struct group *group, char text[FINDING_BYTES])
{
	const struct shape *shape = find_extreme(group, true);
	if (group->count > 1) {
		print_several(writer, group, text);
	} else {
		APPEND(text, "%s%s", shape->label, *shape->label != '\0' ? ": " : "");
		sweep_print(shape, false, text);
		APPEND(text, ".");
	}

	if (writer->sweep.count == 1 && shape->metric->better == METRIC_MORE)
		print_total_time(writer->results, shape, text);

	if (!repeats_limits(writer, shape))
		shape_print_limits(writer->results, group->shapes, group->count, true, text);
	print_second(writer, shape, group->count > 1 ? shape->label : "", text);
}

static bool has_faults(const struct run_set *results, const struct shape *shape)
{
	for (size_t i = 0; i < shape->count; i++) {
		const struct run_set_point *point = shape->points[i].point;
		if (point->throughput.count > 0 &&
		    run_set_column(results, point, "faults_done").high > 0)
			return true;
	}
	return false;
}

/* Of a scenario with many sentences, print those with its best and its worst curve. A suite with
 * faults is meant to count lost jobs, so only a clear change of its speed is news. */
static bool is_listed(const struct writer *writer, const struct group *group)
{
	const struct shape *best = find_extreme(group, true), *worst = find_extreme(group, false);
	if (!shape_is_clear(best) && has_faults(writer->results, best) &&
	    !answer_metrics_of(writer->results, scope_of(best)).named)
		return false;

	size_t sentences = 0;
	bool is_best = true, is_worst = true;
	for (const struct group *other = writer->groups;
	     other < writer->groups + writer->group_count; other++) {
		if (scope_of(other->shapes[0]) != scope_of(group->shapes[0]))
			continue;
		sentences++;
		const struct shape *high = find_extreme(other, true),
		                   *low = find_extreme(other, false);
		is_best &= other < group ? is_better(best, high) : !is_better(high, best);
		is_worst &= other < group ? is_better(low, worst) : !is_better(worst, low);
	}
	return sentences <= SENTENCES_MAX || is_best || is_worst;
}

static void claim_curve(struct findings *findings, const struct shape *shape)
{
	struct claim claim = shape->claim;
	if (claim.metric == NULL)
		return;

	const bool rises = shape->lowest < shape->highest;
	claim.key = keys_named(strcmp(shape->key, SHAPE_PAIRS) == 0 ? "producers" : shape->key);
	if (claim.key != NULL && claim.key->type == KEY_WORD && shape->numeric)
		claim.key = NULL; /* the key `workers` is not their number */
	claim.shape = shape_word(shape);
	claim.turn = shape->turn != NULL ? shape->turn->point->id : NULL;
	findings_claim(findings, claim);
	findings_claim_points(findings, (rises ? shape->lowest : shape->highest)->point->id,
	                      (rises ? shape->highest : shape->lowest)->point->id);
}

/* A series of scenarios also stands for those that repeat one of its numbers of workers. */
static void record(struct findings *findings, const struct shape *shape, struct statement statement)
{
	const struct run_set *results = &findings->results;
	for (size_t i = 0; i < shape->count; i++)
		findings->statements[shape->points[i].point - results->points] = statement;
	for (size_t i = 0; i < results->count && *shape->key == '\0' && shape->numeric; i++) {
		if (results->points[i].scope->count == 1)
			findings->statements[i] = statement;
	}
}

static void add_group(struct writer *writer, const struct group *group)
{
	struct findings *findings = writer->findings;
	const bool listed = is_listed(writer, group);
	struct writer own = *writer;
	char text[FINDING_BYTES] = "";
	print_group(listed ? writer : &own, group, text);

	for (size_t k = 0; k < group->count; k++)
		claim_curve(findings, group->shapes[k]);
	findings_add(findings, FINDING_ANSWER, "%s", text);
	const size_t serial = findings->count;
	if (!listed)
		findings_unlist(findings, serial);

	for (size_t k = 0; k < group->count; k++) {
		const struct shape *shape = group->shapes[k];
		const bool quoted = listed && is_quoted(group, shape);
		record(findings, shape, (struct statement){ serial, listed, quoted });
		if (quoted)
			sweep_add_doubt(findings, shape);
	}
}

static int find_shapes(struct writer *writer)
{
	const struct run_set *results = writer->results;
	int failure = 0;
	for (size_t i = 0; i < results->scope_count && failure == 0; i++) {
		const struct run_set_scope *scope = &results->scopes[i];
		const enum factor axis = curve_axis(results, scope);
		if (axis != FACTOR_NONE && sweep_applies(results, scope) &&
		    !findings_key_is_ignored(writer->findings, scope, factor_key(axis)))
			failure = sweep_add_curves(&writer->sweep, results, scope, axis,
			                           answer_metrics_main(results, scope));
	}

	/* Scenarios without a sweep are compared with those that have the same main metric. */
	const size_t swept = writer->sweep.count;
	for (size_t i = 0; i < results->scope_count && failure == 0; i++) {
		if (results->scopes[i].count > 1)
			continue;
		const struct metric *metric = answer_metrics_main(results, &results->scopes[i]);
		bool is_new = true;
		for (size_t k = swept; k < writer->sweep.count; k++)
			is_new &= writer->sweep.shapes[k].metric != metric;
		if (is_new)
			failure = sweep_add_scenarios(&writer->sweep, results, metric, false);
	}
	return failure;
}

void findings_add_curves(struct findings *findings)
{
	struct writer writer = { findings, &findings->results, .group_count = 0 };
	const int failure = find_shapes(&writer);
	const size_t room = writer.sweep.count + 1;
	const struct shape **members = (const struct shape **)calloc(room, sizeof(struct shape *));
	bool *placed = calloc(room, sizeof(*placed));
	writer.groups = calloc(room, sizeof(*writer.groups));
	if (failure != 0 || members == NULL || placed == NULL || writer.groups == NULL)
		findings->no_memory = true;
	else
		form_groups(&writer, members, placed);

	for (size_t i = 0; i < writer.group_count; i++)
		add_group(&writer, &writer.groups[i]);

	free(writer.groups);
	free(placed);
	free((void *)members);
	sweep_fini(&writer.sweep);
}
