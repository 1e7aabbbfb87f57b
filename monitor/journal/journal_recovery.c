/* journal_recovery.c: see journal_recovery.h. */
#include "journal_recovery.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "server_identity.h"

bool recovery_follows_reboot(struct database *database)
{
	char boot[NOTE_BYTES], note[NOTE_BYTES];

	server_boot(boot, sizeof(boot));
	return database_note(database, "sync", note)[0] != 'f' &&
	       strcmp(database_note(database, "boot", note), boot) != 0;
}

bool recovery_note_fold(struct database *database, struct fold *fold)
{
	char note[NOTE_BYTES];

	fold->number++;
	sqlite3_randomness(sizeof(fold->generation), &fold->generation);
	snprintf(note, sizeof(note), "%" PRIu64 " %" PRIu64, fold->number, fold->generation);
	return database_set_note(database, "fold", note);
}

static int report_loss(struct database *database, const char *suffix, bool accept, char *sentence)
{
	if (accept || recovery_follows_reboot(database)) {
		fprintf(
		    stderr,
		    "monitor_server: warning: %s may lack the latest changes, because its %s file "
		    "is missing or incomplete\n",
		    database->path, suffix);
		return 0;
	}
	return server_say(
	    sentence, ESTALE,
	    "journal %s lacks acknowledged changes, because its %s file is missing or "
	    "is not its own; the likely cause is a mount or copy of the single file "
	    "instead of its directory. Put the -log and -wal files back, or accept "
	    "the loss by passing the journal to both --journal and --restore",
	    database->path, suffix);
}

/* The log is read first: if a fold ends its generation meanwhile, the table has all its changes. */
static int load(struct database *database, bool accept_loss, struct recovery *recovery,
                struct dmonitor_text *copy, char *sentence)
{
	int result = log_load(database->log_path, copy);
	const bool missing = result == ENOENT || result == EEXIST;
	char note[NOTE_BYTES], *end;
	int64_t version;

	if (!database_run(database, "BEGIN") ||
	    (version = database_number(database, "PRAGMA user_version")) < 0 ||
	    database_number(database, "SELECT count(*) FROM sqlite_master") < 0)
		return database_explain(database, sentence);
	if (version % FORMAT_WITH_LOG > database->format)
		database->format = (int)(version % FORMAT_WITH_LOG);
	recovery->record_bytes = strtoll(database_note(database, "record", note), NULL, 10);
	recovery->fold.number = strtoull(database_note(database, "fold", note), &end, 10);
	recovery->fold.generation = strtoull(end, NULL, 10);
	/* A copy that SQLite has made is marked too, but never had a log. */
	if (version < FORMAT_WITH_LOG || !database->stamped)
		return 0;
	if (missing || (result == 0 && log_fold_number(copy) > recovery->fold.number))
		return report_loss(database, missing ? "-log" : "-wal", accept_loss, sentence);
	if (result == 0)
		result = log_replay(copy, recovery->fold.generation, dmonitor_kept_take,
		                    &recovery->rows, &recovery->record_bytes);
	return result == 0 ? 0
	                   : server_say(sentence, result, "cannot read %s: %s", database->log_path,
	                                result == EINVAL ? "it is corrupt" : strerror(result));
}

int recovery_load(struct database *database, bool accept_loss, struct recovery *recovery,
                  char *sentence)
{
	int result = ESTALE;

	*recovery = (struct recovery){ .rows = NULL };
	/* A starting server may have created its log between the two reads. */
	for (int attempt = 0; attempt < 2 && result == ESTALE; attempt++) {
		struct dmonitor_text copy = { .length = 0 };

		if (attempt > 0)
			database_run(database, "ROLLBACK");
		result = load(database, accept_loss, recovery, &copy, sentence);
		dmonitor_text_fini(&copy);
	}
	return result;
}

struct merge {
	const struct dmonitor_kept_row *logged; /* the next one */
	dmonitor_row_function *take;
	void *context;
};

/* Pass on the logged rows up to ${row}, and ${row} unless the log replaces it. NULL: all others. */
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
