/* reference_actions.c: the effect of each request on a monitor, following the state table in
 * docs/protocol.md, and the replies to polling clients. */
#include "reference_internal.h"

#include <stdio.h>
#include <string.h>

struct dmonitor_reply reference_reply_to(const struct dmonitor_request *request,
                                         enum dmonitor_status status)
{
	struct dmonitor_reply reply = { .status = status,
		                        .seq = request->seq,
		                        .cancel_seq = request->cancel_seq };

	if (request->monitor_name != NULL)
		strcpy(reply.monitor_name, request->monitor_name);
	if (request->condition_name != NULL)
		strcpy(reply.condition_name, request->condition_name);
	if (request->ref != NULL)
		strcpy(reply.ref, request->ref);
	return reply;
}

struct dmonitor_reply reference_refusal_of(const struct dmonitor_reference *reference,
                                           const struct dmonitor_request *request,
                                           enum dmonitor_code code)
{
	struct dmonitor_reply reply = reference_reply_to(request, DMONITOR_STATUS_ERROR);

	reply.code = code;
	snprintf(reply.message, sizeof(reply.message), "%s",
	         code == request->error ? request->error_text : dmonitor_code_sentence(code));
	if (code == DMONITOR_CODE_LIMIT && request->error != code)
		snprintf(reply.message, sizeof(reply.message),
		         "Server limit reached: at most %lld %s", (long long)reference->limit,
		         reference->limit_of);
	if (code == DMONITOR_CODE_LIMIT && request->error != code && reference->limit < 0)
		snprintf(reply.message, sizeof(reply.message), "%s", reference->limit_of);
	return reply;
}

/* Apply the signals that are piggybacked on an EXIT or WAIT. They precede the release. */
static void apply_signals(struct dmonitor_reference *reference,
                          const struct dmonitor_request *request, struct dmonitor_reply *reply)
{
	reply->tells_woken = request->signal.count + request->broadcast.count > 0;
	for (size_t i = 0; i < request->signal.count; i++)
		reply->woken_processes += reference_signal(reference, request->monitor_name,
		                                           request->signal.names[i], false);
	if (request->in_turn)
		reference_give_turns(reference, request->monitor_name, &request->broadcast);
	for (size_t i = 0; !request->in_turn && i < request->broadcast.count; i++)
		reply->woken_processes += reference_signal(reference, request->monitor_name,
		                                           request->broadcast.names[i], true);
}

static void add_next_owner(struct dmonitor_reference *reference, const char *name,
                           struct dmonitor_reply *reply)
{
	const struct reference_place *owner = reference_owner(reference, name);

	reply->tells_next = true;
	if (owner != NULL)
		strcpy(reply->next_granted_to, reference_client(reference, owner->client)->id);
}

static void leave(struct dmonitor_reference *reference, uint64_t client,
                  const struct dmonitor_request *request, enum dmonitor_effect_kind how)
{
	reference_monitor(reference, request->monitor_name)->abandoned =
	    request->abandoned &&
	    reference_place(reference, client, request->monitor_name)->abandoned;
	reference_release(reference, client, request->monitor_name, how);
}

/* Build the error reply to a monitor request. A refused request has no effect, with one exception:
 * if an EXIT has the `leave` flag and its writes exceed a limit, it still unlocks the monitor. */
struct dmonitor_reply reference_refuse(struct dmonitor_reference *reference, uint64_t client,
                                       const struct dmonitor_request *request,
                                       enum dmonitor_code code)
{
	const struct dmonitor_reply reply = reference_refusal_of(reference, request, code);

	if (request->action == DMONITOR_ACTION_EXIT && request->leave &&
	    request->error == DMONITOR_CODE_NONE && code == DMONITOR_CODE_LIMIT)
		leave(reference, client, request, DMONITOR_EFFECT_LEFT);
	return reply;
}

/* Execute a request from the monitor's owner, and return the reply. For a WAIT, the caller sends
 * that reply only to a polling client. */
struct dmonitor_reply reference_act_as_owner(struct dmonitor_reference *reference, uint64_t client,
                                             const struct dmonitor_request *request)
{
	struct dmonitor_reply reply = reference_reply_to(request, DMONITOR_STATUS_SUCCESS);
	const bool all = request->action == DMONITOR_ACTION_BROADCAST;

	if (request->action == DMONITOR_ACTION_EXIT || request->action == DMONITOR_ACTION_WAIT ||
	    request->action == DMONITOR_ACTION_WRITE)
		reference_write(reference, request->monitor_name,
		                reference_place(reference, client, request->monitor_name)->token,
		                request->changes);
	switch (request->action) {
	case DMONITOR_ACTION_EXIT:
		apply_signals(reference, request, &reply);
		leave(reference, client, request, DMONITOR_EFFECT_EXITED);
		add_next_owner(reference, request->monitor_name, &reply);
		break;
	case DMONITOR_ACTION_WAIT:
		reply.status = DMONITOR_STATUS_WAITING_ON_CONDITION;
		apply_signals(reference, request, &reply);
		reference_wait(reference, client, request, &reply);
		break;
	case DMONITOR_ACTION_WRITE:
		break;
	default:
		reply.tells_woken = true;
		reply.woken_processes = reference_signal(reference, request->monitor_name,
		                                         request->condition_name, all);
		if (reply.woken_processes > 0)
			reference_owner(reference, request->monitor_name)->recalled = true;
	}
	return reply;
}

/* The error code with which a monitor request must be refused, or NONE if it is allowed. */
enum dmonitor_code reference_fault_of(struct dmonitor_reference *reference, uint64_t client,
                                      const struct dmonitor_request *request)
{
	const struct reference_place *place =
	    reference_place(reference, client, request->monitor_name);
	const enum reference_state state = place == NULL ? REFERENCE_OUT : place->state;

	if (request->action != DMONITOR_ACTION_ENTER) {
		if (state != REFERENCE_OWNER)
			return DMONITOR_CODE_NOT_OWNER;
		if (reference_variables_at_limit(reference, request))
			return DMONITOR_CODE_LIMIT;
		if (request->action == DMONITOR_ACTION_WAIT &&
		    reference_condition_at_limit(reference, request->monitor_name,
		                                 request->condition_name))
			return DMONITOR_CODE_LIMIT;
		return DMONITOR_CODE_NONE;
	}
	if (state == REFERENCE_OWNER)
		return DMONITOR_CODE_ALREADY_INSIDE;
	if (state == REFERENCE_WAITING || state == REFERENCE_WOKEN)
		return DMONITOR_CODE_WAITING;
	if (state == REFERENCE_OUT && reference_at_limit(reference, client, request->monitor_name))
		return DMONITOR_CODE_LIMIT;
	return DMONITOR_CODE_NONE;
}

/* ----- Polling clients ----- */

static void describe_grant(struct dmonitor_reference *reference,
                           const struct dmonitor_request *request,
                           const struct reference_place *place, struct dmonitor_reply *reply)
{
	reply->token = place->token;
	reply->abandoned = place->abandoned;
	if (request->wants_variables)
		reference_tell(reference, place, request->variables_since, reply);
}

static struct dmonitor_reply check_grant(struct dmonitor_reference *reference,
                                         const struct dmonitor_request *request,
                                         struct reference_place *place)
{
	struct dmonitor_reply reply = reference_reply_to(request, DMONITOR_STATUS_QUEUED);

	if (place == NULL)
		return reference_refusal_of(reference, request, DMONITOR_CODE_NOT_WAITING);
	if (place->state == REFERENCE_OUT) {
		reply.status = place->outcome;
		place->reported = reference->options.forgets;
	}
	if (place->state == REFERENCE_OWNER) {
		reply.status = DMONITOR_STATUS_GRANTED;
		describe_grant(reference, request, place, &reply);
	}
	return reply;
}

static struct dmonitor_reply check_awakened(struct dmonitor_reference *reference,
                                            const struct dmonitor_request *request,
                                            const struct reference_place *place)
{
	struct dmonitor_reply reply =
	    reference_reply_to(request, DMONITOR_STATUS_QUEUED_AFTER_SIGNAL);

	if (place == NULL || place->state == REFERENCE_OUT ||
	    (place->waited && strcmp(place->condition, request->condition_name) != 0))
		return reference_refusal_of(reference, request, DMONITOR_CODE_NOT_WAITING);
	if (place->state == REFERENCE_WAITING)
		return reference_reply_to(request, DMONITOR_STATUS_STILL_WAITING_ON_CONDITION);
	reply.timed_out = place->timed_out;
	reply.cancelled = place->cancelled;
	if (place->state == REFERENCE_OWNER) {
		reply.status = DMONITOR_STATUS_GRANTED_AFTER_WAIT;
		describe_grant(reference, request, place, &reply);
	}
	return reply;
}

/* Handle a polling client's CANCEL. On success, send the reply here and return status NONE, because
 * the reply must precede the messages that the cancellation causes. */
static struct dmonitor_reply cancel_polling(struct dmonitor_reference *reference,
                                            const struct dmonitor_event *event,
                                            struct reference_place *place)
{
	const struct dmonitor_request *request = event->request;

	if (place == NULL || place->state == REFERENCE_OUT)
		return reference_refusal_of(reference, request, DMONITOR_CODE_NOT_WAITING);
	if (place->state == REFERENCE_OWNER || place->state == REFERENCE_WOKEN)
		return reference_reply_to(request, DMONITOR_STATUS_TOO_LATE);
	reference_send_status(reference, event, DMONITOR_STATUS_CANCELLED);
	reference_end_early(reference, place, DMONITOR_STATUS_CANCELLED);
	return reference_reply_to(request, DMONITOR_STATUS_NONE);
}

static struct dmonitor_reply enter_polling(struct dmonitor_reference *reference, uint64_t client,
                                           const struct dmonitor_request *request)
{
	const struct reference_place *place =
	    reference_place(reference, client, request->monitor_name);
	struct dmonitor_reply reply;

	if (place != NULL && place->state == REFERENCE_QUEUED)
		return reference_reply_to(request, DMONITOR_STATUS_QUEUED);
	reply = reference_reply_to(request, reference_enter(reference, client, request));
	place = reference_owner(reference, request->monitor_name);
	if (reply.status == DMONITOR_STATUS_GRANTED)
		describe_grant(reference, request, place, &reply);
	return reply;
}

void reference_polling(struct dmonitor_reference *reference, const struct dmonitor_event *event,
                       uint64_t client)
{
	const struct dmonitor_request *request = event->request;
	struct reference_place *place = reference_place(reference, client, request->monitor_name);
	struct dmonitor_reply reply;
	enum dmonitor_code code;

	switch (request->action) {
	case DMONITOR_ACTION_CHECK_GRANT:
		reply = check_grant(reference, request, place);
		break;
	case DMONITOR_ACTION_CHECK_AWAKENED:
		reply = check_awakened(reference, request, place);
		break;
	case DMONITOR_ACTION_CANCEL:
		reply = cancel_polling(reference, event, place);
		break;
	default:
		code = reference_fault_of(reference, client, request);
		reply = code != DMONITOR_CODE_NONE
		            ? reference_refuse(reference, client, request, code)
		        : request->action == DMONITOR_ACTION_ENTER
		            ? enter_polling(reference, client, request)
		            : reference_act_as_owner(reference, client, request);
	}
	if (reply.status != DMONITOR_STATUS_NONE)
		reference_say(reference, event->peer, &reply);
}
