/* encoding.c: detects the encoding, and leaves the conversion to iconv(3). */
#include "encoding.h"

#include <errno.h>
#include <iconv.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/base/utf8.h"

/* Byte order marks, longest first, because the mark of UTF-16LE is a prefix of UTF-32LE's. */
static const struct mark {
	const char *bytes;
	size_t length;
	const char *encoding; /* NULL: UTF-8 */
} marks[] = {
	{ "\xFF\xFE\0\0", 4, "UTF-32LE" }, { "\0\0\xFE\xFF", 4, "UTF-32BE" },
	{ "\xEF\xBB\xBF", 3, NULL },       { "\xFF\xFE", 2, "UTF-16LE" },
	{ "\xFE\xFF", 2, "UTF-16BE" },     { "", 0, NULL }, /* matches any text */
};

/* Whether ${bytes} look like UTF-16, in which an ASCII character is a byte pair with a NUL at
 * offset ${zero} (0 or 1). A few stray NULs must not suffice, so the first pair must be ASCII, as
 * must at least two pairs and one eighth of all pairs. */
static bool is_utf16(const char *bytes, size_t length, size_t zero)
{
	size_t ascii = 0;
	for (size_t i = 0; i + 1 < length; i += 2) {
		unsigned char other = (unsigned char)bytes[i + 1 - zero];
		if (bytes[i + zero] == '\0' && other > 0 && other < 0x80)
			ascii++;
		else if (i == 0)
			return false;
	}
	return ascii > 1 && ascii >= length / 16;
}

static int convert(const char *encoding, const char *bytes, size_t length, char *text, size_t room,
                   size_t *text_bytes)
{
	iconv_t conversion = iconv_open("UTF-8", encoding);
	if (conversion == (iconv_t)-1)
		return errno == ENOMEM ? ENOMEM : EILSEQ;
	char *from = (char *)(uintptr_t)bytes; /* iconv() does not modify the input */
	char *to = text;
	size_t left = room;
	size_t result = iconv(conversion, &from, &length, &to, &left);
	iconv_close(conversion);
	*text_bytes = room - left;
	return result == (size_t)-1 ? EILSEQ : 0;
}

/* Copy ${bytes} to ${text}, converting "µs" with a Latin-1 micro sign (byte B5) to UTF-8. */
static size_t copy_with_micro_signs(const char *bytes, size_t length, char *text)
{
	size_t used = 0;
	while (length > 0) {
		size_t good = utf8_valid_bytes(bytes, length);
		memcpy(text + used, bytes, good);
		used += good;
		bytes += good;
		length -= good;
		if (length == 0)
			break;
		if (length > 1 && memcmp(bytes, "\xB5s", 2) == 0)
			text[used++] = '\xC2';
		text[used++] = *bytes++;
		length--;
	}
	return used;
}

int encoding_to_utf8(const char *bytes, size_t length, char **text, size_t *text_bytes)
{
	const struct mark *mark = marks;
	while (length < mark->length || memcmp(bytes, mark->bytes, mark->length) != 0)
		mark++;
	const char *encoding = mark->length > 0             ? mark->encoding
	                       : is_utf16(bytes, length, 1) ? "UTF-16LE"
	                       : is_utf16(bytes, length, 0) ? "UTF-16BE"
	                                                    : NULL;
	bytes += mark->length;
	length -= mark->length;

	size_t room = length / 2 * 3 + 1; /* two input bytes give at most three output bytes */
	char *result = malloc(room + 1);
	if (result == NULL)
		return ENOMEM;
	int failure = 0;
	if (encoding != NULL)
		failure = convert(encoding, bytes, length, result, room, text_bytes);
	else
		*text_bytes = copy_with_micro_signs(bytes, length, result);
	if (failure != 0) {
		free(result);
		return failure;
	}
	result[*text_bytes] = '\0';
	*text = result;
	return 0;
}
