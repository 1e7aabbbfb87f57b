/* sweep.c: see sweep.h. */
#include "sweep.h"

#include <ctype.h>
#include <errno.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/base/sentence.h"
#include "perf/analysis/answer_metrics.h"
#include "perf/analysis/free_metric.h"

#define APPEND(text, ...) sentence_append(text, FINDING_BYTES, __VA_ARGS__)

/* Scenarios form a curve if they have at least this many different numbers of workers. */
enum { SERIES_MIN = 3 };

/* A ranking names the settings of its scenarios if it has at most this many of each. */
enum { DESCRIBED_MAX = 4, SETTINGS_MAX = 2 };

static const struct comparison_options defaults = { COMPARISON_DEFAULTS };

struct shape *sweep_add(struct sweep *sweep, const struct shape *model)
{
	struct shape *shapes = reallocarray(sweep->shapes, sweep->count + 1, sizeof(*shapes));
	if (shapes == NULL)
		return NULL;
	sweep->shapes = shapes;
	shapes[sweep->count] = *model;
	return &shapes[sweep->count++];
}

void sweep_fini(struct sweep *sweep)
{
	for (size_t i = 0; i < sweep->count; i++)
		shape_fini(&sweep->shapes[i]);
	free(sweep->shapes);
}

/* Whether ${curve} has as many producers as consumers at each point. */
static bool has_pairs(const struct curve *curve)
{
	bool paired = curve->axis == FACTOR_WORKERS;
	for (size_t i = 0; i < curve->count; i++) {
		const struct run_set_point *point = curve->points[i];
		paired &= point->producers > 0 && point->producers == point->consumers &&
		          point->processes <= 0;
	}
	return paired;
}

static int add_curve(struct sweep *sweep, const struct run_set *results, const struct curve *curve,
                     const struct metric *metric)
{
	const bool paired = has_pairs(curve);
	const enum factor axis = paired ? factor_of_key(keys_named("producers")) : curve->axis;
	struct shape *shape =
	    sweep_add(sweep, &(struct shape){ metric, .numeric = axis == FACTOR_WORKERS ||
	                                                         point_name_is_number(axis) });
	if (shape == NULL)
		return ENOMEM;

	char name[POINT_NAME_BYTES];
	curve_name(results, curve->points[0]->scope, curve->points[0], curve->across, name);
	point_name_join(results->scope_count > 1 ? curve->points[0]->scenario : "", name,
	                shape->label);
	sentence(shape->key, sizeof(shape->key), "%s",
	         paired ? SHAPE_PAIRS : point_name_axis(axis));

	int failure = 0;
	for (size_t i = 0; i < curve->count && failure == 0; i++) {
		const struct run_set_point *point = curve->points[i];
		point_name_value(point, axis, name);
		failure = shape_add(shape, results, point, name, point->factors[axis].number);
	}
	return failure;
}

int sweep_add_curves(struct sweep *sweep, const struct run_set *results,
                     const struct run_set_scope *scope, enum factor axis,
                     const struct metric *metric)
{
	struct curves curves;
	int failure = curves_init(&curves, results, scope, axis);
	for (size_t i = 0; i < curves.count && failure == 0; i++) {
		failure = add_curve(sweep, results, &curves.all[i], metric);
		if (failure == 0)
			shape_find(&sweep->shapes[sweep->count - 1], results, &defaults,
			           curves.count);
	}
	curves_fini(&curves);
	return failure;
}

/* Whether the scenario of ${point} continues a series of scenarios with more and more workers. */
static bool continues(const struct shape *series, const struct run_set_point *point)
{
	if (series->count == 0)
		return true;
	const struct run_set_point *last = series->points[series->count - 1].point;
	return point->factors[FACTOR_WORKERS].number > last->factors[FACTOR_WORKERS].number &&
	       point->producers >= last->producers && point->consumers >= last->consumers;
}

/* Closed loops that differ only in their size, and that add workers, form a curve of their own. */
static int add_series(struct sweep *sweep, const struct run_set *results, const struct shape *all)
{
	struct shape series = { all->metric, .numeric = true };
	int failure = 0;
	if ((results->all.varying & ~(factor_set)POINT_NAME_SIZE) != 0 ||
	    free_metric_is_open(results->points))
		return 0;
	for (size_t i = 0; i < all->count && failure == 0; i++) {
		const struct run_set_point *point = all->points[i].point;
		if (continues(&series, point))
			failure = shape_add(&series, results, point, point->scenario,
			                    point->factors[FACTOR_WORKERS].number);
	}

	shape_find(&series, results, &defaults, 1);
	const bool is_series = failure == 0 && series.count >= SERIES_MIN;
	if (is_series && sweep_add(sweep, &series) != NULL)
		return 0;
	shape_fini(&series);
	return is_series ? ENOMEM : failure;
}

/* Whether ${series} has the range of ${all} scenarios, as far as the runs establish. */
static bool spans(const struct shape *series, const struct shape *all)
{
	if (!all->apart)
		return true;
	const double margin = 1 + 2 * all->threshold;
	return series->kind != SHAPE_EMPTY &&
	       all->highest->figure.value <= margin * series->highest->figure.value &&
	       all->lowest->figure.value * margin >= series->lowest->figure.value;
}

/* The names of scenarios need not say how these differ, so add their settings. */
static void describe_scenarios(const struct run_set *results, struct shape *ranking)
{
	const factor_set keys = factor_rest(FACTOR_BIT(FACTOR_OTHER));
	factor_set varying = 0;
	size_t settings = 0;
	if (results->count != ranking->count || ranking->count > DESCRIBED_MAX)
		return;

	for (enum factor factor = FACTOR_NONE + 1; factor < FACTORS; factor++) {
		const struct run_set_point *value;
		if ((keys & FACTOR_BIT(factor)) &&
		    run_set_axis(results, &results->all, factor, &value, 1) > 1) {
			varying |= FACTOR_BIT(factor);
			settings++;
		}
	}
	if (settings > SETTINGS_MAX)
		return;

	for (struct shape_point *at = ranking->points; at < ranking->points + ranking->count;
	     at++) {
		char text[POINT_NAME_BYTES];
		curve_name(results, &results->all, at->point, varying, text);
		sentence(at->settings, sizeof(at->settings), "%s", text);
	}
}

int sweep_add_scenarios(struct sweep *sweep, const struct run_set *results,
                        const struct metric *metric, bool any)
{
	struct shape all = { metric, .count = 0 };
	int failure = 0;
	for (size_t i = 0; i < results->scope_count && i < SWEEP_POINTS_MAX && failure == 0; i++) {
		const struct run_set_scope *scope = &results->scopes[i];
		const struct run_set_point *point = run_set_member(results, scope, 0);
		if (scope->count == 1 && sweep_applies(results, scope) &&
		    (any || answer_metrics_main(results, scope) == metric))
			failure = shape_add(&all, results, point, point->scenario, 0);
	}
	shape_find(&all, results, &defaults, 1);
	describe_scenarios(results, &all);
	if (all.count == 1 && results->scope_count > 1)
		sentence(all.label, sizeof(all.label), "%s", all.points->name);

	const size_t before = sweep->count;
	if (failure == 0)
		failure = add_series(sweep, results, &all);
	const bool is_needed =
	    all.count > 0 && (sweep->count == before || !spans(&sweep->shapes[before], &all));
	if (failure == 0 && is_needed && sweep_add(sweep, &all) != NULL)
		return 0;
	shape_fini(&all);
	return failure == 0 && is_needed ? ENOMEM : failure;
}

struct shape sweep_reshape(const struct shape *shape, const struct run_set *results,
                           const struct metric *metric)
{
	struct shape other = { metric, .numeric = shape->numeric };
	memcpy(other.key, shape->key, sizeof(other.key));
	memcpy(other.label, shape->label, sizeof(other.label));
	for (size_t i = 0; i < shape->count; i++) {
		const struct shape_point *at = &shape->points[i];
		if (shape_add(&other, results, at->point, at->name, at->number) != 0)
			break;
	}
	shape_find(&other, results, &defaults, 1);
	return other;
}

bool sweep_applies(const struct run_set *results, const struct run_set_scope *scope)
{
	return scope->count <= SWEEP_POINTS_MAX &&
	       !run_set_is_probe(run_set_member(results, scope, 0));
}

bool sweep_changes_alike(const struct shape *a, const struct shape *b)
{
	char texts[2][FINDING_BYTES] = { "", "" };
	shape_print_change(a, texts[0]);
	shape_print_change(b, texts[1]);
	return a->metric == b->metric && strcmp(texts[0], texts[1]) == 0;
}

void sweep_print_metric(const struct metric *metric, char text[FINDING_BYTES])
{
	const size_t length = strlen(text);
	APPEND(text, "%s", metric->label);
	if (length == 0 || (length > 1 && strncmp(text + length - 2, ". ", 2) == 0))
		text[length] = (char)toupper((unsigned char)text[length]);
}

void sweep_print_meaning(const struct shape *shape, char text[FINDING_BYTES])
{
	const struct column *column = metrics_column(shape->metric);
	const struct run_set_point *point = shape->first->point;
	if (column->quantity == QUANTITY_ITEM_LATENCY)
		APPEND(text, " (the wait for a consumer)");
	else if (column->quantity == QUANTITY_OPERATION_RATE && point->producers > 0 &&
	         point->processes <= 0)
		APPEND(text, " (puts plus gets)");
	else if (column->quantity == QUANTITY_CALL_LATENCY &&
	         column->operation == OPERATION_BROADCAST)
		APPEND(text, " (until the last waiter runs)");
}

void sweep_print(const struct shape *shape, bool brief, char text[FINDING_BYTES])
{
	sweep_print_metric(shape->metric, text);
	if (!brief && shape->kind != SHAPE_SINGLE && *shape->label == '\0')
		sweep_print_meaning(shape, text);
	APPEND(text, " ");
	shape_print_change(shape, text);
	APPEND(text, shape->kind == SHAPE_SINGLE ? " " : ": ");
	shape_print_values(shape, brief, text);
}

void sweep_add_doubt(struct findings *findings, const struct shape *shape)
{
	if (!shape->few_runs || !(shape->tentative || shape->kind == SHAPE_UNCLEAR))
		return;
	if (shape->lacks_values)
		findings_add(findings, FINDING_CONDITION,
		             "Some runs have too few operations for the %s, so not every change is "
		             "established.",
		             shape->metric->label);
	else
		findings_add(
		    findings, FINDING_CONDITION,
		    "There are too few runs to establish every change; use --repetitions %d.",
		    STATISTICS_RUNS_MIN);
}
