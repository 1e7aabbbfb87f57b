/*
 * core_rows.h: the state as rows, each a key and a text, for who keeps it over a restart. What
 * changes is linked into a list; what is freed stays there until that is written. So neither needs
 * memory. For core*.c alone; core.h has what others use.
 */
#ifndef DMONITOR_CORE_ROWS_H
#define DMONITOR_CORE_ROWS_H

#include <stdbool.h>
#include <stdlib.h>

#include "core.h"

enum row_kind { ROW_CLIENT, ROW_MONITOR, ROW_PLACE, ROW_VARIABLE, ROW_QUEUE, ROW_HANDLE, ROW_ITEM };

/* What is kept of an object, and part of it. */
struct row {
	struct rows *rows; /* NULL: nothing is */
	struct row *next;  /* among those that have changed */
	enum row_kind kind : 8;
	unsigned slot : 16;  /* 1 + its index in rows->logged; 0: it is not there */
	unsigned folded : 8; /* with a slot: which of its rows were written before it was logged */
	bool changed;        /* since it was written */
	bool written;        /* ever */
	bool gone;           /* freed, but for this */
	bool omitted;        /* the object exists only in memory, and its row is deleted */
};

struct rows {
	struct row *changed;
	size_t count, logged_count;
	size_t retained_bytes; /* of the deleted items among the logged objects */
	struct row *logged[DMONITOR_MAX_UNFOLDED]; /* for the next fold */
	bool core_changed; /* the row "core" needs a commit even if no other row does */
};

static inline void row_changed(struct row *row)
{
	if (row->rows == NULL || row->changed)
		return;
	row->changed = true;
	row->next = row->rows->changed;
	row->rows->changed = row;
	row->rows->count++;
}

/* An object has come. ${rows} may be NULL. */
static inline void row_init(struct row *row, struct rows *rows, enum row_kind kind)
{
	*row = (struct row){ .rows = rows, .kind = kind };
	row_changed(row);
}

/* Free ${object}, at once or when it is written that it has gone. */
static inline void row_free(struct row *row, void *object)
{
	if (row->rows == NULL) {
		free(object);
		return;
	}
	row_changed(row);
	row->gone = true;
}

#endif
