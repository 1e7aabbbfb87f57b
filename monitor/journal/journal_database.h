/* journal_database.h: the SQLite format of journal files and backups. The table `rows` holds the
 * server's state. The table `server` holds "notes": name-value metadata about the file. */
#ifndef DMONITOR_JOURNAL_DATABASE_H
#define DMONITOR_JOURNAL_DATABASE_H

#include <limits.h>
#include <sqlite3.h>

#include "monitor/core/core.h"
#include "monitor/base/sentence.h"

/* Added to the format version while commits may be in the -log file, so that the loss of that file
 * is detected. */
enum { FORMAT_WITH_LOG = 100 };

/* How long a statement waits for another process. */
enum { DATABASE_TIMEOUT_MS = 1000 };

struct database {
	const char *path; /* for messages */
	char log_path[PATH_MAX + 4];
	bool stamped; /* when opened, the file had the ID that guard_stamp() writes */
	sqlite3 *sql;
	sqlite3_stmt *put, *remove;
	int format;       /* 0: the file is empty */
	int64_t core_sum; /* checksum of the row "core" as last written; each commit changes it */
};

enum database_mode {
	DATABASE_WRITE,
	DATABASE_WRITE_ALONE, /* without SQLite's locks, which conflict with flock(2) on NFS */
	DATABASE_READ,
	DATABASE_READ_MAIN,  /* ignore the -wal file */
	DATABASE_READ_ALONE, /* read without a -shm file; only safe while no server runs */
	DATABASE_READ_IDLE   /* read a file that has no writer, creating no -wal or -shm file */
};

/**
 * database_open(database, path, mode, sentence):
 * Open an existing file without changing it. Call database_close() even after an error.
 * Errors   EINVAL   the file is corrupt, or its -wal file belongs to a different file
 *          EEXIST   it is another program's database
 *          ENOTSUP  its format is too new
 *          others   it cannot be read
 */
int database_open(struct database *database, const char *path, enum database_mode mode,
                  char *sentence);
void database_close(struct database *database);

/* The errno value behind SQLite's last error, or 0; and a description of that error. */
int database_errno(const struct database *database);
const char *database_error(const struct database *database);

/* Describe SQLite's last error. Returns EINVAL if the file is corrupt, and EIO otherwise. */
int database_explain(const struct database *database, char *sentence);

__attribute__((format(printf, 2, 3))) bool database_run(struct database *database,
                                                        const char *format, ...);

/* The number that ${query} returns; -1 if it fails or returns no row. */
int64_t database_number(struct database *database, const char *query);

/* Run a prepared statement. Returns 0 or EIO. */
int database_step(sqlite3_stmt *statement);

enum { NOTE_BYTES = 64 };

/* Read the metadata entry ${name} into ${text} and return ${text}; "" if the entry is missing. */
const char *database_note(struct database *database, const char *name, char text[NOTE_BYTES]);
bool database_set_note(struct database *database, const char *name, const char *text);
bool database_set_number(struct database *database, const char *name, uint64_t number);

/* Copy the -wal file into the main file and empty it. A reader can make this fail. */
bool database_checkpoint(struct database *database, int timeout_ms);

/* In a transaction, create the tables if the file is empty, and prepare for database_put(). */
bool database_prepare(struct database *database);

/* Write or delete a row in the database ${context}. Returns 0 or EIO. */
int database_put(void *context, const struct dmonitor_row *row);

/* Pass all rows to ${take} in the order of their keys. If ${take} returns EINVAL, the row is
 * reported as corrupt; its other errors are returned without a sentence. */
int database_read(struct database *database, dmonitor_row_function *take, void *context,
                  char *sentence);

/* Whether `rows` is a WITHOUT ROWID table, as in release 0.2.0, which is slow for large values. */
bool database_has_old_layout(struct database *database);

/* Convert the old layout, or roll back and print a warning. All releases can use both layouts. */
void database_migrate(struct database *database);

#endif
