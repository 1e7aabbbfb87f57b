/* json_text.c: see json_text.h. */
#include "json_text.h"

#include <stdlib.h>
#include <string.h>

#include <cjson/cJSON.h>

#include "utf8.h"

enum { ESCAPE_FIRST = 0xef80, ESCAPE_LAST = 0xefff, ESCAPE_BYTES = 3 };

/* Decode the first character of ${text}. Returns whether it stands for a byte. */
static bool is_escape(const char *text, uint32_t *character, size_t *size)
{
	*size = utf8_character(text, strnlen(text, 4), character);
	return *character >= ESCAPE_FIRST && *character <= ESCAPE_LAST;
}

char *json_text_print(const cJSON *root, bool indented)
{
	char *raw = indented ? cJSON_Print(root) : cJSON_PrintUnformatted(root);
	char *text = raw != NULL ? malloc(ESCAPE_BYTES * strlen(raw) + 1) : NULL;
	char *to = text;

	for (const char *at = raw; text != NULL && *at != '\0';) {
		uint32_t character;
		size_t size;

		if (is_escape(at, &character, &size) || size == 0) {
			const unsigned char byte = (unsigned char)*at++;

			*to++ = (char)0xee;
			*to++ = (char)(0xbc | byte >> 6);
			*to++ = (char)(0x80 | (byte & 0x3f));
		} else {
			to = mempcpy(to, at, size);
			at += size;
		}
	}
	if (text != NULL)
		*to = '\0';
	cJSON_free(raw);
	return text;
}

cJSON *json_text_parse(char *text)
{
	char *to = text;

	for (const char *at = text; *at != '\0';) {
		uint32_t character;
		size_t size;

		if (is_escape(at, &character, &size)) {
			*to++ = (char)(character & 0xff);
			at += size;
		} else {
			*to++ = *at++;
		}
	}
	*to = '\0';
	return cJSON_Parse(text);
}
