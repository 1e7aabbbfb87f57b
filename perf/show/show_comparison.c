/* show_comparison.c: see show_comparison.h. */
#include "show_comparison.h"

#include <errno.h>
#include <limits.h>
#include <math.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "perf/analysis/point_name.h"
#include "perf/analysis/metrics.h"
#include "monitor/base/sentence.h"
#include "perf/results/lower_bounds.h"
#include "show_points.h"
#include "perf/base/units.h"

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
	char name[UNITS_TEXT_BYTES] = "";

	if (isnan(value))
		*name = '\0';
	else if (strcmp(csv_read_cell(table, row, "unit"), "ns") == 0)
		show_time(value, name, sizeof(name));
	else if (strcmp(csv_read_cell(table, row, "unit"), "1/s") == 0)
		units_print_throughput(value, name);
	else
		units_print_thousands(value, name);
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
	if (isnan(low))
		text_table_cell(cells, "");
	else if (isnan(high)) /* of a base that is 0 in some samples */
		text_table_format_cell(cells, "[%+.1f, +inf]", low);
	else
		text_table_format_cell(cells, "[%+.1f, %+.1f]", low, high);
	text_table_cell(cells, csv_read_cell(table, row, "verdict"));
	text_table_cell(cells, csv_read_cell(table, row, "reason"));
}

int show_comparison(const struct run_set *results, struct text_table *cells,
                    char error[RUN_SET_ERROR_BYTES])
{
	static const struct heading {
		const char *text;
		bool left;
	} headings[] = { { "point", true },   { "metric", true },  { "base", false },
		         { "new", false },    { "change", false }, { "95 % CI", false },
		         { "verdict", true }, { "reason", true } };
	char path[PATH_MAX];
	struct csv_table table;
	int failure;

	sentence(path, sizeof(path), "%s/" COMPARISON_NAME, results->folder);
	if (access(path, F_OK) != 0) {
		sentence(error, RUN_SET_ERROR_BYTES, "%s does not exist", path);
		return ENOENT;
	}
	failure = csv_read(path, &table, error, RUN_SET_ERROR_BYTES);
	if (failure)
		return failure;
	for (size_t i = 0; i < sizeof(headings) / sizeof(*headings); i++)
		text_table_heading(cells, headings[i].text, headings[i].left);
	for (size_t row = 0; row < table.rows; row++)
		add_row(cells, &table, row);
	csv_read_free(&table);
	return 0;
}
