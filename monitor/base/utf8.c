/* utf8.c: see utf8.h. */
#include "utf8.h"

size_t utf8_valid_bytes(const char *text, size_t length)
{
	size_t valid = 0, size;
	uint32_t character;
	while ((size = utf8_character(text + valid, length - valid, &character)) > 0)
		valid += size;
	return valid;
}

size_t utf8_width(const char *text)
{
	size_t width = 0;
	for (; *text != '\0'; text++)
		width += (*text & 0xc0) != 0x80;
	return width;
}
