/*
 * text_table.h: a table of words and numbers, printed for whoever reads it: people in a terminal, a
 * mail or a browser, or a program. It knows no results.
 */
#ifndef PERF_TEXT_TABLE_H
#define PERF_TEXT_TABLE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>

enum text_table_format {
	TEXT_TABLE_TEXT,
	TEXT_TABLE_CSV,  /* RFC 4180, every field quoted */
	TEXT_TABLE_JSON, /* an array of objects; what looks like a number is one, empty is null */
	TEXT_TABLE_MARKDOWN,
	TEXT_TABLE_HTML, /* a table element */
	TEXT_TABLE_FORMATS
};

/* What --format calls them; HTML has no name there. NULL ends it. */
extern const char *const text_table_formats[];

struct text_table {
	size_t columns;
	size_t count; /* of cells, the headings' included */
	char **cells; /* row by row */
	bool *left;   /* for each column: flush left, as words are */
	bool failed;  /* out of memory */
	bool roomy;   /* as text it has two spaces between columns, however wide it is */
	/* If there are keys, text wider than 80 columns is printed in parts, one below the other.
	 */
	size_t keys; /* number of leading columns that identify a row; every part repeats them */
};

/* Add a column, before the first row. ${left}: flush left, as words are. */
void text_table_heading(struct text_table *table, const char *text, bool left);

/* Add the next cell of the row; when it is full, the first of another row. */
void text_table_cell(struct text_table *table, const char *text);
void text_table_format_cell(struct text_table *table, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* Print it; for text with one space between the columns where two would make it wider than 80, and
 * with "-" in empty cells. Errors: ENOMEM, from any call before; nothing is printed then. */
int text_table_print(const struct text_table *table, enum text_table_format format, FILE *out);

/* Take out the columns, but the first one, whose cells are all the same, and name those that say
 * something in ${text}: "runs 6/6, audit ok". A table of one row stays as it is. */
void text_table_fold(struct text_table *table, char *text, size_t room_bytes);

void text_table_free(struct text_table *table);

/* Print ${text} so that a browser shows it as it is, in attributes too. */
void text_table_escape(FILE *out, const char *text);

/* The same for a paragraph or a table cell in Markdown. */
void text_table_escape_markdown(FILE *out, const char *text);

#endif
