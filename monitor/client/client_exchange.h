/*
 * client_exchange.h: one request and its answer, for a session that asks: over a new connection
 * where the old one is lost, and once more where that is needed and does no harm.
 */
#ifndef DMONITOR_CLIENT_EXCHANGE_H
#define DMONITOR_CLIENT_EXCHANGE_H

#include "client.h"

/* Whether a request may be said twice, where it is not known whether it arrived. */
enum dmonitor_repeatable { DMONITOR_ONCE, DMONITOR_AGAIN };

/* Send ${request} and take ${reply}, by ${due_ns}: 0; EAGAIN or ENOTCONN, where there was none;
 * EPROTO; ENOMEM: nothing was said; ENOBUFS: the answer found no memory; EINTR: a handler ended
 * connecting. It is said again while the server has no time for it, or has not noticed that our
 * connection before this one has ended, and so takes us for another client of our id; and, if that
 * may be, where the answer was lost, with the connection or for want of memory, which sets
 * ${session}->reply_lost. */
int dmonitor_ask(dmonitor_session *session, const struct dmonitor_request *request,
                 enum dmonitor_repeatable repeatable, int64_t due_ns, struct dmonitor_reply *reply);

/* The same within five seconds: 0, ECONNABORTED, ESTALE, ENOMEM, ENOBUFS, or another error. */
int dmonitor_exchange(dmonitor_session *session, struct dmonitor_request *request,
                      enum dmonitor_repeatable repeatable, struct dmonitor_reply *reply);

#endif
