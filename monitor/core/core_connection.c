/*
 * core_connection.c: connections: which sessions are on one, what becomes of them when it closes,
 * and the request on it that is held because its id is another's.
 */
#include "core_internal.h"

#include <errno.h>
#include <stdlib.h>

struct connection *connection_find(const struct dmonitor_core *core, dmonitor_peer peer)
{
	struct connection *connection;

	HASH_FIND(hh, core->connections, &peer, sizeof(peer), connection);
	return connection;
}

struct connection *connection_make(struct dmonitor_core *core, dmonitor_peer peer)
{
	struct connection *connection = connection_find(core, peer);

	if (connection != NULL)
		return connection;
	connection = calloc(1, sizeof(*connection));
	if (connection == NULL)
		return NULL;
	connection->peer = peer;
	HASH_ADD(hh, core->connections, peer, sizeof(peer), connection);
	if (connection->hh.tbl == NULL) {
		free(connection);
		return NULL;
	}
	return connection;
}

void connection_forget_if_idle(struct dmonitor_core *core, dmonitor_peer peer)
{
	struct connection *connection = connection_find(core, peer);

	if (connection == NULL || connection->sessions != NULL || connection->held != NULL)
		return;
	HASH_DEL(core->connections, connection);
	free(connection);
}

/* The wait may take a whole lease, so the client gets its length and retries by itself. */
static int refuse_until_expiry(struct dmonitor_core *core, const struct dmonitor_event *event,
                               const struct session *owner)
{
	struct dmonitor_reply reply = reply_error(event->request, DMONITOR_CODE_ID_IN_USE);
	const int64_t end_ns =
	    owner->lease_end_ns > owner->life.due_ns ? owner->lease_end_ns : owner->life.due_ns;

	reply.retry_ms = end_ns > core->now_ns ? (end_ns - core->now_ns) / 1000000 + 1 : 1;
	core_emit(core, event->peer, &reply);
	return 0;
}

int held_begin(struct dmonitor_core *core, struct dmonitor_event *event,
               const struct session *owner)
{
	struct connection *connection = connection_make(core, event->peer);
	struct held *held;

	if (connection == NULL)
		return ENOMEM;
	held = connection->held;
	if (held != NULL && event->request == &held->request && owner->peer == 0) {
		if (owner->absence != ABSENCE_NONE && event->request->address != NULL)
			return refuse_until_expiry(core, event, owner);
		core_timer_set(core, &held->timer, owner->life.due_ns);
		return 0;
	}
	if (held != NULL || connection->try_ticket != 0)
		return request_refuse(core, event, DMONITOR_CODE_ID_IN_USE);
	held = malloc(sizeof(*held));
	if (held == NULL || dmonitor_request_keep_values(event->request) != 0) {
		free(held);
		connection_forget_if_idle(core, event->peer);
		return ENOMEM;
	}
	*held = (struct held){ .timer = { .kind = TIMER_HELD, .of = held },
		               .event = *event,
		               .request = *event->request };
	held->event.request = &held->request;
	*event->request = (struct dmonitor_request){ .timeout_ms = -1 };
	connection->held = held;
	core_timer_set(core, &held->timer, core_later(core->now_ns, core->options.resume_ms));
	return 0;
}

/* Its connection stays: who frees a held request goes on with it, or forgets it. */
void held_free(struct dmonitor_core *core, struct held *held)
{
	connection_find(core, held->event.peer)->held = NULL;
	core_timer_clear(core, &held->timer);
	dmonitor_request_fini(&held->request);
	free(held);
}

int held_due(struct dmonitor_core *core, struct held *held)
{
	struct dmonitor_event event = held->event;
	const uint64_t serial = held->timer.serial;
	int result;

	event.now_ns = core->now_ns;
	result = request_obey(core, &event);
	/* It may have been set anew, and be due again in this very tick. */
	if (result != 0 || held->timer.serial != serial)
		return result;
	held_free(core, held);
	connection_forget_if_idle(core, event.peer);
	return 0;
}

void connection_renew(struct dmonitor_core *core, dmonitor_peer peer)
{
	const struct connection *connection = connection_find(core, peer);
	struct session *session;

	if (connection != NULL)
		DL_FOREACH (connection->sessions, session)
			session_renew(core, session);
}

void connection_closed(struct dmonitor_core *core, dmonitor_peer peer, enum dmonitor_close cause)
{
	struct connection *connection = connection_find(core, peer);
	struct session *session, *next;

	if (connection == NULL)
		return;
	if (connection->held != NULL)
		held_free(core, connection->held);
	/* With its last session the connection is forgotten. */
	DL_FOREACH_SAFE (connection->sessions, session, next)
		session_disconnected(core, session, cause);
	connection_forget_if_idle(core, peer);
}
