/* client_exchange.c: see client_exchange.h. */
#include "client_exchange.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/param.h>

#include "monitor/base/clock.h"
#include "monitor/wire/parts.h"
#include "client_connection.h"

/* How long a reply may take before it is taken for lost. */
#define REPLY_NS (5 * DMONITOR_NS_PER_S)

/* How soon a connection that could not be made is tried again. */
#define STEP_NS (20 * DMONITOR_NS_PER_MS)

/* How long one of several addresses may be silent before the others are tried. */
#define TURN_NS DMONITOR_NS_PER_S

/* Only connecting ends at once. */
static bool gives_up(const dmonitor_session *session)
{
	return session->interrupted && session->conversation.server[0] == '\0';
}

/* As dmonitor_link_receive(), but EAGAIN may come early. From ${turn_ns} on, look for a server at
 * the other addresses. The session depends on its connection, so that is replaced only once a
 * server has greeted; the result is then ECONNRESET. */
static int receive_or_move(dmonitor_session *session, int64_t turn_ns, int64_t due_ns,
                           struct dmonitor_reply *reply)
{
	const int64_t now_ns = dmonitor_clock_now_ns();
	const bool several = dmonitor_address_count(session->where) > 1;
	const int64_t look_ns = now_ns < turn_ns ? turn_ns : now_ns + DMONITOR_MAKING_NS;
	/* Until the link is open, a lookup may still find several. */
	const bool looks = look_ns < due_ns && (several || !dmonitor_link_is_open(session->link));
	const int result =
	    dmonitor_link_receive(session->link, looks ? look_ns : due_ns, session->let_in, reply);

	/* An interrupted call cancels its request later, between two polls. */
	if (result == EINTR && session->let_in != NULL)
		session->interrupted = true;
	if (result != EAGAIN || !several || now_ns < turn_ns)
		return result;
	return dmonitor_connection_fail_over(session, turn_ns, now_ns, TURN_NS) ? ECONNRESET
	                                                                        : EAGAIN;
}

/* Send ${text} and the values of ${variables}, by ${due_ns}, waiting for a connection if there is
 * none: 0, EAGAIN, or EINTR where that gives up connecting. */
static int send_by(dmonitor_session *session, const char *text,
                   const struct dmonitor_variable *variables, int64_t due_ns)
{
	int64_t turn_ns = dmonitor_clock_now_ns() + TURN_NS / 4;
	unsigned failures = 0;

	while (session->link == NULL || dmonitor_link_send(session->link, text, variables) != 0) {
		const int64_t now_ns = dmonitor_clock_now_ns();
		struct dmonitor_reply ignored;

		if (dmonitor_address_refuses(session->where))
			return ENOTCONN;
		if (now_ns >= due_ns || gives_up(session))
			return now_ns >= due_ns ? EAGAIN : EINTR;
		if (session->link != NULL) {
			const int result = receive_or_move(session, turn_ns, due_ns, &ignored);

			if (result == 0)
				dmonitor_reply_fini(&ignored);
			if (result != ENOTCONN &&
			    (result != EPROTO || dmonitor_address_count(session->where) == 1))
				continue;
		}
		if (++failures % dmonitor_address_count(session->where) == 0)
			dmonitor_clock_sleep_until(MIN(now_ns + STEP_NS, due_ns));
		dmonitor_connection_reopen(session);
		turn_ns = now_ns + TURN_NS / 4;
	}
	return 0;
}

/* ${due_ns}, or ${span_ns} after the last progress of a transfer if that is later. */
static int64_t extended_ns(const dmonitor_session *session, int64_t due_ns, int64_t span_ns)
{
	const int64_t progress_ns = dmonitor_link_transfer(session->link).progress_ns;

	return progress_ns == 0 ? due_ns : MAX(due_ns, progress_ns + span_ns);
}

/* Send ${text} and values and take the reply to it, by ${due_ns}: 0; EAGAIN, ENOTCONN or
 * ECONNRESET, where there was none; EINTR as before; EPROTO, ENOMEM. */
static int say(dmonitor_session *session, const char *text,
               const struct dmonitor_variable *variables, enum dmonitor_repeatable repeatable,
               int64_t due_ns, struct dmonitor_reply *reply)
{
	int result = send_by(session, text, variables, due_ns);
	const int64_t turn_ns =
	    repeatable == DMONITOR_AGAIN ? dmonitor_clock_now_ns() + TURN_NS : INT64_MAX;

	dmonitor_connection_stop_search(session);
	if (result != 0)
		return result;
	do
		result = receive_or_move(session, extended_ns(session, turn_ns, TURN_NS),
		                         extended_ns(session, due_ns, REPLY_NS), reply);
	while (
	    (result == EINTR && !gives_up(session)) ||
	    (result == EAGAIN && dmonitor_clock_now_ns() < extended_ns(session, due_ns, REPLY_NS)));
	dmonitor_connection_stop_search(session);
	session->replied |= result == 0;
	return result;
}

/* Only a reply shows whether the server accepts parts. On a new connection, a request with values
 * therefore follows a short one, which also ends the reconnect grace period. As say(). */
static int introduce(dmonitor_session *session, const struct dmonitor_request *request,
                     int64_t due_ns)
{
	const struct dmonitor_request check = { .action = DMONITOR_ACTION_CHECK_GRANT,
		                                .process_id = request->process_id,
		                                .monitor_name = request->monitor_name,
		                                .timeout_ms = -1 };
	struct dmonitor_reply reply;
	char *text;
	int result;

	if (dmonitor_message_bytes("", request->changes) <= WHOLE_BYTES ||
	    (session->replied && dmonitor_link_is_open(session->link)))
		return 0;
	text = dmonitor_request_encode(&check);
	result = text == NULL ? ENOMEM : say(session, text, NULL, DMONITOR_AGAIN, due_ns, &reply);
	free(text);
	if (result == 0)
		dmonitor_reply_fini(&reply);
	return result == ENOMEM ? 0 : result;
}

/* Whether ${request} was too long to be read now: then nothing of it is repeated. */
static bool is_put_off(const struct dmonitor_request *request, const struct dmonitor_reply *reply)
{
	return reply->code == DMONITOR_CODE_LIMIT && request->monitor_name != NULL &&
	       reply->monitor_name[0] == '\0';
}

/* Whether to resend ${request} after an attempt that returned ${result}. Pause first if either side
 * lacked resources. A reply with variables may never fit into memory, so the caller handles that.
 */
static bool should_resend(const struct dmonitor_request *request,
                          enum dmonitor_repeatable repeatable, int result,
                          const struct dmonitor_reply *reply)
{
	if (result != 0 && repeatable == DMONITOR_ONCE)
		return false;
	if ((result == 0 && is_put_off(request, reply)) ||
	    (result == ENOMEM && !request->wants_variables)) {
		dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + STEP_NS);
		return true;
	}
	return result == 0 ? reply->code == DMONITOR_CODE_ID_IN_USE : result == ENOTCONN;
}

int dmonitor_ask(dmonitor_session *session, const struct dmonitor_request *request,
                 enum dmonitor_repeatable repeatable, int64_t due_ns, struct dmonitor_reply *reply)
{
	char *text = dmonitor_request_encode(request);
	int result;

	if (text == NULL)
		return ENOMEM;
	session->reply_lost = false;
	do {
		result = introduce(session, request, due_ns);
		if (result == 0)
			result = say(session, text, request->changes, repeatable, due_ns, reply);
		if (result == ENOTCONN)
			dmonitor_connection_reopen(session);
		else if (result == ECONNRESET)
			result = ENOTCONN;
		session->reply_lost |= result == ENOTCONN || result == ENOMEM;
	} while (should_resend(request, repeatable, result, reply) &&
	         dmonitor_clock_now_ns() < due_ns && !dmonitor_address_refuses(session->where));
	free(text);
	return result == ENOMEM ? ENOBUFS : result;
}

int dmonitor_exchange(dmonitor_session *session, struct dmonitor_request *request,
                      enum dmonitor_repeatable repeatable, struct dmonitor_reply *reply)
{
	int result;

	if (session->conversation.lost)
		return ESTALE;
	request->process_id = session->process_id;
	result =
	    dmonitor_ask(session, request, repeatable, dmonitor_clock_now_ns() + REPLY_NS, reply);
	if (result == 0 || result == ENOMEM || result == ENOBUFS)
		return result;
	if (result != ENOTCONN)
		dmonitor_connection_reopen(session);
	const char *cause = dmonitor_address_key_fault(session->where, NULL);

	if (cause == NULL)
		cause = dmonitor_address_limit(session->where);
	if (result == EAGAIN || result == ENOTCONN)
		return dmonitor_fail(session, ECONNABORTED,
		                     "the server did not reply to the %s request%s%s",
		                     dmonitor_action_word(request->action),
		                     cause == NULL ? "" : ": ", cause == NULL ? "" : cause);
	return dmonitor_fail(session, result, "cannot parse the server's reply to the %s request",
	                     dmonitor_action_word(request->action));
}
