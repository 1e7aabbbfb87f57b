/* core_kept.h: copies of rows, by their keys, for who writes or reads them later. */
#ifndef DMONITOR_CORE_KEPT_H
#define DMONITOR_CORE_KEPT_H

#include <uthash.h>

#include "core.h"

struct dmonitor_kept_row {
	UT_hash_handle hh;
	void *value; /* NULL: there is none any more */
	size_t value_bytes;
	char key[];
};

/* Keep ${row} in the table *${context}, in the place of what it had by that key. 0, ENOMEM. */
int dmonitor_kept_take(void *context, const struct dmonitor_row *row);
void dmonitor_kept_forget(struct dmonitor_kept_row **rows);

void dmonitor_kept_sort(struct dmonitor_kept_row **rows); /* by key */
int dmonitor_kept_give(const struct dmonitor_kept_row *kept, dmonitor_row_function *take,
                       void *context);

/* Have ${core} read all that are there. As dmonitor_core_read(). */
int dmonitor_kept_read(struct dmonitor_kept_row **rows, struct dmonitor_core *core);

#endif
