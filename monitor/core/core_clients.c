/* core_clients.c: lists the clients, and the monitors and queues that each one uses. */
#include "core_clients.h"

#include "core_queue_internal.h"

/* Entries per page of the client list. Each client, monitor and queue handle counts as one. */
enum { PAGE = 1000 };

void session_find_origin(const struct dmonitor_core *core, struct session *session)
{
	if (core->find_origin != NULL && session->peer != 0)
		core->find_origin(core->origin_context, session->peer, &session->origin);
}

void dmonitor_core_track_origins(struct dmonitor_core *core, dmonitor_origin_function *find,
                                 void *context)
{
	core->find_origin = find;
	core->origin_context = context;
	for (struct session *session = core->sessions; session != NULL; session = session->hh.next)
		session_find_origin(core, session);
}

static void visit_client(const struct session *session, dmonitor_client_function *visit,
                         void *context)
{
	visit(context, &(struct dmonitor_client_view){ session->id, session->label,
	                                               &session->origin, session->peer != 0 });
}

int64_t dmonitor_core_clients(const struct dmonitor_core *core, const char *id, int64_t cursor,
                              dmonitor_client_function *visit, void *context)
{
	const struct session *session;
	const UT_hash_table *table;

	if (core->sessions == NULL)
		return 0;
	if (id != NULL) {
		HASH_FIND_STR(core->sessions, id, session);
		if (session != NULL)
			visit_client(session, visit, context);
		return 0;
	}
	table = core->sessions->hh.tbl;
	for (int64_t size = 0; size < PAGE && cursor < table->num_buckets; cursor++)
		for (UT_hash_handle *at = table->buckets[cursor].hh_head; at != NULL;
		     at = at->hh_next) {
			session = ELMT_FROM_HH(table, at);
			size += 1 + HASH_COUNT(session->places) + session->queues.handle_count;
			visit_client(session, visit, context);
		}
	return cursor < table->num_buckets ? cursor : 0;
}

static bool visit_monitors(const struct dmonitor_core *core, const struct session *session,
                           dmonitor_use_function *visit, void *context)
{
	for (const struct place *place = session->places; place != NULL; place = place->hh.next) {
		const bool holds = place->state == PLACE_INSIDE;
		const struct dmonitor_use use = {
			.kind = holds ? DMONITOR_USE_HOLD : DMONITOR_USE_WAIT,
			.name = place->name,
			.lent = holds && place->tokens > 0,
			.since_ms = (core->now_ns - place->since_ns) / 1000000,
			.condition_name =
			    place->state == PLACE_WAITING ? place->condition_name : NULL,
		};

		if (place->state != PLACE_OUT && visit(context, &use))
			return true;
	}
	return false;
}

static bool visit_queues(const struct session *session, dmonitor_use_function *visit, void *context)
{
	static const enum dmonitor_action actions[WAIT_KINDS] = {
		[WAIT_PUT] = DMONITOR_ACTION_PUT,
		[WAIT_TAKE] = DMONITOR_ACTION_TAKE,
		[WAIT_JOIN] = DMONITOR_ACTION_JOIN,
	};
	const struct dmonitor_use wait = { .kind = DMONITOR_USE_WAIT,
		                           .name = queue_awaited(session),
		                           .is_queue = true,
		                           .action = actions[session->queues.wait.kind] };
	const struct handle *handle;

	DL_FOREACH2 (session->queues.handles, handle, session_next) {
		const struct dmonitor_use use = {
			.kind = handle->reserved_count > 0 ? DMONITOR_USE_HOLD : DMONITOR_USE_OPEN,
			.name = handle->queue->name,
			.is_queue = true,
			.reserved = handle->reserved_count,
		};

		if (visit(context, &use))
			return true;
	}
	return wait.name != NULL && visit(context, &wait);
}

bool dmonitor_core_uses(const struct dmonitor_core *core, const char *id,
                        dmonitor_use_function *visit, void *context)
{
	const struct session *session;

	HASH_FIND_STR(core->sessions, id, session);
	return session != NULL && (visit_monitors(core, session, visit, context) ||
	                           visit_queues(session, visit, context));
}
