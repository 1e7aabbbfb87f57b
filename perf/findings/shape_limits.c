/* shape_limits.c: names the limits that explain a curve. */
#include "shape.h"

#include <math.h>
#include <string.h>

#include "limit_group.h"
#include "monitor/base/sentence.h"

#define APPEND(text, ...) sentence_append(text, FINDING_BYTES, __VA_ARGS__)

/* A sentence names at most this many points, and a curve has at most this many such sentences. */
enum { NAMED_MAX = 3, LIMITS_MAX = 3 };

/* Whether ${point} has the limit of ${model} or, if that is NULL, any overload. */
static bool has_limit(const struct shape_point *point, const struct run_set_point *model)
{
	const struct point_limit *limit = &point->point->limit;
	if (model == NULL)
		return limit->overloaded;
	return limit->overloaded == model->limit.overloaded &&
	       limit_group_matches(limit, &model->limit) &&
	       limit_group_is_synced(point->point) == limit_group_is_synced(model);
}

static void print_list(const struct shape *shape, const struct run_set_point *model, size_t count,
                       char text[FINDING_BYTES])
{
	struct shape_point list = { .name = "" };
	size_t named = 0;
	for (size_t i = 0; i < shape->count && named < NAMED_MAX; i++) {
		if (!has_limit(&shape->points[i], model))
			continue;
		const char *separator = ++named == count ? " and " : ", ";
		sentence_append(list.name, sizeof(list.name), "%s%s", named > 1 ? separator : "",
		                shape->points[i].name);
	}

	APPEND(text, "with ");
	shape_print_point(shape, &list, text);
	if (count > named)
		APPEND(text, " and %zu more", count - named);
}

/* Whether ${point} is on a plateau, and the limit of ${model} is among its own. Its other resources
 * are only nearly saturated: the later points relieve them, and gain nothing. */
static bool shares_plateau(const struct shape *shape, const struct shape_point *point,
                           const struct run_set_point *model)
{
	if (model == NULL || model->limit.overloaded || shape->kind != SHAPE_PLATEAU ||
	    point < shape->turn)
		return false;
	return (model->limit.resources & ~point->point->limit.resources) == 0;
}

/* Describe the points with the limit of ${model}, unless those are all. Returns their number. */
static size_t print_where(const struct shape *shape, const struct run_set_point *model,
                          char text[FINDING_BYTES])
{
	size_t count = 0, first = 0, last = 0;
	for (size_t i = 0; i < shape->count; i++) {
		if (!has_limit(&shape->points[i], model))
			continue;
		if (count++ == 0)
			first = i;
		last = i;
	}
	if (count == 0 || count == shape->count)
		return count;
	for (; first + count == shape->count && first > 0 &&
	       shares_plateau(shape, &shape->points[first - 1], model);
	     first--)
		count++;

	const bool is_run = shape->numeric && count > 1 && last - first + 1 == count;
	if (is_run && last + 1 == shape->count) {
		APPEND(text, "from ");
		shape_print_point(shape, &shape->points[first], text);
		APPEND(text, " on");
	} else if (is_run && first == 0 && count > NAMED_MAX) {
		APPEND(text, "up to ");
		shape_print_point(shape, &shape->points[last], text);
	} else {
		print_list(shape, model, count, text);
	}
	return count;
}

void shape_print_overloads(const struct shape *shape, char text[FINDING_BYTES])
{
	if (print_where(shape, NULL, text) == shape->count)
		APPEND(text, "at any point");
}

struct explanation {
	const struct run_set *results;
	const struct shape *const *shapes; /* the first one stands for all */
	size_t count;
	bool figures;
	const struct run_set_point *named[LIMITS_MAX];
	size_t named_count;
	char *text;
};

/* The points with the limit of ${model}. A sentence lists only points that have a figure, so the
 * others count only if there is no such point. */
static struct limit_group gather(const struct explanation *explanation,
                                 const struct run_set_point *model)
{
	struct limit_group listed = { .count = 0 }, unlisted = { .count = 0 };
	for (size_t k = 0; k < explanation->count; k++) {
		const struct shape *shape = explanation->shapes[k];
		for (size_t i = 0; i < shape->count; i++) {
			const struct shape_point *at = &shape->points[i];
			if (has_limit(at, model))
				limit_group_add(isnan(at->figure.value) ? &unlisted : &listed,
				                explanation->results, at->point);
		}
	}
	return listed.count > 0 ? listed : unlisted;
}

static bool is_bottleneck(const struct point_limit *limit)
{
	return limit->resources != 0 && limit->resources != RESOURCE_BIT(RESOURCE_RATE);
}

/* Add a sentence on all points with the limit of ${point}, unless there already is one. */
static void explain(struct explanation *explanation, const struct shape_point *point)
{
	const struct run_set_point *model = point->point;
	for (size_t i = 0; i < explanation->named_count; i++) {
		if (has_limit(point, explanation->named[i]))
			return;
	}
	if (explanation->named_count == LIMITS_MAX ||
	    !(is_bottleneck(&model->limit) || model->limit.overloaded))
		return;
	explanation->named[explanation->named_count++] = model;

	char where[FINDING_BYTES] = "", *text = explanation->text;
	print_where(explanation->shapes[0], model, where);
	if (model->limit.overloaded)
		APPEND(text, " The load was not sustained%s%s", *where != '\0' ? " " : "", where);
	else if (*where != '\0')
		APPEND(text, " %c%s, the limit is ", where[0] - 'a' + 'A', where + 1);
	else
		APPEND(text, " The limit is ");

	if (is_bottleneck(&model->limit)) {
		const struct limit_group group = gather(explanation, model);
		APPEND(text, "%s", model->limit.overloaded ? "; the limit is " : "");
		limit_group_print(&group, explanation->figures, text);
	}
	APPEND(text, ".");
}

/* The last point with a bottleneck shows why a curve ends as it does. */
static void explain_end(struct explanation *explanation)
{
	const struct shape *shape = explanation->shapes[0];
	for (size_t i = shape->count; i-- > 0 && explanation->named_count == 0;)
		explain(explanation, &shape->points[i]);
}

/* Of few categories, explain the worst and, for a lone curve, the best. Of many, give the most
 * common limit. */
static void explain_categories(struct explanation *explanation)
{
	const struct shape *shape = explanation->shapes[0];
	const struct shape_point *common = NULL;
	size_t max = 0;
	if (shape->count <= LIMITS_MAX + 1 && shape_changes(shape)) {
		const struct shape_point *best = shape_best(shape);
		const struct shape_point *worst =
		    best == shape->lowest ? shape->highest : shape->lowest;
		explain(explanation, worst);
		if (*shape->label == '\0' &&
		    best->point->limit.resources != worst->point->limit.resources)
			explain(explanation, best);
		return;
	}

	for (const struct shape_point *at = shape->points; at < shape->points + shape->count;
	     at++) {
		size_t count = 0;
		for (size_t i = 0; i < shape->count && is_bottleneck(&at->point->limit); i++)
			count += has_limit(&shape->points[i], at->point);
		if (count > max && !at->point->limit.overloaded) {
			common = at;
			max = count;
		}
	}
	if (common != NULL)
		explain(explanation, common);
}

static void explain_rate(const struct explanation *explanation)
{
	struct limit_group group = { .count = 0 };
	for (size_t k = 0; k < explanation->count; k++) {
		const struct shape *shape = explanation->shapes[k];
		for (size_t i = 0; i < shape->count; i++) {
			const struct run_set_point *point = shape->points[i].point;
			if (point->limit.resources != RESOURCE_BIT(RESOURCE_RATE))
				return;
			const bool is_busiest = point->limit.busy > group.high;
			limit_group_add(&group, explanation->results, point);
			if (is_busiest)
				group.limit = &point->limit;
		}
	}
	if (group.count == 0 || isnan(group.high))
		return;

	if (explanation->figures)
		limit_group_print_rate(&group, explanation->text);
	else
		APPEND(explanation->text, " keeps up");
}

void shape_print_limits(const struct run_set *results, const struct shape *const *shapes,
                        size_t count, bool figures, char text[FINDING_BYTES])
{
	struct explanation explanation = { results, shapes, count, figures, .text = text };
	const struct shape *shape = shapes[0];
	for (size_t i = 0; i < shape->count; i++) {
		if (shape->points[i].point->limit.overloaded)
			explain(&explanation, &shape->points[i]);
	}

	if (shape->numeric)
		explain_end(&explanation);
	else
		explain_categories(&explanation);
	explain_rate(&explanation);
}
