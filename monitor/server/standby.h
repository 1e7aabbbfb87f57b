/* standby.h: a server that waits for the journal. */
#ifndef DMONITOR_STANDBY_H
#define DMONITOR_STANDBY_H

#include "server.h"

/* Acquire the journal, as a standby if necessary. Returns 0, ECANCELED after SIGTERM or SIGINT, or
 * an error that has been reported. */
int standby_await_takeover(struct server *server, const struct server_options *options);

#endif
