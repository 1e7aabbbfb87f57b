/* findings_contrast.c: describes a key by the settings at which it matters most and least. This is
 * the answer of `compare --by`, and that on a scenario's further keys. Pure. */
#include "findings_internal.h"

#include <errno.h>
#include <math.h>
#include <string.h>

#include "perf/analysis/answer_metrics.h"
#include "sweep.h"

#define APPEND(text, ...) sentence_append(text, FINDING_BYTES, __VA_ARGS__)

struct contrast {
	const struct findings *findings;
	const struct comparison *comparison;
	const struct pair *model;
	factor_set across; /* the other keys, if the results are measured */
	bool of_base;      /* they vary in the scenario of the reference */
};

/* "capacity", or "producers = consumers" if the scenario ties two keys. */
static void name_key(const struct contrast *contrast, char text[SHAPE_NAME_BYTES])
{
	const struct key *key = contrast->comparison->options->by.key;
	const struct point *planned = contrast->model->new->planned;
	for (const struct key *other = scenario_keys; other < scenario_keys + scenario_key_count;
	     other++) {
		const bool is_tied = planned != NULL && scenario_values(planned->scenario, other) ==
		                                            scenario_values(planned->scenario, key);
		if (other == key || is_tied)
			sentence_append(text, SHAPE_NAME_BYTES, "%s%s", *text != '\0' ? " = " : "",
			                other->name);
	}
}

static void name_setting(const struct contrast *contrast, const struct pair *pair,
                         char text[POINT_NAME_BYTES])
{
	const char *context = pair->title + pair->context_start;
	const int skipped = (int)strspn(context, ", ");
	const struct run_set_point *point = contrast->of_base ? pair->base : pair->new;
	text[0] = '\0';
	if (contrast->across != 0)
		curve_name(&contrast->findings->results, point->scope, point, contrast->across,
		           text);
	else if (pair->context_end > pair->context_start)
		sentence(text, POINT_NAME_BYTES, "%.*s",
		         pair->context_end - pair->context_start - skipped, context + skipped);
}

static int add_point(const struct contrast *contrast, struct shape *shape,
                     const struct run_set_point *point, const char *value)
{
	const struct key *key = contrast->comparison->options->by.key;
	char name[POINT_NAME_BYTES];
	double number = (double)effect_number(key, value);
	sentence(name, sizeof(name), "%s", value);
	if (contrast->findings->results.measured && keys_is_numeric(key)) {
		point_name_value(point, factor_of_key(key), name);
		number = point->factors[factor_of_key(key)].number;
	}
	return shape_add(shape, &contrast->findings->results, point, name, number);
}

static bool has_point(const struct shape *shape, const struct run_set_point *point)
{
	for (size_t i = 0; i < shape->count; i++) {
		if (shape->points[i].point == point)
			return true;
	}
	return false;
}

/* The pairs with the same reference and the same other settings form a curve. Errors: ENOMEM. */
static int add_pair(const struct contrast *contrast, struct sweep *sweep, struct shape *model,
                    const struct pair *pair)
{
	struct shape *shape = sweep->shapes;
	name_setting(contrast, pair, model->label);
	for (size_t i = 0; i < sweep->count; i++, shape++) {
		if (has_point(shape, pair->base) && strcmp(shape->label, model->label) == 0)
			return add_point(contrast, shape, pair->new, pair->new_value);
	}

	shape = sweep_add(sweep, model);
	if (shape == NULL || add_point(contrast, shape, pair->base, pair->base_value) != 0)
		return ENOMEM;
	return add_point(contrast, shape, pair->new, pair->new_value);
}

static int find_shapes(const struct contrast *contrast, const struct metric *metric,
                       struct sweep *sweep)
{
	const struct comparison *comparison = contrast->comparison;
	struct shape model = { metric, .numeric = effect_is_numeric(comparison) };
	int failure = 0;
	name_key(contrast, model.key);
	for (size_t i = 0; i < comparison->count && failure == 0; i++) {
		const struct pair *pair = comparison->rows[i].pair;
		const bool is_new = i == 0 || comparison->rows[i - 1].pair != pair;
		if (is_new && effect_same_scenarios(pair, contrast->model) &&
		    *pair->refusal == '\0')
			failure = add_pair(contrast, sweep, &model, pair);
	}

	for (size_t i = 0; i < sweep->count; i++)
		shape_find(&sweep->shapes[i], &contrast->findings->results, comparison->options,
		           sweep->count);
	return failure;
}

/* Changes come before the other shapes, and larger spans before smaller ones. */
static bool is_stronger(const struct shape *a, const struct shape *b)
{
	if (shape_changes(a) != shape_changes(b))
		return shape_changes(a);
	return shape_span(a) > shape_span(b);
}

/* Find the strongest curve, and the one that differs most from it: the strongest in the opposite
 * direction, or else the weakest. Returns the number of curves with at least two values. */
static size_t find_extremes(const struct sweep *sweep, const struct shape *extremes[2])
{
	const struct shape *end = sweep->shapes + sweep->count, *opposite = NULL;
	size_t count = 0;
	for (const struct shape *shape = sweep->shapes; shape < end; shape++) {
		if (shape->kind <= SHAPE_SINGLE)
			continue;
		if (count == 0 || is_stronger(shape, extremes[0]))
			extremes[0] = shape;
		if (count++ == 0 || !is_stronger(shape, extremes[1]))
			extremes[1] = shape;
	}
	for (const struct shape *shape = sweep->shapes; shape < end; shape++) {
		if (!shape_changes(shape) || (shape->highest > shape->lowest) ==
		                                 (extremes[0]->highest > extremes[0]->lowest))
			continue;
		if (opposite == NULL || is_stronger(shape, opposite))
			opposite = shape;
	}
	if (opposite != NULL)
		extremes[1] = opposite;
	return count;
}

/* Of curves that do not change, an unclear one if there is any, or else ${flat}. */
static const struct shape *least_certain(const struct sweep *sweep, const struct shape *flat)
{
	for (size_t i = 0; i < sweep->count; i++) {
		if (sweep->shapes[i].kind == SHAPE_UNCLEAR)
			return &sweep->shapes[i];
	}
	return flat;
}

static bool change_alike(const struct sweep *sweep, const struct shape *model)
{
	for (const struct shape *at = sweep->shapes; at < sweep->shapes + sweep->count; at++) {
		if (at->kind > SHAPE_SINGLE && !sweep_changes_alike(at, model))
			return false;
	}
	return true;
}

/* Give the values of the largest and the smallest of several like effects, if these differ. */
static void print_range(const struct shape *const extremes[2], char text[FINDING_BYTES])
{
	const bool differ =
	    shape_span(extremes[0]) > (1 + extremes[0]->threshold) * shape_span(extremes[1]);
	APPEND(text,
	       ". %s %s: ", differ ? "The observed effect is largest for" : "For example, for",
	       extremes[0]->label);
	shape_print_values(extremes[0], extremes[0]->count > 2, text);
	if (differ) {
		APPEND(text, ". It is smallest for %s: ", extremes[1]->label);
		shape_print_values(extremes[1], extremes[1]->count > 2, text);
	}
	APPEND(text, ". ");
}

static void print_setting(const struct shape *shape, bool brief, char text[FINDING_BYTES])
{
	if (*shape->label != '\0')
		APPEND(text, "With %s, ", shape->label);
	sweep_print(shape, brief, text);
	APPEND(text, ". ");
}

/* What the sentences on one metric have shown. */
struct outcome {
	bool changes;           /* at some setting, and established */
	bool uniform;           /* in the same direction at all settings */
	struct shape strongest; /* without its points */
};

static struct outcome print_sweep(const struct sweep *sweep, char text[FINDING_BYTES])
{
	const struct shape *extremes[2] = { NULL, NULL };
	const size_t count = find_extremes(sweep, extremes);
	if (count == 0)
		return (struct outcome){ .changes = false };

	const struct shape *strongest = extremes[0], *other = extremes[1];
	if (count > 1 && !shape_changes(strongest)) {
		strongest = least_certain(sweep, strongest);
		sweep_print_metric(strongest->metric, text);
		APPEND(text, " ");
		shape_print_change(strongest, text);
		APPEND(text, count == 2 ? " at either setting. " : " at any of the %zu settings. ",
		       count);
	} else if (count > 1 && change_alike(sweep, strongest)) {
		APPEND(text, count == 2 ? "At both settings, " : "At all %zu settings, ", count);
		sweep_print_metric(strongest->metric, text);
		APPEND(text, " ");
		shape_print_change(strongest, text);
		print_range(extremes, text);
	} else {
		print_setting(strongest, count > 1 && strongest->count > 2, text);
		if (other != strongest)
			print_setting(other, other->count > 2, text);
	}

	const bool agree =
	    (other->highest > other->lowest) == (strongest->highest > strongest->lowest);
	return (struct outcome){ shape_is_clear(strongest), shape_changes(other) && agree,
		                 *strongest };
}

/* Append the sentences on ${metric} if it changes, or ${always}. */
static struct outcome describe(const struct contrast *contrast, struct findings *findings,
                               const struct metric *metric, bool always, char text[FINDING_BYTES])
{
	struct sweep sweep = { .count = 0 };
	const size_t length = strlen(text);
	findings->no_memory |= find_shapes(contrast, metric, &sweep) != 0;
	const struct outcome outcome = print_sweep(&sweep, text);
	if (!outcome.changes && !always)
		text[length] = '\0';
	sweep_fini(&sweep);
	return outcome;
}

/* Whether the statements on the main curves already have the values of all points. */
static bool is_quoted(const struct findings *findings, const struct run_set_scope *scope)
{
	for (size_t i = 0; i < scope->count; i++) {
		const struct run_set_point *point = run_set_member(&findings->results, scope, i);
		if (point->count > 0 && !findings_statement(findings, point).quoted)
			return false;
	}
	return true;
}

/* Describe the metrics of --metric, or else the main one. Any other metric gets a sentence only if
 * it changes and the main one does not. */
static struct outcome describe_all(const struct contrast *contrast, struct findings *findings,
                                   char text[FINDING_BYTES])
{
	const struct run_set_scope *scope = contrast->model->new->scope;
	const struct comparison_options *options = contrast->comparison->options;
	const struct answer_metrics metrics = answer_metrics_of(&findings->results, scope);
	if (options->named) {
		for (size_t i = 0; i < ANSWER_TOPICS_MAX && options->metrics[i] != NULL; i++)
			describe(contrast, findings, options->metrics[i], true, text);
		return (struct outcome){ .changes = false };
	}

	const struct outcome main = describe(
	    contrast, findings, answer_metrics_main(&findings->results, scope), true, text);
	for (size_t i = 1; i < metrics.count && !shape_changes(&main.strongest); i++) {
		for (size_t k = 0; k < ANSWER_CHOICES && metrics.topics[i][k] != NULL; k++) {
			if (describe(contrast, findings, metrics.topics[i][k], false, text).changes)
				break;
		}
	}
	return main;
}

/* Whether ${scope} consists of two curves, which have one sentence each. */
static bool has_two_sentences(const struct findings *findings, const struct run_set_scope *scope)
{
	const struct run_set *results = &findings->results;
	if (findings->statements == NULL)
		return false;

	struct curves curves;
	bool two = curves_init(&curves, results, scope, curve_axis(results, scope)) == 0 &&
	           curves.count == 2;
	two = two && findings_statement(findings, curves.all[0].points[0]).serial !=
	                 findings_statement(findings, curves.all[1].points[0]).serial;
	curves_fini(&curves);
	return two;
}

void findings_add_contrast(struct findings *findings, const struct comparison *comparison,
                           const struct pair *model)
{
	const struct run_set *results = &findings->results;
	const struct run_set_scope *scope = model->new->scope;
	const struct key *key = comparison->options->by.key;
	const bool is_within = model->base->scope == scope;
	struct contrast contrast = { findings, comparison, model,
		                     .of_base = model->base->scope->count > scope->count };
	if (results->measured)
		contrast.across = run_set_across(
		    results, contrast.of_base ? model->base->scope : scope, factor_of_key(key));

	char text[FINDING_BYTES] = "", scenarios[POINT_NAME_BYTES] = "";
	const struct outcome outcome = describe_all(&contrast, findings, text);
	if (*text == '\0')
		APPEND(text, "The runs allow no conclusion about %s. ", key->name);
	if (!is_within)
		sentence(scenarios, sizeof(scenarios),
		         "Scenarios %s and %s: ", model->new->scenario, model->base->scenario);
	else if (results->scope_count > 1)
		sentence(scenarios, sizeof(scenarios), "Scenario %s: ", model->new->scenario);
	findings_add(findings, FINDING_ANSWER, "%s%.*s", scenarios, (int)strlen(text) - 1, text);

	/* A suite with several engines is about them, unless its scenarios sweep a named key too.
	 */
	const bool is_ranked = !is_within && scope->count == 1 && model->base->scope->count == 1;
	const bool has_named_key =
	    results->plan != NULL && *results->plan->settings.answer_key != '\0';
	const bool leads =
	    key->factor == FACTOR_ENGINE && !is_ranked && (!has_named_key || !is_within);
	const bool is_obvious = outcome.uniform && has_two_sentences(findings, scope);
	const bool repeats = (is_obvious || is_ranked) && is_quoted(findings, scope) &&
	                     is_quoted(findings, model->base->scope);
	if (leads)
		findings_rank(findings, FINDING_ANSWER, 1);
	if (repeats && !leads)
		findings_unlist(findings, findings->count);
	else
		sweep_add_doubt(findings, &outcome.strongest);
}
