/* csv_text.h: reads a text file into memory and converts it to UTF-8. */
#ifndef PERF_CSV_TEXT_H
#define PERF_CSV_TEXT_H

#include <stdbool.h>
#include <stddef.h>

struct csv_text {
	char *bytes; /* NUL-terminated, without a byte order mark */
	size_t length;
	bool converted; /* the file itself is not UTF-8 */
};

/**
 * csv_text_read(path, max_bytes, text):
 * Read ${path}, and stop once ${max_bytes} are read. Legacy code pages are not converted.
 *
 * Owns     on 0 the caller frees ${text}->bytes.
 * Errors   EILSEQ    invalid UTF-16 or UTF-32
 *          EMSGSIZE  a line is longer than 16 MiB
 *          EFBIG     a pipe or a device has delivered 1 GiB
 *          others    the read failed
 */
int csv_text_read(const char *path, size_t max_bytes, struct csv_text *text);

/* Convert the raw bytes in ${text} to UTF-8. Errors: EILSEQ; ENOMEM. */
int csv_text_decode(struct csv_text *text);

/* Name the file's format from its signature, such as "compressed with gzip", or return NULL. */
const char *csv_text_other_format(const char *text);

#endif
