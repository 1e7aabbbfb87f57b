/* client_await.c: waits for replies, and handles timeouts, signals and cancellation meanwhile. */
#include "client_await.h"

#include <errno.h>
#include <sys/param.h>

#include "monitor/base/clock.h"
#include "monitor/wire/wire_actions.h"
#include "supervision.h"

int64_t dmonitor_stall_end_ns(const dmonitor_session *session)
{
	return session->transferring ? dmonitor_due_ns(session->progress_ns, DMONITOR_STALL_MS) : 0;
}

/* Return the deadline ${due_ns}, extended while a long message is still making progress. */
static int64_t extended_ns(const dmonitor_session *session, int64_t due_ns, int64_t grace_ms)
{
	if (session->progress_ns == 0 || grace_ms == 0)
		return due_ns;
	due_ns = MAX(due_ns, dmonitor_due_ns(session->progress_ns, grace_ms));
	return MAX(due_ns, dmonitor_stall_end_ns(session));
}

/* Receive at most one reply. Return 0, ESTALE, EINTR if a signal handler ends the call, ETIMEDOUT
 * once extended_ns() has passed, or EINPROGRESS if the time ${pause_ns} comes first. */
static int receive_once(dmonitor_session *session, int64_t due_ns, int64_t grace_ms,
                        int64_t pause_ns)
{
	const int64_t until_ns = extended_ns(session, due_ns, grace_ms);
	const int result = dmonitor_hear_next(session, MIN(until_ns, pause_ns));
	int64_t now_ns;

	if (result != 0 && (result != EINTR || session->let_in != NULL))
		return result;
	now_ns = dmonitor_clock_now_ns();
	if (now_ns >= extended_ns(session, due_ns, grace_ms))
		return ETIMEDOUT;
	return now_ns >= pause_ns ? EINPROGRESS : 0;
}

/* A large message can take longer to transfer than the session's lease lasts. The reply may then
 * grant a lock that the server has since taken away. In that case, wait until the server answers a
 * heartbeat. Return 0, or ESTALE if the session has expired. */
static int await_confirmation(dmonitor_session *session)
{
	struct dmonitor_conversation *conversation = &session->conversation;

	while (conversation->flowing_ns > conversation->confirmed_ns) {
		const int64_t now_ns = dmonitor_lease_now_ns(session);

		if (dmonitor_conversation_lost(conversation, now_ns))
			return ESTALE;
		if (!dmonitor_conversation_lags(conversation, now_ns))
			break;
		(void)dmonitor_hear_next(session, INT64_MAX);
	}
	return 0;
}

static int await_until(dmonitor_session *session, int64_t due_ns, int64_t grace_ms,
                       int64_t pause_ns)
{
	int result = 0;

	while (result == 0 && !session->conversation.answered)
		result = receive_once(session, due_ns, grace_ms, pause_ns);
	return session->conversation.answered && result != ESTALE ? await_confirmation(session)
	                                                          : result;
}

int dmonitor_await(dmonitor_session *session, int64_t due_ns, int64_t grace_ms)
{
	return await_until(session, due_ns, grace_ms, INT64_MAX);
}

/* On a fast network, TIMEOUT_MS is enough to hand the whole request to the kernel, which then
 * delivers it even if the process exits. */
void dmonitor_await_sent(dmonitor_session *session)
{
	enum { TIMEOUT_MS = 20 };

	if (!dmonitor_link_transfer(session->link).sending)
		return;
	const int64_t due_ns = dmonitor_deadline_ns(TIMEOUT_MS);

	while (dmonitor_link_transfer(session->link).sending &&
	       receive_once(session, due_ns, 0, INT64_MAX) == 0)
		continue;
}

void dmonitor_send_receipt(dmonitor_session *session)
{
	enum { TIMEOUT_MS = 10 };
	struct dmonitor_conversation *conversation = &session->conversation;
	const int64_t due_ns = dmonitor_deadline_ns(TIMEOUT_MS);
	const sigset_t *let_in = session->let_in;

	dmonitor_conversation_beat_now(conversation, dmonitor_lease_now_ns(session));
	dmonitor_attend(session);
	/* The heartbeat reports that a queue item has arrived, and must go out before the program
	 * processes the item and perhaps crashes. libzmq sends from another thread, so wait briefly
	 * for the reply. Block signals: it is too late to fail with EINTR. */
	session->let_in = NULL;
	while (dmonitor_address_of_zeromq(session->where) != NULL &&
	       conversation->confirmed_ns < conversation->beat_sent_ns &&
	       receive_once(session, due_ns, 0, INT64_MAX) == 0)
		continue;
	session->let_in = let_in;
}

static int64_t current_link(const dmonitor_session *session)
{
	return session->conversation.linked == DMONITOR_LINKED ? session->conversation.links : 0;
}

struct limit dmonitor_limit_of(const dmonitor_session *session,
                               const struct dmonitor_request *request, int64_t grace_ms)
{
	const int64_t timeout_ms = request->timeout_ms;
	struct limit limit = { .action = request->action,
		               .count = request->queue.count,
		               .end_ns = INT64_MAX,
		               .due_ns = INT64_MAX,
		               .grace_ms = grace_ms,
		               .links = current_link(session),
		               .progress_ns = session->progress_ns,
		               .keeps_place = timeout_ms != 0 };

	if (timeout_ms < 0)
		return limit;
	const int64_t now_ns = dmonitor_clock_now_ns();

	if (timeout_ms > 0)
		limit.end_ns = dmonitor_due_ns(now_ns, timeout_ms);
	if (grace_ms >= 0)
		limit.due_ns = dmonitor_due_ns(now_ns + session->rtt.min_ns, timeout_ms + grace_ms);
	return limit;
}

/* Like dmonitor_await(). If the program has used dmonitor_suspend_after(), a blocking request
 * returns EINPROGRESS after session->slice_ms or on a signal, and stays pending in the server. */
static int await_slice(dmonitor_session *session, const struct limit *limit, int64_t due_ns,
                       int64_t grace_ms)
{
	int result;

	if (session->slice_ms <= 0 || !dmonitor_action_has(limit->action, ACTION_WAITS))
		return dmonitor_await(session, due_ns, grace_ms);
	/* A request with a timeout of 0 (!keeps_place) is normally answered at once. Keep waiting
	 * for it instead of returning EINPROGRESS, unless a large transfer has delayed it. */
	do {
		result =
		    await_until(session, due_ns, grace_ms, dmonitor_deadline_ns(session->slice_ms));
		if (limit->keeps_place || limit->progress_ns != session->progress_ns)
			return result == EINTR ? EINPROGRESS : result;
	} while (result == EINPROGRESS);
	return result;
}

/* Whether a reconnect or a large transfer may have delayed the request. The server starts the
 * timeout only when the request arrives, so the client must then cancel it at the real deadline. */
static bool is_delayed(const dmonitor_session *session, const struct limit *limit)
{
	return limit->links == 0 || limit->links != current_link(session) ||
	       limit->progress_ns != session->progress_ns ||
	       dmonitor_link_transfer(session->link).sending;
}

int dmonitor_await_or_cancel(dmonitor_session *session, struct limit *limit, int64_t grace_ms)
{
	int64_t due_ns;
	int result = limit->interrupted ? EINTR : ETIMEDOUT;

	if (result == ETIMEDOUT && limit->end_ns != INT64_MAX && !limit->cancelled) {
		result = await_slice(session, limit, limit->end_ns, 0);
		limit->cancelled = result == ETIMEDOUT && is_delayed(session, limit);
		if (limit->cancelled)
			dmonitor_conversation_cancel(&session->conversation);
		/* A suspended call may resume after its deadline. Allow time for the reply. */
		if (limit->cancelled && session->slice_ms > 0)
			limit->due_ns = MAX(limit->due_ns, dmonitor_due_ns(dmonitor_clock_now_ns(),
			                                                   limit->grace_ms));
	}
	if (result == ETIMEDOUT)
		result = await_slice(session, limit, limit->due_ns, limit->grace_ms);
	if (result != EINTR)
		return result;
	if (!session->conversation.answered)
		dmonitor_conversation_cancel(&session->conversation);
	/* After a signal, wait only ${grace_ms}, even if a long message is still in transit. */
	due_ns = dmonitor_deadline_ns(grace_ms);
	do
		result = dmonitor_await(session, due_ns, 0);
	while (result == EINTR);
	return result == ETIMEDOUT ? EINTR : result;
}

int dmonitor_settle(dmonitor_session *session, int64_t due_ns, int64_t grace_ms)
{
	int result =
	    session->discipline->lost(session) ? ESTALE : dmonitor_check_not_suspended(session);

	while (result == 0 && !dmonitor_conversation_settled(&session->conversation))
		result = receive_once(session, due_ns, grace_ms, INT64_MAX);
	return result;
}

int dmonitor_say(dmonitor_session *session, struct dmonitor_request *request)
{
	const int result = session->discipline->lost(session)
	                       ? ESTALE
	                       : dmonitor_conversation_say(&session->conversation, request,
	                                                   dmonitor_lease_now_ns(session));

	if (result == 0)
		dmonitor_attend(session);
	/* For a queue request, sleep without trying sched_yield() first. We hold no lock that would
	 * block the other clients, so after a yield they could keep the CPU for long. */
	if (session->link != NULL)
		dmonitor_link_sleep_promptly(
		    session->link, dmonitor_action_has(request->action, ACTION_ON_HANDLE));
	return result;
}

int dmonitor_await_link(dmonitor_session *session, int64_t due_ns)
{
	int result = 0;

	while (result == 0 && current_link(session) == 0)
		result = receive_once(session, due_ns, 0, INT64_MAX);
	return result;
}
