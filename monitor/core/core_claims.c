/* core_claims.c: reports and revokes claims: what each client holds or is waiting for. */
#include "core_claims.h"

#include <errno.h>
#include <string.h>

#include "core_internal.h"
#include "core_lending.h"

static bool polls(const struct session *session)
{
	return session->secret[0] == '\0';
}

/* Whether a repetition of the session's latest request would be answered with a grant. */
static bool repeats_grant(const struct session *session)
{
	return !session_is_pending(session) &&
	       (session->reply.status == DMONITOR_STATUS_GRANTED ||
	        session->reply.status == DMONITOR_STATUS_GRANTED_AFTER_WAIT);
}

static void describe(const struct place *place, bool undelivered, struct dmonitor_claim *claim)
{
	claim->is_put = false;
	strcpy(claim->process_id, place->session->id);
	strcpy(claim->monitor_name, place->name);
	claim->state = place->state != PLACE_INSIDE ? DMONITOR_CLAIM_PENDING
	               : undelivered                ? DMONITOR_CLAIM_GRANTED
	               : place->tokens > 0          ? DMONITOR_CLAIM_LENT
	                                            : DMONITOR_CLAIM_HELD;
	claim->session_waits = (place->state != PLACE_INSIDE || undelivered) &&
	                       !polls(place->session) && place->condition_name[0] != '\0';
}

/* Describe the pending queue request of ${session} in ${claim}, or return false if there is none.
 * Reserved items are not reported, because they are never revoked. */
static bool describe_queue(const struct session *session, struct dmonitor_claim *claim)
{
	const char *name = queue_awaited(session);

	if (name == NULL)
		return false;
	*claim = (struct dmonitor_claim){ .state = DMONITOR_CLAIM_PENDING,
		                          .is_put = session->queues.wait.kind == WAIT_PUT };
	strcpy(claim->process_id, session->id);
	strcpy(claim->monitor_name, name);
	return true;
}

void dmonitor_core_claims(const struct dmonitor_core *core, dmonitor_peer peer,
                          void (*visit)(void *context, const struct dmonitor_claim *claim),
                          void *context)
{
	const struct connection *connection = connection_find(core, peer);
	const struct session *session;
	struct dmonitor_claim claim;

	if (connection == NULL)
		return;
	DL_FOREACH (connection->sessions, session) {
		if (describe_queue(session, &claim))
			visit(context, &claim);
		for (const struct place *place = session->places; place != NULL;
		     place = place->hh.next)
			if (place->state != PLACE_OUT) {
				describe(place, place->untold, &claim);
				visit(context, &claim);
			}
	}
}

/* The client that ${request} names, on any connection; NULL if there is none. */
static const struct session *client_of(const struct dmonitor_core *core,
                                       const struct dmonitor_request *request)
{
	const struct session *session = NULL;

	if (request->session != NULL)
		return session_of_secret(core, request->session);
	if (request->process_id != NULL)
		HASH_FIND_STR(core->sessions, request->process_id, session);
	return session != NULL && polls(session) ? session : NULL;
}

/* Whether ${event} comes from ${session}. Normally, compare connections. A polling client that has
 * reconnected has no recorded connection until a request is accepted, so compare its key
 * instead. */
static bool is_sender(const struct session *session, const struct dmonitor_event *event)
{
	return session != NULL && (session->peer == event->peer ||
	                           (session->peer == 0 && polls(session) &&
	                            session->principal != 0 && session_admits(session, event)));
}

bool dmonitor_core_claim_of(const struct dmonitor_core *core, const struct dmonitor_event *event,
                            struct dmonitor_claim *claim)
{
	const struct dmonitor_request *request = event->request;
	const struct session *session = client_of(core, request);
	const struct place *place;
	const char *name;
	bool repeats;

	if (request->action == DMONITOR_ACTION_HELLO && session != NULL) {
		if (!session_admits(session, event))
			return false;
		/* HELLO names no monitor, but resuming may grant the pending request, so use it. */
		if (session->pending != NULL) {
			describe(session->pending, false, claim);
			return true;
		}
		if (describe_queue(session, claim))
			return true;
	}
	if (!is_sender(session, event))
		return false;
	/* If the client repeats a request that was granted, it has not received the grant. */
	repeats = request->seq == session->seq && repeats_grant(session);
	name = repeats ? session->reply.monitor_name : request->monitor_name;
	place = name == NULL ? NULL : place_find(session, name);
	if (place == NULL || place->state == PLACE_OUT)
		return false;
	describe(place, place->untold || repeats, claim);
	return true;
}

bool dmonitor_core_is_elsewhere(const struct dmonitor_core *core,
                                const struct dmonitor_event *event)
{
	const struct session *session = client_of(core, event->request);

	return session != NULL && session->peer != event->peer;
}

bool dmonitor_core_is_latest(const struct dmonitor_core *core, const struct dmonitor_event *event)
{
	const struct dmonitor_request *request = event->request;
	const struct session *session = client_of(core, request);

	return is_sender(session, event) &&
	       (polls(session) ||
	        (request->seq == session->seq && request->digest == session->digest));
}

bool dmonitor_core_polls_outside(const struct dmonitor_core *core,
                                 const struct dmonitor_event *event)
{
	const struct session *session = client_of(core, event->request);
	const struct place *place;

	if (session == NULL || (session->peer != 0 && session->peer != event->peer))
		return false;
	place = place_find(session, event->request->monitor_name);
	return place == NULL || place->state != PLACE_INSIDE;
}

const struct dmonitor_request *dmonitor_core_deferred(const struct dmonitor_core *core,
                                                      dmonitor_peer peer)
{
	const struct connection *connection = connection_find(core, peer);

	return connection == NULL || connection->held == NULL ? NULL : &connection->held->request;
}

/* Build the error reply for a revoked request. For a WAIT, report a lost session: after any other
 * error, client libraries would assume that they still hold the monitor. */
static struct dmonitor_reply refusal(const struct place *place, bool of_wait)
{
	struct dmonitor_reply reply = { .status = DMONITOR_STATUS_ERROR,
		                        .code = of_wait ? DMONITOR_CODE_SESSION_LOST
		                                        : DMONITOR_CODE_FORBIDDEN,
		                        .message = DMONITOR_REVOKED_SENTENCE,
		                        .seq = place->session->seq };

	strcpy(reply.monitor_name, place->name);
	return reply;
}

static void remove_place(struct dmonitor_core *core, struct place *place)
{
	struct session *session = place->session;
	const struct dmonitor_reply reply = refusal(place, place->condition_name[0] != '\0');

	if (session->pending == place) {
		session->pending = NULL;
		session_answer(core, session, &reply);
	} else if (repeats_grant(session) &&
	           strcmp(session->reply.monitor_name, place->name) == 0) {
		session->reply = reply;
		row_changed(&session->row);
	}
	place_end(core, place, true);
}

int claim_revoke(struct dmonitor_core *core, const struct dmonitor_event *event)
{
	struct session *session;
	struct place *place;

	HASH_FIND_STR(core->sessions, event->process_id, session);
	if (session == NULL)
		return 0;
	if (core_reserve(core, session_replies(session)) != 0)
		return ENOMEM;
	if (event->monitor_name == NULL) {
		session_die(core, session, DMONITOR_END_EVICTED);
		return 0;
	}
	if (!event->monitor_only && queue_awaited(session) != NULL &&
	    strcmp(queue_awaited(session), event->monitor_name) == 0)
		queue_wait_fail(core, session, DMONITOR_CODE_FORBIDDEN);
	place = place_find(session, event->monitor_name);
	if (place == NULL || place->state == PLACE_OUT || loan_fail_try(core, place))
		return 0;
	if (place->state != PLACE_INSIDE || event->release)
		remove_place(core, place);
	else if (place->tokens > 0)
		loan_send_recall(core, place);
	return 0;
}
