/* proxy_connection.h: a client's connection through the proxy: two sockets, and a flow of data in
 * each direction. The proxy connects to the server one network delay after accepting the client. */
#ifndef SIM_PROXY_CONNECTION_H
#define SIM_PROXY_CONNECTION_H

#include "proxy_address.h"
#include "proxy_flow.h"

enum proxy_side { PROXY_CLIENT, PROXY_SERVER, PROXY_SIDES };

struct proxy_connection {
	int fds[PROXY_SIDES];                 /* -1: not open */
	struct proxy_flow flows[PROXY_SIDES]; /* indexed by the side that a flow reads from */
	const struct proxy_server *server;
	size_t tried;       /* the number of server addresses tried */
	int64_t connect_ns; /* when to try the next address; INT64_MAX: no need */
	bool connecting;    /* waiting for the outcome of connect(2) */
};

/* Take ownership of the socket ${client}. */
void proxy_connection_init(struct proxy_connection *connection, int client,
                           const struct proxy_server *server, struct proxy_network *network);
void proxy_connection_fini(struct proxy_connection *connection);

/* Handle the epoll(7) ${events} on the socket of ${side}, and make any connection attempt or send
 * that is due. Errors: lack of memory or file descriptors. */
int proxy_connection_serve(struct proxy_connection *connection, enum proxy_side side,
                           uint32_t events, const struct proxy_fault *fault,
                           struct proxy_network *network);

/* The epoll(7) events to wait for on the socket of ${side}. */
uint32_t proxy_connection_events(const struct proxy_connection *connection, enum proxy_side side);

/* When the connection must be served even without an event; INT64_MAX: never. */
int64_t proxy_connection_due_ns(const struct proxy_connection *connection);

bool proxy_connection_over(const struct proxy_connection *connection);

#endif
