/* client_dial.h: connecting a socket to the server's present address, once that is resolved. */
#ifndef DMONITOR_CLIENT_DIAL_H
#define DMONITOR_CLIENT_DIAL_H

#include "client_address.h"
#include "client_socket.h"

enum dmonitor_dialled { DMONITOR_LOOKS_UP, DMONITOR_CONNECTS, DMONITOR_CONNECTED, DMONITOR_FAILED };

struct dmonitor_dial {
	enum dmonitor_dialled state;
	struct dmonitor_address *where;
	struct dmonitor_socket socket;
};

/* 0; or why there can be no connection: no descriptor, no thread, no permission. */
int dmonitor_dial_begin(struct dmonitor_dial *dial, struct dmonitor_address *where);

/* The descriptor and events to poll. Call dmonitor_dial_go_on() when the descriptor is ready. */
int dmonitor_dial_fd(const struct dmonitor_dial *dial, short *events);
void dmonitor_dial_go_on(struct dmonitor_dial *dial);

#endif
