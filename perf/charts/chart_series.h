/* chart_series.h: a series is a set of points of one scenario that differ only in the number of
 * workers. Series are numbered once per suite, and the number selects the colour, so a series has
 * the same colour in every chart. */
#ifndef PERF_CHART_SERIES_H
#define PERF_CHART_SERIES_H

#include "perf/analysis/point_name.h"
#include "chart_page.h"

/* Return the series number, from 0, of each point of ${results}, or NULL if out of memory. The
 * caller frees the array. Points without a successful run get SIZE_MAX. */
size_t *chart_series_number(const struct run_set *results);

/* Return the series number of ${point}, which must have a successful run. */
size_t chart_series_of(const struct chart_page *page, const struct run_set_point *point);

/* The position of a series' colour in the palette of style.gp, from 1. */
size_t chart_series_colour(size_t series);

/* Name the parameters that distinguish the series of ${point} within its scenario. */
void chart_series_factors(const struct run_set *results, const struct run_set_point *point,
                          char text[POINT_NAME_BYTES]);

/**
 * chart_series_panel(page, first, entries, count):
 * Write the legend of one panel: set elements ${first} and following of the script's arrays
 * series_name, series_colour, series_mark and series_dash. ${count} is at most CHART_SERIES_MAX.
 * If a colour occurs more than once, the later entries get an unused marker and a dashed line.
 */
struct chart_series_entry {
	size_t series;
	char name[POINT_NAME_BYTES];
};
void chart_series_panel(struct chart_page *page, size_t first,
                        const struct chart_series_entry *entries, size_t count);

#endif
