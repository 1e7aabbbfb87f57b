/* chart_rows.c: see chart_rows.h. */
#include "chart_rows.h"

#include <errno.h>
#include <limits.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "perf/base/decimal.h"
#include "monitor/base/sentence.h"
#include "chart_fit.h"

static int check_columns(const struct csv_table *table, const char *const *columns, char *error,
                         size_t room)
{
	if (csv_read_column(table, "run_id") < 0)
		return sentence(error, room, "%s: missing column \"run_id\"", table->path);
	for (; *columns; columns++) {
		if (csv_read_column(table, *columns) < 0)
			return sentence(error, room, "%s: missing column \"%s\"", table->path,
			                *columns);
	}
	return 0;
}

/* Join the rows. ENOENT where not one belongs to a good run. */
static int join(const struct run_set *results, struct chart_rows *rows, char *error, size_t room)
{
	size_t joined = 0;

	rows->run = calloc(rows->table.rows ? rows->table.rows : 1, sizeof(*rows->run));
	if (!rows->run) {
		sentence(error, room, "out of memory");
		return ENOMEM;
	}
	for (size_t row = 0; row < rows->table.rows; row++) {
		rows->run[row] = run_set_row(results, csv_read_cell(&rows->table, row, "run_id"));
		joined += rows->run[row] != SIZE_MAX;
	}
	if (joined > 0)
		return 0;
	sentence(error, room, "%s has no row from a successful run", rows->table.path);
	return ENOENT;
}

int chart_rows_load(const struct run_set *results, const char *name, const char *const *columns,
                    struct chart_rows *rows, char *error, size_t room)
{
	char path[PATH_MAX];
	struct chart_rows loaded = { 0 };
	int failure;

	if (snprintf(path, sizeof(path), "%s/%s", results->folder, name) >= (int)sizeof(path))
		return sentence(error, room, "%s: path is too long", results->folder);
	if (access(path, F_OK) != 0) {
		sentence(error, room, "the results have no %s", name);
		return ENOENT;
	}
	failure = csv_read(path, &loaded.table, error, room);
	if (failure)
		return failure;
	failure = check_columns(&loaded.table, columns, error, room);
	if (!failure)
		failure = join(results, &loaded, error, room);
	if (failure)
		chart_rows_free(&loaded);
	else
		*rows = loaded;
	return failure;
}

/* Of each point the run with the greatest number so far. */
struct worst {
	size_t run; /* + 1; 0: none */
	double number;
};

static void find_worst(const struct run_set *results, const struct chart_rows *rows,
                       const char *column, bool empty, struct worst *worst)
{
	const int number = csv_read_column(&rows->table, column);
	const int phase = csv_read_column(&rows->table, "phase");

	for (size_t row = 0; row < rows->table.rows; row++) {
		double value = NAN;
		struct worst *own;

		if (rows->run[row] == SIZE_MAX ||
		    strcmp(csv_read_text(&rows->table, row, phase), "warmup") == 0)
			continue;
		own = &worst[results->run[rows->run[row]].point];
		if (decimal_read(csv_read_text(&rows->table, row, number), &value) != 0 && empty)
			value = 0;
		if (!isnan(value) && (own->run == 0 || value > own->number))
			*own = (struct worst){ rows->run[row] + 1, value };
	}
}

struct choice {
	const struct run_set *results;
	const struct worst *worst;
};

static size_t count_panels(const void *context, const struct run_set_point *point)
{
	const struct choice *choice = context;

	return choice->worst[point - choice->results->points].run > 0;
}

size_t chart_rows_worst(const struct run_set *results, const struct chart_rows *rows,
                        const char *column, bool empty, struct chart_page *page,
                        chart_rows_panel *write, void *chart)
{
	struct worst *worst = calloc(results->count, sizeof(*worst));
	const struct run_set_point *kept[CHART_ROWS_PANELS_MAX];

	if (!worst)
		return 0;
	find_worst(results, rows, column, empty, worst);
	const size_t panels =
	    chart_page_keep(page, results, count_panels, &(struct choice){ results, worst }, kept,
	                    CHART_ROWS_PANELS_MAX, "points");

	for (size_t i = 0; i < panels; i++) {
		char name[POINT_NAME_BYTES];

		chart_fit_point(results, kept[i], name);
		chart_page_entry(page, "panel_name", i + 1, name);
		write(chart, worst[kept[i] - results->points].run - 1, name, i + 1);
	}
	free(worst);
	chart_page_number(page, "panels", (double)panels);
	return panels;
}

void chart_rows_free(struct chart_rows *rows)
{
	csv_read_free(&rows->table);
	free(rows->run);
	*rows = (struct chart_rows){ 0 };
}
