/* wire_json.h: what requests and replies both do to write JSON, and with cJSON to read it. For
 * wire_*.c and server/view.c alone. */
#ifndef DMONITOR_WIRE_JSON_H
#define DMONITOR_WIRE_JSON_H

#include <string.h>

#include "wire.h"
#include "wire_scan.h"
#include "wire_text.h"

/* Write a message from left to right into ${json}, empty at first. Keys need no escapes; what is in
 * a list has none: NULL. */
void dmonitor_json_add_text(struct dmonitor_text *json, const char *key, const char *text);
void dmonitor_json_add_integer(struct dmonitor_text *json, const char *key, int64_t value);
void dmonitor_json_add_token(struct dmonitor_text *json, const char *key, uint64_t token);
void dmonitor_json_add_bool(struct dmonitor_text *json, const char *key, bool value);
void dmonitor_json_add_null(struct dmonitor_text *json, const char *key);
/* What is added from here to the end is in an object, "{", or a list, "["; and ends with "}" or
 * "]". */
void dmonitor_json_begin(struct dmonitor_text *json, const char *key, const char *bracket);
void dmonitor_json_end(struct dmonitor_text *json, const char *bracket);

/* The message, which the caller frees; NULL: there was no memory for it. */
char *dmonitor_json_finish(struct dmonitor_text *json);

/* Most words differ in their first two bytes, which saves the call of strcmp(3). */
static inline bool dmonitor_same_word(const char *a, const char *b)
{
	return a[0] == b[0] && (a[0] == '\0' || (a[1] == b[1] && strcmp(a, b) == 0));
}

/* The item ${key} of ${object}; NULL: it has none, or is no object. Messages are asked for many
 * fields that they do not have, and cJSON would call strcmp(3) for each of theirs. */
static inline const cJSON *dmonitor_json_item(const cJSON *object, const char *key)
{
	const cJSON *item = object != NULL && object->type == cJSON_Object ? object->child : NULL;

	while (item != NULL && !dmonitor_same_word(item->string, key))
		item = item->next;
	return item;
}

/* The integer that ${item} holds, if it is one within ${low} and ${high}. */
bool dmonitor_json_integer(const cJSON *item, int64_t low, int64_t high, int64_t *value);

/* The number that the decimal string ${item} holds. */
bool dmonitor_json_token(const cJSON *item, uint64_t *token);

/* wire_report.c: what operators are told. */
void dmonitor_json_add_report(struct dmonitor_text *json,
                              const struct dmonitor_status_report *report);
void dmonitor_json_add_listed(struct dmonitor_text *json, const struct dmonitor_listed *monitor);
void dmonitor_json_add_list(struct dmonitor_text *json, const struct dmonitor_list *list);
void dmonitor_json_add_queues(struct dmonitor_text *json, const struct dmonitor_queue_list *list);

/* wire_variables.c: variables in messages. */
/* `set` and `unset` as ${variables} have them, where there are any. */
void dmonitor_json_add_variables(struct dmonitor_text *json,
                                 const struct dmonitor_variable *variables, bool unset_too);
/* Read those of EXIT and WAIT, and variables_since: 0 or ENOMEM; faults are the request's. */
int dmonitor_json_read_variables(const cJSON *root, const struct dmonitor_frame *values,
                                 struct dmonitor_request *request);
/* Each of the ${frames} behind the delimiter but the first must be named in it, ${root}. */
void dmonitor_json_check_frames(const cJSON *root, size_t frames, struct dmonitor_request *request);
/* Read those of a grant: 0, ENOMEM or EPROTO. */
int dmonitor_json_read_carried(const cJSON *root, const struct dmonitor_frame *values, size_t count,
                               struct dmonitor_reply *reply);

/* wire_queue.c: items in messages. */
/* The number of items that the PUT ${root} announces. */
size_t dmonitor_json_count_items(const cJSON *root);
/* Make the ${values} the changes of a PUT: 0 or ENOMEM. */
int dmonitor_json_read_put(const struct dmonitor_frame *values, struct dmonitor_request *request);
void dmonitor_json_add_runs(struct dmonitor_text *json, const struct dmonitor_queue_reply *reply);
/* Copy the items and runs of a delivery: 0, ENOMEM or EPROTO. A journal's copy has no items. */
int dmonitor_json_read_delivery(const cJSON *root, const struct dmonitor_frame *values,
                                size_t count, struct dmonitor_reply *reply);

#endif
