/* standard_output.h: detects write errors on stdout, and separates results from other output. */
#ifndef DMONITOR_STANDARD_OUTPUT_H
#define DMONITOR_STANDARD_OUTPUT_H

#include <stdio.h>

/* Flush stdout. Returns 0, or the errno value of a failed write, such as EPIPE, EBADF or ENOSPC.
 * After a failure, every later call returns the same error. */
int standard_output_flush(void);

/* Return a new stream on the original standard output, and redirect stdout to stderr. On failure,
 * return NULL and set errno. */
FILE *standard_output_take(void);

#endif
