/* csv_split.h: the text of a CSV file split into cells by libcsv; rows may still differ in length.
 */
#ifndef PERF_CSV_SPLIT_H
#define PERF_CSV_SPLIT_H

#include <stdbool.h>
#include <stddef.h>

#include "csv_dialect.h"
#include "perf/base/csv_text.h"

/* How much of a file is wanted. */
enum csv_extent { CSV_WHOLE, CSV_WHOLE_ROWS, CSV_HEADER };

/* Where sentences about a file go. */
struct csv_complaint {
	const char *path;
	char *error;
	size_t room;
};

/* Say what is wrong with a line. Always EINVAL. */
int csv_complain(const struct csv_complaint *complaint, size_t line, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

struct csv_row {
	size_t first; /* of its cells */
	size_t count;
	size_t line; /* on which it begins */
};

struct csv_rows {
	char *text;
	size_t text_used, text_room;
	size_t *cells; /* where in text each begins */
	size_t cells_used, cells_room;
	struct csv_row *rows; /* the header first */
	size_t count, room;
	bool cut; /* the last row has no end: with CSV_WHOLE_ROWS it is left out */
};

/**
 * csv_split(text, dialect, extent, rows, complaint):
 * Split ${text}, which may be changed, from the header on. csv_split_free(${rows}) releases them,
 * after an error too.
 *
 * Errors   EINVAL  the content is no good CSV; a sentence is in ${complaint}->error
 *          ENOMEM  likewise, without a sentence
 */
int csv_split(const struct csv_text *text, const struct csv_dialect *dialect,
              enum csv_extent extent, struct csv_rows *rows, const struct csv_complaint *complaint);

void csv_split_free(struct csv_rows *rows);

/* Add a text of ${length} bytes; *${at} gets its place. Returns 0 or ENOMEM. */
int csv_split_add_text(struct csv_rows *rows, const char *text, size_t length, size_t *at);

#endif
