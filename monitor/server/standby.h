/* standby.h: waits until the active server releases the journal, and then takes over. */
#ifndef DMONITOR_STANDBY_H
#define DMONITOR_STANDBY_H

#include "server.h"

/* Acquire the journal, as a standby if necessary. Returns 0, ECANCELED after SIGTERM or SIGINT, or
 * an error that has been reported. */
int standby_await_takeover(struct server *server, const struct server_options *options);

#endif
