/* etcd_changes.c: writes changed rows to etcd, split into transactions that fit its limits. */
#include "etcd_changes.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

/* Limits on one transaction. etcd allows 128 operations by default, but more if they are nested. So
 * we send nested groups of GROUP_ROWS rows, and at most GROUPS groups to avoid a timeout.
 * PIECE_BYTES of data, once in base64, fit etcd's default request limit of 1.5 MiB. */
enum { GROUP_ROWS = 60, GROUPS = 20, PIECE_BYTES = 1100000 };

enum { ROW_JSON_BYTES = 48 };

struct collector {
	struct store *store;
	struct dmonitor_kept_row **rows;
};

static int collect(void *context, const struct dmonitor_row *row)
{
	const struct collector *collector = context;

	store_renew(collector->store);
	return dmonitor_kept_take(collector->rows, row);
}

int etcd_changes_collect(struct store *store, const struct dmonitor_core *core,
                         struct dmonitor_kept_row **rows)
{
	return dmonitor_core_changes(core, collect, &(struct collector){ store, rows });
}

/* Add as many ${rows} to ${operations} as fit a transaction, and return the remaining ones. */
static const struct dmonitor_kept_row *cut(const struct store *store,
                                           const struct dmonitor_kept_row *rows,
                                           struct dmonitor_text *operations)
{
	const int group_rows = GROUP_ROWS >> store->row_halvings;
	const int max_rows = group_rows * (GROUPS >> store->row_halvings);
	struct dmonitor_text group = { .length = 0 };
	size_t size_bytes = 0;

	for (int count = 1; rows != NULL && count <= max_rows; count++, rows = rows->hh.next) {
		const struct dmonitor_row row = { rows->key, rows->value, rows->value_bytes };

		size_bytes +=
		    strlen(store->name) + strlen(row.key) + row.value_bytes + ROW_JSON_BYTES;
		if (count > 1 && size_bytes > (size_t)PIECE_BYTES >> store->byte_halvings)
			break;
		etcd_add_row(&group, store->name, "rows/", &row);
		if (count % group_rows == 0)
			etcd_add_group(operations, &group);
	}
	etcd_add_group(operations, &group);
	dmonitor_text_fini(&group);
	return rows;
}

/* If ${result} says that a transaction was too large, halve our limit. True: try again. */
static bool shrink(struct store *store, int result)
{
	if (result == E2BIG && GROUPS >> store->row_halvings > 1)
		store->row_halvings++;
	else if (result == EMSGSIZE && PIECE_BYTES >> store->byte_halvings > 4096)
		store->byte_halvings++;
	else
		return false;
	return true;
}

/* Store the text of ${operations} in the key pieces/${number}, to be executed later; free it. */
static int put_piece(struct store *store, size_t number, struct dmonitor_text *operations)
{
	struct dmonitor_text put = { .failed = operations->failed };
	char key[24];
	const struct dmonitor_row piece = { key, operations->bytes, operations->length };

	snprintf(key, sizeof(key), "%08zu", number);
	etcd_add_row(&put, store->name, "pieces/", &piece);
	dmonitor_text_fini(operations);
	return store_take_turn(store, &put);
}

/* Write ${rows} to etcd. If they need several transactions and ${pieces} is not NULL, only stage
 * those transactions with put_piece(), and count them in *${pieces}. */
static int write_rows(struct store *store, const struct dmonitor_kept_row *rows, size_t *pieces)
{
	while (rows != NULL) {
		struct dmonitor_text operations = { .length = 0 };
		const struct dmonitor_kept_row *rest = cut(store, rows, &operations);
		const bool staged = pieces != NULL && (*pieces > 0 || rest != NULL);
		const int result = staged ? put_piece(store, *pieces, &operations)
		                          : store_take_turn(store, &operations);

		if (shrink(store, result))
			continue;
		if (result != 0)
			return result;
		if (staged)
			++*pieces;
		rows = rest;
	}
	return 0;
}

int etcd_changes_apply(struct store *store, const struct dmonitor_kept_row *rows)
{
	return write_rows(store, rows, NULL);
}

/* Write the staged ${rows} to their real keys, and delete the staged copies under pieces/. */
static int apply_pieces(struct store *store, const struct dmonitor_kept_row *rows)
{
	struct dmonitor_text clear = { .length = 0 };
	const int result = etcd_changes_apply(store, rows);

	if (result != 0)
		return result;
	store->leader.pieces = 0;
	etcd_add_clearing(&clear, store->name, "pieces/");
	return store_take_turn(store, &clear);
}

int etcd_changes_commit(struct store *store, const struct dmonitor_kept_row *rows)
{
	size_t pieces = 0;
	/* If leader.pieces > 0, this is a retry after ENOMEM: the rows are already staged. */
	int result = store->leader.pieces > 0 ? 0 : write_rows(store, rows, &pieces);

	if (result == 0 && pieces > 0) {
		store->leader.pieces = pieces;
		result = store_take_turn(store, NULL);
	}
	return result == 0 && store->leader.pieces > 0 ? apply_pieces(store, rows) : result;
}

static int unpack_operation(const struct etcd_pieces *pieces, const cJSON *operation)
{
	const bool deleted = cJSON_HasObjectItem(operation, "request_delete_range");

	if (!deleted && !cJSON_HasObjectItem(operation, "request_put"))
		return EBADMSG;
	return etcd_take_pair(operation->child, pieces->name, "rows/", deleted, pieces->take,
	                      pieces->context);
}

int etcd_changes_unpack(void *context, const struct dmonitor_row *piece)
{
	const struct etcd_pieces *pieces = context;
	const cJSON *element, *operation;
	cJSON *list;
	char *text;
	int result;

	if (strtoull(piece->key, NULL, 10) >= pieces->committed)
		return 0;
	if (asprintf(&text, "[%s]", (const char *)piece->value) < 0)
		return ENOMEM;
	list = cJSON_Parse(text);
	free(text);
	result = list == NULL ? EBADMSG : 0;
	cJSON_ArrayForEach (element, list) {
		const cJSON *group = cJSON_GetObjectItem(element->child, "success");

		if (group == NULL && result == 0)
			result = unpack_operation(pieces, element);
		cJSON_ArrayForEach (operation, group)
			result = result != 0 ? result : unpack_operation(pieces, operation);
	}
	cJSON_Delete(list);
	return result;
}

int etcd_changes_recover(struct store *store)
{
	struct dmonitor_kept_row *rows = NULL;
	struct etcd_pieces pieces = { store->name, store->leader.pieces, dmonitor_kept_take,
		                      &rows };
	int result =
	    pieces.committed == 0 ? 0 : store_read(store, "pieces/", etcd_changes_unpack, &pieces);

	if (result == 0)
		result = apply_pieces(store, rows);
	dmonitor_kept_forget(&rows);
	return result;
}
