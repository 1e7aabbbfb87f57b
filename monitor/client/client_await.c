/* client_await.c: see client_await.h. */
#include "client_await.h"

#include <errno.h>

#include "monitor/base/clock.h"
#include "monitor/wire/wire_actions.h"

/* Hear on until ${due_ns}: 0; ETIMEDOUT then; EINTR: a signal handler ends the call. */
static int hear_on(dmonitor_session *session, int64_t due_ns)
{
	const int result = dmonitor_hear_next(session, due_ns);

	if (result != 0 && (result != EINTR || session->let_in != NULL))
		return result;
	return dmonitor_clock_now_ns() >= due_ns ? ETIMEDOUT : 0;
}

int dmonitor_await(dmonitor_session *session, int64_t due_ns)
{
	int result = 0;

	while (result == 0 && !session->conversation.answered)
		result = hear_on(session, due_ns);
	return session->conversation.answered && result != ESTALE ? 0 : result;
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
		               .links = current_link(session),
		               .keeps_place = timeout_ms != 0 &&
		                              dmonitor_action_has(request->action, ACTION_WAITS) };

	if (timeout_ms >= 0) {
		const int64_t end_ns = dmonitor_due_ns(dmonitor_clock_now_ns(), timeout_ms);

		limit.end_ns = timeout_ms == 0 ? INT64_MAX : end_ns;
		limit.due_ns = end_ns == INT64_MAX ? INT64_MAX : dmonitor_due_ns(end_ns, grace_ms);
	}
	return limit;
}

/* Like dmonitor_await(), but a call that can be suspended gets EINPROGRESS instead of EINTR, and
 * at the end of its slice. */
static int await_slice(dmonitor_session *session, const struct limit *limit, int64_t due_ns)
{
	if (session->slice_ms <= 0 || !limit->keeps_place)
		return dmonitor_await(session, due_ns);
	const int64_t end_ns = dmonitor_due_ns(dmonitor_clock_now_ns(), session->slice_ms);
	const int result = dmonitor_await(session, end_ns < due_ns ? end_ns : due_ns);

	return result == EINTR || (result == ETIMEDOUT && end_ns < due_ns) ? EINPROGRESS : result;
}

int dmonitor_await_or_cancel(dmonitor_session *session, struct limit *limit, int64_t grace_ms)
{
	int64_t due_ns = limit->end_ns < limit->due_ns ? limit->end_ns : limit->due_ns;
	int result = limit->interrupted ? EINTR : await_slice(session, limit, due_ns);

	if (result == ETIMEDOUT) {
		limit->cancelled = limit->end_ns != INT64_MAX &&
		                   (limit->links == 0 || limit->links != current_link(session));
		if (limit->cancelled)
			dmonitor_conversation_cancel(&session->conversation);
		result = await_slice(session, limit, limit->due_ns);
	}
	if (result != EINTR)
		return result;
	if (!session->conversation.answered)
		dmonitor_conversation_cancel(&session->conversation);
	due_ns = dmonitor_due_ns(dmonitor_clock_now_ns(), grace_ms);
	do
		result = dmonitor_await(session, due_ns);
	while (result == EINTR);
	return result == ETIMEDOUT ? EINTR : result;
}

int dmonitor_settle(dmonitor_session *session, int64_t due_ns)
{
	int result =
	    session->discipline->lost(session) ? ESTALE : dmonitor_check_not_suspended(session);

	while (result == 0 && !dmonitor_conversation_settled(&session->conversation))
		result = hear_on(session, due_ns);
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
	return result;
}

int dmonitor_await_link(dmonitor_session *session, int64_t due_ns)
{
	int result = 0;

	while (result == 0 && current_link(session) == 0)
		result = hear_on(session, due_ns);
	return result;
}
