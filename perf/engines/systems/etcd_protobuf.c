/* etcd_protobuf.c: a protobuf codec for those fields of etcd's messages that the engine uses. */
#include "etcd_protobuf.h"

#include <errno.h>
#include <inttypes.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "etcd_gateway.h"

/* How a field is written in JSON. */
enum kind { KIND_NUMBER, KIND_BOOL, KIND_ENUM, KIND_BYTES, KIND_MESSAGE };

enum { FIELDS_MAX = 8, WORDS_MAX = 4, VARINT_BYTES = 10 };

struct etcd_message {
	struct field {
		const char *name; /* NULL ends the list of fields */
		unsigned number;
		enum kind kind;
		bool repeated;
		const struct etcd_message *message;
		const char *words[WORDS_MAX];
	} fields[FIELDS_MAX];
};

#define FIELD(text, id, ...)                                                                       \
	{                                                                                          \
		.name = (text), .number = (id), .kind = __VA_ARGS__                                \
	}
#define NUMBER(text, id)     FIELD(text, id, KIND_NUMBER)
#define BOOL(text, id)       FIELD(text, id, KIND_BOOL)
#define BYTES(text, id)      FIELD(text, id, KIND_BYTES)
#define ENUM(text, id, ...)  FIELD(text, id, KIND_ENUM, .words = { __VA_ARGS__ })
#define ENUMS(text, id, ...) FIELD(text, id, KIND_ENUM, .repeated = true, .words = { __VA_ARGS__ })
#define ONE(text, id, type)  FIELD(text, id, KIND_MESSAGE, .message = &(type))
#define MANY(text, id, type) FIELD(text, id, KIND_MESSAGE, .repeated = true, .message = &(type))
#define MESSAGE(name, ...)   static const struct etcd_message name = { { __VA_ARGS__ } }

MESSAGE(header, NUMBER("revision", 3));
MESSAGE(key_value, BYTES("key", 1), NUMBER("create_revision", 2), NUMBER("mod_revision", 3),
        NUMBER("version", 4), BYTES("value", 5), NUMBER("lease", 6));

MESSAGE(range, BYTES("key", 1), BYTES("range_end", 2), NUMBER("limit", 3),
        ENUM("sort_order", 5, "NONE", "ASCEND", "DESCEND"),
        ENUM("sort_target", 6, "KEY", "VERSION", "CREATE", "MOD"), BOOL("keys_only", 8),
        NUMBER("max_create_revision", 13));
MESSAGE(ranged, ONE("header", 1, header), MANY("kvs", 2, key_value));
MESSAGE(put, BYTES("key", 1), BYTES("value", 2), NUMBER("lease", 3));
MESSAGE(done, ONE("header", 1, header));
MESSAGE(delete_range, BYTES("key", 1), BYTES("range_end", 2), BOOL("prev_kv", 3));
MESSAGE(deleted, ONE("header", 1, header), NUMBER("deleted", 2), MANY("prev_kvs", 3, key_value));

MESSAGE(comparison, ENUM("result", 1, "EQUAL", "GREATER", "LESS", "NOT_EQUAL"),
        ENUM("target", 2, "VERSION", "CREATE", "MOD", "VALUE"), BYTES("key", 3),
        NUMBER("version", 4), NUMBER("create_revision", 5), BYTES("range_end", 64));
static const struct etcd_message transaction;
MESSAGE(operation, ONE("request_range", 1, range), ONE("request_put", 2, put),
        ONE("request_delete_range", 3, delete_range), ONE("request_txn", 4, transaction));
MESSAGE(transaction, MANY("compare", 1, comparison), MANY("success", 2, operation),
        MANY("failure", 3, operation));
static const struct etcd_message transacted;
MESSAGE(outcome, ONE("response_range", 1, ranged), ONE("response_put", 2, done),
        ONE("response_delete_range", 3, deleted), ONE("response_txn", 4, transacted));
MESSAGE(transacted, ONE("header", 1, header), BOOL("succeeded", 2), MANY("responses", 3, outcome));

MESSAGE(grant, NUMBER("TTL", 1), NUMBER("ID", 2));
MESSAGE(granted, NUMBER("ID", 2), NUMBER("TTL", 3));
MESSAGE(lease, NUMBER("ID", 1));

MESSAGE(watch_begin, BYTES("key", 1), ENUMS("filters", 5, "NOPUT", "NODELETE"),
        NUMBER("watch_id", 7));
MESSAGE(watch_end, NUMBER("watch_id", 1));
MESSAGE(watch, ONE("create_request", 1, watch_begin), ONE("cancel_request", 2, watch_end));
MESSAGE(event, ONE("kv", 2, key_value));
MESSAGE(watched, ONE("header", 1, header), NUMBER("watch_id", 2), BOOL("canceled", 4),
        MANY("events", 11, event));

MESSAGE(lock, BYTES("name", 1), NUMBER("lease", 2));
MESSAGE(locked, ONE("header", 1, header), BYTES("key", 2));
MESSAGE(unlock, BYTES("key", 1));

const struct etcd_method *etcd_method(const char *path)
{
	static const struct etcd_method methods[] = {
		{ "kv/txn", "/etcdserverpb.KV/Txn", &transaction, &transacted },
		{ "kv/range", "/etcdserverpb.KV/Range", &range, &ranged },
		{ "kv/put", "/etcdserverpb.KV/Put", &put, &done },
		{ "kv/deleterange", "/etcdserverpb.KV/DeleteRange", &delete_range, &deleted },
		{ "lease/grant", "/etcdserverpb.Lease/LeaseGrant", &grant, &granted },
		{ "lease/keepalive", "/etcdserverpb.Lease/LeaseKeepAlive", &lease, &granted },
		{ "lease/revoke", "/etcdserverpb.Lease/LeaseRevoke", &lease, &done },
		{ "lock/lock", "/v3lockpb.Lock/Lock", &lock, &locked },
		{ "lock/unlock", "/v3lockpb.Lock/Unlock", &unlock, &done },
		{ "watch", "/etcdserverpb.Watch/Watch", &watch, &watched },
	};
	for (size_t i = 0; i < sizeof(methods) / sizeof(methods[0]); i++) {
		if (strcmp(methods[i].path, path) == 0)
			return &methods[i];
	}
	return NULL;
}

/* Write seven bits per byte, least significant first. ${to} must have VARINT_BYTES. */
static size_t print_varint(uint64_t value, unsigned char *to)
{
	size_t length = 0;
	for (; value >= 0x80; value >>= 7)
		to[length++] = (unsigned char)(value | 0x80);
	to[length++] = (unsigned char)value;
	return length;
}

static void append_varint(struct dmonitor_bytes *bytes, uint64_t value)
{
	bytes->end += print_varint(value, bytes->bytes + bytes->end);
}

/* Insert a length prefix before the bytes that were appended from offset ${begin}. */
static void insert_length(struct dmonitor_bytes *bytes, size_t begin)
{
	unsigned char length[VARINT_BYTES];
	size_t size = bytes->end - begin;
	size_t count = print_varint(size, length);
	memmove(bytes->bytes + begin + count, bytes->bytes + begin, size);
	memcpy(bytes->bytes + begin, length, count);
	bytes->end += count;
}

/* Convert a JSON ${value} to a protobuf integer. JSON has enums and large integers as strings. */
static int read_number(const struct field *field, const cJSON *value, uint64_t *number)
{
	const char *text = cJSON_GetStringValue(value);
	*number = text != NULL          ? (uint64_t)strtoll(text, NULL, 10)
	          : cJSON_IsBool(value) ? (uint64_t)cJSON_IsTrue(value)
	                                : (uint64_t)(int64_t)cJSON_GetNumberValue(value);
	if (field->kind != KIND_ENUM)
		return 0;
	for (*number = 0; *number < WORDS_MAX && field->words[*number] != NULL; ++*number) {
		if (text != NULL && strcmp(field->words[*number], text) == 0)
			return 0;
	}
	return EPROTO;
}

static int encode_value(const struct field *field, const cJSON *value, struct dmonitor_bytes *bytes)
{
	const char *text = cJSON_GetStringValue(value);
	size_t max_bytes = field->kind == KIND_BYTES && text != NULL ? strlen(text) : 0;
	uint64_t number;
	size_t size;
	int failure;
	if (!dmonitor_bytes_make_room(bytes, max_bytes + 3 * VARINT_BYTES))
		return ENOMEM;
	append_varint(bytes, field->number << 3 | (field->kind >= KIND_BYTES ? 2 : 0));
	size_t begin = bytes->end;
	switch (field->kind) {
	case KIND_MESSAGE:
		failure = etcd_protobuf_encode(field->message, value, bytes);
		if (failure == 0 && !dmonitor_bytes_make_room(bytes, VARINT_BYTES))
			failure = ENOMEM;
		if (failure == 0)
			insert_length(bytes, begin);
		return failure;
	case KIND_BYTES:
		if (text == NULL || etcd_decode(text, bytes->bytes + begin, max_bytes, &size) != 0)
			return EPROTO;
		bytes->end += size;
		insert_length(bytes, begin);
		return 0;
	default:
		failure = read_number(field, value, &number);
		append_varint(bytes, number);
		return failure;
	}
}

int etcd_protobuf_encode(const struct etcd_message *message, const cJSON *object,
                         struct dmonitor_bytes *bytes)
{
	const cJSON *member;
	int failure = 0;
	cJSON_ArrayForEach (member, object) {
		const struct field *field = message->fields;
		while (field->name != NULL && strcmp(field->name, member->string) != 0)
			field++;
		if (field->name == NULL)
			return EPROTO;
		const cJSON *value = field->repeated ? member->child : member;
		for (; value != NULL && failure == 0; value = field->repeated ? value->next : NULL)
			failure = encode_value(field, value, bytes);
	}
	return failure;
}

/* The unread part of a message. */
struct cursor {
	const unsigned char *at;
	const unsigned char *end;
};

static bool read_varint(struct cursor *cursor, uint64_t *value)
{
	*value = 0;
	for (unsigned shift = 0; shift < 64 && cursor->at < cursor->end; shift += 7) {
		unsigned char byte = *cursor->at++;
		*value |= (uint64_t)(byte & 0x7f) << shift;
		if (byte < 0x80)
			return true;
	}
	return false;
}

/* Like etcd's gateway, represent 64-bit integers and bytes as JSON strings. */
static cJSON *decode_value(const struct field *field, uint64_t number, const unsigned char *bytes)
{
	char text[32];
	switch (field->kind) {
	case KIND_MESSAGE:
		return etcd_protobuf_decode(field->message, bytes, number);
	case KIND_BOOL:
		return cJSON_CreateBool(number != 0);
	case KIND_BYTES: {
		char *base64 = malloc(ETCD_BASE64_BYTES(number));
		if (base64 == NULL)
			return NULL;
		etcd_encode(bytes, number, base64);
		cJSON *value = cJSON_CreateString(base64);
		free(base64);
		return value;
	}
	default:
		snprintf(text, sizeof(text), "%" PRId64, (int64_t)number);
		return cJSON_CreateString(text);
	}
}

static bool add_value(cJSON *object, const struct field *field, cJSON *value)
{
	if (value == NULL)
		return false;
	if (!field->repeated)
		return cJSON_AddItemToObject(object, field->name, value);
	if (!cJSON_HasObjectItem(object, field->name))
		cJSON_AddItemToObject(object, field->name, cJSON_CreateArray());
	return cJSON_AddItemToArray(cJSON_GetObjectItem(object, field->name), value);
}

/* Decode the next field into ${object}. An unknown field is skipped. */
static bool decode_field(const struct etcd_message *message, struct cursor *cursor, cJSON *object)
{
	uint64_t tag;
	uint64_t number; /* the value, or the length of a length-delimited field */
	if (!read_varint(cursor, &tag) || !read_varint(cursor, &number) ||
	    ((tag & 7) != 0 && (tag & 7) != 2))
		return false;
	const unsigned char *bytes = cursor->at;
	if ((tag & 7) == 2) {
		if (number > (uint64_t)(cursor->end - cursor->at))
			return false;
		cursor->at += number;
	}
	const struct field *field = message->fields;
	while (field->name != NULL && field->number != tag >> 3)
		field++;
	if (field->name == NULL)
		return true;
	return (field->kind >= KIND_BYTES) == ((tag & 7) == 2) &&
	       add_value(object, field, decode_value(field, number, bytes));
}

cJSON *etcd_protobuf_decode(const struct etcd_message *message, const unsigned char *bytes,
                            size_t size_bytes)
{
	struct cursor cursor = { bytes, bytes + size_bytes };
	cJSON *object = cJSON_CreateObject();
	while (object != NULL && cursor.at < cursor.end) {
		if (!decode_field(message, &cursor, object)) {
			cJSON_Delete(object);
			return NULL;
		}
	}
	return object;
}
