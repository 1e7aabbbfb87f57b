/* findings_limits.c: says what limits the points of each scenario, and what would help. Pure. */
#include "findings_internal.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

/* A sentence names at most this many groups of points; the table has the limits of all. */
enum { GROUPS_MAX = 4 };

/* A smaller share of futile entries is not worth a mention. */
#define FUTILE_MIN 0.1

/* The points of one scenario that have the same limit and remedy. */
struct group {
	const struct run_set_point *first;
	struct point_list points;
	double low, high; /* of their utilisations */
	double futile;    /* the highest share of futile entries into their monitors */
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

static bool is_in_group(const struct run_set_point *point, const struct group *group)
{
	return point->limit.resources == group->first->limit.resources &&
	       isnan(point->limit.excess) == isnan(group->first->limit.excess) &&
	       strcmp(point->limit.remedy, group->first->limit.remedy) == 0;
}

static void add_to_group(const struct run_set *results, const struct run_set_point *point,
                         struct group *group)
{
	char name[POINT_NAME_BYTES];
	point_name_factors(point, point->scope->telling, name);
	point_list_add(&group->points, name);
	group->low = fmin(group->low, point_limit_share(&point->limit));
	group->high = fmax(group->high, point_limit_share(&point->limit));
	group->futile =
	    fmax(group->futile, run_set_column(results, point, "monitor_futile_ratio").median);
}

static void append_resources(unsigned resources, char text[FINDING_BYTES])
{
	const char *separator = "";
	for (enum resource resource = 0; resource < RESOURCES; resource++) {
		if (!(resources & RESOURCE_BIT(resource)))
			continue;
		resources &= ~RESOURCE_BIT(resource);
		sentence_append(text, FINDING_BYTES, "%s%s", separator,
		                resource_kinds[resource].phrase);
		separator = (resources & (resources - 1)) != 0 ? ", " : " and ";
	}
}

/* Append, for example, "At 8x8, the limit is the server (100 % busy): raise batch." */
static void append_group(struct group *group, bool is_all, char text[FINDING_BYTES])
{
	const struct point_limit *limit = &group->first->limit;
	const double low = round(100 * group->low), high = round(100 * group->high);
	if (is_all)
		sentence_append(text, FINDING_BYTES, " The limit is ");
	else
		sentence_append(text, FINDING_BYTES, " At %s, the limit is ",
		                point_list_end(&group->points));
	append_resources(limit->resources, text);

	const char *demand = low > 100 ? "a demand of " : "a demand of just over ";
	sentence_append(text, FINDING_BYTES, " (%s%.0f", isnan(limit->excess) ? "" : demand, low);
	if (low < high)
		sentence_append(text, FINDING_BYTES, " to %.0f", high);
	sentence_append(text, FINDING_BYTES, " %%%s", isnan(limit->excess) ? " busy" : "");
	if ((limit->resources & RESOURCE_BIT(RESOURCE_MONITOR)) && group->futile >= FUTILE_MIN)
		sentence_append(text, FINDING_BYTES,
		                "; %s%.0f %% of the entries find the buffer full or empty",
		                group->points.count > 1 ? "up to " : "", 100 * group->futile);
	sentence_append(text, FINDING_BYTES, "): %s.", limit->remedy);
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
	size_t omitted;                    /* points that belong to none of the groups */
	size_t keeping_up;                 /* points whose limit is their rate */
	const struct point_limit *busiest; /* of those, except for probes; or NULL */
};

static void add_point(struct findings *findings, const struct run_set_point *point,
                      struct summary *summary)
{
	const bool keeps_up = point->limit.resources == RESOURCE_BIT(RESOURCE_RATE);
	summary->points++;
	summary->keeping_up += keeps_up;
	if (keeps_up && !run_set_is_probe(point) && !isnan(point->limit.busy)) {
		if (summary->busiest == NULL || point->limit.busy > summary->busiest->busy)
			summary->busiest = &point->limit;
	}
	if (keeps_up || is_explained(findings, point))
		claim_limit(findings, point);
	if (keeps_up || !is_explained(findings, point))
		return;

	size_t own = 0;
	while (own < summary->count && !is_in_group(point, &summary->groups[own]))
		own++;
	if (own == summary->count && own < GROUPS_MAX)
		summary->groups[summary->count++] =
		    (struct group){ point, .low = NAN, .high = NAN };
	if (own < summary->count)
		add_to_group(&findings->results, point, &summary->groups[own]);
	else
		summary->omitted++;
}

static void append_rate(const struct summary *summary, char text[FINDING_BYTES])
{
	const struct point_limit *limit = summary->busiest;
	sentence_append(
	    text, FINDING_BYTES,
	    " The system keeps up with the arrivals; its busiest resource is %s%.0f %% busy",
	    summary->points > 1 ? "up to " : "", 100 * limit->busy);
	if (!limit->constant_rate)
		sentence_append(text, FINDING_BYTES,
		                " on average. For more headroom in the peaks, %s", limit->remedy);
	sentence_append(text, FINDING_BYTES, ".");
}

/* Describe the ${count} ${scopes} in one finding, which the terminal omits if it ${is_minor}. */
static void add_scenarios(struct findings *findings, const struct run_set_scope *const *scopes,
                          size_t count, bool is_minor)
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
	const bool all_keep_up = summary.keeping_up == summary.points && summary.busiest != NULL;
	if (all_keep_up)
		append_rate(&summary, text);
	else if (summary.count == 0)
		sentence_append(text, sizeof(text),
		                " %zu of %zu point%s kept up with the arrivals.",
		                summary.keeping_up, summary.points, sentence_s(summary.points));
	const bool leads = !is_minor && (summary.count > 0 || all_keep_up);
	if (summary.count + summary.keeping_up > 0)
		findings_add(findings, leads ? FINDING_CAUSE : FINDING_DETAIL, "%s", text + 1);
}

/* Whether all points of ${scope} have the limit and the remedy of ${model}. */
static bool is_uniform(const struct run_set *results, const struct run_set_scope *scope,
                       const struct run_set_point *model)
{
	for (size_t i = 0; i < scope->count; i++) {
		const struct run_set_point *point = run_set_member(results, scope, i);
		if (run_set_is_probe(point) ||
		    !is_in_group(point, &(struct group){ .first = model }))
			return false;
	}
	return true;
}

/* In a long list of scenarios with one point each, a sentence for each would repeat the table.
 * Returns a point with the most common limit of such a list, and otherwise NULL. */
static const struct run_set_point *find_typical(const struct run_set *results)
{
	const struct run_set_point *typical = NULL;
	size_t max = 0;
	if (results->scope_count <= GROUPS_MAX || results->count > results->scope_count)
		return NULL;

	for (size_t i = 0; i < results->count; i++) {
		const struct group group = { .first = &results->points[i] };
		size_t count = 0;
		for (size_t k = i; k < results->count; k++)
			count += is_in_group(&results->points[k], &group);
		if (group.first->limit.resources != 0 && count > max) {
			typical = group.first;
			max = count;
		}
	}
	return typical;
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

	const struct group typical = { .first = find_typical(results) };
	for (size_t i = 0; i < results->scope_count; i++) {
		if (left[i] == NULL)
			continue;
		const struct run_set_point *model = run_set_member(results, left[i], 0);
		const bool shares = is_uniform(results, left[i], model);
		size_t count = 0;
		chosen[count++] = left[i];
		for (size_t k = i + 1; k < results->scope_count && shares; k++) {
			if (left[k] != NULL && is_uniform(results, left[k], model)) {
				chosen[count++] = left[k];
				left[k] = NULL;
			}
		}
		const bool is_minor = typical.first != NULL && !model->limit.overloaded &&
		                      !is_in_group(model, &typical);
		add_scenarios(findings, chosen, count, is_minor);
	}
	free((void *)left);
}
