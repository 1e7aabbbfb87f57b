/* fence.c: see fence.h. */
#include "client.h"

#include <utlist.h>

void dmonitor_add_fence(dmonitor *monitor, struct dmonitor_fence *fence)
{
	if (monitor->session->discipline != &dmonitor_push || (monitor->flags & DMONITOR_NO_LEND) ||
	    dmonitor_monitor_begin(monitor) != 0)
		return;
	/* Only a quick re-entry earns the first loan, so a single call never keeps the monitor. */
	if (monitor->fences == NULL && (monitor->flags & DMONITOR_LEND) == 0) {
		dmonitor_tenure_begin(monitor, false);
		monitor->loan.period_ns = monitor->loan.soon_ns / 6;
		monitor->loan.seen_ns = 0;
	}
	LL_PREPEND(monitor->fences, fence);
	monitor->fence_count++;
	dmonitor_session_end(monitor->session);
}

void dmonitor_remove_fence(dmonitor *monitor, struct dmonitor_fence *fence)
{
	if (monitor->fences == NULL || dmonitor_monitor_begin(monitor) != 0)
		return;
	LL_DELETE(monitor->fences, fence);
	monitor->fence_count--;
	dmonitor_session_end(monitor->session);
}

enum dmonitor_hold dmonitor_hold(const dmonitor *monitor)
{
	if (!dmonitor_is_fenced(monitor))
		return DMONITOR_HOLD_UNFENCED;
	if (!dmonitor_inside_revocable(monitor))
		return DMONITOR_HOLD_FENCED;
	return monitor->token == monitor->loan.token ? DMONITOR_HOLD_BORROWED
	                                             : DMONITOR_HOLD_REENTERED;
}

int dmonitor_forfeit(dmonitor *monitor)
{
	const int result = dmonitor_monitor_begin(monitor);

	if (result != 0)
		return result;
	monitor->loan.tokens = 1; /* used up */
	dmonitor_session_end(monitor->session);
	return dmonitor_exit(monitor);
}

void dmonitor_loan_stalled(dmonitor_session *session, const struct dmonitor_reply *notice)
{
	struct dmonitor_fence *fence;
	dmonitor *monitor;

	HASH_FIND_STR(session->monitors, notice->monitor_name, monitor);
	if (monitor == NULL)
		return;
	LL_FOREACH (monitor->fences, fence)
		if (fence->seize(fence, notice->token, notice->tokens))
			dmonitor_conversation_notify(&session->conversation, DMONITOR_ACTION_SEIZE,
			                             monitor->name, notice->token);
}
