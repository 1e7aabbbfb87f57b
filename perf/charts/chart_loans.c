/* chart_loans.c: writes the data for plots/loans.gp: the longest wait against the worker count, for
 * scenarios that vary the tenure (the time slice of client-side lock caching). */
#include "chart_against.h"

#include <math.h>

static bool compares_tenures(const struct run_set *results, const struct run_set_scope *scope)
{
	double low_ns = INFINITY, high_ns = -1;

	for (size_t i = 0; i < scope->count; i++) {
		const size_t point = results->members[scope->first + i];
		const double tenure_ns = results->points[point].factors[FACTOR_TENURE].number;

		/* Skip points without lock caching, whose tenure is -1. */
		if (tenure_ns >= 0) {
			low_ns = fmin(low_ns, tenure_ns);
			high_ns = fmax(high_ns, tenure_ns);
		}
	}
	return low_ns < high_ns;
}

static bool measure(const struct run_set *results, const struct run_set_point *point,
                    struct spread *y)
{
	*y = run_set_column(results, point, "longest_wait_ns");
	return y->median > 0 && compares_tenures(results, point->scope);
}

static void write_chart(struct chart_against *chart)
{
	const double unit_ns =
	    chart_page_time_axis(chart->page, "y", chart_against_range(chart, 0, 0));
	const struct run_set_scope *scope = chart->marks[0].point->scope;
	char name[POINT_NAME_BYTES];
	bool several = false; /* the marks come from several scenarios */

	for (size_t i = 0; i < chart->count; i++)
		several |= chart->marks[i].point->scope != scope;
	chart->page->answers = true;
	chart_against_ticks(chart, 1.2);
	chart_against_legends(chart, several);
	for (size_t line = 0; line < chart->lines; line++) {
		chart_against_name(chart, line, several, name);
		chart_against_block(chart, line, 0, unit_ns, name, "workers,median,low,high,runs");
	}
}

const struct chart_kind chart_loans = {
	.axis = FACTOR_WORKERS,
	.measure = measure,
	.write = write_chart,
	.nothing = "no scenario varies the lending tenure",
};
