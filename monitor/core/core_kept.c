/* core_kept.c: an in-memory table of journal rows, also used to copy a core as a restart would. */
#include "core_kept.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

static struct dmonitor_kept_row *find_or_add(struct dmonitor_kept_row **rows, const char *key)
{
	struct dmonitor_kept_row *entry;

	HASH_FIND_STR(*rows, key, entry);
	if (entry != NULL)
		return entry;
	entry = calloc(1, sizeof(*entry) + strlen(key) + 1);
	if (entry == NULL)
		return NULL;
	strcpy(entry->key, key);
	HASH_ADD_STR(*rows, key, entry);
	if (entry->hh.tbl == NULL) {
		free(entry);
		return NULL;
	}
	return entry;
}

int dmonitor_kept_take(void *context, const struct dmonitor_row *row)
{
	struct dmonitor_kept_row *entry = find_or_add(context, row->key);
	void *value = row->value == NULL ? NULL : malloc(row->value_bytes + 1);

	if (entry == NULL || (value == NULL && row->value != NULL)) {
		free(value);
		return ENOMEM;
	}
	if (value != NULL)
		memcpy(value, row->value, row->value_bytes);
	free(entry->value);
	entry->value = value;
	entry->value_bytes = row->value_bytes;
	return 0;
}

void dmonitor_kept_forget(struct dmonitor_kept_row **rows)
{
	struct dmonitor_kept_row *entry, *next;

	HASH_ITER (hh, *rows, entry, next) {
		HASH_DEL(*rows, entry);
		free(entry->value);
		free(entry);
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

int dmonitor_kept_give(const struct dmonitor_kept_row *entry, dmonitor_row_function *take,
                       void *context)
{
	return take(context,
	            &(struct dmonitor_row){ entry->key, entry->value, entry->value_bytes });
}

static int read_into(void *core, const struct dmonitor_row *row)
{
	return dmonitor_core_read(core, row);
}

int dmonitor_kept_read(struct dmonitor_kept_row **rows, struct dmonitor_core *core)
{
	int result = 0;

	dmonitor_kept_sort(rows);
	for (const struct dmonitor_kept_row *entry = *rows; entry != NULL && result == 0;
	     entry = entry->hh.next) {
		if (entry->value != NULL)
			result = dmonitor_kept_give(entry, read_into, core);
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
