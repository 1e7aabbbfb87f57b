/* backup.h: --backup and --restore. Both print a summary, or return an error and its message. */
#ifndef DMONITOR_BACKUP_H
#define DMONITOR_BACKUP_H

#include "journal.h"

int backup_write(struct journal *journal, const char *path, char *sentence);
int backup_restore(struct journal *journal, const char *journal_path, const char *path,
                   char *sentence);

#endif
