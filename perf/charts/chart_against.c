/* chart_against.c: see chart_against.h. */
#include "chart_against.h"

#include <stdlib.h>

#include "chart_series.h"

/* Along the axis; workers by their producers, too, and all else as the results have it. */
static int by_place(const void *left, const void *right)
{
	const struct chart_mark *a = left, *b = right;
	const long long producers = a->point->producers - b->point->producers;

	if (a->x != b->x)
		return a->x < b->x ? -1 : 1;
	if (a->point->factors[FACTOR_WORKERS].number == a->x && producers != 0)
		return producers < 0 ? -1 : 1;
	return (a->point > b->point) - (a->point < b->point);
}

static bool are_joined(const struct chart_against *chart, const struct run_set_point *a,
                       const struct run_set_point *b)
{
	if (chart->kind->joined)
		return chart->kind->joined(chart, a, b);
	return a->scope == b->scope && run_set_alike(a, b, 1u << chart->kind->axis);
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

	chart->marks = calloc(results->count + 1, sizeof(*chart->marks));
	if (!chart->marks)
		return chart_page_skip(chart->page, "out of memory");
	for (size_t i = 0; i < results->count; i++) {
		const struct run_set_point *point = &results->points[i];

		if (kind->shown(results, point))
			chart->marks[chart->count++] =
			    (struct chart_mark){ point, .x = point->factors[kind->axis].number };
	}
	if (kind->by_file)
		number_lines(chart);
	qsort(chart->marks, chart->count, sizeof(*chart->marks), by_place);
	if (kind->by_series)
		number_series(chart);
	else if (!kind->by_file)
		number_lines(chart);
	return true;
}

bool chart_against(const struct run_set *results, struct chart_page *page,
                   const struct chart_kind *kind)
{
	struct chart_against chart = { .results = results, .page = page, .kind = kind };

	if (!chart_against_find(&chart))
		return false;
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

size_t chart_against_legends(const struct chart_against *chart, bool with_scenario)
{
	const size_t per_panel = chart_page_panels(chart->page, chart->lines);
	struct chart_series_entry entries[CHART_SERIES_MAX];

	for (size_t first = 0; first < chart->lines; first += per_panel) {
		size_t count = 0;

		for (; count < per_panel && first + count < chart->lines; count++) {
			const struct run_set_point *point =
			    chart_against_first(chart, first + count)->point;

			entries[count].series = chart_series_of(chart->results, chart->page, point);
			if (with_scenario)
				chart_series_name(chart->results, point, entries[count].name);
			else
				chart_series_factors(chart->results, point, entries[count].name);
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
