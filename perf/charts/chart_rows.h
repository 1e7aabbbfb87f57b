/*
 * chart_rows.h: another CSV file of a run's folder, such as workers.csv: its rows joined by run_id
 * to the good runs of the results. It draws and prints nothing.
 */
#ifndef PERF_CHART_ROWS_H
#define PERF_CHART_ROWS_H

#include "perf/analysis/point_name.h"
#include "chart_page.h"

enum { CHART_ROWS_PANELS_MAX = 24 };

struct chart_rows {
	const struct csv_table *table;
	size_t *run; /* to which row of the results each row belongs; SIZE_MAX where that
	              * run is not there, or not a good one */
};

/* Read the file ${name}, which must have run_id, all ${columns}, ended by NULL, and a row of a good
 * run. ${rows} lasts as long as the page. Returns as a chart_writer. */
bool chart_rows_load(struct chart_page *page, const char *name, const char *const *columns,
                     struct chart_rows *rows);

/* One run of a point, and its rows in the file. */
struct chart_panel {
	size_t number; /* from 1 */
	const struct run_set_point *point;
	char name[POINT_NAME_BYTES];
	size_t run;
	const struct csv_table *table;
	size_t *rows, count;
};

/* How bad ${row} is, which belongs to ${point}; NAN leaves the row out. */
typedef double chart_rows_score(const struct csv_table *table, size_t row,
                                const struct run_set_point *point);

/* Choose and name a panel for each point, as many as there is room for, with the run that has the
 * highest ${score}. Warm-ups do not count. Returns how many panels there are. */
size_t chart_rows_worst(struct chart_page *page, const struct chart_rows *rows,
                        chart_rows_score *score, struct chart_panel panels[CHART_ROWS_PANELS_MAX]);

/* A cell of the panel's row ${index}. */
const char *chart_rows_cell(const struct chart_panel *panel, size_t index, const char *column);
double chart_rows_value(const struct chart_panel *panel, size_t index, const char *column);

/* The operation called ${name}, or OPERATIONS. */
enum operation chart_rows_operation(const char *name);

#endif
