/* client_socket.h: sockets and timers that a child closes after fork(). While a child has a copy of
 * a socket, the server cannot detect that the parent has exited. */
#ifndef DMONITOR_CLIENT_SOCKET_H
#define DMONITOR_CLIENT_SOCKET_H

struct dmonitor_socket {
	struct dmonitor_socket *prev, *next; /* the list of this process's descriptors */
	int fd;                              /* -1 if closed */
};

/* Open a non-blocking stream socket. Return 0 or an errno value. */
int dmonitor_socket_open(struct dmonitor_socket *socket, int family);

/* Open a non-blocking timerfd. Return 0 or an errno value. */
int dmonitor_socket_open_timer(struct dmonitor_socket *timer);

/* Give the Unix socket ${fd} a kernel-chosen address. HELLO reports it, which shows the server that
 * no proxy is in between, so that a close means a crash. If this fails, the server releases a
 * crashed client's monitors only when its lease expires. */
void dmonitor_socket_autobind(int fd);

/* Close ${socket} if it is open. The peer sees the close even if another thread is polling it. */
void dmonitor_socket_close(struct dmonitor_socket *socket);

#endif
