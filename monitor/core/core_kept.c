/* core_kept.c: see core_kept.h; and a core made of another one's rows, for who follows a server
 * over its restarts. */
#include "core_kept.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

/* The place for ${key}; NULL: out of memory. */
static struct dmonitor_kept_row *place_for(struct dmonitor_kept_row **rows, const char *key)
{
	struct dmonitor_kept_row *kept;

	HASH_FIND_STR(*rows, key, kept);
	if (kept != NULL)
		return kept;
	kept = calloc(1, sizeof(*kept) + strlen(key) + 1);
	if (kept == NULL)
		return NULL;
	strcpy(kept->key, key);
	HASH_ADD_STR(*rows, key, kept);
	if (kept->hh.tbl == NULL) {
		free(kept);
		return NULL;
	}
	return kept;
}

int dmonitor_kept_take(void *context, const struct dmonitor_row *row)
{
	struct dmonitor_kept_row *kept = place_for(context, row->key);
	void *value = row->value == NULL ? NULL : malloc(row->value_bytes + 1);

	if (kept == NULL || (value == NULL && row->value != NULL)) {
		free(value);
		return ENOMEM;
	}
	if (value != NULL)
		memcpy(value, row->value, row->value_bytes);
	free(kept->value);
	kept->value = value;
	kept->value_bytes = row->value_bytes;
	return 0;
}

void dmonitor_kept_forget(struct dmonitor_kept_row **rows)
{
	struct dmonitor_kept_row *kept, *next;

	HASH_ITER (hh, *rows, kept, next) {
		HASH_DEL(*rows, kept);
		free(kept->value);
		free(kept);
	}
}

static int by_key(const struct dmonitor_kept_row *a, const struct dmonitor_kept_row *b)
{
	return strcmp(a->key, b->key);
}

void dmonitor_kept_sort(struct dmonitor_kept_row **rows)
{
	HASH_SORT(*rows, by_key);
}

int dmonitor_kept_give(const struct dmonitor_kept_row *kept, dmonitor_row_function *take,
                       void *context)
{
	return take(context, &(struct dmonitor_row){ kept->key, kept->value, kept->value_bytes });
}

int dmonitor_kept_read(struct dmonitor_kept_row **rows, struct dmonitor_core *core)
{
	int result = 0;

	dmonitor_kept_sort(rows);
	for (const struct dmonitor_kept_row *kept = *rows; kept != NULL && result == 0;
	     kept = kept->hh.next) {
		const struct dmonitor_row row = { kept->key, kept->value, kept->value_bytes };

		if (kept->value != NULL)
			result = dmonitor_core_read(core, &row);
	}
	return result;
}

struct dmonitor_core *dmonitor_core_copy(struct dmonitor_core *core,
                                         const struct dmonitor_core_options *options)
{
	struct dmonitor_core *copy = dmonitor_core_new(options);
	struct dmonitor_kept_row *rows = NULL;
	int result = ENOMEM;

	if (copy != NULL) {
		dmonitor_core_keep(copy);
		dmonitor_core_change_all(core);
		result = dmonitor_core_changes(core, dmonitor_kept_take, &rows);
	}
	if (result == 0)
		result = dmonitor_kept_read(&rows, copy);
	dmonitor_kept_forget(&rows);
	if (result != 0)
		dmonitor_core_free(&copy);
	return copy;
}
