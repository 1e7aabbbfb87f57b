/* merge.c: files of numbers appended to each other, manifests and scenarios kept. */
#include "merge.h"

#include <dirent.h>
#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "monitor/base/files.h"
#include "monitor/base/clock.h"
#include "perf/results/csv_edit.h"
#include "perf/results/manifest.h"
#include "merge_check.h"
#include "perf/results/report.h"
#include "perf/results/samples_file.h"
#include "resume.h"
#include "run_folder.h"
#include "monitor/base/sentence.h"

enum { PATH_BYTES = 4096 };

struct merge {
	const char *const *folders;
	size_t count;
	struct csv_table *results; /* of each */
	char *folder;              /* the one that is made */
	char *error;               /* room for MERGE_ERROR_BYTES */
};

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
	const char *section = strchr(text, '[');
	return section != NULL ? section : text;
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
	for (size_t i = 0; i < merge->count && texts != NULL; i++)
		free(texts[i]);
	free(texts);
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
