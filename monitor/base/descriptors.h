/* descriptors.h: file descriptors: the standard three, and how many more a program may have. */
#ifndef DMONITOR_DESCRIPTORS_H
#define DMONITOR_DESCRIPTORS_H

#include <stdbool.h>
#include <stdint.h>

/* See to it that no file or socket opened later becomes standard input, output or error, where
 * these were closed when the program started: to use them stays the error that it was. */
void descriptors_keep_standard(void);

/* Raise the limit of descriptors as far as this process may; what it is then. */
int64_t descriptors_raise(void);

/* How many a server of so many connections takes. */
int64_t descriptors_needed(int64_t connections);

/* The most connections of a server that may have ${limit} descriptors; 0: not one. */
int64_t descriptors_connections(int64_t limit);

/* Whether ${path} still names the file ${descriptor}. */
bool descriptors_is_same_file(const char *path, int descriptor);

#endif
