/* suite_name.c: which characters, and how many. */
#include "suite_name.h"

#include <ctype.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include "monitor/base/utf8.h"

enum { TEXT_BYTES = 1024 }; /* more than the name of a file has */

/* Beyond ASCII: what cannot be seen or is a blank, and the wide = + - @ that make a formula of a
 * cell in some spreadsheets. */
static const struct {
	uint32_t first;
	uint32_t last;
} strange[] = {
	{ 0x0080, 0x00A0 }, { 0x00AD, 0x00AD }, { 0x2000, 0x200F }, { 0x2028, 0x202F },
	{ 0x205F, 0x206F }, { 0x3000, 0x3000 }, { 0xFEFF, 0xFEFF }, { 0xFF0B, 0xFF0B },
	{ 0xFF0D, 0xFF0D }, { 0xFF1D, 0xFF1D }, { 0xFF20, 0xFF20 }, { 0xFFF0, 0xFFFF },
};

static bool can_stand(uint32_t character)
{
	if (character < 0x80)
		return isalnum((int)character) || character == '.' || character == '_' ||
		       character == '-';
	for (size_t i = 0; i < sizeof(strange) / sizeof(strange[0]); i++) {
		if (character >= strange[i].first && character <= strange[i].last)
			return false;
	}
	return true;
}

/* The bytes of the first ${characters} characters of ${name}, which is UTF-8, at most ${bytes}. */
static size_t length_of(const char *name, size_t characters, size_t bytes)
{
	size_t length = 0;
	uint32_t character;
	for (; characters > 0; characters--) {
		size_t next = utf8_character(name + length, strlen(name + length), &character);
		if (next == 0 || length + next > bytes)
			break;
		length += next;
	}
	return length;
}

/* Copy ${text}, in UTF-8, to ${name}; if it is too long, without its middle: names of the same kind
 * often differ at the end. */
static void fit(const char *text, char name[SUITE_NAME_BYTES + 1])
{
	const size_t half = (SUITE_NAME_CHARACTERS - 3) / 2;
	const size_t half_bytes = (SUITE_NAME_BYTES - 3) / 2;
	if (text[length_of(text, SUITE_NAME_CHARACTERS, SUITE_NAME_BYTES)] == '\0') {
		strcpy(name, text);
		return;
	}
	const char *tail = text;
	while (tail[length_of(tail, half, half_bytes)] != '\0')
		tail += length_of(tail, 1, SUITE_NAME_BYTES);
	sprintf(name, "%.*s...%s", (int)length_of(text, half, half_bytes), text, tail);
}

bool suite_name_is_good(const char *name)
{
	size_t length = length_of(name, SUITE_NAME_CHARACTERS, SUITE_NAME_BYTES);
	uint32_t character;
	if (length == 0 || name[length] != '\0' || strchr("._-", name[0]))
		return false;
	for (size_t bytes; *name != '\0'; name += bytes) {
		bytes = utf8_character(name, strlen(name), &character);
		if (!can_stand(character))
			return false;
	}
	return true;
}

void suite_name_of_file(const char *file, char name[SUITE_NAME_BYTES + 1])
{
	const char *slash = strrchr(file, '/');
	const char *at = slash != NULL ? slash + 1 : file;
	size_t left = strlen(at);
	char text[TEXT_BYTES] = "";
	size_t used = 0;
	if (left > 4 && strcmp(at + left - 4, ".ini") == 0)
		left -= 4;
	for (size_t bytes; left > 0 && used < sizeof(text) - 4; at += bytes, left -= bytes) {
		char part[8] = "-";
		uint32_t character;
		bytes = utf8_character(at, left, &character);
		if (bytes == 0) {
			snprintf(part, sizeof(part), "%02X", (unsigned char)*at);
			bytes = 1;
		} else if (can_stand(character)) {
			memcpy(part, at, bytes);
		}
		if (used == 0 && strchr("._-", part[0]) != NULL)
			continue;
		strcpy(text + used, part);
		used += strlen(part);
	}
	fit(used > 0 ? text : "suite", name);
}

void suite_name_append(char name[SUITE_NAME_BYTES + 1], const char *suffix)
{
	char text[TEXT_BYTES];
	snprintf(text, sizeof(text), "%s%s", name, suffix);
	fit(text, name);
}
