/* chart_reason.c: see chart_reason.h. */
#include "chart_reason.h"

#include <math.h>
#include <string.h>

#include "chart_metric.h"
#include "monitor/base/sentence.h"
#include "perf/findings/limit_group.h"

enum { ROLE_BITS = (1 << BUDGET_ROLES) - 1 };

/* Consecutive points of a line that have the same limit. */
struct stretch {
	const struct run_set_point *first, *last;
	const struct run_set_point *typical; /* the one at the end of the line */
};

static bool keeps_up(const struct run_set_point *point)
{
	return point->limit.resources == RESOURCE_BIT(RESOURCE_RATE);
}

/* What takes most of the time of all ${roles}: "work", "calls", or NULL if they differ. */
static const char *activity_of(const struct run_set *results, const struct run_set_point *point,
                               unsigned roles)
{
	bool work = true, calls = true;

	for (enum resource role = 0; role < (enum resource)BUDGET_ROLES; role++) {
		if (!(roles & RESOURCE_BIT(role)))
			continue;
		const struct role_budget time = chart_metric_role(results, point, role);

		work &= time.work + time.hold > 2 * time.call;
		calls &= time.call > 2 * (time.work + time.hold);
	}
	if (work == calls)
		return NULL;
	return work ? "work" : "calls";
}

/* "the monitor", "the consumers' work", or "producers, consumers and server". */
static void name_limit(const struct run_set *results, const struct run_set_point *point,
                       char text[BUDGET_TEXT_BYTES])
{
	const unsigned resources = point->limit.resources;
	const bool only_roles = (resources & ~(unsigned)ROLE_BITS) == 0;
	const char *activity =
	    only_roles && !point->limit.overloaded ? activity_of(results, point, resources) : NULL;
	const int count = __builtin_popcount(resources);
	int left = count;

	text[0] = '\0';
	for (enum resource resource = 0; resource < RESOURCES; resource++) {
		const struct resource_kind *kind = &resource_kinds[resource];

		if (!(resources & RESOURCE_BIT(resource)))
			continue;
		sentence_append(text, BUDGET_TEXT_BYTES, "%s",
		                count > 1 ? kind->name : kind->phrase);
		if (--left > 0)
			sentence_append(text, BUDGET_TEXT_BYTES, "%s", left > 1 ? ", " : " and ");
	}
	if (activity != NULL)
		sentence(text + (count > 1 ? 0 : strlen(text)), BUDGET_TEXT_BYTES / 2, "%s' %s",
		         count > 1 ? "the workers" : "", activity);
}

/* The resource whose utilisation a point that keeps up has stored. */
static const char *name_busiest(const struct run_set *results, const struct run_set_point *point)
{
	const char *name = "busiest resource";
	size_t matches = 0;

	for (enum resource resource = 0; resource <= RESOURCE_CPU; resource++) {
		if (fabs(chart_metric_busy(results, point, resource) - point->limit.busy) < 0.02) {
			name = resource == RESOURCE_CPU ? "CPUs" : resource_kinds[resource].name;
			matches++;
		}
	}
	return matches == 1 ? name : "busiest resource";
}

static void describe_busy(const struct run_set *results, const struct stretch *stretch,
                          char text[BUDGET_TEXT_BYTES])
{
	const char *name = name_busiest(results, stretch->first);
	const double first = round(100 * stretch->first->limit.busy);
	const double last = round(100 * stretch->last->limit.busy);

	if (isnan(first) || isnan(last))
		return;
	if (strcmp(name, name_busiest(results, stretch->last)) != 0)
		name = "busiest resource";
	sentence_append(text, BUDGET_TEXT_BYTES, "%s ", name);
	if (first != last)
		sentence_append(text, BUDGET_TEXT_BYTES, "%.0f to ", first);
	sentence_append(text, BUDGET_TEXT_BYTES, "%.0f %% busy", last);
}

/* Leaves ${text} empty if the point has no limit. */
static void describe(const struct run_set *results, const struct run_set_point *point,
                     char text[BUDGET_TEXT_BYTES])
{
	const struct point_limit *limit = &point->limit;
	char name[BUDGET_TEXT_BYTES];

	name_limit(results, point, name);
	if (limit->undecided)
		sentence(text, BUDGET_TEXT_BYTES, "too short for a verdict");
	else if (limit->overloaded && *name)
		sentence(text, BUDGET_TEXT_BYTES, "overloads %s", name);
	else if (limit->overloaded)
		sentence(text, BUDGET_TEXT_BYTES, "does not keep up");
	else if (keeps_up(point))
		sentence(text, BUDGET_TEXT_BYTES, "keeps up%s",
		         limit->constant_rate ? "" : " on average");
	else if (*name)
		sentence(text, BUDGET_TEXT_BYTES, "limited by %s", name);
}

/* Say what makes a monitor or the calls slow, as the answer does. */
static void append_cause(const struct run_set *results, const struct stretch *stretch,
                         char text[BUDGET_TEXT_BYTES])
{
	const bool has_monitor = stretch->typical->limit.resources & RESOURCE_BIT(RESOURCE_MONITOR);
	struct limit_group group = { .count = 0 };

	if (*text == '\0')
		return;
	limit_group_add(&group, results, stretch->first);
	limit_group_add(&group, results, stretch->last);
	if (group.synced == group.count && (has_monitor || group.calling == group.count))
		sentence_append(text, BUDGET_TEXT_BYTES, " (disk syncs)");
	else if (group.distant == group.count && has_monitor)
		sentence_append(text, BUDGET_TEXT_BYTES, " (round trips)");
}

struct chart_reason chart_reason_of_point(const struct run_set *results,
                                          const struct run_set_point *point)
{
	struct chart_reason reason = { 0 };

	describe(results, point, reason.lines[0]);
	append_cause(results, &(struct stretch){ point, point, point }, reason.lines[0]);
	if (keeps_up(point) && !isnan(point->limit.busy)) {
		sentence_append(reason.lines[0], BUDGET_TEXT_BYTES, "; ");
		describe_busy(results, &(struct stretch){ point, point, point }, reason.lines[0]);
	}
	return reason;
}

/* Whether the description of ${typical} is true of ${point}. */
static bool is_like(const struct run_set *results, const struct run_set_point *typical,
                    const struct run_set_point *point)
{
	const struct point_limit *own = &point->limit, *other = &typical->limit;
	const unsigned resources = other->resources;

	if (own->resources != resources || own->overloaded != other->overloaded ||
	    own->undecided != other->undecided)
		return false;
	if (own->overloaded || (resources & ~(unsigned)ROLE_BITS))
		return true;

	const char *activity = activity_of(results, typical, resources);

	return activity == NULL || activity == activity_of(results, point, resources);
}

/* The stretch at the start or the end of ${line}. It ends before the point ${stop}. */
static struct stretch find_stretch(const struct chart_against *chart, size_t line, bool at_end,
                                   const struct run_set_point *stop)
{
	const struct run_set_point *outer = NULL, *inner = NULL;

	for (size_t i = 0; i < chart->count; i++) {
		const struct chart_mark *mark = &chart->marks[at_end ? chart->count - 1 - i : i];

		if (mark->line != line)
			continue;
		if (outer == NULL)
			outer = mark->point;
		if (mark->point == stop || !is_like(chart->results, outer, mark->point))
			break;
		inner = mark->point;
	}
	return at_end ? (struct stretch){ inner, outer, outer }
	              : (struct stretch){ outer, inner, outer };
}

static void describe_stretch(const struct chart_against *chart, const struct stretch *stretch,
                             bool at_end, char text[BUDGET_TEXT_BYTES])
{
	char value[POINT_NAME_BYTES];

	describe(chart->results, stretch->typical, text);
	if (*text == '\0')
		return;

	point_name_value(at_end ? stretch->first : stretch->last, chart->axis, value);
	if (stretch->first == stretch->last)
		sentence_append(text, BUDGET_TEXT_BYTES, " at %s", value);
	else if (at_end)
		sentence_append(text, BUDGET_TEXT_BYTES, " from %s on", value);
	else
		sentence_append(text, BUDGET_TEXT_BYTES, " %s %s",
		                keeps_up(stretch->typical) ? "through" : "up to", value);
}

struct chart_reason chart_reason_of_line(const struct chart_against *chart, size_t line)
{
	const struct stretch end = find_stretch(chart, line, true, NULL);
	const struct stretch start = find_stretch(chart, line, false, end.first);
	struct chart_reason reason = { 0 };

	if (start.last == NULL) {
		describe(chart->results, end.typical, reason.lines[0]);
		append_cause(chart->results, &end, reason.lines[0]);
		if (keeps_up(end.typical))
			describe_busy(chart->results, &end, reason.lines[1]);
		return reason;
	}
	describe_stretch(chart, &start, false, reason.lines[0]);
	describe_stretch(chart, &end, true, reason.lines[*reason.lines[0] != '\0']);
	return reason;
}
