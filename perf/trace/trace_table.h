/* trace_table.h: chosen columns of a CSV file that another program exported, row by row. Unlike
 * csv_read(), it stores nothing, and ignores what the other columns contain. */
#ifndef PERF_TRACE_TABLE_H
#define PERF_TRACE_TABLE_H

#include <stddef.h>

#include "perf/base/csv_text.h"
#include "trace.h"

enum { TRACE_CELL_BYTES = 256, TRACE_ERROR_BYTES = 1024 };

struct trace_table {
	/* Set by the caller. */
	const char *path;
	struct csv_text text;
	const char *names[TRACE_ROLES]; /* NULL: the role has no column */
	char *error;                    /* TRACE_ERROR_BYTES */
	/* Set by trace_table_find_header(). */
	char separator, line_end;
	size_t header_line;
	const char *body;
	size_t fields;       /* of the header */
	size_t named_fields; /* the same without unnamed ones at the end */
	size_t indices[TRACE_ROLES];
};

/* Write "PATH:LINE: message" to the table's error, with control characters and invalid UTF-8
 * replaced. Returns EINVAL. */
int trace_table_fail(const struct trace_table *table, size_t line, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* Find the separator and the first line that has all the names. Errors: EINVAL; ENOMEM. */
int trace_table_find_header(struct trace_table *table);

/* Returns 0 to continue. Fractions are cut after 29 digits; a cell that is still too long ends in
 * "...". */
typedef int trace_visitor(void *context, size_t line, char cells[TRACE_ROLES][TRACE_CELL_BYTES]);

/* Visit each row of data. Errors: those of ${visit}; EINVAL; ENOMEM. */
int trace_table_visit(const struct trace_table *table, trace_visitor *visit, void *context);

#endif
