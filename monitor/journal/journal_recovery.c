/* journal_recovery.c: checks that a -log file matches its database, and merges their rows. */
#include "journal_recovery.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "journal.h"
#include "server_identity.h"
#include "monitor/transport/server_log.h"

static bool has_rebooted(struct database *database)
{
	char boot[NOTE_BYTES], note[NOTE_BYTES];

	server_boot(boot, sizeof(boot));
	return strcmp(database_note(database, "boot", note), boot) != 0;
}

static const char corrupt_log[] = "-log file is corrupt";

static bool had_mode(struct database *database, enum journal_sync sync)
{
	char note[NOTE_BYTES];

	return strcmp(database_note(database, "sync", note), journal_sync_names[sync]) == 0;
}

static bool was_synced(struct database *database)
{
	return had_mode(database, JOURNAL_SYNC_FULL);
}

bool recovery_follows_reboot(struct database *database)
{
	return !was_synced(database) && has_rebooted(database);
}

/* Whether a power failure explains the ${loss}. With --sync data, it can only leave a gap among the
 * unsynced commits at the end of the log. */
static bool is_expected(struct database *database, const char *loss)
{
	return recovery_follows_reboot(database) &&
	       (loss == corrupt_log || !had_mode(database, JOURNAL_SYNC_DATA));
}

/* Return why the log does not match the database, or NULL if it does. Each merge increments a
 * generation number, first in the database and then in the log's ${header}. So the log may be one
 * behind after a crash, and further behind if unsynced writes were lost. */
static const char *find_mismatch(struct database *database, uint64_t header,
                                 struct recovery *recovery)
{
	const uint64_t generation = recovery->generation;

	recovery->lost_writes = generation - header > 1 && !was_synced(database);
	if (generation - header <=
	    (recovery->lost_writes || has_rebooted(database) ? UINT32_MAX : 1))
		return NULL;
	return header - generation <= UINT32_MAX ? "-wal file is missing or incomplete"
	                                         : "-log file is outdated or not its own";
}

static int take_change(void *context, const struct dmonitor_row *row)
{
	struct recovery *recovery = context;

	recovery->changes++;
	return dmonitor_kept_take(&recovery->rows, row);
}

/* Begin a transaction and read the metadata. Returns 1 if a log is in use, 0 if not, -1: error. */
static int begin_snapshot(struct database *database, struct recovery *recovery)
{
	char note[NOTE_BYTES];
	int64_t version;

	if (!database_run(database, "BEGIN; SELECT count(*) FROM sqlite_master") ||
	    (version = database_number(database, "PRAGMA user_version")) < 0)
		return -1;
	if (version % FORMAT_WITH_LOG > database->format)
		database->format = (int)(version % FORMAT_WITH_LOG);
	recovery->generation = strtoull(database_note(database, "generation", note), NULL, 10);
	if (version >= FORMAT_WITH_LOG && note[0] == '\0')
		return -1; /* the query failed; do not mistake that for a new generation */
	recovery->record_bytes = strtoll(database_note(database, "record", note), NULL, 10);
	return version >= FORMAT_WITH_LOG;
}

/* Read the log into ${recovery}. Returns 0 or an errno value; *${loss} explains any lost data. */
static int replay(struct database *database, struct recovery *recovery, const char **loss)
{
	uint64_t header = 0;
	int descriptor, result = log_open(database->log_path, &descriptor, &header);

	if (!database->stamped)
		*loss = "last writer was another program, such as sqlite3, which ignores the log";
	else if (result == ENOENT || result == EEXIST)
		*loss = "-log file is missing or is not a log";
	else if (result == 0)
		*loss = find_mismatch(database, header, recovery);
	if (result == 0 && *loss == NULL)
		result = log_replay(descriptor, recovery->generation, take_change, recovery,
		                    &recovery->record_bytes);
	if (descriptor >= 0)
		close(descriptor);
	if (result == ENODATA || result == EINVAL)
		*loss = corrupt_log;
	return *loss == NULL ? result : 0;
}

/* Read the log, and the database's generation number before and after. If the number changed, a
 * running server has merged the log into the database, so discard what we read from the log. */
static int load(struct database *database, struct recovery *recovery, const char **loss,
                char *sentence)
{
	struct recovery later = { .rows = NULL };
	int result, marked = begin_snapshot(database, recovery);

	*loss = NULL;
	if (marked != 1)
		return marked < 0 ? database_explain(database, sentence) : 0;
	result = replay(database, recovery, loss);
	if (result != 0)
		return server_say(sentence, result, "cannot read %s: %s", database->log_path,
		                  strerror(result));
	database_run(database, "ROLLBACK");
	marked = begin_snapshot(database, &later);
	if (marked != 1 || later.generation != recovery->generation) {
		dmonitor_kept_forget(&recovery->rows);
		*recovery = later;
		*loss = NULL;
	}
	return marked < 0 ? database_explain(database, sentence) : 0;
}

int recovery_load(struct database *database, bool accept_loss, struct recovery *recovery,
                  char *sentence)
{
	struct recovery first = { .rows = NULL };
	const char *loss;
	int result = load(database, &first, &loss, sentence);
	bool progressed;

	*recovery = first;
	if (result != 0 || loss == NULL)
		return result;
	/* The log seems to have lost changes, but we may just have raced with a running server.
	 * Read it again. If it has advanced, accept the second read even if that seems incomplete
	 * too: it has everything that was acknowledged before this call. */
	dmonitor_kept_forget(&first.rows);
	*recovery = (struct recovery){ .rows = NULL };
	database_run(database, "ROLLBACK");
	result = load(database, recovery, &loss, sentence);
	progressed = recovery->generation != first.generation || recovery->changes != first.changes;
	if (result != 0 || loss == NULL || progressed)
		return result;
	if (!accept_loss && database->stamped && !is_expected(database, loss))
		return server_say(
		    sentence, ESTALE,
		    "journal %s lacks acknowledged changes, because its %s. If the single file was "
		    "mounted or copied instead of its directory, put the -log and -wal files back. "
		    "Otherwise restore a backup, or accept the loss: outside any such mount, pass "
		    "the journal to both --journal and --restore",
		    database->path, loss);
	server_print(LOG_WARNS, "warning: %s may lack acknowledged changes, because its %s",
	             database->path, loss);
	return 0;
}

struct merge {
	const struct dmonitor_kept_row *logged; /* the next row from the log */
	dmonitor_row_function *take;
	void *context;
};

/* Merge the database's ${row} with the log's rows in key order; for equal keys the log wins. A NULL
 * ${row} flushes the log's remaining rows. */
static int merge_row(void *context, const struct dmonitor_row *row)
{
	struct merge *merge = context;
	int order = -1, result = 0;

	while (result == 0 && order < 0 && merge->logged != NULL &&
	       (row == NULL || (order = strcmp(merge->logged->key, row->key)) <= 0)) {
		result = merge->logged->value == NULL
		             ? 0
		             : dmonitor_kept_give(merge->logged, merge->take, merge->context);
		merge->logged = merge->logged->hh.next;
	}
	return result != 0 || row == NULL || order == 0 ? result : merge->take(merge->context, row);
}

int recovery_read(struct database *database, bool accept_loss, dmonitor_row_function *take,
                  void *context, char *sentence)
{
	struct merge merge = { .take = take, .context = context };
	struct recovery recovery;
	int result = recovery_load(database, accept_loss, &recovery, sentence);

	dmonitor_kept_sort(&recovery.rows);
	merge.logged = recovery.rows;
	if (result == 0)
		result = database_read(database, merge_row, &merge, sentence);
	if (result == 0 && (result = merge_row(&merge, NULL)) == EINVAL)
		server_say(sentence, result, "cannot read %s: it is corrupt", database->log_path);
	dmonitor_kept_forget(&recovery.rows);
	return result;
}
