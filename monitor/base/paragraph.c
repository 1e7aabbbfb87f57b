/* paragraph.c: prints labelled, word-wrapped paragraphs. */
#include "paragraph.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "utf8.h"

void paragraph_put(FILE *out, const char *text)
{
	char shown[UTF8_CHARACTER_BYTES];

	while (*text != '\0') {
		utf8_next_shown(&text, shown);
		fputs(shown, out);
	}
}

void paragraph_print(FILE *out, const char *label, int indent, const char *format, ...)
{
	char *text = NULL;
	char *rest = NULL;
	va_list arguments;

	va_start(arguments, format);
	const int length = vasprintf(&text, format, arguments);
	va_end(arguments);
	if (length < 0) {
		fputs("out of memory\n", out);
		return;
	}
	size_t column = MAX((size_t)indent, utf8_width(label));
	const char *gap = "";
	fprintf(out, "%-*s", indent, label);
	for (char *word = strtok_r(text, " ", &rest); word; word = strtok_r(NULL, " ", &rest)) {
		const bool number = strspn(word, "0123456789.") == strlen(word);
		size_t unit = number && rest && *rest ? 1 + strcspn(rest, " ") : 0;

		if (rest && strncmp(rest, "= ", 2) == 0)
			unit = 3 + strcspn(rest + 2, " ");

		if (*gap && column + 1 + utf8_width(word) + unit > PARAGRAPH_WIDTH) {
			fprintf(out, "\n%*s", indent, "");
			column = (size_t)indent;
			gap = "";
		}
		fputs(gap, out);
		paragraph_put(out, word);
		column += strlen(gap) + utf8_width(word);
		gap = " ";
	}
	fputc('\n', out);
	free(text);
}
