/* utf8.h: is it UTF-8, and which characters? Pure. */
#ifndef PERF_UTF8_H
#define PERF_UTF8_H

#include <stddef.h>
#include <stdint.h>

/* How many of the ${length} bytes from ${text} on are whole, well-formed characters (RFC 3629: no
 * over-long forms, no surrogates, nothing beyond U+10FFFF): ${length} if all are. */
size_t utf8_valid_bytes(const char *text, size_t length);

/* How many bytes the character at the front of ${text} has, whose number goes to *${character}; 0
 * if none is there that is well-formed. */
size_t utf8_character(const char *text, size_t length, uint32_t *character);

/* How many characters there are in ${text}. */
size_t utf8_width(const char *text);

#endif
