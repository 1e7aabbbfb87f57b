/* journal_file.h: the state of a journal file that is in use. Only for this directory. */
#ifndef DMONITOR_JOURNAL_FILE_H
#define DMONITOR_JOURNAL_FILE_H

#include "journal_guard.h"
#include "journal_recovery.h"
#include "journal_backend.h"

/* The disk space at the last fold. Start with all members zero. */
struct space {
	int64_t quota_bytes, share_bytes;
	int64_t item_bytes, variable_bytes; /* as the core counts them */
	int64_t admitted_bytes;             /* admitted since the last fold */
	bool wal_is_too_large, copy_fits;
	int64_t refusal_ns, reader_ns; /* the earliest times of the next warnings */
	int64_t vacuum_ns, move_ns;    /* the earliest times of the next vacuum and move */
};

struct file {
	struct journal journal;
	int lock; /* the locked journal; closing it would also release SQLite's locks */
	struct database database;
	struct guard guard;
	struct log log;
	struct space space;
	size_t max_unfolded; /* number of changed objects that forces a fold */
	int64_t check_ns;    /* when an append next checks the files */
	sqlite3_stmt *begin, *commit, *read_sum;
	int64_t committed_sum;   /* checksum of the row "core"; -1: there is none yet */
	char number[NOTE_BYTES]; /* the random part of the server's identity */
	bool stale; /* the file is marked as old until a commit has terminated its sessions */
	char path[];
};

/**
 * journal_lock(path, wait, descriptor, sentence):
 * Lock the file, and create it if necessary. *${descriptor} is -1 or the result of an earlier call,
 * and the caller closes it even after an error. With ${wait}, the call blocks for up to 0.1 s.
 * Errors   EBUSY   another process has the lock
 *          others  with a ${sentence}
 */
int journal_lock(const char *path, bool wait, int *descriptor, char *sentence);

/* If the lock is unreliable, print a warning, or refuse a standby: false, with a ${sentence}. */
bool journal_check_lock(const struct file *file, char *sentence);

/* Whether a new log reveals that a second server has started despite an unreliable lock. */
bool journal_has_rival(const struct file *file);

/* Create the log, mark the file as having one, and prepare for commit_write(). */
int commit_open(struct file *file, char *sentence);

/* Close the files. With ${tidy}, also delete an empty log and clear FORMAT_WITH_LOG. */
void commit_close(struct file *file, bool tidy);

/* See journal_write(). Returns NULL, or what happened to the files; nothing is written then. */
const char *commit_write(struct file *file, struct dmonitor_core *core, int64_t record_bytes);

/* Copy the -wal file into the main file and empty it, unless a reader prevents that. */
bool space_checkpoint(struct file *file, int timeout_ms);

/* After a fold, keep the server's own files from filling the volume. If the fold has failed because
 * the volume is ${full}, free all they can spare. */
void space_fit(struct file *file, const struct dmonitor_core *core, bool full);

/* After a commit: whether the journal must move to a new file, because a reader does not finish. */
bool space_is_held_by_reader(struct file *file);

/* See journal_admit(). */
int space_admit(struct journal *journal, const struct dmonitor_core *core,
                const struct dmonitor_request *request);

#endif
