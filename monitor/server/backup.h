/* backup.h: --backup and --restore. Both print a summary, or return an errno value and a sentence.
 */
#ifndef DMONITOR_BACKUP_H
#define DMONITOR_BACKUP_H

#include "monitor/journal/journal.h"
#include "server_options.h"

int backup_write(struct journal *journal, const struct server_options *options, char *sentence);
int backup_restore(struct journal *journal, const struct server_options *options, char *sentence);

#endif
