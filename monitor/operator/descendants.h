/* descendants.h: the processes that a process has started, and those that these have. */
#ifndef DMONITOR_DESCENDANTS_H
#define DMONITOR_DESCENDANTS_H

#include <stdbool.h>
#include <sys/types.h>

/* Have orphans among them become this process's own children: so none gets away. */
void descendants_adopt(void);

/* Whether this process is one of ${ancestor}'s. */
bool descendants_have_us(pid_t ancestor);

/* Send the signal ${number} to all descendants of this process, except those in ${spared}. */
void descendants_signal(int number, const pid_t *spared, size_t spared_count);

#endif
