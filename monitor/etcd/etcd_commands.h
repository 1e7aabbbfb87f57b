/* etcd_commands.h: backup, restore and step-down for an etcd journal, as specified in journal.h. */
#ifndef DMONITOR_ETCD_COMMANDS_H
#define DMONITOR_ETCD_COMMANDS_H

#include "monitor/journal/journal.h"

int etcd_dump(struct journal *journal, dmonitor_row_function *take, void *context, int *format,
              char *sentence);
int etcd_replace(struct journal *journal, const struct dmonitor_core *core, char *sentence);
int etcd_step_down(struct journal *journal, char *sentence);

#endif
