/* client_dial.c: see client_dial.h. */
#include "client_dial.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>

/* A port of this machine at which nobody listens may be the one that the socket itself got. */
static bool is_with_itself(int fd)
{
	struct sockaddr_storage near = { .ss_family = AF_UNSPEC }, far = { .ss_family = AF_UNSPEC };
	socklen_t near_bytes = sizeof(near), far_bytes = sizeof(far);

	return getsockname(fd, (struct sockaddr *)&near, &near_bytes) == 0 &&
	       getpeername(fd, (struct sockaddr *)&far, &far_bytes) == 0 &&
	       near.ss_family != AF_UNIX && near_bytes == far_bytes &&
	       memcmp(&near, &far, near_bytes) == 0;
}

/* Begin to connect to ${address}: 0; or why that cannot be, and could not be a moment later. */
static int connect_to(struct dmonitor_dial *dial, const struct addrinfo *address)
{
	static const int one = 1;
	int result = dmonitor_socket_open(&dial->socket, address->ai_family);

	dial->state = DMONITOR_FAILED;
	if (result != 0)
		return result;
	if (address->ai_family != AF_UNIX) {
		setsockopt(dial->socket.fd, IPPROTO_TCP, TCP_NODELAY, &one, sizeof(one));
		setsockopt(dial->socket.fd, SOL_SOCKET, SO_KEEPALIVE, &one, sizeof(one));
	} else {
		dmonitor_socket_autobind(dial->socket.fd);
	}
	if (connect(dial->socket.fd, address->ai_addr, address->ai_addrlen) == 0) {
		dial->state = DMONITOR_CONNECTED;
		return 0;
	}
	result = errno;
	if (result == EINPROGRESS) {
		dial->state = DMONITOR_CONNECTS;
		return 0;
	}
	dmonitor_socket_close(&dial->socket);
	dmonitor_address_blame(dial->where, result);
	return result == EACCES || result == EPERM ? result : 0;
}

int dmonitor_dial_begin(struct dmonitor_dial *dial, struct dmonitor_address *where)
{
	const int result = dmonitor_address_seek(where);
	const struct addrinfo *address = dmonitor_address_found(where);

	*dial =
	    (struct dmonitor_dial){ .state = DMONITOR_LOOKS_UP, .where = where, .socket.fd = -1 };
	return result == 0 && address != NULL ? connect_to(dial, address) : result;
}

int dmonitor_dial_fd(const struct dmonitor_dial *dial, short *events)
{
	*events = dial->state == DMONITOR_LOOKS_UP ? POLLIN : POLLOUT;
	return dial->state == DMONITOR_LOOKS_UP ? dmonitor_address_fd(dial->where)
	                                        : dial->socket.fd;
}

void dmonitor_dial_go_on(struct dmonitor_dial *dial)
{
	int error = 0;
	socklen_t size_bytes = sizeof(error);

	if (dial->state == DMONITOR_LOOKS_UP) {
		const struct addrinfo *address = dmonitor_address_found(dial->where);

		if (address == NULL || connect_to(dial, address) != 0)
			dial->state = DMONITOR_FAILED;
		return;
	}
	getsockopt(dial->socket.fd, SOL_SOCKET, SO_ERROR, &error, &size_bytes);
	if (error == 0 && is_with_itself(dial->socket.fd))
		error = ECONNREFUSED;
	dial->state = error == 0 ? DMONITOR_CONNECTED : DMONITOR_FAILED;
	if (error == 0)
		return;
	dmonitor_address_blame(dial->where, error);
	dmonitor_socket_close(&dial->socket);
}
