/* encoding.h: converts text to UTF-8. This is needed because Notepad and Windows PowerShell write
 * UTF-16, or UTF-8 with a byte order mark. */
#ifndef PERF_ENCODING_H
#define PERF_ENCODING_H

#include <stddef.h>

/**
 * encoding_to_utf8(bytes, length, text, text_bytes):
 * Convert ${bytes} to a NUL-terminated *${text} of *${text_bytes}, without a byte order mark.
 * UTF-16 and UTF-32 are detected by that mark, and UTF-16 also by its zero bytes. Other text is
 * copied unchanged, except that the unit µs of a legacy code page is converted.
 *
 * Owns     on 0 the caller frees *${text}.
 * Errors   EILSEQ  UTF-16 or UTF-32 that is broken, or that this system cannot convert
 *          ENOMEM
 */
int encoding_to_utf8(const char *bytes, size_t length, char **text, size_t *text_bytes);

#endif
