/* client_call.c: the start and end of each library call: fork check, locking and signal mask. */
#include "client.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>

#include "explain.h"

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
	/* In a forked child this fails and sets its own error message, which takes precedence. */
	if (session != NULL && dmonitor_session_begin(session) != 0)
		return result;
	dmonitor_fail(session, result, "%s", text);
	if (session != NULL)
		dmonitor_session_end(session);
	return result;
}

void dmonitor_signals_hold(dmonitor_session *session)
{
	/* The thread's own faults raise these signals, so they must not be blocked. */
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

int dmonitor_explained(dmonitor *monitor, int result)
{
	if (result == ENOMEM)
		dmonitor_fail(monitor->session, ENOMEM, "out of memory while using monitor %s",
		              monitor->name);
	if (result == ESTALE) {
		monitor->levels = 0;
		dmonitor_loan_end(monitor);
		dmonitor_values_forget(&monitor->values);
		dmonitor_fail(monitor->session, ESTALE, "session lost while using monitor %s: %s",
		              monitor->name, dmonitor_loss_cause(monitor->session));
	}
	return result;
}

int dmonitor_monitor_end(dmonitor *monitor, int result)
{
	monitor->last_result = dmonitor_explained(monitor, result);
	dmonitor_session_end(monitor->session);
	return result;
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
