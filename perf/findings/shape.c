/* shape.c: decides the shape of a curve from comparisons of its points. */
#include "shape.h"

#include <errno.h>
#include <math.h>
#include <stdlib.h>

#include "effect.h"
#include "monitor/base/sentence.h"

/* Neighbours such as 31 and 32 are equivalent even under linear scaling, so a plateau must extend
 * to this multiple of its first value. */
#define PLATEAU_SPAN 1.25

/* A curve is proportional if each value is within this share of proportion to the first. */
#define PROPORTION_ERROR 0.1

/* The means of two distributions can differ by this share through rounding alone. */
#define MEAN_ROUNDING 1e-6

/* Two points are far apart if every run of one has this multiple of every run of the other. */
#define FAR_APART 2

enum trend { TREND_UNKNOWN, TREND_LEVEL, TREND_UP, TREND_DOWN };

struct step {
	enum trend trend;
	bool established; /* otherwise, the runs only suggest it */
	bool differs;     /* it is no change that matters, but its interval excludes 0 */
};

struct judge {
	const struct run_set *results;
	struct comparison_options options;
	struct shape *shape;
};

int shape_add(struct shape *shape, const struct run_set *results, const struct run_set_point *point,
              const char *name, double number)
{
	if (point->count == 0)
		return 0;
	struct shape_point *points = reallocarray(shape->points, shape->count + 1, sizeof(*points));
	if (points == NULL)
		return ENOMEM;

	struct shape_point *at = points + shape->count++;
	for (; at > points && shape->numeric && at[-1].number > number; at--)
		*at = at[-1];
	shape->points = points;

	/* A percentile that only the pooled runs have cannot be compared. */
	const struct point_figure figure = point_figure_of(shape->metric);
	*at = (struct shape_point){ point, .number = number, .figure.value = NAN };
	if (run_set_metric(results, point, shape->metric).count > 0)
		at->figure = point_figure_value(results, point, &figure);
	at->figure.at_least |= point_limit_unsteady(&point->limit, shape->metric) == BUDGET_FILLING;
	if (point_figure_is_unbounded(point, metrics_column(shape->metric)))
		at->figure = (struct point_value){ INFINITY, .at_least = true };
	sentence(at->name, sizeof(at->name), "%s", name);
	return 0;
}

void shape_fini(struct shape *shape)
{
	free(shape->points);
}

const struct shape_point *shape_best(const struct shape *shape)
{
	return shape->metric->better == METRIC_MORE ? shape->highest : shape->lowest;
}

double shape_span(const struct shape *shape)
{
	if (shape->kind == SHAPE_EMPTY ||
	    shape->highest->figure.value == shape->lowest->figure.value)
		return 1;
	return shape->highest->figure.value / shape->lowest->figure.value;
}

const char *shape_word(const struct shape *shape)
{
	static const char *const words[SHAPE_IRREGULAR + 1][2] = {
		[SHAPE_FLAT] = { "flat", "flat" },
		[SHAPE_RANKED] = { "ranked", "ranked" },
		[SHAPE_TREND] = { "falls", "rises" },
		[SHAPE_PROPORTIONAL] = { "proportional", "proportional" },
		[SHAPE_PLATEAU] = { "levels_off", "levels_off" },
		[SHAPE_FADING] = { "falls", "rises" },
		[SHAPE_TURNS] = { "dips", "peaks" },
		[SHAPE_UNEVEN] = { "irregular", "irregular" },
		[SHAPE_IRREGULAR] = { "irregular", "irregular" },
	};
	const char *word = words[shape->kind][shape->rises];
	return word == NULL || shape->tentative ? "unclear" : word;
}

/* A change is suggested if its interval, or without one its estimate, lies beyond the threshold,
 * or if the runs are far apart. One idle run can make the interval of a latency useless. */
static struct step step_of(const struct comparison_row *row, const struct shape_point *from,
                           const struct shape_point *to, double threshold)
{
	const struct evidence *evidence = &row->evidence;
	const bool up = to->figure.value > from->figure.value;
	const bool from_zero = evidence->base_median == 0 && evidence->new_median > 0;
	const bool agrees = from_zero ? up : up == (evidence->change > 0);
	const bool differs = evidence->low > 0 || evidence->high < 0;
	if (row->verdict == VERDICT_EQUIVALENT)
		return (struct step){ TREND_LEVEL, .established = true, .differs = differs };
	if (!agrees) /* the table pools percentiles, and the comparison does not */
		return (struct step){ TREND_UNKNOWN, .established = false };
	if (effect_is_clear(row))
		return (struct step){ up ? TREND_UP : TREND_DOWN, .established = true };

	const double low = isnan(evidence->low) ? evidence->change : evidence->low;
	const double high = isnan(evidence->high) ? evidence->change : evidence->high;
	const struct spread *runs = row->spreads;
	const bool far_above = runs[1].low > FAR_APART * runs[0].high;
	const bool far_below = runs[0].low > FAR_APART * runs[1].high;
	if ((low > threshold || from_zero || far_above) && !from->figure.at_least)
		return (struct step){ TREND_UP, .established = false };
	if ((high < -threshold || far_below) && !to->figure.at_least)
		return (struct step){ TREND_DOWN, .established = false };
	return (struct step){ TREND_UNKNOWN, .differs = differs };
}

static bool either_is_unbounded(const struct shape_point *a, const struct shape_point *b)
{
	return isinf(a->figure.value) || isinf(b->figure.value);
}

static struct step compare(const struct judge *judge, const struct shape_point *from,
                           const struct shape_point *to)
{
	if (from == to || (isinf(from->figure.value) && isinf(to->figure.value)))
		return (struct step){ TREND_LEVEL, .established = true };
	if (either_is_unbounded(from, to))
		return (struct step){ isinf(to->figure.value) ? TREND_UP : TREND_DOWN,
			              .established = true };

	const struct pair pair = { .base = from->point, .new = to->point };
	const struct comparison_row row =
	    effect_compare_pair(judge->results, &judge->options, &pair, judge->shape->metric);
	return step_of(&row, from, to, judge->shape->threshold);
}

static bool is_change(struct step step)
{
	return step.trend == TREND_UP || step.trend == TREND_DOWN;
}

/* Find the first, the last and the extreme points with the metric. Returns their number. */
static size_t find_ends(struct shape *shape)
{
	size_t count = 0;
	for (const struct shape_point *at = shape->points; at < shape->points + shape->count;
	     at++) {
		if (isnan(at->figure.value))
			continue;
		if (count++ == 0)
			shape->first = shape->lowest = shape->highest = at;
		if (at->figure.value < shape->lowest->figure.value)
			shape->lowest = at;
		if (at->figure.value > shape->highest->figure.value)
			shape->highest = at;
		shape->last = at;
	}
	if (shape->lowest == shape->highest)
		shape->highest = shape->last;
	return count;
}

/* Compare the extreme points in the order of the curve, and keep that as the shape's claim. */
static struct step compare_extremes(const struct judge *judge)
{
	struct shape *shape = judge->shape;
	const bool rises = shape->lowest < shape->highest;
	const struct shape_point *from = rises ? shape->lowest : shape->highest;
	const struct shape_point *to = rises ? shape->highest : shape->lowest;
	if (either_is_unbounded(from, to))
		return compare(judge, from, to);

	struct pair pair = { .base = from->point, .new = to->point };
	sentence(pair.base_value, sizeof(pair.base_value), "%s", from->name);
	sentence(pair.new_value, sizeof(pair.new_value), "%s", to->name);

	const struct comparison_row row =
	    effect_compare_pair(judge->results, &judge->options, &pair, shape->metric);
	if (isfinite(row.evidence.change))
		shape->claim = claim_of_row(CLAIM_CURVE, NULL, &row);
	const bool is_exact = row.evidence.method == METHOD_SEEDS;
	const bool is_bound = from->figure.at_least || to->figure.at_least;
	shape->few_runs = !is_exact && !is_bound && verdict_has_few_runs(&row.evidence);
	shape->lacks_values = shape->few_runs && from->point->count >= STATISTICS_RUNS_MIN &&
	                      to->point->count >= STATISTICS_RUNS_MIN;
	return step_of(&row, from, to, shape->threshold);
}

/* The extremes may be equivalent although a noisier point between them is not. */
static bool is_flat(const struct judge *judge)
{
	const struct shape *shape = judge->shape;
	for (const struct shape_point *at = shape->first; at <= shape->last; at++) {
		if (!isnan(at->figure.value) &&
		    compare(judge, shape->first, at).trend != TREND_LEVEL)
			return false;
	}
	return true;
}

static void rank(const struct judge *judge)
{
	struct shape *shape = judge->shape;
	shape->kind = SHAPE_RANKED;
	shape->turn = shape_best(shape);
	for (struct shape_point *at = shape->points; at < shape->points + shape->count; at++) {
		if (isnan(at->figure.value))
			continue;
		const struct step step = compare(judge, shape->turn, at);
		at->leads = !is_change(step);
		shape->has_minor_change |= at->leads && step.differs;
		shape->tentative |= is_change(step) && !step.established;
	}
}

/* Whether the curve moves to ${turn}, and back again. At least one of the two must be established.
 */
static bool find_turn(const struct judge *judge, const struct shape_point *turn)
{
	struct shape *shape = judge->shape;
	if (turn->point->limit.overloaded && shape->last->point->limit.overloaded &&
	    shape->metric->better == METRIC_LESS)
		return false; /* both latencies grow with the length of the run */

	const struct step there = compare(judge, shape->first, turn);
	const struct step back = compare(judge, turn, shape->last);
	if (!is_change(there) || !is_change(back) || there.trend == back.trend)
		return false;
	if (!there.established && !back.established && !shape->tentative)
		return false;

	shape->kind = SHAPE_TURNS;
	shape->turn = turn;
	shape->rises = there.trend == TREND_UP;
	shape->tentative = !there.established || !back.established;
	return true;
}

/* How the points after ${start} differ from it: TREND_LEVEL if they are equivalent, TREND_UNKNOWN
 * if they are close and show no change, and otherwise TREND_UP. */
static enum trend judge_tail(const struct judge *judge, const struct shape_point *start)
{
	const struct shape *shape = judge->shape;
	enum trend trend = TREND_LEVEL;
	for (const struct shape_point *at = shape->last; at > start; at--) {
		if (isnan(at->figure.value))
			continue;
		const double change = at->figure.value / start->figure.value - 1;
		if (at->figure.at_least || fabs(change) > 2 * shape->threshold)
			return TREND_UP;
	}
	for (const struct shape_point *at = shape->last; at > start; at--) {
		if (isnan(at->figure.value))
			continue;
		const struct step step = compare(judge, start, at);
		const double change = at->figure.value / start->figure.value - 1;
		if (is_change(step) || (step.differs && fabs(change) > shape->threshold))
			return TREND_UP;
		if (step.trend == TREND_UNKNOWN)
			trend = TREND_UNKNOWN;
	}
	return trend;
}

static bool find_plateau(const struct judge *judge)
{
	struct shape *shape = judge->shape;
	for (const struct shape_point *at = shape->first + 1; at < shape->last; at++) {
		if (isnan(at->figure.value) || at->number * PLATEAU_SPAN > shape->last->number)
			continue;
		const double before = fabs(at->figure.value - shape->first->figure.value);
		const double after = fabs(shape->last->figure.value - at->figure.value);
		const enum trend tail = judge_tail(judge, at);
		if (tail == TREND_UP || after > before)
			continue;
		shape->kind = tail == TREND_LEVEL ? SHAPE_PLATEAU : SHAPE_FADING;
		shape->turn = at;
		return true;
	}

	/* With much noise, the values after the extreme one may be far lower, but not clearly so.
	 */
	const struct shape_point *extreme = shape->rises ? shape->highest : shape->lowest;
	if (extreme->number * PLATEAU_SPAN > shape->last->number || shape->last->figure.at_least ||
	    extreme == shape->first || extreme == shape->last)
		return false;
	shape->kind = SHAPE_FADING;
	shape->turn = extreme;
	return true;
}

static bool is_proportional(const struct shape *shape)
{
	const struct shape_point *first = shape->first;
	if (first->number <= 0 || shape->last->number < 2 * first->number)
		return false;
	for (const struct shape_point *at = first; at <= shape->last; at++) {
		const double expected = first->figure.value * at->number / first->number;
		if (at->figure.at_least || fabs(at->figure.value / expected - 1) > PROPORTION_ERROR)
			return false;
	}
	return true;
}

/* Whether some neighbours clearly move against the trend. */
static bool has_setback(const struct judge *judge)
{
	const struct shape *shape = judge->shape;
	const struct shape_point *previous = shape->first;
	for (const struct shape_point *at = previous + 1; at <= shape->last; at++) {
		if (isnan(at->figure.value))
			continue;
		const bool opposes = (at->figure.value > previous->figure.value) != shape->rises;
		if (opposes && is_change(compare(judge, previous, at)) &&
		    compare(judge, previous, at).established)
			return true;
		previous = at;
	}
	return false;
}

/* The last of the later points that have not yet moved with the trend, or NULL. */
static const struct shape_point *find_onset(const struct shape *shape)
{
	const struct shape_point *onset = NULL;
	for (const struct shape_point *at = shape->first + 1; at < shape->last; at++) {
		const double change = at->figure.value / shape->first->figure.value - 1;
		const bool is_behind = (shape->rises ? change : -change) <= shape->threshold;
		if (!is_behind || at->figure.at_least)
			break;
		onset = at;
	}
	return onset;
}

/* Find the shape of a numeric curve that changes. ${whole} compares its ends. */
static void follow(const struct judge *judge, struct step whole)
{
	struct shape *shape = judge->shape;
	const struct shape_point *best = shape_best(shape);
	shape->tentative &= !(is_change(whole) && whole.established);
	if (find_turn(judge, best) ||
	    find_turn(judge, best == shape->lowest ? shape->highest : shape->lowest))
		return;

	shape->rises = whole.trend == TREND_UP;
	if (!is_change(whole)) {
		shape->kind = shape->tentative ? SHAPE_UNCLEAR : SHAPE_UNEVEN;
		shape->rises = shape->lowest < shape->highest;
		shape->tentative = false;
		return;
	}

	shape->kind = SHAPE_TREND;
	shape->tentative = !whole.established;
	if (shape->tentative)
		return;
	if (has_setback(judge))
		shape->kind = SHAPE_IRREGULAR;
	else if (!find_plateau(judge) && shape->rises && is_proportional(shape))
		shape->kind = SHAPE_PROPORTIONAL;
}

void shape_find(struct shape *shape, const struct run_set *results,
                const struct comparison_options *options, size_t curves)
{
	const size_t count = find_ends(shape);
	shape->threshold = options->rules.threshold;
	shape->kind = count == 0 ? SHAPE_EMPTY : SHAPE_SINGLE;
	if (count < 2 || isinf(shape->lowest->figure.value))
		return;

	/* Distributions with the same mean are categories. */
	for (size_t i = 1; i < shape->count; i++)
		shape->numeric &= shape->points[i].number - shape->points[i - 1].number >
		                  MEAN_ROUNDING * fabs(shape->points[i].number);

	/* The ends are fixed in advance. Other points are selected by their values, so their tests
	 * are corrected for all possible pairs. */
	struct judge ends = { results, *options, shape };
	ends.options.rules.alpha /= (double)curves * (count > 2 ? 2 : 1);
	struct judge judge = ends;
	judge.options.rules.alpha /= (double)count * (double)(count - 1) / 2;

	const struct step extremes = compare_extremes(&judge);
	shape->apart = is_change(extremes) && extremes.established;
	shape->tentative = is_change(extremes) && !extremes.established;
	if (!is_change(extremes))
		shape->kind =
		    extremes.trend == TREND_LEVEL && is_flat(&judge) ? SHAPE_FLAT : SHAPE_UNCLEAR;
	else if (shape->numeric)
		follow(&judge, compare(&ends, shape->first, shape->last));
	else
		rank(&judge);

	for (const struct shape_point *at = shape->last;
	     shape->kind == SHAPE_FADING && at > shape->turn; at--)
		shape->has_minor_change |=
		    !isnan(at->figure.value) && compare(&judge, shape->turn, at).differs;

	/* Several curves are easier to read in one sentence, whatever their onsets. */
	if (shape->kind == SHAPE_TREND && !shape->tentative && curves == 1)
		shape->onset = find_onset(shape);
}
