/* descriptors.h: the standard file descriptors, and the limit on open files. */
#ifndef DMONITOR_DESCRIPTORS_H
#define DMONITOR_DESCRIPTORS_H

#include <stdint.h>

/* If stdin, stdout or stderr is closed, occupy its descriptor so that no file or socket opened
 * later takes that number. Using the stream still fails with EBADF. */
void descriptors_keep_standard(void);

/* Raise the soft limit on open files to the hard limit, and return the limit now in effect. */
int64_t descriptors_raise(void);

int64_t descriptors_needed(int64_t connections);

/* The maximum number of connections that a server can have with ${limit} descriptors; may be 0. */
int64_t descriptors_connections(int64_t limit);

/* Whether ${path} still names the file that is open as ${descriptor}. */
bool descriptors_is_same_file(const char *path, int descriptor);

#endif
