/* encoding.h: text is UTF-8, unless it begins with the byte order mark of UTF-16 or UTF-32, as the
 * files of Notepad and Windows PowerShell may. */
#ifndef PERF_ENCODING_H
#define PERF_ENCODING_H

#include <stddef.h>

#define ENCODING_NUL_ADVICE                                                                        \
	"a NUL byte; if the file is UTF-16 without a byte order mark, save it as UTF-8"

/* Whether ${bytes} begin with the byte order mark of UTF-16 or UTF-32. */
bool encoding_is_foreign(const char *bytes, size_t length);

/**
 * encoding_to_utf8(text, length):
 * Convert the allocated, NUL-terminated *${text} of *${length} bytes as its byte order mark
 * requires, and remove the mark. Text without a mark stays unchanged, even if it is not valid
 * UTF-8.
 *
 * Owns     *${text} may be freed and replaced. The caller frees it, also after an error.
 * Errors   EILSEQ  invalid UTF-16 or UTF-32, or this system cannot convert it
 *          ENOMEM
 */
int encoding_to_utf8(char **text, size_t *length);

#endif
