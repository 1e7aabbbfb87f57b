/* report.c: libcsv writes every cell, quoted; the table in columns.c says which. A run is in all
 * files or in none: where the disk is full, what has been written of it is taken back. */
#include "report.h"

#include <dirent.h>
#include <errno.h>
#include <fnmatch.h>
#include <stdio_ext.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "csv_write.h"
#include "monitor/base/files.h"
#include "report_tables.h"
#include "monitor/base/sentence.h"

/* What the results of the first release have. */
enum { RELEASED_COLUMNS = 172 };

struct output {
	char path[PATH_MAX];
	FILE *file;       /* NULL: not wanted */
	off_t kept_bytes; /* its length without the run that is being added */
	size_t columns;   /* of results: an older file has fewer */
};

struct report {
	struct output results;
	struct output tables[REPORT_TABLES];
	struct output appended;
};

static void write_row(const struct output *output, const struct row *row)
{
	for (size_t i = 0; i < output->columns; i++) {
		char cell[COLUMNS_CELL_BYTES];
		columns_print(&all_columns[i], row, cell);
		csv_write_cell(output->file, i == 0, cell);
	}
	csv_write_end(output->file);
}

/* Put what was written on the disk. Nothing before has looked at errors: stdio keeps them. */
static int sync_output(const struct output *output, char error[REPORT_ERROR_BYTES])
{
	if (output->file == NULL)
		return 0;
	return files_explain(files_sync(output->file), output->path, error, REPORT_ERROR_BYTES);
}

/* The results last: a row stands for all that the other files hold of its run. */
static int sync_all(const struct report *report, char error[REPORT_ERROR_BYTES])
{
	int failure = 0;
	for (size_t i = 0; i < REPORT_TABLES && failure == 0; i++)
		failure = sync_output(&report->tables[i], error);
	return failure != 0 ? failure : sync_output(&report->results, error);
}

/* Open ${path}. If it is new or empty, it gets the header of the file called ${name}. */
static int open_output(struct output *output, const char *path, const char *name, const char *mode,
                       char error[REPORT_ERROR_BYTES])
{
	sentence(output->path, sizeof(output->path), "%s", path);
	output->file = fopen(path, mode);
	if (output->file == NULL)
		return files_explain(errno, path, error, REPORT_ERROR_BYTES);
	if (fseek(output->file, 0, SEEK_END) == 0 && ftell(output->file) == 0)
		columns_write_header(name, output->file);
	return sync_output(output, error);
}

static void close_output(struct output *output)
{
	if (output->file != NULL)
		fclose(output->file);
}

/* Whether a table has the first columns of ours, and no others. */
static bool has_first_columns(const struct csv_table *table)
{
	bool same = table->columns <= all_column_count;
	for (size_t i = 0; i < table->columns && same; i++)
		same = csv_read_column(table, all_columns[i].name) == (int)i;
	return same;
}

bool report_has_our_columns(const struct csv_table *table)
{
	return table->columns == all_column_count && has_first_columns(table);
}

int report_visit_details(const char *folder, report_visitor *visit, const void *context,
                         char error[REPORT_ERROR_BYTES])
{
	char path[PATH_MAX];
	int failure = 0;
	DIR *entries = opendir(folder);
	if (entries == NULL)
		return files_explain(errno, folder, error, REPORT_ERROR_BYTES);
	for (const struct dirent *entry; failure == 0 && (entry = readdir(entries)) != NULL;) {
		const char *name = entry->d_name;
		if (fnmatch("?*.csv", name, 0) == 0 && strcmp(name, REPORT_RESULTS_NAME) != 0 &&
		    strcmp(name, TABLE_NAME) != 0)
			failure = visit(files_path(folder, name, path), context, error);
	}
	closedir(entries);
	return failure;
}

int report_check_csv(const char *file, char error[REPORT_ERROR_BYTES])
{
	struct stat status;
	if (stat(file, &status) != 0 && errno == ENOENT)
		return 0;
	if (access(file, R_OK | W_OK) != 0)
		return files_explain(errno, file, error, REPORT_ERROR_BYTES);
	if (status.st_size == 0)
		return 0;
	struct csv_table table;
	int failure = csv_read(file, &table, error, REPORT_ERROR_BYTES);
	if (failure != 0)
		return failure;
	const bool same = table.columns >= RELEASED_COLUMNS && has_first_columns(&table);
	const bool ours = table.ours;
	csv_read_free(&table);
	if (same && ours)
		return 0;
	if (same)
		return sentence(error, REPORT_ERROR_BYTES,
		                "%s: cannot append because another program saved the file in a "
		                "different CSV format; use a new file, or save this one as UTF-8 "
		                "with comma separators and a final newline",
		                file);
	return sentence(error, REPORT_ERROR_BYTES,
	                "%s:1: cannot append because the columns differ from those that this "
	                "version writes; see `performance_test help columns`",
	                file);
}

/* How many columns the results in ${path} have; all of ours where it is new. */
static size_t count_columns(const char *path)
{
	char error[REPORT_ERROR_BYTES];
	struct csv_table header;
	size_t count = all_column_count;
	if (csv_read_header(path, &header, error, sizeof(error)) != 0)
		return count;
	if (header.columns >= RELEASED_COLUMNS && header.columns < count)
		count = header.columns;
	csv_read_free(&header);
	return count;
}

/* Open the tables that are ${optional}, or the others. */
static int open_tables(struct report *report, const char *folder, bool optional, const char *mode,
                       char error[REPORT_ERROR_BYTES])
{
	char path[PATH_MAX];
	int failure = 0;
	for (size_t i = 0; i < REPORT_TABLES && failure == 0; i++) {
		const char *name = report_tables[i].name;
		if (report_tables[i].optional == optional)
			failure = open_output(&report->tables[i], files_path(folder, name, path),
			                      name, mode, error);
	}
	return failure;
}

/* ${mode}: of the files in the folder, for fopen(3). All are appended to, as others may do so too.
 */
static int open_all(const char *folder, const char *csv, const char *mode, struct report **report,
                    char error[REPORT_ERROR_BYTES])
{
	struct report *made = calloc(1, sizeof(*made));
	if (made == NULL) {
		sentence(error, REPORT_ERROR_BYTES, "%s: out of memory", folder);
		return ENOMEM;
	}
	char path[PATH_MAX];
	made->results.columns = all_column_count;
	int failure = open_output(&made->results, files_path(folder, REPORT_RESULTS_NAME, path),
	                          REPORT_RESULTS_NAME, mode, error);
	if (failure == 0)
		failure = open_tables(made, folder, false, mode, error);
	if (failure == 0 && csv != NULL) {
		made->appended.columns = count_columns(csv);
		failure = open_output(&made->appended, csv, REPORT_RESULTS_NAME, "a+e", error);
	}
	if (failure != 0) {
		report_close(&made);
		return failure;
	}
	*report = made;
	return 0;
}

int report_open(const char *folder, const char *csv, struct report **report,
                char error[REPORT_ERROR_BYTES])
{
	return open_all(folder, csv, "axe", report, error);
}

int report_go_on(const char *folder, const char *csv, struct report **report,
                 char error[REPORT_ERROR_BYTES])
{
	return open_all(folder, csv, "ae", report, error);
}

int report_open_optional(struct report *report, const char *folder, char error[REPORT_ERROR_BYTES])
{
	return open_tables(report, folder, true, "ae", error);
}

static void note_length(struct output *output)
{
	struct stat status;
	output->kept_bytes = fstat(fileno(output->file), &status) == 0 ? status.st_size : -1;
}

/* Forget what was written since, in stdio's buffer too. */
static void take_back(const struct output *output)
{
	if (output->file == NULL)
		return;
	__fpurge(output->file);
	clearerr(output->file);
	if (output->kept_bytes >= 0)
		(void)!ftruncate(fileno(output->file), output->kept_bytes);
}

int report_add(struct report *report, const struct row *row, char error[REPORT_ERROR_BYTES])
{
	/* The tables first: a row whose histogram is missing would be half a result. */
	for (size_t i = 0; i < REPORT_TABLES; i++) {
		if (report->tables[i].file == NULL)
			continue;
		note_length(&report->tables[i]);
		report_tables[i].write(report->tables[i].file, row);
	}
	note_length(&report->results);
	write_row(&report->results, row);
	int failure = sync_all(report, error);
	/* Others may append there too, so that its length is of use for a moment only. */
	if (failure == 0 && report->appended.file != NULL) {
		note_length(&report->appended);
		write_row(&report->appended, row);
		failure = sync_output(&report->appended, error);
		if (failure != 0)
			take_back(&report->appended);
	}
	if (failure == 0)
		return 0;
	for (size_t i = 0; i < REPORT_TABLES; i++)
		take_back(&report->tables[i]);
	take_back(&report->results);
	return failure;
}

void report_close(struct report **report)
{
	if (*report == NULL)
		return;
	close_output(&(*report)->results);
	for (size_t i = 0; i < REPORT_TABLES; i++)
		close_output(&(*report)->tables[i]);
	close_output(&(*report)->appended);
	free(*report);
	*report = NULL;
}

static void write_results(FILE *file, const struct row *row)
{
	write_row(&(struct output){ .file = file, .columns = all_column_count }, row);
}

static int write_table(const char *folder, const struct report_table *table, const struct row *row,
                       char error[REPORT_ERROR_BYTES])
{
	char path[PATH_MAX];
	FILE *file = fopen(files_path(folder, table->name, path), "wxe");
	if (file == NULL)
		return files_explain(errno, path, error, REPORT_ERROR_BYTES);
	columns_write_header(table->name, file);
	table->write(file, row);
	const int failure = ferror(file) ? errno : 0;
	return files_explain(fclose(file) != 0 ? errno : failure, path, error, REPORT_ERROR_BYTES);
}

int report_write_one(const char *folder, const struct row *row, bool with_details,
                     char error[REPORT_ERROR_BYTES])
{
	static const struct report_table results = { REPORT_RESULTS_NAME, write_results, false };
	int failure = 0;
	for (size_t i = 0; i < REPORT_TABLES && with_details && failure == 0; i++)
		failure = write_table(folder, &report_tables[i], row, error);
	return failure != 0 ? failure : write_table(folder, &results, row, error);
}
