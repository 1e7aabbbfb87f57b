/* merge_check.c: what must be the same in all run folders, and what must not. */
#include "merge_check.h"

#include <errno.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/base/sentence.h"

/* The columns in which all rows of all folders agree. */
static const struct {
	const char *column;
	const char *noun;
} common[] = { { "schema_version", "schema" }, { "suite", "suite" }, { "machine_id", "machine" } };

static const char *text(const struct csv_table *table, size_t row, const char *column)
{
	return csv_read_text(table, row, csv_read_column(table, column));
}

static const char *name_of(const struct csv_table *table, size_t column)
{
	return table->text + table->cells[column];
}

static int check_columns(const struct csv_table *first, const struct csv_table *other,
                         char error[MERGE_ERROR_BYTES])
{
	bool same = first->columns == other->columns;
	for (size_t i = 0; i < first->columns && same; i++)
		same = strcmp(name_of(first, i), name_of(other, i)) == 0;
	if (same)
		return 0;
	return sentence(error, MERGE_ERROR_BYTES, "%s and %s have different columns", other->path,
	                first->path);
}

/* Whether ${column} is in every row of ${other} what it is in the first row of ${first}. */
static int check_common(const struct csv_table *first, const struct csv_table *other,
                        const char *column, const char *noun, char error[MERGE_ERROR_BYTES])
{
	for (size_t row = 0; row < other->rows && first->rows > 0; row++) {
		const char *ours = text(first, 0, column);
		const char *theirs = text(other, row, column);
		if (strcmp(ours, theirs) != 0)
			return sentence(error, MERGE_ERROR_BYTES,
			                "%s has a different %s than %s: its %s is %s, not %s",
			                other->path, noun, first->path, column, theirs, ours);
	}
	return 0;
}

static bool has_build(const struct csv_table *table, const char *build_id)
{
	for (size_t row = 0; row < table->rows; row++) {
		if (strcmp(text(table, row, "build_id"), build_id) == 0)
			return true;
	}
	return false;
}

/* Whether every build of ${one} is in ${other}, if that has rows at all. */
static int check_builds(const struct csv_table *one, const struct csv_table *other,
                        char error[MERGE_ERROR_BYTES])
{
	for (size_t row = 0; row < one->rows && other->rows > 0; row++) {
		const char *build_id = text(one, row, "build_id");
		if (!has_build(other, build_id))
			return sentence(error, MERGE_ERROR_BYTES,
			                "%s has runs of build %s, but %s has none", one->path,
			                build_id, other->path);
	}
	return 0;
}

struct known_run {
	const char *id;
	const char *path; /* of the file that it is in */
};

static int compare_runs(const void *left, const void *right)
{
	return strcmp(((const struct known_run *)left)->id, ((const struct known_run *)right)->id);
}

static bool is_simulated(const struct csv_table *results, size_t row)
{
	return strcmp(text(results, row, "clock"), "virtual") == 0 &&
	       strcmp(text(results, row, "status"), "ok") == 0;
}

/* A run that is there twice would count twice. So would two simulations with the same seed, which
 * are checked ${by_seed}. */
static int check_runs(const struct csv_table *results, size_t count, bool by_seed,
                      char error[MERGE_ERROR_BYTES])
{
	size_t total = 0;
	for (size_t i = 0; i < count; i++)
		total += results[i].rows;
	struct known_run *runs = calloc(total + 1, sizeof(*runs));
	if (runs == NULL)
		return ENOMEM;
	size_t used = 0;
	for (size_t i = 0; i < count; i++) {
		for (size_t row = 0; row < results[i].rows; row++)
			if (!by_seed || is_simulated(&results[i], row))
				runs[used++] =
				    (struct known_run){ text(&results[i], row,
					                     by_seed ? "seed" : "run_id"),
					                results[i].path };
	}
	qsort(runs, used, sizeof(*runs), compare_runs);
	int failure = 0;
	for (size_t i = 1; i < used && failure == 0; i++) {
		if (strcmp(runs[i].id, runs[i - 1].id) == 0 &&
		    (!by_seed || runs[i].path != runs[i - 1].path))
			failure = sentence(
			    error, MERGE_ERROR_BYTES,
			    by_seed ? "the simulated run with seed %s is identical in %s and %s; "
			              "for further repetitions, run the suite with another seed"
			            : "run %s appears in both %s and %s",
			    runs[i].id, runs[i - 1].path, runs[i].path);
	}
	free(runs);
	return failure;
}

int merge_check(const struct csv_table *results, size_t count, char error[MERGE_ERROR_BYTES])
{
	const struct csv_table *first = results; /* that holds a run */
	int failure = 0;
	while (first < results + count - 1 && first->rows == 0)
		first++;
	for (size_t i = 0; i < count && failure == 0; i++) {
		failure = check_columns(first, &results[i], error);
		for (size_t j = 0; j < sizeof(common) / sizeof(common[0]) && failure == 0; j++)
			failure = check_common(first, &results[i], common[j].column, common[j].noun,
			                       error);
		if (failure == 0)
			failure = check_builds(first, &results[i], error);
		if (failure == 0)
			failure = check_builds(&results[i], first, error);
	}
	if (failure == 0)
		failure = check_runs(results, count, false, error);
	return failure == 0 ? check_runs(results, count, true, error) : failure;
}
