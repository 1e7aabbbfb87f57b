/* reference_request.c: the reference model's message dispatch. It identifies the sender, and
 * handles sessions and the other requests that change no monitor, as in docs/protocol.md. */
#include "reference_internal.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

void reference_send_error(struct dmonitor_reference *reference, const struct dmonitor_event *event,
                          enum dmonitor_code code)
{
	struct dmonitor_reply reply = reference_refusal_of(reference, event->request, code);

	if (code == DMONITOR_CODE_BAD_PROTOCOL)
		reply.protocol = DMONITOR_PROTOCOL;
	reference_say(reference, event->peer, &reply);
}

void reference_send_status(struct dmonitor_reference *reference, const struct dmonitor_event *event,
                           enum dmonitor_status status)
{
	const struct dmonitor_reply reply = reference_reply_to(event->request, status);

	reference_say(reference, event->peer, &reply);
}

static void welcome(struct dmonitor_reference *reference, const struct dmonitor_event *event,
                    struct reference_client *client, bool resumed)
{
	struct dmonitor_reply reply = reference_reply_to(event->request, DMONITOR_STATUS_WELCOME);

	if (client->peer != event->peer)
		reference_attach(reference, client, event->peer);
	reference_renew(reference, client);
	client->receipts = event->request->receipts;
	client->rule = event->direct ? DMONITOR_RELEASE_DIRECT : DMONITOR_RELEASE_LEASE;
	if (event->request->address == NULL)
		client->rule = DMONITOR_RELEASE_GRACE;
	reply.release = reference_rule(reference, client);
	strcpy(reply.session, client->session);
	strcpy(reply.server, reference->server);
	reply.protocol = DMONITOR_PROTOCOL;
	reply.lease_ms = client->lease_ms;
	reply.resumed = resumed;
	reply.last_seq = resumed ? client->last_seq : 0;
	reply.limits = reference->options.limits;
	reply.outage_ms = reference->options.outage_ms;
	reply.lends = reference->options.tenure_us >= 0;
	reply.tenure_us = reply.lends ? reference->options.tenure_us : 0;
	reference_say(reference, event->peer, &reply);
	reference_recall_again(reference, client->number);
}

static bool may_begin(struct dmonitor_reference *reference, dmonitor_peer peer)
{
	const int64_t limit = reference->options.limits.sessions;

	if ((int64_t)reference->client_count < limit)
		return reference_has_room(reference, peer);
	reference_note_limit(reference, limit, "sessions");
	return false;
}

static void begin_session(struct dmonitor_reference *reference, const struct dmonitor_event *event)
{
	const struct dmonitor_request *request = event->request;
	struct reference_client *client;

	if (!may_begin(reference, event->peer)) {
		reference_send_error(reference, event, DMONITOR_CODE_LIMIT);
		return;
	}
	client = reference_client_new(reference, request->process_id);
	if (client == NULL)
		return;
	if (request->label != NULL)
		strcpy(client->label, request->label);
	for (size_t i = 0; i < sizeof(event->random); i++)
		snprintf(client->session + 2 * i, 3, "%02x", event->random[i]);
	client->principal = event->principal;
	client->fingerprint = event->fingerprint;
	client->lease_ms = request->lease_ms == 0 ? reference->options.lease_ms : request->lease_ms;
	client->lease_ms = MIN(MAX(client->lease_ms, 200), 3600000);
	welcome(reference, event, client, false);
}

static void resume(struct dmonitor_reference *reference, const struct dmonitor_event *event)
{
	struct reference_client *client =
	    reference_client_by_session(reference, event->request->session);

	if (client == NULL || strcmp(client->id, event->request->process_id) != 0 ||
	    (client->principal != 0 &&
	     (client->principal != event->principal ||
	      (client->fingerprint != 0 && client->fingerprint != event->fingerprint)))) {
		reference_send_error(reference, event, DMONITOR_CODE_SESSION_LOST);
		return;
	}
	if (client->attempt > event->request->attempt) {
		reference_send_error(reference, event, DMONITOR_CODE_ID_IN_USE);
		return;
	}
	if (client->peer != event->peer && !reference_has_room(reference, event->peer)) {
		reference_send_error(reference, event, DMONITOR_CODE_LIMIT);
		return;
	}
	client = reference_client_by_session(reference, event->request->session);
	client->attempt = event->request->attempt;
	client->absent = client->overtaken = false;
	if (client->pending && client->awaits == NULL)
		reference_hand_over(reference, reference_pending_place(reference, client)->monitor);
	welcome(reference, event, client, true);
}

static void heartbeat(struct dmonitor_reference *reference, const struct dmonitor_event *event,
                      const struct reference_client *client)
{
	struct dmonitor_reply reply = reference_reply_to(event->request, DMONITOR_STATUS_ALIVE);

	if (!event->request->pending)
		reference_confirm(reference, client->number);
	reply.last_seq = client->last_seq;
	reply.pending = client->pending;
	reference_say(reference, event->peer, &reply);
	reference_recall_again(reference, client->number);
}

/* Handle CHECK. ${client} is NULL if the request names no session. */
static void check(struct dmonitor_reference *reference, const struct dmonitor_event *event,
                  const struct reference_client *client)
{
	const struct reference_place *owner =
	    reference_owner(reference, event->request->monitor_name);

	if (event->request->query || event->request->peek != NULL)
		reference_query(reference, event);
	else if (owner == NULL || (client != NULL && owner->client != client->number))
		reference_send_error(reference, event, DMONITOR_CODE_NOT_OWNER);
	else if (event->request->token < owner->token ||
	         event->request->token > owner->token + (owner->tokens > 0 ? owner->tokens - 1 : 0))
		reference_send_error(reference, event, DMONITOR_CODE_STALE_TOKEN);
	else
		reference_send_status(reference, event, DMONITOR_STATUS_OWNER);
}

/* Handle a message for a session, which must belong to this connection, and renew its lease. */
static void session_message(struct dmonitor_reference *reference,
                            const struct dmonitor_event *event)
{
	const struct dmonitor_request *request = event->request;
	struct reference_client *client = reference_client_by_session(reference, request->session);
	struct dmonitor_reply reply;

	if (client == NULL || client->peer != event->peer ||
	    (request->process_id != NULL && strcmp(request->process_id, client->id) != 0)) {
		reference_send_error(reference, event, DMONITOR_CODE_SESSION_LOST);
		return;
	}
	reference_renew(reference, client);
	if (request->seq != 0) {
		reference_sequenced(reference, event, client);
		return;
	}
	if (request->error != DMONITOR_CODE_NONE) {
		reference_send_error(reference, event, request->error);
		return;
	}
	switch (request->action) {
	case DMONITOR_ACTION_CANCEL:
		reference_cancel(reference, event, client);
		break;
	case DMONITOR_ACTION_BEAT:
		heartbeat(reference, event, client);
		break;
	case DMONITOR_ACTION_CHECK:
		check(reference, event, client);
		break;
	case DMONITOR_ACTION_ACK:
	case DMONITOR_ACTION_RELEASE:
		reply = reference_queue_request(reference, client->number, request);
		reference_say(reference, event->peer, &reply);
		break;
	case DMONITOR_ACTION_SEIZE:
		reference_seize(reference, client->number, request);
		break;
	case DMONITOR_ACTION_USING:
		reference_in_use(reference, client->number, request);
		break;
	default:
		reference->counts.ended_goodbye++;
		reference_send_status(reference, event, DMONITOR_STATUS_BYE);
		reference_end(reference, client->number, event->request->abandoned);
	}
}

/* Handle a message whose process_id is in use by ${owner}. That client may have just crashed, so
 * postpone the message and retry it later. Refuse it if ${owner} is still connected at the retry,
 * or if the sender's connection is already waiting for a postponed reply. */
static void id_conflict(struct dmonitor_reference *reference, const struct dmonitor_event *event,
                        const struct reference_client *owner, bool was_deferred)
{
	if (reference_reply_pending(reference, event->peer) || (was_deferred && owner->peer != 0)) {
		reference_send_error(reference, event, DMONITOR_CODE_ID_IN_USE);
		return;
	}
	if (was_deferred && owner->absent && event->request->address != NULL) {
		struct dmonitor_reply reply =
		    reference_refusal_of(reference, event->request, DMONITOR_CODE_ID_IN_USE);
		const int64_t end_ns = MAX(owner->lease_end_ns, owner->expiry.due_ns);

		reply.retry_ms = 1 + MAX(end_ns - reference->now_ns, 0) / REFERENCE_NS_PER_MS;
		reference_say(reference, event->peer, &reply);
		return;
	}
	reference_defer(reference, event);
	/* The owner is disconnected, so wait until its grace period ends. */
	if (was_deferred && reference->deferred_count > 0)
		reference->deferred[reference->deferred_count - 1].timer.due_ns =
		    owner->expiry.due_ns;
}

static void hello(struct dmonitor_reference *reference, const struct dmonitor_event *event,
                  bool was_deferred)
{
	const struct reference_client *owner =
	    reference_client_by_id(reference, event->request->process_id);

	if (event->request->protocol != DMONITOR_PROTOCOL) {
		reference_send_error(reference, event, DMONITOR_CODE_BAD_PROTOCOL);
		return;
	}
	if (event->request->session != NULL) {
		resume(reference, event);
		return;
	}
	/* An idle polling client on this connection may switch to a session. */
	if (owner != NULL && owner->session[0] == '\0' && owner->peer == event->peer &&
	    reference_forget_idle(reference, owner->number))
		owner = NULL;
	if (owner != NULL)
		id_conflict(reference, event, owner, was_deferred);
	else
		begin_session(reference, event);
}

/* Handle EVICT. Other clients see the eviction as a crash. */
static void evict(struct dmonitor_reference *reference, const struct dmonitor_event *event)
{
	const struct reference_client *client =
	    reference_client_by_id(reference, event->request->process_id);

	if (client == NULL) {
		reference_send_error(reference, event, DMONITOR_CODE_UNKNOWN_CLIENT);
		return;
	}
	reference->counts.ended_evicted++;
	reference_send_status(reference, event, DMONITOR_STATUS_SUCCESS);
	reference_end(reference, client->number, true);
}

static void refuse_without_session(struct dmonitor_reference *reference,
                                   const struct dmonitor_event *event)
{
	struct dmonitor_reply reply =
	    reference_refusal_of(reference, event->request, DMONITOR_CODE_MISSING_FIELD);

	snprintf(reply.message, sizeof(reply.message),
	         "Missing session: this process_id opened one with HELLO");
	reference_say(reference, event->peer, &reply);
}

static void polling_message(struct dmonitor_reference *reference,
                            const struct dmonitor_event *event, bool was_deferred)
{
	struct reference_client *client =
	    reference_client_by_id(reference, event->request->process_id);

	if (client != NULL && client->session[0] != '\0' && client->peer == event->peer) {
		refuse_without_session(reference, event);
		return;
	}
	if (client != NULL &&
	    (client->session[0] != '\0' || (client->peer != 0 && client->peer != event->peer) ||
	     (client->peer == 0 && client->principal != 0 &&
	      (client->principal != event->principal ||
	       (client->fingerprint != 0 && client->fingerprint != event->fingerprint))))) {
		id_conflict(reference, event, client, was_deferred);
		return;
	}
	if (client == NULL) {
		if (!may_begin(reference, event->peer)) {
			reference_send_error(reference, event, DMONITOR_CODE_LIMIT);
			return;
		}
		client = reference_client_new(reference, event->request->process_id);
		if (client == NULL)
			return;
		client->principal = event->principal;
		client->fingerprint = event->fingerprint;
	}
	if (client->peer != event->peer) {
		if (!reference_has_room(reference, event->peer)) {
			reference_send_error(reference, event, DMONITOR_CODE_LIMIT);
			return;
		}
		client = reference_client_by_id(reference, event->request->process_id);
		reference_attach(reference, client, event->peer);
	}
	reference_polling(reference, event, client->number);
}

void reference_message(struct dmonitor_reference *reference, const struct dmonitor_event *event,
                       bool was_deferred)
{
	const struct dmonitor_request *request = event->request;
	struct dmonitor_reply reply = { .status = DMONITOR_STATUS_NONE };

	if (request->session != NULL && request->action != DMONITOR_ACTION_HELLO) {
		session_message(reference, event);
		return;
	}
	if (request->error != DMONITOR_CODE_NONE) {
		reference_send_error(reference, event, request->error);
		return;
	}
	switch (request->action) {
	case DMONITOR_ACTION_HELLO:
		hello(reference, event, was_deferred);
		break;
	case DMONITOR_ACTION_CHECK:
		check(reference, event, NULL);
		break;
	case DMONITOR_ACTION_STATUS:
		reply = reference_status(reference, request);
		break;
	case DMONITOR_ACTION_LIST: /* the model does not check the contents of the list */
		reference_send_status(reference, event, DMONITOR_STATUS_OK);
		break;
	case DMONITOR_ACTION_QUEUES:
		reply = reference_list_queues(reference, request);
		break;
	case DMONITOR_ACTION_DELAYED:
		reply = reference_delayed(reference, request);
		break;
	case DMONITOR_ACTION_CONFIGURE:
		reply = reference_configure(reference, request);
		break;
	case DMONITOR_ACTION_EVICT:
		evict(reference, event);
		break;
	case DMONITOR_ACTION_STOP_SERVER:
		reference->expected.stop = event->local || reference->options.allow_stop;
		if (reference->expected.stop)
			reference_send_status(reference, event, DMONITOR_STATUS_STOPPING);
		else
			reference_send_error(reference, event, DMONITOR_CODE_FORBIDDEN);
		break;
	default:
		polling_message(reference, event, was_deferred);
	}
	if (reply.status != DMONITOR_STATUS_NONE)
		reference_say(reference, event->peer, &reply);
}
