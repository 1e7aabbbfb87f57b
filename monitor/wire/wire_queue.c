/* wire_queue.c: encodes and decodes queue items in messages. A request's JSON has only the number
 * of items. Listing each item would make the JSON long, and the server rate-limits long JSON. */
#include "wire_json.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

size_t dmonitor_json_count_items(const cJSON *root)
{
	int64_t count = 1;

	/* Ignore an invalid count here: the check of dmonitor_request_fields[] rejects it. */
	dmonitor_json_integer(dmonitor_json_item(root, "count"), 0, DMONITOR_FRAMES, &count);
	return (size_t)count;
}

static size_t total_bytes(const struct dmonitor_frame *values, size_t count)
{
	size_t bytes = 0;

	for (size_t i = 0; i < count; i++)
		bytes += values[i].size_bytes;
	return bytes;
}

static void list_frames(struct dmonitor_variable *items, const struct dmonitor_frame *values,
                        size_t count)
{
	for (size_t i = 0; i < count; i++)
		items[i] = (struct dmonitor_variable){ .next = i + 1 < count ? &items[i + 1] : NULL,
			                               .bytes = values[i].bytes,
			                               .size_bytes = values[i].size_bytes };
}

int dmonitor_json_read_put(const struct dmonitor_frame *values, struct dmonitor_request *request)
{
	const size_t count = (size_t)request->queue.count;

	if (request->error != DMONITOR_CODE_NONE || count == 0)
		return 0;
	if (total_bytes(values, count) > DMONITOR_BATCH_BYTES) {
		dmonitor_request_refuse(request, DMONITOR_CODE_BAD_FIELD,
		                        "The items of a PUT have %zu bytes; the maximum is %d",
		                        total_bytes(values, count), DMONITOR_BATCH_BYTES);
		return 0;
	}
	request->changes = malloc(count * sizeof(*request->changes));
	if (request->changes == NULL)
		return ENOMEM;
	list_frames(request->changes, values, count);
	for (size_t i = 0; i < count; i++)
		request->digest =
		    dmonitor_digest(request->digest, values[i].bytes, values[i].size_bytes);
	return 0;
}

struct dmonitor_run dmonitor_position_of(const char *text)
{
	char *end;
	const uint64_t due = strtoull(text, &end, 10);
	const uint64_t id = *end == ':' ? strtoull(end + 1, &end, 10) : 0;

	return (struct dmonitor_run){ .due = due, .id = *end == '\0' ? id : 0 };
}

void dmonitor_json_add_runs(struct dmonitor_text *json, const struct dmonitor_queue_reply *reply)
{
	dmonitor_json_begin(json, "runs", "[");
	for (size_t i = 0; i < reply->run_count; i++) {
		dmonitor_json_begin(json, NULL, "{");
		dmonitor_json_add_token(json, "id", reply->runs[i].id);
		dmonitor_json_add_integer(json, "count", reply->runs[i].count);
		dmonitor_json_add_integer(json, "deliveries", reply->runs[i].deliveries);
		if (reply->runs[i].due != 0) {
			dmonitor_json_add_token(json, "due", reply->runs[i].due);
			dmonitor_json_add_integer(json, "delay_ms", reply->runs[i].delay_ms);
		}
		dmonitor_json_end(json, "}");
	}
	dmonitor_json_end(json, "]");
}

/* Parse ${array} into runs of consecutive ids. False unless they cover exactly ${count} items. */
static bool read_runs(const cJSON *array, int64_t count, struct dmonitor_run *run)
{
	const cJSON *entry;

	cJSON_ArrayForEach (entry, array) {
		*run = (struct dmonitor_run){ .due = 0 };
		if (dmonitor_json_token(dmonitor_json_item(entry, "due"), &run->due))
			dmonitor_json_integer(dmonitor_json_item(entry, "delay_ms"), 0,
			                      DMONITOR_INTEGER_MAX, &run->delay_ms);
		if (!dmonitor_json_token(dmonitor_json_item(entry, "id"), &run->id) ||
		    !dmonitor_json_integer(dmonitor_json_item(entry, "count"), 1, count,
		                           &run->count) ||
		    !dmonitor_json_integer(dmonitor_json_item(entry, "deliveries"), 0,
		                           DMONITOR_INTEGER_MAX, &run->deliveries))
			return false;
		count -= run->count;
		run++;
	}
	return cJSON_IsArray(array) && count == 0;
}

int dmonitor_json_read_delivery(const cJSON *root, const struct dmonitor_frame *values,
                                size_t count, struct dmonitor_reply *reply)
{
	const cJSON *array = dmonitor_json_item(root, "runs");
	const size_t run_count = (size_t)cJSON_GetArraySize(array);
	struct dmonitor_variable *items;
	struct dmonitor_run *runs;
	char *copy;

	if (count == 0)
		return 0;
	if ((int64_t)count != reply->queue.count)
		return EPROTO;
	runs =
	    malloc(run_count * sizeof(*runs) + count * sizeof(*items) + total_bytes(values, count));
	if (runs == NULL)
		return ENOMEM;
	if (array != NULL && !read_runs(array, reply->queue.count, runs)) {
		free(runs);
		return EPROTO;
	}
	items = (struct dmonitor_variable *)(void *)(runs + run_count);
	list_frames(items, values, count);
	copy = (char *)(items + count);
	for (size_t i = 0; i < count; i++) {
		items[i].bytes = copy;
		if (values[i].size_bytes > 0)
			copy = mempcpy(copy, values[i].bytes, values[i].size_bytes);
	}
	reply->queue.runs = reply->memory = runs;
	reply->queue.run_count = run_count;
	reply->changes = items;
	return 0;
}
