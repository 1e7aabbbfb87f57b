/* core_kept.h: a hash table of copied journal rows, for code that writes or loads them later. */
#ifndef DMONITOR_CORE_KEPT_H
#define DMONITOR_CORE_KEPT_H

#include <uthash.h>

#include "core.h"

struct dmonitor_kept_row {
	UT_hash_handle hh;
	void *value; /* NULL: the row has been deleted */
	size_t value_bytes;
	char key[];
};

/* Copy ${row} into the table *${context}, replacing any row with its key. Returns 0 or ENOMEM. */
int dmonitor_kept_take(void *context, const struct dmonitor_row *row);
void dmonitor_kept_forget(struct dmonitor_kept_row **rows);

void dmonitor_kept_sort(struct dmonitor_kept_row **rows); /* sorts by key */
int dmonitor_kept_give(const struct dmonitor_kept_row *kept, dmonitor_row_function *take,
                       void *context);

/* Load the undeleted ${rows} into ${core}. Returns 0 or an error of dmonitor_core_read(). */
int dmonitor_kept_read(struct dmonitor_kept_row **rows, struct dmonitor_core *core);

#endif
