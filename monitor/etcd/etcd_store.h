/* etcd_store.h: what keeps a journal in etcd going: its lease, its room, and patience in trouble.
 */
#ifndef DMONITOR_ETCD_STORE_H
#define DMONITOR_ETCD_STORE_H

#include "../server/journal_way.h"
#include "etcd_leader.h"

struct store {
	struct journal journal;
	struct etcd_leader leader;
	char *place, *name;
	char number[17]; /* random, of the server */
	int format;
	int64_t compacted_ns;
	bool troubled, nearly_full;
};

/* After ${result}, which is no success: the same is to be tried again, or the process ends. */
void store_endure(struct store *store, int result);

/* Say that the trouble is over, if there was any. */
void store_recover(struct store *store);

/* See that we lead, and will for as long as it takes to say something. */
void store_keep_leading(struct store *store);

/* As etcd_take_turn(), until it is taken. ${operations} may be NULL. */
void store_take_turn(struct store *store, const char *value,
                     const struct dmonitor_text *operations);

/* etcd keeps all changes until it is told to forget them; a few seconds' are of use to nobody. */
void store_compact(struct store *store);

#endif
