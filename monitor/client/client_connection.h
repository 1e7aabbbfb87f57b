/* client_connection.h: a session's connections. Only this module opens, replaces and closes them;
 * the others only use session->link. The session must be locked. A connection has these roles:
 *
 *   link      carries the session's requests and replies
 *   spare     searches for a server while the link is silent; after a switch, it is the old link
 *   slow      an attempt that has timed out but continues, because its server may only be distant
 *   retained  has carried HELLO, and stays open even after it has lost its other role
 *
 * HELLO moves the session to the connection that carries it. If that connection closes, and has
 * no proxy, the server assumes a client crash. While HELLOs are unanswered, we cannot know which
 * connection has the session. So all candidates are retained until the server accepts a later
 * HELLO, or until the program disconnects. */
#ifndef DMONITOR_CLIENT_CONNECTION_H
#define DMONITOR_CLIENT_CONNECTION_H

#include "monitor/base/clock.h"
#include "client.h"

/* The interval at which to poll a connection that is being established. */
#define DMONITOR_MAKING_NS (20 * DMONITOR_NS_PER_MS)

int dmonitor_connection_open(dmonitor_session *session);

/* Close every connection. The server may then end the session as after a crash. */
void dmonitor_connection_close_all(dmonitor_session *session);

/* ----- Push sessions. ${now_ns} is the time of dmonitor_lease_now_ns(). ----- */

/* Open, replace or close connections as the session's protocol state requires. Never blocks. */
void dmonitor_connection_maintain(dmonitor_session *session, int64_t now_ns);

/* Whether a connection attempt is in progress, so that the session needs frequent maintenance. */
static inline bool dmonitor_connection_is_pending(const dmonitor_session *session)
{
	return session->spare != NULL || session->slow != NULL ||
	       session->conversation.linked == DMONITOR_GREETING;
}

/* Whether session->link is ready to send. If HELLO is next, add the link to session->retained. */
bool dmonitor_connection_prepare(dmonitor_session *session);

/* Stop using the link, and schedule the next attempt. */
void dmonitor_connection_drop(dmonitor_session *session, int64_t now_ns);

/* Remove all but session->link from session->retained. Call this once the server accepts HELLO. */
void dmonitor_connection_release_earlier(dmonitor_session *session);

/* ----- Polling sessions ----- */

/* Replace the link after a lost reply, so that a late reply cannot be mistaken for the next one.
 * Move to the next address unless the link has delivered a reply. */
void dmonitor_connection_reopen(dmonitor_session *session);

/* Continue the search for a server that started at ${start_ns}, with ${timeout_ns} per address.
 * If a server has completed the handshake, replace the link and return true. */
bool dmonitor_connection_fail_over(dmonitor_session *session, int64_t start_ns, int64_t now_ns,
                                   int64_t timeout_ns);
void dmonitor_connection_stop_search(dmonitor_session *session);

#endif
