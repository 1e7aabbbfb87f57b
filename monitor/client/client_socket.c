/* client_socket.c: tracks the library's descriptors, so that a forked child can close them. */
#include "client_socket.h"

#include <errno.h>
#include <pthread.h>
#include <sys/socket.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

#include <utlist.h>

static struct {
	pthread_mutex_t lock; /* held during fork(), and to open or close a descriptor */
	struct dmonitor_socket *sockets;
} registry = { .lock = PTHREAD_MUTEX_INITIALIZER };

static void before_fork(void)
{
	pthread_mutex_lock(&registry.lock);
}

static void after_fork(void)
{
	pthread_mutex_unlock(&registry.lock);
}

/* Close the child's copies. Do not call shutdown(), which would end the parent's connections. */
static void in_child(void)
{
	const struct dmonitor_socket *socket;

	DL_FOREACH (registry.sockets, socket)
		close(socket->fd);
	registry.sockets = NULL;
	pthread_mutex_unlock(&registry.lock);
}

static void watch_forks(void)
{
	pthread_atfork(before_fork, after_fork, in_child);
}

static void begin(void)
{
	static pthread_once_t once = PTHREAD_ONCE_INIT;

	pthread_once(&once, watch_forks);
	pthread_mutex_lock(&registry.lock);
}

static int end(struct dmonitor_socket *made)
{
	const int result = made->fd < 0 ? errno : 0;

	if (result == 0)
		DL_APPEND(registry.sockets, made);
	pthread_mutex_unlock(&registry.lock);
	return result;
}

int dmonitor_socket_open(struct dmonitor_socket *made, int family)
{
	begin();
	made->fd = socket(family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	return end(made);
}

int dmonitor_socket_open_timer(struct dmonitor_socket *made)
{
	begin();
	made->fd = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC | TFD_NONBLOCK);
	return end(made);
}

void dmonitor_socket_autobind(int fd)
{
	const struct sockaddr unnamed = { .sa_family = AF_UNIX };

	(void)bind(fd, &unnamed, sizeof(unnamed.sa_family));
}

void dmonitor_socket_close(struct dmonitor_socket *socket)
{
	if (socket->fd < 0)
		return;
	shutdown(socket->fd, SHUT_RDWR);
	pthread_mutex_lock(&registry.lock);
	DL_DELETE(registry.sockets, socket);
	close(socket->fd);
	socket->fd = -1;
	pthread_mutex_unlock(&registry.lock);
}
