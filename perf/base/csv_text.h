/* csv_text.h: what a file says, as UTF-8 whatever its encoding was. */
#ifndef PERF_CSV_TEXT_H
#define PERF_CSV_TEXT_H

#include <stdbool.h>
#include <stddef.h>

struct csv_text {
	char *bytes; /* without the mark, and with a '\0' behind them */
	size_t length;
	bool cut;       /* the file has more than the bytes that were wanted */
	bool converted; /* the file itself is not UTF-8 */
};

/**
 * csv_text_read(path, most_bytes, text):
 * Read ${path}, of which ${most_bytes} at most are wanted. Older code pages stay as they are.
 *
 * Owns     on 0 the caller frees ${text}->bytes.
 * Errors   EILSEQ  it is broken UTF-16 or UTF-32; any other errno value: it could not be read
 */
int csv_text_read(const char *path, size_t most_bytes, struct csv_text *text);

/* Replace a file's bytes in ${text} by UTF-8. Errors: EILSEQ; ENOMEM. */
int csv_text_decode(struct csv_text *text);

/* What ${text} is if it has the signature of another format, such as "compressed with gzip";
 * otherwise NULL. */
const char *csv_text_other_format(const char *text);

#endif
