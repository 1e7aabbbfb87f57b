/* client_session.c: sessions: connecting and disconnecting. */
#include "client_connection.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "client_history.h"
#include "monitor/base/clock.h"
#include "monitor/base/secret.h"

static int check_options(const char *endpoint, const struct dmonitor_options *options)
{
	if (endpoint == NULL)
		return dmonitor_fail(NULL, EINVAL, "dmonitor_connect: the endpoint is NULL");
	if (options->process_id != NULL && !dmonitor_id_valid(options->process_id))
		return dmonitor_fail(NULL, EINVAL,
		                     "process_id must be 1 to 255 bytes of printable UTF-8");
	if (options->label != NULL && !dmonitor_id_valid(options->label))
		return dmonitor_fail(NULL, EINVAL,
		                     "label must be 1 to 255 bytes of printable UTF-8");
	if (options->connect_timeout_ms < 0 || options->poll_interval_ms < 0)
		return dmonitor_fail(
		    NULL, EINVAL, "connect_timeout_ms and poll_interval_ms must not be negative");
	if (options->lease_ms != 0 && (options->lease_ms < 200 || options->lease_ms > 3600000))
		return dmonitor_fail(NULL, EINVAL, "invalid lease_ms %lld: expected 200 to 3600000",
		                     (long long)options->lease_ms);
	if ((options->flags & ~DMONITOR_ALL_FLAGS) != 0)
		return dmonitor_fail(NULL, EINVAL, "unknown flags %#x in the session options",
		                     options->flags & ~DMONITOR_ALL_FLAGS);
	if ((options->flags & DMONITOR_LEASE_ONLY) != 0 && options->poll_interval_ms > 0)
		return dmonitor_fail(NULL, EINVAL,
		                     "DMONITOR_LEASE_ONLY cannot be used with poll_interval_ms: a "
		                     "polling session has no lease");
	return 0;
}

/* Add ${flag} to *${flags} if the environment variable ${name} is 1: 0 or EINVAL. */
static int read_flag(const char *name, unsigned flag, unsigned *flags)
{
	const char *value = getenv(name);

	if (value == NULL || value[0] == '\0' || strcmp(value, "0") == 0)
		return 0;
	if (strcmp(value, "1") != 0)
		return dmonitor_fail(NULL, EINVAL,
		                     "invalid %s \"%.32s\" in the environment: expected 0 or 1",
		                     name, value);
	*flags |= flag;
	return 0;
}

/* A session that is not connected yet; NULL: out of memory. */
static dmonitor_session *session_new(const char *endpoint, const struct dmonitor_options *options)
{
	dmonitor_session *session = calloc(1, sizeof(*session));

	if (session == NULL)
		return NULL;
	session->endpoint = strdup(endpoint);
	if (session->endpoint == NULL) {
		free(session);
		return NULL;
	}
	pthread_mutex_init(&session->lock, NULL);
	session->slept_ns = dmonitor_clock_boot_ns() - dmonitor_clock_now_ns();
	session->process = dmonitor_process();
	session->discipline = options->poll_interval_ms > 0 ? &dmonitor_polling : &dmonitor_push;
	session->poll_interval_ns = dmonitor_due_ns(0, options->poll_interval_ms);
	session->flags = options->flags;
	dmonitor_set_process_id(session, options->process_id);
	return session;
}

static void session_free(dmonitor_session *session)
{
	dmonitor_connection_close_all(session);
	dmonitor_address_close(&session->where);
	dmonitor_conversation_fini(&session->conversation);
	dmonitor_history_close(&session->history);
	pthread_mutex_destroy(&session->lock);
	free(session->endpoint);
	free(session);
}

/* Take over the ${options_bytes} of a program that was built with another header: an older one has
 * fewer fields, of a newer one's some may be unknown here. */
static int take_options(const struct dmonitor_options *options, size_t options_bytes,
                        struct dmonitor_options *wanted)
{
	const char *bytes = (const char *)options;

	if (options == NULL)
		return 0;
	for (size_t i = sizeof(*wanted); i < options_bytes; i++)
		if (bytes[i] != 0)
			return dmonitor_fail(
			    NULL, EINVAL,
			    "the program sets an option that libdmonitor " DMONITOR_VERSION
			    " does not support: upgrade the library");
	memcpy(wanted, options, options_bytes < sizeof(*wanted) ? options_bytes : sizeof(*wanted));
	return 0;
}

/* Say why there can be no session: ${result}. */
static int no_session(dmonitor_session *session, int result)
{
	if (result == EINVAL)
		return dmonitor_fail(
		    session, result,
		    "invalid endpoint \"%s\": expected, for example, tcp://HOST:5555",
		    session->endpoint);
	if (result == EMFILE)
		return dmonitor_fail(session, result,
		                     "not enough file descriptors to open a session: close some, "
		                     "or raise the limit (ulimit -n, LimitNOFILE=)");
	return dmonitor_fail(session, result, "cannot open a session to %s: %s", session->endpoint,
	                     strerror(result));
}

static int64_t connect_timeout_ms(const struct dmonitor_options *options)
{
	return options->connect_timeout_ms != 0 ? options->connect_timeout_ms : DMONITOR_CONNECT_MS;
}

/* Make the first connection and have the server welcome us on it. */
static int greet(dmonitor_session *session, struct dmonitor_options *wanted)
{
	const int64_t due_ns = dmonitor_deadline_ns(connect_timeout_ms(wanted));
	char fault[KEY_FAULT_BYTES];
	int result = dmonitor_address_open(session->endpoint, &session->where, fault);

	if (result == EACCES || (result == EINVAL && fault[0] != '\0'))
		return dmonitor_fail(session, result, "%s", fault);
	if (result == 0)
		result = dmonitor_connection_open(session);
	if (result != 0)
		return no_session(session, result);
	if ((wanted->flags & DMONITOR_INTERRUPTIBLE) != 0)
		dmonitor_signals_hold(session);
	result = session->discipline->connect(session, wanted, due_ns);
	if (result != 0 || session->discipline != &dmonitor_push)
		return result;
	result = dmonitor_keeper_join(session);
	return result == 0 ? 0 : no_session(session, result);
}

static int connect_as(const char *endpoint, struct dmonitor_options *wanted,
                      dmonitor_session **session)
{
	dmonitor_session *made;
	int result = 0;

	if (dmonitor_secret_in_endpoint(endpoint))
		return dmonitor_fail(NULL, EINVAL,
		                     "invalid endpoint: remove its user name or password; dmonitor "
		                     "authenticates with keys (curve+tcp://HOST:5555?keys=FILE) or "
		                     "certificates (tls+tcp://)");
	if (wanted->label == NULL && dmonitor_id_valid(program_invocation_short_name))
		wanted->label = program_invocation_short_name;
	made = session_new(endpoint, wanted);
	if (made == NULL)
		return dmonitor_fail(NULL, ENOMEM, "out of memory while opening a session");
	if (wanted->history_path != NULL)
		result = dmonitor_history_open(wanted->history_path, &made->history);
	if (result != 0) {
		dmonitor_fail(NULL, result, "cannot open the history file %s: %s",
		              wanted->history_path, strerror(result));
		goto err0;
	}
	dmonitor_session_begin(made);
	dmonitor_history_invoke(made, NULL, "connect", NULL, connect_timeout_ms(wanted));
	result = greet(made, wanted);
	dmonitor_history_return(made, NULL, result);
	dmonitor_session_end(made);
	if (result != 0) {
		dmonitor_fail(NULL, result, "%s", made->error);
		goto err0;
	}
	*session = made;
	return 0;
err0:
	session_free(made);
	return result;
}

/* How long the options are that this thread connects with next, if its program tells. */
static _Thread_local struct {
	const struct dmonitor_options *of;
	size_t bytes;
} options_size;

void dmonitor_options_size_(const struct dmonitor_options *options, size_t size_bytes)
{
	options_size.of = options;
	options_size.bytes = size_bytes;
}

/* Programs of the first release tell nothing; their options ended with history_path. */
static size_t size_of(const struct dmonitor_options *options)
{
	const size_t told_bytes = options_size.of == options ? options_size.bytes : 0;

	options_size.of = NULL;
	return told_bytes != 0 ? told_bytes
	                       : offsetof(struct dmonitor_options, history_path) +
	                             sizeof(options->history_path);
}

int dmonitor_connect(const char *endpoint, const struct dmonitor_options *options,
                     dmonitor_session **session)
{
	struct dmonitor_options wanted = { 0 };
	int cancelling;
	int result = take_options(options, size_of(options), &wanted);

	if (session == NULL)
		result =
		    dmonitor_fail(NULL, EINVAL, "dmonitor_connect: the output pointer is NULL");
	if (result == 0)
		result = check_options(endpoint, &wanted);
	if (result == 0)
		result = read_flag("DMONITOR_LEASE_ONLY", DMONITOR_LEASE_ONLY, &wanted.flags);
	if (result == 0)
		result = read_flag("DMONITOR_NO_SPIN", DMONITOR_NO_SPIN, &wanted.flags);
	if (result != 0)
		return result;
	pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, &cancelling);
	result = connect_as(endpoint, &wanted, session);
	pthread_setcancelstate(cancelling, NULL);
	return result;
}

/* Exit all monitors, as far as the server is there: 0, ENOSPC for what it had no room for, or why
 * it is not there. */
static int exit_all(dmonitor_session *session)
{
	int result = 0;

	for (dmonitor *monitor = session->monitors; monitor != NULL; monitor = monitor->hh.next) {
		const int exited =
		    monitor->levels > 0 ? session->discipline->exit(monitor, false) : 0;

		if (exited != 0)
			result = exited;
		if (result != 0 && result != ENOSPC)
			break;
	}
	return result;
}

/* Why an exit was refused of which no call has told. */
static int untold_exit(const dmonitor_session *session)
{
	int result = session->exit_result;

	for (const dmonitor *monitor = session->monitors; monitor != NULL;
	     monitor = monitor->hh.next)
		if (result == 0)
			result = monitor->exit_result;
	return result;
}

/* Say why ${result} came of ending a session. */
static int explain_end(int result)
{
	switch (result) {
	case 0:
		return 0;
	case ESTALE:
		return dmonitor_fail(NULL, result,
		                     "the session was already lost before dmonitor_disconnect");
	case ETIMEDOUT:
		return dmonitor_fail(NULL, result,
		                     "timed out waiting for the server to confirm the disconnect");
	case ECONNABORTED:
		return dmonitor_fail(NULL, result,
		                     "the connection was lost during the disconnect; the server "
		                     "may not have received the last exits");
	case ENOSPC:
		return dmonitor_fail(NULL, result,
		                     "the server rejected an exit because its variables would "
		                     "exceed a server limit; they were not written");
	default:
		return dmonitor_fail(NULL, result,
		                     "the session is closed, but one of its exits failed: %s",
		                     strerror(result));
	}
}

static int end_session(dmonitor_session *ended)
{
	int result, goodbye = 0;

	dmonitor_keeper_leave(ended);
	dmonitor_history_invoke(ended, NULL, "disconnect", NULL, DMONITOR_GOODBYE_MS);
	result = exit_all(ended);
	if (result == 0 || result == ENOSPC)
		goodbye =
		    ended->discipline->disconnect(ended, dmonitor_deadline_ns(DMONITOR_GOODBYE_MS));
	if (goodbye != 0)
		result = goodbye;
	else if (result == 0)
		result = untold_exit(ended);
	dmonitor_history_return(ended, NULL, result);
	while (ended->monitors != NULL)
		dmonitor_monitor_free(ended->monitors);
	session_free(ended);
	return explain_end(result);
}

int dmonitor_disconnect(dmonitor_session **session)
{
	dmonitor_session *ended;
	int result, cancelling;

	if (session == NULL)
		return dmonitor_fail(NULL, EINVAL, "the session argument is NULL");
	ended = *session;
	*session = NULL;
	/* What a child inherited is its parent's; it cannot even be freed, as a thread of the
	 * parent's may have been using it. */
	if (ended == NULL || ended->process != dmonitor_process())
		return 0;
	pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, &cancelling);
	result = end_session(ended);
	pthread_setcancelstate(cancelling, NULL);
	return result;
}

const char *dmonitor_server_id(const dmonitor_session *session)
{
	return session == NULL ? "" : session->conversation.server;
}
