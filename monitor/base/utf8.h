/* utf8.h: is it UTF-8, and which characters? Pure. */
#ifndef PERF_UTF8_H
#define PERF_UTF8_H

#include <stddef.h>
#include <stdint.h>

/* How many of the ${length} bytes from ${text} on are whole, well-formed characters (RFC 3629: no
 * over-long forms, no surrogates, nothing beyond U+10FFFF): ${length} if all are. */
size_t utf8_valid_bytes(const char *text, size_t length);

/* Decode the first character of ${text} into *${character}. Returns its size in bytes, or 0 if it
 * is ill-formed or truncated. Inline, because the JSON scanner calls it for every character. */
static inline size_t utf8_character(const char *text, size_t length, uint32_t *character)
{
	static const uint32_t minimum[] = { 0, 0, 0x80, 0x800, 0x10000 };
	const unsigned char *p = (const unsigned char *)text;

	*character = 0xfffd; /* the replacement character */
	if (length == 0)
		return 0;
	const size_t size = p[0] < 0x80   ? 1
	                    : p[0] < 0xc0 ? 0
	                    : p[0] < 0xe0 ? 2
	                    : p[0] < 0xf0 ? 3
	                                  : 4;
	if (size == 0 || size > length || p[0] > 0xf4)
		return 0;
	uint32_t code = size == 1 ? p[0] : p[0] & (0x7fu >> size);
	for (size_t i = 1; i < size; i++) {
		if ((p[i] & 0xc0) != 0x80)
			return 0;
		code = code << 6 | (p[i] & 0x3f);
	}
	if (code < minimum[size] || code > 0x10ffff || (code >= 0xd800 && code <= 0xdfff))
		return 0;
	*character = code;
	return size;
}

enum { UTF8_CHARACTER_BYTES = 5 }; /* with the terminating NUL */

/* Copy the first character of the non-empty string *${text} to ${shown}, advance past it, and
 * return its code point. U+FFFD replaces what XML or HTML forbids: an invalid byte, a noncharacter,
 * or a control character other than a tab or a line end. */
uint32_t utf8_next_shown(const char **text, char shown[UTF8_CHARACTER_BYTES]);

/* How many characters there are in ${text}. */
size_t utf8_width(const char *text);

#endif
