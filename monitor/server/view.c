/* view.c: encodes the replies to STATUS requests that have a `view` field. */
#include "view.h"

#include <stdlib.h>

#include "monitor/core/core_clients.h"
#include "monitor/wire/wire_json.h"
#include "access.h"

struct view {
	const struct server *server;
	struct dmonitor_text json;
	bool sees_all;
	/* Which list of a client's monitors and queues is being written, and its length so far. */
	enum dmonitor_use_kind kind;
	int64_t length;
};

static bool sees(const struct view *view, const char *name)
{
	return view->sees_all ||
	       access_may(&view->server->keys.list, view->server->sender_key, KEY_SEE, name);
}

static bool sees_use(void *view, const struct dmonitor_use *use)
{
	return sees(view, use->name);
}

static bool add_use(void *context, const struct dmonitor_use *use)
{
	struct view *view = context;
	struct dmonitor_text *json = &view->json;

	if (use->kind != view->kind || !sees(view, use->name) ||
	    ++view->length > DMONITOR_REPORT_CLIENTS)
		return false;
	dmonitor_json_begin(json, NULL, "{");
	dmonitor_json_add_text(json, use->is_queue ? "queue_name" : "monitor_name", use->name);
	if (!use->is_queue)
		dmonitor_json_add_integer(json, "since_ms", use->since_ms);
	else if (use->kind == DMONITOR_USE_HOLD)
		dmonitor_json_add_integer(json, "reserved", use->reserved);
	else
		dmonitor_json_add_text(json, "action", dmonitor_action_word(use->action));
	if (use->lent)
		dmonitor_json_add_bool(json, "lent", true);
	if (use->condition_name != NULL)
		dmonitor_json_add_text(json, "condition_name", use->condition_name);
	dmonitor_json_end(json, "}");
	return false;
}

static void add_uses(struct view *view, const char *id, enum dmonitor_use_kind kind,
                     const char *key, const char *length_key)
{
	view->kind = kind;
	view->length = 0;
	dmonitor_json_begin(&view->json, key, "[");
	dmonitor_core_uses(view->server->core, id, add_use, view);
	dmonitor_json_end(&view->json, "]");
	dmonitor_json_add_integer(&view->json, length_key, view->length);
}

static void add_client(void *context, const struct dmonitor_client_view *client)
{
	struct view *view = context;
	struct dmonitor_text *json = &view->json;

	if (!view->sees_all && !dmonitor_core_uses(view->server->core, client->id, sees_use, view))
		return;
	dmonitor_json_begin(json, NULL, "{");
	dmonitor_json_add_text(json, "id", client->id);
	dmonitor_json_add_text(json, "label", client->label);
	dmonitor_json_add_text(json, "address", client->origin->address);
	dmonitor_json_add_text(json, "key_name", client->origin->key_name);
	dmonitor_json_add_text(json, "user", client->origin->user);
	dmonitor_json_add_bool(json, "connected", client->connected);
	add_uses(view, client->id, DMONITOR_USE_HOLD, "holds", "holds_length");
	add_uses(view, client->id, DMONITOR_USE_WAIT, "waits", "waits_length");
	dmonitor_json_end(json, "}");
}

/* Append one page of clients to the reply. Returns the cursor of the next page, or 0. */
static int64_t add_clients(struct view *view, const struct dmonitor_request *request)
{
	int64_t next;

	dmonitor_json_begin(&view->json, "clients", "[");
	next = dmonitor_core_clients(view->server->core, request->client_id, request->from,
	                             add_client, view);
	dmonitor_json_end(&view->json, "]");
	return next;
}

static int64_t add_monitors(struct view *view, const struct dmonitor_request *request)
{
	const int64_t count = (int64_t)request->monitor_names.count;
	int64_t next = request->from;

	dmonitor_json_begin(&view->json, "monitors", "[");
	for (size_t size = 0; next < count && size < DMONITOR_REPORT_CLIENTS; next++) {
		const char *name = request->monitor_names.names[next];
		struct dmonitor_list *list;

		if (!sees(view, name))
			continue;
		list = dmonitor_core_list_one(view->server->core, name);
		view->json.failed |= list == NULL;
		if (list != NULL && list->count > 0) {
			dmonitor_json_add_listed(&view->json, list->monitors);
			size += 1 + list->monitors->client_count;
		}
		free(list);
	}
	dmonitor_json_end(&view->json, "]");
	return next < count ? next : 0;
}

static bool add_metrics(struct view *view)
{
	const struct dmonitor_core *core = view->server->core;
	char *text = NULL;
	size_t size_bytes;
	FILE *file = open_memstream(&text, &size_bytes);
	bool printed;

	if (file == NULL)
		return false;
	telemetry_print(view->server->telemetry, core, dmonitor_core_time_ns(core), file);
	printed = !ferror(file);
	printed = fclose(file) == 0 && printed && text != NULL;
	if (printed)
		dmonitor_json_add_text(&view->json, "metrics", text);
	free(text);
	return printed;
}

char *view_encode(const struct server *server, const struct dmonitor_request *request)
{
	struct view view = { .server = server };
	int64_t next = 0;

	view.sees_all = sees(&view, NULL);
	dmonitor_json_add_text(&view.json, "status", dmonitor_status_word(DMONITOR_STATUS_OK));
	if (request->ref != NULL)
		dmonitor_json_add_text(&view.json, "ref", request->ref);
	dmonitor_json_add_text(&view.json, "view", request->view);
	if (dmonitor_request_views(request, "clients"))
		next = add_clients(&view, request);
	else if (dmonitor_request_views(request, "monitors"))
		next = add_monitors(&view, request);
	else if (!add_metrics(&view))
		view.json.failed = true;
	if (next != 0)
		dmonitor_json_add_integer(&view.json, "next", next);
	return dmonitor_json_finish(&view.json);
}
