/* shape.h: how one metric changes along a curve, and the words for that. Only the comparisons of
 * perf/compare/ decide a shape. Pure. */
#ifndef PERF_SHAPE_H
#define PERF_SHAPE_H

#include "claim.h"
#include "findings.h"
#include "perf/analysis/curve.h"
#include "perf/analysis/point_figure.h"
#include "perf/analysis/point_name.h"

enum shape_kind {
	SHAPE_EMPTY,   /* no point has the metric */
	SHAPE_SINGLE,  /* only one has it, or it is unbounded at all points */
	SHAPE_UNCLEAR, /* the runs show neither a change nor its absence */
	SHAPE_FLAT,
	SHAPE_RANKED, /* the first kind that is a change, and the only one for categories */
	SHAPE_TREND,
	SHAPE_PROPORTIONAL,
	SHAPE_PLATEAU, /* a trend up to the turn, to which the later points are equivalent */
	SHAPE_FADING,  /* the same, but the later points only lack a clear difference */
	SHAPE_TURNS,
	SHAPE_UNEVEN, /* the extreme points differ, but the ends do not */
	SHAPE_IRREGULAR
};

enum { SHAPE_NAME_BYTES = 256 };

/* The key of a curve with as many producers as consumers. */
#define SHAPE_PAIRS "producers = consumers"

struct shape_point {
	const struct run_set_point *point;
	char name[SHAPE_NAME_BYTES];     /* its value of the key, or its scenario */
	char settings[SHAPE_NAME_BYTES]; /* those that distinguish its scenario, if they are few */
	double number;                   /* that value, if the key is numeric */
	struct point_value figure;       /* as in the table, or INFINITY if it is unbounded */
	bool leads; /* in a ranking, the runs do not suggest that it is worse than the best */
};

struct shape {
	/* The caller sets these, and adds the points with shape_add(). */
	const struct metric *metric;
	char key[SHAPE_NAME_BYTES]; /* "consumers"; "" if the points are scenarios */
	char
	    label[POINT_NAME_BYTES]; /* the settings that distinguish it from other curves, or "" */
	bool numeric;
	struct shape_point *points; /* those with runs */
	size_t count;

	/* shape_find() sets these. */
	enum shape_kind kind;
	bool rises;            /* at its start */
	bool apart;            /* the extremes differ significantly */
	bool has_minor_change; /* within a tie, or beyond the turn of SHAPE_FADING */
	bool tentative;        /* the runs suggest the change, but do not establish it */
	const struct shape_point *first, *last, *lowest, *highest; /* of those with the metric */
	const struct shape_point *turn;  /* the start of a plateau, a peak or the best; or NULL */
	const struct shape_point *onset; /* the last point before a late trend starts; or NULL */
	struct claim
	    claim;        /* compares the extremes, in the curve's order; no metric if impossible */
	double threshold; /* of changes that matter */
	bool few_runs;    /* more runs would probably decide a tentative or unclear shape */
	bool lacks_values; /* there are enough runs, but some have no value of the metric */
};

/* Add ${point}, unless it has no runs. The points stay in ascending order of ${number}. Errors:
 * ENOMEM. */
int shape_add(struct shape *shape, const struct run_set *results, const struct run_set_point *point,
              const char *name, double number);

/* Decide the shape by the rules of ${options}, as one of ${curves} that share their alpha. */
void shape_find(struct shape *shape, const struct run_set *results,
                const struct comparison_options *options, size_t curves);

void shape_fini(struct shape *shape);

static inline bool shape_changes(const struct shape *shape)
{
	return shape->kind >= SHAPE_RANKED;
}

/* Whether the runs establish some change. */
static inline bool shape_is_clear(const struct shape *shape)
{
	return shape_changes(shape) && (shape->apart || !shape->tentative);
}

/* The point with the best value of the metric. */
const struct shape_point *shape_best(const struct shape *shape);

/* The highest value divided by the lowest. */
double shape_span(const struct shape *shape);

/* The name of ${shape} in answer.json, such as "peaks". */
const char *shape_word(const struct shape *shape);

/* The plural noun for what a numeric curve counts, or NULL. Scenarios are ordered by workers. */
const char *shape_counted(const struct shape *shape);

/* The functions below append to ${text}. */

/* "8 consumers", "rtt = 1 ms", or a scenario. */
void shape_print_point(const struct shape *shape, const struct shape_point *point,
                       char text[FINDING_BYTES]);

/* What the metric does: "peaks at 2 consumers". */
void shape_print_change(const struct shape *shape, char text[FINDING_BYTES]);

/* "388 ops/s with 1 consumer, 698 with 2, and 582 with 8". If ${brief}, only the values that the
 * shape needs. */
void shape_print_values(const struct shape *shape, bool brief, char text[FINDING_BYTES]);

/* Sentences, each after a space, that name the limits of the ${count} ${shapes}. With ${figures},
 * they include the utilisation; without, they show which shapes can share these sentences. */
void shape_print_limits(const struct run_set *results, const struct shape *const *shapes,
                        size_t count, bool figures, char text[FINDING_BYTES]);

/* The points that did not sustain their load, such as "from 800/s on"; nothing if there are none.
 */
void shape_print_overloads(const struct shape *shape, char text[FINDING_BYTES]);

#endif
