/* encoding.c: the byte order mark names the encoding, and iconv(3) converts it. */
#include "encoding.h"

#include <errno.h>
#include <iconv.h>
#include <stdlib.h>
#include <string.h>

static bool begins(const char *bytes, size_t length, const char *mark, size_t mark_bytes)
{
	return length >= mark_bytes && memcmp(bytes, mark, mark_bytes) == 0;
}

/* UTF-32 comes first, because the mark of UTF-16LE is a prefix of UTF-32LE's. iconv() takes the
 * byte order from the mark, and drops it. */
static const char *find_encoding(const char *bytes, size_t length)
{
	if (begins(bytes, length, "\xFF\xFE\0\0", 4) || begins(bytes, length, "\0\0\xFE\xFF", 4))
		return "UTF-32";
	if (begins(bytes, length, "\xFF\xFE", 2) || begins(bytes, length, "\xFE\xFF", 2))
		return "UTF-16";
	return NULL;
}

bool encoding_is_foreign(const char *bytes, size_t length)
{
	return find_encoding(bytes, length) != NULL;
}

static int convert(const char *encoding, char **text, size_t *length)
{
	iconv_t conversion = iconv_open("UTF-8", encoding);
	if (conversion == (iconv_t)-1)
		return errno == ENOMEM ? ENOMEM : EILSEQ;

	size_t unread = *length, room = *length / 2 * 3; /* two bytes become at most three */
	char *converted = malloc(room + 1), *from = *text, *to = converted;
	int failure = converted == NULL ? ENOMEM : 0;
	if (failure == 0 && iconv(conversion, &from, &unread, &to, &room) == (size_t)-1)
		failure = EILSEQ;
	iconv_close(conversion);
	if (failure != 0) {
		free(converted);
		return failure;
	}

	*to = '\0';
	free(*text);
	*text = converted;
	*length = (size_t)(to - converted);
	return 0;
}

int encoding_to_utf8(char **text, size_t *length)
{
	const char *encoding = find_encoding(*text, *length);
	if (encoding != NULL)
		return convert(encoding, text, length);
	if (begins(*text, *length, "\xEF\xBB\xBF", 3)) {
		*length -= 3;
		memmove(*text, *text + 3, *length + 1);
	}
	return 0;
}
