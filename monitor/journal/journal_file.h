/* journal_file.h: the state of a journal file that is in use. Only for journal_{file,commit}.c. */
#ifndef DMONITOR_JOURNAL_FILE_H
#define DMONITOR_JOURNAL_FILE_H

#include "journal_guard.h"
#include "journal_recovery.h"
#include "journal_way.h"

struct file {
	struct journal journal;
	int lock; /* the file itself; it stays open, as a close(2) would end SQLite's locks on it */
	struct database database;
	struct guard guard;
	struct log log;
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

#endif
