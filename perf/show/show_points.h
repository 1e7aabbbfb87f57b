/*
 * show_points.h: the table of points: what was run, a line each, with what came of it, in human
 * units. For a terminal and for the page of a report alike.
 */
#ifndef PERF_SHOW_POINTS_H
#define PERF_SHOW_POINTS_H

#include "perf/analysis/point_name.h"
#include "perf/base/text_table.h"

/* A duration without the space before its unit, for a table is wide enough; "-" below 0. */
void show_time(double duration_ns, char *text, size_t room);

/* The same, with ">" in front if it is only a lower bound. */
void show_time_marked(double duration_ns, bool at_least, char *text, size_t room);

/* How soon others went on after a worker was hit: "51.2ms", "never", "51.2ms, 20% never"; "" if
 * none was. */
void show_gone_on(const struct run_set_point *point, char cell[POINT_NAME_BYTES]);

enum show_detail {
	SHOW_BRIEF, /* without the item rate and the backlog, which saves a part of a split table */
	SHOW_USUAL,
	SHOW_INTERVALS /* with the 95 % confidence intervals of the medians */
};

/* Fill ${table} with the points of ${scope}. */
void show_points(const struct run_set *results, const struct run_set_scope *scope,
                 enum show_detail detail, struct text_table *table);

/* The same for a page, which is narrower: what tells a point from the others is its name. */
void show_points_named(const struct run_set *results, struct text_table *table);

#endif
