/* merge.c: checks that run directories belong together, and combines their files. */
#include "merge.h"

#include <dirent.h>
#include <errno.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "monitor/base/files.h"
#include "monitor/base/clock.h"
#include "perf/results/csv_edit.h"
#include "perf/results/csv_read.h"
#include "perf/results/manifest.h"
#include "perf/results/report.h"
#include "perf/results/samples_file.h"
#include "perf/results/suite_file.h"
#include "perf/scenario/suite_trace.h"
#include "run_folder.h"
#include "monitor/base/sentence.h"

/* The columns in which all rows of all folders agree. */
static const struct {
	const char *column;
	const char *noun;
} common[] = { { "schema_version", "schema" }, { "suite", "suite" }, { "machine_id", "machine" } };

enum { PATH_BYTES = 4096 };

struct merge {
	const char *const *folders;
	size_t count;
	struct csv_table *results; /* of each */
	char *folder;              /* the one that is made */
	char *error;               /* room for MERGE_ERROR_BYTES */
};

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

/* Runs of two versions of an external engine would be pooled in one point. */
static int check_engines(const struct csv_table *one, const struct csv_table *other,
                         char error[MERGE_ERROR_BYTES])
{
	for (size_t i = 0; i < one->rows; i++) {
		const char *digest = text(one, i, "engine_digest");
		for (size_t j = 0; j < other->rows && digest[0] != '\0'; j++) {
			if (strcmp(text(one, i, "engine"), text(other, j, "engine")) == 0 &&
			    strcmp(digest, text(other, j, "engine_digest")) != 0)
				return sentence(
				    error, MERGE_ERROR_BYTES,
				    "%s and %s have different versions of the engine %s", one->path,
				    other->path, text(one, i, "engine"));
		}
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

/* ${results}: of each folder. Errors: EINVAL with a sentence that names the first difference in
 * ${error}; ENOMEM. */
static int merge_check(const struct csv_table *results, size_t count, char error[MERGE_ERROR_BYTES])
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
		for (size_t j = 0; j < i && failure == 0; j++)
			failure = check_engines(&results[j], &results[i], error);
	}
	if (failure == 0)
		failure = check_runs(results, count, false, error);
	return failure == 0 ? check_runs(results, count, true, error) : failure;
}

static void path_in(const char *folder, const char *name, char path[PATH_BYTES])
{
	sentence(path, PATH_BYTES, "%s/%s", folder, name);
}

static int read_all(struct merge *merge)
{
	int failure = 0;
	for (size_t i = 0; i < merge->count && failure == 0; i++) {
		char path[PATH_BYTES];
		path_in(merge->folders[i], REPORT_RESULTS_NAME, path);
		failure = csv_read(path, &merge->results[i], merge->error, MERGE_ERROR_BYTES);
	}
	return failure;
}

/* Append all rows of the files ${name}; the first of them that is there gives the header. */
static int merge_file(const struct merge *merge, const char *name)
{
	char to[PATH_BYTES];
	int failure = 0;
	path_in(merge->folder, name, to);
	for (size_t i = 0; i < merge->count && failure == 0; i++) {
		char from[PATH_BYTES];
		path_in(merge->folders[i], name, from);
		if (access(from, F_OK) != 0)
			continue;
		if (access(to, F_OK) != 0)
			failure = csv_edit_begin(from, to, merge->error);
		if (failure == 0 && samples_file_is(from) && samples_file_is(to))
			failure = samples_file_append(from, to, merge->error);
		else if (failure == 0)
			failure = csv_edit_append(from, to, NULL, 0, merge->error);
	}
	return failure;
}

/* The files of numbers that any folder has, each once, but for the results and what is no row of a
 * run, as that can be made again. */
static int merge_details(const struct merge *merge)
{
	int failure = 0;
	for (size_t i = 0; i < merge->count && failure == 0; i++) {
		DIR *entries = opendir(merge->folders[i]);
		if (entries == NULL)
			return sentence(merge->error, MERGE_ERROR_BYTES, "%s: %s",
			                merge->folders[i], strerror(errno));
		for (const struct dirent *entry;
		     failure == 0 && (entry = readdir(entries)) != NULL;) {
			char from[PATH_BYTES];
			char to[PATH_BYTES];
			path_in(merge->folders[i], entry->d_name, from);
			path_in(merge->folder, entry->d_name, to);
			if (report_is_detail(entry->d_name) && csv_edit_has(from, "run_id") &&
			    access(to, F_OK) != 0)
				failure = merge_file(merge, entry->d_name);
		}
		closedir(entries);
	}
	return failure;
}

/* The whole of ${folder}'s scenario, to be freed; NULL with errno set. */
static char *read_scenario(const char *folder)
{
	char path[PATH_BYTES];
	path_in(folder, SUITE_RESOLVED_NAME, path);
	return files_read(path);
}

static int write_scenario(const struct merge *merge, const char *name, const char *text)
{
	char path[PATH_BYTES];
	path_in(merge->folder, name, path);
	FILE *out = fopen(path, "wxe");
	bool good = out != NULL && fputs(text, out) >= 0;
	if (out != NULL && fclose(out) != 0)
		good = false;
	if (!good)
		sentence(merge->error, MERGE_ERROR_BYTES, "%s: %s", path, strerror(errno));
	return good ? 0 : EIO;
}

/* What a scenario says, without the comment on where it comes from. */
static const char *behind_comment(const char *text)
{
	const char *section = strstr(text, "[suite]\n");
	return section != NULL ? section : text;
}

/* A search needs resolved.ini for its answer, so write one with the first definition of each
 * section in ${texts}. */
static int unite_searches(const struct merge *merge, char *const *texts)
{
	char *all = strdup(texts[0]);
	for (size_t i = 1; i < merge->count; i++) {
		for (const char *at = strstr(texts[i], "\n["), *next; at != NULL && all != NULL;
		     at = next) {
			char heading[2 * KEYS_NAME_BYTES], *before = all;
			next = strstr(at + 1, "\n[");
			sentence(heading, sizeof(heading), "%.*s]", (int)strcspn(at, "]"), at);
			if (strstr(all, heading) != NULL)
				continue;
			if (asprintf(&all, "%s%.*s", before,
			             (int)(next != NULL ? (size_t)(next - at) : strlen(at)),
			             at) < 0)
				all = NULL;
			free(before);
		}
	}
	const int failure = all == NULL ? ENOMEM
	                    : strstr(all, "\nsearch = ") == NULL
	                        ? 0
	                        : write_scenario(merge, SUITE_RESOLVED_NAME, all);
	free(all);
	return failure;
}

/* One scenario where all have the same; else each has its own, as no file could say them all. */
static int merge_scenarios(const struct merge *merge)
{
	char **texts = calloc(merge->count, sizeof(*texts));
	bool same = true;
	int failure = texts != NULL ? 0 : ENOMEM;
	for (size_t i = 0; i < merge->count && failure == 0; i++) {
		texts[i] = read_scenario(merge->folders[i]);
		if (texts[i] == NULL) {
			failure = errno;
			sentence(merge->error, MERGE_ERROR_BYTES, "%s/" SUITE_RESOLVED_NAME ": %s",
			         merge->folders[i], strerror(failure));
		} else {
			same &= strcmp(behind_comment(texts[0]), behind_comment(texts[i])) == 0;
		}
	}
	for (size_t i = 0; i < (same ? 1 : merge->count) && failure == 0; i++) {
		char name[64] = SUITE_RESOLVED_NAME;
		if (!same)
			sentence(name, sizeof(name), "resolved-%zu.ini", i + 1);
		failure = write_scenario(merge, name, texts[i]);
	}
	if (failure == 0 && !same)
		failure = unite_searches(merge, texts);
	for (size_t i = 0; i < merge->count && texts != NULL; i++)
		free(texts[i]);
	free(texts);
	return failure;
}

/* Results stay usable without their scenario, so a trace that cannot be read is left out. */
static int merge_traces(const struct merge *merge)
{
	int failure = 0;
	for (size_t i = 0; i < merge->count && failure == 0; i++) {
		char error[SUITE_ERROR_BYTES];
		struct suite *suite;
		if (suite_read_resolved(merge->folders[i], &suite, error) != 0)
			continue;
		for (size_t j = 0; j < suite->scenario_count && failure == 0; j++)
			failure = suite_trace_save(&suite->scenarios[j], merge->folder, error);
		if (failure != 0)
			sentence(merge->error, MERGE_ERROR_BYTES, "%s", error);
		suite_free(&suite);
	}
	return failure;
}

static const char *suite_of(const struct merge *merge)
{
	for (size_t i = 0; i < merge->count; i++) {
		const struct csv_table *table = &merge->results[i];
		if (table->rows > 0)
			return csv_read_text(table, 0, csv_read_column(table, "suite"));
	}
	return NULL;
}

/* All that is to be there, the results last. */
static int put_together(struct merge *merge, const char *parent)
{
	const char *suite = suite_of(merge);
	if (suite == NULL)
		return sentence(merge->error, MERGE_ERROR_BYTES, "no runs found in %s%s",
		                merge->folders[0],
		                merge->count > 1 ? " or the other directories" : "");
	int failure =
	    run_folder_make(parent, suite, dmonitor_clock_wall_ns(), &merge->folder, merge->error);
	if (failure == 0)
		failure = manifest_merge(merge->folders, merge->count, merge->folder, merge->error);
	if (failure == 0)
		failure = merge_scenarios(merge);
	if (failure == 0)
		failure = merge_traces(merge);
	if (failure == 0)
		failure = merge_details(merge);
	if (failure == 0)
		failure = merge_file(merge, REPORT_RESULTS_NAME);
	return failure;
}

int merge_folders(const char *const *folders, size_t count, const char *parent, char **folder,
                  char error[MERGE_ERROR_BYTES])
{
	struct merge merge = { .folders = folders, .count = count, .error = error };
	sentence(error, MERGE_ERROR_BYTES, "out of memory");
	merge.results = calloc(count, sizeof(*merge.results));
	int failure = merge.results != NULL ? read_all(&merge) : ENOMEM;
	if (failure == 0)
		failure = merge_check(merge.results, count, error);
	if (failure == 0)
		failure = put_together(&merge, parent);
	for (size_t i = 0; i < count && merge.results != NULL; i++)
		csv_read_free(&merge.results[i]);
	free(merge.results);
	if (failure == 0)
		*folder = merge.folder;
	else
		free(merge.folder);
	return failure;
}
