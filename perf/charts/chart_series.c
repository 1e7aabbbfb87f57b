/* chart_series.c: numbers the data series of a suite, and assigns their colours and markers. */
#include "chart_series.h"

#include <stdint.h>
#include <stdlib.h>

/* The factors that may vary along one line of a chart. The worker count always may. So may the item
 * count and keys that copy another key (`consumers = @producers`), unless they are needed to
 * distinguish the scenario's points. */
static factor_set varying_within(const struct run_set_point *point)
{
	const factor_set tied = point->scope->swept & ~point->scope->listed & factor_rest(0);

	return FACTOR_BIT(FACTOR_WORKERS) |
	       (~point->scope->telling & (FACTOR_BIT(FACTOR_ITEMS) | tied));
}

/* Number the series of one scenario, incrementing *${count} for each. */
static void number_scenario(const struct run_set *results, const struct run_set_scope *scope,
                            size_t *series, size_t *count)
{
	const size_t *members = &results->members[scope->first];

	for (size_t i = 0; i < scope->count; i++) {
		const struct run_set_point *point = &results->points[members[i]];
		size_t k = 0;

		if (point->count == 0)
			continue;
		while (k < i &&
		       (series[members[k]] == SIZE_MAX ||
		        !run_set_alike(&results->points[members[k]], point, varying_within(point))))
			k++;
		series[members[i]] = k < i ? series[members[k]] : (*count)++;
	}
}

/* The series of a scenario get consecutive numbers, so that their colours differ. */
size_t *chart_series_number(const struct run_set *results)
{
	size_t *series = calloc(results->count + 1, sizeof(*series));
	size_t count = 0;

	for (size_t i = 0; series && i < results->count; i++)
		series[i] = SIZE_MAX;
	for (size_t i = 0; series && i < results->count; i++) {
		if (series[i] == SIZE_MAX && results->points[i].count > 0)
			number_scenario(results, results->points[i].scope, series, &count);
	}
	return series;
}

size_t chart_series_of(const struct chart_page *page, const struct run_set_point *point)
{
	return page->series[point - page->results->points];
}

size_t chart_series_colour(size_t series)
{
	/* Blue, vermilion and green come first, because they are also legible as text. */
	static const size_t order[CHART_SERIES_MAX] = { 5, 6, 4, 1, 2, 3 };

	return order[series % CHART_SERIES_MAX];
}

void chart_series_factors(const struct run_set *results, const struct run_set_point *point,
                          char text[POINT_NAME_BYTES])
{
	point_name_apart(point, run_set_telling(results, point->scope, varying_within(point)),
	                 text);
}

void chart_series_panel(struct chart_page *page, size_t first,
                        const struct chart_series_entry *entries, size_t count)
{
	bool taken[CHART_SERIES_MAX] = { false };
	size_t uses[CHART_SERIES_MAX] = { 0 };

	for (size_t i = 0; i < count; i++)
		taken[entries[i].series % CHART_SERIES_MAX] = true;
	for (size_t i = 0; i < count; i++) {
		const size_t colour = entries[i].series % CHART_SERIES_MAX;
		size_t mark = colour;

		while (uses[colour] > 0 && taken[mark])
			mark = (mark + 1) % CHART_SERIES_MAX;
		taken[mark] = true;
		chart_page_series(page, first + i, entries[i].name, chart_series_colour(colour),
		                  mark + 1);
		chart_page_element(page, "series_colour", first + i,
		                   (double)chart_series_colour(colour));
		chart_page_element(page, "series_mark", first + i, (double)mark + 1);
		chart_page_element(page, "series_dash", first + i, (double)++uses[colour]);
	}
}
