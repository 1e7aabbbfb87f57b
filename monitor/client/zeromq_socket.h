/*
 * zeromq_socket.h: connecting a libzmq socket, for the library and for programs that send requests
 * themselves. libzmq tries only one address of a host name, in a family that is chosen beforehand,
 * so these functions give it numeric addresses. They return 0 or an errno value.
 */
#ifndef DMONITOR_ZEROMQ_SOCKET_H
#define DMONITOR_ZEROMQ_SOCKET_H

struct dmonitor_address;
struct keys;

/* Encrypt the connections that ${socket} makes from now on; NULL ${keys}: do nothing. */
int dmonitor_zeromq_set_keys(void *socket, const struct keys *keys);

/* Connect to the current address of ${where}, without waiting for a slow resolver. Return EAGAIN if
 * no address is known yet. */
int dmonitor_zeromq_connect_one(void *socket, struct dmonitor_address *where);

/* Resolve ${endpoint}, which has no prefix such as curve+, and connect to all its addresses.
 * Requests use whichever connections succeed, so they must not belong to a session. */
int dmonitor_zeromq_connect_all(void *socket, const char *endpoint);

#endif
