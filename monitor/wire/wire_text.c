/* wire_text.c: lines of JSON, put together. */
#include "wire_text.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "wire.h"

enum { ROOM_BYTES = 256 }; /* enough for most, so that few are moved */

bool dmonitor_text_grow(struct dmonitor_text *text, size_t more_bytes)
{
	const size_t needed = text->length + more_bytes + 1;
	const size_t room = needed < ROOM_BYTES / 2 ? ROOM_BYTES : needed * 2;
	char *grown = realloc(text->bytes, room);

	if (grown == NULL) {
		text->failed = true;
		return false;
	}
	text->bytes = grown;
	text->room = room;
	return true;
}

void dmonitor_text_add(struct dmonitor_text *text, const char *bytes, size_t size_bytes)
{
	char *to = dmonitor_text_extend(text, size_bytes);

	if (to != NULL && size_bytes > 0)
		memcpy(to, bytes, size_bytes);
}

void dmonitor_text_print(struct dmonitor_text *text, const char *format, ...)
{
	char printed[512];
	va_list arguments;
	int length;

	va_start(arguments, format);
	length = vsnprintf(printed, sizeof(printed), format, arguments);
	va_end(arguments);
	if (length < 0 || (size_t)length >= sizeof(printed))
		text->failed = true;
	else
		dmonitor_text_add(text, printed, (size_t)length);
}

/* Each message has numbers, and printf(3) takes longer than all else about them. */
const char *dmonitor_digits(uint64_t number, char room[DMONITOR_DIGITS_BYTES])
{
	char *first = room + DMONITOR_DIGITS_BYTES;

	*--first = '\0';
	for (; number >= 100; number /= 100) { /* two digits per dependent division */
		*--first = (char)('0' + number % 100 % 10);
		*--first = (char)('0' + number % 100 / 10);
	}
	do
		*--first = (char)('0' + number % 10);
	while ((number /= 10) > 0);
	return first;
}

static uint64_t mix(uint64_t digest, uint64_t word)
{
	digest = (digest ^ word) * UINT64_C(1099511628211);
	return digest ^ digest >> 32;
}

/* FNV-1a by words, as a value may be long: enough to tell a repetition from another message of the
 * same, honest sender. */
uint64_t dmonitor_digest(uint64_t digest, const void *bytes, size_t size_bytes)
{
	const char *at = bytes;
	uint64_t word;

	digest = mix(digest, size_bytes);
	for (; size_bytes >= sizeof(word); at += sizeof(word), size_bytes -= sizeof(word)) {
		memcpy(&word, at, sizeof(word));
		digest = mix(digest, word);
	}
	if (size_bytes == 0)
		return digest;
	word = 0;
	memcpy(&word, at, size_bytes);
	return mix(digest, word);
}

void dmonitor_text_fini(struct dmonitor_text *text)
{
	free(text->bytes);
	*text = (struct dmonitor_text){ .length = 0 };
}

static bool needs_escape(char byte)
{
	return (unsigned char)byte < ' ' || byte == '"' || byte == '\\';
}

void dmonitor_text_quote(struct dmonitor_text *text, const char *bytes, size_t size_bytes)
{
	size_t done = 0;

	dmonitor_text_add(text, "\"", 1);
	for (size_t i = 0; i < size_bytes; i++) {
		if (!needs_escape(bytes[i]))
			continue;
		dmonitor_text_add(text, bytes + done, i - done);
		dmonitor_text_print(text, (unsigned char)bytes[i] < ' ' ? "\\u%04x" : "\\%c",
		                    (unsigned)bytes[i]);
		done = i + 1;
	}
	dmonitor_text_add(text, bytes + done, size_bytes - done);
	dmonitor_text_add(text, "\"", 1);
}

bool dmonitor_text_add_string(struct dmonitor_text *text, const char *bytes, size_t size_bytes)
{
	const size_t start = text->length;
	size_t at;

	dmonitor_text_quote(text, bytes, size_bytes);
	if (text->failed ||
	    dmonitor_json_fault(text->bytes + start, text->length - start, &at) == NULL)
		return true;
	text->length = start;
	text->bytes[start] = '\0';
	return false;
}

void dmonitor_text_add_hex(struct dmonitor_text *text, const void *bytes, size_t size_bytes)
{
	static const char digits[] = "0123456789abcdef";
	const unsigned char *byte = bytes;
	char *to = dmonitor_text_extend(text, size_bytes * 2 + 2);

	if (to == NULL)
		return;
	*to++ = '"';
	for (size_t i = 0; i < size_bytes; i++) {
		*to++ = digits[byte[i] >> 4];
		*to++ = digits[byte[i] & 15];
	}
	*to = '"';
}
