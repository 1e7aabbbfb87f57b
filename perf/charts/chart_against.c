/* chart_against.c: see chart_against.h. */
#include "chart_against.h"

#include <stdlib.h>

#include "chart_axis.h"
#include "chart_fit.h"
#include "chart_series.h"
#include "chart_metric.h"

/* Along the axis: by number, then by the place of the value, then as the results have it. */
static int by_place(const void *left, const void *right, void *context)
{
	const struct chart_mark *a = left, *b = right;
	const size_t *places = context;

	if (a->x != b->x)
		return a->x < b->x ? -1 : 1;
	if (places[a->value] != places[b->value])
		return places[a->value] < places[b->value] ? -1 : 1;
	return (a->point > b->point) - (a->point < b->point);
}

/* Workers are sorted by their producers; other values keep the order in which they first occur. */
static bool sort_marks(struct chart_against *chart)
{
	size_t *places = calloc(chart->results->count + 1, sizeof(*places));

	if (!places)
		return false;
	for (size_t i = chart->count; i-- > 0;) {
		struct chart_mark *mark = &chart->marks[i];

		mark->value = mark->point->factors[chart->axis].same;
		places[mark->value] = chart->axis == FACTOR_WORKERS ? mark->value : i;
	}
	qsort_r(chart->marks, chart->count, sizeof(*chart->marks), by_place, places);
	free(places);
	return true;
}

/* Whether the lines are the series of chart_series.h, which run along the number of workers. */
static bool has_suite_series(const struct chart_against *chart)
{
	return chart->axis == FACTOR_WORKERS;
}

static bool are_joined(const struct chart_against *chart, const struct run_set_point *a,
                       const struct run_set_point *b)
{
	if (chart->kind->joined)
		return chart->kind->joined(chart, a, b);
	return a->scope == b->scope && run_set_alike(a, b, FACTOR_BIT(chart->axis));
}

static void number_lines(struct chart_against *chart)
{
	for (size_t i = 0; i < chart->count; i++) {
		size_t k = 0;

		while (k < i && !are_joined(chart, chart->marks[k].point, chart->marks[i].point))
			k++;
		chart->marks[i].line = k < i ? chart->marks[k].line : chart->lines++;
	}
}

/* Number the lines along any axis, scenario by scenario. The marks are in the results' order. */
static void number_across(struct chart_against *chart)
{
	const struct run_set_scope *scope = NULL;
	factor_set across = 0;

	for (size_t i = 0; i < chart->count; i++) {
		const struct run_set_point *point = chart->marks[i].point;
		size_t k = 0;

		if (point->scope != scope)
			across = run_set_across(chart->results, point->scope, chart->axis);
		scope = point->scope;
		while (k < i && (chart->marks[k].point->scope != scope ||
		                 !run_set_agree(chart->marks[k].point, point, across)))
			k++;
		chart->marks[i].line = k < i ? chart->marks[k].line : chart->lines++;
	}
}

static void number_series(struct chart_against *chart)
{
	for (size_t series = 0; series < chart->results->count; series++) {
		bool shown = false;

		for (size_t i = 0; i < chart->count; i++) {
			if (chart_series_of(chart->results, chart->page, chart->marks[i].point) !=
			    series)
				continue;
			chart->marks[i].line = chart->lines;
			shown = true;
		}
		chart->lines += shown;
	}
}

bool chart_against_find(struct chart_against *chart)
{
	const struct run_set *results = chart->results;
	const struct chart_kind *kind = chart->kind;
	const enum factor main = kind->axis == FACTOR_NONE ? chart->page->main : FACTOR_NONE;
	const struct run_set_scope *scope = NULL;
	bool on_page = true;

	chart->axis = kind->axis != FACTOR_NONE ? kind->axis : chart->page->axis;
	chart->marks = calloc(results->count + 1, sizeof(*chart->marks));
	if (!chart->marks)
		return chart_page_skip(chart->page, "out of memory");
	for (size_t i = 0; i < results->count; i++) {
		const struct run_set_point *point = &results->points[i];

		if (main != FACTOR_NONE && point->scope != scope)
			on_page = chart_axis_of(results, point->scope, main) == chart->axis;
		scope = point->scope;
		if (on_page && kind->shown(results, point))
			chart->marks[chart->count++] =
			    (struct chart_mark){ point, .x = point->factors[chart->axis].number };
	}
	if (kind->by_file)
		number_lines(chart);
	else if (kind->by_series && !has_suite_series(chart))
		number_across(chart);
	if (!sort_marks(chart)) {
		free(chart->marks);
		chart->marks = NULL;
		return chart_page_skip(chart->page, "out of memory");
	}
	if (kind->by_series && has_suite_series(chart))
		number_series(chart);
	else if (!kind->by_file && !kind->by_series)
		number_lines(chart);
	return true;
}

/* Drop the lines that have no room, in the reverse order of page->ranked. */
static void crop_lines(struct chart_against *chart, size_t room)
{
	size_t kept[CHART_LINES_MAX], lines = 0, marks = 0;

	for (size_t i = 0; i < chart->results->count * chart->count && lines < room; i++) {
		const struct chart_mark *mark = &chart->marks[i % chart->count];
		bool wanted =
		    mark->point == &chart->results->points[chart->page->ranked[i / chart->count]];

		for (size_t k = 0; k < lines && wanted; k++)
			wanted = kept[k] != mark->line;
		if (wanted)
			kept[lines++] = mark->line;
	}
	for (size_t i = 0; i < chart->count; i++) {
		size_t before = 0, found = 0;

		for (size_t k = 0; k < lines; k++) {
			before += kept[k] < chart->marks[i].line;
			found += kept[k] == chart->marks[i].line;
		}
		chart->marks[marks] = chart->marks[i];
		chart->marks[marks].line = before;
		marks += found;
	}
	chart_page_crop(chart->page, lines, chart->lines, "series");
	chart->lines = lines;
	chart->count = marks;
}

size_t chart_against_open(const struct chart_against *chart)
{
	size_t open = 0;

	for (size_t i = 0; i < chart->count; i++)
		open += free_metric_is_open(chart->marks[i].point);
	return open;
}

bool chart_against(const struct run_set *results, struct chart_page *page,
                   const struct chart_kind *kind)
{
	struct chart_against chart = { .results = results, .page = page, .kind = kind };

	if (!chart_against_find(&chart))
		return false;
	if (kind->lines_max > 0 && chart.lines > kind->lines_max)
		crop_lines(&chart, kind->lines_max);
	if (chart.count > 0)
		kind->write(&chart);
	free(chart.marks);
	return chart.count > 0 || chart_page_skip(page, kind->nothing);
}

void chart_against_ticks(const struct chart_against *chart, double unit, double margin)
{
	const struct chart_mark *marks = chart->marks;
	size_t ticks = 0;

	chart_page_number(chart->page, "x_low", marks[0].x / unit / margin);
	chart_page_number(chart->page, "x_high", marks[chart->count - 1].x / unit * margin);
	for (size_t i = 0; i < chart->count; i++)
		if (i == 0 || marks[i].x > marks[i - 1].x)
			chart_page_element(chart->page, "x_tick", ++ticks, marks[i].x / unit);
	chart_page_number(chart->page, "x_ticks", (double)ticks);
}

void chart_against_factors(const struct chart_against *chart, const struct run_set_point *point,
                           char text[POINT_NAME_BYTES])
{
	if (has_suite_series(chart))
		chart_series_factors(chart->results, point, text);
	else
		point_name_apart(point, run_set_across(chart->results, point->scope, chart->axis),
		                 text);
}

size_t chart_against_legends(const struct chart_against *chart, bool with_scenario)
{
	const size_t per_panel = chart_page_panels(chart->page, chart->lines);
	struct chart_series_entry entries[CHART_SERIES_MAX];

	for (size_t first = 0; first < chart->lines; first += per_panel) {
		size_t count = 0;

		for (; count < per_panel && first + count < chart->lines; count++) {
			const struct run_set_point *point =
			    chart_against_first(chart, first + count)->point;
			char factors[POINT_NAME_BYTES];

			entries[count].series =
			    has_suite_series(chart)
			        ? chart_series_of(chart->results, chart->page, point)
			        : first + count;
			chart_against_factors(chart, point,
			                      with_scenario ? factors : entries[count].name);
			if (with_scenario)
				chart_fit(chart->results, point->scenario, factors, CHART_NAME_MAX,
				          entries[count].name);
		}
		chart_series_panel(chart->page, first + 1, entries, count);
	}
	return per_panel;
}

const struct chart_mark *chart_against_first(const struct chart_against *chart, size_t line)
{
	const struct chart_mark *mark = chart->marks;

	while (mark->line != line)
		mark++;
	return mark;
}
