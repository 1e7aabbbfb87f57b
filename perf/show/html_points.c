/* html_points.c: the results table of the HTML report, with one row per point. */
#include <string.h>

#include "html_internal.h"
#include "show_points.h"

/* The parameters that get a column if they vary. A scenario's name does not have to reveal them. */
static const enum factor sizes[] = { FACTOR_WORKERS, FACTOR_ITEMS, FACTOR_CAPACITY };

enum { SIZES = sizeof(sizes) / sizeof(*sizes) };

/* The page has room to spell out the headings that the terminal abbreviates, and to define them. */
static const struct heading {
	const char *terse, *text, *meaning;
} headings[] = {
	{ "runs", "runs", "successful runs / all runs" },
	{ "suspect", "suspect runs", NULL },
	{ "ops/s", "operations/s", "median throughput of the runs; k is thousand, M is million" },
	{ "95 % CI", "95 % confidence interval",
	  "of the median throughput; needs at least 6 runs" },
	{ "min..max", "min..max", "lowest and highest throughput of any run" },
	{ "put50", "put p50", NULL },
	{ "put99", "put p99", NULL },
	{ "get50", "get p50", NULL },
	{ "get99", "get p99", NULL },
	{ "msg/op", "messages per operation", NULL },
	{ "recovery", "recovery time",
	  "median time from a fault until another worker made progress" },
	{ "audit", "audit", "result of the correctness check that follows each run" },
};

static const struct heading *find_heading(const char *terse)
{
	for (size_t i = 0; i < sizeof(headings) / sizeof(*headings); i++) {
		if (strcmp(headings[i].terse, terse) == 0)
			return &headings[i];
	}
	return NULL;
}

static const char *size_heading(const struct run_set *results, enum factor factor)
{
	if (factor != FACTOR_WORKERS)
		return factor == FACTOR_ITEMS ? "items per producer" : "capacity";
	for (size_t i = 0; i < results->count; i++) {
		if (results->points[i].producers < 0)
			return "workers";
	}
	return "producers x consumers";
}

static void add_size(struct text_table *table, const struct run_set_point *point,
                     enum factor factor)
{
	char cell[POINT_NAME_BYTES] = "";

	if (factor == FACTOR_WORKERS && point->producers >= 0)
		point_name_factors(point, 1u << factor, cell);
	else if (point->factors[factor].number >= 0)
		snprintf(cell, sizeof(cell), "%.15g", point->factors[factor].number);
	text_table_cell(table, cell);
}

/* Copy ${terse} to ${table} with full headings, and insert the sizes after the name of the point.
 */
static void add_sizes_and_headings(const struct run_set *results, const struct text_table *terse,
                                   struct text_table *table)
{
	size_t next = terse->columns;

	for (size_t column = 0; column < terse->columns; column++) {
		const struct heading *heading = find_heading(terse->cells[column]);

		text_table_heading(table, heading ? heading->text : terse->cells[column],
		                   terse->left[column]);
		for (size_t i = 0; column == 0 && i < SIZES; i++) {
			if (results->all.varying & 1u << sizes[i])
				text_table_heading(table, size_heading(results, sizes[i]), false);
		}
	}
	for (size_t index = 0; index < results->count && next < terse->count; index++) {
		const struct run_set_point *point = &results->points[index];

		if (point->runs == 0 && point->lacking > 0)
			continue; /* its engine is unavailable, so it has no row */
		text_table_cell(table, terse->cells[next++]);
		for (size_t i = 0; i < SIZES; i++) {
			if (results->all.varying & 1u << sizes[i])
				add_size(table, point, sizes[i]);
		}
		for (size_t column = 1; column < terse->columns; column++)
			text_table_cell(table, terse->cells[next++]);
	}
}

static void write_definitions(const struct run_set *results, const struct text_table *terse,
                              FILE *page)
{
	fputs("<ul class=\"note\">\n", page);
	for (size_t column = 0; column < terse->columns; column++) {
		const struct heading *heading = find_heading(terse->cells[column]);

		if (heading && heading->meaning)
			fprintf(page, "<li>%s: %s.</li>\n", heading->text, heading->meaning);
	}
	fprintf(page,
	        "<li>p50, p99: 50th and 99th percentile of the latency, %s. A dash means that the "
	        "value was not measured, or that fewer than 10 operations exceed the percentile."
	        "</li>\n</ul>\n",
	        results->histograms ? "over the operations of all runs of the point"
	                            : "as the median of the values of the individual runs");
}

void html_points(const struct run_set *results, FILE *page)
{
	struct text_table terse = { 0 }, table = { 0 };
	char common[POINT_NAME_BYTES];

	if (results->count == 0)
		return;
	point_name_factors(&results->points[0], ~(results->all.varying | 1u << FACTOR_BUILD),
	                   common);
	fputs("<section id=\"points\">\n<h2>Results</h2>\n", page);
	if (*common) {
		fputs("<p>Parameters common to all points: ", page);
		text_table_escape(page, common);
		fputs("</p>\n", page);
	}
	show_points_named(results, &terse);
	if (!terse.failed)
		add_sizes_and_headings(results, &terse, &table);
	html_folded_table(page, &table);
	if (!terse.failed)
		write_definitions(results, &terse, page);
	text_table_free(&terse);
	fputs("</section>\n", page);
}
