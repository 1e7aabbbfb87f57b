/* chart_against.c: selects, groups and writes the data for charts of a metric against a factor. */
#include "chart_against.h"

#include <stdlib.h>

#include "chart_axis.h"
#include "chart_fit.h"
#include "chart_series.h"
#include "chart_metric.h"
#include "monitor/base/sentence.h"
#include "perf/analysis/curve.h"
#include "perf/analysis/point_figure.h"

static int by_position(const void *left, const void *right)
{
	const struct chart_mark *a = left, *b = right;

	if (a->x != b->x)
		return a->x < b->x ? -1 : 1;
	if (a->value != b->value)
		return a->value < b->value ? -1 : 1;
	return (a->point > b->point) - (a->point < b->point);
}

/* Give ${mark}, a plotted point, two group IDs. ->value is the index of the first mark with the
 * same x value, or the producer count if x is the worker count. If the kind has its own rule for
 * lines, ->line becomes the index of the first mark on the same line. */
static void classify(const struct chart_against *chart, struct chart_mark *mark)
{
	const struct run_set_point *point = mark->point;

	for (size_t i = (size_t)(mark - chart->marks) + 1; i-- > 0;) {
		const struct run_set_point *other = chart->marks[i].point;

		if (other && run_set_same(other, point, chart->axis))
			mark->value = i;
		if (other && chart->kind->joined && chart->kind->joined(other, point))
			mark->line = i;
	}
	if (chart->axis == FACTOR_WORKERS)
		mark->value = point->factors[FACTOR_WORKERS].same;
}

static void number_curve(const struct chart_against *chart, const struct curve *curve)
{
	const struct run_set_point *points = chart->results->points, *first = curve->points[0];

	for (size_t i = 0; i < curve->count; i++) {
		if (curve->points[i] < first)
			first = curve->points[i];
	}
	for (size_t i = 0; i < curve->count; i++)
		chart->marks[curve->points[i] - points].line = (size_t)(first - points);
}

/* Set the line of every point's mark to the index of the first point of its curve. */
static bool number_curves(const struct chart_against *chart)
{
	struct curves curves;
	const bool good =
	    curves_init(&curves, chart->results, &chart->results->all, chart->axis) == 0;

	for (size_t i = 0; i < curves.count; i++)
		number_curve(chart, &curves.all[i]);
	curves_fini(&curves);
	return good || chart_page_skip(chart->page, "out of memory");
}

static bool measure(const struct chart_against *chart, const struct run_set_point *point,
                    struct spread *y)
{
	if (chart->kind->measure != NULL)
		return chart->kind->measure(chart->results, point, y);
	*y = run_set_metric(chart->results, point, chart->page->metric);
	if (chart->page->metric->quantile > 0) {
		const struct point_figure figure = { .metric = chart->page->metric->name };
		const struct point_value table = point_figure_value(chart->results, point, &figure);

		/* A percentile of the operations of all runs has no error bar. */
		if (table.pooled)
			*y = (struct spread){ point->count, table.value, .bar_low = table.value,
				              .bar_high = table.value,
				              .ceiling.median = table.at_least ? INFINITY : 0 };
	}
	return y->count > 0;
}

/* Keep at most lines_max lines, those whose points come first in page->ranked. Renumber them from
 * 0, and drop the other lines' marks. ${lines} is zeroed scratch space, one element per point. */
static void keep_lines(struct chart_against *chart, size_t *lines)
{
	const size_t points = chart->results->count;
	const size_t room = chart->kind->lines_max > 0 ? chart->kind->lines_max : points;
	size_t all = 0;

	for (size_t i = 0; i < points; i++) {
		const struct chart_mark *mark = &chart->marks[chart->page->ranked[i]];

		if (mark->point && lines[mark->line] == 0)
			lines[mark->line] = ++all;
	}
	for (size_t i = 0; i < points; i++)
		lines[i] = lines[i] > 0 && lines[i] <= room ? chart->lines++ : SIZE_MAX;
	for (size_t i = 0; i < points; i++) {
		chart->marks[i].line = lines[chart->marks[i].line];
		if (chart->marks[i].point && chart->marks[i].line != SIZE_MAX)
			chart->marks[chart->count++] = chart->marks[i];
	}
	chart_page_crop(chart->page, chart->lines, all, "series");
}

struct chart_against chart_against_find(struct chart_page *page, const struct chart_kind *kind)
{
	const struct run_set *results = page->results;
	const enum factor axis = kind->axis != FACTOR_NONE ? kind->axis : chart_axis_of(page);
	struct chart_mark *marks = chart_page_alloc(page, results->count, sizeof(*marks));
	size_t *lines = chart_page_alloc(page, results->count, sizeof(*lines));
	struct chart_against chart = { results, page, kind, marks, .axis = axis };
	bool on_page = true;

	chart.by_workers = (kind->axis != FACTOR_NONE ? axis : page->axis) == FACTOR_WORKERS;
	if (!marks || !lines || !number_curves(&chart))
		return chart;
	for (size_t i = 0; i < results->count; i++) {
		const struct run_set_point *point = &results->points[i];

		if (i == 0 || point->scope != point[-1].scope)
			on_page = chart_axis_shows(page, point->scope);
		if (!on_page || point->count == 0)
			continue;
		if (!measure(&chart, point, marks[i].y)) {
			chart.omitted++;
			continue;
		}
		marks[i].point = point;
		marks[i].x = point->factors[axis].number;
		classify(&chart, &marks[i]);
	}
	keep_lines(&chart, lines);
	qsort(marks, chart.count, sizeof(*marks), by_position);
	return chart;
}

void chart_against_note_omitted(const struct chart_against *chart, const char *what)
{
	struct chart_page *page = chart->page;

	if (chart->omitted > 0)
		sentence_append(page->reason, sizeof(page->reason),
		                "%sNot shown: %zu point%s without %s.", *page->reason ? " " : "",
		                chart->omitted, sentence_s(chart->omitted), what);
}

size_t chart_against_open(const struct chart_against *chart)
{
	size_t open = 0;

	for (size_t i = 0; i < chart->count; i++)
		open += free_metric_is_open(chart->marks[i].point);
	return open;
}

bool chart_against(struct chart_page *page, const struct chart_kind *kind)
{
	struct chart_against chart = chart_against_find(page, kind);

	if (chart.count == 0)
		return *page->reason ? false : chart_page_skip(page, kind->nothing);
	for (size_t i = 0; i < chart.count; i++)
		chart_page_draws(page, chart.marks[i].point, kind->column);
	kind->write(&chart);
	return true;
}

struct chart_range chart_against_range(const struct chart_against *chart, size_t first, size_t last)
{
	struct chart_range range = { 0 };

	for (size_t i = 0; i < chart->count; i++) {
		for (size_t k = first; k <= last; k++) {
			chart_range_add(&range, chart->marks[i].y[k].bar_low);
			chart_range_add(&range, chart->marks[i].y[k].median);
			chart_range_add(&range, chart->marks[i].y[k].bar_high);
		}
	}
	return range;
}

void chart_against_block(const struct chart_against *chart, size_t line, size_t measure,
                         double unit, const char *title, const char *header)
{
	bool apart = false;

	chart_page_block(chart->page, title, header);
	for (size_t i = 0; i < chart->count; i++) {
		const struct chart_mark *mark = &chart->marks[i];
		const struct spread *y = &mark->y[measure];

		if (mark->line != line || y->count == 0)
			continue;
		if (apart)
			fputc('\n', chart->page->data); /* a blank line makes a gap in gnuplot */
		apart = chart_axis_is_apart(chart, mark);
		chart_page_feature(chart->page, "ring", y->ceiling.median > 0);
		chart_page_row(chart->page, 10,
		               (double[]){ mark->x + mark->aside, y->median / unit,
		                           y->bar_low / unit, y->bar_high / unit, (double)y->count,
		                           y->ceiling.median > 0 });
	}
}

void chart_against_ticks(const struct chart_against *chart, double margin)
{
	const struct chart_mark *marks = chart->marks;
	size_t ticks = 0;

	chart_page_number(chart->page, "x_low", marks[0].x / margin);
	chart_page_number(chart->page, "x_high", marks[chart->count - 1].x * margin);
	for (size_t i = 0; i < chart->count; i++)
		if (i == 0 || marks[i].x > marks[i - 1].x)
			chart_page_element(chart->page, "x_tick", ++ticks, marks[i].x);
	chart_page_number(chart->page, "x_ticks", (double)ticks);
}

static factor_set across_of(const struct chart_against *chart, const struct run_set_point *point)
{
	return run_set_across(chart->results, point->scope, chart->axis);
}

void chart_against_label(const struct chart_against *chart, size_t line,
                         char text[POINT_NAME_BYTES])
{
	const struct run_set_point *point = chart_against_first(chart, line);

	chart_fit_label(chart->results, point, across_of(chart, point),
	                chart->results->scope_count > 1, text);
}

void chart_against_label_mark(const struct chart_against *chart, const struct chart_mark *mark,
                              char text[POINT_NAME_BYTES])
{
	factor_set factors = across_of(chart, mark->point);

	for (size_t i = 0; i < chart->count; i++) {
		if (!run_set_same(chart->marks[i].point, mark->point, chart->axis))
			factors |= FACTOR_BIT(chart->axis);
	}

	/* If one setting distinguishes the scenarios, it explains their results. */
	const factor_set telling = chart->results->all.telling;

	if (chart->results->count == chart->results->scope_count && (telling & (telling - 1)) == 0)
		factors |= telling;
	chart_fit_label(chart->results, mark->point, factors, chart->results->scope_count > 1,
	                text);
}

void chart_against_name(const struct chart_against *chart, size_t line, bool with_scenario,
                        char text[POINT_NAME_BYTES])
{
	const struct run_set_point *point = chart_against_first(chart, line);
	char factors[POINT_NAME_BYTES];

	point_name_apart(point, across_of(chart, point), factors);
	point_name_join(with_scenario ? point->scenario : "", factors, text);
}

bool chart_against_legends(const struct chart_against *chart, bool with_scenario)
{
	const size_t per_panel = chart_page_per_panel(chart->lines);
	struct chart_series_entry entries[CHART_SERIES_MAX];
	const bool has_legend = chart->lines > 1 || chart->results->scope_count > 1;
	size_t panels = 0;

	for (size_t line = 0; line < chart->lines; line++) {
		const struct run_set_point *point = chart_against_first(chart, line);
		const size_t i = line % per_panel;

		/* A series has one colour in all charts. */
		entries[i].series = chart->by_workers ? chart_series_of(chart->page, point) : line;
		chart_fit_label(chart->results, point, across_of(chart, point), with_scenario,
		                entries[i].name);
		if (i + 1 == per_panel || line + 1 == chart->lines)
			chart_series_panel(chart->page, panels++ * per_panel + 1, entries, i + 1);
	}
	chart_page_number(chart->page, "series", (double)chart->lines);
	chart_page_number(chart->page, "panels", (double)panels);
	chart_page_number(chart->page, "per_panel", (double)per_panel);
	chart_page_number(chart->page, "has_legend", has_legend);
	return has_legend;
}

const struct run_set_point *chart_against_first(const struct chart_against *chart, size_t line)
{
	const struct chart_mark *mark = chart->marks;

	while (mark->line != line)
		mark++;
	return mark->point;
}
