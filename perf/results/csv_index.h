/* csv_index.h: the rows of a table in the order of some of its columns, to be found without looking
 * at all of them. */
#ifndef PERF_CSV_INDEX_H
#define PERF_CSV_INDEX_H

#include "csv_read.h"

enum { CSV_INDEX_COLUMNS_MAX = 72 };

struct csv_index {
	const struct csv_table *table;
	int columns[CSV_INDEX_COLUMNS_MAX]; /* the first one decides before the second */
	size_t count;                       /* 0: all columns of the table */
	size_t *rows; /* all there are, as the file has them where the columns agree */
};

/* Sort the rows by the columns that ${index} names; free(${index}->rows) releases them. ENOMEM. */
int csv_index_make(struct csv_index *index);

/* Whether both rows agree in all columns. */
bool csv_index_same(const struct csv_index *index, size_t a, size_t b);

/* The rows that have ${text} in the first column. Returns how many, ${rows} gets them. */
size_t csv_index_find(const struct csv_index *index, const char *text, size_t **rows);

#endif
