/* trace_table.h: the layout of a log, and the cells of chosen columns. Unlike csv_read(), it
 * ignores what the other columns contain. */
#ifndef PERF_TRACE_TABLE_H
#define PERF_TRACE_TABLE_H

#include "trace_file.h"
#include "trace_line.h"

enum { TRACE_NAMES_MAX = TRACE_ROLES * TRACE_TERMS_MAX, TRACE_TITLE_LINES_MAX = 100 };

struct trace_layout {
	char separator;
	bool json, numbered; /* either has no header */
	bool ragged;         /* rows may differ in their number of fields */
	const char *header;
	size_t line;                   /* of the header */
	size_t fields, named_fields;   /* with and without unnamed ones at the end */
	long indices[TRACE_NAMES_MAX]; /* from 1, or from -1 at the end; 0: absent */
	size_t found;                  /* of the names */
	const char *repeated;          /* a name that two columns have */
	bool has_value, after_value;   /* the line has a number or date; one precedes the names */
};

/* Lines on which a joined file may begin. Only the first few are kept. */
enum { TRACE_JOINTS_MAX = 64 };
struct trace_joints {
	size_t count, lines[TRACE_JOINTS_MAX];
};

void trace_joints_add(struct trace_joints *joints, size_t line);

struct trace_table {
	/* Set by the caller, who also frees ${cells}. */
	const struct trace_request *request;
	const char *names[TRACE_NAMES_MAX]; /* the time comes first */
	bool of_day[TRACE_NAMES_MAX];       /* the column is the time of day of the previous one */
	size_t name_count;
	/* A part ends before a header with another layout. */
	struct trace_layout layout;
	struct trace_joints headers;                    /* after the first */
	char labels[TRACE_NAMES_MAX][TRACE_CELL_BYTES]; /* of the first values, such as "rt=" */
	bool uneven; /* the rows differ in their number of fields */
	const char *at;
	size_t number;      /* of the line at ${at} */
	size_t title_bytes; /* before the first header */
	char line_end;
	char *cells; /* for each row of the part, a uint32_t line and a string per name */
	size_t used, room;
	size_t first_line, first_fields; /* of the first row after a header */
	size_t rows, bad_rows, first_bad_line;
	size_t titles; /* the latest bad rows, which are titles if a header follows */
	struct trace_line line;
};

/* Replace control characters and invalid UTF-8. */
void trace_table_clean(char *text);

/* Write "PATH:LINE: message" to the request's error. Returns EINVAL. */
int trace_table_fail(const struct trace_table *table, size_t line, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* Count a bad row. True if it is the earliest, which the caller then describes in the error. */
bool trace_table_reject(struct trace_table *table, size_t line);

/* Whether the header or an early JSON object has ${name}. */
bool trace_table_has(struct trace_table *table, const char *name);

/* Guess the layout from the values of the first lines. Returns a typical row. */
const char *trace_table_guess(struct trace_table *table);

/* Split a line as the layout requires. */
void trace_table_split(struct trace_table *table, const char *text);

/* Find the layout in which the log has the names. Errors: EINVAL. */
int trace_table_open(struct trace_table *table);

/* Replace the cells by those of the next part. Errors: EINVAL; ENOMEM. */
int trace_table_read_part(struct trace_table *table);

#endif
