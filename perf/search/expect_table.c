/* expect_table.c: resolved.ini says what is expected of which points, the CSV what came of it. */
#include "perf/results/suite_file.h"
#include "expect_table.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "perf/analysis/probes.h"
#include "perf/results/columns.h"
#include "perf/results/csv_index.h"
#include "perf/base/decimal.h"
#include "perf/results/file_names.h"
#include "perf/results/quota.h"
#include "monitor/base/sentence.h"
#include "perf/analysis/superseded.h"
#include "perf/base/units.h"

enum { PATH_BYTES = 4096 };

/* Whether cell ${a} is further from what is wanted than the cell of ${than}, or that has none. */
static bool is_worse(const char *a, bool undecided, const struct expect_verdict *than)
{
	const struct expectation *expectation = than->expectation;
	const char *b = than->cell;
	double first, second;
	if (b == NULL)
		return true;
	bool a_holds = !undecided && expect_holds(expectation, a);
	bool b_holds = !than->undecided && expect_holds(expectation, b);
	if (a_holds != b_holds)
		return b_holds;
	if (decimal_read(a, &first) != 0)
		return b[0] != '\0' && a[0] == '\0';
	if (decimal_read(b, &second) != 0)
		return false;
	switch (expectation->relation) {
	case EXPECT_LE:
	case EXPECT_LT:
		return first > second;
	case EXPECT_GE:
	case EXPECT_GT:
		return first < second;
	default:
		return false;
	}
}

/* Whether a value up to ${ceiling} could break an ${expectation} that the lower bound meets. */
static bool could_break(const struct expectation *expectation, const char *cell, double ceiling)
{
	double value;
	if (ceiling == 0 || expectation->relation == EXPECT_GE ||
	    expectation->relation == EXPECT_GT)
		return false;
	if (expectation->relation == EXPECT_NE && decimal_read(cell, &value) == 0 &&
	    value > expectation->bound)
		return false;
	return ceiling > expectation->bound;
}

void expect_table_judge(struct expect_table *table, struct expect_verdict *verdict)
{
	const struct csv_index *by_point = &table->by_point;
	const struct csv_table *results = by_point->table;
	int status = csv_read_column(results, "status");
	int column = csv_read_column(results, verdict->expectation->column->name);
	size_t *rows;
	const size_t count = csv_index_find(by_point, verdict->point->id, &rows);
	for (size_t i = 0; i < count; i++) {
		const size_t row = rows[i];
		const char *word = csv_read_text(results, row, status);
		const char *cell = csv_read_text(results, row, column);
		bool good = strcmp(word, columns_status(RUN_OK)) == 0;
		if (strcmp(word, columns_status(RUN_INTERRUPTED)) == 0)
			continue;
		verdict->lacking |= strcmp(word, columns_status(RUN_NOT_SUPPORTED)) == 0;
		if (!good && superseded(results, rows, count, row))
			continue;
		verdict->runs++;
		if (good && strcmp(verdict->expectation->column->name, QUOTA_COLUMN) == 0 &&
		    quota_free_roles_of_row(results, row) == 0) {
			verdict->met++;
			verdict->waived++;
			continue;
		}
		const bool holds = good && expect_holds(verdict->expectation, cell);
		const double ceiling = good ? ceilings_get(&table->ceilings, row, column) : 0;
		const bool undecided = holds && could_break(verdict->expectation, cell, ceiling);
		verdict->met += holds && !undecided;
		if (is_worse(cell, undecided, verdict)) {
			verdict->cell = cell;
			verdict->at_least = ceiling > 0 && cell[0] != '\0';
			verdict->undecided = undecided;
		}
	}
	verdict->passed = verdict->runs > 0 && verdict->met == verdict->runs;
}

static int judge_all(struct expect_table *table)
{
	const struct matrix *matrix = table->matrix;
	size_t most = 0;
	for (size_t i = 0; i < matrix->point_count; i++)
		most += matrix->points[i].scenario->expectations.count;
	table->verdicts = calloc(most + 1, sizeof(*table->verdicts));
	table->by_point =
	    (struct csv_index){ .table = &table->results,
		                .columns = { csv_read_column(&table->results, "point_id") },
		                .count = 1 };
	if (table->verdicts == NULL || csv_index_make(&table->by_point) != 0)
		return ENOMEM;
	for (size_t s = 0; s < table->suite->scenario_count; s++) {
		const struct scenario *scenario = &table->suite->scenarios[s];
		for (size_t e = 0; e < scenario->expectations.count; e++) {
			for (size_t i = 0; i < matrix->point_count; i++) {
				if (matrix->points[i].scenario != scenario ||
				    scenario->search.key != NULL)
					continue;
				struct expect_verdict *verdict = &table->verdicts[table->count++];
				*verdict =
				    (struct expect_verdict){ .point = &matrix->points[i],
					                     .expectation =
					                         &scenario->expectations.all[e] };
				expect_table_judge(table, verdict);
				/* Nothing is expected of what an engine does not have. */
				table->count -= verdict->lacking;
				table->failed += !verdict->passed && !verdict->lacking;
			}
		}
	}
	return 0;
}

int expect_table_read(const char *folder, struct expect_table **table,
                      char error[EXPECT_TABLE_ERROR_BYTES])
{
	char path[PATH_BYTES];
	struct expect_table *made = calloc(1, sizeof(*made));
	sentence(error, EXPECT_TABLE_ERROR_BYTES, "%s: out of memory", folder);
	if (made == NULL)
		return ENOMEM;
	int failure = suite_read_resolved(folder, &made->suite, error);
	if (failure == 0)
		failure = matrix_expand(made->suite, &made->matrix, error);
	sentence(path, sizeof(path), "%s/" REPORT_RESULTS_NAME, folder);
	if (failure == 0)
		failure = csv_read(path, &made->results, error, EXPECT_TABLE_ERROR_BYTES);
	if (failure == 0)
		failure = probes_add(made->matrix, &made->results);
	if (failure == 0)
		failure = ceilings_read(&made->results, folder, &made->ceilings);
	if (failure == 0)
		failure = judge_all(made);
	if (failure == 0)
		*table = made;
	else
		expect_table_free(&made);
	return failure;
}

void expect_table_name(const struct expect_verdict *verdict, char *text, size_t room_bytes)
{
	const struct column *column = verdict->expectation->column;
	const char *at_least = verdict->at_least ? "at least " : "";
	char time[UNITS_TEXT_BYTES];
	double value;
	if (verdict->cell == NULL) {
		sentence(text, room_bytes, "no run");
	} else if (verdict->cell[0] == '\0') {
		sentence(text, room_bytes, "no value");
	} else if (column->type == COLUMN_TEXT || decimal_read(verdict->cell, &value) != 0) {
		sentence(text, room_bytes, "%s", verdict->cell);
	} else if (strcmp(column->unit, "ns") == 0) {
		units_print_time(value, time);
		sentence(text, room_bytes, "%s%s", at_least, time);
	} else if (strcmp(column->unit, "s") == 0 || strcmp(column->unit, "ms") == 0) {
		units_print_time(value * (column->unit[0] == 's' ? 1e9 : 1e6), time);
		sentence(text, room_bytes, "%s%s", at_least, time);
	} else if (strcmp(column->unit, "1/s") == 0 && value < 0.1) {
		units_print_per_s(value, time);
		sentence(text, room_bytes, "%s", time);
	} else if (strcmp(column->unit, "1/s") == 0) {
		bool thousands = value >= 10000;
		sentence(text, room_bytes, "%.4g%s/s", thousands ? value / 1000 : value,
		         thousands ? "k" : "");
	} else {
		sentence(text, room_bytes, value < 9999.5 ? "%s%.4g%s%s" : "%s%.0f%s%s", at_least,
		         value, column->unit[0] != '\0' ? " " : "", column->unit);
	}
}

/* The worst of ${count} verdicts on one expectation. */
static const struct expect_verdict *find_worst(const struct expect_verdict *verdicts, size_t count)
{
	const struct expect_verdict *worst = &verdicts[0];
	for (size_t i = 1; i < count && worst->runs > 0; i++) {
		if (verdicts[i].runs == 0 ||
		    (verdicts[i].cell != NULL &&
		     is_worse(verdicts[i].cell, verdicts[i].undecided, worst)))
			worst = &verdicts[i];
	}
	return worst;
}

bool expect_table_next(const struct expect_table *table, struct expect_group *group)
{
	const struct expect_verdict *end = table->verdicts + table->count;
	const struct expect_verdict *first =
	    group->verdicts == NULL ? table->verdicts : group->verdicts + group->count;
	if (first == end)
		return false;
	*group = (struct expect_group){ .verdicts = first };
	for (const struct expect_verdict *verdict = first;
	     verdict < end && verdict->expectation == first->expectation; verdict++) {
		group->count++;
		group->passed += verdict->passed;
		group->waived += verdict->waived > 0;
	}
	group->worst = find_worst(first, group->count);
	return true;
}

/* Whether no run of ${group} could be checked, which is not a failure. */
static bool is_skipped(const struct expect_group *group)
{
	return group->passed == group->count && group->worst->cell == NULL;
}

/* Print a line on all verdicts of ${group}, and one on each point that failed. */
static void print_group(const struct expect_group *group, int width, FILE *out)
{
	char name[EXPECT_PRINT_BYTES];
	char worst[COLUMNS_CELL_BYTES];
	const bool passed = group->passed == group->count;
	expect_name(group->verdicts->expectation, name);
	expect_table_name(group->worst, worst, sizeof(worst));
	fprintf(out, "%s  %-*s  %s", passed ? "PASS" : "FAIL", width, name,
	        group->verdicts->point->scenario->name);
	if (!is_skipped(group))
		fprintf(out, ": %zu of %zu point%s%s, worst %s",
		        passed ? group->count : group->count - group->passed, group->count,
		        sentence_s(group->count), passed ? "" : " failed", worst);
	fputc('\n', out);
	if (group->waived > 0)
		fprintf(out,
		        "      warning: not checked at %zu point%s, where\n      " QUOTA_REASON
		        "\n",
		        group->waived, sentence_s(group->waived));
	for (size_t i = 0; i < group->count; i++) {
		const struct expect_verdict *verdict = &group->verdicts[i];
		char title[MATRIX_TITLE_BYTES];
		if (verdict->passed)
			continue;
		expect_table_name(verdict, worst, sizeof(worst));
		matrix_title(verdict->point, title);
		if (verdict->runs == 0)
			fprintf(out, "      %s  %s\n", worst, title);
		else
			fprintf(out, "      missed in %zu/%zu run%s, worst %-8s  %s\n",
			        verdict->runs - verdict->met, verdict->runs,
			        sentence_s(verdict->runs), worst, title);
	}
}

/* Whether a run that was good has not what is expected of it. */
static bool lacks_values(const struct expect_table *table)
{
	for (size_t i = 0; i < table->count; i++) {
		if (table->verdicts[i].cell != NULL && table->verdicts[i].cell[0] == '\0')
			return true;
	}
	return false;
}

void expect_table_print(const struct expect_table *table, FILE *out)
{
	struct expect_group group = { .verdicts = NULL };
	int width = 0;
	size_t passed = 0;
	size_t groups = 0;
	bool at_least = false;
	for (size_t i = 0; i < table->count; i++) {
		char name[EXPECT_PRINT_BYTES];
		expect_name(table->verdicts[i].expectation, name);
		at_least |= table->verdicts[i].at_least && !table->verdicts[i].passed;
		width = (int)strlen(name) > width ? (int)strlen(name) : width;
	}
	for (; expect_table_next(table, &group); groups++) {
		print_group(&group, width, out);
		passed += group.passed == group.count;
	}
	if (groups > 0)
		fprintf(out, "expectations: %zu passed, %zu failed\n", passed, groups - passed);
	if (at_least)
		fputs("at least: operations or items were skipped or unfinished, so the true value "
		      "may\n"
		      "be higher; lower the load, or raise drain or max_lag\n",
		      out);
	if (lacks_values(table))
		fputs("no value: not measured; p99 needs 1,000 operations per run, p99_9 needs "
		      "10,000\n",
		      out);
}

void expect_table_free(struct expect_table **table)
{
	if (*table == NULL)
		return;
	csv_read_free(&(*table)->results);
	ceilings_free(&(*table)->ceilings);
	matrix_free(&(*table)->matrix);
	suite_free(&(*table)->suite);
	free((*table)->by_point.rows);
	free((*table)->verdicts);
	free(*table);
	*table = NULL;
}
