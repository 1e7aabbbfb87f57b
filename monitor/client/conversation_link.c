/* conversation_link.c: the timeouts and the backoff of a session's connection attempts. */
#include "conversation_internal.h"

#include <string.h>
#include <sys/param.h>

#define MS INT64_C(1000000)

/* The delay between connection attempts doubles within this range. It has a jitter of 50%, so that
 * clients that were disconnected together do not all reconnect at the same time. */
enum { BACKOFF_MIN_MS = 10, BACKOFF_MAX_MS = 1000 };

/* Until the lease expires, the delay between attempts is at most the lease divided by this number,
 * so that the session can resume even if an outage ends shortly before the expiry. */
enum { RETRIES_PER_LEASE = 20 };

/* The timeout for HELLO. It doubles after each pass over the endpoints, to suit distant servers. */
enum { HELLO_MS = 1000, DOUBLINGS = 5 };

/* A client that reconnects at once to a dying server may reach its listening socket while that is
 * closing. Linux drops the SYN silently, and TCP resends it only after a second. So give up the
 * first reconnect early: after this time plus twice what the last connect took. This does not count
 * as a failed attempt. */
enum { FIRST_RECONNECT_MS = 50 };

static uint64_t random_below(struct dmonitor_conversation *conversation, uint64_t below)
{
	conversation->random ^= conversation->random << 13;
	conversation->random ^= conversation->random >> 7;
	conversation->random ^= conversation->random << 17;
	return conversation->random % below;
}

/* The number of passes that connection attempts have made over the endpoint list, rounded up. */
static unsigned rounds(const struct dmonitor_conversation *conversation)
{
	const unsigned endpoints = conversation->endpoints > 1 ? conversation->endpoints : 1;

	return (conversation->attempts + endpoints - 1) / endpoints;
}

static int64_t backoff_ns(struct dmonitor_conversation *conversation, int64_t now_ns)
{
	int64_t delay = BACKOFF_MIN_MS * MS;

	for (unsigned i = 1; i < rounds(conversation) && delay < BACKOFF_MAX_MS * MS; i++)
		delay *= 2;
	delay = MIN(delay, BACKOFF_MAX_MS * MS);
	if (conversation_welcomed(conversation) &&
	    now_ns < dmonitor_conversation_lease_end_ns(conversation))
		delay = MIN(delay, conversation->lease_ns / RETRIES_PER_LEASE);
	return delay / 2 + (int64_t)random_below(conversation, (uint64_t)delay);
}

bool dmonitor_conversation_wants_link(const struct dmonitor_conversation *conversation,
                                      int64_t now_ns)
{
	return !conversation->lost && !conversation->refused &&
	       conversation->linked != DMONITOR_LINKED && now_ns >= conversation->turn_ns;
}

static int64_t hello_timeout_ns(const struct dmonitor_conversation *conversation)
{
	const unsigned before = rounds(conversation) - 1;
	int64_t span_ns = HELLO_MS * MS;

	/* A silently dropped HELLO must be retried before the lease expires. */
	if (conversation_welcomed(conversation) && conversation->lease_ns / 4 < span_ns)
		span_ns = conversation->lease_ns / 4;
	return span_ns << (before < DOUBLINGS ? before : DOUBLINGS);
}

/* The timeout for establishing a connection. With several endpoints it is short, so that one does
 * not delay the others. The first connection to a single endpoint has only the caller's timeout. */
static int64_t connect_timeout_ns(const struct dmonitor_conversation *conversation)
{
	const int64_t span_ns = hello_timeout_ns(conversation);
	const int64_t reconnect_ns = FIRST_RECONNECT_MS * MS + 2 * conversation->connect_ns;

	if (conversation->first_redial && reconnect_ns < span_ns)
		return reconnect_ns;
	if (conversation->endpoints > 1)
		return span_ns / 4 < HELLO_MS * MS ? span_ns / 4 : HELLO_MS * MS;
	return conversation_welcomed(conversation) ? span_ns : INT64_MAX;
}

void dmonitor_conversation_link_opened(struct dmonitor_conversation *conversation, int64_t now_ns)
{
	conversation->linked = DMONITOR_GREETING;
	conversation->hello_sent_ns = 0;
	conversation->opened_ns = now_ns;
	conversation->attempts++;
	conversation->links++;
	conversation->turn_ns = connect_timeout_ns(conversation);
	if (conversation->turn_ns != INT64_MAX)
		conversation->turn_ns += now_ns;
}

void dmonitor_conversation_link_connected(struct dmonitor_conversation *conversation)
{
	conversation->first_redial = false;
	conversation->turn_ns = conversation->opened_ns + connect_timeout_ns(conversation);
}

void dmonitor_conversation_link_answered(struct dmonitor_conversation *conversation)
{
	if (conversation->linked == DMONITOR_GREETING &&
	    connect_timeout_ns(conversation) != INT64_MAX)
		conversation->turn_ns =
		    conversation->opened_ns + 3 * connect_timeout_ns(conversation);
}

void dmonitor_conversation_set_endpoints(struct dmonitor_conversation *conversation, unsigned count,
                                         int64_t now_ns)
{
	conversation->endpoints = count;
	if (count > 1 && conversation->turn_ns == INT64_MAX)
		conversation->turn_ns = now_ns + connect_timeout_ns(conversation);
}

void conversation_hello_sent(struct dmonitor_conversation *conversation, int64_t now_ns)
{
	conversation->hello_sent_ns = now_ns;
	conversation->connect_ns = now_ns - conversation->opened_ns;
	conversation->first_redial = false;
	conversation->turn_ns = now_ns + hello_timeout_ns(conversation);
}

void dmonitor_conversation_link_moved(struct dmonitor_conversation *conversation, int64_t now_ns)
{
	conversation->attempts = 0;
	dmonitor_conversation_link_opened(conversation, now_ns);
	conversation->moving = true;
}

void dmonitor_conversation_link_left(struct dmonitor_conversation *conversation)
{
	conversation->moving = false;
}

/* Retry at once if the connection had worked or an endpoint is still untried; else back off. */
void dmonitor_conversation_link_closed(struct dmonitor_conversation *conversation, int64_t now_ns)
{
	const bool was_linked = conversation->linked == DMONITOR_LINKED;
	bool at_once =
	    was_linked || (conversation->first_redial && now_ns >= conversation->turn_ns);

	conversation->first_redial = was_linked && conversation->endpoints <= 1;
	if (at_once)
		conversation->attempts = 0;
	else if (conversation->endpoints > 1)
		at_once = conversation->attempts % conversation->endpoints != 0;
	conversation->linked = DMONITOR_APART;
	conversation->moving = false;
	conversation->turn_ns = at_once ? now_ns : now_ns + backoff_ns(conversation, now_ns);
}

void dmonitor_conversation_retry(struct dmonitor_conversation *conversation, const char *process_id,
                                 int64_t at_ns)
{
	strcpy(conversation->process_id, process_id);
	conversation->refused = false;
	conversation->linked = DMONITOR_APART;
	conversation->attempts--;
	conversation->turn_ns = at_ns;
}
