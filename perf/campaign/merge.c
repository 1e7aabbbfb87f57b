/* merge.c: checks that run directories belong together, and combines their files. */
#include "merge.h"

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
#include "perf/scenario/syntax/suite_trace.h"
#include "run_folder.h"
#include "monitor/base/sentence.h"

/* The columns in which all rows of all folders agree. */
static const struct {
	const char *column;
	const char *noun;
} common[] = { { "schema_version", "schema" }, { "suite", "suite" }, { "machine_id", "machine" } };

struct merge {
	const char *const *folders;
	size_t count;
	struct csv_table *results;     /* of each */
	const struct csv_table *first; /* the first of them that has a run, or else the last */
	char *folder;                  /* the one that is made */
	char *error;                   /* room for MERGE_ERROR_BYTES */
};

static int check_columns(const struct csv_table *first, const struct csv_table *other,
                         char error[MERGE_ERROR_BYTES])
{
	bool same = first->columns == other->columns;
	for (size_t i = 0; i < first->columns && same; i++)
		same = strcmp(csv_read_name(first, i), csv_read_name(other, i)) == 0;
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
		const char *ours = csv_read_cell(first, 0, column);
		const char *theirs = csv_read_cell(other, row, column);
		if (strcmp(ours, theirs) != 0)
			return sentence(error, MERGE_ERROR_BYTES,
			                "%s has a different %s than %s: its %s is %s, not %s",
			                other->path, noun, first->path, column, theirs, ours);
	}
	return 0;
}

/* Runs of two versions of an external engine, or of a server, would be pooled in one point. */
static int check_versions(const struct csv_table *one, const struct csv_table *other,
                          const char *column, char error[MERGE_ERROR_BYTES])
{
	for (size_t i = 0; i < one->rows; i++) {
		const char *engine = csv_read_cell(one, i, "engine");
		const char *ours = csv_read_cell(one, i, column);
		for (size_t j = 0; j < other->rows && *ours != '\0'; j++) {
			const char *theirs = csv_read_cell(other, j, column);
			if (*theirs != '\0' && strcmp(ours, theirs) != 0 &&
			    strcmp(engine, csv_read_cell(other, j, "engine")) == 0)
				return sentence(error, MERGE_ERROR_BYTES,
				                "%s and %s have different versions of the engine "
				                "%s: %s is %s and %s",
				                one->path, other->path, engine, column, ours,
				                theirs);
		}
	}
	return 0;
}

static bool has_build(const struct csv_table *table, const char *build_id)
{
	for (size_t row = 0; row < table->rows; row++) {
		if (strcmp(csv_read_cell(table, row, "build_id"), build_id) == 0)
			return true;
	}
	return false;
}

/* Whether every build of ${one} is in ${other}, if that has rows at all. */
static int check_builds(const struct csv_table *one, const struct csv_table *other,
                        char error[MERGE_ERROR_BYTES])
{
	for (size_t row = 0; row < one->rows && other->rows > 0; row++) {
		const char *build_id = csv_read_cell(one, row, "build_id");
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
	return strcmp(csv_read_cell(results, row, "clock"), "virtual") == 0 &&
	       strcmp(csv_read_cell(results, row, "status"), "ok") == 0;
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
				    (struct known_run){ csv_read_cell(&results[i], row,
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
			            : "run %s appears in both %s and %s; if neither is a copy, "
			              "the suites started in the same second, so run one again",
			    runs[i].id, runs[i - 1].path, runs[i].path);
	}
	free(runs);
	return failure;
}

/* ${results}: of each folder. Errors: EINVAL with a sentence that names the first difference in
 * ${error}; ENOMEM. */
static int merge_check(const struct csv_table *results, size_t count, const struct csv_table *first,
                       char error[MERGE_ERROR_BYTES])
{
	int failure = 0;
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
			failure = check_versions(&results[j], &results[i], "engine_digest", error);
		for (size_t j = 0; j < i && failure == 0; j++)
			failure = check_versions(&results[j], &results[i], "server_version", error);
	}
	if (failure == 0)
		failure = check_runs(results, count, false, error);
	return failure == 0 ? check_runs(results, count, true, error) : failure;
}

static int read_all(struct merge *merge)
{
	int failure = 0;
	for (size_t i = 0; i < merge->count && failure == 0; i++) {
		char path[PATH_MAX];
		files_path(merge->folders[i], REPORT_RESULTS_NAME, path);
		failure = csv_read(path, &merge->results[i], merge->error, MERGE_ERROR_BYTES);
		if (i == 0 || merge->first->rows == 0)
			merge->first = &merge->results[i];
	}
	return failure;
}

/* Append all rows of the files ${name}; the first of them that is there gives the header. */
static int merge_file(const struct merge *merge, const char *name)
{
	char to[PATH_MAX];
	int failure = 0;
	files_path(merge->folder, name, to);
	for (size_t i = 0; i < merge->count && failure == 0; i++) {
		char from[PATH_MAX];
		files_path(merge->folders[i], name, from);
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

/* Merge each file of numbers once. Those without rows of runs can be computed again. */
static int merge_detail(const char *path, const void *context, char error[MERGE_ERROR_BYTES])
{
	const struct merge *merge = context;
	char to[PATH_MAX];
	(void)error; /* the same as merge->error */
	files_path(merge->folder, basename(path), to);
	return csv_edit_has(path, "run_id") && access(to, F_OK) != 0
	           ? merge_file(merge, basename(path))
	           : 0;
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
	                        : files_create(merge->folder, SUITE_RESOLVED_NAME, all,
	                                       merge->error, MERGE_ERROR_BYTES);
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
		char path[PATH_MAX];
		texts[i] = files_read(files_path(merge->folders[i], SUITE_RESOLVED_NAME, path));
		if (texts[i] == NULL)
			failure = files_explain(errno, path, merge->error, MERGE_ERROR_BYTES);
		else
			same &= strcmp(behind_comment(texts[0]), behind_comment(texts[i])) == 0;
	}
	for (size_t i = 0; i < (same ? 1 : merge->count) && failure == 0; i++) {
		char name[64] = SUITE_RESOLVED_NAME;
		if (!same)
			sentence(name, sizeof(name), "resolved-%zu.ini", i + 1);
		failure =
		    files_create(merge->folder, name, texts[i], merge->error, MERGE_ERROR_BYTES);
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

/* All that is to be there, the results last. */
static int put_together(struct merge *merge, const char *parent)
{
	if (merge->first->rows == 0)
		return sentence(merge->error, MERGE_ERROR_BYTES, "no runs found in %s%s",
		                merge->folders[0],
		                merge->count > 1 ? " or the other directories" : "");
	int failure = run_folder_make(parent, csv_read_cell(merge->first, 0, "suite"),
	                              dmonitor_clock_wall_ns(), &merge->folder, merge->error);
	if (failure == 0)
		failure = manifest_merge(merge->folders, merge->count, merge->folder, merge->error);
	if (failure == 0)
		failure = merge_scenarios(merge);
	if (failure == 0)
		failure = merge_traces(merge);
	for (size_t i = 0; i < merge->count && failure == 0; i++)
		failure =
		    report_visit_details(merge->folders[i], merge_detail, merge, merge->error);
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
		failure = merge_check(merge.results, count, merge.first, error);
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
