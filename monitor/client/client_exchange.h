/* client_exchange.h: one request and its reply in a polling session, with retries. */
#ifndef DMONITOR_CLIENT_EXCHANGE_H
#define DMONITOR_CLIENT_EXCHANGE_H

#include "client.h"

/* Whether a request may be resent when it is unknown whether the server has received it. */
enum dmonitor_repeatable { DMONITOR_ONCE, DMONITOR_AGAIN };

/* Send ${request} and receive ${reply} by ${due_ns}. Resend it while the server is overloaded, or
 * still associates the process ID with the previous connection. If the reply is lost, set
 * ${session}->reply_lost, and resend a ${repeatable} request. Return 0, EAGAIN or ENOTCONN (no
 * reply), EPROTO, ENOMEM (nothing was sent), ENOBUFS (no memory for the reply), or EINTR (a signal
 * ended dmonitor_connect()). */
int dmonitor_ask(dmonitor_session *session, const struct dmonitor_request *request,
                 enum dmonitor_repeatable repeatable, int64_t due_ns, struct dmonitor_reply *reply);

/* Call dmonitor_ask() with a 5 s timeout. ECONNABORTED: no reply. ESTALE: the session is lost. */
int dmonitor_exchange(dmonitor_session *session, struct dmonitor_request *request,
                      enum dmonitor_repeatable repeatable, struct dmonitor_reply *reply);

#endif
