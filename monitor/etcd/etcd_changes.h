/* etcd_changes.h: writes rows to etcd. A change too large for one transaction is split into
 * "pieces", which are first stored under NAME/pieces/. One write of their count to NAME/turn
 * commits them all, and only then are the real keys updated. Results are those of etcd_store.h, or
 * EBADMSG for a corrupt piece. */
#ifndef DMONITOR_ETCD_CHANGES_H
#define DMONITOR_ETCD_CHANGES_H

#include "monitor/core/core_kept.h"
#include "etcd_store.h"

/* Copy the changed rows of ${core} into the hash table *${rows}, renewing the lease meanwhile. */
int etcd_changes_collect(struct store *store, const struct dmonitor_core *core,
                         struct dmonitor_kept_row **rows);

/* Write ${rows} atomically. */
int etcd_changes_commit(struct store *store, const struct dmonitor_kept_row *rows);

/* Write ${rows} in as many transactions as they need, and so not atomically. */
int etcd_changes_apply(struct store *store, const struct dmonitor_kept_row *rows);

/* Finish writing a large change that the previous leader committed but did not fully apply. */
int etcd_changes_recover(struct store *store);

struct etcd_pieces {
	const char *name;
	size_t committed;
	dmonitor_row_function *take;
	void *context;
};

/* Pass the rows in ${piece}, one stored part of a large change, to the callback in the struct
 * etcd_pieces ${context}. Skip a piece that was never committed. */
int etcd_changes_unpack(void *context, const struct dmonitor_row *piece);

#endif
