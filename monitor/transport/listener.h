/* listener.h: sockets that clients connect to. */
#ifndef DMONITOR_LISTENER_H
#define DMONITOR_LISTENER_H

#include <netinet/in.h>
#include <stdbool.h>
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
 * Listen at ${endpoint}; where, with the port that was chosen, is written to ${bound}. What a
 * client that is gone has left at an ipc path is removed, and nothing else.
 *
 * Errors   EINVAL      it is no endpoint; listener_error() says why
 *          EADDRINUSE  somebody listens there
 *          EEXIST      there is a file that is no socket
 *          others      those of socket(2), bind(2) and getaddrinfo(3)
 */
int listener_open(const char *endpoint, int *descriptor, char *bound, size_t room_bytes);

struct listener_address listener_address_of(int descriptor);

/* A socket that refuses connections at the TCP ${address} of a closed listener, and keeps the
 * kernel from assigning its port; or -1. */
int listener_reserve(const struct listener_address *address);

/* Listen at ${address} again. ${descriptor} is the result of listener_reserve(), and becomes the
 * listening socket, or -1 on an error. A socket file keeps its permissions. */
int listener_reopen(const struct listener_address *address, int *descriptor);

/* Whether the listening TCP socket ${descriptor} ${drops} connection attempts. */
void listener_drop_packets(int descriptor, bool drops);

/* Why ${endpoint} could not be listened at. */
const char *listener_error(const char *endpoint, int error);

/* Write the user and the group at the other end of an ipc connection to ${text}, as
 * dmonitor_keys_find() has them; "" for others. */
void listener_tell_user(int descriptor, char *text, size_t room_bytes);

/* Whether the other end of the connection ${descriptor} is on this machine. */
bool listener_is_local(int descriptor);

#endif
