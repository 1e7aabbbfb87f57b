/* shell_quote.h: shell quoting, for messages that contain a command for the user to paste. */
#ifndef DMONITOR_SHELL_QUOTE_H
#define DMONITOR_SHELL_QUOTE_H

#include <stddef.h>

/* Enough room to quote any word of ${length} bytes. */
#define SHELL_QUOTE_BYTES(length) (20 * (length) + 3)

/* Write ${word} into ${text}, quoted if necessary, so that a POSIX shell reads it as one literal
 * word. Returns ${text}, which is truncated to fit ${room_bytes}. */
const char *dmonitor_shell_quote(const char *word, char *text, size_t room_bytes);

#endif
