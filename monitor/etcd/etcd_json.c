/* etcd_json.c: builds the JSON of etcd transactions, and parses their responses. */
#include "etcd_json.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>

static void add_value(struct dmonitor_text *text, const void *bytes, size_t size_bytes)
{
	char *encoded;

	dmonitor_text_add(text, "\"", 1);
	encoded = dmonitor_text_extend(text, ETCD_BASE64_BYTES(size_bytes) - 1);
	if (encoded != NULL)
		etcd_encode(bytes, size_bytes, encoded);
	dmonitor_text_add(text, "\"", 1);
}

/* Append the key NAME/${prefix}${rest}. ${next} adds a NUL, giving the next key in sort order. */
static void add_key(struct dmonitor_text *text, const char *name, const char *prefix,
                    const char *rest, bool next)
{
	struct dmonitor_text key = { .length = 0 };

	dmonitor_text_add(&key, name, strlen(name));
	dmonitor_text_add(&key, "/", 1);
	dmonitor_text_add(&key, prefix, strlen(prefix));
	dmonitor_text_add(&key, rest, strlen(rest));
	text->failed = text->failed || key.failed;
	add_value(text, key.bytes, key.failed ? 0 : key.length + next);
	dmonitor_text_fini(&key);
}

/* Append the range of the keys under NAME/${prefix} that follow ${after}, which may be NULL. */
static void add_keys(struct dmonitor_text *text, const char *name, const char *prefix,
                     const char *after)
{
	add_key(text, name, prefix, after == NULL ? "" : after, after != NULL);
	dmonitor_text_print(text, ",\"range_end\":");
	add_key(text, name, prefix, "\xff", false);
}

static const char *comma(const struct dmonitor_text *list)
{
	return list->length > 0 && list->bytes[list->length - 1] != '[' ? "," : "";
}

static void begin(struct dmonitor_text *list, const char *operation)
{
	dmonitor_text_print(list, "%s{\"request_%s\":{\"key\":", comma(list), operation);
}

void etcd_add_unchanged(struct dmonitor_text *list, const char *name, const char *key,
                        int64_t revision)
{
	dmonitor_text_print(list, "%s{\"target\":\"MOD\",\"mod_revision\":\"%" PRId64 "\",\"key\":",
	                    comma(list), revision);
	add_key(list, name, key, "", false);
	dmonitor_text_print(list, "}");
}

void etcd_add_row(struct dmonitor_text *list, const char *name, const char *prefix,
                  const struct dmonitor_row *row)
{
	begin(list, row->value == NULL ? "delete_range" : "put");
	add_key(list, name, prefix, row->key, false);
	if (row->value != NULL) {
		dmonitor_text_print(list, ",\"value\":");
		add_value(list, row->value, row->value_bytes);
	}
	dmonitor_text_print(list, "}}");
}

void etcd_add_put(struct dmonitor_text *list, const char *name, const char *key, const char *value,
                  int64_t lease)
{
	begin(list, "put");
	add_key(list, name, key, "", false);
	dmonitor_text_print(list, ",\"lease\":\"%" PRId64 "\",\"value\":", lease);
	add_value(list, value, strlen(value));
	dmonitor_text_print(list, "}}");
}

void etcd_add_clearing(struct dmonitor_text *list, const char *name, const char *prefix)
{
	begin(list, "delete_range");
	add_keys(list, name, prefix, NULL);
	dmonitor_text_print(list, "}}");
}

void etcd_add_get(struct dmonitor_text *list, const char *name, const char *key)
{
	begin(list, "range");
	add_key(list, name, key, "", false);
	dmonitor_text_print(list, "}}");
}

void etcd_add_range(struct dmonitor_text *list, const char *name, const char *prefix,
                    const char *after, int64_t limit)
{
	begin(list, "range");
	add_keys(list, name, prefix, after);
	dmonitor_text_print(list, ",\"limit\":\"%" PRId64 "\"}}", limit);
}

void etcd_add_group(struct dmonitor_text *list, struct dmonitor_text *group)
{
	if (group->length > 0) {
		dmonitor_text_print(list, "%s{\"request_txn\":{\"success\":[", comma(list));
		dmonitor_text_add(list, group->bytes, group->length);
		dmonitor_text_print(list, "]}}");
	}
	list->failed = list->failed || group->failed;
	group->length = 0;
}

const cJSON *etcd_range_of(const cJSON *transaction, int number)
{
	const cJSON *responses = cJSON_GetObjectItem(transaction, "responses");

	return cJSON_GetObjectItem(cJSON_GetArrayItem(responses, number), "response_range");
}

/* Return the string ${field} of ${pair}, or "" if it is missing: etcd omits empty fields. */
static const char *text_of(const cJSON *pair, const char *field)
{
	const char *text = cJSON_GetStringValue(cJSON_GetObjectItem(pair, field));

	return text == NULL ? "" : text;
}

struct etcd_key etcd_key_of(const cJSON *transaction, int number)
{
	const cJSON *pair =
	    cJSON_GetArrayItem(cJSON_GetObjectItem(etcd_range_of(transaction, number), "kvs"), 0);
	struct etcd_key key = { .revision = etcd_number(pair, "mod_revision"),
		                .version = etcd_number(pair, "version"),
		                .lease = etcd_number(pair, "lease") };
	size_t size_bytes;

	(void)etcd_decode(text_of(pair, "value"), key.value, sizeof(key.value) - 1, &size_bytes);
	return key;
}

int etcd_take_pair(const cJSON *pair, const char *name, const char *prefix, bool deleted,
                   dmonitor_row_function *take, void *context)
{
	const char *key = text_of(pair, "key"), *value = text_of(pair, "value");
	const size_t skipped = strlen(name) + 1 + strlen(prefix);
	size_t key_bytes = strlen(key), value_bytes = strlen(value);
	char *bytes = calloc(key_bytes + value_bytes + 2, 1);
	int result = EINVAL;

	if (bytes == NULL)
		return ENOMEM;
	if (etcd_decode(key, bytes, key_bytes, &key_bytes) == 0 && key_bytes >= skipped &&
	    etcd_decode(value, bytes + key_bytes + 1, value_bytes, &value_bytes) == 0) {
		const struct dmonitor_row row = { bytes + skipped,
			                          deleted ? NULL : bytes + key_bytes + 1,
			                          value_bytes };

		result = take(context, &row);
	}
	free(bytes);
	return result;
}

int etcd_take_range(const cJSON *range, const char *name, const char *prefix,
                    dmonitor_row_function *take, void *context)
{
	const cJSON *pair = cJSON_GetArrayItem(cJSON_GetObjectItem(range, "kvs"), 0);
	int result = 0;

	for (; pair != NULL && result == 0; pair = pair->next)
		result = etcd_take_pair(pair, name, prefix, false, take, context);
	return result;
}
