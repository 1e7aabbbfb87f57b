/* journal_lock.h: the lock that makes a process the only writer of a journal file. */
#ifndef DMONITOR_JOURNAL_LOCK_H
#define DMONITOR_JOURNAL_LOCK_H

#include <stdbool.h>

/**
 * journal_lock(path, wait, descriptor, sentence):
 * Lock the file, and create it if necessary. *${descriptor} is -1 or the result of an earlier call,
 * and the caller closes it even after an error. With ${wait}, the call blocks for up to 0.1 s.
 * Errors   EBUSY   another process has the lock
 *          others  with a ${sentence}
 */
int journal_lock(const char *path, bool wait, int *descriptor, char *sentence);

#endif
