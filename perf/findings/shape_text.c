/* shape_text.c: the words for the shape and the values of a curve. */
#include "shape.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/base/sentence.h"
#include "perf/analysis/free_metric.h"
#include "perf/results/figure.h"

#define APPEND(text, ...) sentence_append(text, FINDING_BYTES, __VA_ARGS__)

/* The number of values that a sentence quotes: of a rate, of a latency, and in a ranking. */
enum { RATES_MAX = 4, LATENCIES_MAX = 5, RANKS_MAX = 6, QUOTED_MAX = 8, LEADERS_MAX = 3 };

/* A larger ratio usually has an idle latency on one side, and means nothing. */
#define RATIO_MAX 100

/* The ratio of paired runs, or of unpooled percentiles, may differ from that of the table's figures
 * by more than this share. */
#define RATIO_ROUNDING 0.02

/* A smaller change hardly shows in figures of three digits. */
#define CHANGE_MIN 0.01

/* The keys that count things. Scenarios that form a curve count workers. */
static const struct noun {
	const char *key, *subject, *one, *several;
} nouns[] = { { "producers", "producers", "producer", "producers" },
	      { "consumers", "consumers", "consumer", "consumers" },
	      { SHAPE_PAIRS, "producer/consumer pairs", "pair", "pairs" },
	      { "processes", "processes", "process", "processes" },
	      { "monitors", "monitors", "monitor", "monitors" },
	      { "holders", "holders", "holder", "holders" },
	      { "workers", "workers", "worker", "workers" },
	      { "", "workers", "", "" } };

static const struct noun *noun_of(const struct shape *shape)
{
	for (size_t i = 0; i < sizeof(nouns) / sizeof(*nouns) && shape->numeric; i++) {
		if (strcmp(shape->key, nouns[i].key) == 0)
			return &nouns[i];
	}
	return NULL;
}

const char *shape_counted(const struct shape *shape)
{
	return noun_of(shape) != NULL ? noun_of(shape)->subject : NULL;
}

void shape_print_point(const struct shape *shape, const struct shape_point *point,
                       char text[FINDING_BYTES])
{
	const struct noun *noun = noun_of(shape);
	if (*shape->key == '\0')
		APPEND(text, "%s", point->name);
	else if (noun == NULL)
		APPEND(text, "%s = %s", shape->key, point->name);
	else
		APPEND(text, "%s %s", point->name,
		       strcmp(point->name, "1") == 0 ? noun->one : noun->several);
}

static void print_subject(const struct shape *shape, char text[FINDING_BYTES])
{
	if (shape_counted(shape) != NULL)
		APPEND(text, "the number of %s", shape_counted(shape));
	else
		APPEND(text, "%s", *shape->key != '\0' ? shape->key : "the scenario");
}

static void print_trend(const struct shape *shape, char text[FINDING_BYTES])
{
	const char *verb = shape->rises ? "rise" : "fall";
	APPEND(text, shape->tentative ? "appears to %s" : "%ss", verb);
	if (shape->onset != NULL) {
		APPEND(text, " beyond ");
		shape_print_point(shape, shape->onset, text);
	} else if (shape_counted(shape) != NULL) {
		APPEND(text, " with more %s", shape_counted(shape));
	} else {
		APPEND(text, " as %s grows", shape->key);
	}
}

/* Do not deny a small change that the runs show. */
static void print_threshold(const struct shape *shape, char text[FINDING_BYTES])
{
	if (shape->has_minor_change)
		APPEND(text, " of more than %g %%", 100 * shape->threshold);
}

static void print_ranking(const struct shape *shape, char text[FINDING_BYTES])
{
	const bool more = shape->metric->better == METRIC_MORE;
	size_t leaders = 0;
	for (size_t i = 0; i < shape->count; i++)
		leaders += shape->points[i].leads;

	APPEND(text, "%s %s%s with ", shape->tentative ? "appears to be" : "is",
	       more ? "high" : "low", leaders > LEADERS_MAX ? "er" : "est");
	shape_print_point(shape, shape->turn, text);
	if (leaders > LEADERS_MAX) {
		APPEND(text, " than with %s", (more ? shape->lowest : shape->highest)->name);
		return;
	}

	const bool is_tie = leaders > 1;
	for (const struct shape_point *at = shape->first; at <= shape->last; at++) {
		if (at->leads && at != shape->turn)
			APPEND(text, "%s%s", --leaders > 1 ? ", " : " or ", at->name);
	}
	if (is_tie) {
		APPEND(text, " (no clear difference");
		print_threshold(shape, text);
		APPEND(text, ")");
	}
	if (shape->tentative && shape->apart)
		APPEND(text, ", and is clearly %s with %s", more ? "lower" : "higher",
		       (more ? shape->lowest : shape->highest)->name);
}

/* Whether the runs show a change that is smaller than the threshold. */
static bool has_small_change(const struct shape *shape)
{
	const struct claim *claim = &shape->claim;
	return claim->metric != NULL && fabs(claim->ratio - 1) <= shape->threshold &&
	       (claim->low > 1 || claim->high < 1);
}

static void print_flat(const struct shape *shape, char text[FINDING_BYTES])
{
	const double change = shape->claim.ratio - 1;
	if (has_small_change(shape) && fabs(change) >= CHANGE_MIN) {
		APPEND(text, "changes by only %.1f %% with ", 100 * fabs(change));
		print_subject(shape, text);
		return;
	}

	APPEND(text, "does not depend on ");
	print_subject(shape, text);
	APPEND(text, " (within %g %%)", 100 * shape->threshold);
}

/* Scenarios that add workers ask whether those help. */
static bool shows_no_gain(const struct shape *shape)
{
	if (*shape->key != '\0' || !shape->numeric || shape->metric->better != METRIC_MORE)
		return false;
	if (shape->kind == SHAPE_UNEVEN)
		return !shape->rises;
	return shape->kind == SHAPE_UNCLEAR &&
	       shape->highest->figure.value <=
	           (1 + 2 * shape->threshold) * shape->first->figure.value;
}

void shape_print_change(const struct shape *shape, char text[FINDING_BYTES])
{
	static const char *const turns[2][2] = {
		{ "is lowest at", "peaks at" }, { "appears to be lowest at", "appears to peak at" }
	};
	if (shows_no_gain(shape)) {
		APPEND(text, "shows no gain from more workers");
		return;
	}

	switch (shape->kind) {
	case SHAPE_FLAT:
		print_flat(shape, text);
		break;
	case SHAPE_UNCLEAR:
		APPEND(text, "does not clearly depend on ");
		print_subject(shape, text);
		if (has_small_change(shape))
			APPEND(text, " by more than %g %%", 100 * shape->threshold);
		break;
	case SHAPE_UNEVEN:
		APPEND(text, "has no clear trend, but is higher with ");
		shape_print_point(shape, shape->highest, text);
		APPEND(text, " than with %s", shape->lowest->name);
		break;
	case SHAPE_IRREGULAR:
		APPEND(text, "rises and falls with ");
		print_subject(shape, text);
		break;
	case SHAPE_RANKED:
		print_ranking(shape, text);
		break;
	case SHAPE_TREND:
		print_trend(shape, text);
		break;
	case SHAPE_PROPORTIONAL:
		APPEND(text, "grows in proportion to ");
		print_subject(shape, text);
		break;
	case SHAPE_PLATEAU:
	case SHAPE_FADING:
		APPEND(text, "%s until ", shape->rises ? "rises" : "falls");
		shape_print_point(shape, shape->turn, text);
		if (shape->kind == SHAPE_PLATEAU) {
			APPEND(text, ", and then levels off");
			break;
		}
		APPEND(text, ", with no clear change");
		print_threshold(shape, text);
		APPEND(text, " beyond");
		break;
	case SHAPE_TURNS:
		APPEND(text, "%s ", turns[shape->tentative][shape->rises]);
		shape_print_point(shape, shape->turn, text);
		break;
	default:
		APPEND(text, "is");
	}
}

/* The points whose values a sentence gives, in the order of the curve. */
struct quotes {
	const struct shape_point *points[QUOTED_MAX];
	size_t count;
};

static void quote(struct quotes *quotes, const struct shape_point *point)
{
	if (point == NULL || isnan(point->figure.value) || quotes->count == QUOTED_MAX)
		return;
	for (size_t i = 0; i < quotes->count; i++) {
		if (quotes->points[i] == point)
			return;
	}

	size_t at = quotes->count++;
	for (; at > 0 && quotes->points[at - 1] > point; at--)
		quotes->points[at] = quotes->points[at - 1];
	quotes->points[at] = point;
}

/* The point that is furthest from the lines between the quoted ones, which is a knee; or NULL. */
static const struct shape_point *find_knee(const struct quotes *quotes)
{
	const struct shape_point *knee = NULL;
	double max = -1;
	for (size_t i = 0; i + 1 < quotes->count; i++) {
		const struct shape_point *from = quotes->points[i], *to = quotes->points[i + 1];
		const double slope = (to->figure.value - from->figure.value) / (double)(to - from);
		for (const struct shape_point *at = from + 1; at < to; at++) {
			const double expected = from->figure.value + slope * (double)(at - from);
			if (fabs(at->figure.value - expected) > max) {
				max = fabs(at->figure.value - expected);
				knee = at;
			}
		}
	}
	return knee;
}

static struct quotes quote_curve(const struct shape *shape, bool brief)
{
	struct quotes quotes = { .count = 0 };
	quote(&quotes, shape->first);
	quote(&quotes, shape->last);
	quote(&quotes, shape->turn);
	quote(&quotes, shape->onset);
	if (shape->kind == SHAPE_UNEVEN || shape->kind == SHAPE_IRREGULAR) {
		quote(&quotes, shape->lowest);
		quote(&quotes, shape->highest);
	}
	for (const struct shape_point *at = shape->first; at < shape->last; at++) {
		if (at->point->limit.overloaded != at[1].point->limit.overloaded)
			quote(&quotes, at->point->limit.overloaded ? at + 1 : at);
	}
	if (brief || (shape->kind == SHAPE_PROPORTIONAL && shape->count > RATES_MAX))
		return quotes;

	const size_t max = shape->metric->better == METRIC_MORE ? RATES_MAX : LATENCIES_MAX;
	while (quotes.count < max && find_knee(&quotes) != NULL)
		quote(&quotes, find_knee(&quotes));
	return quotes;
}

static int by_rank(const void *left, const void *right, void *better)
{
	const struct shape_point *a = *(const struct shape_point *const *)left;
	const struct shape_point *b = *(const struct shape_point *const *)right;
	if (a->figure.value == b->figure.value)
		return (a > b) - (a < b);
	const bool more_is_better = *(const enum metric_better *)better == METRIC_MORE;
	return (a->figure.value > b->figure.value) == more_is_better ? -1 : 1;
}

/* More than two categories are listed from the best to the worst. */
static struct quotes choose_quotes(const struct shape *shape, bool brief)
{
	if (shape->numeric && shape_changes(shape))
		return quote_curve(shape, brief);

	struct quotes quotes = { .count = 0 };
	quote(&quotes, shape->lowest);
	quote(&quotes, shape->highest);
	const bool lists_all = !brief && shape->kind != SHAPE_FLAT && shape->count <= RANKS_MAX;
	for (const struct shape_point *at = shape->first; at <= shape->last; at++) {
		if (lists_all && (!shape->numeric || shape->count <= RATES_MAX))
			quote(&quotes, at);
	}

	enum metric_better better = shape->metric->better;
	if (quotes.count > 2 && !shape->numeric)
		qsort_r((void *)quotes.points, quotes.count, sizeof(*quotes.points), by_rank,
		        &better);
	return quotes;
}

/* Times have their own units. Of rates, only the ${first} has one. */
static void print_figure(const struct shape *shape, const struct shape_point *point, bool first,
                         char text[FINDING_BYTES])
{
	const struct column *column = metrics_column(shape->metric);
	if (isinf(point->figure.value)) {
		APPEND(text, "unbounded");
		return;
	}

	const bool is_time = column_units[column->unit].ns > 0;
	const bool has_own_scale = is_time || isinf(shape->highest->figure.value);
	const double typical = (has_own_scale ? point : shape->highest)->figure.value;
	char figure[UNITS_TEXT_BYTES];
	figure_print(column, point->figure.value, typical, first ? FIGURE_SENTENCE : FIGURE_FIRST,
	             figure);
	APPEND(text, "%s%s", point->figure.at_least ? "at least " : "", figure);
}

/* A lower bound and an overload have marks of their own. */
static bool is_unsteady(const struct shape_point *point)
{
	return point->figure.unsteady && !point->figure.at_least && !point->point->limit.overloaded;
}

/* In an open loop, the utilisation explains the latency. */
static void print_state(const struct shape *shape, const struct shape_point *point, bool brief,
                        bool marks_unsteady, char text[FINDING_BYTES])
{
	const struct point_limit *limit = &point->point->limit;
	const double ends[] = { shape->first->point->limit.busy, shape->last->point->limit.busy };
	const bool load_varies = fabs(ends[0] - ends[1]) > 2 * shape->threshold;
	const bool keeps_up =
	    limit->resources == RESOURCE_BIT(RESOURCE_RATE) && limit->constant_rate;
	char notes[FINDING_BYTES] = "";
	if (*point->settings != '\0')
		APPEND(notes, ", %s", point->settings);
	if (limit->overloaded)
		APPEND(notes, ", overloaded");
	else if (keeps_up && load_varies && !brief && !isnan(limit->busy))
		APPEND(notes, ", %.0f %% busy", 100 * limit->busy);
	if (marks_unsteady && is_unsteady(point))
		APPEND(notes, ", not steady");
	if (*notes != '\0')
		APPEND(text, " (%s)", notes + strlen(", "));
}

static bool print_equal(const struct shape *shape, char text[FINDING_BYTES])
{
	char low[FINDING_BYTES] = "", high[FINDING_BYTES] = "";
	print_figure(shape, shape->lowest, true, low);
	print_figure(shape, shape->highest, true, high);
	if (strcmp(low, high) != 0)
		return false;

	APPEND(text, "%s", low);
	if (shape->first == shape->last && shape->count > 1) {
		APPEND(text, " with ");
		shape_print_point(shape, shape->first, text);
	} else if (shape->numeric && shape->count > 1) {
		struct shape_point range;
		sentence(range.name, sizeof(range.name), "%s to %s", shape->first->name,
		         shape->last->name);
		APPEND(text, " with ");
		shape_print_point(shape, &range, text);
	}
	if (shape->lowest->figure.unsteady || shape->highest->figure.unsteady)
		APPEND(text, " (not steady)");
	return true;
}

/* If two values are all that a sentence has, the size of their difference is its point. */
static void print_ratio(const struct shape *shape, const struct quotes *quotes,
                        char text[FINDING_BYTES])
{
	const struct claim *claim = &shape->claim;
	const bool is_obvious = shape->kind == SHAPE_FLAT || shape->kind == SHAPE_PROPORTIONAL;
	const bool is_bound = claim->at_least[0] || claim->at_least[1];
	if (quotes->count != 2 || claim->metric == NULL || is_obvious || is_bound)
		return;
	if (claim->ratio > RATIO_MAX || claim->ratio < 1.0 / RATIO_MAX ||
	    strcmp(quotes->points[0]->name, claim->values[0]) != 0 ||
	    strcmp(quotes->points[1]->name, claim->values[1]) != 0)
		return;

	const double quoted = quotes->points[1]->figure.value / quotes->points[0]->figure.value;
	const bool agrees = fabs(claim->ratio / quoted - 1) < RATIO_ROUNDING;
	APPEND(text, agrees ? ", which is " : "; run by run, the ratio is ");
	claim_print_ratio(claim, text, FINDING_BYTES);
}

void shape_print_values(const struct shape *shape, bool brief, char text[FINDING_BYTES])
{
	if (print_equal(shape, text))
		return;

	const struct quotes quotes = choose_quotes(shape, brief);
	size_t unsteady = 0, steady = 0;
	for (size_t i = 0; i < quotes.count; i++) {
		unsteady += is_unsteady(quotes.points[i]);
		steady += !quotes.points[i]->figure.unsteady && !quotes.points[i]->figure.at_least;
	}

	const bool none_steady = unsteady > 1 && steady == 0;
	for (size_t i = 0; i < quotes.count; i++) {
		const struct shape_point *point = quotes.points[i];
		if (i > 0)
			APPEND(text, "%s", i + 1 < quotes.count ? ", " : ", and ");
		print_figure(shape, point, i == 0, text);
		APPEND(text, " with ");
		if (i == 0)
			shape_print_point(shape, point, text);
		else
			APPEND(text, "%s", point->name);
		print_state(shape, point, brief, !none_steady, text);
	}
	if (!brief)
		print_ratio(shape, &quotes, text);
	if (none_steady)
		APPEND(text, "; none is a steady state");
}
