/* client_connection.c: opens, replaces and closes a session's connections to the server. */
#include "client_connection.h"

#include <errno.h>

#include "monitor/wire/socket_address.h"

/* How long the spare connection may take for its handshake before the next address is tried. */
#define SPARE_NS (250 * DMONITOR_NS_PER_MS)

/* How long a timed-out connection attempt is kept in session->slow, in case it still succeeds. */
#define SLOW_NS (4 * DMONITOR_NS_PER_S)

/* Find ${link} in session->retained, or a free slot if ${link} is NULL. Return NULL if absent. */
static struct dmonitor_link **slot_of(dmonitor_session *session, const struct dmonitor_link *link)
{
	for (size_t i = 0; i < DMONITOR_RETAINED_LINKS; i++)
		if (session->retained[i] == link)
			return &session->retained[i];
	return NULL;
}

/* Free ${slot}, and close its connection unless the session still uses it. */
static void release(dmonitor_session *session, struct dmonitor_link **slot)
{
	if (*slot != session->link && *slot != session->spare && *slot != session->slow)
		dmonitor_link_close(slot);
	*slot = NULL;
}

/* Find a slot in session->retained for session->link, evicting a dead connection if necessary. */
static struct dmonitor_link **take_slot(dmonitor_session *session)
{
	struct dmonitor_link **slot = slot_of(session, session->link);

	if (slot == NULL)
		slot = slot_of(session, NULL);
	for (size_t i = 0; slot == NULL && i < DMONITOR_RETAINED_LINKS; i++) {
		if (dmonitor_link_has_ended(session->retained[i])) {
			slot = &session->retained[i];
			release(session, slot);
		}
	}
	return slot;
}

/* Clear *${role} (session->link, spare or slow). Close it unless it is in session->retained. */
static void drop(dmonitor_session *session, struct dmonitor_link **role)
{
	if (*role != NULL && slot_of(session, *role) == NULL)
		dmonitor_link_close(role);
	*role = NULL;
}

/* Do the pending I/O of the connection *${role}, discarding replies. Return false if it is gone. */
static bool drain(dmonitor_session *session, struct dmonitor_link **role)
{
	struct dmonitor_reply late;
	int result;

	if (*role == NULL)
		return false;
	while ((result = dmonitor_link_receive(*role, 0, NULL, &late)) == 0)
		dmonitor_reply_fini(&late);
	if (result != EAGAIN)
		drop(session, role);
	return *role != NULL;
}

/* Move the timed-out connection attempt *${role} to session->slow, or drop it if that is taken. */
static void demote_to_slow(dmonitor_session *session, struct dmonitor_link **role, int64_t now_ns)
{
	if (session->slow == NULL) {
		session->slow = *role;
		session->slow_ns = now_ns;
		*role = NULL;
	}
	drop(session, role);
}

/* If the slow connection has completed its handshake, move it to ${role} and return true. */
static bool promote_slow(dmonitor_session *session, struct dmonitor_link **role, int64_t now_ns)
{
	if (now_ns - session->slow_ns > SLOW_NS)
		drop(session, &session->slow);
	if (!drain(session, &session->slow) || !dmonitor_link_is_open(session->slow))
		return false;
	drop(session, role);
	*role = session->slow;
	session->slow = NULL;
	return true;
}

/* Open the spare if necessary, and return whether it has completed its handshake. If there are
 * several addresses, try the next one after ${timeout_ns}. */
static bool connect_spare(dmonitor_session *session, int64_t now_ns, int64_t timeout_ns)
{
	if (promote_slow(session, &session->spare, now_ns))
		return true;
	if (session->spare == NULL) {
		session->spare_ns = now_ns;
		(void)dmonitor_link_open(session->where, session->flags, &session->spare);
	}
	if (drain(session, &session->spare) && dmonitor_link_is_open(session->spare))
		return true;
	if (dmonitor_address_count(session->where) > 1 &&
	    (session->spare == NULL || now_ns - session->spare_ns > timeout_ns)) {
		demote_to_slow(session, &session->spare, now_ns);
		dmonitor_address_advance(&session->where);
	}
	return false;
}

int dmonitor_connection_open(dmonitor_session *session)
{
	return dmonitor_link_open(session->where, session->flags, &session->link);
}

void dmonitor_connection_close_all(dmonitor_session *session)
{
	drop(session, &session->link);
	dmonitor_connection_stop_search(session);
	dmonitor_connection_release_earlier(session);
}

/* ----- Push sessions ----- */

void dmonitor_connection_release_earlier(dmonitor_session *session)
{
	for (size_t i = 0; i < DMONITOR_RETAINED_LINKS; i++)
		if (session->retained[i] != session->link)
			release(session, &session->retained[i]);
}

void dmonitor_connection_drop(dmonitor_session *session, int64_t now_ns)
{
	session->conversation.restarts += dmonitor_link_transfer(session->link).progress_ns != 0;
	drop(session, &session->link);
	/* No HELLO was answered, but one may have created a session that we cannot use. Close the
	 * earlier connections too, so that the server ends that session. */
	if (session->conversation.session[0] == '\0')
		dmonitor_connection_release_earlier(session);
	if (session->conversation.linked != DMONITOR_LINKED)
		dmonitor_address_advance(&session->where);
	dmonitor_conversation_link_closed(&session->conversation, now_ns);
}

/* Switch to a timed-out connection that has succeeded after all, unless a newer one sent HELLO. */
static void maintain_slow(dmonitor_session *session, int64_t now_ns)
{
	struct dmonitor_conversation *conversation = &session->conversation;

	if (conversation->linked == DMONITOR_LINKED) {
		if (!dmonitor_conversation_doubts(conversation, now_ns))
			drop(session, &session->slow);
	} else if ((session->link == NULL || conversation->hello_sent_ns == 0) &&
	           promote_slow(session, &session->link, now_ns)) {
		dmonitor_conversation_link_opened(conversation, now_ns);
	}
}

static void maintain_link(dmonitor_session *session, int64_t now_ns)
{
	struct dmonitor_conversation *conversation = &session->conversation;

	if (session->link != NULL) {
		if (conversation->first_redial && !dmonitor_link_is_connecting(session->link))
			dmonitor_conversation_link_connected(conversation);
		if (conversation->hello_sent_ns == 0 && dmonitor_link_has_answered(session->link))
			dmonitor_conversation_link_answered(conversation);
		if (!dmonitor_conversation_wants_link(conversation, now_ns))
			return;
		if (conversation->endpoints > 1 && conversation->hello_sent_ns == 0)
			demote_to_slow(session, &session->link, now_ns);
		dmonitor_connection_drop(session, now_ns);
	}
	if (!dmonitor_conversation_wants_link(conversation, now_ns))
		return;
	/* An open that fails immediately also counts as an attempt. */
	dmonitor_conversation_link_opened(conversation, now_ns);
	if (dmonitor_connection_open(session) != 0)
		dmonitor_connection_drop(session, now_ns);
}

/* While the server is silent on session->link, open a spare connection, and swap the two once its
 * handshake succeeds. If a reply arrives on session->link first, drop the spare. */
static void maintain_spare(dmonitor_session *session, int64_t now_ns)
{
	struct dmonitor_conversation *conversation = &session->conversation;
	struct dmonitor_link *silent = session->link;

	if (conversation->moving) {
		if (!drain(session, &session->spare))
			dmonitor_conversation_link_left(conversation);
	} else if (!dmonitor_conversation_doubts(conversation, now_ns)) {
		drop(session, &session->spare);
	} else if (connect_spare(session, now_ns, SPARE_NS)) {
		conversation->restarts += dmonitor_link_transfer(silent).progress_ns != 0;
		session->link = session->spare;
		session->spare = silent;
		dmonitor_conversation_link_moved(conversation, now_ns);
	}
}

void dmonitor_connection_maintain(dmonitor_session *session, int64_t now_ns)
{
	dmonitor_conversation_set_endpoints(&session->conversation,
	                                    dmonitor_address_count(session->where), now_ns);
	if (session->slow != NULL)
		maintain_slow(session, now_ns);
	if (session->conversation.linked != DMONITOR_LINKED)
		maintain_link(session, now_ns);
	maintain_spare(session, now_ns);
}

bool dmonitor_connection_prepare(dmonitor_session *session)
{
	struct dmonitor_conversation *conversation = &session->conversation;
	struct dmonitor_link **slot;

	if (conversation->linked != DMONITOR_GREETING || conversation->hello_sent_ns != 0)
		return session->link != NULL;
	/* HELLO contains the socket's address, which is known only after the handshake. */
	if (!dmonitor_link_is_open(session->link))
		return false;
	slot = (session->flags & DMONITOR_LEASE_ONLY) != 0 ? NULL : take_slot(session);
	if (slot == NULL) {
		/* Send no address in HELLO, so the server will not treat a close as a crash. */
		conversation->ends = (struct dmonitor_ends){ .client = DMONITOR_NO_ADDRESS };
		return true;
	}
	*slot = session->link;
	dmonitor_link_address(session->link, &conversation->ends);
	return true;
}

/* ----- Polling sessions ----- */

void dmonitor_connection_reopen(dmonitor_session *session)
{
	dmonitor_link_close(&session->link);
	if (!session->replied)
		dmonitor_address_advance(&session->where);
	session->replied = false;
	(void)dmonitor_connection_open(session);
}

bool dmonitor_connection_fail_over(dmonitor_session *session, int64_t start_ns, int64_t now_ns,
                                   int64_t timeout_ns)
{
	if (session->spare_ns < start_ns && session->spare == NULL)
		dmonitor_address_advance(&session->where);
	if (!connect_spare(session, now_ns, timeout_ns))
		return false;
	dmonitor_link_close(&session->link);
	session->link = session->spare;
	session->spare = NULL;
	session->replied = false;
	return true;
}

void dmonitor_connection_stop_search(dmonitor_session *session)
{
	drop(session, &session->spare);
	drop(session, &session->slow);
}
