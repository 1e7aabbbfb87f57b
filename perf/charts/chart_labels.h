/* chart_labels.h: the labels of plots/curves.gp, placed so that they do not overlap. */
#ifndef PERF_CHART_LABELS_H
#define PERF_CHART_LABELS_H

#include "chart_bounds.h"
#include "chart_curves.h"

struct chart_figure {
	const struct chart_against *chart;
	const struct chart_curves *curves;
	struct chart_axis_layout x;
	struct chart_scale y;
	bool has_second; /* the second measure is drawn */
	struct chart_bound bounds[CHART_BOUNDS_MAX];
	size_t bound_count;
};

/* Whether the value of ${mark} is only a lower bound, or is not that of a steady state. */
bool chart_labels_is_hollow(const struct chart_figure *figure, const struct chart_mark *mark);

/* Label the end of each line, the bounds, and the most important marks. */
void chart_labels_write_lines(const struct chart_figure *figure);

/* Label a row for each mark. */
void chart_labels_write_rows(const struct chart_figure *figure);

#endif
