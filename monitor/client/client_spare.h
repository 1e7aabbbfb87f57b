/*
 * client_spare.h: connection attempts that run in parallel with a session's link. The spare looks
 * for a server while the link is silent. The slow one has used up its address's turn, but
 * continues, because its server may only be distant or busy.
 */
#ifndef DMONITOR_CLIENT_SPARE_H
#define DMONITOR_CLIENT_SPARE_H

#include "monitor/base/clock.h"
#include "client.h"

/* How often to look after a connection that is being made. */
#define DMONITOR_MAKING_NS (20 * DMONITOR_NS_PER_MS)

/* Discard the input of the spare connection, and return whether it still exists. */
bool dmonitor_spare_exists(dmonitor_session *session);

/* Whether a server has greeted on the spare connection, which is opened if there is none. Each of
 * several addresses has a turn of ${turn_ns}. */
bool dmonitor_spare_greets(dmonitor_session *session, int64_t now_ns, int64_t turn_ns);

/* Stop using both connections. */
void dmonitor_spare_close(dmonitor_session *session);

/* Make *${link}, which has carried no request, the slow one; close it if there is an older one. */
void dmonitor_slow_keep(dmonitor_session *session, struct dmonitor_link **link, int64_t now_ns);

/* If a server has greeted on the slow connection, replace *${link} with it and return true. */
bool dmonitor_slow_take(dmonitor_session *session, struct dmonitor_link **link, int64_t now_ns);

#endif
