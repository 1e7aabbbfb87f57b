/*
 * wire_scan.c: the strict JSON scanner (see wire_scan.h), and the spelling of names and ids. Knows
 * nothing of messages.
 */
#include "wire_scan.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/base/utf8.h"
#include "wire.h"
#include "wire_text.h"

/* A double holds every integer of this length exactly. */
enum { EXACT_DIGITS = 15 };

struct dmonitor_strings {
	cJSON *parsed; /* NULL: the scanner built the tree, and its strings are in copy */
	char copy[];
};

struct scan {
	const unsigned char *text;
	size_t size;
	size_t at;
	const char *fault; /* the first one; nothing is read behind it */
	char *copy;        /* of the text, with a NUL after each string; NULL: no tree is built */
	cJSON *node;       /* the newest node; reused as scratch space when none is left */
	size_t nodes_left;
};

static bool scan_value(struct scan *s, int depth, cJSON *node);

static bool fail(struct scan *s, const char *fault)
{
	if (s->fault == NULL)
		s->fault = fault;
	return false;
}

static int peek(const struct scan *s)
{
	return s->at < s->size ? s->text[s->at] : -1;
}

static inline void skip_space(struct scan *s)
{
	/* Mostly there is none. */
	while (s->at < s->size && s->text[s->at] <= ' ' &&
	       (peek(s) == ' ' || peek(s) == '\t' || peek(s) == '\n' || peek(s) == '\r'))
		s->at++;
}

static bool accept(struct scan *s, int byte)
{
	if (peek(s) != byte)
		return false;
	s->at++;
	return true;
}

static int hex_digit(int byte)
{
	if (byte >= '0' && byte <= '9')
		return byte - '0';
	byte |= 0x20;
	return byte >= 'a' && byte <= 'f' ? byte - 'a' + 10 : -1;
}

static bool scan_hex4(struct scan *s, unsigned *unit)
{
	*unit = 0;
	for (int i = 0; i < 4; i++, s->at++) {
		const int digit = hex_digit(peek(s));

		if (digit < 0)
			return fail(s, "expected four hexadecimal digits after \\u");
		*unit = *unit << 4 | (unsigned)digit;
	}
	return true;
}

/* What follows a backslash. */
static bool scan_escape(struct scan *s)
{
	const int byte = peek(s);
	unsigned high, low;

	if (byte != 'u') {
		if (byte <= 0 || strchr("\"\\/bfnrt", byte) == NULL)
			return fail(s, "invalid escape sequence in a string");
		s->at++;
		return true;
	}
	s->at++;
	if (!scan_hex4(s, &high))
		return false;
	if (high == 0)
		return fail(s, "U+0000 in a string");
	if (high >= 0xdc00 && high <= 0xdfff)
		return fail(s, "unpaired surrogate in a string");
	if (high < 0xd800 || high > 0xdbff)
		return true;
	if (!accept(s, '\\') || !accept(s, 'u'))
		return fail(s, "unpaired surrogate in a string");
	if (!scan_hex4(s, &low))
		return false;
	return (low >= 0xdc00 && low <= 0xdfff) || fail(s, "unpaired surrogate in a string");
}

/* Stop building the tree, and only validate the rest of the text. */
static void leave_to_cjson(struct scan *s)
{
	s->copy = NULL;
}

static cJSON *next_node(struct scan *s)
{
	if (s->nodes_left == 0) {
		leave_to_cjson(s);
		return s->node;
	}
	s->nodes_left--;
	*++s->node = (cJSON){ .type = cJSON_Invalid };
	return s->node;
}

/* The rest of a string, including its closing quote. */
static bool scan_characters(struct scan *s)
{
	for (;;) {
		uint32_t point;
		size_t length;
		int byte;

		s->at += dmonitor_plain_length((const char *)s->text + s->at, s->size - s->at);
		byte = peek(s);
		if (byte < 0)
			return fail(s, "unterminated string");
		if (byte < 0x20)
			return fail(s, "control character in a string");
		if (accept(s, '"'))
			return true;
		if (accept(s, '\\')) {
			leave_to_cjson(s);
			if (!scan_escape(s))
				return false;
			continue;
		}
		length = utf8_character((const char *)s->text + s->at, s->size - s->at, &point);
		if (length == 0)
			return fail(s, "invalid UTF-8 in a string");
		s->at += length;
	}
}

static bool scan_string(struct scan *s, char **string)
{
	const size_t start = s->at + 1;

	if (!accept(s, '"'))
		return fail(s, "expected a string");
	if (!scan_characters(s))
		return false;
	if (s->copy != NULL) {
		s->copy[s->at - 1] = '\0';
		*string = s->copy + start;
	}
	return true;
}

static size_t scan_digits(struct scan *s)
{
	const size_t start = s->at;

	while (peek(s) >= '0' && peek(s) <= '9')
		s->at++;
	return s->at - start;
}

/* Convert the number that begins at ${start} and has just been scanned. */
static void convert_number(struct scan *s, size_t start, cJSON *node)
{
	int64_t value = 0;

	for (size_t at = start; at < s->at; at++) {
		if (s->text[at] < '0' || s->text[at] > '9' || at - start == EXACT_DIGITS) {
			leave_to_cjson(s);
			return;
		}
		value = value * 10 + (s->text[at] - '0');
	}
	node->valuedouble = (double)value;
}

static bool scan_number(struct scan *s, cJSON *node)
{
	const size_t start = s->at;

	accept(s, '-');
	if (!accept(s, '0') && scan_digits(s) == 0)
		return fail(s, "expected a value");
	if (peek(s) >= '0' && peek(s) <= '9')
		return fail(s, "leading zero in a number");
	if (accept(s, '.') && scan_digits(s) == 0)
		return fail(s, "expected a digit after the decimal point");
	if (accept(s, 'e') || accept(s, 'E')) {
		if (!accept(s, '-'))
			accept(s, '+');
		if (scan_digits(s) == 0)
			return fail(s, "expected a digit in the exponent");
	}
	convert_number(s, start, node);
	return s->at - start <= 40 || fail(s, "a number is longer than 40 characters");
}

static bool scan_word(struct scan *s, const char *word)
{
	const size_t length = strlen(word);

	if (s->size - s->at < length || memcmp(s->text + s->at, word, length) != 0)
		return fail(s, "expected a value");
	s->at += length;
	return true;
}

/* An object (with keys) or an array, behind its opening bracket, which is the ${depth}th. */
static bool scan_members(struct scan *s, int depth, cJSON *parent)
{
	const bool keys = parent->type == cJSON_Object;
	const int close = keys ? '}' : ']';
	cJSON **link = &parent->child;

	if (depth > DMONITOR_DEPTH)
		return fail(s, "more than 8 levels of nesting");
	skip_space(s);
	if (accept(s, close))
		return true;
	do {
		cJSON *member = next_node(s);

		*link = member;
		link = &member->next;
		skip_space(s);
		if (keys) {
			if (!scan_string(s, &member->string))
				return false;
			skip_space(s);
			if (!accept(s, ':'))
				return fail(s, "expected a colon");
		}
		if (!scan_value(s, depth, member))
			return false;
		skip_space(s);
	} while (accept(s, ','));
	return accept(s, close) || fail(s, "expected a comma or a closing bracket");
}

static bool scan_value(struct scan *s, int depth, cJSON *node)
{
	skip_space(s);
	switch (peek(s)) {
	case '{':
	case '[':
		node->type = s->text[s->at++] == '{' ? cJSON_Object : cJSON_Array;
		return scan_members(s, depth + 1, node);
	case '"':
		node->type = cJSON_String;
		return scan_string(s, &node->valuestring);
	case 't':
		node->type = cJSON_True;
		return scan_word(s, "true");
	case 'f':
		node->type = cJSON_False;
		return scan_word(s, "false");
	case 'n':
		node->type = cJSON_NULL;
		return scan_word(s, "null");
	default:
		node->type = cJSON_Number;
		return scan_number(s, node);
	}
}

static const char *scan_text(struct scan *s, size_t *at)
{
	*s->node = (cJSON){ .type = cJSON_Invalid };
	if (scan_value(s, 0, s->node)) {
		skip_space(s);
		if (s->at != s->size)
			fail(s, "unexpected data after the JSON value");
	}
	*at = s->at;
	return s->fault;
}

const char *dmonitor_json_fault(const char *text, size_t size_bytes, size_t *at)
{
	cJSON scratch;
	struct scan s = { .text = (const unsigned char *)text,
		          .size = size_bytes,
		          .node = &scratch };

	return scan_text(&s, at);
}

int dmonitor_document_parse(struct dmonitor_document *document, const char *text, size_t size_bytes)
{
	struct dmonitor_strings *strings = malloc(sizeof(*strings) + size_bytes);
	struct scan s = { .text = (const unsigned char *)text,
		          .size = size_bytes,
		          .node = document->nodes,
		          .nodes_left = DMONITOR_SCANNED_NODES - 1 };

	if (strings == NULL)
		return ENOMEM;
	strings->parsed = NULL;
	if (size_bytes > 0)
		s.copy = memcpy(strings->copy, text, size_bytes);
	document->root = document->nodes;
	document->fault = scan_text(&s, &document->fault_at);
	/* On valid text, cJSON can fail only for lack of memory. */
	if (document->fault == NULL && s.copy == NULL)
		document->root = strings->parsed = cJSON_ParseWithLength(text, size_bytes);
	if (document->fault != NULL || document->root == NULL) {
		free(strings);
		return document->fault != NULL ? EPROTO : ENOMEM;
	}
	document->strings = strings;
	return 0;
}

void dmonitor_strings_free(struct dmonitor_strings **strings)
{
	if (*strings != NULL)
		cJSON_Delete((*strings)->parsed);
	free(*strings);
	*strings = NULL;
}

/* A-Z a-z 0-9 . _ : / @ - */
static bool is_of_name(unsigned char byte)
{
	static const uint64_t allowed[4] = { UINT64_C(0x07ffe00000000000),
		                             UINT64_C(0x07fffffe87ffffff) };

	return allowed[byte / 64] >> byte % 64 & 1;
}

bool dmonitor_name_valid(const char *name)
{
	size_t length = 0;

	/* strspn(3) would make a table at each call. */
	while (length <= DMONITOR_NAME_BYTES && is_of_name((unsigned char)name[length]))
		length++;
	return length >= 1 && length <= DMONITOR_NAME_BYTES && name[length] == '\0';
}

/* Controls and what reorders or breaks a line in a terminal or a log. */
static bool printable(uint32_t point)
{
	return point >= 0x20 && !(point >= 0x7f && point <= 0x9f) &&
	       !(point >= 0x200e && point <= 0x200f) && !(point >= 0x2028 && point <= 0x202e) &&
	       !(point >= 0x2066 && point <= 0x2069) && point != 0x061c && point != 0xfeff;
}

bool dmonitor_id_valid(const char *id)
{
	const unsigned char *p = (const unsigned char *)id;
	size_t room = strnlen(id, DMONITOR_ID_BYTES + 1);
	uint32_t point;

	if (room < 1 || room > DMONITOR_ID_BYTES)
		return false;
	while (room > 0) {
		const bool is_ascii = *p >= ' ' && *p <= '~'; /* as mostly */
		const size_t length = is_ascii ? 1 : utf8_character((const char *)p, room, &point);

		if (length == 0 || (!is_ascii && !printable(point)))
			return false;
		p += length;
		room -= length;
	}
	return true;
}

const char *dmonitor_id_random_part(const char *id)
{
	const char *dash = strrchr(id, '-');

	if (dash == NULL || strspn(dash + 1, "0123456789abcdef") != DMONITOR_ID_RANDOM_DIGITS)
		return NULL;
	const char *suffix = dash + 1 + DMONITOR_ID_RANDOM_DIGITS;
	const size_t digits = *suffix == '+' ? strspn(suffix + 1, "0123456789") : 0;

	if (digits > 0)
		suffix += 1 + digits;
	return *suffix == '\0' ? dash + 1 : NULL;
}
