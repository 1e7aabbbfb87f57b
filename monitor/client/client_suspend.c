/* client_suspend.c: calls that return to the program while their request stays in the server's
 * queue. See dmonitor_suspend_after() in dmonitor_binding.h. */
#include "client_await.h"

#include <errno.h>
#include <string.h>

#include "monitor/base/clock.h"
#include "ownership.h"

void dmonitor_suspend_after(dmonitor_session *session, int64_t slice_ms)
{
	if (dmonitor_session_begin(session) != 0)
		return;
	/* The history format cannot represent a suspended call. */
	session->slice_ms = session->history == NULL ? slice_ms : 0;
	dmonitor_session_end(session);
}

bool dmonitor_withdraw(dmonitor_session *session)
{
	if (dmonitor_session_begin(session) != 0)
		return false;
	const bool suspended = session->suspension.active && !session->conversation.lost;

	session->suspension.limit.interrupted = true;
	dmonitor_session_end(session);
	return suspended;
}

bool dmonitor_is_withdrawn(dmonitor_session *session)
{
	return session->suspension.limit.interrupted;
}

int dmonitor_suspend(dmonitor_session *session, const struct limit *limit, const char *name,
                     uint64_t handle, const char *condition)
{
	struct dmonitor_suspension *suspension = &session->suspension;

	suspension->active = true;
	suspension->limit = *limit;
	suspension->check_ns = dmonitor_deadline_ns(session->slice_ms);
	suspension->handle = handle;
	strcpy(suspension->name, name);
	strcpy(suspension->condition, condition);
	return dmonitor_fail(session, EINPROGRESS, "the request for %s is still pending", name);
}

bool dmonitor_resume(dmonitor_session *session, const char *name, struct limit *limit)
{
	struct dmonitor_suspension *suspension = &session->suspension;

	if (!suspension->active || suspension->limit.action != limit->action ||
	    strcmp(suspension->name, name) != 0)
		return false;
	suspension->active = false;
	*limit = suspension->limit;
	/* Read pending replies first, so that one that arrived in time does not count as late. */
	dmonitor_hear_all(session);
	return true;
}

int dmonitor_check_not_suspended(dmonitor_session *session)
{
	return session->suspension.active
	           ? dmonitor_fail(session, EALREADY,
	                           "a call on %s is suspended in this session: repeat it first",
	                           session->suspension.name)
	           : 0;
}
