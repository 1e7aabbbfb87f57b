/*
 * reference_request.c: what a message does in the reference: whose it is, sessions, and
 * what concerns no monitor, as docs/protocol.md has it.
 */
#include "reference_internal.h"

#include <stdio.h>
#include <string.h>

void reference_say_error(struct dmonitor_reference *reference, const struct dmonitor_event *event,
                         enum dmonitor_code code)
{
	struct dmonitor_reply reply = reference_refusal_of(reference, event->request, code);

	if (code == DMONITOR_CODE_BAD_PROTOCOL)
		reply.protocol = DMONITOR_PROTOCOL;
	reference_say(reference, event->peer, &reply);
}

void reference_say_status(struct dmonitor_reference *reference, const struct dmonitor_event *event,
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

static void set_lease(const struct dmonitor_reference *reference, struct reference_client *client,
                      int64_t wanted_ms)
{
	const int64_t lease_ms = wanted_ms == 0 ? reference->options.lease_ms : wanted_ms;

	client->lease_ms = lease_ms < 200 ? 200 : lease_ms > 3600000 ? 3600000 : lease_ms;
}

/* Whether one more client may begin on ${peer}. */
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
		reference_say_error(reference, event, DMONITOR_CODE_LIMIT);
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
	set_lease(reference, client, request->lease_ms);
	welcome(reference, event, client, false);
}

static void resume(struct dmonitor_reference *reference, const struct dmonitor_event *event)
{
	struct reference_client *client =
	    reference_client_by_session(reference, event->request->session);

	if (client == NULL || strcmp(client->id, event->request->process_id) != 0 ||
	    (client->principal != 0 && client->principal != event->principal)) {
		reference_say_error(reference, event, DMONITOR_CODE_SESSION_LOST);
		return;
	}
	if (client->attempt > event->request->attempt) {
		reference_say_error(reference, event, DMONITOR_CODE_ID_IN_USE);
		return;
	}
	if (client->peer != event->peer && !reference_has_room(reference, event->peer)) {
		reference_say_error(reference, event, DMONITOR_CODE_LIMIT);
		return;
	}
	client = reference_client_by_session(reference, event->request->session);
	client->attempt = event->request->attempt;
	client->absent = client->overtaken = false;
	if (client->pending && client->awaits == NULL)
		reference_hand_over(reference, reference_pending_place(reference, client)->monitor);
	welcome(reference, event, client, true);
}

static void beat(struct dmonitor_reference *reference, const struct dmonitor_event *event,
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

/* CHECK, of a session or of anybody: ${client} may be NULL. */
static void check(struct dmonitor_reference *reference, const struct dmonitor_event *event,
                  const struct reference_client *client)
{
	const struct reference_place *owner =
	    reference_owner(reference, event->request->monitor_name);

	if (event->request->query || event->request->peek != NULL)
		reference_query(reference, event);
	else if (owner == NULL || (client != NULL && owner->client != client->number))
		reference_say_error(reference, event, DMONITOR_CODE_NOT_OWNER);
	else if (event->request->token < owner->token ||
	         event->request->token > owner->token + (owner->tokens > 0 ? owner->tokens - 1 : 0))
		reference_say_error(reference, event, DMONITOR_CODE_STALE_TOKEN);
	else
		reference_say_status(reference, event, DMONITOR_STATUS_OWNER);
}

/* A message with `session`, which must be of this connection; any renews the lease. */
static void of_session(struct dmonitor_reference *reference, const struct dmonitor_event *event)
{
	const struct dmonitor_request *request = event->request;
	struct reference_client *client = reference_client_by_session(reference, request->session);
	struct dmonitor_reply reply;

	if (client == NULL || client->peer != event->peer ||
	    (request->process_id != NULL && strcmp(request->process_id, client->id) != 0)) {
		reference_say_error(reference, event, DMONITOR_CODE_SESSION_LOST);
		return;
	}
	reference_renew(reference, client);
	if (request->seq != 0) {
		reference_sequenced(reference, event, client);
		return;
	}
	if (request->error != DMONITOR_CODE_NONE) {
		reference_say_error(reference, event, request->error);
		return;
	}
	switch (request->action) {
	case DMONITOR_ACTION_CANCEL:
		reference_cancel(reference, event, client);
		break;
	case DMONITOR_ACTION_BEAT:
		beat(reference, event, client);
		break;
	case DMONITOR_ACTION_CHECK:
		check(reference, event, client);
		break;
	case DMONITOR_ACTION_ACK:
	case DMONITOR_ACTION_RELEASE:
		reply = reference_queue_request(reference, client->number, request);
		reference_say(reference, event->peer, &reply);
		break;
	case DMONITOR_ACTION_USING:
		reference_in_use(reference, client->number, request);
		break;
	default:
		reference->counts.ended_goodbye++;
		reference_say_status(reference, event, DMONITOR_STATUS_BYE);
		reference_end(reference, client->number, event->request->abandoned);
	}
}

/* A message whose id is another's waits for that one's end, once, and once on a connection. */
static void meet_owner(struct dmonitor_reference *reference, const struct dmonitor_event *event,
                       const struct reference_client *owner, bool was_held)
{
	if (reference_owes_answer(reference, event->peer) || (was_held && owner->peer != 0)) {
		reference_say_error(reference, event, DMONITOR_CODE_ID_IN_USE);
		return;
	}
	if (was_held && owner->absent && event->request->address != NULL) {
		struct dmonitor_reply reply =
		    reference_refusal_of(reference, event->request, DMONITOR_CODE_ID_IN_USE);
		int64_t left_ns = owner->lease_end_ns - reference->now_ns;

		if (owner->life.due_ns - reference->now_ns > left_ns)
			left_ns = owner->life.due_ns - reference->now_ns;
		reply.retry_ms = 1 + (left_ns > 0 ? left_ns / REFERENCE_NS_PER_MS : 0);
		reference_say(reference, event->peer, &reply);
		return;
	}
	reference_hold(reference, event);
	/* One that is on probation is seen to its end. */
	if (was_held && reference->held_count > 0)
		reference->held[reference->held_count - 1].timer.due_ns = owner->life.due_ns;
}

static void hello(struct dmonitor_reference *reference, const struct dmonitor_event *event,
                  bool was_held)
{
	const struct reference_client *owner =
	    reference_client_by_id(reference, event->request->process_id);

	if (event->request->protocol != DMONITOR_PROTOCOL) {
		reference_say_error(reference, event, DMONITOR_CODE_BAD_PROTOCOL);
		return;
	}
	if (event->request->session != NULL) {
		resume(reference, event);
		return;
	}
	/* Who polled on this connection, and is at no monitor, may go over to a session. */
	if (owner != NULL && owner->session[0] == '\0' && owner->peer == event->peer &&
	    reference_forget_idle(reference, owner->number))
		owner = NULL;
	if (owner != NULL)
		meet_owner(reference, event, owner, was_held);
	else
		begin_session(reference, event);
}

/* To the others this is the client's death. */
static void evict(struct dmonitor_reference *reference, const struct dmonitor_event *event)
{
	const struct reference_client *client =
	    reference_client_by_id(reference, event->request->process_id);

	if (client == NULL) {
		reference_say_error(reference, event, DMONITOR_CODE_UNKNOWN_CLIENT);
		return;
	}
	reference->counts.ended_evicted++;
	reference_say_status(reference, event, DMONITOR_STATUS_SUCCESS);
	reference_end(reference, client->number, true);
}

static void miss_session(struct dmonitor_reference *reference, const struct dmonitor_event *event)
{
	struct dmonitor_reply reply =
	    reference_refusal_of(reference, event->request, DMONITOR_CODE_MISSING_FIELD);

	snprintf(reply.message, sizeof(reply.message),
	         "Missing session: this process_id opened one with HELLO");
	reference_say(reference, event->peer, &reply);
}

static void of_id(struct dmonitor_reference *reference, const struct dmonitor_event *event,
                  bool was_held)
{
	struct reference_client *client =
	    reference_client_by_id(reference, event->request->process_id);

	if (client != NULL && client->session[0] != '\0' && client->peer == event->peer) {
		miss_session(reference, event);
		return;
	}
	if (client != NULL &&
	    (client->session[0] != '\0' || (client->peer != 0 && client->peer != event->peer) ||
	     (client->peer == 0 && client->principal != 0 &&
	      client->principal != event->principal))) {
		meet_owner(reference, event, client, was_held);
		return;
	}
	if (client == NULL) {
		if (!may_begin(reference, event->peer)) {
			reference_say_error(reference, event, DMONITOR_CODE_LIMIT);
			return;
		}
		client = reference_client_new(reference, event->request->process_id);
		if (client == NULL)
			return;
		client->principal = event->principal;
	}
	if (client->peer != event->peer) {
		if (!reference_has_room(reference, event->peer)) {
			reference_say_error(reference, event, DMONITOR_CODE_LIMIT);
			return;
		}
		client = reference_client_by_id(reference, event->request->process_id);
		reference_attach(reference, client, event->peer);
	}
	reference_polling(reference, event, client->number);
}

void reference_message(struct dmonitor_reference *reference, const struct dmonitor_event *event,
                       bool was_held)
{
	const struct dmonitor_request *request = event->request;
	struct dmonitor_reply reply;

	if (request->session != NULL && request->action != DMONITOR_ACTION_HELLO) {
		of_session(reference, event);
		return;
	}
	if (request->error != DMONITOR_CODE_NONE) {
		reference_say_error(reference, event, request->error);
		return;
	}
	switch (request->action) {
	case DMONITOR_ACTION_HELLO:
		hello(reference, event, was_held);
		break;
	case DMONITOR_ACTION_CHECK:
		check(reference, event, NULL);
		break;
	case DMONITOR_ACTION_STATUS:
		reply = reference_status(reference, request);
		reference_say(reference, event->peer, &reply);
		break;
	case DMONITOR_ACTION_LIST: /* what it tells is no rule's business */
		reference_say_status(reference, event, DMONITOR_STATUS_OK);
		break;
	case DMONITOR_ACTION_QUEUES:
		reply = reference_list_queues(reference, request);
		reference_say(reference, event->peer, &reply);
		break;
	case DMONITOR_ACTION_DELAYED:
		reply = reference_delayed(reference, request);
		reference_say(reference, event->peer, &reply);
		break;
	case DMONITOR_ACTION_CONFIGURE:
		reply = reference_configure(reference, request);
		reference_say(reference, event->peer, &reply);
		break;
	case DMONITOR_ACTION_EVICT:
		evict(reference, event);
		break;
	case DMONITOR_ACTION_STOP_SERVER:
		reference->expected.stop = event->local || reference->options.allow_stop;
		if (reference->expected.stop)
			reference_say_status(reference, event, DMONITOR_STATUS_STOPPING);
		else
			reference_say_error(reference, event, DMONITOR_CODE_FORBIDDEN);
		break;
	default:
		of_id(reference, event, was_held);
	}
}
