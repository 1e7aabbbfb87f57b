/* journal_recovery.h: reads a journal file together with its log. */
#ifndef DMONITOR_JOURNAL_RECOVERY_H
#define DMONITOR_JOURNAL_RECOVERY_H

#include "journal_database.h"
#include "journal_log.h"
#include "monitor/core/core_kept.h"

/* The changes that are in the -log file but not yet in the database. */
struct recovery {
	struct dmonitor_kept_row *rows; /* the caller frees them, even after an error */
	uint64_t generation, changes;
	int64_t record_bytes;
	bool lost_writes; /* the volume has dropped writes that were not synced */
};

/* Whether the machine has restarted since a server with --sync process used the file. */
bool recovery_follows_reboot(struct database *database);

/**
 * recovery_load(database, accept_loss, recovery, sentence):
 * Begin a transaction, and read the log that belongs to its snapshot. A server may be active.
 * Errors   ESTALE  acknowledged changes are lost: the -log or -wal file is missing or corrupt
 *          others  the log cannot be read
 */
int recovery_load(struct database *database, bool accept_loss, struct recovery *recovery,
                  char *sentence);

/* Like database_read(), with the log applied. */
int recovery_read(struct database *database, bool accept_loss, dmonitor_row_function *take,
                  void *context, char *sentence);

#endif
