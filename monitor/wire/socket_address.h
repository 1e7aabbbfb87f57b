/*
 * socket_address.h: socket addresses as text, for HELLO. The client sends the addresses of its
 * connection, and the server compares them with those that it sees. If they are equal, no proxy
 * terminates the connection.
 */
#ifndef DMONITOR_SOCKET_ADDRESS_H
#define DMONITOR_SOCKET_ADDRESS_H

#include <stdbool.h>

#include "wire.h"

/* Sent by a client that does not know its address or wants the lease rule. It matches nothing. */
#define DMONITOR_NO_ADDRESS "none"

enum { DMONITOR_PEER_NAME_BYTES = 56 };

struct dmonitor_ends {
	char client[DMONITOR_NAME_BYTES + 1];  /* the local address, or DMONITOR_NO_ADDRESS */
	char server[DMONITOR_PEER_NAME_BYTES]; /* "": not on this machine, or not TCP */
};

/* Get the addresses of a client's connected socket. */
void dmonitor_socket_ends(int descriptor, struct dmonitor_ends *ends);

/* Whether the addresses in a ${hello} are those of the accepted socket ${descriptor}. */
bool dmonitor_socket_matches(int descriptor, const struct dmonitor_request *hello);

/* Name the other end of ${descriptor} for operators: HOST:PORT, pid:NUMBER over ipc, or "". */
void dmonitor_socket_peer_name(int descriptor, char name[DMONITOR_PEER_NAME_BYTES]);

#endif
