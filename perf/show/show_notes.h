/* show_notes.h: the text around a table of results in a terminal. */
#ifndef PERF_SHOW_NOTES_H
#define PERF_SHOW_NOTES_H

#include <stdint.h>
#include <stdio.h>

#include "perf/base/text_table.h"
#include "perf/analysis/point_name.h"

/* Above the table: the number of runs, and the settings that all points share. */
void show_notes_heading(const struct run_set *results, FILE *out);

/* The set of legend entries that explain the headings of ${table}. Sets can be joined with |. */
uint32_t show_notes_entries(const struct text_table *table);

/* Below the tables of ${count} suites: the legend with these ${entries}, the suspect runs of all
 * suites together, and the runs that were not supported or failed. */
void show_notes_footer(const struct run_set *suites, size_t count, uint32_t entries, FILE *out);

/* Each run that is excluded from the figures, with the reason. */
void show_notes_bad_runs(const struct run_set *results, FILE *out);

/* Why runs are not supported, each reason once. */
void show_notes_lacks(const struct run_set *results, FILE *out);

/* Name the factors ${set} of ${point}, except those that are off, such as a jitter of 0. */
void show_notes_settings(const struct run_set_point *point, factor_set set,
                         char text[POINT_NAME_BYTES]);

/* Explain the marks of show_metrics_marked() that occur in ${table}, one on each line. */
void show_notes_marks(const struct text_table *table, const char *before, const char *after,
                      FILE *out);

#endif
