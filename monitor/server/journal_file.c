/* journal_file.c: a journal in a file of this machine, an SQLite database. */
#include "journal_way.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "../clock.h"
#include "../wire/wire_text.h"
#include "server_identity.h"

/* By this SQLite's header tells that the file is ours: "dmon". */
enum { APPLICATION = 0x646d6f6e };

/* How soon to try again where the disk is full. */
#define AGAIN_NS (100 * DMONITOR_NS_PER_MS)

struct file {
	struct journal journal;
	char *path;
	int lock; /* the file itself; it stays open, as a close(2) would end SQLite's locks on it */
	sqlite3 *database;
	sqlite3_stmt *begin, *put, *take_away, *commit;
	char number[17]; /* random, of the server */
	int format;
	bool is_new, troubled;
};

/* ----- The file ----- */

/* Whether memory that is mapped there is another one on each machine. */
static bool is_remote(int file)
{
	static const unsigned long kinds[] = { 0x6969, 0x517b, 0xff534d42, 0xfe534d42 };
	struct statfs status;

	if (fstatfs(file, &status) != 0)
		return false;
	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++)
		if (((unsigned long)status.f_type & 0xffffffff) == kinds[i])
			return true;
	return false;
}

static int take_file(struct file *file, const char *path, bool standby, char *sentence)
{
	if (file->lock < 0)
		file->lock = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	if (file->lock < 0)
		return server_say(sentence, errno,
		                  "cannot write journal %s: %s; its directory must exist, and this "
		                  "user needs write access to both",
		                  path, strerror(errno));
	if (is_remote(file->lock))
		return server_say(sentence, EINVAL,
		                  "journal %s is on a network file system, where two servers could "
		                  "write to it at once; use a local file",
		                  path);
	if (flock(file->lock, LOCK_EX | LOCK_NB) != 0)
		return server_say(
		    sentence, standby && usleep(10000) == 0 ? EAGAIN : EBUSY,
		    "journal %s is in use by another server; choose a different --journal, stop "
		    "that server, or pass --standby to wait until it exits",
		    path);
	return 0;
}

/* ----- The database ----- */

static bool run(struct file *file, const char *statement)
{
	return sqlite3_exec(file->database, statement, NULL, NULL, NULL) == SQLITE_OK;
}

/* The number that ${query} gives; -1: it gives none. */
static int64_t ask_number(struct file *file, const char *query)
{
	sqlite3_stmt *statement;
	int64_t number = -1;

	if (sqlite3_prepare_v2(file->database, query, -1, &statement, NULL) != SQLITE_OK)
		return -1;
	if (sqlite3_step(statement) == SQLITE_ROW)
		number = sqlite3_column_int64(statement, 0);
	sqlite3_finalize(statement);
	return number;
}

/* What the server wrote under ${name} when it started last; "" for nothing. */
static void ask_note(struct file *file, const char *name, char *text, size_t room_bytes)
{
	sqlite3_stmt *statement;

	text[0] = '\0';
	if (sqlite3_prepare_v2(file->database, "SELECT value FROM server WHERE name = ?", -1,
	                       &statement, NULL) != SQLITE_OK)
		return;
	sqlite3_bind_text(statement, 1, name, -1, SQLITE_STATIC);
	if (sqlite3_step(statement) == SQLITE_ROW)
		snprintf(text, room_bytes, "%s", (const char *)sqlite3_column_text(statement, 0));
	sqlite3_finalize(statement);
}

static bool note(struct file *file, const char *name, const char *text)
{
	sqlite3_stmt *statement;
	bool done;

	if (sqlite3_prepare_v2(file->database, "REPLACE INTO server VALUES (?, ?)", -1, &statement,
	                       NULL) != SQLITE_OK)
		return false;
	sqlite3_bind_text(statement, 1, name, -1, SQLITE_STATIC);
	sqlite3_bind_text(statement, 2, text, -1, SQLITE_STATIC);
	done = sqlite3_step(statement) == SQLITE_DONE;
	sqlite3_finalize(statement);
	return done;
}

static int explain(const struct file *file, char *sentence)
{
	const int error = sqlite3_errcode(file->database) & 0xff;

	/* OK: a question had no answer. */
	if (error == SQLITE_OK || error == SQLITE_CORRUPT || error == SQLITE_NOTADB)
		return server_say(sentence, EINVAL,
		                  "%s is corrupt or is not a monitor_server journal; restore it "
		                  "from a backup or choose a different --journal",
		                  file->path);
	return server_say(sentence, EIO, "cannot use journal %s: %s", file->path,
	                  sqlite3_errmsg(file->database));
}

/* See that it is ours, and has the tables of this release. */
static int look_at_format(struct file *file, char *sentence)
{
	const int64_t pages = ask_number(file, "PRAGMA page_count");
	const int64_t application = ask_number(file, "PRAGMA application_id");
	const int64_t format = ask_number(file, "PRAGMA user_version");
	char statement[400];

	if (pages < 0 || application < 0 || format < 0)
		return explain(file, sentence);
	file->is_new = pages == 0;
	if (!file->is_new && application != APPLICATION)
		return server_say(sentence, EINVAL,
		                  "%s is another program's database; choose a different --journal",
		                  file->path);
	if (format > DMONITOR_JOURNAL_FORMAT)
		return server_say(sentence, EINVAL,
		                  "journal %s has format version %" PRId64
		                  ", but this monitor_server supports only versions up to %d; use "
		                  "a newer release",
		                  file->path, format, DMONITOR_JOURNAL_FORMAT);
	file->format = format < 1 ? 1 : (int)format;
	snprintf(statement, sizeof(statement),
	         "PRAGMA application_id = %d; PRAGMA user_version = %d;"
	         "CREATE TABLE IF NOT EXISTS server (name TEXT PRIMARY KEY, value) WITHOUT ROWID;"
	         "CREATE TABLE IF NOT EXISTS rows (key TEXT PRIMARY KEY, value BLOB, sum INTEGER)"
	         " WITHOUT ROWID",
	         APPLICATION, file->format);
	return run(file, "BEGIN") && run(file, statement) && run(file, "COMMIT")
	           ? 0
	           : explain(file, sentence);
}

/* Whether this is all that was written, and note for the next start by what it can tell. */
static int look_at_age(struct file *file, bool sync, char *sentence)
{
	char boot[64], boot_before[64], inode[64], inode_before[64], sync_before[8], record[24];
	struct stat status;
	uint64_t random = 0;

	server_boot(boot, sizeof(boot));
	fstat(file->lock, &status);
	snprintf(inode, sizeof(inode), "%ju:%ju", (uintmax_t)status.st_dev,
	         (uintmax_t)status.st_ino);
	ask_note(file, "boot", boot_before, sizeof(boot_before));
	ask_note(file, "file", inode_before, sizeof(inode_before));
	ask_note(file, "sync", sync_before, sizeof(sync_before));
	ask_note(file, "number", file->number, sizeof(file->number));
	ask_note(file, "record", record, sizeof(record));
	file->journal.record_bytes = strtoll(record, NULL, 10);
	if (file->number[0] == '\0') {
		getrandom(&random, sizeof(random), 0);
		snprintf(file->number, sizeof(file->number), "%016" PRIx64, random);
	}
	file->journal.is_old =
	    !file->is_new && (strcmp(inode, inode_before) != 0 ||
	                      (sync_before[0] != 'f' && strcmp(boot, boot_before) != 0));
	return run(file, "BEGIN") && note(file, "boot", boot) && note(file, "file", inode) &&
	               note(file, "sync", sync ? "full" : "process") &&
	               note(file, "number", file->number) && run(file, "COMMIT")
	           ? 0
	           : explain(file, sentence);
}

static int open_database(struct file *file, bool sync, char *sentence)
{
	const struct {
		sqlite3_stmt **statement;
		const char *text;
	} statements[] = {
		{ &file->begin, "BEGIN IMMEDIATE" },
		{ &file->put, "REPLACE INTO rows VALUES (?, ?, ?)" },
		{ &file->take_away, "DELETE FROM rows WHERE key = ?" },
		{ &file->commit, "COMMIT" },
	};
	int result;

	if (sqlite3_open_v2(file->path, &file->database,
	                    SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX, NULL) != SQLITE_OK)
		return file->database == NULL ? server_say(sentence, ENOMEM, "out of memory")
		                              : explain(file, sentence);
	/* Somebody may look into it. */
	sqlite3_busy_timeout(file->database, 1000);
	result = look_at_format(file, sentence);
	if (result != 0)
		return result;
	/* What a failed sync left in the machine's memory alone is written anew. */
	if (!run(file, "PRAGMA journal_mode = WAL") || !run(file, "PRAGMA synchronous = FULL") ||
	    !run(file, "PRAGMA wal_checkpoint(TRUNCATE)"))
		return explain(file, sentence);
	result = look_at_age(file, sync, sentence);
	if (result != 0)
		return result;
	/* Without a sync each turn those of the log are felt: it may grow to 40 MB. */
	if (!sync && !run(file, "PRAGMA synchronous = NORMAL; PRAGMA wal_autocheckpoint = 10000"))
		return explain(file, sentence);
	for (size_t i = 0; i < sizeof(statements) / sizeof(statements[0]); i++)
		if (sqlite3_prepare_v3(file->database, statements[i].text, -1,
		                       SQLITE_PREPARE_PERSISTENT, statements[i].statement,
		                       NULL) != SQLITE_OK)
			return explain(file, sentence);
	return 0;
}

static void close_file(struct journal *journal)
{
	struct file *file = (struct file *)journal;

	sqlite3_finalize(file->begin);
	sqlite3_finalize(file->put);
	sqlite3_finalize(file->take_away);
	sqlite3_finalize(file->commit);
	sqlite3_close(file->database);
	if (file->lock >= 0)
		close(file->lock);
	free(file->path);
	free(file);
}

static int open_file(const char *path, const struct journal_wishes *wishes,
                     struct journal **journal, char *sentence)
{
	struct file *made = calloc(1, sizeof(*made));

	if (made == NULL)
		return server_say(sentence, ENOMEM, "out of memory");
	made->journal =
	    (struct journal){ .way = &journal_file_way, .wishes = *wishes, .due_ns = INT64_MAX };
	made->lock = -1;
	made->path = strdup(path);
	*journal = &made->journal;
	return 0;
}

static int acquire(struct journal *journal, char *sentence)
{
	struct file *file = (struct file *)journal;
	const int result = take_file(file, file->path, journal->wishes.standby, sentence);

	return result != 0 ? result : open_database(file, journal->wishes.sync, sentence);
}

static void identify(const struct journal *journal, char *text, size_t room_bytes)
{
	char boot[64];

	server_boot(boot, sizeof(boot));
	/* Where others have a host's name; so no library takes it for a process that has ended. */
	snprintf(text, room_bytes, "kept/%s/%s", boot, ((const struct file *)journal)->number);
}

/* ----- Rows ----- */

/* SQLite does not see a page that has changed on the disk. */
static int64_t sum_of(const char *key, const void *value, size_t size_bytes)
{
	const uint64_t sum =
	    dmonitor_digest(dmonitor_digest(0, key, strlen(key)), value, size_bytes);

	return (int64_t)(sum >> 1);
}

static int read_row(const struct file *file, sqlite3_stmt *statement, struct dmonitor_core *core,
                    char *sentence)
{
	const struct dmonitor_row row = { .key = (const char *)sqlite3_column_text(statement, 0),
		                          .value = sqlite3_column_blob(statement, 1),
		                          .value_bytes =
		                              (size_t)sqlite3_column_bytes(statement, 1) };
	int result = EINVAL;

	if (row.key != NULL &&
	    sum_of(row.key, row.value, row.value_bytes) == sqlite3_column_int64(statement, 2))
		result = dmonitor_core_read(core, &row);
	if (result == ENOMEM)
		return server_say(sentence, result, "out of memory while loading journal %s",
		                  file->path);
	return result == 0 ? 0
	                   : server_say(sentence, result,
	                                "journal %s is corrupt at row \"%s\"; restore it from a "
	                                "backup or choose a different --journal",
	                                file->path, row.key == NULL ? "" : row.key);
}

static int read_rows(struct journal *journal, struct dmonitor_core *core, char *sentence)
{
	struct file *file = (struct file *)journal;
	sqlite3_stmt *statement;
	int result = 0, step = SQLITE_DONE;

	if (sqlite3_prepare_v2(file->database, "SELECT key, value, sum FROM rows ORDER BY key", -1,
	                       &statement, NULL) != SQLITE_OK)
		return explain(file, sentence);
	while (result == 0 && (step = sqlite3_step(statement)) == SQLITE_ROW)
		result = read_row(file, statement, core, sentence);
	if (result == 0 && step != SQLITE_DONE)
		result = explain(file, sentence);
	sqlite3_finalize(statement);
	return result;
}

/* 0 or EIO. */
static int carry_out(sqlite3_stmt *statement)
{
	const int result = sqlite3_step(statement);

	sqlite3_reset(statement);
	return result == SQLITE_DONE ? 0 : EIO;
}

static int write_row(void *context, const struct dmonitor_row *row)
{
	const struct file *file = context;
	sqlite3_stmt *statement = row->value == NULL ? file->take_away : file->put;

	sqlite3_bind_text(statement, 1, row->key, -1, SQLITE_STATIC);
	if (row->value != NULL) {
		sqlite3_bind_blob64(statement, 2, row->value, row->value_bytes, SQLITE_STATIC);
		sqlite3_bind_int64(statement, 3, sum_of(row->key, row->value, row->value_bytes));
	}
	return carry_out(statement);
}

/* 0; or, with nothing written, ENOMEM, or EIO for an error of SQLite. */
static int try_to_write(struct file *file, const struct dmonitor_core *core, int64_t record_bytes)
{
	int result = carry_out(file->begin);
	char record[24];

	snprintf(record, sizeof(record), "%" PRId64, record_bytes);
	if (result == 0 && record_bytes != file->journal.record_bytes &&
	    !note(file, "record", record))
		result = EIO;
	if (result == 0 && dmonitor_core_format(core) > file->format) {
		char pragma[40];

		snprintf(pragma, sizeof(pragma), "PRAGMA user_version = %d",
		         dmonitor_core_format(core));
		result = run(file, pragma) ? 0 : EIO;
	}
	if (result == 0)
		result = dmonitor_core_changes(core, write_row, file);
	return result == 0 ? carry_out(file->commit) : result;
}

/* Whether it may go well once there is room, or somebody else has done with the file. */
static bool may_pass(const struct file *file, int result)
{
	const int error = sqlite3_errcode(file->database) & 0xff;
	const int of_system = sqlite3_system_errno(file->database);

	return result == ENOMEM || error == SQLITE_FULL || error == SQLITE_BUSY ||
	       error == SQLITE_NOMEM ||
	       (error == SQLITE_IOERR && (of_system == ENOSPC || of_system == EDQUOT));
}

static void write_changes(struct journal *journal, struct dmonitor_core *core, int64_t record_bytes)
{
	struct file *file = (struct file *)journal;
	int result;

	if (!dmonitor_core_changed(core))
		return;
	while ((result = try_to_write(file, core, record_bytes)) != 0) {
		const bool passes = may_pass(file, result);

		if (!file->troubled || !passes)
			fprintf(stderr, "monitor_server: cannot write %s: %s; %s\n", file->path,
			        result == ENOMEM ? strerror(result)
			                         : sqlite3_errmsg(file->database),
			        passes ? "retrying; clients get no replies until the write succeeds"
			               : "exiting; the unwritten changes were not acknowledged to "
			                 "any client");
		file->troubled = true;
		run(file, "ROLLBACK");
		if (!passes || journal_is_to_end())
			_exit(1);
		dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + AGAIN_NS);
	}
	file->troubled = false;
	if (dmonitor_core_format(core) > file->format)
		file->format = dmonitor_core_format(core);
	file->journal.record_bytes = record_bytes;
	dmonitor_core_written(core);
}

const struct journal_way journal_file_way = { .open = open_file,
	                                      .close = close_file,
	                                      .acquire = acquire,
	                                      .identity = identify,
	                                      .read = read_rows,
	                                      .write = write_changes };
