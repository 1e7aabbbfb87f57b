/* shell_quote.c: quotes a word for the shell. Within single quotes, only ' needs escaping, but
 * a control character or an invalid byte cannot be copied from a terminal, so printf produces it.
 */
#include "shell_quote.h"

#include <stdio.h>
#include <string.h>

#include "utf8.h"

/* The length of the start of ${word} that can appear in single quotes. A line feed must, because
 * command substitution would drop it. */
static int quotable_bytes(const char *word)
{
	for (size_t length = 0, size;; length += size) {
		uint32_t character;

		size = utf8_character(word + length, strnlen(word + length, 4), &character);
		if (size == 0 || character == '\'' || character == 0x7f ||
		    (character < ' ' && character != '\n'))
			return (int)length;
	}
}

const char *dmonitor_shell_quote(const char *word, char *text, size_t room_bytes)
{
	static const char plain[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
	                            "0123456789_./:@%+,=-";

	if (*word != '\0' && strspn(word, plain) == strlen(word)) {
		snprintf(text, room_bytes, "%s", word);
		return text;
	}
	for (size_t used = 0; used < room_bytes; word++) {
		const int length = quotable_bytes(word);
		const unsigned char next = (unsigned char)word[length];
		char escape[24] = "";

		if (next == '\'')
			strcpy(escape, "\\'");
		else if (next != '\0')
			snprintf(escape, sizeof(escape), "\"$(printf '\\%o')\"", next);
		used += (size_t)snprintf(text + used, room_bytes - used, "'%.*s'%s", length, word,
		                         escape);
		if (next == '\0')
			break;
		word += length;
	}
	return text;
}
