/*
 * chart_rows.h: another CSV file of a run's folder, such as workers.csv: its rows joined by run_id
 * to the good runs of the results. It draws and prints nothing.
 */
#ifndef PERF_CHART_ROWS_H
#define PERF_CHART_ROWS_H

#include <stddef.h>
#include <stdint.h>

#include "perf/analysis/run_set.h"
#include "chart_page.h"

enum { CHART_ROWS_PANELS_MAX = 12 };

struct chart_rows {
	struct csv_table table;
	size_t *run; /* to which row of the results each row belongs; SIZE_MAX where that
	              * run is not there, or not a good one */
};

/**
 * chart_rows_load(results, name, columns, rows, error, room):
 * Read ${name} beside the results, in which there must be all ${columns}, ended by NULL, and
 * run_id; chart_rows_free(${rows}) releases it.
 *
 * Errors   ENOENT  there is no such file, or no row of a good run in it
 *          EINVAL  a column is not there; else as csv_read
 * On error ${rows} needs no release, and ${error}, of ${room} bytes, holds a sentence.
 */
int chart_rows_load(const struct run_set *results, const char *name, const char *const *columns,
                    struct chart_rows *rows, char *error, size_t room);

/* Write the panel of the point called ${name}: of what it did in ${run}. */
typedef void chart_rows_panel(void *chart, size_t run, const char *name, size_t panel);

/* Name a panel for each point, as many as there is room for, and let ${write} fill it, for the run
 * in which ${column} is greatest; ${empty}: one without a number counts as 0. Warm-ups do not
 * count. Returns how many panels there are. */
size_t chart_rows_worst(const struct run_set *results, const struct chart_rows *rows,
                        const char *column, bool empty, struct chart_page *page,
                        chart_rows_panel *write, void *chart);

void chart_rows_free(struct chart_rows *rows);

#endif
