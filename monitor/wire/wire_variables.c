/*
 * wire_variables.c: variables in messages: the envelope names them and their sizes, their values
 * are the frames behind it. A value is opaque; its frame must have the size that is told.
 */
#include "wire_json.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "wire_actions.h"

const struct dmonitor_variable *dmonitor_variable_set(const struct dmonitor_variable *variable)
{
	while (variable != NULL && variable->unset)
		variable = variable->next;
	return variable;
}

static void add_list(struct dmonitor_text *json, const char *key,
                     const struct dmonitor_variable *variables, bool unset)
{
	bool begun = false;

	for (; variables != NULL; variables = variables->next) {
		if (variables->unset != unset)
			continue;
		if (!begun)
			dmonitor_json_begin(json, key, "[");
		begun = true;
		if (unset) {
			dmonitor_json_add_text(json, NULL, variables->name);
			continue;
		}
		dmonitor_json_begin(json, NULL, "{");
		dmonitor_json_add_text(json, "name", variables->name);
		dmonitor_json_add_integer(json, "size_bytes", (int64_t)variables->size_bytes);
		dmonitor_json_end(json, "}");
	}
	if (begun)
		dmonitor_json_end(json, "]");
}

void dmonitor_json_add_variables(struct dmonitor_text *json,
                                 const struct dmonitor_variable *variables, bool unset_too)
{
	add_list(json, "set", variables, false);
	if (unset_too)
		add_list(json, "unset", variables, true);
}

/* How many values ${root} names. */
static size_t count_values(const cJSON *root)
{
	const cJSON *set = dmonitor_json_item(root, "set");

	return cJSON_IsArray(set) ? (size_t)cJSON_GetArraySize(set) : 0;
}

/* The size that ${entry} of `set` tells, if it is that of ${value}. */
static bool has_size(const cJSON *entry, const struct dmonitor_frame *value)
{
	int64_t size_bytes;

	return dmonitor_json_integer(dmonitor_json_item(entry, "size_bytes"), 0,
	                             DMONITOR_FRAME_BYTES, &size_bytes) &&
	       (size_t)size_bytes == value->size_bytes;
}

/* Put ${count} variables behind one another. */
static void link_all(struct dmonitor_variable *variables, size_t count)
{
	for (size_t i = 0; i < count; i++)
		variables[i].next = i + 1 < count ? &variables[i + 1] : NULL;
}

/* Copy ${size_bytes} to *${to}, which is moved behind them; where they are now. */
static const void *copy(char **to, const void *bytes, size_t size_bytes)
{
	const void *copied = *to;

	if (size_bytes > 0)
		memcpy(*to, bytes, size_bytes);
	*to += size_bytes;
	return copied;
}

/* ----- Requests ----- */

static int by_name(const void *a, const void *b)
{
	const char *const *first = a, *const *second = b;

	return strcmp(*first, *second);
}

/* Whether a name stands there twice: 0, ENOMEM, or EEXIST. */
static int check_names(const struct dmonitor_variable *variables, size_t count)
{
	const char **names;
	int result = 0;

	if (count < 2)
		return 0;
	if ((names = malloc(count * sizeof(*names))) == NULL)
		return ENOMEM;
	for (size_t i = 0; i < count; i++)
		names[i] = variables[i].name;
	qsort(names, count, sizeof(*names), by_name);
	for (size_t i = 1; i < count; i++)
		if (strcmp(names[i - 1], names[i]) == 0)
			result = EEXIST;
	free(names);
	return result;
}

/* One entry of `set` or `unset`, which has no ${value}; false: it is none. */
static bool read_change(const cJSON *entry, const struct dmonitor_frame *value,
                        struct dmonitor_request *request, struct dmonitor_variable *change)
{
	const cJSON *item = value == NULL ? entry : dmonitor_json_item(entry, "name");

	*change = (struct dmonitor_variable){ .name = cJSON_GetStringValue(item),
		                              .unset = value == NULL };
	if (change->name == NULL) {
		dmonitor_request_refuse(request, DMONITOR_CODE_BAD_FIELD,
		                        value == NULL ? "unset must be an array of names"
		                                      : "Each entry of set must have a name");
		return false;
	}
	if (!dmonitor_name_valid(change->name)) {
		dmonitor_request_refuse(request, DMONITOR_CODE_BAD_NAME, "%s: %s",
		                        value == NULL ? "unset" : "set",
		                        dmonitor_code_sentence(DMONITOR_CODE_BAD_NAME));
		return false;
	}
	if (value == NULL)
		return true;
	if (!has_size(entry, value)) {
		dmonitor_request_refuse(request, DMONITOR_CODE_BAD_FIELD,
		                        "size_bytes of %s does not match its %zu-byte frame",
		                        change->name, value->size_bytes);
		return false;
	}
	change->bytes = value->bytes;
	change->size_bytes = value->size_bytes;
	request->digest = dmonitor_digest(request->digest, value->bytes, value->size_bytes);
	return true;
}

/* Read both lists, of ${count} entries together. */
static int read_changes(const cJSON *set, const cJSON *unset, size_t count,
                        const struct dmonitor_frame *values, struct dmonitor_request *request)
{
	struct dmonitor_variable *changes = calloc(count, sizeof(*changes));
	const cJSON *entry;
	size_t read = 0;
	bool good = true;
	int result;

	if (changes == NULL)
		return ENOMEM;
	cJSON_ArrayForEach (entry, set) {
		good = good && read_change(entry, &values[read], request, &changes[read]);
		read++;
	}
	cJSON_ArrayForEach (entry, unset) {
		good = good && read_change(entry, NULL, request, &changes[read]);
		read++;
	}
	result = good ? check_names(changes, count) : 0;
	if (result == EEXIST)
		dmonitor_request_refuse(request, DMONITOR_CODE_BAD_FIELD,
		                        "A variable appears more than once in set and unset");
	if (!good || result != 0) {
		free(changes);
		return result == ENOMEM ? ENOMEM : 0;
	}
	link_all(changes, count);
	request->changes = changes;
	return 0;
}

static bool writes(const struct dmonitor_request *request)
{
	return dmonitor_action_has(request->action, ACTION_WRITES_VALUES);
}

void dmonitor_json_check_frames(const cJSON *root, size_t frames, struct dmonitor_request *request)
{
	const size_t named = request->action == DMONITOR_ACTION_PUT
	                         ? dmonitor_json_count_items(root)
	                     : writes(request) ? count_values(root)
	                                       : 0;

	if (frames != 1 + named || named > DMONITOR_FRAMES)
		dmonitor_request_refuse(request, DMONITOR_CODE_BAD_FIELD,
		                        "Wrong frame count after the delimiter: %zu, expected %zu",
		                        frames, 1 + named);
}

static void read_since(const cJSON *root, struct dmonitor_request *request)
{
	const cJSON *since = dmonitor_json_item(root, "variables_since");

	if (since == NULL)
		return;
	request->wants_variables = dmonitor_json_token(since, &request->variables_since);
	if (!request->wants_variables)
		dmonitor_request_refuse(request, DMONITOR_CODE_BAD_FIELD,
		                        "variables_since must be a string of digits");
}

int dmonitor_json_read_variables(const cJSON *root, const struct dmonitor_frame *values,
                                 struct dmonitor_request *request)
{
	const cJSON *set = dmonitor_json_item(root, "set");
	const cJSON *unset = dmonitor_json_item(root, "unset");
	size_t count;

	if (dmonitor_action_has(request->action, ACTION_READS_VALUES))
		read_since(root, request);
	if (request->values_of != NULL && (request->monitor_name != NULL || request->names))
		dmonitor_request_refuse(request, DMONITOR_CODE_BAD_FIELD,
		                        "values_of cannot be combined with monitor_name or names; "
		                        "send two requests");
	if (!writes(request))
		return 0;
	if ((set != NULL && !cJSON_IsArray(set)) || (unset != NULL && !cJSON_IsArray(unset)))
		dmonitor_request_refuse(request, DMONITOR_CODE_BAD_FIELD,
		                        "set and unset must be arrays");
	/* Frames that are not as they should be are not looked at. */
	if (request->error != DMONITOR_CODE_NONE)
		return 0;
	count = count_values(root) + (size_t)cJSON_GetArraySize(unset);
	return count == 0 ? 0 : read_changes(set, unset, count, values, request);
}

int dmonitor_request_keep_values(struct dmonitor_request *request)
{
	size_t room_bytes = 1;
	char *at;

	if (request->changes == NULL)
		return 0;
	for (const struct dmonitor_variable *change = request->changes; change != NULL;
	     change = change->next)
		room_bytes += change->size_bytes;
	at = malloc(room_bytes);
	if (at == NULL)
		return ENOMEM;
	request->values = at;
	for (struct dmonitor_variable *change = request->changes; change != NULL;
	     change = change->next)
		change->bytes = copy(&at, change->bytes, change->size_bytes);
	return 0;
}

/* ----- Replies ----- */

/* The bytes that the variables of ${root} take, with their names and what tells of them; 0: they
 * are not as they should be. */
static size_t carried_bytes(const cJSON *set, const cJSON *unset,
                            const struct dmonitor_frame *values)
{
	size_t bytes = 1;
	const cJSON *entry;

	cJSON_ArrayForEach (entry, set) {
		const char *name = cJSON_GetStringValue(dmonitor_json_item(entry, "name"));

		if (name == NULL || !dmonitor_name_valid(name) || !has_size(entry, values))
			return 0;
		bytes += sizeof(struct dmonitor_variable) + strlen(name) + 1 + values->size_bytes;
		values++;
	}
	cJSON_ArrayForEach (entry, unset) {
		if (!cJSON_IsString(entry) || !dmonitor_name_valid(entry->valuestring))
			return 0;
		bytes += sizeof(struct dmonitor_variable) + strlen(entry->valuestring) + 1;
	}
	return bytes;
}

static int take_carried(const cJSON *set, const cJSON *unset, const struct dmonitor_frame *values,
                        size_t count, struct dmonitor_reply *reply)
{
	const size_t room_bytes = carried_bytes(set, unset, values);
	struct dmonitor_variable *variables, *variable;
	const cJSON *entry;
	char *texts;

	if (room_bytes == 0)
		return EPROTO;
	if (count == 0)
		return 0;
	variable = variables = malloc(room_bytes);
	if (variables == NULL)
		return ENOMEM;
	texts = (char *)(variables + count);
	cJSON_ArrayForEach (entry, set) {
		const char *name = cJSON_GetStringValue(dmonitor_json_item(entry, "name"));

		*variable = (struct dmonitor_variable){ .size_bytes = values->size_bytes };
		variable->name = copy(&texts, name, strlen(name) + 1);
		variable->bytes = copy(&texts, values->bytes, values->size_bytes);
		variable++;
		values++;
	}
	cJSON_ArrayForEach (entry, unset) {
		*variable = (struct dmonitor_variable){ .unset = true };
		variable->name = copy(&texts, entry->valuestring, strlen(entry->valuestring) + 1);
		variable++;
	}
	link_all(variables, count);
	reply->changes = reply->memory = variables;
	return 0;
}

int dmonitor_json_read_carried(const cJSON *root, const struct dmonitor_frame *values, size_t count,
                               struct dmonitor_reply *reply)
{
	const cJSON *carried = dmonitor_json_item(root, "variables");
	const cJSON *set = dmonitor_json_item(root, "set");
	const cJSON *unset = dmonitor_json_item(root, "unset");
	const char *word = cJSON_GetStringValue(carried);
	const bool all = word != NULL && strcmp(word, "all") == 0;
	const bool is_grant = reply->status == DMONITOR_STATUS_GRANTED ||
	                      reply->status == DMONITOR_STATUS_GRANTED_AFTER_WAIT;
	/* In the reply to STATUS with `names`, the same key holds an array. */
	const bool is_read = reply->status == DMONITOR_STATUS_OK && all;

	if (carried == NULL || !(is_grant || is_read))
		return count == 0 ? 0 : EPROTO;
	if (!all && (word == NULL || strcmp(word, "changes") != 0))
		return EPROTO;
	if ((set != NULL && !cJSON_IsArray(set)) || (unset != NULL && !cJSON_IsArray(unset)) ||
	    count_values(root) != count)
		return EPROTO;
	reply->carried = all ? DMONITOR_CARRIED_ALL : DMONITOR_CARRIED_CHANGES;
	count += (size_t)cJSON_GetArraySize(unset);
	return take_carried(set, unset, values, count, reply);
}
