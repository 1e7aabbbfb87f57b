/* shell_quote.c: quotes a word for the shell. Within single quotes, only ' needs escaping. */
#include "shell_quote.h"

#include <stdio.h>
#include <string.h>

const char *dmonitor_shell_quote(const char *word, char *text, size_t room_bytes)
{
	static const char plain[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
	                            "0123456789_./:@%+,=-";

	if (*word != '\0' && strspn(word, plain) == strlen(word)) {
		snprintf(text, room_bytes, "%s", word);
		return text;
	}
	for (size_t used = 0; used < room_bytes;) {
		const int length = (int)strcspn(word, "'");

		used += (size_t)snprintf(text + used, room_bytes - used, "%s'%.*s'",
		                         used > 0 ? "\\'" : "", length, word);
		if (word[length] == '\0')
			break;
		word += length + 1;
	}
	return text;
}
