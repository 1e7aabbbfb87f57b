/* view.h: replies to STATUS requests that have a `view` field. These depend on connections,
 * permissions and the journal, which are unknown when a --record file is replayed. So the core
 * handles such a request as a plain STATUS, and the server then replaces the reply. */
#ifndef DMONITOR_VIEW_H
#define DMONITOR_VIEW_H

#include "server.h"

/* Encode the reply to ${request}, showing only what server->sender_key may see. The caller has
 * checked the permission, and frees the result. Returns NULL if out of memory. */
char *view_encode(const struct server *server, const struct dmonitor_request *request);

#endif
