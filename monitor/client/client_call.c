/*
 * client_call.c: what each call of the library begins and ends with: whose session it is, the lock,
 * and why it fails where that is the same for all.
 */
#include "client.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "explain.h"

int dmonitor_name_fault(dmonitor_session *session, const char *kind, const char *name)
{
	bool shown;

	if (name == NULL || name[0] == '\0')
		return dmonitor_fail(session, EINVAL, "invalid %s name: it is NULL or empty", kind);
	if (dmonitor_name_valid(name))
		return 0;
	shown = dmonitor_id_valid(name);
	return dmonitor_fail(
	    session, strlen(name) <= DMONITOR_NAME_BYTES ? EINVAL : ENAMETOOLONG,
	    "invalid %s name %s%s%s: expected 1 to %d characters from A-Z a-z 0-9 . _ : / @ -",
	    kind, shown ? "\"" : "", shown ? name : "(too long or unprintable)", shown ? "\"" : "",
	    DMONITOR_NAME_BYTES);
}

int dmonitor_session_begin(dmonitor_session *session)
{
	int cancelling;

	if (session == NULL)
		return dmonitor_fail(NULL, EINVAL, "the session argument is NULL");
	if (session->process != dmonitor_process())
		return dmonitor_fail(
		    session, EINVAL,
		    "the session belongs to the parent process: open a new session after fork()");
	pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, &cancelling);
	pthread_mutex_lock(&session->lock);
	session->cancelling = cancelling;
	return 0;
}

void dmonitor_session_end(dmonitor_session *session)
{
	const int cancelling = session->cancelling;
	const bool lacks = !session->quiet && dmonitor_keeper_lacks(session);
	const bool held = session->let_in != NULL;
	const sigset_t signals = session->signals;

	session->let_in = NULL;
	session->quiet = false;
	pthread_mutex_unlock(&session->lock);
	dmonitor_keeper_follow(session, lacks);
	if (held)
		pthread_sigmask(SIG_SETMASK, &signals, NULL);
	pthread_setcancelstate(cancelling, NULL);
}

int dmonitor_explain(dmonitor_session *session, int result, const char *format, ...)
{
	char text[DMONITOR_ERROR_BYTES];
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	/* In a process that has inherited the session that is the reason, and is told. */
	if (session != NULL && dmonitor_session_begin(session) != 0)
		return result;
	dmonitor_fail(session, result, "%s", text);
	if (session != NULL)
		dmonitor_session_end(session);
	return result;
}

void dmonitor_signals_hold(dmonitor_session *session)
{
	/* These tell of the thread's own fault, and cannot wait. */
	static const int faults[] = { SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP, SIGSYS, SIGABRT };
	sigset_t held;

	sigfillset(&held);
	for (size_t i = 0; i < sizeof(faults) / sizeof(faults[0]); i++)
		sigdelset(&held, faults[i]);
	pthread_sigmask(SIG_BLOCK, &held, &session->signals);
	session->let_in = &session->signals;
	session->interrupted = false;
}

int dmonitor_monitor_begin(dmonitor *monitor)
{
	return monitor == NULL ? dmonitor_fail(NULL, EINVAL, "the monitor argument is NULL")
	                       : dmonitor_session_begin(monitor->session);
}

const char *dmonitor_loss_cause(const dmonitor_session *session)
{
	const char *tls_fault = dmonitor_address_tls_fault(session->where, NULL);

	if (tls_fault != NULL)
		return tls_fault;
	if (dmonitor_address_refuses(session->where))
		return "the server no longer authorises this client's key";
	if (dmonitor_address_limit(session->where) != NULL && !session->conversation.ended)
		return dmonitor_address_limit(session->where);
	return session->conversation.ended
	           ? "this client was evicted, exceeded --max-hold-ms, lost a permission or was "
	             "unreachable for too "
	             "long, or the server was restarted"
	           : "the server closed the session or did not reply before the lease expired";
}

/* A call gives ESTALE: nothing is ours any more. */
static void lose(dmonitor *monitor)
{
	monitor->levels = 0;
	dmonitor_loan_end(monitor);
	dmonitor_values_forget(&monitor->values);
	dmonitor_fail(monitor->session, ESTALE, "session lost while using monitor %s: %s",
	              monitor->name, dmonitor_loss_cause(monitor->session));
}

int dmonitor_explained(dmonitor *monitor, int result)
{
	if (result == ENOMEM)
		dmonitor_fail(monitor->session, ENOMEM, "out of memory while using monitor %s",
		              monitor->name);
	if (result == ESTALE)
		lose(monitor);
	return result;
}

int dmonitor_monitor_end(dmonitor *monitor, int result)
{
	monitor->last_result = dmonitor_explained(monitor, result);
	dmonitor_session_end(monitor->session);
	return result;
}

int dmonitor_expect(dmonitor *monitor, const struct dmonitor_reply *reply,
                    enum dmonitor_status expected)
{
	if (reply->status == expected)
		return 0;
	if (reply->status == DMONITOR_STATUS_ERROR)
		return dmonitor_refused(monitor->session, reply);
	return dmonitor_fail(monitor->session, EPROTO,
	                     "unexpected reply \"%s\" from the server for monitor %s",
	                     dmonitor_status_word(reply->status), monitor->name);
}

int dmonitor_ended_early(const dmonitor *monitor, const char *condition, int result)
{
	const char *cause = result == EINTR ? "interrupted by a signal handler while" : "timed out";

	if (result == EBUSY)
		return dmonitor_fail(monitor->session, EBUSY,
		                     "monitor %s is held by another client", monitor->name);
	if (condition != NULL)
		return dmonitor_fail(monitor->session, result,
		                     "%s waiting on condition %s of monitor %s", cause, condition,
		                     monitor->name);
	return dmonitor_fail(monitor->session, result, "%s %s monitor %s", cause,
	                     result == EINTR ? "entering" : "waiting to enter", monitor->name);
}

int dmonitor_not_inside(dmonitor *monitor)
{
	dmonitor_session *session = monitor->session;

	if (session->discipline->lost(session))
		return ESTALE;
	if (monitor->levels == 0)
		return dmonitor_fail(session, EPERM, "the caller does not hold monitor %s",
		                     monitor->name);
	return 0;
}
