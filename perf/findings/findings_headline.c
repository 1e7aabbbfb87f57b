/* findings_headline.c: the finding in the title of a chart. Pure. */
#include "findings_internal.h"

#include <math.h>
#include <string.h>

#include "sweep.h"

#define APPEND(text, ...) sentence_append(text, FINDING_BYTES, __VA_ARGS__)

/* Whether a chart along ${axis} shows ${scope}, and if so, along which of its keys. */
static enum factor axis_in(const struct findings *findings, const struct run_set_scope *scope,
                           enum factor axis)
{
	const struct run_set *results = &findings->results;
	const enum factor own = curve_axis(results, scope);
	const struct run_set_point *value;
	if (axis == FACTOR_NONE || !sweep_applies(results, scope) ||
	    run_set_axis(results, scope, axis, &value, 1) < 2)
		return FACTOR_NONE;
	return factor_whole(own) == axis ? own : axis;
}

static int find_shapes(const struct findings *findings, enum factor axis,
                       const struct metric *metric, struct sweep *sweep)
{
	const struct run_set *results = &findings->results;
	int failure = 0;
	for (size_t i = 0; i < results->scope_count && failure == 0; i++) {
		const struct run_set_scope *scope = &results->scopes[i];
		const enum factor own = axis_in(findings, scope, axis);
		if (own != FACTOR_NONE &&
		    !findings_key_is_ignored(findings, scope, factor_key(own)))
			failure = sweep_add_curves(sweep, results, scope, own, metric);
	}

	/* A chart along a constant key has a row for each point of the sweep. */
	const struct run_set_scope *only = results->scope_count == 1 ? results->scopes : NULL;
	const enum factor swept = only != NULL ? curve_axis(results, only) : FACTOR_NONE;
	if (failure == 0 && swept != FACTOR_NONE && axis_in(findings, only, axis) == FACTOR_NONE &&
	    sweep_applies(results, only) &&
	    !findings_key_is_ignored(findings, only, factor_key(swept)))
		failure = sweep_add_curves(sweep, results, only, swept, metric);
	if (failure == 0 && sweep->count == 0)
		failure = sweep_add_scenarios(sweep, results, metric, true);
	return failure;
}

static void print_change(const struct shape *shape, bool labelled, char text[FINDING_BYTES])
{
	shape_print_change(shape, text);
	if (labelled && *shape->label != '\0')
		APPEND(text, " (%s)", shape->label);
}

static bool is_trend(const struct shape *shape)
{
	return shape->kind == SHAPE_TREND || shape->kind == SHAPE_PROPORTIONAL;
}

static bool settles(const struct shape *shape)
{
	return shape->kind == SHAPE_PLATEAU || shape->kind == SHAPE_FADING;
}

/* Whether two curves differ at most in how much their runs prove. */
static bool have_one_course(const struct shape *a, const struct shape *b)
{
	if (a->rises != b->rises)
		return false;
	if (settles(a) && settles(b))
		return strcmp(a->turn->name, b->turn->name) == 0;
	return is_trend(a) && is_trend(b);
}

/* Describe the first curve, and the last one that differs from it. */
static void print_headline(const struct sweep *sweep, char text[FINDING_BYTES])
{
	const struct shape *first = NULL, *other = NULL;
	char overloads[2][FINDING_BYTES] = { "", "" };
	bool share_overloads = true;
	for (size_t i = 0; i < sweep->count; i++) {
		const struct shape *shape = &sweep->shapes[i];
		if (shape->kind <= SHAPE_SINGLE || (first != NULL && *shape->key == '\0'))
			continue;
		overloads[1][0] = '\0';
		shape_print_overloads(shape, overloads[first != NULL]);
		if (first == NULL)
			first = shape;
		else
			share_overloads &= strcmp(overloads[0], overloads[1]) == 0;

		/* Of curves with one course, describe the one that allows the weakest statement. */
		const bool same_course = have_one_course(first, shape);
		const bool is_strong =
		    first->kind == SHAPE_PROPORTIONAL || first->kind == SHAPE_PLATEAU;
		if (same_course && (shape->tentative || is_strong))
			first = shape;
		else if (!same_course && !sweep_changes_alike(first, shape))
			other = shape;
	}
	if (first == NULL)
		return;

	/* The chart draws an overload's waits as measured, which need not follow the trend. */
	if (other == NULL && share_overloads && isinf(first->highest->figure.value)) {
		sweep_print_metric(first->metric, text);
		APPEND(text, " is unbounded %s, where the load was not sustained", overloads[0]);
		return;
	}

	struct shape common = *first;
	if (sweep->count > 1)
		common.onset = NULL; /* the others may start their trend elsewhere */
	sweep_print_metric(first->metric, text);
	APPEND(text, " ");
	print_change(&common, other != NULL, text);
	if (other != NULL) {
		APPEND(text, ", but ");
		print_change(other, true, text);
	} else if (share_overloads && *overloads[0] != '\0') {
		APPEND(text, "; the load was not sustained %s", overloads[0]);
	}
}

bool findings_headline(const struct findings *findings, enum factor axis,
                       const struct metric *metric, char text[FINDINGS_HEADLINE_BYTES])
{
	struct sweep sweep = { .count = 0 };
	char headline[FINDING_BYTES] = "";
	if (!run_set_is_against(&findings->results) &&
	    find_shapes(findings, axis, metric, &sweep) == 0)
		print_headline(&sweep, headline);
	sweep_fini(&sweep);

	/* A truncated title could be false. */
	sentence(text, FINDINGS_HEADLINE_BYTES, "%s", headline);
	return *headline != '\0' && strlen(headline) < FINDINGS_HEADLINE_BYTES;
}
