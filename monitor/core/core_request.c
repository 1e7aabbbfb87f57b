/*
 * core_request.c: from a message to an action: whose it is, whether it is its turn, what is
 * answered. What actions do is in core_actions.c.
 */
#include "core_internal.h"
#include "core_lending.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

struct dmonitor_reply reply_to(const struct dmonitor_request *request, enum dmonitor_status status)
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

struct dmonitor_reply reply_error(const struct dmonitor_request *request, enum dmonitor_code code)
{
	struct dmonitor_reply reply = reply_to(request, DMONITOR_STATUS_ERROR);

	reply.code = code;
	snprintf(reply.message, sizeof(reply.message), "%s",
	         code == request->error ? request->error_text : dmonitor_code_sentence(code));
	return reply;
}

void reply_refuse(struct dmonitor_reply *reply, const struct dmonitor_request *request,
                  enum dmonitor_code code)
{
	*reply = reply_error(request, code);
}

void reply_limit(const struct dmonitor_core *core, struct dmonitor_reply *reply,
                 const struct dmonitor_request *request)
{
	*reply = reply_error(request, DMONITOR_CODE_LIMIT);
	snprintf(reply->message, sizeof(reply->message),
	         "Server limit reached: at most %" PRId64 " %s", core->limit_at, core->limit_of);
	if (core->limit_at < 0) /* a limit without a number */
		snprintf(reply->message, sizeof(reply->message), "%s", core->limit_of);
}

/* Whether ${reply}, which a client that polls would get, is no answer yet for one that is told of
 * outcomes: then that comes with the outcome, if it is not there already. */
static bool is_answered_later(struct dmonitor_core *core, struct session *session,
                              const struct dmonitor_reply *reply)
{
	struct place *place = place_find(session, reply->monitor_name);

	switch (reply->status) {
	case DMONITOR_STATUS_TIMEOUT: /* nobody will ask how its ENTER ended */
		place_drop(core, place);
		return false;
	case DMONITOR_STATUS_QUEUED:
		session->pending = place;
		row_changed(&place->row);
		return true;
	case DMONITOR_STATUS_WAITING_ON_CONDITION:
		session->pending = place;
		row_changed(&place->row);
		if (place->state == PLACE_INSIDE)
			place_answer(core, place, DMONITOR_STATUS_GRANTED_AFTER_WAIT);
		return true;
	default:
		return false;
	}
}

/* Carry out the next request of the sequence. */
static int sequence_next(struct dmonitor_core *core, struct session *session,
                         const struct dmonitor_request *request)
{
	struct dmonitor_reply reply = reply_to(request, DMONITOR_STATUS_NONE);
	const bool unconfirmed = session->queues.last.unconfirmed;
	int result = 0;

	session->queues.last.unconfirmed = false;
	if (request->error != DMONITOR_CODE_NONE)
		reply_refuse(&reply, request, request->error);
	else if (request->queue.name != NULL)
		result = queue_action(core, session, request, &reply);
	else if (action_functions[request->action] == NULL)
		reply_refuse(&reply, request, DMONITOR_CODE_UNKNOWN_ACTION);
	else
		result = action_functions[request->action](core, session, request, &reply);
	if (result != 0) {
		session->queues.last.unconfirmed = unconfirmed;
		return result;
	}
	row_changed(&session->row);
	session->seq = request->seq;
	session->digest = request->digest;
	if (request->queue.name != NULL ? session_is_pending(session)
	                                : is_answered_later(core, session, &reply))
		return 0;
	if (request->unanswered && reply.status == DMONITOR_STATUS_SUCCESS) {
		session->reply.status = DMONITOR_STATUS_NONE;
		return 0;
	}
	session_answer(core, session, &reply);
	if (request->unanswered) {
		session->failed_seq = request->seq;
		session->failed_code = reply.code;
	}
	return 0;
}

/* Who is beyond a budget is not told again; an error would be taken for the answer. */
static int repeat_answer(struct dmonitor_core *core, const struct session *session,
                         const struct dmonitor_request *request)
{
	if (request->error == DMONITOR_CODE_LIMIT)
		core->ignored++;
	else if (session->reply.status != DMONITOR_STATUS_NONE)
		session_emit_answer(core, session);
	return 0;
}

/* A request of ${session} with a number: the next one is obeyed, a repetition answered alike. */
static int sequence(struct dmonitor_core *core, struct session *session,
                    const struct dmonitor_event *event)
{
	const struct dmonitor_request *request = event->request;
	struct dmonitor_reply reply;

	if (request->seq < session->seq) {
		core->ignored++;
		return 0;
	}
	if (request->seq == session->seq && request->digest != session->digest)
		reply = reply_error(request, DMONITOR_CODE_SEQ_REUSED);
	else if (request->seq == session->seq && session_is_pending(session))
		return 0;
	else if (request->seq == session->seq)
		return repeat_answer(core, session, request);
	else if (session_is_pending(session))
		reply = reply_error(request, DMONITOR_CODE_BUSY);
	else if (request->seq > session->seq + 1)
		reply = reply_error(request, DMONITOR_CODE_SEQ_GAP);
	else
		return sequence_next(core, session, request);
	core_emit(core, event->peer, &reply);
	return 0;
}

static int bye(struct dmonitor_core *core, const struct dmonitor_event *event,
               struct session *session)
{
	const struct dmonitor_reply reply = reply_to(event->request, DMONITOR_STATUS_BYE);

	if (core_reserve(core, session_replies(session)) != 0)
		return ENOMEM;
	core_emit(core, event->peer, &reply);
	session_end(core, session, event->request->abandoned);
	return 0;
}

static void answer_plainly(struct dmonitor_core *core, const struct dmonitor_event *event,
                           enum dmonitor_status status)
{
	const struct dmonitor_reply reply = reply_to(event->request, status);

	core_emit(core, event->peer, &reply);
}

int request_refuse(struct dmonitor_core *core, const struct dmonitor_event *event,
                   enum dmonitor_code code)
{
	const struct dmonitor_reply reply = reply_error(event->request, code);

	core_emit(core, event->peer, &reply);
	return 0;
}

/* What the session has heard and said last, so that a client sees what was lost on the way. */
static int answer_beat(struct dmonitor_core *core, const struct dmonitor_event *event,
                       struct session *session)
{
	struct dmonitor_reply reply = reply_to(event->request, DMONITOR_STATUS_ALIVE);

	if (core_reserve(core, 1 + loan_recalls(session)) != 0)
		return ENOMEM;
	session->queues.last.unconfirmed &= event->request->pending;
	reply.last_seq = session->seq;
	reply.pending = session_is_pending(session);
	core_emit(core, event->peer, &reply);
	loan_recall_again(core, session);
	return 0;
}

static int cancel_of_session(struct dmonitor_core *core, const struct dmonitor_event *event,
                             struct session *session)
{
	const bool last = event->request->cancel_seq == session->seq;

	if (last && queue_awaited(session) != NULL) {
		answer_plainly(core, event, DMONITOR_STATUS_CANCELLED);
		queue_wait_end(core, session, DMONITOR_STATUS_CANCELLED);
	} else if (last && session->pending != NULL) {
		action_cancel(core, event, session->pending);
	} else if (last && (session->reply.status == DMONITOR_STATUS_GRANTED ||
	                    session->reply.status == DMONITOR_STATUS_GRANTED_AFTER_WAIT)) {
		answer_plainly(core, event, DMONITOR_STATUS_TOO_LATE);
	} else {
		request_refuse(core, event, DMONITOR_CODE_NOT_WAITING);
	}
	return 0;
}

/* A request of a client that polls. */
static int obey_polling(struct dmonitor_core *core, struct dmonitor_event *event)
{
	struct session *session;
	struct dmonitor_reply reply;
	int result = session_of_polling(core, event, &session);

	if (result != 0 || session == NULL)
		return result;
	if (event->request->action == DMONITOR_ACTION_CANCEL) {
		action_cancel(core, event, place_find(session, event->request->monitor_name));
		return 0;
	}
	reply = reply_to(event->request, DMONITOR_STATUS_NONE);
	result = action_functions[event->request->action](core, session, event->request, &reply);
	if (result == 0 && reply.status != DMONITOR_STATUS_NONE)
		core_emit(core, event->peer, &reply);
	return result;
}

static int obey_status(struct dmonitor_core *core, struct dmonitor_event *event)
{
	struct dmonitor_reply reply = reply_to(event->request, DMONITOR_STATUS_OK);

	if (event->request->values_of != NULL)
		status_values(core, event->request->values_of, &reply);
	else if (dmonitor_core_status(core, event->request, core->now_ns, &reply.report) != 0)
		return ENOMEM;
	strcpy(reply.server, core->server);
	core_emit(core, event->peer, &reply);
	return 0;
}

static int obey_list(struct dmonitor_core *core, struct dmonitor_event *event)
{
	struct dmonitor_reply reply = reply_to(event->request, DMONITOR_STATUS_OK);

	reply.list = list_page(core, event->request);
	if (reply.list == NULL)
		return ENOMEM;
	core_emit(core, event->peer, &reply);
	return 0;
}

/* An operator ends a client: to the others that is its death. */
static int obey_evict(struct dmonitor_core *core, struct dmonitor_event *event)
{
	struct session *session;

	HASH_FIND_STR(core->sessions, event->request->process_id, session);
	if (session == NULL)
		return request_refuse(core, event, DMONITOR_CODE_UNKNOWN_CLIENT);
	if (core_reserve(core, session_replies(session)) != 0)
		return ENOMEM;
	answer_plainly(core, event, DMONITOR_STATUS_SUCCESS);
	session_die(core, session, DMONITOR_END_EVICTED);
	return 0;
}

static int obey_stop(struct dmonitor_core *core, struct dmonitor_event *event)
{
	if (!event->local && !core->options.allow_stop)
		return request_refuse(core, event, DMONITOR_CODE_FORBIDDEN);
	core->outbox->stop = true;
	answer_plainly(core, event, DMONITOR_STATUS_STOPPING);
	return 0;
}

static int obey_check(struct dmonitor_core *core, struct dmonitor_event *event)
{
	return action_check(core, event, NULL);
}

/* The handlers of each action; a NULL handler refuses it. A session's sequenced requests go to
 * action_functions or queue_action() instead. */
static const struct action_handler {
	int (*without_session)(struct dmonitor_core *core, struct dmonitor_event *event);
	int (*in_session)(struct dmonitor_core *core, const struct dmonitor_event *event,
	                  struct session *session);
} handlers[DMONITOR_ACTION_COUNT] = {
	[DMONITOR_ACTION_ENTER] = { obey_polling, NULL },
	[DMONITOR_ACTION_EXIT] = { obey_polling, NULL },
	[DMONITOR_ACTION_WAIT] = { obey_polling, NULL },
	[DMONITOR_ACTION_SIGNAL] = { obey_polling, NULL },
	[DMONITOR_ACTION_BROADCAST] = { obey_polling, NULL },
	[DMONITOR_ACTION_CHECK_GRANT] = { obey_polling, NULL },
	[DMONITOR_ACTION_CHECK_AWAKENED] = { obey_polling, NULL },
	[DMONITOR_ACTION_STOP_SERVER] = { obey_stop, NULL },
	[DMONITOR_ACTION_HELLO] = { session_hello, NULL },
	[DMONITOR_ACTION_CANCEL] = { obey_polling, cancel_of_session },
	[DMONITOR_ACTION_BEAT] = { NULL, answer_beat },
	[DMONITOR_ACTION_CHECK] = { obey_check, action_check },
	[DMONITOR_ACTION_STATUS] = { obey_status, NULL },
	[DMONITOR_ACTION_BYE] = { NULL, bye },
	[DMONITOR_ACTION_WRITE] = { obey_polling, NULL },
	[DMONITOR_ACTION_USING] = { NULL, loan_in_use },
	[DMONITOR_ACTION_SEIZE] = { NULL, loan_seize },
	[DMONITOR_ACTION_LIST] = { obey_list, NULL },
	[DMONITOR_ACTION_EVICT] = { obey_evict, NULL },
	[DMONITOR_ACTION_ACK] = { NULL, queue_settle },
	[DMONITOR_ACTION_RELEASE] = { NULL, queue_settle },
	[DMONITOR_ACTION_QUEUES] = { queues_list, NULL },
	[DMONITOR_ACTION_CONFIGURE] = { queue_configure, NULL },
	[DMONITOR_ACTION_DELAYED] = { queue_delayed, NULL },
};

/* A request that names a session. */
static int obey_session(struct dmonitor_core *core, struct dmonitor_event *event)
{
	const struct dmonitor_request *request = event->request;
	struct session *session = session_of_secret(core, request->session);

	if (session == NULL || session->peer != event->peer ||
	    (request->process_id != NULL && strcmp(request->process_id, session->id) != 0))
		return request_refuse(core, event, DMONITOR_CODE_SESSION_LOST);
	session_renew(core, session);
	if (request->seq != 0)
		return sequence(core, session, event);
	if (request->error != DMONITOR_CODE_NONE)
		return request_refuse(core, event, request->error);
	if (handlers[request->action].in_session == NULL)
		return request_refuse(core, event, DMONITOR_CODE_UNKNOWN_ACTION);
	return handlers[request->action].in_session(core, event, session);
}

/* No request but BYE causes more than the answer to itself and to CANCEL, and one grant. */
enum { REPLIES_OF_A_REQUEST = 3 };

int request_obey(struct dmonitor_core *core, struct dmonitor_event *event)
{
	const struct dmonitor_request *request = event->request;

	if (core_reserve(core, REPLIES_OF_A_REQUEST) != 0)
		return ENOMEM;
	if (request->session != NULL && request->action != DMONITOR_ACTION_HELLO)
		return obey_session(core, event);
	if (request->error != DMONITOR_CODE_NONE)
		return request_refuse(core, event, request->error);
	if (handlers[request->action].without_session == NULL)
		return request_refuse(core, event, DMONITOR_CODE_UNKNOWN_ACTION);
	return handlers[request->action].without_session(core, event);
}

int request_step(struct dmonitor_core *core, struct dmonitor_event *event)
{
	/* What the core takes it leaves empty, so the action must be read before. */
	const enum dmonitor_action action = event->request->action;
	const int result = request_obey(core, event);

	if (result == 0)
		core->received[action]++;
	return result;
}
