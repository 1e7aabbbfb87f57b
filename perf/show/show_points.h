/*
 * show_points.h: the table of points: what was run, a line each, with what came of it, in human
 * units. For a terminal and for the page of a report alike.
 */
#ifndef PERF_SHOW_POINTS_H
#define PERF_SHOW_POINTS_H

#include "perf/analysis/point_name.h"
#include "perf/base/text_table.h"

/* A duration without the space before its unit; "-" below 0. It has ">" in front if it is only a
 * lower bound. */
void show_time_marked(double duration_ns, bool at_least, char *text, size_t room);

/* How soon others went on after a worker was hit: "51.2ms", "never (waited 7 s)" or both; "" if
 * none was. */
void show_gone_on(const struct run_set_point *point, char cell[POINT_NAME_BYTES]);

/* Print a row for each point that is not a probe, with the figures that matter for its load, and
 * then the footnotes and settings. Points with different free metrics, or with and without items,
 * get separate tables. With ${all}, one table has all points and figures. Errors: ENOMEM. */
int show_points(const struct run_set *results, bool all, enum text_table_format format, FILE *out);

/* Copy "10 ms" as "10ms". */
void show_dense(const char *time, char *text, size_t room);

#endif
