/*
 * socket_address.h: a socket address as text, for the `address` field of HELLO. The client sends
 * its own address and the server compares it with the peer address that it sees. If the two are
 * equal, no proxy terminates the connection.
 */
#ifndef DMONITOR_SOCKET_ADDRESS_H
#define DMONITOR_SOCKET_ADDRESS_H

#include <stdbool.h>

#include "wire.h"

/* Sent by a client that does not know its address or wants the lease rule. It matches nothing. */
#define DMONITOR_NO_ADDRESS "none"

/* Write the address of this end of the connected socket ${descriptor}, or DMONITOR_NO_ADDRESS. */
void dmonitor_socket_address(int descriptor, char text[DMONITOR_NAME_BYTES + 1]);

/* Whether ${text} is the address of the other end of ${descriptor}. */
bool dmonitor_socket_peer_is(int descriptor, const char *text);

/* Name the other end of ${descriptor} for operators: HOST:PORT, pid:NUMBER over ipc, or "". */
enum { DMONITOR_PEER_NAME_BYTES = 56 };
void dmonitor_socket_peer_name(int descriptor, char name[DMONITOR_PEER_NAME_BYTES]);

#endif
