/* listener.h: sockets that clients connect to. */
#ifndef DMONITOR_LISTENER_H
#define DMONITOR_LISTENER_H

#include <netinet/in.h>
#include <stddef.h>
#include <sys/socket.h>
#include <sys/un.h>

struct listener_address {
	union {
		struct sockaddr any;
		struct sockaddr_in v4;
		struct sockaddr_in6 v6;
		struct sockaddr_un path;
		struct sockaddr_storage storage;
	};
	socklen_t size_bytes;
};

/**
 * listener_open(endpoint, descriptor, bound, room_bytes):
 * Listen at ${endpoint}, and write it to ${bound} with the actual address and port. A stale socket
 * file at an ipc path is removed.
 *
 * Errors   EINVAL      the endpoint is invalid; listener_error() explains why
 *          EADDRINUSE  another socket listens there
 *          EEXIST      the path exists and is not a socket
 *          others      those of socket(2), bind(2) and getaddrinfo(3)
 */
int listener_open(const char *endpoint, int *descriptor, char *bound, size_t room_bytes);

struct listener_address listener_address_of(int descriptor);

/* Reserve the TCP port of a closed listener: return a socket that is bound to ${address} but
 * refuses connections, or -1. */
int listener_reserve(const struct listener_address *address);

/* Listen at ${address} again. ${descriptor} is the result of listener_reserve(), and becomes the
 * listening socket, or -1 on an error. A socket file keeps its permissions. */
int listener_reopen(const struct listener_address *address, int *descriptor);

/* Start or stop dropping connection attempts at the listening TCP socket ${descriptor}. */
void listener_drop_packets(int descriptor, bool drops);

const char *listener_error(const char *endpoint, int error);

/* Write "user:NUMBER group:NUMBER" for the peer of an ipc connection, or "" for a TCP peer. */
void listener_peer_user(int descriptor, char *text, size_t room_bytes);

#endif
