/* take_output.h: writes to stdout, and finds out what has safely arrived. */
#ifndef DMONITOR_TAKE_OUTPUT_H
#define DMONITOR_TAKE_OUTPUT_H

#include <stddef.h>

/* Whether stdout is a pipe or a socket, whose unread bytes vanish when the reader exits. */
bool take_output_has_reader(void);

/* Write ${text}, and wait until it is on disk or has been read. Returns an errno value. Even on
 * failure, *${arrived} is the number of bytes that are safe. */
int take_output_write(const char *text, size_t size_bytes, size_t *arrived);

#endif
