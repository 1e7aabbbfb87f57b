/* client_error.c: the message of dmonitor_error(), and the errors that several calls share. */
#include "client.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

/* The message of this thread's last failed call that had no session, or has freed it. */
static thread_local char error_without_session[DMONITOR_ERROR_BYTES];

const char *dmonitor_error(const dmonitor_session *session)
{
	return session == NULL ? error_without_session : session->error;
}

int dmonitor_fail(dmonitor_session *session, int result, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(session == NULL ? error_without_session : session->error, DMONITOR_ERROR_BYTES,
	          format, arguments);
	va_end(arguments);
	return result;
}

int dmonitor_refused(dmonitor_session *session, const struct dmonitor_reply *reply)
{
	static const int results[DMONITOR_CODE_COUNT] = {
		[DMONITOR_CODE_SESSION_LOST] = ESTALE,    [DMONITOR_CODE_ID_IN_USE] = EADDRINUSE,
		[DMONITOR_CODE_NOT_OWNER] = EPERM,        [DMONITOR_CODE_STALE_TOKEN] = EPERM,
		[DMONITOR_CODE_ALREADY_INSIDE] = EDEADLK, [DMONITOR_CODE_LIMIT] = ENOSPC,
		[DMONITOR_CODE_FORBIDDEN] = EACCES,
	};
	const int result = results[reply->code] != 0 ? results[reply->code] : EPROTO;

	return dmonitor_fail(session, result, "the server rejected the request: %s (%s)",
	                     reply->message, dmonitor_code_word(reply->code));
}

int dmonitor_tell_exit(dmonitor *monitor)
{
	const int result = monitor->exit_result;

	monitor->exit_result = 0;
	return result == 0 ? 0
	                   : dmonitor_fail(monitor->session, result,
	                                   "the server rejected the previous exit from monitor %s, "
	                                   "so its variables were not written",
	                                   monitor->name);
}

int dmonitor_no_server(dmonitor_session *session, int result)
{
	const char *trouble = dmonitor_address_failure(session->where);
	const char *endpoint = session->endpoint;
	const char *key_fault = dmonitor_address_key_fault(session->where, &endpoint);

	if (result == ENOMEM)
		return dmonitor_fail(session, ENOMEM, "out of memory while opening a session");
	if (result == EINTR)
		return dmonitor_fail(session, EINTR,
		                     "interrupted by a signal handler while connecting to %s",
		                     session->endpoint);
	if (dmonitor_address_refusal(session->where) != NULL)
		return dmonitor_fail(session, EACCES, "the server at %s refused the handshake: %s",
		                     session->endpoint, dmonitor_address_refusal(session->where));
	if (key_fault != NULL)
		return dmonitor_fail(session, EACCES, "authentication failed at %s: %s", endpoint,
		                     key_fault);
	if (result == EAGAIN || result == ENOTCONN)
		return dmonitor_fail(session, EHOSTUNREACH, "cannot reach a server at %s%s%s",
		                     session->endpoint, trouble == NULL ? "" : ": ",
		                     trouble == NULL ? "" : trouble);
	return dmonitor_fail(session, result, "the peer at %s is not a dmonitor server",
	                     session->endpoint);
}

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

int dmonitor_add_tls_fault(dmonitor_session *session, int result)
{
	const char *endpoint = NULL;
	const char *fault = dmonitor_address_tls_fault(session->where, &endpoint);
	const size_t length = strlen(session->error);

	if (fault != NULL)
		snprintf(session->error + length, DMONITOR_ERROR_BYTES - length,
		         "; cannot reconnect to %s: %s", endpoint, fault);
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
