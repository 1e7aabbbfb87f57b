/*
 * wire_text.h: a text that grows, for JSON that is put together from left to right: messages, and
 * the lines of a record and of a client's history.
 */
#ifndef DMONITOR_WIRE_TEXT_H
#define DMONITOR_WIRE_TEXT_H

#include <endian.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

/* Ends with a NUL that is not counted. Once memory has run out it stays as it is. */
struct dmonitor_text {
	char *bytes;
	size_t length;
	size_t room;
	bool failed; /* memory ran out: this is not all */
};

/* The slow path of dmonitor_text_extend(). */
bool dmonitor_text_grow(struct dmonitor_text *text, size_t more_bytes);

/* Append ${size_bytes} for the caller to fill in, and return their address; NULL: out of memory. */
static inline char *dmonitor_text_extend(struct dmonitor_text *text, size_t size_bytes)
{
	const size_t start = text->length;

	if (text->failed ||
	    (start + size_bytes >= text->room && !dmonitor_text_grow(text, size_bytes)))
		return NULL;
	text->length += size_bytes;
	text->bytes[text->length] = '\0';
	return text->bytes + start;
}

/* The number of leading ${bytes} that are ASCII and need no escape in a JSON string. */
static inline size_t dmonitor_plain_length(const char *bytes, size_t size_bytes)
{
	const uint64_t ones = UINT64_MAX / 255;
	size_t length = 0;

	/* Test eight bytes at once. A subtraction sets the top bit of a byte that underflows, and
	 * its borrow affects only later bytes, so the first marked byte is exact. */
	for (uint64_t word; size_bytes - length >= sizeof(word); length += sizeof(word)) {
		memcpy(&word, bytes + length, sizeof(word));
		word = le64toh(word);
		word |= (word - ones * ' ') | ((word ^ ones * '"') - ones) |
		        ((word ^ ones * '\\') - ones);
		word &= ones * 0x80;
		if (word != 0)
			return length + (size_t)__builtin_ctzll(word) / 8;
	}
	while (length < size_bytes && (signed char)bytes[length] >= ' ' && bytes[length] != '"' &&
	       bytes[length] != '\\')
		length++;
	return length;
}

void dmonitor_text_add(struct dmonitor_text *text, const char *bytes, size_t size_bytes);

/* At most 511 bytes at a time. */
__attribute__((format(printf, 2, 3))) void dmonitor_text_print(struct dmonitor_text *text,
                                                               const char *format, ...);

/* As a JSON string, with its quotes, for ${bytes} that can be one. */
void dmonitor_text_quote(struct dmonitor_text *text, const char *bytes, size_t size_bytes);

/* The same for any. False, and nothing is added: it can be none, as bytes that are not UTF-8, and
 * U+0000, cannot. */
bool dmonitor_text_add_string(struct dmonitor_text *text, const char *bytes, size_t size_bytes);

/* As a JSON string of hexadecimal digits. */
void dmonitor_text_add_hex(struct dmonitor_text *text, const void *bytes, size_t size_bytes);

/* ${number} in decimal, within ${room}. */
enum { DMONITOR_DIGITS_BYTES = 21 };
const char *dmonitor_digits(uint64_t number, char room[DMONITOR_DIGITS_BYTES]);

/* ${digest} with ${bytes} behind what it is of; 0 is of nothing. */
uint64_t dmonitor_digest(uint64_t digest, const void *bytes, size_t size_bytes);

void dmonitor_text_fini(struct dmonitor_text *text);

#endif
