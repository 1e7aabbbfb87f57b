/*
 * view.h: the replies to STATUS with a `view`. They depend on connections, permissions and the
 * journal, which a replay does not have. The core and the record therefore treat such a request as
 * a plain STATUS, and the server replaces the reply.
 */
#ifndef DMONITOR_VIEW_H
#define DMONITOR_VIEW_H

#include "server.h"

/* The reply to the permitted ${request} of server->asker, for the caller to free(); NULL: out of
 * memory. */
char *view_encode(const struct server *server, const struct dmonitor_request *request);

#endif
