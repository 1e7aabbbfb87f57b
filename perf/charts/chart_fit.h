/*
 * chart_fit.h: the names of legends, panels and rows, which have less room than a scenario's name
 * may need. Pure.
 */
#ifndef PERF_CHART_FIT_H
#define PERF_CHART_FIT_H

#include <stddef.h>

#include "perf/analysis/point_name.h"

/* Join a scenario's name and ${factors} as point_name_join() does, in ${characters} if that is
 * enough. In a name that is too long "..." stands for its end, or for a part before its end where
 * ${results} have another scenario that would look the same. Factors stay whole. */
void chart_fit(const struct run_set *results, const char *scenario, const char *factors,
               size_t characters, char text[POINT_NAME_BYTES]);

/* The same of all that names ${point}, in a legend or above a panel. */
void chart_fit_point(const struct run_set *results, const struct run_set_point *point,
                     char text[POINT_NAME_BYTES]);

#endif
