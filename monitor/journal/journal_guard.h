/* journal_guard.h: detects that a journal's files were replaced, truncated or deleted. SQLite would
 * keep writing to a deleted file, and would apply a leftover -wal file to any database of that
 * name.
 *
 * To tell a journal from a copy, the server "stamps" it: it sets WAL mode, and stores a large
 * random ID as the schema version. Copies made by SQLite lose the stamp, because .backup resets the
 * version and VACUUM INTO turns WAL mode off. */
#ifndef DMONITOR_JOURNAL_GUARD_H
#define DMONITOR_JOURNAL_GUARD_H

#include <limits.h>

#include "journal_database.h"

struct file_status {
	uint64_t device, inode, size_bytes; /* all 0: the file does not exist */
};

struct file_status guard_status(const char *path);

/* Put the directory entry of the open file ${path} on disk. Returns 0 or an errno value. */
int guard_sync_directory(const char *path, int descriptor);

/* Give the open file ${to} the owner and mode of ${from}, as far as this user is permitted to. */
void guard_copy_owner(int from, int to);

/* A journal's files as they were last seen. */
struct guard {
	const char *path;
	char real_path[PATH_MAX], wal_path[PATH_MAX + 4];
	char inode[NOTE_BYTES]; /* "DEVICE:INODE" of the main file */
	int descriptor;
	struct file_status main, wal;
	uint32_t version; /* SQLite's schema version; 0: the file is not in WAL mode */
};

/* Record the state of the journal's files. If SQLite has the journal open, pass a ${descriptor} of
 * it: with -1, this call opens and closes the file, which releases SQLite's POSIX locks. Returns 0
 * or an errno value; ESPIPE: not a regular file. */
int guard_init(struct guard *guard, const char *path, int descriptor);

bool guard_is_stamped(const struct guard *guard);

/* Give the database a stamp (a random schema version). It takes effect at the next checkpoint. */
bool guard_stamp(struct database *database);

/* Whether the -wal file was written for a different file. */
bool guard_has_foreign_wal(const struct guard *guard, struct database *database);

/* NULL, or what happened to the files since the last call, such as "was deleted". */
const char *guard_check(struct guard *guard, struct database *database);

void guard_note_commit(struct guard *guard);

#endif
