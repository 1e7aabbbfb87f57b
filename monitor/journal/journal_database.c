/* journal_database.c: opens a journal's SQLite database; reads and writes rows and metadata. */
#include "journal_database.h"

#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "monitor/wire/wire_text.h"
#include "monitor/transport/server_log.h"
#include "journal_guard.h"

/* The application_id that identifies an SQLite file as a journal: "dmon" in ASCII. */
enum { APPLICATION = 0x646d6f6e };

#define ROW_COLUMNS "(key TEXT PRIMARY KEY, value BLOB, sum INTEGER)"

bool database_run(struct database *database, const char *format, ...)
{
	char statements[512];
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(statements, sizeof(statements), format, arguments);
	va_end(arguments);
	return sqlite3_exec(database->sql, statements, NULL, NULL, NULL) == SQLITE_OK;
}

int64_t database_number(struct database *database, const char *query)
{
	sqlite3_stmt *statement;
	int64_t number = -1;

	if (sqlite3_prepare_v2(database->sql, query, -1, &statement, NULL) != SQLITE_OK)
		return -1;
	if (sqlite3_step(statement) == SQLITE_ROW)
		number = sqlite3_column_int64(statement, 0);
	sqlite3_finalize(statement);
	return number;
}

int database_step(sqlite3_stmt *statement)
{
	const int result = sqlite3_step(statement);

	sqlite3_reset(statement);
	return result == SQLITE_DONE ? 0 : EIO;
}

const char *database_note(struct database *database, const char *name, char text[NOTE_BYTES])
{
	sqlite3_stmt *statement;

	text[0] = '\0';
	if (sqlite3_prepare_v2(database->sql, "SELECT value FROM server WHERE name = ?", -1,
	                       &statement, NULL) != SQLITE_OK)
		return text;
	sqlite3_bind_text(statement, 1, name, -1, SQLITE_STATIC);
	if (sqlite3_step(statement) == SQLITE_ROW && sqlite3_column_text(statement, 0) != NULL)
		snprintf(text, NOTE_BYTES, "%s", (const char *)sqlite3_column_text(statement, 0));
	sqlite3_finalize(statement);
	return text;
}

bool database_set_note(struct database *database, const char *name, const char *text)
{
	sqlite3_stmt *statement;
	bool done;

	if (sqlite3_prepare_v2(database->sql, "REPLACE INTO server VALUES (?, ?)", -1, &statement,
	                       NULL) != SQLITE_OK)
		return false;
	sqlite3_bind_text(statement, 1, name, -1, SQLITE_STATIC);
	sqlite3_bind_text(statement, 2, text, -1, SQLITE_STATIC);
	done = sqlite3_step(statement) == SQLITE_DONE;
	sqlite3_finalize(statement);
	return done;
}

bool database_set_number(struct database *database, const char *name, uint64_t number)
{
	char digits[DMONITOR_DIGITS_BYTES];

	return database_set_note(database, name, dmonitor_digits(number, digits));
}

bool database_checkpoint(struct database *database, int timeout_ms)
{
	bool done;

	sqlite3_busy_timeout(database->sql, timeout_ms);
	done = database_number(database, "PRAGMA wal_checkpoint(TRUNCATE)") == 0;
	sqlite3_busy_timeout(database->sql, DATABASE_TIMEOUT_MS);
	return done;
}

/* Return the last errno of the main or -wal file, as chosen by the SQLITE_FCNTL_* ${pointer}. */
static int last_errno(const struct database *database, int pointer)
{
	sqlite3_file *file = NULL;
	int error = 0;

	sqlite3_file_control(database->sql, NULL, pointer, (void *)&file);
	if (file != NULL && file->pMethods != NULL)
		file->pMethods->xFileControl(file, SQLITE_FCNTL_LAST_ERRNO, &error);
	return error;
}

int database_errno(const struct database *database)
{
	const int code = sqlite3_errcode(database->sql) & 0xff;
	const int error = sqlite3_system_errno(database->sql);

	/* SQLite reports a read that fails with EIO as corruption. */
	if (code == SQLITE_CORRUPT && (last_errno(database, SQLITE_FCNTL_FILE_POINTER) == EIO ||
	                               last_errno(database, SQLITE_FCNTL_JOURNAL_POINTER) == EIO))
		return EIO;
	if (code != SQLITE_IOERR)
		return 0;
	/* After a failed COMMIT, SQLite reports no errno, so get that of the -wal file. */
	return error != 0 ? error : last_errno(database, SQLITE_FCNTL_JOURNAL_POINTER);
}

const char *database_error(const struct database *database)
{
	const int error = database_errno(database);

	return error != 0 ? strerror(error) : sqlite3_errmsg(database->sql);
}

int database_explain(const struct database *database, char *sentence)
{
	const int error = sqlite3_errcode(database->sql) & 0xff;

	/* Here SQLITE_OK means that a row is missing, and SQLITE_ERROR that a table is. */
	if (error == SQLITE_OK || error == SQLITE_ERROR || error == SQLITE_NOTADB ||
	    (error == SQLITE_CORRUPT && database_errno(database) == 0))
		return server_say(
		    sentence, EINVAL,
		    "%s is corrupt or is not a monitor_server journal; check the path, or "
		    "use --restore with an intact, uncompressed backup",
		    database->path);
	return server_say(sentence, EIO, "cannot use %s: %s%s", database->path,
	                  database_error(database),
	                  error == SQLITE_FULL ? "; free some space, or use a larger volume "
	                                         "(--backup and --restore move a journal)"
	                                       : "");
}

/* ----- Opening ----- */

/* Open the database by URI. Percent-encode the whole path, so that no character is special. */
static bool connect_to(struct database *database, const char *real_path, const char *parameter)
{
	struct dmonitor_text uri = { .length = 0 };
	int result = SQLITE_NOMEM;

	dmonitor_text_print(&uri, "file:");
	for (const char *at = real_path; *at != '\0'; at++)
		dmonitor_text_print(&uri, "%%%02x", (unsigned char)*at);
	dmonitor_text_print(&uri, "?%s", parameter);
	if (!uri.failed)
		result = sqlite3_open_v2(
		    uri.bytes, &database->sql,
		    SQLITE_OPEN_READWRITE | SQLITE_OPEN_URI | SQLITE_OPEN_NOMUTEX, NULL);
	dmonitor_text_fini(&uri);
	if (result != SQLITE_OK)
		return false;
	sqlite3_busy_timeout(database->sql, DATABASE_TIMEOUT_MS);
	/* Do not checkpoint on close: the -wal file may belong to a different database. */
	sqlite3_db_config(database->sql, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, NULL);
	return true;
}

static int check_format(struct database *database, char *sentence)
{
	/* Stop at the first failed query, because another would overwrite SQLite's error code. */
	const int64_t pages = database_number(database, "PRAGMA page_count");
	const int64_t application =
	    pages < 0 ? -1 : database_number(database, "PRAGMA application_id");
	const int64_t version =
	    application == -1 ? -1 : database_number(database, "PRAGMA user_version");
	const int64_t format = version / FORMAT_WITH_LOG == 1 ? version % FORMAT_WITH_LOG : version;

	if (format < 0)
		return database_explain(database, sentence);
	if (pages > 0 && application != APPLICATION)
		return server_say(sentence, EEXIST,
		                  "%s is another program's database; check the path",
		                  database->path);
	if (format > DMONITOR_JOURNAL_FORMAT)
		return server_say(sentence, ENOTSUP,
		                  "journal %s has format version %" PRId64
		                  ", but this monitor_server supports only versions up to %d; use "
		                  "a newer release",
		                  database->path, format, DMONITOR_JOURNAL_FORMAT);
	database->format = pages > 0 && format == 0 ? 1 : (int)format;
	return 0;
}

int database_open(struct database *database, const char *path, enum database_mode mode,
                  char *sentence)
{
	struct guard files;
	const int result = guard_init(&files, path, -1);
	const char *const parameters[] = {
		[DATABASE_WRITE] = "mode=rw",
		[DATABASE_WRITE_ALONE] = "nolock=1",
		[DATABASE_READ] = "mode=ro",
		[DATABASE_READ_MAIN] = "mode=ro&immutable=1",
		[DATABASE_READ_ALONE] =
		    files.wal.size_bytes > 0 ? "mode=ro&vfs=unix-none" : "mode=ro&immutable=1",
		[DATABASE_READ_IDLE] = files.wal.size_bytes > 0 ? "mode=ro" : "mode=ro&immutable=1",
	};

	*database = (struct database){ .path = path };
	if (result != 0)
		return server_say(sentence, result, "cannot read %s: %s", path,
		                  result == ESPIPE ? "not a regular file" : strerror(result));
	snprintf(database->log_path, sizeof(database->log_path), "%s-log", files.real_path);
	database->stamped = guard_is_stamped(&files);
	if (!connect_to(database, files.real_path, parameters[mode]) ||
	    (mode == DATABASE_READ_ALONE &&
	     !database_run(database, "PRAGMA locking_mode = EXCLUSIVE")))
		return database_explain(database, sentence);
	if (mode != DATABASE_READ_MAIN && guard_has_foreign_wal(&files, database))
		return server_say(
		    sentence, EINVAL,
		    "%s was deleted, replaced, truncated or corrupted, and %s is left over from "
		    "the previous journal; move the -wal file aside to use the new file without "
		    "its changes, or use --restore",
		    path, files.wal_path);
	return check_format(database, sentence);
}

void database_close(struct database *database)
{
	sqlite3_finalize(database->put);
	sqlite3_finalize(database->remove);
	sqlite3_close(database->sql);
	*database = (struct database){ .path = database->path };
}

bool database_prepare(struct database *database)
{
	if (database->format == 0) {
		if (!database_run(
		        database,
		        "PRAGMA application_id = %d;"
		        "CREATE TABLE server (name TEXT PRIMARY KEY, value) WITHOUT ROWID;"
		        "CREATE TABLE rows " ROW_COLUMNS,
		        APPLICATION))
			return false;
		database->format = 1;
	}
	/* Use an upsert, because REPLACE would also rewrite the row's index entry. */
	return sqlite3_prepare_v2(database->sql,
	                          "INSERT INTO rows VALUES (?1, ?2, ?3) ON CONFLICT (key) DO "
	                          "UPDATE SET value = ?2, sum = ?3",
	                          -1, &database->put, NULL) == SQLITE_OK &&
	       sqlite3_prepare_v2(database->sql, "DELETE FROM rows WHERE key = ?", -1,
	                          &database->remove, NULL) == SQLITE_OK;
}

/* ----- Rows ----- */

/* Return the checksum to store with ${row}. SQLite itself does not detect corrupted data. */
static int64_t sum_of(const struct dmonitor_row *row)
{
	const uint64_t key_sum = dmonitor_digest(0, row->key, strlen(row->key));

	return (int64_t)(dmonitor_digest(key_sum, row->value, row->value_bytes) >> 1);
}

int database_put(void *context, const struct dmonitor_row *row)
{
	struct database *database = context;
	sqlite3_stmt *statement = row->value == NULL ? database->remove : database->put;

	sqlite3_bind_text(statement, 1, row->key, -1, SQLITE_STATIC);
	if (row->value != NULL) {
		const int64_t sum = sum_of(row);

		sqlite3_bind_blob64(statement, 2, row->value, row->value_bytes, SQLITE_STATIC);
		sqlite3_bind_int64(statement, 3, sum);
		if (strcmp(row->key, "core") == 0)
			database->core_sum = sum;
	}
	return database_step(statement);
}

int database_read(struct database *database, dmonitor_row_function *take, void *context,
                  char *sentence)
{
	sqlite3_stmt *statement;
	int result = 0, step = SQLITE_DONE;

	if (sqlite3_prepare_v2(database->sql, "SELECT key, value, sum FROM rows ORDER BY key", -1,
	                       &statement, NULL) != SQLITE_OK)
		return database_explain(database, sentence);
	while (result == 0 && (step = sqlite3_step(statement)) == SQLITE_ROW) {
		const char *key = (const char *)sqlite3_column_text(statement, 0);
		const void *value = sqlite3_column_blob(statement, 1);
		const struct dmonitor_row row = {
			key == NULL ? "" : key, value == NULL ? "" : value,
			value == NULL ? 0 : (size_t)sqlite3_column_bytes(statement, 1)
		};

		result = sum_of(&row) == sqlite3_column_int64(statement, 2) ? take(context, &row)
		                                                            : EINVAL;
		if (result == EINVAL)
			server_say(
			    sentence, result,
			    "%s is corrupt at row \"%s\"; use --restore with an intact backup",
			    database->path, row.key);
	}
	if (result == 0 && step != SQLITE_DONE)
		result = database_explain(database, sentence);
	sqlite3_finalize(statement);
	return result;
}

/* ----- Migration ----- */

bool database_has_old_layout(struct database *database)
{
	return database_number(database, "SELECT 1 FROM sqlite_master WHERE name = 'rows' AND sql "
	                                 "LIKE '%WITHOUT ROWID%'") == 1;
}

void database_migrate(struct database *database)
{
	enum { SLOW_PAGES = 5000 };

	if (database_number(database, "PRAGMA page_count") > SLOW_PAGES)
		server_print(LOG_NOTES, "converting journal %s to the current layout",
		             database->path);
	if (!database_run(database,
	                  "BEGIN IMMEDIATE; CREATE TABLE converted " ROW_COLUMNS ";"
	                  "INSERT INTO converted SELECT key, value, sum FROM rows;"
	                  "DROP TABLE rows; ALTER TABLE converted RENAME TO rows; COMMIT")) {
		server_print(LOG_WARNS,
		             "warning: cannot convert journal %s: %s; large values will "
		             "slow the server until a later start converts it",
		             database->path, sqlite3_errmsg(database->sql));
		database_run(database, "ROLLBACK");
	}
	database_checkpoint(database, DATABASE_TIMEOUT_MS);
}
