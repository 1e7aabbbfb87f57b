/* trace_file.h: reading a trace from a user's CSV file, and writing the values that it uses. */
#ifndef PERF_TRACE_FILE_H
#define PERF_TRACE_FILE_H

#include <stdio.h>

#include "trace.h"
#include "trace_table.h"

enum { TRACE_ROWS_MAX = 10000000, TRACE_FILE_BYTES_MAX = 1 << 30, TRACE_DAYS_MAX = 366 };

struct trace_column {
	char name[KEYS_TEXT_BYTES]; /* "": the role has no column */
	int64_t unit;               /* in ns or bytes; 0 for a column of dates and times */
};

/* The scenario key of each role, and its value for a file of trace_file_write(). */
extern const char *const trace_keys[TRACE_ROLES];
extern const char *const trace_written_columns[TRACE_ROLES];

/* Read "COLUMN * UNIT", "COLUMN" or "none". Errors: EINVAL, with a message in ${wrong}. */
int trace_column_read(enum trace_role role, const char *text, struct trace_column *column,
                      char wrong[KEYS_SENTENCE_BYTES]);

/**
 * trace_file_read(path, columns, trace, error):
 * Read ${path}, whose times must have a column.
 *
 * Owns     on 0 the caller frees *${trace}.
 * Errors   EINVAL  with "PATH:LINE: message" in ${error}
 *          others  the file cannot be read; with a message in ${error}
 */
int trace_file_read(const char *path, const struct trace_column columns[TRACE_ROLES],
                    struct trace **trace, char error[TRACE_ERROR_BYTES]);

/* The same for a file's ${text}. Only EINVAL comes with a message. */
int trace_file_parse(const char *path, struct csv_text text,
                     const struct trace_column columns[TRACE_ROLES], struct trace **trace,
                     char error[TRACE_ERROR_BYTES]);

/* Write a file that reads back with the same digest. */
void trace_file_write(const struct trace *trace, FILE *out);

#endif
