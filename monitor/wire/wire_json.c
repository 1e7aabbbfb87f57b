/* wire_json.c: writing JSON, what both requests and replies read of it, digests, and the word
 * tables. */
#include "wire_json.h"

#include <errno.h>
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Say what comes next: behind the bracket of what has begun there is no comma. */
static void add_key(struct dmonitor_text *text, const char *key)
{
	const char last = text->length == 0 ? '\0' : text->bytes[text->length - 1];

	if (last == '\0')
		dmonitor_text_add(text, "{", 1);
	else if (last != '{' && last != '[')
		dmonitor_text_add(text, ",", 1);
	if (key == NULL)
		return;
	dmonitor_text_add(text, "\"", 1);
	dmonitor_text_add(text, key, strlen(key));
	dmonitor_text_add(text, "\":", 2);
}

static void add_word(struct dmonitor_text *json, const char *key, const char *word)
{
	add_key(json, key);
	dmonitor_text_add(json, word, strlen(word));
}

void dmonitor_json_add_text(struct dmonitor_text *json, const char *key, const char *text)
{
	add_key(json, key);
	dmonitor_text_quote(json, text, strlen(text));
}

/* None is negative. */
void dmonitor_json_add_integer(struct dmonitor_text *json, const char *key, int64_t value)
{
	char room[DMONITOR_DIGITS_BYTES];

	add_word(json, key, dmonitor_digits((uint64_t)value, room));
}

void dmonitor_json_add_token(struct dmonitor_text *json, const char *key, uint64_t token)
{
	char room[DMONITOR_DIGITS_BYTES];

	dmonitor_json_add_text(json, key, dmonitor_digits(token, room));
}

void dmonitor_json_add_bool(struct dmonitor_text *json, const char *key, bool value)
{
	add_word(json, key, value ? "true" : "false");
}

void dmonitor_json_add_null(struct dmonitor_text *json, const char *key)
{
	add_word(json, key, "null");
}

void dmonitor_json_begin(struct dmonitor_text *json, const char *key, const char *bracket)
{
	add_word(json, key, bracket);
}

void dmonitor_json_end(struct dmonitor_text *json, const char *bracket)
{
	dmonitor_text_add(json, bracket, 1);
}

char *dmonitor_json_finish(struct dmonitor_text *json)
{
	dmonitor_json_end(json, "}");
	if (!json->failed)
		return json->bytes;
	dmonitor_text_fini(json);
	return NULL;
}

bool dmonitor_json_integer(const cJSON *item, int64_t low, int64_t high, int64_t *value)
{
	const double number = cJSON_IsNumber(item) ? item->valuedouble : NAN;

	if (!isfinite(number) || number != floor(number) || number < (double)low ||
	    number > (double)high)
		return false;
	*value = (int64_t)number;
	return true;
}

bool dmonitor_json_token(const cJSON *item, uint64_t *token)
{
	const char *text = cJSON_IsString(item) ? item->valuestring : "";
	const char *at = text;
	uint64_t value = 0;

	for (; *at >= '0' && *at <= '9'; at++)
		if (__builtin_mul_overflow(value, 10u, &value) ||
		    __builtin_add_overflow(value, (unsigned)(*at - '0'), &value))
			return false;
	if (at == text || *at != '\0')
		return false;
	*token = value;
	return true;
}

const char *dmonitor_status_word(enum dmonitor_status status)
{
	static const char *const words[] = { "none",
#define X(name, word) word,
		                             DMONITOR_STATUSES(X)
#undef X
	};

	return words[status];
}

const char *dmonitor_code_word(enum dmonitor_code code)
{
	static const char *const words[] = { "none",
#define X(name, word, sentence) word,
		                             DMONITOR_CODES(X)
#undef X
	};

	return words[code];
}

const char *dmonitor_code_sentence(enum dmonitor_code code)
{
	static const char *const sentences[] = { "",
#define X(name, word, sentence) sentence,
		                                 DMONITOR_CODES(X)
#undef X
	};

	return sentences[code];
}
