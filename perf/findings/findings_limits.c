/* findings_limits.c: says what limits the points of each scenario, and what would help. Pure. */
#include "findings_internal.h"

#include <math.h>
#include <stdlib.h>

#include "limit_group.h"

/* A sentence names at most this many groups of points; the table has the limits of all. */
enum { GROUPS_MAX = 4 };

struct group {
	struct limit_group limits;
	struct point_list points;
};

/* A search explains only why the value next to its answer fails. */
static bool is_explained(const struct findings *findings, const struct run_set_point *point)
{
	if (point->limit.resources == 0)
		return false;
	if (!run_set_is_probe(point))
		return true;
	for (size_t i = 0; i < findings->searches.count; i++) {
		const struct probe_result *failing = findings->searches.answers[i].failing;
		if (failing != NULL && failing->point == point->planned)
			return true;
	}
	return false;
}

/* Append, for example, "At 8x8, the limit is the server (100 % busy): raise batch." */
static void append_group(struct group *group, bool is_all, char text[FINDING_BYTES])
{
	if (is_all)
		sentence_append(text, FINDING_BYTES, " The limit is ");
	else
		sentence_append(text, FINDING_BYTES, " At %s, the limit is ",
		                point_list_end(&group->points));
	limit_group_print(&group->limits, true, text);
	sentence_append(text, FINDING_BYTES, ".");
}

static void claim_limit(struct findings *findings, const struct run_set_point *point)
{
	findings_claim(findings, (struct claim){ CLAIM_LIMIT, .scenario = point->scenario,
	                                         .limit = &point->limit });
	findings_claim_points(findings, NULL, point->id);
}

/* The limits of the points of one or more scenarios. */
struct summary {
	struct group groups[GROUPS_MAX];
	size_t count, points;
	size_t omitted;           /* points that belong to none of the groups */
	size_t keeping_up;        /* points whose limit is their rate */
	struct limit_group rates; /* those, except for probes; its limit is that of the busiest */
};

static void add_point(struct findings *findings, const struct run_set_point *point,
                      struct summary *summary)
{
	const bool keeps_up = point->limit.resources == RESOURCE_BIT(RESOURCE_RATE);
	summary->points++;
	summary->keeping_up += keeps_up;
	if (keeps_up && !run_set_is_probe(point) && !isnan(point->limit.busy)) {
		limit_group_add(&summary->rates, &findings->results, point);
		if (point->limit.busy == summary->rates.high)
			summary->rates.limit = &point->limit;
	}
	if (keeps_up || is_explained(findings, point))
		claim_limit(findings, point);
	if (keeps_up || !is_explained(findings, point))
		return;

	size_t own = 0;
	while (own < summary->count &&
	       !limit_group_matches(&point->limit, summary->groups[own].limits.limit))
		own++;
	if (own == GROUPS_MAX) {
		summary->omitted++;
		return;
	}

	char name[POINT_NAME_BYTES];
	point_name_factors(point, point->scope->telling, name);
	point_list_add(&summary->groups[own].points, name);
	limit_group_add(&summary->groups[own].limits, &findings->results, point);
	summary->count += own == summary->count;
}

/* Whether the printed statements on the curves of ${scope} give its limits. */
static bool is_described(const struct findings *findings, const struct run_set_scope *scope)
{
	for (size_t i = 0; i < scope->count; i++) {
		if (findings_statement(findings, run_set_member(&findings->results, scope, i))
		        .listed)
			return true;
	}
	return false;
}

/* Describe the ${count} ${scopes} in one finding. */
static void add_scenarios(struct findings *findings, const struct run_set_scope *const *scopes,
                          size_t count)
{
	const struct run_set *results = &findings->results;
	struct summary summary = { .count = 0 };
	struct point_list names = { .count = 0 };
	for (size_t k = 0; k < count; k++) {
		point_list_add(&names, run_set_member(results, scopes[k], 0)->scenario);
		for (size_t i = 0; i < scopes[k]->count; i++)
			add_point(findings, run_set_member(results, scopes[k], i), &summary);
	}

	char text[FINDING_BYTES] = "";
	if (count < results->scope_count)
		sentence(text, sizeof(text), " Scenario%s %s:", sentence_s(count),
		         point_list_end(&names));
	for (size_t i = 0; i < summary.count; i++)
		append_group(&summary.groups[i], summary.groups[i].points.count == summary.points,
		             text);
	if (summary.omitted > 0)
		sentence_append(text, sizeof(text),
		                " The table has the limits of %zu more point%s.", summary.omitted,
		                sentence_s(summary.omitted));
	const bool all_keep_up = summary.keeping_up == summary.points && summary.rates.count > 0;
	if (all_keep_up)
		limit_group_print_rate(&summary.rates, text);
	else if (summary.count == 0)
		sentence_append(text, sizeof(text),
		                " %zu of %zu point%s kept up with the arrivals.",
		                summary.keeping_up, summary.points, sentence_s(summary.points));
	if (summary.count + summary.keeping_up == 0)
		return;

	const bool leads = summary.count > 0 || all_keep_up;
	findings_add(findings, leads ? FINDING_CAUSE : FINDING_DETAIL, "%s", text + 1);
	if (is_described(findings, scopes[0]))
		findings_unlist(findings, findings->count);
}

/* Whether all points of ${scope} have the limit and the remedy of ${model}. */
static bool is_uniform(const struct run_set *results, const struct run_set_scope *scope,
                       const struct run_set_point *model)
{
	for (size_t i = 0; i < scope->count; i++) {
		const struct run_set_point *point = run_set_member(results, scope, i);
		if (run_set_is_probe(point) || !limit_group_matches(&point->limit, &model->limit))
			return false;
	}
	return true;
}

/* Scenarios whose points all have the same limit share a sentence. */
void findings_add_limits(struct findings *findings)
{
	const struct run_set *results = &findings->results;
	const struct run_set_scope **left = (const struct run_set_scope **)calloc(
	    2 * results->scope_count + 1, sizeof(struct run_set_scope *));
	findings->no_memory |= left == NULL;
	if (left == NULL)
		return;
	const struct run_set_scope **chosen = left + results->scope_count;
	for (size_t i = 0; i < results->scope_count; i++)
		left[i] = &results->scopes[i];

	for (size_t i = 0; i < results->scope_count; i++) {
		if (left[i] == NULL)
			continue;
		const struct run_set_point *model = run_set_member(results, left[i], 0);
		const bool shares = is_uniform(results, left[i], model);
		size_t count = 0;
		chosen[count++] = left[i];
		for (size_t k = i + 1; k < results->scope_count && shares; k++) {
			if (left[k] != NULL && is_uniform(results, left[k], model) &&
			    is_described(findings, left[k]) == is_described(findings, left[i])) {
				chosen[count++] = left[k];
				left[k] = NULL;
			}
		}
		add_scenarios(findings, chosen, count);
	}
	free((void *)left);
}
