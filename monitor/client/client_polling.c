/*
 * client_polling.c: the discipline of the original clients, so that its cost can be measured: each
 * request is answered at once, and the outcome of ENTER and WAIT is asked for every so often. No
 * HELLO, no beat; the client lives while its connection does.
 */
#include "client_exchange.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "monitor/base/clock.h"
#include "client_connection.h"

static bool lost(dmonitor_session *session)
{
	return session->conversation.lost;
}

static bool claims(dmonitor_session *session)
{
	return !lost(session);
}

/* What was ours is not any more: the server took us for dead, is another one, or is silent. Should
 * it still have something for us, it gives that on when our connection has ended. */
static int not_ours(dmonitor *monitor)
{
	monitor->session->conversation.lost = true;
	dmonitor_connection_close_all(monitor->session);
	return ESTALE;
}

static int connect_to_server(dmonitor_session *session, const struct dmonitor_options *options,
                             int64_t due_ns)
{
	struct dmonitor_request status = { .action = DMONITOR_ACTION_STATUS, .timeout_ms = -1 };
	struct dmonitor_reply reply;
	const int result = dmonitor_ask(session, &status, DMONITOR_AGAIN, due_ns, &reply);

	(void)options;
	if (result != 0)
		return dmonitor_no_server(session, result == ENOBUFS ? ENOMEM : result);
	dmonitor_reply_fini(&reply);
	strcpy(session->conversation.server, reply.server);
	/* What this server allows it does not tell; an exit may be refused for it. */
	session->conversation.limits.variables = DMONITOR_VARIABLES;
	session->conversation.limits.variable_bytes = DMONITOR_VARIABLE_BYTES;
	return 0;
}

static int disconnect(dmonitor_session *session, int64_t due_ns)
{
	(void)due_ns;
	return lost(session) ? ESTALE : 0;
}

/* Let an interval pass, or less about ${end_ns}, when the server's time-out ends: until then, and
 * after it, as that may be served late, as long as since then. 0, or EINTR where a signal handler
 * is to end the call. */
static int pause_between(dmonitor_session *session, int64_t end_ns)
{
	const int64_t now_ns = dmonitor_clock_now_ns();
	const int64_t apart_ns = llabs(end_ns - now_ns) + DMONITOR_NS_PER_MS;
	const int64_t due_ns = now_ns + MIN(apart_ns, session->poll_interval_ns);

	if (session->interrupted ||
	    (dmonitor_link_receive(NULL, due_ns, session->let_in, NULL) == EINTR &&
	     session->let_in != NULL)) {
		session->interrupted = false;
		return EINTR;
	}
	dmonitor_clock_sleep_until(due_ns);
	return 0;
}

/* Ask ${check} until it says something else than ${first} or ${second}, which mean: not yet. An
 * interruption cancels, and what the checks say then is the outcome. Without memory it is asked
 * again, as only so the outcome can be known; for a grant with values there may never be enough, so
 * then it is asked for without them. */
static int poll_until(dmonitor *monitor, struct dmonitor_request *check, int64_t timeout_ms,
                      enum dmonitor_status first, enum dmonitor_status second,
                      struct dmonitor_reply *reply)
{
	const int64_t end_ns = dmonitor_deadline_ns(timeout_ms);
	struct dmonitor_request cancel = dmonitor_request_for(monitor, DMONITOR_ACTION_CANCEL);
	bool interrupted = false;
	int result;

	do {
		interrupted = pause_between(monitor->session, end_ns) == EINTR || interrupted;
		result = interrupted
		             ? dmonitor_exchange(monitor->session, &cancel, DMONITOR_AGAIN, reply)
		             : 0;
		interrupted = interrupted && result != 0;
		if (result == 0)
			result = dmonitor_exchange(monitor->session, check, DMONITOR_AGAIN, reply);
		if (result == ENOBUFS)
			check->wants_variables = false;
		else if (result != 0 && result != ENOMEM)
			return result;
	} while (result != 0 || reply->status == first || reply->status == second);
	return 0;
}

/* Take over what the grant ${reply} says, which answered ${check} or could have. */
static int granted(dmonitor *monitor, const struct dmonitor_request *check,
                   struct dmonitor_reply *reply)
{
	monitor->token = reply->token;
	monitor->abandoned = reply->abandoned;
	monitor->namesake = reply->namesake;
	if (reply->carried != DMONITOR_CARRIED_NONE)
		dmonitor_values_take(&monitor->values, reply);
	else if (!check->wants_variables)
		dmonitor_values_lack(&monitor->values);
	dmonitor_reply_fini(reply);
	return 0;
}

static int expect(dmonitor *monitor, struct dmonitor_reply *reply, enum dmonitor_status status)
{
	if (reply->status != status)
		dmonitor_reply_fini(reply);
	return dmonitor_expect(monitor, reply, status);
}

static int enter(dmonitor *monitor, int64_t timeout_ms)
{
	struct dmonitor_request request = dmonitor_request_for(monitor, DMONITOR_ACTION_ENTER);
	struct dmonitor_request check = dmonitor_request_for(monitor, DMONITOR_ACTION_CHECK_GRANT);
	struct dmonitor_reply reply;
	bool lacks;
	int result;

	request.timeout_ms = timeout_ms;
	result = dmonitor_exchange(monitor->session, &request, DMONITOR_ONCE, &reply);
	lacks = result == ENOBUFS;
	check.wants_variables = !lacks;
	/* Inside already: by an ENTER whose reply, or an EXIT whose request, was lost. */
	if (lacks || (result == 0 && (reply.code == DMONITOR_CODE_ALREADY_INSIDE ||
	                              reply.status == DMONITOR_STATUS_QUEUED)))
		result = poll_until(monitor, &check, timeout_ms, DMONITOR_STATUS_QUEUED,
		                    DMONITOR_STATUS_QUEUED, &reply);
	if (result != 0)
		return result;
	/* The server knows nothing of the ENTER that it had queued; or had refused unheard. */
	if (reply.code == DMONITOR_CODE_NOT_WAITING)
		return lacks ? ENOMEM : not_ours(monitor);
	if (reply.status == DMONITOR_STATUS_TIMEOUT)
		return dmonitor_ended_early(monitor, NULL, timeout_ms == 0 ? EBUSY : ETIMEDOUT);
	if (reply.status == DMONITOR_STATUS_CANCELLED)
		return dmonitor_ended_early(monitor, NULL, EINTR);
	result = expect(monitor, &reply, DMONITOR_STATUS_GRANTED);
	return result != 0 ? result : granted(monitor, &check, &reply);
}

static int exit_monitor(dmonitor *monitor, bool confirmed)
{
	struct dmonitor_request request = dmonitor_request_for(monitor, DMONITOR_ACTION_EXIT);
	struct dmonitor_reply reply;
	int result;

	(void)confirmed; /* the original waits for each reply */
	request.changes = monitor->values.changes;
	/* What the server has no room for shall not keep us inside. */
	request.leave = request.changes != NULL;
	result = dmonitor_exchange(monitor->session, &request, DMONITOR_AGAIN, &reply);
	if (result != 0 && result != ENOBUFS)
		return result;
	/* Left by an EXIT whose reply was lost; or ended before that, and nothing tells. */
	if (result == ENOBUFS ||
	    (monitor->session->reply_lost && reply.code == DMONITOR_CODE_NOT_OWNER))
		return dmonitor_fail(
		    monitor->session, ECONNABORTED,
		    "the server did not confirm the exit from monitor %s; the outcome is unknown",
		    monitor->name);
	if (reply.code == DMONITOR_CODE_NOT_OWNER)
		return not_ours(monitor);
	if ((result = expect(monitor, &reply, DMONITOR_STATUS_SUCCESS)) != 0)
		return result;
	dmonitor_values_commit(&monitor->values);
	return 0;
}

static int wait_on(dmonitor *monitor, const char *condition, int64_t timeout_ms)
{
	struct dmonitor_request request = dmonitor_request_for(monitor, DMONITOR_ACTION_WAIT);
	struct dmonitor_request check =
	    dmonitor_request_for(monitor, DMONITOR_ACTION_CHECK_AWAKENED);
	struct dmonitor_reply reply = { .status = DMONITOR_STATUS_NONE };
	int result;

	request.condition_name = check.condition_name = condition;
	request.wants_variables = false; /* only a check reports the grant */
	request.timeout_ms = timeout_ms;
	request.changes = monitor->values.changes;
	/* Whether a WAIT whose reply was lost arrived, the checks tell: it did not if they find us
	 * inside by the token that we had before. */
	do {
		dmonitor_reply_fini(&reply);
		result = dmonitor_exchange(monitor->session, &request, DMONITOR_ONCE, &reply);
		if (result == ECONNABORTED || result == ENOBUFS ||
		    (result == 0 && reply.status != DMONITOR_STATUS_ERROR)) {
			result = poll_until(monitor, &check, timeout_ms,
			                    DMONITOR_STATUS_STILL_WAITING_ON_CONDITION,
			                    DMONITOR_STATUS_QUEUED_AFTER_SIGNAL, &reply);
			/* The WAIT has released the monitor, and no grant will be reported. */
			if (result == 0 && reply.code == DMONITOR_CODE_FORBIDDEN)
				return not_ours(monitor);
		}
	} while (result == 0 && reply.status == DMONITOR_STATUS_GRANTED_AFTER_WAIT &&
	         reply.token == monitor->token);
	/* Outside, and from a silent server it cannot be learnt when we are inside again. */
	if (result == ECONNABORTED)
		return not_ours(monitor);
	if (result != 0)
		return result;
	if (reply.code == DMONITOR_CODE_NOT_OWNER || reply.code == DMONITOR_CODE_NOT_WAITING)
		return not_ours(monitor);
	if ((result = expect(monitor, &reply, DMONITOR_STATUS_GRANTED_AFTER_WAIT)) != 0)
		return result;
	dmonitor_values_commit(&monitor->values);
	granted(monitor, &check, &reply);
	if (reply.timed_out)
		return dmonitor_ended_early(monitor, condition, ETIMEDOUT);
	return reply.cancelled ? dmonitor_ended_early(monitor, condition, EINTR) : 0;
}

static int signal_condition(dmonitor *monitor, const char *condition, bool all)
{
	struct dmonitor_request request =
	    dmonitor_request_for(monitor, all ? DMONITOR_ACTION_BROADCAST : DMONITOR_ACTION_SIGNAL);
	struct dmonitor_reply reply;
	int result;

	request.condition_name = condition;
	result = dmonitor_exchange(monitor->session, &request, DMONITOR_ONCE, &reply);
	if (result != 0)
		return result == ENOBUFS ? ENOMEM : result;
	if (reply.code == DMONITOR_CODE_NOT_OWNER)
		return not_ours(monitor);
	return expect(monitor, &reply, DMONITOR_STATUS_SUCCESS);
}

static int check_owner(dmonitor *monitor)
{
	struct dmonitor_request request = dmonitor_request_for(monitor, DMONITOR_ACTION_CHECK);
	struct dmonitor_reply reply;
	int result;

	request.token = monitor->token;
	result = dmonitor_exchange(monitor->session, &request, DMONITOR_AGAIN, &reply);
	if (result != 0)
		return result == ENOBUFS ? ENOMEM : result;
	return expect(monitor, &reply, DMONITOR_STATUS_OWNER);
}

const struct dmonitor_discipline dmonitor_polling = {
	.connect = connect_to_server,
	.disconnect = disconnect,
	.enter = enter,
	.exit = exit_monitor,
	.wait = wait_on,
	.signal = signal_condition,
	.check = check_owner,
	.lost = lost,
	.claims = claims,
};
