/* trace_input.c: reads a log into memory. It uses inflate(), because gzread() silently ignores a
 * damaged gzip member after the first. */
#include "trace_input.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <zlib.h>

#define TOO_LARGE                                                                                  \
	"its text is larger than 1 GiB; select the rows or columns that you need with a pipe"

enum { CHUNK_BYTES = 1 << 16, LINE_BYTES_MAX = 16 << 20, TEXT_BYTES_MAX = 1 << 30 };

struct input {
	struct csv_text text;
	size_t room, line_bytes;
};

/* Append ${chunk} to the text; return an error message or NULL. If memory runs out, keep counting
 * bytes, so that an oversized log is still reported as too large. */
static const char *append(struct input *input, const unsigned char *chunk, size_t length)
{
	struct csv_text *text = &input->text;
	const bool ends =
	    memchr(chunk, '\n', length) != NULL || memchr(chunk, '\r', length) != NULL;
	input->line_bytes = ends ? 0 : input->line_bytes + length;
	if (input->line_bytes > LINE_BYTES_MAX)
		return "a line is longer than 16 MiB; a log needs one request per line";
	if (text->bytes != NULL && text->length + length >= input->room) {
		input->room += input->room / 4 + length;
		char *larger = realloc(text->bytes, input->room);
		if (larger == NULL)
			free(text->bytes);
		text->bytes = larger;
	}
	if (text->bytes != NULL)
		*(char *)mempcpy(text->bytes + text->length, chunk, length) = '\0';
	text->length += length;
	return text->length > TEXT_BYTES_MAX ? TOO_LARGE : NULL;
}

/* Decompress ${file}, whose first ${length} bytes have already been read into ${packed}. */
static const char *unpack(FILE *file, unsigned char *packed, size_t length, struct input *input)
{
	unsigned char chunk[CHUNK_BYTES];
	z_stream stream = { .next_in = packed, .avail_in = (uInt)length };
	const char *cause = NULL;
	int status = inflateInit2(&stream, 16 + MAX_WBITS);
	while (cause == NULL && (status == Z_OK || (status == Z_STREAM_END && stream.avail_in > 0 &&
	                                            inflateReset(&stream) == Z_OK))) {
		stream.next_out = chunk;
		stream.avail_out = CHUNK_BYTES;
		status = inflate(&stream, Z_NO_FLUSH);
		cause = append(input, chunk, CHUNK_BYTES - stream.avail_out);
		for (; status == Z_STREAM_END && stream.avail_in > 0 && *stream.next_in == 0;
		     stream.avail_in--)
			stream.next_in++; /* skip zero padding after a gzip member */
		if (stream.avail_in == 0)
			stream.avail_in =
			    (uInt)fread(stream.next_in = packed, 1, CHUNK_BYTES, file);
	}
	(void)inflateEnd(&stream);
	return cause != NULL || status == Z_STREAM_END ? cause
	       : status == Z_MEM_ERROR                 ? strerror(ENOMEM)
	       : status == Z_BUF_ERROR
	           ? "the gzip data is truncated; copy the file again"
	           : "the gzip data is corrupt, or other data follows it; check it with gzip -t";
}

const char *trace_input_read(FILE *file, struct csv_text *text)
{
	unsigned char chunk[CHUNK_BYTES];
	struct stat status;
	if (fstat(fileno(file), &status) == 0 && status.st_size > TEXT_BYTES_MAX)
		return TOO_LARGE;
	struct input input = { .text.bytes = calloc(1, 1), .room = 1 };
	const char *cause = NULL;
	size_t length = fread(chunk, 1, CHUNK_BYTES, file);
	if (length >= 2 && chunk[0] == 0x1f && chunk[1] == 0x8b)
		cause = unpack(file, chunk, length, &input);
	else
		while ((cause = append(&input, chunk, length)) == NULL && length == CHUNK_BYTES)
			length = fread(chunk, 1, CHUNK_BYTES, file);
	const int failure = ferror(file)               ? errno
	                    : cause != NULL            ? 0
	                    : input.text.bytes == NULL ? ENOMEM
	                                               : csv_text_decode(&input.text);
	if (failure != 0 || cause != NULL || input.text.bytes == NULL) {
		free(input.text.bytes);
		return failure == EILSEQ ? "the file is not valid UTF-16; save it as UTF-8"
		       : failure != 0    ? strerror(failure)
		                         : cause;
	}
	*text = input.text;
	for (char *at = text->bytes; (at += strlen(at)) < text->bytes + text->length;)
		*at = '?';
	return NULL;
}
