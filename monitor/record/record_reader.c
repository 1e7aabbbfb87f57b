/* record_reader.c: reads a record line by line. */
#include "record_reader.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "monitor/base/files.h"
#include "monitor/wire/bytes.h"
#include "record_fields.h"
#include "record_legacy.h"

struct record_reader {
	FILE *file;
	char *text; /* of the line */
	size_t text_room;
	struct dmonitor_bytes envelope; /* of its message */
	struct dmonitor_bytes values;   /* of its message, and then of each reply */
	struct dmonitor_frame *frames;  /* as they came */
	size_t frames_room;
	char server[DMONITOR_ID_BYTES + 1];
	char process_id[DMONITOR_ID_BYTES + 1],
	    monitor_name[DMONITOR_NAME_BYTES + 1]; /* of REVOKE */
	struct record_line line;
	uint64_t read_bytes;
	uint64_t all_bytes;
};

/* Of the records that the first release wrote. */
enum { OLDEST_VERSION = 2 };

/* An event's line contains all its replies, each with up to 2 MiB of hexadecimal digits. */
enum { MAX_HEADER_BYTES = 4096, MAX_LINE_BYTES = 1 << 30 };

#define NO_HEADER "the first line is not a monitor_server record header"

static bool is_whole(const struct record_line *line)
{
	return line->length > 0 && line->text[line->length - 1] == '\n';
}

/* Read the next line, of at most ${max_bytes}. Return 0, ENODATA at the end, or an errno value. */
static int next_text(struct record_reader *reader, size_t max_bytes)
{
	const ssize_t length =
	    files_read_until(reader->file, '\n', max_bytes, &reader->text, &reader->text_room);

	if (length == 0)
		return ENODATA;
	reader->line.number++;
	if (length < 0)
		return errno;
	reader->line.text = reader->text;
	reader->line.length = (size_t)length;
	reader->read_bytes += (uint64_t)length;
	return 0;
}

static const char *header_fault(const struct record_line *line, int64_t *version)
{
	const char *fault = NULL;
	struct record_value header = { NULL, 0 };

	if (is_whole(line))
		header = record_object(line->text, line->length, &fault);
	if (!record_is(record_field(header, "record"), "monitor_server"))
		return NO_HEADER;
	record_integer(record_field(header, "version"), version);
	return *version >= OLDEST_VERSION && *version <= DMONITOR_RECORD_VERSION
	           ? NULL
	           : "unsupported record format version";
}

static int read_header(struct record_reader *reader, const char **fault)
{
	const int result = next_text(reader, MAX_HEADER_BYTES);

	if (result == 0)
		*fault = header_fault(&reader->line, &reader->line.version);
	else if (result == ENODATA)
		*fault = "the file is empty";
	else if (result == EFBIG)
		*fault = NO_HEADER;
	return *fault == NULL ? result : EPROTO;
}

int record_reader_open(const char *path, struct record_reader **reader, const char **fault)
{
	struct record_reader *made = calloc(1, sizeof(*made));
	struct stat status;
	int result = 0;

	if (made == NULL)
		return ENOMEM;
	*fault = NULL;
	made->file = fopen(path, "r");
	if (made->file == NULL)
		result = errno;
	else if (fstat(fileno(made->file), &status) == 0 && S_ISDIR(status.st_mode))
		result = EISDIR;
	else if (S_ISREG(status.st_mode))
		made->all_bytes = (uint64_t)status.st_size;
	if (result == 0)
		result = read_header(made, fault);
	if (result != 0) {
		record_reader_close(&made);
		return result;
	}
	*reader = made;
	return 0;
}

static void forget_line(struct record_line *line)
{
	dmonitor_request_fini(&line->request);
	for (size_t i = 0; i < line->said.count; i++)
		dmonitor_reply_fini(&line->said.deliveries[i].reply);
	line->said.count = 0;
	line->said.stop = false;
	line->fault = NULL;
}

void record_reader_close(struct record_reader **reader)
{
	struct record_reader *closed = *reader;

	if (closed == NULL)
		return;
	forget_line(&closed->line);
	dmonitor_outbox_fini(&closed->line.said);
	if (closed->file != NULL)
		fclose(closed->file);
	free(closed->text);
	dmonitor_bytes_forget(&closed->envelope);
	dmonitor_bytes_forget(&closed->values);
	free(closed->frames);
	free(closed);
	*reader = NULL;
}

static const char *read_start(struct record_reader *reader, struct record_value object)
{
	struct record_line *line = &reader->line;

	record_integer(record_field(object, "version"), &line->version);
	if (line->version < OLDEST_VERSION || line->version > DMONITOR_RECORD_VERSION)
		return "the START event has an unsupported record format version";
	line->options = dmonitor_core_defaults;
	line->options.fixed_grace = record_bool(record_field(object, "fixed_grace"));
	line->options.lease_only = record_bool(record_field(object, "lease_only"));
	line->options.tenure_us = -1;
	line->options.limits.queue_bytes = line->options.limits.delay_ms = 0;
	line->options.limits.spare_deletions = line->options.retry_delay_ms = 0;
	line->options.allow_stop = record_bool(record_field(object, "allow_stop"));
	line->options.forgets = record_bool(record_field(object, "forgets"));
	line->options.legacy_try_replies = line->version < 6;
	line->options.legacy_deliveries = line->version < 9;
	line->options.legacy_joins = line->version < 12;
	for (const struct dmonitor_record_option *option = dmonitor_record_options;
	     option->key != NULL; option++)
		if (option->version <= line->version &&
		    !record_integer(record_field(object, option->key),
		                    (int64_t *)(void *)((char *)&line->options + option->offset)))
			return "the START event lacks one of the server's options";
	if (record_string(record_field(object, "server"), reader->server, sizeof(reader->server)) <
	    0)
		return "the START event has no valid \"server\" field";
	if (!record_token(record_field(object, "token"), &line->event.token))
		return "the START event has no valid \"token\" field";
	line->event.server = reader->server;
	record_integer(record_field(object, "downtime_ns"), &line->event.downtime_ns);
	line->event.old = record_bool(record_field(object, "old"));
	line->event.stale = record_bool(record_field(object, "stale"));
	if (line->version >= 5 &&
	    !record_integer(record_field(object, "grace_ms"), &line->event.grace_ms))
		return "the START event has no valid \"grace_ms\" field";
	return NULL;
}

/* Read a message's bytes into the reader; their number, or -1. */
static long read_envelope(struct record_reader *reader, struct record_value object)
{
	const struct record_value text = record_field(object, "envelope");
	const struct record_value hex = record_field(object, "envelope_hex");
	const size_t room = text.length + hex.length + 8;

	if (!dmonitor_bytes_make_room(&reader->envelope, room))
		return -1;
	return text.text != NULL ? record_string(text, (char *)reader->envelope.bytes, room)
	                         : record_hex(hex, reader->envelope.bytes, room);
}

/* See that the reader has room for ${count} values of ${bytes} together; false: no memory. */
static bool make_room(struct record_reader *reader, size_t count, size_t bytes)
{
	if (count > reader->frames_room) {
		struct dmonitor_frame *grown = realloc(reader->frames, count * sizeof(*grown));

		if (grown == NULL)
			return false;
		reader->frames = grown;
		reader->frames_room = count;
	}
	reader->values.end = 0;
	return dmonitor_bytes_make_room(&reader->values, bytes);
}

/* Read the values of a message, or of what was said, into the reader; their number, or -1. */
static long read_values(struct record_reader *reader, struct record_value object)
{
	const struct record_value list = record_field(object, "values");
	struct record_value element = { NULL, 0 };
	size_t count = 0;

	while ((element = record_element(list, element)).text != NULL)
		count++;
	if (!make_room(reader, count + 1, list.length + 1))
		return -1;
	for (size_t i = 0; i < count; i++) {
		unsigned char *to = reader->values.bytes + reader->values.end;
		long size;

		element = record_element(list, element);
		size = record_hex(element, to, reader->values.room - reader->values.end);
		if (size < 0)
			return -1;
		reader->frames[i] = (struct dmonitor_frame){ to, (size_t)size };
		reader->values.end += (size_t)size;
	}
	return (long)count;
}

/* Read what the core was given of a message. */
static const char *read_request(struct record_reader *reader, struct record_value object,
                                int64_t frames)
{
	struct dmonitor_request *request = &reader->line.request;
	const struct record_value over_budget = record_field(object, "over_budget");
	struct dmonitor_envelope envelope = { .frames = (size_t)frames };
	char forbidden[sizeof(request->error_text)];
	int64_t bytes = 0;
	long size, values;
	int result;

	if (over_budget.text != NULL && (!record_integer(over_budget, &bytes) || bytes < 0))
		return "the MESSAGE event has an invalid \"over_budget\" field";
	/* A long one stands there by its size alone. */
	size = frames == 0                    ? 0
	       : bytes > DMONITOR_LIGHT_BYTES ? (long)bytes
	                                      : read_envelope(reader, object);
	if (size < 0)
		return "the MESSAGE event has no valid \"envelope\" field";
	if (size > 0 && bytes <= DMONITOR_LIGHT_BYTES)
		record_legacy_request(reader->line.version, (char *)reader->envelope.bytes,
		                      (size_t)size);
	values = read_values(reader, object);
	envelope.bytes = (const char *)reader->envelope.bytes;
	envelope.size_bytes = (size_t)size;
	envelope.values = reader->frames;
	if (values < 0 ||
	    (bytes <= DMONITOR_LIGHT_BYTES && (size_t)values != dmonitor_record_values(&envelope)))
		return "the MESSAGE event has an invalid \"values\" field";
	if (bytes > 0)
		result = dmonitor_envelope_refuse(&envelope, request);
	else
		result = dmonitor_request_decode(envelope.bytes, envelope.size_bytes,
		                                 envelope.frames, envelope.values, request);
	if (result == 0 &&
	    record_string(record_field(object, "forbidden"), forbidden, sizeof(forbidden)) >= 0)
		dmonitor_request_refuse(request, DMONITOR_CODE_FORBIDDEN, "%s", forbidden);
	if (record_bool(record_field(object, "out_of_memory")))
		request->shortage = "The server is out of memory or disk space";
	request->uses_reserve = record_bool(record_field(object, "uses_reserve"));
	/* What was said in turn is read into the same room. */
	if (result == 0)
		result = dmonitor_request_keep_values(request);
	return result == 0 ? NULL : "out of memory while reading the event's message";
}

static const char *read_message(struct record_reader *reader, struct record_value object)
{
	struct record_line *line = &reader->line;
	const struct record_value random = record_field(object, "random");
	int64_t frames = -1;
	const char *fault;

	line->event.local = record_bool(record_field(object, "local"));
	line->event.direct = record_bool(record_field(object, "direct"));
	record_token(record_field(object, "principal"), &line->event.principal);
	record_token(record_field(object, "fingerprint"), &line->event.fingerprint);
	if (!record_integer(record_field(object, "frames"), &frames) || frames < 0)
		return "the MESSAGE event has no valid \"frames\" field";
	if (random.text != NULL &&
	    record_hex(random, line->event.random, sizeof(line->event.random)) !=
	        sizeof(line->event.random))
		return "the MESSAGE event has an invalid \"random\" field";
	line->event.request = &line->request;
	fault = read_request(reader, object, frames);
	/* Earlier servers recorded the key of a HELLO, but did not bind the session to it. */
	if (line->version < 9 && line->request.action == DMONITOR_ACTION_HELLO)
		line->event.principal = line->event.fingerprint = 0;
	return fault;
}

static const char *read_cause(struct record_line *line, struct record_value cause)
{
	const int index = record_word(cause, dmonitor_record_causes);

	if (index < 0)
		return line->version < 6 ? NULL : "the CLOSED event has no valid \"cause\" field";
	line->event.cause = (enum dmonitor_close)index;
	return NULL;
}

static const char *read_revoke(struct record_reader *reader, struct record_value object)
{
	struct dmonitor_event *event = &reader->line.event;
	const struct record_value name = record_field(object, "monitor_name");

	if (record_string(record_field(object, "process_id"), reader->process_id,
	                  sizeof(reader->process_id)) < 0)
		return "the REVOKE event has no valid \"process_id\" field";
	if (name.text != NULL &&
	    record_string(name, reader->monitor_name, sizeof(reader->monitor_name)) < 0)
		return "the REVOKE event has an invalid \"monitor_name\" field";
	event->process_id = reader->process_id;
	event->monitor_name = name.text == NULL ? NULL : reader->monitor_name;
	event->release = record_bool(record_field(object, "release"));
	event->monitor_only = record_bool(record_field(object, "monitor_only"));
	return NULL;
}

static const char *read_said(struct record_reader *reader, struct record_value said)
{
	struct record_line *line = &reader->line;
	struct record_value entry = { NULL, 0 };

	if (said.text == NULL || said.text[0] != '[')
		return "the event has no \"said\" array of replies";
	while ((entry = record_element(said, entry)).text != NULL) {
		struct dmonitor_outbox *outbox = &line->said;
		const struct record_value reply = record_field(entry, "reply");
		const long values = read_values(reader, entry);
		int64_t to = 0;

		if (outbox->count == outbox->room) {
			const size_t room = outbox->room * 2 + 8;
			struct dmonitor_delivery *grown =
			    realloc(outbox->deliveries, room * sizeof(*grown));

			if (grown == NULL)
				return "out of memory while reading the event's replies";
			outbox->deliveries = grown;
			outbox->room = room;
		}
		if (!record_integer(record_field(entry, "to"), &to) || reply.text == NULL ||
		    values < 0 ||
		    dmonitor_reply_decode(reply.text, reply.length, reader->frames, (size_t)values,
		                          &outbox->deliveries[outbox->count].reply) != 0)
			return "an element of the \"said\" array is not a valid reply";
		outbox->deliveries[outbox->count++].to = (dmonitor_peer)to;
	}
	return NULL;
}

static const char *read_event(struct record_reader *reader, struct record_value object)
{
	struct record_line *line = &reader->line;
	const int kind = record_word(record_field(object, "event"), dmonitor_record_events);
	const struct record_value said = record_field(object, "said");
	const char *fault = NULL;
	int64_t peer = 0, limit = 0;

	if (kind < 0)
		return "the line is neither a known event nor the end marker";
	line->event = (struct dmonitor_event){ .kind = (enum dmonitor_event_kind)kind };
	if (!record_integer(record_field(object, "now_ns"), &line->event.now_ns))
		return "the event has no valid \"now_ns\" field";
	record_integer(record_field(object, "peer"), &peer);
	record_integer(record_field(object, "limit"), &limit);
	line->event.peer = (dmonitor_peer)peer;
	line->event.limit = (uint64_t)limit;
	if (line->event.kind == DMONITOR_EVENT_START)
		fault = read_start(reader, object);
	else if (line->event.kind == DMONITOR_EVENT_MESSAGE)
		fault = read_message(reader, object);
	else if (line->event.kind == DMONITOR_EVENT_CLOSED)
		fault = read_cause(line, record_field(object, "cause"));
	else if (line->event.kind == DMONITOR_EVENT_REVOKE)
		fault = read_revoke(reader, object);
	else if (line->event.kind == DMONITOR_EVENT_GRACE &&
	         (!record_integer(record_field(object, "grace_ms"), &line->event.grace_ms) ||
	          line->event.grace_ms < 0))
		fault = "the GRACE event has no valid \"grace_ms\" field";
	if (fault != NULL)
		return fault;
	line->event.of_holders = record_bool(record_field(object, "of_holders"));
	line->said.stop = record_bool(record_field(object, "stop"));
	line->said_at =
	    said.text == NULL ? 0 : (size_t)(said.text - line->text) - strlen("\"said\":");
	return read_said(reader, said);
}

enum record_kind record_reader_next(struct record_reader *reader, struct record_line **at)
{
	struct record_line *line = &reader->line;
	struct record_value object;

	*at = line;
	forget_line(line);
	const int result = next_text(reader, MAX_LINE_BYTES);

	if (result == ENODATA)
		return RECORD_OVER;
	if (result != 0) {
		line->fault = result == EFBIG ? "the line is longer than 1 GiB" : strerror(result);
		return RECORD_BROKEN;
	}
	if (!is_whole(line))
		return RECORD_TORN;
	object = record_object(line->text, line->length, &line->fault);
	if (object.text == NULL)
		return RECORD_BROKEN;
	if (record_field(object, "end").text != NULL)
		return RECORD_END;
	line->fault = read_event(reader, object);
	return line->fault == NULL ? RECORD_EVENT : RECORD_BROKEN;
}

void record_reader_progress(const struct record_reader *reader, uint64_t *read, uint64_t *all)
{
	*read = reader->read_bytes;
	*all = reader->all_bytes;
}
