/* record_legacy.c: edits requests and replies so that an older server's event log replays. */
#include "record_legacy.h"

#include <string.h>

#include "record.h"
#include "record_fields.h"

struct addition {
	/* an action or field that was added to the protocol; NULL ends an array */
	const char *text;
	int version; /* the first record version that has this addition */
};

static const struct addition actions[] = {
	{ "WRITE", 3 },  { "USING", 3 },     { "LIST", 3 },     { "EVICT", 3 },  { "OPEN", 7 },
	{ "CLOSE", 7 },  { "DISCARD", 7 },   { "LENGTH", 7 },   { "PUT", 7 },    { "TAKE", 7 },
	{ "ACK", 7 },    { "RELEASE", 7 },   { "UNDO", 7 },     { "JOIN", 7 },   { "RETRY", 7 },
	{ "QUEUES", 7 }, { "CONFIGURE", 9 }, { "DELAYED", 10 }, { "SEIZE", 12 }, { NULL, 0 },
};

static const struct addition fields[] = {
	{ "lend", 3 },
	{ "in_turn", 3 },
	{ "names", 3 },
	{ "from", 3 },
	{ "most", 3 },
	{ "address", 6 },
	{ "values_of", 6 },
	{ "view", 7 },
	{ "client_id", 7 },
	{ "monitor_names", 7 },
	{ "cursor", 7 },
	{ "query", 7 },
	{ "peek", 7 },
	{ "server_address", 9 },
	{ "receipts", 9 },
	{ "pending", 9 },
	{ "delay_ms", 9 },
	{ "retry_delay_ms", 9 },
	{ "max_retry_delay_ms", 9 },
	{ "fail", 12 },
	{ "again", 12 },
	{ "fenced", 12 },
	{ NULL, 0 },
};

/* Reply fields that older servers did not send, which are removed by text search. The patterns
 * cannot match inside a user's string, because JSON would escape their quotes there. */
static const struct addition reported[] = {
	{ ",\"loans\":0,\"recalls\":0", 3 },
	{ ",\"max_bytes\":0,\"retry_delay_ms\":0,\"max_retry_delay_ms\":3600000", 9 },
	{ ",\"delayed\":0", 9 },
	{ ",\"items_delayed\":0", 9 },
	{ NULL, 0 },
};

#define ABANDONED ",\"abandoned\":true"

/* End the last JSON string before ${end} with '?', so that the decoder does not know the name. */
static void rename_before(char *request, const char *end)
{
	char *quote = memrchr(request, '"', (size_t)(end - request));

	quote[-1] = '?';
}

static void hide_field(char *request, struct record_value object, const char *key)
{
	struct record_value value;

	while ((value = record_field(object, key)).text != NULL)
		rename_before(request, value.text);
}

void record_legacy_request(int64_t version, char *request, size_t size_bytes)
{
	struct record_value object, value;
	const char *fault;

	if (version == DMONITOR_RECORD_VERSION)
		return;
	object = record_object(request, size_bytes, &fault);
	value = record_field(object, "action");
	for (const struct addition *action = actions; action->text != NULL; action++)
		if (action->version > version && record_is(value, action->text))
			rename_before(request, value.text + value.length);
	/* Older servers knew `abandoned` only in EXIT, and `max_bytes` only in TAKE. */
	if (version < 6 && record_is(value, "BYE"))
		hide_field(request, object, "abandoned");
	if (version < 9 && record_is(value, "OPEN"))
		hide_field(request, object, "max_bytes");
	for (const struct addition *field = fields; field->text != NULL; field++)
		if (field->version > version)
			hide_field(request, object, field->text);
}

/* Remove the first ${length} bytes of each occurrence of ${text}. */
static void remove_all(struct dmonitor_text *replies, const char *text, size_t length)
{
	for (char *at = replies->bytes; (at = strstr(at, text)) != NULL;) {
		memmove(at, at + length, strlen(at + length) + 1);
		replies->length -= length;
	}
}

void record_legacy_replies(int64_t version, struct dmonitor_text *replies)
{
	for (const struct addition *field = reported; field->text != NULL; field++)
		if (field->version > version)
			remove_all(replies, field->text, strlen(field->text));
	/* Old servers sent `abandoned` when granting a lock, but not in STATUS replies. Only in a
	 * STATUS reply does `owner` follow it, so match both fields and remove the first. */
	if (version < 6)
		remove_all(replies, ABANDONED ",\"owner\":", strlen(ABANDONED));
}
