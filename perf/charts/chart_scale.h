/* chart_scale.h: an axis for the values of any column, with a unit on each tick. */
#ifndef PERF_CHART_SCALE_H
#define PERF_CHART_SCALE_H

#include "chart_page.h"

/* Times are in ns, rates per second, and ratios are shares of 1. */
enum chart_unit { CHART_NUMBER, CHART_TIME, CHART_RATE, CHART_PER_HOUR, CHART_PERCENT };

struct chart_scale {
	enum chart_unit unit;
	bool logarithmic;
	double low, high;
};

/* Lay out an axis that shows ${range}; a linear one starts at 0. Low rates get CHART_PER_HOUR. Sets
 * the script's logarithmic, y_low, y_high, y_ticks, y_tick and y_text. */
struct chart_scale chart_scale_lay_out(struct chart_page *page, enum chart_unit unit,
                                       struct chart_range range, bool logarithmic);

/* The position of ${value}: 0 at the low end of the axis, and 1 at the high end. */
double chart_scale_share(const struct chart_scale *scale, double value);

/* Print ${value} to three digits, such as "3,970" or "1.5 ms", and return ${text}. */
const char *chart_scale_print(const struct chart_scale *scale, double value,
                              char text[UNITS_TEXT_BYTES]);

#endif
