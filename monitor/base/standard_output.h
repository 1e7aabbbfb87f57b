/*
 * standard_output.h: what becomes of what a program prints: the disk may be full, whoever reads it
 * may have had enough, and it may have been closed from the beginning.
 */
#ifndef DMONITOR_STANDARD_OUTPUT_H
#define DMONITOR_STANDARD_OUTPUT_H

#include <stdio.h>

/* See that all that was printed has left. 0, or why something has not: EPIPE where nobody reads any
 * more, EBADF where it was closed from the beginning, ENOSPC ...; from then on always the same. */
int standard_output_flush(void);

/* Return a new stream for standard output, and send what is printed on stdout to stderr from now
 * on. NULL with errno set. */
FILE *standard_output_take(void);

#endif
