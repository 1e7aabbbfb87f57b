/*
 * wire_request.c: requests to bytes and back, by the table of wire_fields.h.
 */
#include "wire_json.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "wire_actions.h"
#include "wire_fields.h"

void dmonitor_request_refuse(struct dmonitor_request *request, enum dmonitor_code code,
                             const char *format, ...)
{
	va_list arguments;

	if (request->error != DMONITOR_CODE_NONE)
		return;
	request->error = code;
	va_start(arguments, format);
	vsnprintf(request->error_text, sizeof(request->error_text), format, arguments);
	va_end(arguments);
}

/* What is the matter with the fields of ${item} and what is in it: too many, or one twice. */
static const char *field_fault(const cJSON *item)
{
	const cJSON *child, *other;
	int count = 0;

	cJSON_ArrayForEach (child, item) {
		const char *fault;

		if (item->type == cJSON_Object) {
			if (++count > DMONITOR_FIELDS)
				return "an object has more than 64 fields";
			for (other = item->child; other != child; other = other->next)
				if (dmonitor_same_word(other->string, child->string))
					return "an object has a duplicate field";
		}
		fault = child->child == NULL ? NULL : field_fault(child);
		if (fault != NULL)
			return fault;
	}
	return NULL;
}

static enum dmonitor_action action_of(const char *word)
{
	for (int action = 1; action < DMONITOR_ACTION_COUNT; action++)
		if (dmonitor_action_rules[action].word != NULL &&
		    dmonitor_same_word(dmonitor_action_rules[action].word, word))
			return (enum dmonitor_action)action;
	return DMONITOR_ACTION_NONE;
}

static void read_action(const cJSON *root, struct dmonitor_request *request)
{
	const cJSON *item = dmonitor_json_item(root, "action");

	if (item == NULL)
		dmonitor_request_refuse(request, DMONITOR_CODE_MISSING_FIELD, "Missing action");
	else if (!cJSON_IsString(item))
		dmonitor_request_refuse(request, DMONITOR_CODE_BAD_FIELD,
		                        "action must be a string");
	else if ((request->action = action_of(item->valuestring)) == DMONITOR_ACTION_NONE)
		dmonitor_request_refuse(
		    request, DMONITOR_CODE_UNKNOWN_ACTION, "Unknown action%s",
		    strlen(item->valuestring) < 32 ? "; use upper case, for example ENTER" : "");
}

static int read_names(const cJSON *item, const char *key, struct dmonitor_request *request,
                      struct dmonitor_names *names)
{
	const cJSON *element;

	if (!cJSON_IsArray(item)) {
		dmonitor_request_refuse(request, DMONITOR_CODE_BAD_FIELD,
		                        "%s must be an array of names", key);
		return 0;
	}
	if (item->child == NULL)
		return 0;
	names->names = malloc((size_t)cJSON_GetArraySize(item) * sizeof(*names->names));
	if (names->names == NULL)
		return ENOMEM;
	cJSON_ArrayForEach (element, item) {
		if (!cJSON_IsString(element)) {
			dmonitor_request_refuse(request, DMONITOR_CODE_BAD_FIELD,
			                        "%s must be an array of names", key);
			return 0;
		}
		if (!dmonitor_name_valid(element->valuestring)) {
			dmonitor_request_refuse(request, DMONITOR_CODE_BAD_NAME, "%s: %s", key,
			                        dmonitor_code_sentence(DMONITOR_CODE_BAD_NAME));
			return 0;
		}
		names->names[names->count++] = element->valuestring;
	}
	return 0;
}

static void read_text(const cJSON *item, const struct field *field,
                      struct dmonitor_request *request, const char **text)
{
	if (!cJSON_IsString(item))
		dmonitor_request_refuse(request, DMONITOR_CODE_BAD_FIELD, "%s must be a string",
		                        field->key);
	else if (field->kind == NAME && !dmonitor_name_valid(item->valuestring))
		dmonitor_request_refuse(request, DMONITOR_CODE_BAD_NAME, "%s: %s", field->key,
		                        dmonitor_code_sentence(DMONITOR_CODE_BAD_NAME));
	else if (field->kind == ID && !dmonitor_id_valid(item->valuestring))
		dmonitor_request_refuse(request, DMONITOR_CODE_BAD_NAME,
		                        "%s must be 1 to 255 bytes of printable UTF-8", field->key);
	else if (field->kind == SHORT_TEXT && (!dmonitor_id_valid(item->valuestring) ||
	                                       strlen(item->valuestring) > DMONITOR_NAME_BYTES))
		dmonitor_request_refuse(request, DMONITOR_CODE_BAD_FIELD,
		                        "%s must be 1 to 128 bytes of printable UTF-8", field->key);
	else
		*text = item->valuestring;
}

static int read_field(const cJSON *item, const struct field *field,
                      struct dmonitor_request *request)
{
	void *member = (char *)request + field->offset;

	switch (field->kind) {
	case NAMES:
		return read_names(item, field->key, request, member);
	case TOKEN:
		if (!dmonitor_json_token(item, member))
			dmonitor_request_refuse(request, DMONITOR_CODE_BAD_FIELD,
			                        "%s must be a string of digits", field->key);
		return 0;
	case INTEGER:
	case AMOUNT:
		if (!dmonitor_json_integer(item, field->low, field->high, member))
			dmonitor_request_refuse(request, DMONITOR_CODE_BAD_FIELD,
			                        "%s must be an integer from %lld to %lld",
			                        field->key, (long long)field->low,
			                        (long long)field->high);
		else if (field->kind == AMOUNT && *(int64_t *)member == 0)
			*(int64_t *)member = DMONITOR_ZERO;
		return 0;
	case FLAG:
	case DENIAL:
		*(bool *)member = field->kind == FLAG ? cJSON_IsTrue(item) : cJSON_IsFalse(item);
		if (!cJSON_IsBool(item))
			dmonitor_request_refuse(request, DMONITOR_CODE_BAD_FIELD,
			                        "%s must be true or false", field->key);
		return 0;
	default:
		read_text(item, field, request, member);
		return 0;
	}
}

bool dmonitor_request_views(const struct dmonitor_request *request, const char *view)
{
	return request->view != NULL && strcmp(request->view, view) == 0;
}

static void check_view(struct dmonitor_request *request)
{
	if (!dmonitor_request_views(request, "clients") &&
	    !dmonitor_request_views(request, "monitors") &&
	    !dmonitor_request_views(request, "metrics"))
		dmonitor_request_refuse(request, DMONITOR_CODE_BAD_FIELD,
		                        "view must be clients, monitors or metrics");
	if (request->monitor_name != NULL || request->values_of != NULL)
		dmonitor_request_refuse(request, DMONITOR_CODE_BAD_FIELD,
		                        "view cannot be combined with monitor_name or values_of");
}

static int read_fields(const cJSON *root, const struct dmonitor_frame *values,
                       struct dmonitor_request *request)
{
	const uint64_t bit = dmonitor_action_bits(request->action);

	request->queue.count = request->queue.ack_count = 1;
	request->queue.max_bytes = DMONITOR_BATCH_BYTES;
	for (const struct field *field = dmonitor_request_fields; field->key != NULL; field++) {
		const cJSON *item;
		uint64_t needed = field->always;

		/* Without a known action, only what the answer repeats is of interest. */
		if (!(field->actions & bit) && request->action != DMONITOR_ACTION_NONE)
			continue;
		item = dmonitor_json_item(root, field->key);
		needed |= request->session != NULL ? field->push : field->polling;
		if (item != NULL) {
			const int result = read_field(item, field, request);

			if (result != 0)
				return result;
		} else if (needed & bit) {
			dmonitor_request_refuse(request, DMONITOR_CODE_MISSING_FIELD,
			                        "Missing %s for %s", field->key,
			                        dmonitor_action_word(request->action));
		}
	}
	if (request->seq != 0 && request->session == NULL)
		dmonitor_request_refuse(request, DMONITOR_CODE_MISSING_FIELD,
		                        "Missing session for a request with seq");
	if (request->unanswered &&
	    (!dmonitor_action_has(request->action, ACTION_ASYNC) || request->session == NULL)) {
		request->unanswered = false;
		dmonitor_request_refuse(request, DMONITOR_CODE_BAD_FIELD,
		                        "reply: false is valid only in a session's EXIT or UNDO");
	}
	if (request->view != NULL)
		check_view(request);
	if (request->action == DMONITOR_ACTION_PUT)
		return dmonitor_json_read_put(values, request);
	return dmonitor_json_read_variables(root, values, request);
}

/* Parse ${bytes} into ${document}: 0 or ENOMEM. An invalid request is left without a tree. */
static int parse(const char *bytes, size_t size_bytes, struct dmonitor_document *document,
                 struct dmonitor_request *request)
{
	const int result = dmonitor_document_parse(document, bytes, size_bytes);
	const char *fault;

	if (result == EPROTO) {
		dmonitor_request_refuse(request, DMONITOR_CODE_BAD_JSON,
		                        "Invalid JSON at byte %zu: %s", document->fault_at,
		                        document->fault);
		return 0;
	}
	if (result != 0)
		return result;
	request->tree = document->strings;
	fault =
	    cJSON_IsObject(document->root) ? field_fault(document->root) : "expected a JSON object";
	if (fault != NULL) {
		dmonitor_request_refuse(request, DMONITOR_CODE_BAD_JSON, "Invalid request: %s",
		                        fault);
		dmonitor_strings_free(&request->tree);
	}
	return 0;
}

int dmonitor_request_decode(const char *bytes, size_t size_bytes, size_t frames,
                            const struct dmonitor_frame *values, struct dmonitor_request *request)
{
	struct dmonitor_document document;
	int result;

	*request = (struct dmonitor_request){ .timeout_ms = -1 };
	if (frames == 0) {
		dmonitor_request_refuse(request, DMONITOR_CODE_BAD_FIELD,
		                        "Missing empty delimiter frame before the request");
		return 0;
	}
	if (size_bytes > DMONITOR_MESSAGE_BYTES) {
		dmonitor_request_refuse(request, DMONITOR_CODE_TOO_LARGE,
		                        "The request is %zu bytes; the maximum is %d", size_bytes,
		                        DMONITOR_MESSAGE_BYTES);
		return 0;
	}
	result = parse(bytes, size_bytes, &document, request);
	if (result == 0 && request->tree != NULL) {
		request->digest = dmonitor_digest(0, bytes, size_bytes);
		read_action(document.root, request);
		dmonitor_json_check_frames(document.root, frames, request);
		result = read_fields(document.root, values, request);
	} else if (result == 0) {
		/* Further frames that nothing names are told first, whatever else is wrong. */
		request->error = frames != 1 ? DMONITOR_CODE_NONE : request->error;
		dmonitor_json_check_frames(NULL, frames, request);
	}
	if (result != 0)
		dmonitor_request_fini(request);
	return result;
}

void dmonitor_request_fini(struct dmonitor_request *request)
{
	if (request->tree != NULL) {
		free(request->signal.names);
		free(request->broadcast.names);
		free(request->monitor_names.names);
		free(request->positions.names);
		free(request->changes);
		dmonitor_strings_free(&request->tree);
	}
	free(request->values);
	*request = (struct dmonitor_request){ .timeout_ms = -1 };
}

static void add_field(struct dmonitor_text *json, const struct field *field,
                      const struct dmonitor_request *request)
{
	const void *member = (const char *)request + field->offset;

	switch (field->kind) {
	case NAMES: {
		const struct dmonitor_names *names = member;

		dmonitor_json_begin(json, field->key, "[");
		for (size_t i = 0; i < names->count; i++)
			dmonitor_json_add_text(json, NULL, names->names[i]);
		dmonitor_json_end(json, "]");
		break;
	}
	case FLAG:
	case DENIAL:
		dmonitor_json_add_bool(json, field->key, field->kind == FLAG);
		break;
	case TOKEN:
		dmonitor_json_add_token(json, field->key, *(const uint64_t *)member);
		break;
	case INTEGER:
	case AMOUNT:
		dmonitor_json_add_integer(json, field->key, MAX(*(const int64_t *)member, 0));
		break;
	default:
		dmonitor_json_add_text(json, field->key, *(const char *const *)member);
	}
}

char *dmonitor_request_encode(const struct dmonitor_request *request)
{
	const uint64_t bits = dmonitor_action_bits(request->action);
	struct dmonitor_text json = { .length = 0 };

	dmonitor_json_add_text(&json, "action", dmonitor_action_word(request->action));
	for (const struct field *field = dmonitor_request_fields; field->key != NULL; field++)
		if ((field->actions & bits) && dmonitor_request_has(request, field))
			add_field(&json, field, request);
	if (request->wants_variables)
		dmonitor_json_add_token(&json, "variables_since", request->variables_since);
	if (request->action != DMONITOR_ACTION_PUT)
		dmonitor_json_add_variables(&json, request->changes, true);
	return dmonitor_json_finish(&json);
}
