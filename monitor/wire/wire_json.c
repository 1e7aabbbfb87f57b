/* wire_json.c: writing JSON, what both requests and replies read of it, digests, and the word
 * tables. */
#include "wire_json.h"

#include <math.h>
#include <string.h>

/* Append a separator, the ${key} and room for a value. Return that room; NULL: out of memory. */
static char *add_member(struct dmonitor_text *json, const char *key, size_t value_bytes)
{
	const char last = json->length == 0 ? '\0' : json->bytes[json->length - 1];
	const bool separated = last != '{' && last != '[';
	const size_t key_bytes = key == NULL ? 0 : strlen(key);
	char *to =
	    dmonitor_text_extend(json, separated + (key == NULL ? 0 : key_bytes + 3) + value_bytes);

	if (to == NULL)
		return NULL;
	if (separated)
		*to++ = last == '\0' ? '{' : ',';
	if (key != NULL) {
		*to++ = '"';
		to = mempcpy(to, key, key_bytes);
		*to++ = '"';
		*to++ = ':';
	}
	return to;
}

static void add_word(struct dmonitor_text *json, const char *key, const char *word)
{
	const size_t length = strlen(word);
	char *to = add_member(json, key, length);

	if (to != NULL)
		memcpy(to, word, length);
}

void dmonitor_json_add_text(struct dmonitor_text *json, const char *key, const char *text)
{
	const size_t length = strlen(text);
	const bool plain = dmonitor_plain_length(text, length) == length;
	char *to = add_member(json, key, plain ? length + 2 : 0);

	if (!plain) {
		dmonitor_text_quote(json, text, length);
	} else if (to != NULL) {
		to[0] = to[length + 1] = '"';
		memcpy(to + 1, text, length);
	}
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

const char *dmonitor_status_word(unsigned status)
{
	static const char *const words[] = { "none",
#define X(name, word) word,
		                             DMONITOR_STATUSES(X)
#undef X
	};

	return words[status];
}

#define X(name, word, sentence) { word, sentence },
static const struct {
	const char *word, *sentence;
} codes[] = { { "none", "" }, DMONITOR_CODES(X) };
#undef X

const char *dmonitor_code_word(unsigned code)
{
	return codes[code].word;
}

const char *dmonitor_code_sentence(enum dmonitor_code code)
{
	return codes[code].sentence;
}
