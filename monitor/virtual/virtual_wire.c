/* virtual_wire.c: a binary encoding of the frequent messages, which costs far less than JSON. It
 * follows the protocol's tables of fields, and records the length of the JSON that it stands for,
 * so that the simulated costs are the same. Replaces conversation_encode.c.
 *
 *     head | (row of the table, value)... | END | the members that are not in a table */
#include "virtual_internal.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "monitor/wire/wire_fields.h"
#include "monitor/wire/wire_reply.h"
#include "monitor/wire/wire_text.h"

/* A message with more names, variables or runs than LIST_MAX stays JSON, so ROOM_BYTES suffice. */
enum { LIST_MAX = 8, ROOM_BYTES = 8192, END = 255 };

/* Writers are static: on the stack, one would cost every simulated client two more pages. */
struct writer {
	char *at;
	size_t json_bytes;
	bool fits;
	char bytes[ROOM_BYTES];
};

#define PUT(writer, value) ((writer)->at = mempcpy((writer)->at, &(value), sizeof(value)))
#define GET(at, value)     (memcpy(&(value), *(at), sizeof(value)), *(at) += sizeof(value))

static size_t count_digits(uint64_t number)
{
	size_t digits = 1;

	for (; number >= 10000; number /= 10000)
		digits += 4;
	return digits + (number >= 10) + (number >= 100) + (number >= 1000);
}

/* Count a JSON member with its quotes, colon and comma. */
static void count_member(struct writer *writer, const char *key, size_t value_bytes)
{
	writer->json_bytes += strlen(key) + 4 + value_bytes;
}

static void put_byte(struct writer *writer, size_t byte)
{
	*writer->at++ = (char)byte;
}

static unsigned get_byte(const char **at)
{
	return (unsigned char)*(*at)++;
}

/* Returns the length of ${text} as a JSON string, if it needs no escapes. Only an ID may. */
static size_t put_text(struct writer *writer, const char *text)
{
	const size_t length = strlen(text);

	put_byte(writer, length);
	writer->at = mempcpy(writer->at, text, length + 1);
	return length + 2;
}

static const char *get_text(const char **at)
{
	const size_t length = get_byte(at);

	*at += length + 1;
	return *at - length - 1;
}

static size_t put_number(struct writer *writer, uint64_t number)
{
	PUT(writer, number);
	return count_digits(number);
}

static void begin(struct writer *writer, const char *key, const char *word, unsigned number)
{
	writer->at = writer->bytes + sizeof(struct virtual_head);
	writer->json_bytes = 1;
	writer->fits = true;
	put_byte(writer, number);
	count_member(writer, key, strlen(word) + 2);
}

/* Returns the message, or NULL if it has to be JSON. */
static char *finish(struct writer *writer)
{
	const struct virtual_head head = { .size_bytes = (uint16_t)(writer->at - writer->bytes),
		                           .json_bytes = (uint16_t)writer->json_bytes };

	if (!writer->fits)
		return NULL;
	memcpy(writer->bytes, &head, sizeof(head));
	return memcpy(virtual_need(malloc(head.size_bytes)), writer->bytes, head.size_bytes);
}

struct virtual_head virtual_head_of(const char *message)
{
	struct virtual_head head;

	memcpy(&head, message, sizeof(head));
	return head;
}

/* ----- Variables and items, whose bytes travel as frames ----- */

/* Write the names of the ${variables} that are set, or else of those that are ${unset}. */
static void put_variables(struct writer *writer, const struct dmonitor_variable *variables,
                          bool unset)
{
	size_t count = 0, bytes = 1;

	for (; variables != NULL && writer->fits; variables = variables->next) {
		if (variables->unset != unset)
			continue;
		bytes += put_text(writer, variables->name) + 1;
		if (!unset)
			bytes += strlen("{\"name\":,\"size_bytes\":}") +
			         count_digits(variables->size_bytes);
		writer->fits &= ++count <= LIST_MAX;
	}
	put_byte(writer, 0);
	put_byte(writer, '\0'); /* an empty name ends the list */
	if (count > 0)
		count_member(writer, unset ? "unset" : "set", bytes);
}

/* The room for a list that get_list() makes of ${packet}. */
static size_t list_bytes(const struct virtual_packet *packet)
{
	return (packet->count + LIST_MAX) * sizeof(struct dmonitor_variable) + packet->text_bytes +
	       packet->bytes;
}

/* Make a list, in ${room}, of the frames of ${packet} and the names at *${at}. Items have none. */
static struct dmonitor_variable *get_list(const struct virtual_packet *packet, const char **at,
                                          void *room)
{
	struct dmonitor_variable *list = room;
	char *copy = (char *)(list + packet->count + LIST_MAX);
	size_t count = 0;

	for (; count < packet->count; count++) {
		const struct dmonitor_frame *frame = &packet->values[count];

		list[count] = (struct dmonitor_variable){ .next = &list[count + 1],
			                                  .bytes = copy,
			                                  .size_bytes = frame->size_bytes };
		copy = mempcpy(copy, frame->bytes, frame->size_bytes);
	}
	for (size_t i = 0, ends = 0; ends < 2;) {
		const char *name = get_text(at);

		if (*name == '\0') {
			ends++;
			continue;
		}
		if (ends > 0)
			list[count++] =
			    (struct dmonitor_variable){ .next = &list[i + 1], .unset = true };
		list[i++].name = copy;
		copy = stpcpy(copy, name) + 1;
	}
	list[count - 1].next = NULL;
	return list;
}

/* Whether ${packet} has frames, or ${at} has more than the ends of two empty lists of names. */
static bool has_list(const struct virtual_packet *packet, const char *at)
{
	return packet->count > 0 || at[2] != 0;
}

/* ----- Requests ----- */

static bool is_frequent(const struct dmonitor_request *request)
{
	switch (request->action) {
	case DMONITOR_ACTION_ENTER:
	case DMONITOR_ACTION_EXIT:
	case DMONITOR_ACTION_WAIT:
	case DMONITOR_ACTION_PUT:
	case DMONITOR_ACTION_TAKE:
	case DMONITOR_ACTION_ACK:
		return true;
	default:
		return false;
	}
}

/* The rows of the table that ${action} accepts, and END. */
static const unsigned char *rows_of(enum dmonitor_action action)
{
	static unsigned char rows[DMONITOR_ACTION_COUNT][END];
	size_t count = 0;

	if (rows[action][0] != rows[action][1])
		return rows[action];
	for (unsigned char row = 0; dmonitor_request_fields[row].key != NULL; row++)
		if (dmonitor_request_fields[row].actions & dmonitor_action_bits(action))
			rows[action][count++] = row;
	rows[action][count] = END;
	return rows[action];
}

static size_t put_names(struct writer *writer, const struct dmonitor_names *names)
{
	size_t bytes = 1;

	writer->fits &= names->count <= LIST_MAX;
	put_byte(writer, names->count);
	for (size_t i = 0; i < names->count && writer->fits; i++)
		bytes += put_text(writer, names->names[i]) + 1;
	return bytes;
}

/* Returns the length of the value of ${field} in JSON. */
static size_t put_request_value(struct writer *writer, const struct field *field,
                                const void *member)
{
	switch (field->kind) {
	case NAMES:
		return put_names(writer, member);
	case FLAG:
		return strlen("true");
	case DENIAL:
		return strlen("false");
	case TOKEN:
		return put_number(writer, *(const uint64_t *)member) + 2;
	case INTEGER:
	case AMOUNT:
		return put_number(writer, (uint64_t)MAX(*(const int64_t *)member, 0));
	default:
		return put_text(writer, *(const char *const *)member);
	}
}

static char *encode_request(const struct dmonitor_request *request)
{
	const struct dmonitor_variable *named =
	    request->action == DMONITOR_ACTION_PUT ? NULL : request->changes;
	static struct writer writer;

	begin(&writer, "action", dmonitor_action_word(request->action), request->action);
	for (const unsigned char *row = rows_of(request->action); *row != END; row++) {
		const struct field *field = &dmonitor_request_fields[*row];

		if (!dmonitor_request_has(request, field))
			continue;
		put_byte(&writer, *row);
		count_member(
		    &writer, field->key,
		    put_request_value(&writer, field, (const char *)request + field->offset));
	}
	put_byte(&writer, END);
	put_byte(&writer, request->wants_variables);
	if (request->wants_variables)
		count_member(&writer, "variables_since",
		             put_number(&writer, request->variables_since) + 2);
	put_variables(&writer, named, false);
	put_variables(&writer, named, true);
	return finish(&writer);
}

char *dmonitor_conversation_encode(const struct dmonitor_request *request)
{
	char *message =
	    virtual_model->binary && is_frequent(request) ? encode_request(request) : NULL;

	return message != NULL ? message : dmonitor_request_encode(request);
}

/* ${room} has space for a list of names, and advances past it. */
static void get_request_value(const char **at, const struct field *field, void *member,
                              const char ***room)
{
	switch (field->kind) {
	case NAMES:
		*(struct dmonitor_names *)member = (struct dmonitor_names){ *room, get_byte(at) };
		for (size_t i = 0; i < ((struct dmonitor_names *)member)->count; i++)
			*(*room)++ = get_text(at);
		break;
	case FLAG:
	case DENIAL:
		*(bool *)member = true;
		break;
	case TOKEN:
	case INTEGER:
	case AMOUNT:
		GET(at, *(int64_t *)member);
		if (field->kind == AMOUNT && *(int64_t *)member == 0)
			*(int64_t *)member = DMONITOR_ZERO;
		break;
	default:
		*(const char **)member = get_text(at);
	}
}

void virtual_request_decode(const struct virtual_packet *packet, struct dmonitor_request *request)
{
	static const char *names[2 * LIST_MAX]; /* for `signal` and `broadcast` */
	const char **room = names, *at = packet->text + sizeof(struct virtual_head);

	*request = (struct dmonitor_request){
		.action = get_byte(&at),
		.timeout_ms = -1,
		.queue = { .count = 1, .ack_count = 1, .max_bytes = DMONITOR_BATCH_BYTES }
	};
	for (unsigned row; (row = get_byte(&at)) != END;) {
		const struct field *field = &dmonitor_request_fields[row];

		get_request_value(&at, field, (char *)request + field->offset, &room);
	}
	request->wants_variables = get_byte(&at);
	if (request->wants_variables)
		GET(&at, request->variables_since);
	/* The library never uses a sequence number for two different requests. */
	request->digest = (uint64_t)request->seq;
	if (has_list(packet, at)) {
		request->values = virtual_need(malloc(list_bytes(packet)));
		request->changes = get_list(packet, &at, request->values);
	}
}

/* ----- Replies ----- */

static bool is_frequent_reply(const struct dmonitor_reply *reply)
{
	switch (reply->status) {
	case DMONITOR_STATUS_GRANTED:
	case DMONITOR_STATUS_GRANTED_AFTER_WAIT:
	case DMONITOR_STATUS_SUCCESS:
	case DMONITOR_STATUS_DELIVERED:
	case DMONITOR_STATUS_RECALL:
		return reply->failed_seq == 0 && reply->queue.run_count <= LIST_MAX;
	default:
		return false;
	}
}

static void put_reply_fields(struct writer *writer, const struct dmonitor_reply *reply)
{
	for (size_t row = 0; dmonitor_reply_fields[row].key != NULL; row++) {
		const struct reply_field *field = &dmonitor_reply_fields[row];
		const void *member = (const char *)reply + field->offset;
		size_t bytes = strlen("true");

		if (!dmonitor_reply_has(reply, field))
			continue;
		put_byte(writer, row);
		if (field->kind == REPLY_TEXT)
			bytes = put_text(writer, member);
		else if (field->kind != REPLY_FLAG)
			bytes = put_number(writer, *(const uint64_t *)member);
		count_member(writer, field->key, field->kind == REPLY_TOKEN ? bytes + 2 : bytes);
	}
	put_byte(writer, END);
}

static void put_runs(struct writer *writer, const struct dmonitor_queue_reply *queue)
{
	size_t bytes = 1;

	put_byte(writer, queue->run_count);
	for (size_t i = 0; i < queue->run_count; i++) {
		const struct dmonitor_run *run = &queue->runs[i];

		writer->fits &= run->due == 0;
		PUT(writer, *run);
		bytes += strlen("{\"id\":\"\",\"count\":,\"deliveries\":},") +
		         count_digits(run->id) + count_digits((uint64_t)run->count) +
		         count_digits((uint64_t)run->deliveries);
	}
	if (queue->run_count > 0)
		count_member(writer, "runs", bytes);
}

static char *encode_reply(const struct dmonitor_reply *reply)
{
	const bool all = reply->carried == DMONITOR_CARRIED_ALL;
	const struct dmonitor_variable *named =
	    reply->carried != DMONITOR_CARRIED_NONE ? reply->changes : NULL;
	static struct writer writer;

	begin(&writer, "status", dmonitor_status_word(reply->status), reply->status);
	put_reply_fields(&writer, reply);
	put_byte(&writer, reply->tells_next);
	if (reply->tells_next) {
		const size_t bytes = put_text(&writer, reply->next_granted_to);

		writer.fits &=
		    dmonitor_plain_length(reply->next_granted_to, bytes - 2) == bytes - 2;
		count_member(&writer, "next_granted_to", bytes > 2 ? bytes : strlen("null"));
	}
	put_byte(&writer, reply->tells_woken);
	if (reply->tells_woken)
		count_member(&writer, "woken_processes",
		             put_number(&writer, (uint64_t)reply->woken_processes));
	put_byte(&writer, reply->carried);
	if (reply->carried != DMONITOR_CARRIED_NONE)
		count_member(&writer, "variables", strlen(all ? "\"all\"" : "\"changes\""));
	put_runs(&writer, &reply->queue);
	put_variables(&writer, named, false);
	put_variables(&writer, all ? NULL : named, true);
	return finish(&writer);
}

char *virtual_reply_encode(const struct dmonitor_reply *reply)
{
	char *message =
	    virtual_model->binary && is_frequent_reply(reply) ? encode_reply(reply) : NULL;

	return message != NULL ? message : virtual_need(dmonitor_reply_encode(reply));
}

void virtual_reply_decode(const struct virtual_packet *packet, struct dmonitor_reply *reply)
{
	const char *at = packet->text + sizeof(struct virtual_head);

	*reply = (struct dmonitor_reply){ .status = get_byte(&at) };
	for (unsigned row; (row = get_byte(&at)) != END;) {
		const struct reply_field *field = &dmonitor_reply_fields[row];
		void *member = (char *)reply + field->offset;

		if (field->kind == REPLY_TEXT)
			strcpy(member, get_text(&at));
		else if (field->kind == REPLY_FLAG)
			*(bool *)member = true;
		else
			GET(&at, *(uint64_t *)member);
	}
	reply->tells_next = get_byte(&at);
	if (reply->tells_next)
		strcpy(reply->next_granted_to, get_text(&at));
	reply->tells_woken = get_byte(&at);
	if (reply->tells_woken)
		GET(&at, reply->woken_processes);
	reply->carried = get_byte(&at);
	reply->queue.run_count = get_byte(&at);

	const size_t runs_bytes = reply->queue.run_count * sizeof(struct dmonitor_run);
	const char *names = at + runs_bytes;

	if (!has_list(packet, names))
		return;
	reply->memory = virtual_need(malloc(runs_bytes + list_bytes(packet)));
	reply->queue.runs = memcpy(reply->memory, at, runs_bytes);
	reply->changes = get_list(packet, &names, (char *)reply->memory + runs_bytes);
}
