/* resume_mend.c: what a crash leaves in the files of numbers, and its removal. */
#include "resume.h"

#include <dirent.h>
#include <errno.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "perf/results/csv_edit.h"
#include "perf/results/report.h"
#include "perf/results/samples_file.h"
#include "monitor/base/sentence.h"

/* The runs that have a row among the results. */
struct known_runs {
	const char **ids; /* in order; they are the table's */
	size_t count;
};

static int compare_texts(const void *left, const void *right)
{
	return strcmp(*(const char *const *)left, *(const char *const *)right);
}

static bool keep_all(const struct csv_table *table, size_t row, const void *context)
{
	(void)table;
	(void)row;
	(void)context;
	return true;
}

static bool is_known_id(const char *id, const void *context)
{
	const struct known_runs *runs = context;
	return bsearch(&id, runs->ids, runs->count, sizeof(*runs->ids), compare_texts) != NULL;
}

static bool is_known(const struct csv_table *table, size_t row, const void *context)
{
	return is_known_id(csv_read_text(table, row, csv_read_column(table, "run_id")), context);
}

static int learn_runs(const struct csv_table *results, struct known_runs *runs)
{
	int column = csv_read_column(results, "run_id");
	runs->count = results->rows;
	runs->ids = calloc(runs->count + 1, sizeof(*runs->ids));
	if (runs->ids == NULL)
		return ENOMEM;
	for (size_t row = 0; row < runs->count; row++)
		runs->ids[row] = csv_read_text(results, row, column);
	qsort(runs->ids, runs->count, sizeof(*runs->ids), compare_texts);
	return 0;
}

/* Leave in ${path} only rows of ${runs}, if it has rows of runs, or no whole header. */
static int mend_file(const char *path, const struct known_runs *runs,
                     char error[RESUME_ERROR_BYTES])
{
	struct csv_table table;
	bool cut;
	if (samples_file_is(path))
		return samples_file_keep_runs(path, is_known_id, runs, error);
	int failure = csv_read_recovered(path, &table, &cut, error, RESUME_ERROR_BYTES);
	if (failure != 0)
		return failure;
	bool of_runs = table.columns == 0 || csv_read_column(&table, "run_id") >= 0;
	csv_read_free(&table);
	return of_runs ? csv_edit_keep_rows(path, is_known, runs, error) : 0;
}

static int mend_others(const char *folder, const struct known_runs *runs,
                       char error[RESUME_ERROR_BYTES])
{
	DIR *entries = opendir(folder);
	int failure = entries != NULL ? 0 : errno;
	if (failure != 0)
		sentence(error, RESUME_ERROR_BYTES, "%s: %s", folder, strerror(failure));
	for (const struct dirent *entry; failure == 0 && (entry = readdir(entries)) != NULL;) {
		char *path;
		if (!report_is_detail(entry->d_name))
			continue;
		if (asprintf(&path, "%s/%s", folder, entry->d_name) < 0) {
			failure = ENOMEM;
			break;
		}
		failure = mend_file(path, runs, error);
		free(path);
	}
	if (entries != NULL)
		closedir(entries);
	return failure;
}

int resume_mend(const char *folder, char error[RESUME_ERROR_BYTES])
{
	struct csv_table results = { 0 };
	struct known_runs runs = { NULL, 0 };
	char *path;
	sentence(error, RESUME_ERROR_BYTES, "%s: out of memory", folder);
	if (asprintf(&path, "%s/" REPORT_RESULTS_NAME, folder) < 0)
		return ENOMEM;
	bool cut;
	int failure = csv_edit_keep_rows(path, keep_all, NULL, error);
	if (failure == 0)
		failure = csv_read_recovered(path, &results, &cut, error, RESUME_ERROR_BYTES);
	if (failure == 0)
		failure = learn_runs(&results, &runs);
	if (failure == 0)
		failure = mend_others(folder, &runs, error);
	csv_read_free(&results);
	free(runs.ids);
	free(path);
	return failure;
}
