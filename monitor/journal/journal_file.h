/* journal_file.h: the state of a journal file that is in use. Only for this directory. */
#ifndef DMONITOR_JOURNAL_FILE_H
#define DMONITOR_JOURNAL_FILE_H

#include "journal_guard.h"
#include "journal_recovery.h"
#include "journal_way.h"

/* The disk space at the last fold. Start with all members zero. */
struct space {
	int64_t quota_bytes, share_bytes;
	int64_t stored_bytes;   /* of the core's items and variables */
	int64_t admitted_bytes; /* since then */
	bool wal_is_too_large, copy_fits;
	int64_t warning_ns, vacuum_ns, reader_ns; /* the earliest times of the next attempts */
};

struct file {
	struct journal journal;
	int lock; /* the file itself; it stays open, as a close(2) would end SQLite's locks on it */
	struct database database;
	struct guard guard;
	struct log log;
	struct space space;
	size_t max_unfolded; /* objects */
	int64_t check_ns;    /* when an append next checks the files */
	sqlite3_stmt *begin, *commit, *read_sum;
	int64_t committed_sum;   /* of the row "core"; -1: there is none yet */
	char number[NOTE_BYTES]; /* random, of the server */
	bool stale; /* the file is marked as old until a commit has terminated its sessions */
	char path[];
};

/* Create the log, mark the file as having one, and prepare for commit_write(). */
int commit_open(struct file *file, char *sentence);

/* With ${tidy}, remove the mark and the log if that loses nothing. */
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
