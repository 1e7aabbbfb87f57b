/* etcd_changes.c: see etcd_changes.h. */
#include "etcd_changes.h"

#include <string.h>

/* By default a transaction may have 128 operations, which may be transactions of what is left of
 * those; and 1.5 MiB, also where it is itself a value, in base64. PIECE_ROWS keeps a transaction
 * well within the time limit of a request. */
enum { GROUP_ROWS = 60, PIECE_ROWS = 20 * GROUP_ROWS, PIECE_BYTES = 1100000 };

/* The JSON around a row counts as so many of its bytes. */
enum { AROUND_BYTES = 48 };

static size_t size_of(const struct dmonitor_kept_row *change, const struct etcd_leader *leader)
{
	return strlen(leader->name) + strlen(change->key) + change->value_bytes + AROUND_BYTES;
}

void etcd_changes_cut(const struct etcd_leader *leader, const struct dmonitor_kept_row **at,
                      struct dmonitor_text *piece)
{
	struct dmonitor_text group = { .length = 0 };
	size_t size_bytes = 0;

	piece->length = 0;
	dmonitor_text_add(piece, "", 0);
	for (int rows = 1; *at != NULL && rows <= PIECE_ROWS; rows++) {
		const struct dmonitor_kept_row *change = *at;

		size_bytes += size_of(change, leader);
		if (rows > 1 && size_bytes > PIECE_BYTES)
			break;
		etcd_add_put(&group, leader, "rows/", change->key, change->value,
		             change->value_bytes);
		*at = change->hh.next;
		if (rows % GROUP_ROWS == 0)
			etcd_add_group(piece, &group);
	}
	etcd_add_group(piece, &group);
	dmonitor_text_fini(&group);
}
