/*
 * journal_copy.h: writes a complete journal file, such as a backup. The file is private, and is
 * named PATH.partial until all of it is on disk. Functions return 0, or an errno value and a
 * sentence.
 */
#ifndef DMONITOR_JOURNAL_COPY_H
#define DMONITOR_JOURNAL_COPY_H

#include <limits.h>

#include "journal_database.h"

struct copy {
	struct database database; /* for database_put() and notes */
	char path[PATH_MAX], partial[PATH_MAX + 16];
	int lock; /* the locked new file, which keeps servers out; or -1 */
};

/* Delete the partial file of an interrupted copy, unless a process is still writing it. */
void copy_remove_leftover(const char *real_path);

/* Call copy_close() even after an error. It deletes a file that was not published. */
int copy_open(struct copy *copy, const char *path, char *sentence);
void copy_close(struct copy *copy);

/* Commit the rows, which have the given ${format}. */
int copy_finish(struct copy *copy, int format, char *sentence);

/* Rename the finished file, and delete the -wal and -shm files of the one that it replaces. */
int copy_publish(struct copy *copy, char *sentence);

/* Finish the copy_publish() of a server that has crashed while it rewrote its own journal. */
int copy_complete_rewrite(const char *path, char *sentence);

/* Create a second name for the journal that the copy will replace, if it is not empty, and report
 * that name on stderr. The new file gets that journal's owner. */
int copy_keep_previous(struct copy *copy, bool with_logs, char *sentence);

#endif
