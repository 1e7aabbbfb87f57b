/* html_internal.h: the parts of html_report.c's page. Each writes a section, or nothing. */
#ifndef PERF_HTML_INTERNAL_H
#define PERF_HTML_INTERNAL_H

#include <stdio.h>

#include "perf/base/text_table.h"
#include "perf/findings/findings.h"

/* The answers of the searches. */
void html_searches(const struct run_set *results, FILE *page);

/* How it went: runs that failed, suspect ones with their reasons, warnings of the manifest. */
void html_verdict(const struct run_set *results, FILE *page);

/* Of that: whether the expectations of the scenarios were met, a line each. Returns how many were
 * not. */
size_t html_expectations(const struct run_set *results, FILE *page);

/* Begin a line of it with a word that carries its meaning; ${kind} (good, odd, bad) only colours
 * it. */
void html_begin_line(FILE *page, const char *kind, const char *word);

/* Print a table. html_folded_table() replaces the columns that have one value in all rows with a
 * note below the table, and frees the table. */
void html_table(FILE *page, const struct text_table *table);
void html_folded_table(FILE *page, struct text_table *table);

/* The tables of points, of jobs under faults and of every run, and the verdicts of a comparison. */
void html_points(const struct run_set *results, FILE *page);
void html_faults(const struct run_set *results, FILE *page);
void html_comparison(const struct run_set *results, FILE *page);
void html_runs(const struct run_set *results, FILE *page);

/* The manifest's facts, and the scenarios as they were resolved. */
void html_manifest(const struct run_set *results, FILE *page);

/* All charts that apply, and why the others do not. Returns as chart_draw(). */
int html_charts(const struct findings *findings, FILE *page, FILE *errors);

#endif
