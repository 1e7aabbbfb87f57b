/* show_metrics.c: see show_metrics.h. */
#include "show_metrics.h"

#include <errno.h>
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "perf/analysis/metrics.h"
#include "monitor/base/sentence.h"
#include "perf/results/lower_bounds.h"
#include "point_column.h"
#include "monitor/base/suggest.h"
#include "perf/results/figure.h"
#include "perf/results/columns.h"

enum { METRIC_BYTES = 64 };

void show_metrics_value(const char *metric, double value, bool for_people,
                        char text[SHOW_METRICS_CELL_BYTES])
{
	const struct metric *known = metrics_find(metric);
	const struct column *column = known ? metrics_column(known) : columns_find(metric);
	/* A column that the user added is in no table, so only its name can mark it as a time. */
	const struct column added = { .unit =
		                          fnmatch("*_ns", metric, 0) == 0 ? UNIT_NS : UNIT_NONE };
	char figure[UNITS_TEXT_BYTES];

	figure_print(column ? column : &added, value, value, FIGURE_CELL, figure);
	if (!for_people)
		snprintf(text, SHOW_METRICS_CELL_BYTES, "%.9g", value);
	else
		show_dense(figure, text, SHOW_METRICS_CELL_BYTES);
}

void show_metrics_marked(const struct run_set *results, const struct run_set_point *point,
                         const char *metric, double value, bool at_least, bool for_people,
                         char text[SHOW_METRICS_CELL_BYTES])
{
	const bool unsteady =
	    strcmp(metric, "ops_per_second") == 0 && run_set_unsteady(results, point);
	char plain[SHOW_METRICS_CELL_BYTES];

	show_metrics_value(metric, value, for_people, plain);
	sentence(text, SHOW_METRICS_CELL_BYTES, "%s%s%s", for_people && at_least ? ">" : "", plain,
	         for_people && unsteady ? "!" : "");
}

const char *show_metrics_name(const char *name)
{
	const struct metric *metric = metrics_find(name);
	const struct column *column = columns_find_printed(name);

	return metric ? metric->name : column ? column->name : name;
}

int show_metrics_spread(const struct run_set *results, const struct run_set_point *point,
                        const char *metric, struct spread *spread, char error[RUN_SET_ERROR_BYTES])
{
	const struct metric *known = metrics_find(metric);
	const struct metric *stored = known && known->stored ? known->stored : known;

	if (csv_read_column(&results->table, stored ? stored->column : metric) < 0) {
		if (column_check_percentile(metric, error, RUN_SET_ERROR_BYTES) != 0)
			return EINVAL;
		const char **names = calloc(results->table.columns + 1, sizeof(*names));
		const char *meant;

		for (size_t i = 0; names && i < results->table.columns; i++)
			names[i] = csv_read_name(&results->table, i);
		meant = names ? suggest(metric, names) : NULL;
		sentence(error, RUN_SET_ERROR_BYTES, "%s: there is no column \"%s\"%s%s%s",
		         results->table.path, metric, meant ? "; did you mean " : "",
		         meant ? meant : "", meant ? "?" : "");
		free(names);
		return EINVAL;
	}
	return run_set_spread(results, point, known ? known : &(struct metric){ .column = metric },
	                      spread, error);
}

/* A row of the long table. */
static void add_row(const struct run_set *results, const struct run_set_point *point,
                    const char *metric, const struct spread *spread, bool for_people,
                    struct text_table *table)
{
	const double values[] = { spread->median, spread->bar_low, spread->bar_high, spread->low,
		                  spread->high };
	const double ceilings[] = { spread->ceiling.median, spread->ceiling.bar_low,
		                    spread->ceiling.bar_high, spread->ceiling.low,
		                    spread->ceiling.high };
	char name[POINT_NAME_BYTES], value[SHOW_METRICS_CELL_BYTES], bounds[COLUMNS_CELL_BYTES];

	point_name_whole(point, name);
	if (!for_people) {
		text_table_cell(table, results->suite);
		text_table_cell(table, point->id);
	}
	text_table_cell(table, name);
	text_table_cell(table, metric);
	text_table_format_cell(table, "%zu", spread->count);
	for (size_t i = 0; i < sizeof(values) / sizeof(*values); i++) {
		bool of_interval = i == 1 || i == 2;

		*value = '\0';
		if (spread->count > 0 && (!of_interval || spread->interval))
			show_metrics_marked(results, point, metric, values[i], ceilings[i] > 0,
			                    for_people, value);
		text_table_cell(table, value);
	}
	run_set_lower_bounds(spread, bounds);
	if (!for_people && results->ceilings.any)
		text_table_cell(table, bounds);
}

/* What is shown where nobody says what to show. */
static bool is_shown(const struct metric *metric)
{
	return metric->usual || strcmp(metric->name, "messages_per_operation") == 0;
}

/* The metrics of what is timed in the point's good runs: those of which one has a value. */
static int add_own_rows(const struct run_set *results, const struct run_set_point *point,
                        bool for_people, struct text_table *table, char error[RUN_SET_ERROR_BYTES])
{
	for (size_t i = 0; i < all_metric_count; i++) {
		struct spread spread = { .count = 0 };

		if (!is_shown(&all_metrics[i]) ||
		    csv_read_column(&results->table, all_metrics[i].column) < 0)
			continue;
		const int failure =
		    show_metrics_spread(results, point, all_metrics[i].name, &spread, error);
		if (failure)
			return failure;
		if (spread.count > 0 || i == 0)
			add_row(results, point, all_metrics[i].name, &spread, for_people, table);
	}
	return 0;
}

/* The metrics that somebody has asked for, whether there are values or not. */
static int add_rows(const struct run_set *results, const struct run_set_point *point,
                    const char *metrics, bool for_people, struct text_table *table,
                    char error[RUN_SET_ERROR_BYTES])
{
	for (const char *entry = metrics; entry; entry = strchr(entry, ',')) {
		struct spread spread;
		char typed[METRIC_BYTES];

		entry += *entry == ',';
		sentence(typed, sizeof(typed), "%.*s", (int)strcspn(entry, ","), entry);
		const char *metric = show_metrics_name(typed);
		const int failure = show_metrics_spread(results, point, metric, &spread, error);
		if (failure)
			return failure;
		add_row(results, point, metric, &spread, for_people, table);
	}
	return 0;
}

int show_metrics(const struct run_set *results, const char *metrics, bool for_people,
                 struct text_table *table, char error[RUN_SET_ERROR_BYTES])
{
	static const char *const headings[] = { "suite",   "point_id", "point",  "metric",
		                                "n",       "median",   "ci_low", "ci_high",
		                                "minimum", "maximum" };
	int failure = 0;

	for (size_t i = for_people ? 2 : 0; i < sizeof(headings) / sizeof(*headings); i++)
		text_table_heading(table, headings[i], i < 4);
	if (!for_people && results->ceilings.any)
		text_table_heading(table, LOWER_BOUNDS_COLUMN, true);
	for (const struct run_set_point *point = results->points;
	     point < results->points + results->count && !failure; point++)
		failure = metrics ? add_rows(results, point, metrics, for_people, table, error)
		                  : add_own_rows(results, point, for_people, table, error);
	return failure;
}
