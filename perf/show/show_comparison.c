/* show_comparison.c: see show_comparison.h. */
#include "show_comparison.h"

#include <limits.h>
#include <math.h>

#include "perf/analysis/point_name.h"
#include "perf/analysis/metrics.h"
#include "perf/results/lower_bounds.h"
#include "show_metrics.h"
#include "perf/compare/verdict.h"

/* A ratio, where 1 is no change, in percent. */
static double percent(const struct csv_table *table, size_t row, const char *column)
{
	return 100 * (csv_read_value(table, row, column) - 1);
}

/* A median in the unit of its row. */
static void add_median(struct text_table *cells, const struct csv_table *table, size_t row,
                       const char *column)
{
	double value = csv_read_value(table, row, column);
	char name[SHOW_METRICS_CELL_BYTES] = "";

	if (!isnan(value))
		show_metrics_value(csv_read_cell(table, row, "metric"), value, true, name);
	text_table_format_cell(
	    cells, "%s%s",
	    lower_bounds_lists(csv_read_cell(table, row, LOWER_BOUNDS_COLUMN), column) ? ">" : "",
	    name);
}

static void add_row(struct text_table *cells, const struct csv_table *table, size_t row)
{
	double change = percent(table, row, "change_ratio");
	double low = percent(table, row, "ci_low"), high = percent(table, row, "ci_high");

	const struct metric *metric = metrics_find(csv_read_cell(table, row, "metric"));
	char point[POINT_NAME_BYTES];

	point_name_join(csv_read_cell(table, row, "scenario"), csv_read_cell(table, row, "point"),
	                point);
	text_table_cell(cells, point);
	text_table_cell(cells, metric ? metric->label : csv_read_cell(table, row, "metric"));
	add_median(cells, table, row, "base_median");
	add_median(cells, table, row, "new_median");
	if (isnan(change))
		text_table_cell(cells, "");
	else
		text_table_format_cell(cells, "%+.1f %%", change);
	if (!verdict_has_interval(low / 100, high / 100))
		text_table_cell(cells, "");
	else if (isnan(high)) /* of a base that is 0 in some samples */
		text_table_format_cell(cells, "[%+.1f, +inf]", low);
	else
		text_table_format_cell(cells, "[%+.1f, %+.1f]", low, high);
	text_table_cell(cells, csv_read_cell(table, row, "verdict"));
}

void show_comparison_rows(const struct csv_table *table, size_t rows, bool with_reasons,
                          struct text_table *cells)
{
	/* The level of a sequential interval depends on alpha and on the number of checks. */
	const char *interval = verdict_file_is_sequential(table) ? "interval" : "95 % CI";
	const struct heading {
		const char *text;
		bool left;
	} headings[] = { { "point", true },  { "metric", true },  { "base", false },
		         { "new", false },   { "change", false }, { interval, false },
		         { "verdict", true } };

	for (size_t i = 0; i < sizeof(headings) / sizeof(*headings); i++)
		text_table_heading(cells, headings[i].text, headings[i].left);
	if (with_reasons)
		text_table_heading(cells, "reason", true);
	for (size_t row = 0; row < rows; row++) {
		add_row(cells, table, row);
		if (with_reasons)
			text_table_cell(cells, csv_read_cell(table, row, "reason"));
	}
}

int show_comparison(const struct run_set *results, bool with_reasons, struct text_table *cells,
                    char error[RUN_SET_ERROR_BYTES])
{
	char path[PATH_MAX];
	struct csv_table table;

	const int failure = csv_read(run_set_beside(results, COMPARISON_NAME, path), &table, error,
	                             RUN_SET_ERROR_BYTES);
	if (failure)
		return failure;
	show_comparison_rows(&table, table.rows, with_reasons, cells);
	csv_read_free(&table);
	return 0;
}
