/* chart_curves.c: see chart_curves.h. */
#include "chart_curves.h"

#include <math.h>

#include "chart_labels.h"
#include "monitor/base/sentence.h"
#include "perf/analysis/point_figure.h"

enum {
	ROWS_MAX = 16,
	SECOND_LINES_MAX = 3, /* with more, a second measure is clutter */
	AXIS_CHARACTERS = 52,
	LINEAR_MAX = 50, /* with a larger ratio, a linear axis hides the low values */
	GROWTH_MIN = 10
};

void chart_curves_choose_latency(const struct chart_against *chart, const char *prefix,
                                 size_t needed, struct chart_curves *curves)
{
	char column[COLUMN_NAME_BYTES];
	size_t known = 0, excused = 0; /* an overloaded run may end too early for a p99 */

	for (size_t i = 0; i < chart->count; i++) {
		if (chart->marks[i].y[1].count > 0)
			known++;
		else
			excused += point_figure_diverges(chart->marks[i].point);
	}

	const bool has_p99 = known > 0 && known + excused >= needed;

	chart_page_feature(chart->page, "gaps", has_p99 && known < chart->count);
	sentence(column, sizeof(column), "%s_%s_ns", prefix, has_p99 ? "p99" : "p50");
	curves->metric = metrics_find(column);
	curves->measure = has_p99;
	curves->second = !has_p99;
	curves->second_name = has_p99 ? "p50" : NULL;
}

static bool wants_log_scale(const struct chart_figure *figure, struct chart_range range, bool rows)
{
	const double span = range.high / range.low;

	if (span > LINEAR_MAX)
		return true;
	if (rows || !figure->x.logarithmic)
		return false;

	/* Proportional growth is straight only if both axes have the same kind of scale. */
	return factor_whole(figure->chart->axis) == FACTOR_WORKERS || span > GROWTH_MIN;
}

static bool has_zero(const struct chart_figure *figure)
{
	for (size_t i = 0; i < figure->chart->count; i++) {
		const struct spread *y = &figure->chart->marks[i].y[figure->curves->measure];

		if (y->count > 0 && y->median <= 0)
			return true;
	}
	return false;
}

static void lay_out_y(struct chart_figure *figure, bool rows)
{
	const struct chart_against *chart = figure->chart;
	const struct chart_curves *curves = figure->curves;
	struct chart_range range = chart_against_range(chart, curves->measure, curves->measure);

	if (figure->has_second) {
		const struct chart_range second =
		    chart_against_range(chart, curves->second, curves->second);

		chart_range_add(&range, second.low);
		chart_range_add(&range, second.high);
	}
	for (size_t i = 0; i < figure->bound_count; i++) {
		if (!figure->bounds[i].rises)
			chart_range_add(&range, figure->bounds[i].last);
	}
	figure->y = chart_scale_lay_out(chart->page, curves->unit, range,
	                                !has_zero(figure) && wants_log_scale(figure, range, rows));
}

static void write_hollow(const struct chart_figure *figure)
{
	const struct chart_against *chart = figure->chart;
	size_t count = 0;

	for (size_t i = 0; i < chart->count; i++) {
		const struct chart_mark *mark = &chart->marks[i];
		const struct spread *y = &mark->y[figure->curves->measure];

		if (y->count == 0 || !chart_labels_is_hollow(figure, mark))
			continue;
		chart_page_element(chart->page, "hollow_x", ++count, mark->x + mark->aside);
		chart_page_element(chart->page, "hollow_y", count, y->median);
		chart_page_element(chart->page, "hollow_line", count, (double)mark->line + 1);
	}
	chart_page_number(chart->page, "hollows", (double)count);
	chart->page->without_latency |= count > 0; /* the markers say which latencies are meant */
}

static void write_features(const struct chart_figure *figure, bool rows)
{
	const struct chart_against *chart = figure->chart;
	const bool has_worker_ticks = !rows && chart->axis == FACTOR_WORKERS;

	for (size_t i = 0; i < chart->count; i++) {
		const struct spread *y = &chart->marks[i].y[figure->curves->measure];

		chart_page_feature(chart->page, "bars", y->bar_high > y->bar_low);
		chart_page_feature(chart->page, "pairs",
		                   has_worker_ticks && chart->marks[i].point->producers > 0);
	}
}

static void write_words(const struct chart_figure *figure)
{
	const struct chart_against *chart = figure->chart;
	const struct chart_curves *curves = figure->curves;
	struct chart_page *page = chart->page;
	/* With one point per scenario, the chart compares the scenarios. */
	const bool sweeps = chart->results->count > chart->results->scope_count;
	char text[FINDINGS_HEADLINE_BYTES];

	if (curves->metric != NULL && page->findings != NULL &&
	    findings_headline(page->findings, sweeps ? chart->axis : FACTOR_NONE, curves->metric,
	                      text))
		chart_page_title(page, "%s", text);

	sentence(text, sizeof(text), "%s", curves->quantity);
	if (curves->unit == CHART_RATE)
		sentence_append(text, sizeof(text), " per %s",
		                figure->y.unit == CHART_PER_HOUR ? "hour" : "second");
	chart_page_text(page, "quantity", text);
	chart_page_text(page, "subject", curves->subject);
	chart_page_text(page, "second", figure->has_second ? curves->second_name : "");
	chart_page_number(page, "sweeps", chart->count > chart->lines);
	chart_page_number(page, "is_throughput", curves->is_throughput);
}

static void write_source(struct chart_page *page, const struct chart_curves *curves)
{
	chart_page_number(page, "blocks", (double)curves->blocks);
	chart_page_number(page, "main_block", (double)(curves->measure * curves->stride));
	chart_page_number(page, "second_block", (double)(curves->second * curves->stride));
	chart_page_text(page, "y_columns", curves->columns);
	chart_page_number(page, "data_unit", curves->data_unit);
}

void chart_curves_write(struct chart_against *chart, const struct chart_curves *curves)
{
	struct chart_page *page = chart->page;
	struct chart_figure figure = { chart, curves, .bound_count = 0 };

	chart_against_legends(chart, chart->results->scope_count > 1);
	figure.x = chart_axis_lay_out(chart, AXIS_CHARACTERS);

	const bool has_lines = figure.x.joined && chart->count > chart->lines;
	const bool rows = !has_lines && chart->count <= ROWS_MAX && !page->as_text;

	figure.has_second = curves->second_name != NULL && has_lines &&
	                    chart->lines <= SECOND_LINES_MAX && !page->as_text;
	if (curves->is_throughput && has_lines && chart->lines <= CHART_SERIES_MAX &&
	    !page->as_text)
		figure.bound_count = chart_bounds_find(chart, figure.bounds);
	lay_out_y(&figure, rows);
	if (rows) {
		chart_page_text(page, "diagonal", "");
		chart_labels_write_rows(&figure);
	} else {
		chart_page_number(page, "rows", 0);
		chart_labels_write_lines(&figure);
	}
	write_hollow(&figure);
	write_features(&figure, rows);
	write_words(&figure);
	write_source(page, curves);

	page->legend[0] = '\0'; /* every layout labels its lines */
	page->narrow = true;
}
