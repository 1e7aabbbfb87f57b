/*
 * chart_axis.h: an x axis for any factor. A chart whose kind has the axis FACTOR_NONE is drawn
 * against the key that the suite sweeps, or the key that --x names.
 */
#ifndef PERF_CHART_AXIS_H
#define PERF_CHART_AXIS_H

#include "chart_against.h"

/* The x axis of the main page: the one that covers the most points. It is the workers if
 * nothing is swept, or if they are the axis of some scenario and have at least as many values. */
enum factor chart_axis_main(const struct run_set *results);

/* The x axis for the scenario ${scope}: the key that it varies most, or else ${main}. */
enum factor chart_axis_of(const struct run_set *results, const struct run_set_scope *scope,
                          enum factor main);

/* The scenarios' x axes other than ${main}; each gets a page NAME-KEY. ${main} is included if only
 * other scenarios sweep the workers, because earlier releases wrote that file. */
factor_set chart_axis_further(const struct run_set *results, enum factor main);

/**
 * chart_axis_lay_out(chart, characters):
 * Replace the x of each mark with its position; neighbouring values are about 1 apart. Numbers are
 * placed on a linear or logarithmic scale, whichever spaces them more evenly, with `none` to their
 * left. Other values are categories. Sets the script's x_name, x_label, x_low, x_high, x_slanted,
 * ticks, tick_at, tick_name and joined, which is 1 if lines may join the marks. The axis is
 * ${characters} wide.
 */
void chart_axis_lay_out(const struct chart_against *chart, size_t characters);

/* Whether ${mark} has no place on the scale of a numeric axis, so that no line may join it. */
bool chart_axis_is_apart(const struct chart_against *chart, const struct chart_mark *mark);

#endif
