/* paragraph.h: text that is wrapped to fit a terminal. */
#ifndef DMONITOR_PARAGRAPH_H
#define DMONITOR_PARAGRAPH_H

#include <stdio.h>

enum { PARAGRAPH_WIDTH = 80 };

/* Print ${label} padded to ${indent} columns, then the formatted text, wrapped at spaces. Further
 * lines are indented to match. A number stays with the word after it, a key with its value, and no
 * word is broken. */
void paragraph_print(FILE *out, const char *label, int indent, const char *format, ...)
    __attribute__((format(printf, 4, 5)));

/* Print ${text} so that it cannot control a terminal; see utf8_next_shown(). */
void paragraph_put(FILE *out, const char *text);

#endif
