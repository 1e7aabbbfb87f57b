/* socket_address.h: socket addresses as text, for detecting proxies. A client sends its
 * connection's addresses in HELLO. If the server sees the same ones, the connection is direct. */
#ifndef DMONITOR_SOCKET_ADDRESS_H
#define DMONITOR_SOCKET_ADDRESS_H

#include "wire.h"

/* An address that matches no socket, so that the server assumes a proxy. After a disconnect, the
 * client then keeps its monitors until its lease expires. A client sends this if it wants that
 * behaviour, or does not know its address. */
#define DMONITOR_NO_ADDRESS "none"

enum { DMONITOR_PEER_NAME_BYTES = 56 };

struct dmonitor_ends {
	char client[DMONITOR_NAME_BYTES + 1];  /* the local address, or DMONITOR_NO_ADDRESS */
	char server[DMONITOR_PEER_NAME_BYTES]; /* "" unless the server is local and uses TCP */
	bool is_loopback;                      /* or a Unix socket */
};

void dmonitor_socket_ends(int descriptor, struct dmonitor_ends *ends);

/* Whether the other end of ${descriptor} has a loopback address, or is a Unix socket. */
bool dmonitor_socket_is_loopback(int descriptor);

/* Whether the addresses in a ${hello} are those of the accepted socket ${descriptor}. */
bool dmonitor_socket_matches(int descriptor, const struct dmonitor_request *hello);

/* Name the other end of ${descriptor} for operators: HOST:PORT, pid:NUMBER over ipc, or "". */
void dmonitor_socket_peer_name(int descriptor, char name[DMONITOR_PEER_NAME_BYTES]);

#endif
