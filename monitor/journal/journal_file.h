/* journal_file.h: the state of a journal file that is in use. Only for this directory. */
#ifndef DMONITOR_JOURNAL_FILE_H
#define DMONITOR_JOURNAL_FILE_H

#include "journal_guard.h"
#include "journal_recovery.h"
#include "journal_backend.h"
#include "journal_reserve.h"

/* Disk space accounting, which space_fit() updates. Initialise all members to zero. */
struct space {
	int64_t quota_bytes, share_bytes, free_bytes;
	int64_t item_bytes, variable_bytes; /* from dmonitor_core_totals() */
	int64_t admitted_bytes;             /* reserved by space_admit() since the last update */
	struct reserve reserve;
	bool wal_is_too_large, copy_fits;
	int64_t refusal_ns, reader_ns; /* the earliest times of the next warnings */
	int64_t vacuum_ns, move_ns;    /* earliest next VACUUM, and next move to a new file */
};

struct file {
	struct journal journal;
	int lock; /* descriptor for flock(2); closing it would also release SQLite's locks */
	struct database database;
	struct guard guard;
	struct log log;
	struct space space;
	size_t max_unfolded; /* merge the log into the database above this many changed objects */
	int64_t check_ns;    /* when a commit next checks the files for damage */
	sqlite3_stmt *begin, *commit, *read_sum;
	int64_t committed_sum;   /* checksum of the row "core"; -1: there is none yet */
	char number[NOTE_BYTES]; /* the random part of the server's identity */
	/* the file may lack changes, and the end of its old sessions is not committed */
	bool stale;
	char path[];
};

/**
 * journal_lock(path, wait, descriptor, sentence):
 * Lock the file, and create it if necessary. *${descriptor} is -1 or the result of an earlier call,
 * and the caller closes it even after an error. With ${wait}, the call blocks for up to 0.1 s.
 * Errors   EBUSY   another process has the lock
 *          others  with a message in ${sentence}
 */
int journal_lock(const char *path, bool wait, int *descriptor, char *sentence);

/* Whether only this machine can use ${directory}, and file locks are reliable there. */
bool journal_is_local(const char *directory);

/* Warn if the file system's locks are unreliable. If a standby ${takes_over} without having seen
 * another server's lock, and such a server may be running, return false and a message instead. */
bool journal_check_lock(const struct file *file, bool takes_over, char *sentence);

/* If locks are unreliable, record in the -shared file that this process now holds the lock. */
void journal_note_holder(const struct file *file);

/* Whether a second server has replaced our -log file, which unreliable file locks can allow. */
bool journal_has_rival(const struct file *file);

/* Create the -log file, record its use in the database, and prepare for commit_write(). */
int commit_open(struct file *file, char *sentence);

/* Close the files. With ${tidy}, also delete an empty log and clear FORMAT_WITH_LOG. */
void commit_close(struct file *file, bool tidy);

/* Implement journal_write(). Returns NULL, or describes damage to the files and writes nothing. */
const char *commit_write(struct file *file, struct dmonitor_core *core, int64_t record_bytes);

/* Copy the -wal file into the main file and empty it, unless a reader prevents that. */
bool space_checkpoint(struct file *file, int timeout_ms);

/* Measure the free space after a database write, and limit the -log and -wal files to fit it. If
 * the write failed because the volume is ${full}, shrink both files as far as possible. */
void space_fit(struct file *file, const struct dmonitor_core *core, bool full);

/* Whether the journal must move to a new file, because a long read has bloated the -wal file. */
bool space_is_held_by_reader(struct file *file);

int space_admit(struct journal *journal, struct dmonitor_core *core,
                const struct dmonitor_request *request);

#endif
