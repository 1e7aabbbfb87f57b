/* show_notes.c: see show_notes.h. */
#include "show_notes.h"

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/base/paragraph.h"
#include "monitor/base/sentence.h"
#include "perf/analysis/point_name.h"
#include "suspects.h"

enum { LEGEND_INDENT = 14, SUSPECT_INDENT = 7 };

/* An entry is printed if a table has its heading. Other parameters are headed by their keys. */
static const struct {
	const char *heading, *label, *meaning;
} legend[] = {
	{ "PxC", "PxC", "number of producers x number of consumers" },
	{ "items", "items", "items that each producer puts" },
	{ "cap", "cap", "capacity of the buffer, in items" },
	{ "bytes", "bytes", "size of an item" },
	{ "poll", "poll", "polling interval" },
	{ "runs", "runs", "successful runs / all runs of this point (parameter combination)" },
	{ "suspect", "suspect", "successful runs whose timing may be distorted; see below" },
	{ "ops/s", "ops/s", "operations per second of all workers: median of the runs" },
	{ "min..max", "min..max", "operations per second of the slowest and the fastest run" },
	{ "items/s", "items/s", "items delivered to consumers per second" },
	{ "backlog", "backlog", "mean number of items that are in a buffer or waiting to be put" },
	{ "put50", "put50, put99", "median and 99th percentile of put latency; likewise for get" },
	{ "p50", "p50, p99", "median and 99th percentile of the named operation's latency" },
	{ "item50", "item50", "median time from an item's arrival until a consumer starts on it" },
	{ "item99", "item99", "99th percentile of that time (the item latency)" },
	{ "job99", "job99", "the same until its work is finished (the job latency)" },
	{ "working", "working", "share of the time in which the consumers were working" },
	{ "msg/op", "msg/op", "messages between client and server per operation" },
	{ "busy", "busy", "share of the time in which the simulated server was working" },
	{ "recovery", "recovery", "time from a fault until another worker makes progress" },
	{ "lost", "lost", "most jobs that faults left unfinished in a run; not an audit error" },
	{ "repeated", "repeated", "most jobs that faults repeated in a run; not an audit error" },
	{ "audit", "audit", "result of the correctness check, such as no item lost or repeated" },
	{ "runs", "-", "not measured, or fewer than 10 samples above the percentile" },
	{ "", ">", "marks a lower bound: operations were skipped, unfinished or lost" },
	{ "", "!", "marks an unsustainable rate: a run has a suspect backlog" },
};

enum { LEGEND_ENTRIES = sizeof(legend) / sizeof(*legend), FIRST_MARK = LEGEND_ENTRIES - 2 };

void show_notes_settings(const struct run_set_point *point, factor_set set,
                         char text[POINT_NAME_BYTES])
{
	for (enum factor factor = FACTOR_NONE + 1; factor < FACTORS; factor++) {
		if (point_name_is_number(factor) && point->factors[factor].number == 0 &&
		    strcmp(factor_key(factor)->fallback, "0") == 0)
			set &= ~FACTOR_BIT(factor);
	}
	point_name_factors(point, set, text);
}

void show_notes_heading(const struct run_set *results, FILE *out)
{
	char common[POINT_NAME_BYTES];

	show_notes_settings(&results->points[0],
	                    factor_rest(results->all.varying | factor_minor() |
	                                FACTOR_BIT(FACTOR_BUILD) | FACTOR_BIT(FACTOR_CLOCK)),
	                    common);
	fprintf(out, "%s%s%s: %zu point%s, %zu of %zu run%s ok\n",
	        *results->suite ? "suite " : "results", results->suite, run_set_simulated(results),
	        results->count, sentence_s(results->count), results->runs_ok, results->runs,
	        sentence_s(results->runs));
	if (*common)
		paragraph_print(out, "", 0, "Settings: %s", common);
}

void show_notes_bad_runs(const struct run_set *results, FILE *out)
{
	const struct csv_table *table = &results->table;
	int status = csv_read_column(table, "status"), run = csv_read_column(table, "run_id");
	int reason = csv_read_column(table, "status_reason");

	if (results->legacy)
		fputs("The file has no \"status\" column, so every run counts as successful.\n",
		      out);
	if (results->runs_ok == results->runs)
		return;
	size_t bad = results->runs - results->runs_ok;
	fprintf(out, "\n%zu of %zu run%s did not succeed and %s excluded from the figures:\n", bad,
	        results->runs, sentence_s(results->runs), bad == 1 ? "is" : "are");
	for (size_t row = 0; row < table->rows; row++) {
		const struct run_set_point *point = &results->points[results->run[row].point];
		const char *why = csv_read_text(table, row, reason);

		if (!results->run[row].good && !results->run[row].superseded &&
		    !results->run[row].lacking)
			fprintf(out, "  %s %s: %s%s%s\n", point->scenario,
			        csv_read_text(table, row, run), csv_read_text(table, row, status),
			        *why ? ": " : "", *why ? why : "");
	}
}

void show_notes_lacks(const struct run_set *results, FILE *out)
{
	const struct csv_table *table = &results->table;
	const int reason = csv_read_column(table, "status_reason");
	const char **told = calloc(results->runs_lacking + 1, sizeof(*told));
	size_t count = 0;

	if (results->runs_lacking > 0)
		fputs("\nNot supported:\n", out);
	for (size_t row = 0; row < table->rows && told; row++) {
		const char *why = csv_read_text(table, row, reason);
		size_t i = 0;

		if (!results->run[row].lacking)
			continue;
		while (i < count && strcmp(told[i], why) != 0)
			i++;
		if (i == count) {
			told[count++] = why;
			fprintf(out, "  %s\n", why);
		}
	}
	free(told);
}

/* One line for each reason, with the details of one affected run. */
static void print_suspects(const struct run_set *suites, size_t count, FILE *out)
{
	struct suspect suspects[SUSPECTS_MAX];
	size_t reasons = 0;
	size_t suspect = 0;
	size_t good = 0;

	for (size_t i = 0; i < count; i++) {
		reasons = suspects_add(&suites[i], suspects, reasons);
		suspect += suites[i].runs_suspect;
		good += suites[i].runs_ok;
	}
	if (suspect == 0)
		return;
	fprintf(out,
	        "\n%zu of %zu successful run%s %s suspect. Runs per reason, with an example:\n",
	        suspect, good, sentence_s(good), suspect == 1 ? "is" : "are");
	for (size_t i = 0; i < reasons; i++) {
		char runs[32];

		sentence(runs, sizeof(runs), "%*zu  ", SUSPECT_INDENT - 2, suspects[i].runs);
		paragraph_print(out, runs, SUSPECT_INDENT, "%.*s",
		                (int)strcspn(suspects[i].example, ";"), suspects[i].example);
	}
}

static bool has_mark(const struct text_table *table, const char *mark)
{
	for (size_t i = table->columns; i < table->count && !table->failed; i++) {
		/* A cell with = holds settings, which can contain any character. */
		if (strstr(table->cells[i], mark) && !strchr(table->cells[i], '='))
			return true;
	}
	return false;
}

void show_notes_marks(const struct text_table *table, const char *before, const char *after,
                      FILE *out)
{
	for (size_t i = FIRST_MARK; i < LEGEND_ENTRIES; i++) {
		if (has_mark(table, legend[i].label))
			fprintf(out, "%s%s %s.%s\n", before, legend[i].label, legend[i].meaning,
			        after);
	}
}

uint32_t show_notes_entries(const struct text_table *table)
{
	uint32_t entries = 0;

	for (size_t column = 0; column < table->columns && !table->failed; column++) {
		for (size_t i = 0; i < FIRST_MARK; i++) {
			if (strcmp(table->cells[column], legend[i].heading) == 0)
				entries |= 1U << i;
		}
	}
	for (size_t i = FIRST_MARK; i < LEGEND_ENTRIES; i++)
		entries |= has_mark(table, legend[i].label) ? 1U << i : 0;
	return entries;
}

void show_notes_footer(const struct run_set *suites, size_t count, uint32_t entries, FILE *out)
{
	bool pooled = true;

	fputs(entries != 0 ? "\n" : "", out);
	for (size_t i = 0; i < LEGEND_ENTRIES; i++) {
		if (entries & 1U << i)
			paragraph_print(out, legend[i].label, LEGEND_INDENT, "%s",
			                legend[i].meaning);
	}
	for (size_t i = 0; i < count; i++)
		pooled &= suites[i].histograms;
	if (entries != 0)
		fputs(pooled ? "Percentiles cover the operations of all runs of a point.\n"
		             : "Without histograms.csv, a percentile is the median of the runs' "
		               "percentiles.\n",
		      out);
	print_suspects(suites, count, out);
	for (size_t i = 0; i < count; i++) {
		show_notes_lacks(&suites[i], out);
		show_notes_bad_runs(&suites[i], out);
	}
}
