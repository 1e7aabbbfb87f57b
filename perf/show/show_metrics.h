/*
 * show_metrics.h: any number of a run that has a column, over the runs of each point: its median
 * with the 95 % interval, one row a point and metric, or, by one factor, a row for each point of
 * the others and a column for each value of that one.
 */
#ifndef PERF_SHOW_METRICS_H
#define PERF_SHOW_METRICS_H

#include <stdbool.h>

#include "perf/analysis/point_name.h"
#include "perf/analysis/run_set.h"
#include "perf/base/text_table.h"

enum { SHOW_METRICS_CELL_BYTES = 96 };

/**
 * show_metrics(results, metrics, for_people, table, error):
 * Fill ${table} with a row for each point and each of ${metrics}, columns of the CSV file or names
 * of metrics.h with commas between; NULL: throughput, messages, and median and p99 of what is timed
 * in the point's runs. ${for_people}: three digits and a unit, instead of the number as it is.
 *
 * Errors   EINVAL  there is no such column, or it holds no numbers; a sentence is in ${error}
 *          ENOMEM
 */
int show_metrics(const struct run_set *results, const char *metrics, bool for_people,
                 struct text_table *table, char error[RUN_SET_ERROR_BYTES]);

/* A value of ${metric}: to three digits in the unit that fits; or as it is. */
void show_metrics_value(const char *metric, double value, bool for_people,
                        char text[SHOW_METRICS_CELL_BYTES]);

/* The metric or column that tables print as ${name}; otherwise ${name} itself. */
const char *show_metrics_name(const char *name);

/* The spread of ${metric} at ${point}. Errors as above. */
int show_metrics_spread(const struct run_set *results, const struct run_set_point *point,
                        const char *metric, struct spread *spread, char error[RUN_SET_ERROR_BYTES]);

/* Fill ${table} with a column for each value of ${factor}. Errors as above. */
int show_metrics_by(const struct run_set *results, enum factor factor, const char *metric,
                    bool for_people, struct text_table *table, char error[RUN_SET_ERROR_BYTES]);

/* As show_metrics_value(). For people, ">" marks a lower bound and "!" an unsustainable rate. */
void show_metrics_marked(const struct run_set *results, const struct run_set_point *point,
                         const char *metric, double value, bool at_least, bool for_people,
                         char text[SHOW_METRICS_CELL_BYTES]);

#endif
