/* client_exchange.c: a polling session's round trips, with retries and failover. */
#include "client_exchange.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/param.h>

#include "monitor/base/clock.h"
#include "monitor/wire/parts.h"
#include "client_connection.h"

/* A reply that takes longer than this counts as lost. */
#define REPLY_NS (5 * DMONITOR_NS_PER_S)

/* The pause before a failed connection attempt or request is retried. */
#define RETRY_NS (20 * DMONITOR_NS_PER_MS)

/* How long one of several addresses may be silent before the others are tried. */
#define SILENCE_NS DMONITOR_NS_PER_S

/* Whether a signal interrupted dmonitor_connect(). Other calls must still wait for their reply. */
static bool is_connect_interrupted(const dmonitor_session *session)
{
	return session->interrupted && session->conversation.server[0] == '\0';
}

/* Like dmonitor_link_receive(), but may return EAGAIN before ${due_ns}. From the time ${search_ns},
 * also try the other addresses. If one completes a handshake, switch to it and return ECONNRESET.
 * The old connection stays open until then, because closing it would end the session. */
static int receive_or_fail_over(dmonitor_session *session, int64_t search_ns, int64_t due_ns,
                                struct dmonitor_reply *reply)
{
	const int64_t now_ns = dmonitor_clock_now_ns();
	const bool several = dmonitor_address_count(session->where) > 1;
	const int64_t check_ns = now_ns < search_ns ? search_ns : now_ns + DMONITOR_MAKING_NS;
	/* Wake early to try other addresses, including any that a pending DNS lookup may find. */
	const bool checks = check_ns < due_ns && (several || !dmonitor_link_is_open(session->link));
	const int result = dmonitor_link_receive(session->link, checks ? check_ns : due_ns,
	                                         session->let_in, reply);

	/* Only note the signal. The caller cancels its request after this round trip. */
	if (result == EINTR && session->let_in != NULL)
		session->interrupted = true;
	if (result != EAGAIN || !several || now_ns < search_ns)
		return result;
	return dmonitor_connection_fail_over(session, search_ns, now_ns, SILENCE_NS) ? ECONNRESET
	                                                                             : EAGAIN;
}

/* Send ${text} and ${variables}, connecting first if necessary. Return 0, EAGAIN at ${due_ns},
 * ENOTCONN if every endpoint rejects the client, or EINTR if a signal ends dmonitor_connect(). */
static int send_by(dmonitor_session *session, const char *text,
                   const struct dmonitor_variable *variables, int64_t due_ns)
{
	int64_t search_ns = dmonitor_clock_now_ns() + SILENCE_NS / 4;
	unsigned failures = 0;

	while (session->link == NULL || dmonitor_link_send(session->link, text, variables) != 0) {
		const int64_t now_ns = dmonitor_clock_now_ns();
		struct dmonitor_reply ignored;

		if (dmonitor_address_refuses(session->where))
			return ENOTCONN;
		if (now_ns >= due_ns || is_connect_interrupted(session))
			return now_ns >= due_ns ? EAGAIN : EINTR;
		if (session->link != NULL) {
			const int result =
			    receive_or_fail_over(session, search_ns, due_ns, &ignored);

			if (result == 0)
				dmonitor_reply_fini(&ignored);
			if (result != ENOTCONN &&
			    (result != EPROTO || dmonitor_address_count(session->where) == 1))
				continue;
		}
		if (++failures % dmonitor_address_count(session->where) == 0)
			dmonitor_clock_sleep_until(MIN(now_ns + RETRY_NS, due_ns));
		dmonitor_connection_reopen(session);
		search_ns = now_ns + SILENCE_NS / 4;
	}
	return 0;
}

/* Extend ${due_ns} to at least ${span_ns} after a long message last made progress. */
static int64_t extended_ns(const dmonitor_session *session, int64_t due_ns, int64_t span_ns)
{
	const int64_t progress_ns = dmonitor_link_transfer(session->link).progress_ns;

	return progress_ns == 0 ? due_ns : MAX(due_ns, progress_ns + span_ns);
}

/* Send a request and receive its reply by ${due_ns}. Return 0, EPROTO, ENOMEM, an error of
 * send_by(), or EAGAIN, ENOTCONN or ECONNRESET if no reply arrived. */
static int round_trip(dmonitor_session *session, const char *text,
                      const struct dmonitor_variable *variables,
                      enum dmonitor_repeatable repeatable, int64_t due_ns,
                      struct dmonitor_reply *reply)
{
	int result = send_by(session, text, variables, due_ns);
	const int64_t search_ns =
	    repeatable == DMONITOR_AGAIN ? dmonitor_clock_now_ns() + SILENCE_NS : INT64_MAX;

	dmonitor_connection_stop_search(session);
	if (result != 0)
		return result;
	do
		result = receive_or_fail_over(session, extended_ns(session, search_ns, SILENCE_NS),
		                              extended_ns(session, due_ns, REPLY_NS), reply);
	while (
	    (result == EINTR && !is_connect_interrupted(session)) ||
	    (result == EAGAIN && dmonitor_clock_now_ns() < extended_ns(session, due_ns, REPLY_NS)));
	dmonitor_connection_stop_search(session);
	session->replied |= result == 0;
	return result;
}

/* Before a large ${request} on a new connection, send a small one. Its reply shows whether the
 * server accepts messages in fragments. It also tells the server at once that we have reconnected;
 * during a slow upload, the server might otherwise give up on the session. */
static int negotiate_parts(dmonitor_session *session, const struct dmonitor_request *request,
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
	result =
	    text == NULL ? ENOMEM : round_trip(session, text, NULL, DMONITOR_AGAIN, due_ns, &reply);
	free(text);
	if (result == 0)
		dmonitor_reply_fini(&reply);
	return result == ENOMEM ? 0 : result;
}

/* Whether the server had no room to read ${request}. Its error then lacks the monitor's name. */
static bool was_rejected_unread(const struct dmonitor_request *request,
                                const struct dmonitor_reply *reply)
{
	return reply->code == DMONITOR_CODE_LIMIT && request->monitor_name != NULL &&
	       reply->monitor_name[0] == '\0';
}

/* Whether to resend ${request} after ${result}. Sleep first if either side lacked memory. If we had
 * no memory for a reply with variables, return false: the caller must ask again without them. */
static bool should_resend(const struct dmonitor_request *request,
                          enum dmonitor_repeatable repeatable, int result,
                          const struct dmonitor_reply *reply)
{
	if (result != 0 && repeatable == DMONITOR_ONCE)
		return false;
	if ((result == 0 && was_rejected_unread(request, reply)) ||
	    (result == ENOMEM && !request->wants_variables)) {
		dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + RETRY_NS);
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
		result = negotiate_parts(session, request, due_ns);
		if (result == 0)
			result =
			    round_trip(session, text, request->changes, repeatable, due_ns, reply);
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
