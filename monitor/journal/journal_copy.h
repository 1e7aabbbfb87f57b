/* journal_copy.h: writes a complete journal file, such as a backup. The file has mode 0600, and is
 * named PATH.partial until all of it is on disk. Functions return 0, or an errno value with a
 * message in ${sentence}. */
#ifndef DMONITOR_JOURNAL_COPY_H
#define DMONITOR_JOURNAL_COPY_H

#include <limits.h>

#include "journal_database.h"

struct copy {
	struct database database; /* the new file, for the caller to fill */
	char path[PATH_MAX], partial[PATH_MAX + 16];
	int lock; /* descriptor of the new file, locked to keep servers out; or -1 */
};

/* Delete the partial file of an interrupted copy, unless a process is still writing it. */
void copy_remove_leftover(const char *real_path);

/* Call copy_close() even if copy_open() fails. It deletes the file unless copy_publish() ran. */
int copy_open(struct copy *copy, const char *path, char *sentence);
void copy_close(struct copy *copy);

/* Store the ${format} version, commit the rows, and sync the file to disk. */
int copy_finish(struct copy *copy, int format, char *sentence);

/* Rename the finished file, and delete the -wal and -shm files of the one that it replaces. */
int copy_publish(struct copy *copy, char *sentence);

/* If a server crashed in copy_publish() just after the rename, delete the old -wal file now. */
int copy_complete_rewrite(const char *path, char *sentence);

/* Preserve the journal that the copy will replace as PATH.replaced-N, unless it is empty, and
 * report that name on stderr. The new file gets that journal's owner. */
int copy_keep_previous(struct copy *copy, bool with_logs, char *sentence);

#endif
