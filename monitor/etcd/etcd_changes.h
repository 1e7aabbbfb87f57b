/*
 * etcd_changes.h: writing rows. Changes that exceed one transaction are first stored as pieces:
 * lists of operations under NAME/pieces/, which count once the turn's key says how many there are.
 * Results are those of etcd_store.h, or EBADMSG for a corrupt piece.
 */
#ifndef DMONITOR_ETCD_CHANGES_H
#define DMONITOR_ETCD_CHANGES_H

#include "monitor/core/core_kept.h"
#include "etcd_store.h"

/* Copy the changed rows of ${core} into the table *${rows}, while keeping the lease. */
int etcd_changes_collect(struct store *store, const struct dmonitor_core *core,
                         struct dmonitor_kept_row **rows);

/* Write ${rows} atomically. */
int etcd_changes_commit(struct store *store, const struct dmonitor_kept_row *rows);

/* Write ${rows} in as many independent turns as they need. */
int etcd_changes_apply(struct store *store, const struct dmonitor_kept_row *rows);

/* Apply the pieces that the previous leader committed. */
int etcd_changes_recover(struct store *store);

struct etcd_pieces {
	const char *name;
	size_t committed;
	dmonitor_row_function *take;
	void *context;
};

/* If ${piece} is committed, pass its rows to ${context}, a struct etcd_pieces. */
int etcd_changes_unpack(void *context, const struct dmonitor_row *piece);

#endif
