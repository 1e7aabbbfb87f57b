/* chart_rows.c: see chart_rows.h. */
#include "chart_rows.h"

#include <math.h>
#include <string.h>

#include "monitor/base/sentence.h"
#include "chart_fit.h"

enum { NARROW_PANELS_MAX = 4 };

bool chart_rows_load(struct chart_page *page, const char *name, const char *const *columns,
                     struct chart_rows *rows)
{
	const struct csv_table *table = chart_page_read(page, name);
	size_t *run = table ? chart_page_alloc(page, table->rows, sizeof(*run)) : NULL;
	bool joined = false;

	if (!run)
		return false;
	for (const char *column = "run_id"; column; column = *columns++) {
		if (csv_read_column(table, column) >= 0)
			continue;
		sentence(page->reason, sizeof(page->reason), "%s: missing column \"%s\"",
		         table->path, column);
		return false;
	}
	for (size_t row = 0; row < table->rows; row++) {
		run[row] = run_set_row(page->results, csv_read_cell(table, row, "run_id"));
		joined |= run[row] != SIZE_MAX;
	}
	if (joined)
		*rows = (struct chart_rows){ table, run };
	else
		sentence(page->reason, sizeof(page->reason), "%s has no row from a successful run",
		         name);
	return joined;
}

/* Of each point the run with the greatest number so far. */
struct worst {
	size_t run;
	double number;
};

size_t chart_rows_worst(struct chart_page *page, const struct chart_rows *rows,
                        chart_rows_score *score, struct chart_panel panels[CHART_ROWS_PANELS_MAX])
{
	const struct run_set *results = page->results;
	const struct csv_table *table = rows->table;
	struct worst *worst = chart_page_alloc(page, results->count, sizeof(*worst));
	size_t *needs = chart_page_alloc(page, results->count, sizeof(*needs));
	size_t *chosen = chart_page_alloc(page, table->rows, sizeof(*chosen));
	size_t count = 0;

	if (!worst || !needs || !chosen)
		return 0;
	for (size_t row = 0; row < table->rows; row++) {
		if (rows->run[row] == SIZE_MAX ||
		    strcmp(csv_read_cell(table, row, "phase"), "warmup") == 0)
			continue;
		const size_t point = results->run[rows->run[row]].point;
		const double value = score(table, row, &results->points[point]);

		if (needs[point] ? value > worst[point].number : !isnan(value)) {
			worst[point] = (struct worst){ rows->run[row], value };
			needs[point] = 1;
		}
	}
	chart_page_keep(page, needs, CHART_ROWS_PANELS_MAX, "points");
	for (size_t i = 0; i < results->count; i++) {
		if (!needs[i])
			continue;
		struct chart_panel *panel = &panels[count++];
		char label[POINT_NAME_BYTES];

		*panel = (struct chart_panel){ count, &results->points[i], .run = worst[i].run,
			                       .table = table, .rows = chosen };
		for (size_t row = 0; row < table->rows; row++) {
			if (rows->run[row] == panel->run && !isnan(score(table, row, panel->point)))
				chosen[panel->count++] = row;
		}
		chosen += panel->count;
		chart_page_draws_run(page, panel->run);
		chart_fit_point(results, panel->point, panel->name);
		chart_fit_varying(page, panel->point, label);
		chart_page_name(page, "panel_name", count, label);
	}
	chart_page_number(page, "panels", (double)count);
	page->narrow = count <= NARROW_PANELS_MAX;
	return count;
}

const char *chart_rows_cell(const struct chart_panel *panel, size_t index, const char *column)
{
	return csv_read_cell(panel->table, panel->rows[index], column);
}

double chart_rows_value(const struct chart_panel *panel, size_t index, const char *column)
{
	return csv_read_value(panel->table, panel->rows[index], column);
}

enum operation chart_rows_operation(const char *name)
{
	enum operation operation = 0;

	while (operation < OPERATIONS && strcmp(operation_name(operation), name) != 0)
		operation++;
	return operation;
}
