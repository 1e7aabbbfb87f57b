/* wire_reply.c: replies to bytes and back. */
#include "wire_json.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "wire_reply.h"

#define AT(member) offsetof(struct dmonitor_reply, member)

const struct reply_field dmonitor_reply_fields[] = {
	{ "monitor_name", REPLY_TEXT, AT(monitor_name), DMONITOR_NAME_BYTES + 1 },
	{ "condition_name", REPLY_TEXT, AT(condition_name), DMONITOR_NAME_BYTES + 1 },
	{ "seq", REPLY_INTEGER, AT(seq), 0 },
	{ "cancel_seq", REPLY_INTEGER, AT(cancel_seq), 0 },
	{ "ref", REPLY_TEXT, AT(ref), DMONITOR_NAME_BYTES + 1 },
	{ "token", REPLY_TOKEN, AT(token), 0 },
	{ "tokens", REPLY_TOKEN, AT(tokens), 0 },
	{ "wanted", REPLY_FLAG, AT(wanted), 0 },
	{ "waiting", REPLY_FLAG, AT(waiting), 0 },
	{ "asks", REPLY_FLAG, AT(asks), 0 },
	{ "abandoned", REPLY_FLAG, AT(abandoned), 0 },
	{ "timed_out", REPLY_FLAG, AT(timed_out), 0 },
	{ "cancelled", REPLY_FLAG, AT(cancelled), 0 },
	{ "pending", REPLY_FLAG, AT(pending), 0 },
	{ "protocol", REPLY_INTEGER, AT(protocol), 0 },
	{ "lease_ms", REPLY_INTEGER, AT(lease_ms), 0 },
	{ "outage_ms", REPLY_INTEGER, AT(outage_ms), 0 },
	{ "retry_ms", REPLY_INTEGER, AT(retry_ms), 0 },
	{ "holdoff_ms", REPLY_INTEGER, AT(holdoff_ms), 0 },
	{ "session", REPLY_TEXT, AT(session), DMONITOR_SECRET_BYTES + 1 },
	{ "server", REPLY_TEXT, AT(server), DMONITOR_ID_BYTES + 1 },
	{ "namesake", REPLY_FLAG, AT(namesake), 0 },
	{ "count", REPLY_INTEGER, AT(queue.count), 0 },
	{ "id", REPLY_TOKEN, AT(queue.id), 0 },
	{ "handle", REPLY_TOKEN, AT(queue.handle), 0 },
	{ "capacity", REPLY_INTEGER, AT(queue.settings.capacity), 0 },
	{ "item_max_bytes", REPLY_INTEGER, AT(queue.settings.item_max_bytes), 0 },
	{ "max_deliveries", REPLY_INTEGER, AT(queue.settings.max_deliveries), 0 },
	{ "max_bytes", REPLY_INTEGER, AT(queue.settings.max_bytes), 0 },
	{ "retry_delay_ms", REPLY_INTEGER, AT(queue.settings.retry_delay_ms), 0 },
	{ "max_retry_delay_ms", REPLY_INTEGER, AT(queue.settings.max_retry_delay_ms), 0 },
	{ "receipt", REPLY_FLAG, AT(queue.receipt), 0 },
	{ "locked", REPLY_FLAG, AT(locked), 0 },
	{ "oversized", REPLY_FLAG, AT(oversized), 0 },
	{ .key = NULL },
};

static void add_field(struct dmonitor_text *json, const struct reply_field *field,
                      const struct dmonitor_reply *reply)
{
	const void *member = (const char *)reply + field->offset;

	switch (field->kind) {
	case REPLY_TEXT:
		dmonitor_json_add_text(json, field->key, member);
		break;
	case REPLY_INTEGER:
		dmonitor_json_add_integer(json, field->key, *(const int64_t *)member);
		break;
	case REPLY_TOKEN:
		dmonitor_json_add_token(json, field->key, *(const uint64_t *)member);
		break;
	case REPLY_FLAG:
		dmonitor_json_add_bool(json, field->key, true);
		break;
	}
}

static void add_failed(struct dmonitor_text *json, const struct dmonitor_reply *reply)
{
	dmonitor_json_begin(json, "failed", "[");
	dmonitor_json_begin(json, NULL, "{");
	dmonitor_json_add_integer(json, "seq", reply->failed_seq);
	dmonitor_json_add_text(json, "code", dmonitor_code_word(reply->failed_code));
	dmonitor_json_end(json, "}");
	dmonitor_json_end(json, "]");
}

static void add_limits(struct dmonitor_text *json, const struct dmonitor_limits *limits)
{
	dmonitor_json_begin(json, "limits", "{");
	dmonitor_json_add_integer(json, "message_bytes", DMONITOR_MESSAGE_BYTES);
	dmonitor_json_add_integer(json, "name_bytes", DMONITOR_NAME_BYTES);
	dmonitor_json_add_integer(json, "variables", limits->variables);
	dmonitor_json_add_integer(json, "variable_bytes", limits->variable_bytes);
	dmonitor_json_add_integer(json, "sessions", limits->sessions);
	dmonitor_json_add_integer(json, "monitors", limits->monitors);
	dmonitor_json_add_integer(json, "conditions", limits->conditions);
	if (limits->queue_bytes != 0)
		dmonitor_json_add_integer(json, "queue_bytes", limits->queue_bytes);
	if (limits->delay_ms != 0)
		dmonitor_json_add_integer(json, "delay_ms", limits->delay_ms);
	dmonitor_json_end(json, "}");
}

static void add_carried(struct dmonitor_text *json, const struct dmonitor_reply *reply)
{
	const bool all = reply->carried == DMONITOR_CARRIED_ALL;

	dmonitor_json_add_text(json, "variables", all ? "all" : "changes");
	dmonitor_json_add_variables(json, reply->changes, !all);
}

const char *dmonitor_release_word(unsigned release)
{
	static const char *const words[DMONITOR_RELEASE_COUNT] = { "grace", "lease", "direct" };

	return words[release];
}

static void add_welcome(struct dmonitor_text *json, const struct dmonitor_reply *reply)
{
	dmonitor_json_add_bool(json, "resumed", reply->resumed);
	if (reply->lends)
		dmonitor_json_add_integer(json, "tenure_us", reply->tenure_us);
	if (reply->release != DMONITOR_RELEASE_GRACE)
		dmonitor_json_add_text(json, "release", dmonitor_release_word(reply->release));
	add_limits(json, &reply->limits);
}

char *dmonitor_reply_encode(const struct dmonitor_reply *reply)
{
	struct dmonitor_text json = { .length = 0 };

	dmonitor_json_add_text(&json, "status", dmonitor_status_word(reply->status));
	if (reply->status == DMONITOR_STATUS_ERROR) {
		dmonitor_json_add_text(&json, "code", dmonitor_code_word(reply->code));
		dmonitor_json_add_text(&json, "message", reply->message);
	}
	for (const struct reply_field *field = dmonitor_reply_fields; field->key != NULL; field++)
		if (dmonitor_reply_has(reply, field))
			add_field(&json, field, reply);
	if (reply->tells_next && reply->next_granted_to[0] == '\0')
		dmonitor_json_add_null(&json, "next_granted_to");
	else if (reply->tells_next)
		dmonitor_json_add_text(&json, "next_granted_to", reply->next_granted_to);
	if (reply->tells_woken)
		dmonitor_json_add_integer(&json, "woken_processes", reply->woken_processes);
	if (reply->failed_seq != 0)
		add_failed(&json, reply);
	if (reply->carried != DMONITOR_CARRIED_NONE)
		add_carried(&json, reply);
	if (reply->resumed || reply->status == DMONITOR_STATUS_ALIVE)
		dmonitor_json_add_integer(&json, "last_seq", reply->last_seq);
	if (reply->status == DMONITOR_STATUS_WELCOME)
		add_welcome(&json, reply);
	if (reply->report != NULL)
		dmonitor_json_add_report(&json, reply->report);
	if (reply->list != NULL)
		dmonitor_json_add_list(&json, reply->list);
	if (reply->queues != NULL)
		dmonitor_json_add_queues(&json, reply->queues);
	if (reply->queue.run_count != 0)
		dmonitor_json_add_runs(&json, &reply->queue);
	return dmonitor_json_finish(&json);
}

/* The index of ${text} among ${count} words; 0, which stands for none, where it is not there. */
static unsigned word_index(const cJSON *item, unsigned count, const char *(*word)(unsigned))
{
	for (unsigned i = 1; cJSON_IsString(item) && i < count; i++)
		if (dmonitor_same_word(word(i), item->valuestring))
			return i;
	return 0;
}

static bool read_field(const cJSON *item, const struct reply_field *field,
                       struct dmonitor_reply *reply)
{
	void *member = (char *)reply + field->offset;

	switch (field->kind) {
	case REPLY_TEXT:
		if (!cJSON_IsString(item) || strlen(item->valuestring) >= field->room_bytes)
			return false;
		strcpy(member, item->valuestring);
		return true;
	case REPLY_INTEGER:
		return dmonitor_json_integer(item, 0, DMONITOR_INTEGER_MAX, member);
	case REPLY_TOKEN:
		return dmonitor_json_token(item, member);
	case REPLY_FLAG:
		*(bool *)member = cJSON_IsTrue(item);
		return cJSON_IsBool(item);
	}
	return false;
}

static bool read_failed(const cJSON *root, struct dmonitor_reply *reply)
{
	const cJSON *entry = dmonitor_json_item(root, "failed");

	if (entry == NULL)
		return true;
	entry = cJSON_IsArray(entry) ? entry->child : NULL;
	reply->failed_code =
	    word_index(dmonitor_json_item(entry, "code"), DMONITOR_CODE_COUNT, dmonitor_code_word);
	return dmonitor_json_integer(dmonitor_json_item(entry, "seq"), 1, DMONITOR_INTEGER_MAX,
	                             &reply->failed_seq);
}

/* False: ${object} has ${key}, but it is not a valid integer. */
static bool read_optional(const cJSON *object, const char *key, int64_t *value)
{
	const cJSON *item = dmonitor_json_item(object, key);

	return item == NULL || dmonitor_json_integer(item, 0, DMONITOR_INTEGER_MAX, value);
}

/* Whom an EXIT made owner, and how many signals awakened, where that is told. */
static bool read_effects(const cJSON *root, struct dmonitor_reply *reply)
{
	const cJSON *next = dmonitor_json_item(root, "next_granted_to");
	const cJSON *woken = dmonitor_json_item(root, "woken_processes");

	reply->tells_next = next != NULL;
	if (cJSON_IsString(next) && strlen(next->valuestring) < sizeof(reply->next_granted_to))
		strcpy(reply->next_granted_to, next->valuestring);
	else if (next != NULL && !cJSON_IsNull(next))
		return false;
	reply->tells_woken = woken != NULL;
	return woken == NULL ||
	       dmonitor_json_integer(woken, 0, DMONITOR_INTEGER_MAX, &reply->woken_processes);
}

/* Read the members that are not in the table of fields. */
static bool read_others(const cJSON *root, struct dmonitor_reply *reply)
{
	const cJSON *message = dmonitor_json_item(root, "message");
	const cJSON *limits = dmonitor_json_item(root, "limits");
	const cJSON *tenure = dmonitor_json_item(root, "tenure_us");

	reply->code =
	    word_index(dmonitor_json_item(root, "code"), DMONITOR_CODE_COUNT, dmonitor_code_word);
	if (cJSON_IsString(message))
		snprintf(reply->message, sizeof(reply->message), "%s", message->valuestring);
	reply->resumed = cJSON_IsTrue(dmonitor_json_item(root, "resumed"));
	reply->release = word_index(dmonitor_json_item(root, "release"), DMONITOR_RELEASE_COUNT,
	                            dmonitor_release_word);
	reply->lends = tenure != NULL;
	if (reply->lends &&
	    !dmonitor_json_integer(tenure, 0, DMONITOR_INTEGER_MAX, &reply->tenure_us))
		return false;
	return read_optional(root, "last_seq", &reply->last_seq) && read_effects(root, reply) &&
	       read_failed(root, reply) &&
	       read_optional(limits, "variables", &reply->limits.variables) &&
	       read_optional(limits, "variable_bytes", &reply->limits.variable_bytes) &&
	       read_optional(limits, "queue_bytes", &reply->limits.queue_bytes) &&
	       read_optional(limits, "delay_ms", &reply->limits.delay_ms);
}

static bool read_reply(const cJSON *root, struct dmonitor_reply *reply)
{
	const cJSON *status = dmonitor_json_item(root, "status");
	bool has_others = false;

	reply->status = word_index(status, DMONITOR_STATUS_COUNT, dmonitor_status_word);
	if (reply->status == DMONITOR_STATUS_NONE)
		return false;
	for (const cJSON *item = root->child; item != NULL; item = item->next) {
		const struct reply_field *field = dmonitor_reply_fields;

		if (item == status)
			continue;
		while (field->key != NULL && !dmonitor_same_word(item->string, field->key))
			field++;
		if (field->key == NULL)
			has_others = true;
		else if (!read_field(item, field, reply))
			return false;
	}
	return !has_others || read_others(root, reply);
}

int dmonitor_reply_decode(const char *bytes, size_t size_bytes, const struct dmonitor_frame *values,
                          size_t count, struct dmonitor_reply *reply)
{
	struct dmonitor_reply decoded = { .status = DMONITOR_STATUS_NONE };
	struct dmonitor_document document;
	int result = dmonitor_document_parse(&document, bytes, size_bytes);

	if (result != 0)
		return result;
	if (!read_reply(document.root, &decoded))
		result = EPROTO;
	else if (decoded.status == DMONITOR_STATUS_DELIVERED)
		result = dmonitor_json_read_delivery(document.root, values, count, &decoded);
	else
		result = dmonitor_json_read_carried(document.root, values, count, &decoded);
	dmonitor_strings_free(&document.strings);
	if (result == 0)
		*reply = decoded;
	return result;
}

void dmonitor_reply_fini(struct dmonitor_reply *reply)
{
	free(reply->memory);
	reply->memory = NULL;
	reply->changes = NULL;
	reply->queue.runs = NULL;
	reply->queue.run_count = 0;
}
