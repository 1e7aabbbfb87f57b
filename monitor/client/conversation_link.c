/* conversation_link.c: the client's side of a session: when to open a connection, and when to give
 * one up. */
#include "conversation_internal.h"

#include <string.h>
#include <sys/param.h>

#define MS INT64_C(1000000)

/* Between attempts to connect, doubled from the one to the other; drawn from half to one and a
 * half of it, so that clients that lost their connections together do not come back together. */
enum { FIRST_STEP_MS = 10, LAST_STEP_MS = 1000 };

/* While the lease runs, a step is at most this fraction of it, so that the session can resume
 * after an interruption that lasts for most of the remaining lease. */
enum { STEPS_PER_LEASE = 20 };

/* So long the welcome may take before another connection is tried; each time twice as long, up to
 * 32 times, as the server may be far away. */
enum { GREETING_MS = 1000, DOUBLINGS = 5 };

/* A dying server closes its connections just before its listener, and Linux drops a SYN silently
 * while the listener is closing. TCP would retransmit only after a second, so the first redial's
 * TCP handshake gets this time plus twice that of the previous connection. If that expires, the
 * attempt does not count. */
enum { FIRST_REDIAL_MS = 50 };

static uint64_t draw(struct dmonitor_conversation *conversation, uint64_t below)
{
	conversation->random ^= conversation->random << 13;
	conversation->random ^= conversation->random >> 7;
	conversation->random ^= conversation->random << 17;
	return conversation->random % below;
}

/* How often all endpoints have been tried, the last time perhaps not yet all. */
static unsigned rounds(const struct dmonitor_conversation *conversation)
{
	const unsigned endpoints = conversation->endpoints > 1 ? conversation->endpoints : 1;

	return (conversation->attempts + endpoints - 1) / endpoints;
}

static int64_t step_ns(struct dmonitor_conversation *conversation, int64_t now_ns)
{
	int64_t step = FIRST_STEP_MS * MS;

	for (unsigned i = 1; i < rounds(conversation) && step < LAST_STEP_MS * MS; i++)
		step *= 2;
	step = MIN(step, LAST_STEP_MS * MS);
	if (conversation_welcomed(conversation) &&
	    now_ns < dmonitor_conversation_lease_end_ns(conversation))
		step = MIN(step, conversation->lease_ns / STEPS_PER_LEASE);
	return step / 2 + (int64_t)draw(conversation, (uint64_t)step);
}

bool dmonitor_conversation_wants_link(const struct dmonitor_conversation *conversation,
                                      int64_t now_ns)
{
	return !conversation->lost && !conversation->refused &&
	       conversation->linked != DMONITOR_LINKED && now_ns >= conversation->turn_ns;
}

static int64_t greeting_ns(const struct dmonitor_conversation *conversation)
{
	const unsigned before = rounds(conversation) - 1;
	int64_t span_ns = GREETING_MS * MS;

	/* What is lost in silence must be tried again within the lease. */
	if (conversation_welcomed(conversation) && conversation->lease_ns / 4 < span_ns)
		span_ns = conversation->lease_ns / 4;
	return span_ns << (before < DOUBLINGS ? before : DOUBLINGS);
}

/* How long until HELLO is said on it. One of several endpoints keeps the others waiting no longer
 * than a distant one needs; the first connection to the only one has all the caller's time. */
static int64_t dialling_ns(const struct dmonitor_conversation *conversation)
{
	const int64_t span_ns = greeting_ns(conversation);
	const int64_t redial_ns = FIRST_REDIAL_MS * MS + 2 * conversation->connect_ns;

	if (conversation->first_redial && redial_ns < span_ns)
		return redial_ns;
	if (conversation->endpoints > 1)
		return span_ns / 4 < GREETING_MS * MS ? span_ns / 4 : GREETING_MS * MS;
	return conversation_welcomed(conversation) ? span_ns : INT64_MAX;
}

void dmonitor_conversation_link_opened(struct dmonitor_conversation *conversation, int64_t now_ns)
{
	conversation->linked = DMONITOR_GREETING;
	conversation->hello_sent_ns = 0;
	conversation->opened_ns = now_ns;
	conversation->attempts++;
	conversation->links++;
	conversation->turn_ns = dialling_ns(conversation);
	if (conversation->turn_ns != INT64_MAX)
		conversation->turn_ns += now_ns;
}

void dmonitor_conversation_link_connected(struct dmonitor_conversation *conversation)
{
	conversation->first_redial = false;
	conversation->turn_ns = conversation->opened_ns + dialling_ns(conversation);
}

void dmonitor_conversation_link_answered(struct dmonitor_conversation *conversation)
{
	if (conversation->linked == DMONITOR_GREETING && dialling_ns(conversation) != INT64_MAX)
		conversation->turn_ns = conversation->opened_ns + 3 * dialling_ns(conversation);
}

void dmonitor_conversation_set_endpoints(struct dmonitor_conversation *conversation, unsigned count,
                                         int64_t now_ns)
{
	conversation->endpoints = count;
	if (count > 1 && conversation->turn_ns == INT64_MAX)
		conversation->turn_ns = now_ns + dialling_ns(conversation);
}

void conversation_hello_sent(struct dmonitor_conversation *conversation, int64_t now_ns)
{
	conversation->hello_sent_ns = now_ns;
	conversation->connect_ns = now_ns - conversation->opened_ns;
	conversation->first_redial = false;
	conversation->turn_ns = now_ns + greeting_ns(conversation);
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

/* One that was good is tried again at once, and so is the next endpoint; all again after a step. */
void dmonitor_conversation_link_closed(struct dmonitor_conversation *conversation, int64_t now_ns)
{
	const bool was_good = conversation->linked == DMONITOR_LINKED;
	bool at_once = was_good || (conversation->first_redial && now_ns >= conversation->turn_ns);

	conversation->first_redial = was_good && conversation->endpoints <= 1;
	if (at_once)
		conversation->attempts = 0;
	else if (conversation->endpoints > 1)
		at_once = conversation->attempts % conversation->endpoints != 0;
	conversation->linked = DMONITOR_APART;
	conversation->moving = false;
	conversation->turn_ns = at_once ? now_ns : now_ns + step_ns(conversation, now_ns);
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
