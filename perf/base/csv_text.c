/* csv_text.c: loads a text file. It does not use mmap(), because the file may be a pipe. */
#include "csv_text.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>

#include "encoding.h"

enum { CHUNK_BYTES = 1 << 16, LINE_BYTES_MAX = 16 << 20, STREAM_BYTES_MAX = 1 << 30 };

static int read_bytes(FILE *file, size_t max_bytes, struct csv_text *text)
{
	struct stat status;
	const bool may_be_endless = fstat(fileno(file), &status) != 0 || !S_ISREG(status.st_mode);
	size_t room = 0, line_bytes = 0;
	size_t got = 1;
	while (got > 0 && text->length < max_bytes) {
		if (text->length == room) {
			room = room > 0 ? 2 * room : CHUNK_BYTES;
			char *larger = realloc(text->bytes, room + 1);
			if (larger == NULL)
				return ENOMEM;
			text->bytes = larger;
		}

		char *chunk = text->bytes + text->length;
		got = fread(chunk, 1, MIN(room - text->length, CHUNK_BYTES), file);
		text->length += got;

		const bool ends_line =
		    memchr(chunk, '\n', got) != NULL || memchr(chunk, '\r', got) != NULL;
		line_bytes = ends_line ? 0 : line_bytes + got;
		if (line_bytes > LINE_BYTES_MAX)
			return EMSGSIZE;
		if (may_be_endless && text->length >= STREAM_BYTES_MAX)
			return EFBIG;
	}
	text->bytes[text->length] = '\0';
	return ferror(file) ? errno : 0;
}

int csv_text_decode(struct csv_text *text)
{
	struct csv_text made = { .bytes = NULL };
	if (strnlen(text->bytes, 2) == 2 && (unsigned char)text->bytes[0] < 0x80 &&
	    memchr(text->bytes, 0xb5, text->length) == NULL)
		return 0; /* no byte order mark, UTF-16 or micro sign: nothing to convert */
	const int failure = encoding_to_utf8(text->bytes, text->length, &made.bytes, &made.length);
	if (failure != 0)
		return failure;
	/* Removing only a byte order mark does not count as a conversion. */
	made.converted =
	    made.length > text->length ||
	    memcmp(text->bytes + text->length - made.length, made.bytes, made.length) != 0;
	free(text->bytes);
	*text = made;
	return 0;
}

int csv_text_read(const char *path, size_t max_bytes, struct csv_text *text)
{
	struct csv_text read = { .bytes = NULL };
	FILE *file = fopen(path, "re");
	if (file == NULL)
		return errno;
	int failure = read_bytes(file, max_bytes, &read);
	fclose(file);
	if (failure == 0 && (failure = csv_text_decode(&read)) == 0)
		*text = read;
	else
		free(read.bytes);
	return failure;
}

const char *csv_text_other_format(const char *text)
{
	static const struct {
		const char *beginning, *format;
	} formats[] = { { "PK\3\4", "a workbook or ZIP archive" },
		        { "\xd0\xcf\x11\xe0", "an Excel .xls workbook" },
		        { "\x1f\x8b", "compressed with gzip" },
		        { "\x28\xb5\x2f\xfd", "compressed with zstd" },
		        { "\3757zXZ", "compressed with xz" },
		        { "BZh91AY", "compressed with bzip2" },
		        { "PAR1\x15", "a Parquet file" },
		        { "{\"", "JSON" },
		        { "[{", "JSON" } };
	for (size_t i = 0; i < sizeof(formats) / sizeof(formats[0]); i++) {
		if (strncmp(text, formats[i].beginning, strlen(formats[i].beginning)) == 0)
			return formats[i].format;
	}
	return NULL;
}
