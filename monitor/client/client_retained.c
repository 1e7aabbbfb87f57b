/*
 * client_retained.c: connections that stay open although the session no longer uses them.
 *
 * When a direct connection is closed from the client's side, the server concludes that the client
 * has crashed and releases its monitors. The session may be attached to any connection that has
 * carried HELLO since the last welcome. These connections therefore stay open until the server
 * welcomes a later one, or until the program disconnects.
 */
#include "client.h"

#include "monitor/wire/socket_address.h"

/* The slot that holds ${link}, or a free slot if ${link} is NULL; NULL: there is none. */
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

/* The slot for the current connection. If all are taken, connections that have ended make room. */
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

/* Without a slot, HELLO has no address. The server then does not consider the connection direct,
 * so closing it is harmless. */
void dmonitor_retain_link(dmonitor_session *session)
{
	struct dmonitor_link **slot =
	    (session->flags & DMONITOR_LEASE_ONLY) != 0 ? NULL : take_slot(session);

	if (slot == NULL) {
		session->conversation.ends =
		    (struct dmonitor_ends){ .client = DMONITOR_NO_ADDRESS };
		return;
	}
	*slot = session->link;
	dmonitor_link_address(session->link, &session->conversation.ends);
}

void dmonitor_drop_link(dmonitor_session *session, struct dmonitor_link **link)
{
	if (*link != NULL && slot_of(session, *link) == NULL)
		dmonitor_link_close(link);
	*link = NULL;
}

void dmonitor_close_earlier_links(dmonitor_session *session)
{
	for (size_t i = 0; i < DMONITOR_RETAINED_LINKS; i++)
		if (session->retained[i] != session->link)
			release(session, &session->retained[i]);
}

void dmonitor_close_all_links(dmonitor_session *session)
{
	dmonitor_drop_link(session, &session->link);
	dmonitor_drop_link(session, &session->spare);
	dmonitor_drop_link(session, &session->slow);
	dmonitor_close_earlier_links(session);
}
