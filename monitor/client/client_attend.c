/*
 * client_attend.c: keeping up a session that is told of outcomes: its connection, its lease, and
 * what was said but not heard. What is wanted the conversation knows; here it is done.
 */
#include "client.h"

#include <errno.h>
#include <string.h>

#include "monitor/base/clock.h"
#include "client_connection.h"

int64_t dmonitor_lease_now_ns(const dmonitor_session *session)
{
	return session->sleeps_alone ? dmonitor_clock_boot_ns() - session->slept_ns
	                             : dmonitor_clock_now_ns();
}

static int64_t lesser(int64_t a, int64_t b)
{
	return a < b ? a : b;
}

static int64_t attend_ns(const dmonitor_session *session)
{
	const struct dmonitor_conversation *conversation = &session->conversation;
	int64_t left_ns =
	    dmonitor_conversation_deadline_ns(conversation) - dmonitor_lease_now_ns(session);

	if (conversation->lost)
		return INT64_MAX;
	/* What was given up is settled soon, though not every connection tells of data. */
	if (!dmonitor_conversation_settled(conversation))
		left_ns = lesser(left_ns, conversation->lease_ns / 12);
	if (dmonitor_connection_is_pending(session))
		left_ns = lesser(left_ns, DMONITOR_MAKING_NS);
	if (session->suspension.active)
		left_ns = lesser(left_ns, session->suspension.check_ns - dmonitor_clock_now_ns());
	return dmonitor_clock_now_ns() + left_ns;
}

static bool is_transferring(const dmonitor_session *session)
{
	const struct dmonitor_transfer transfer = dmonitor_link_transfer(session->link);

	return (transfer.sending || transfer.receiving) && !session->conversation.lost;
}

/* Each acknowledgement lets a transfer continue, and libzmq does not wake the keeper for it. */
#define TRANSFER_LOOK_NS (5 * DMONITOR_NS_PER_MS)

int64_t dmonitor_next_look_ns(const dmonitor_session *session)
{
	const int64_t look_ns = lesser(attend_ns(session), dmonitor_loans_look_ns(session));

	return is_transferring(session)
	           ? lesser(look_ns, dmonitor_clock_now_ns() + TRANSFER_LOOK_NS)
	           : look_ns;
}

bool dmonitor_needs_listener(const dmonitor_session *session)
{
	return dmonitor_conversation_listens(&session->conversation) ||
	       dmonitor_loans_await_recall(session) || is_transferring(session);
}

static int send_next(dmonitor_session *session, const char *text)
{
	struct dmonitor_conversation *conversation = &session->conversation;

	if (!dmonitor_conversation_beats(conversation))
		return dmonitor_link_send(session->link, text,
		                          dmonitor_conversation_values(conversation));
	if (dmonitor_link_transfer(session->link).sending)
		dmonitor_conversation_overtaken(conversation);
	return dmonitor_link_send_ahead(session->link, text);
}

void dmonitor_attend(dmonitor_session *session)
{
	struct dmonitor_conversation *conversation = &session->conversation;
	const int64_t now_ns = dmonitor_lease_now_ns(session);
	const char *text;

	if (dmonitor_address_refuses(session->where))
		conversation->lost = true;
	if (dmonitor_conversation_lost(conversation, now_ns))
		return;
	dmonitor_connection_maintain(session, now_ns);
	while ((conversation->linked == DMONITOR_LINKED || dmonitor_connection_prepare(session)) &&
	       (text = dmonitor_conversation_next(conversation, now_ns)) != NULL &&
	       send_next(session, text) == 0)
		dmonitor_conversation_sent(conversation, now_ns);
}

/* An exit that was sent unanswered has been refused, of which the server tells twice. The program
 * is told by the next call that can: at that monitor, or where it has been closed at the end of the
 * session. Its variables are not as we wrote them: the next grant is to bring them all. */
static void note_failure(dmonitor_session *session, int64_t seq, enum dmonitor_code code)
{
	const int result = code == DMONITOR_CODE_LIMIT       ? ENOSPC
	                   : code == DMONITOR_CODE_FORBIDDEN ? EACCES
	                                                     : EPERM;
	dmonitor *monitor = session->monitors;

	if (seq <= session->failed_seq)
		return;
	session->failed_seq = seq;
	session->sound_ns = 0; /* the next enter is to tell */
	while (monitor != NULL && monitor->unconfirmed_seq != seq)
		monitor = monitor->hh.next;
	if (monitor != NULL) {
		monitor->exit_result = result;
		monitor->values.token = 0;
	} else if (session->exit_result == 0) {
		session->exit_result = result;
	}
}

static void hear(dmonitor_session *session, struct dmonitor_reply *reply)
{
	const bool greeting = session->conversation.linked == DMONITOR_GREETING;
	const int64_t confirmed_ns = session->conversation.confirmed_ns;
	enum dmonitor_heard heard;

	if (session->conversation.progress_ns > confirmed_ns)
		dmonitor_conversation_delayed(&session->conversation, reply,
		                              dmonitor_lease_now_ns(session));
	/* An incomplete message does not show this, because its last parts may have been lost. */
	if (dmonitor_link_transfer(session->link).overtook)
		dmonitor_conversation_overtaken(&session->conversation);
	heard = dmonitor_conversation_hear(&session->conversation, reply);
	if (heard == DMONITOR_HEARD_ANSWER)
		session->transferring = false;
	if (greeting && session->conversation.linked == DMONITOR_LINKED)
		dmonitor_connection_release_earlier(session);
	if (greeting && reply->release == DMONITOR_RELEASE_DIRECT &&
	    session->conversation.ends.is_loopback)
		dmonitor_link_note_local(session->link);
	if (session->conversation.confirmed_ns != confirmed_ns)
		dmonitor_tenure_measure(session, session->conversation.confirmed_ns, greeting);
	if (reply->failed_seq != 0)
		note_failure(session, reply->failed_seq, reply->failed_code);
	if (heard == DMONITOR_HEARD_FAILURE)
		note_failure(session, reply->seq, reply->code);
	if (heard == DMONITOR_HEARD_RECALL)
		dmonitor_loan_recalled(session, reply);
	if (heard == DMONITOR_HEARD_STALLED)
		dmonitor_loan_stalled(session, reply);
}

/* A timed call must end even if every connection breaks in mid-transfer. */
enum { RESTARTS_MAX = 3 };

static void note_progress(dmonitor_session *session, int64_t at_ns)
{
	const int64_t age_ns = dmonitor_clock_now_ns() - at_ns;

	dmonitor_conversation_progress(&session->conversation,
	                               dmonitor_lease_now_ns(session) - age_ns);
	if (session->conversation.restarts > RESTARTS_MAX)
		return;
	session->progress_ns = at_ns;
	session->transferring = true;
	if (session->on_progress != NULL)
		session->on_progress();
}

/* Receive by ${due_ns} and see what that means for the session; as dmonitor_link_receive(). */
static int receive(dmonitor_session *session, int64_t due_ns)
{
	struct dmonitor_reply reply;
	/* dmonitor_hear_all() cannot report an interruption, so it must not consume one. */
	const sigset_t *signals = due_ns == 0 ? NULL : session->let_in;
	const int64_t before_ns = dmonitor_link_transfer(session->link).progress_ns;
	const int result = dmonitor_link_receive(session->link, due_ns, signals, &reply);
	const int64_t progress_ns = dmonitor_link_transfer(session->link).progress_ns;

	if (progress_ns != before_ns)
		note_progress(session, progress_ns);
	if (result == 0) {
		hear(session, &reply);
		dmonitor_reply_fini(&reply);
	} else if (result == EPROTO) {
		session->conversation.lost = true;
	} else if (result == ENOTCONN || result == ENOMEM) {
		/* What was lost with the connection is said again on the next one. */
		dmonitor_connection_drop(session, dmonitor_lease_now_ns(session));
	}
	return result;
}

int dmonitor_hear_next(dmonitor_session *session, int64_t due_ns)
{
	int result;

	dmonitor_attend(session);
	/* Nothing ends a wait for a lost session. */
	if (session->conversation.lost)
		return ESTALE;
	result = receive(session, lesser(attend_ns(session), due_ns));
	if (dmonitor_conversation_lost(&session->conversation, dmonitor_lease_now_ns(session)))
		return ESTALE;
	return result == EINTR ? EINTR : 0;
}

/* Give back what a call has been granted, if it has been suspended for too long. */
static void dmonitor_pass_turn_on(dmonitor_session *session)
{
	struct dmonitor_suspension *suspension = &session->suspension;
	struct dmonitor_conversation *conversation = &session->conversation;
	const enum dmonitor_status status = conversation->answer.status;

	if (!suspension->active || dmonitor_clock_now_ns() < suspension->check_ns)
		return;
	suspension->check_ns = dmonitor_deadline_ns(session->slice_ms);
	if (!conversation->answered ||
	    !(status == DMONITOR_STATUS_GRANTED || status == DMONITOR_STATUS_DELIVERED ||
	      (status == DMONITOR_STATUS_GRANTED_AFTER_WAIT && suspension->limit.may_leave)))
		return;
	dmonitor_conversation_give_back(conversation, suspension->name);
	conversation->given_up_handle = suspension->handle;
	if (!conversation->answer.timed_out)
		strcpy(conversation->given_up_condition, suspension->condition);
	dmonitor_reply_fini(&conversation->answer);
	conversation->answer = (struct dmonitor_reply){ .status = DMONITOR_STATUS_CANCELLED };
}

/* First what has come: it may say that no beat is needed. */
void dmonitor_hear_all(dmonitor_session *session)
{
	while (session->link != NULL && receive(session, 0) == 0)
		continue;
	dmonitor_pass_turn_on(session);
	dmonitor_attend(session);
}
