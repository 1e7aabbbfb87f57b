/* utf8.c: see utf8.h. */
#include "utf8.h"

#include <stdbool.h>
#include <string.h>

size_t utf8_valid_bytes(const char *text, size_t length)
{
	size_t valid = 0, size;
	uint32_t character;
	while ((size = utf8_character(text + valid, length - valid, &character)) > 0)
		valid += size;
	return valid;
}

static bool is_forbidden(uint32_t character)
{
	if (character < ' ')
		return character != '\t' && character != '\n' && character != '\r';
	return (character >= 0x7f && character <= 0x9f) ||
	       (character >= 0xfdd0 && character <= 0xfdef) || (character & 0xfffe) == 0xfffe;
}

uint32_t utf8_next_shown(const char **text, char shown[UTF8_CHARACTER_BYTES])
{
	uint32_t character;
	const size_t size = utf8_character(*text, strnlen(*text, 4), &character);

	memcpy(shown, *text, size);
	shown[size] = '\0';
	*text += size > 0 ? size : 1;
	if (size > 0 && !is_forbidden(character))
		return character;
	strcpy(shown, "\ufffd");
	return 0xfffd;
}

size_t utf8_width(const char *text)
{
	size_t width = 0;
	for (; *text != '\0'; text++)
		width += (*text & 0xc0) != 0x80;
	return width;
}
