/* chart_curves.h: lays out plots/curves.gp, which draws one metric against the swept key. Along a
 * scale, each curve is a line with a label at its end. Categories and single points are bars. */
#ifndef PERF_CHART_CURVES_H
#define PERF_CHART_CURVES_H

#include "chart_axis.h"
#include "chart_scale.h"

/* What a chart draws, and where the script finds that in its data file. */
struct chart_curves {
	const char *subject;  /* the title if there is no finding: "Throughput" */
	const char *quantity; /* the start of the subtitle; a rate gets "per second" appended */
	const struct metric *metric; /* of the finding; may be NULL */
	enum chart_unit unit;
	size_t measure;     /* of each mark's y */
	bool is_throughput; /* it has bounds, and is no latency */

	/* A second measure, such as the p50 below the p99, drawn as a dotted line. */
	const char *second_name; /* NULL: there is none */
	size_t second;

	/* Each line has `blocks` blocks, and each measure `stride` of those. */
	size_t blocks, stride;
	const char *columns; /* of the value and its error bar, separated by spaces */
	double data_unit;    /* the value of a 1 in these columns */
};

/* Position the marks, and write all variables of the script. The caller then writes the data. */
void chart_curves_write(struct chart_against *chart, const struct chart_curves *curves);

/* Choose the p99, in y[1], if ${needed} marks have it, and otherwise the p50, in y[0]. Sets the
 * measures, and the metric for the columns that start with ${prefix}. */
void chart_curves_choose_latency(const struct chart_against *chart, const char *prefix,
                                 size_t needed, struct chart_curves *curves);

#endif
