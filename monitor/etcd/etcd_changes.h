/* etcd_changes.h: writes rows to etcd. A change too large for one transaction is first staged as
 * "pieces": lists of operations under NAME/pieces/. Writing their number to NAME/turn commits them
 * all atomically. Results are those of etcd_store.h, or EBADMSG for a corrupt piece. */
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

/* If ${piece} is committed, pass its rows to the callback in the struct etcd_pieces ${context}. */
int etcd_changes_unpack(void *context, const struct dmonitor_row *piece);

#endif
