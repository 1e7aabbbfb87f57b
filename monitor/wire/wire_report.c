/* wire_report.c: the replies to STATUS, LIST and QUEUES, as JSON. */
#include "wire_json.h"

static void add_counters(struct dmonitor_text *json, const char *key, const uint64_t *counters,
                         unsigned count, const char *(*word)(unsigned))
{
	dmonitor_json_begin(json, key, "{");
	for (unsigned i = 0; i < count; i++)
		if (counters[i] > 0)
			dmonitor_json_add_integer(json, word(i), (int64_t)counters[i]);
	dmonitor_json_end(json, "}");
}

static void add_client(struct dmonitor_text *json, const char *key,
                       const struct dmonitor_report_client *client)
{
	if (client == NULL) {
		dmonitor_json_add_null(json, key);
		return;
	}
	dmonitor_json_begin(json, key, "{");
	dmonitor_json_add_text(json, "id", client->id);
	dmonitor_json_add_text(json, "label", client->label);
	dmonitor_json_add_integer(json, "since_ms", client->since_ms);
	if (client->lent)
		dmonitor_json_add_bool(json, "lent", true);
	if (client->release != DMONITOR_RELEASE_GRACE)
		dmonitor_json_add_text(json, "release", dmonitor_release_word(client->release));
	if (client->disconnected)
		dmonitor_json_add_bool(json, "disconnected", true);
	if (client->condition_name[0] != '\0')
		dmonitor_json_add_text(json, "condition_name", client->condition_name);
	dmonitor_json_end(json, "}");
}

static void add_clients(struct dmonitor_text *json, const char *key,
                        const struct dmonitor_report_client *clients, size_t count)
{
	dmonitor_json_begin(json, key, "[");
	for (size_t i = 0; i < count; i++)
		add_client(json, NULL, &clients[i]);
	dmonitor_json_end(json, "]");
}

static void add_names(struct dmonitor_text *json, const struct dmonitor_status_report *report)
{
	const struct dmonitor_variable *variable = dmonitor_variable_set(report->variables);

	dmonitor_json_begin(json, "variables", "[");
	for (int i = 0; i < DMONITOR_REPORT_CLIENTS && variable != NULL; i++) {
		dmonitor_json_begin(json, NULL, "{");
		dmonitor_json_add_text(json, "name", variable->name);
		dmonitor_json_add_integer(json, "size_bytes", (int64_t)variable->size_bytes);
		dmonitor_json_end(json, "}");
		variable = dmonitor_variable_set(variable->next);
	}
	dmonitor_json_end(json, "]");
	dmonitor_json_add_integer(json, "variables_length", report->variables_length);
}

static void add_queue_totals(struct dmonitor_text *json,
                             const struct dmonitor_status_report *report)
{
	static const char *const keys[DMONITOR_ITEM_STATES] = { "items_blocked", "items_ready",
		                                                "items_reserved", "items_failed",
		                                                "items_delayed" };

	dmonitor_json_add_integer(json, "queues", report->queues);
	dmonitor_json_add_integer(json, "queue_bytes", report->items.bytes);
	for (int state = 0; state < DMONITOR_ITEM_STATES; state++)
		dmonitor_json_add_integer(json, keys[state], report->items.counts[state]);
}

void dmonitor_json_add_report(struct dmonitor_text *json,
                              const struct dmonitor_status_report *report)
{
	dmonitor_json_add_integer(json, "uptime_ms", report->uptime_ms);
	dmonitor_json_add_integer(json, "grants", (int64_t)report->grants);
	dmonitor_json_add_integer(json, "sessions", (int64_t)report->sessions);
	dmonitor_json_add_integer(json, "monitors", (int64_t)report->monitors);
	dmonitor_json_add_integer(json, "ignored", (int64_t)report->ignored);
	dmonitor_json_add_integer(json, "passed_on", (int64_t)report->passed_on);
	dmonitor_json_add_integer(json, "abandonments", (int64_t)report->abandonments);
	dmonitor_json_add_integer(json, "resumed", (int64_t)report->resumed);
	dmonitor_json_add_integer(json, "loans", (int64_t)report->loans);
	dmonitor_json_add_integer(json, "recalls", (int64_t)report->recalls);
	add_counters(json, "received", report->received, DMONITOR_ACTION_COUNT,
	             dmonitor_action_word);
	add_counters(json, "sent", report->sent, DMONITOR_STATUS_COUNT, dmonitor_status_word);
	add_counters(json, "errors", report->errors, DMONITOR_CODE_COUNT, dmonitor_code_word);
	if (report->queues != 0)
		add_queue_totals(json, report);
	if (!report->has_monitor)
		return;
	if (report->abandoned)
		dmonitor_json_add_bool(json, "abandoned", true);
	add_client(json, "owner", report->has_owner ? &report->owner : NULL);
	add_clients(json, "line", report->clients, report->line_count);
	add_clients(json, "waiters", report->clients + report->line_count,
	            report->client_count - report->line_count);
	dmonitor_json_add_integer(json, "line_length", (int64_t)report->line_length);
	dmonitor_json_add_integer(json, "waiters_length", (int64_t)report->waiters_length);
	if (report->tells_variables)
		add_names(json, report);
}

void dmonitor_json_add_listed(struct dmonitor_text *json, const struct dmonitor_listed *monitor)
{
	const struct dmonitor_report_client *line = monitor->clients + monitor->has_owner;
	const size_t waiters = monitor->client_count - monitor->line_count - monitor->has_owner;

	dmonitor_json_begin(json, NULL, "{");
	dmonitor_json_add_text(json, "name", monitor->name);
	add_client(json, "owner", monitor->has_owner ? monitor->clients : NULL);
	/* Omit empty lists: most monitors have no waiters, and a page has many monitors. */
	if (monitor->line_count > 0)
		add_clients(json, "line", line, monitor->line_count);
	if (waiters > 0)
		add_clients(json, "waiters", line + monitor->line_count, waiters);
	dmonitor_json_add_integer(json, "line_length", (int64_t)monitor->line_length);
	dmonitor_json_add_integer(json, "waiters_length", (int64_t)monitor->waiters_length);
	dmonitor_json_add_integer(json, "variables", monitor->variables);
	dmonitor_json_add_integer(json, "variable_bytes", monitor->variable_bytes);
	dmonitor_json_end(json, "}");
}

void dmonitor_json_add_list(struct dmonitor_text *json, const struct dmonitor_list *list)
{
	dmonitor_json_begin(json, "monitors", "[");
	for (size_t i = 0; i < list->count; i++)
		dmonitor_json_add_listed(json, &list->monitors[i]);
	dmonitor_json_end(json, "]");
	if (list->next != 0)
		dmonitor_json_add_integer(json, "next", list->next);
}

static void add_holder(struct dmonitor_text *json, const struct dmonitor_holder *holder)
{
	dmonitor_json_begin(json, NULL, "{");
	dmonitor_json_add_text(json, "id", holder->id);
	dmonitor_json_add_text(json, "label", holder->label);
	dmonitor_json_add_integer(json, "reserved", holder->reserved);
	if (holder->disconnected)
		dmonitor_json_add_bool(json, "disconnected", true);
	dmonitor_json_end(json, "}");
}

static void add_queue(struct dmonitor_text *json, const struct dmonitor_listed_queue *queue)
{
	static const char *const keys[DMONITOR_ITEM_STATES] = { "blocked", "ready", "reserved",
		                                                "failed", "delayed" };

	dmonitor_json_begin(json, NULL, "{");
	dmonitor_json_add_text(json, "name", queue->name);
	dmonitor_json_add_integer(json, "capacity", queue->settings.capacity);
	dmonitor_json_add_integer(json, "item_max_bytes", queue->settings.item_max_bytes);
	dmonitor_json_add_integer(json, "max_deliveries", queue->settings.max_deliveries);
	dmonitor_json_add_integer(json, "max_bytes", queue->settings.max_bytes);
	dmonitor_json_add_integer(json, "retry_delay_ms", queue->settings.retry_delay_ms);
	dmonitor_json_add_integer(json, "max_retry_delay_ms", queue->settings.max_retry_delay_ms);
	for (int state = 0; state < DMONITOR_ITEM_STATES; state++)
		dmonitor_json_add_integer(json, keys[state], queue->items.counts[state]);
	dmonitor_json_add_integer(json, "bytes", queue->items.bytes);
	dmonitor_json_add_integer(json, "oldest_ms", queue->oldest_ms);
	dmonitor_json_add_integer(json, "handles", queue->handles);
	dmonitor_json_add_integer(json, "producers", queue->producers);
	dmonitor_json_add_integer(json, "consumers", queue->consumers);
	dmonitor_json_add_integer(json, "joiners", queue->joiners);
	dmonitor_json_begin(json, "holders", "[");
	for (size_t i = 0; i < queue->holder_count; i++)
		add_holder(json, &queue->holders[i]);
	dmonitor_json_end(json, "]");
	dmonitor_json_end(json, "}");
}

void dmonitor_json_add_queues(struct dmonitor_text *json, const struct dmonitor_queue_list *list)
{
	dmonitor_json_begin(json, "queues", "[");
	for (size_t i = 0; i < list->count; i++)
		add_queue(json, &list->queues[i]);
	dmonitor_json_end(json, "]");
	if (list->next_id != 0)
		dmonitor_json_add_token(json, "next_id", list->next_id);
}
