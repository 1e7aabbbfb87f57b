/*
 * client_socket.h: sockets and timers that are this process's alone. A child that fork() makes gets
 * copies of all descriptors, and while it lived the server would not see its parent's end: so it
 * closes these.
 */
#ifndef DMONITOR_CLIENT_SOCKET_H
#define DMONITOR_CLIENT_SOCKET_H

struct dmonitor_socket {
	struct dmonitor_socket *prev, *next; /* of this process */
	int fd;                              /* -1: there is none */
};

/* One for a stream that never blocks: 0, or why there is none. */
int dmonitor_socket_open(struct dmonitor_socket *socket, int family);

/* A timer, as timerfd_create(2) makes it: the same. */
int dmonitor_socket_open_timer(struct dmonitor_socket *timer);

/* Give the Unix socket ${fd} an address for HELLO. If that fails, the server waits for the lease
 * after a crash. */
void dmonitor_socket_autobind(int fd);

/* It may have been closed, or never opened. The other end is told even while a thread of ours still
 * polls it. */
void dmonitor_socket_close(struct dmonitor_socket *socket);

#endif
