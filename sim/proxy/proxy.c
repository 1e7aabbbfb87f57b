/* proxy.c: the proxy as its parent sees it: sockets, a fork, orders. */
#include "proxy.h"

#include <errno.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "monitor/base/child.h"
#include "sim/process/interrupt.h"
#include "proxy_meter.h"
#include "proxy_probe.h"
#include "proxy_relay.h"

struct proxy {
	pid_t pid; /* 0 or -1: not forked */
	int orders_fd;
	size_t links;
	struct proxy_delay delay;
	struct proxy_server servers[PROXY_SERVERS_MAX], echo;
	size_t server_count;
	int echo_fd;                      /* where the probes' link leads */
	uint16_t probe_port;              /* where it begins */
	struct proxy_listener *listeners; /* open until the fork */
	size_t listener_count;
	char **endpoints;
	struct shared {
		struct proxy_counts counts;
		_Atomic uint64_t last_grant;
		struct proxy_meter meters[]; /* by link, including that of the probes */
	} * shared;
	size_t shared_bytes;
};

static int add_listener(struct proxy *proxy, size_t link, const struct proxy_server *server,
                        uint16_t *port)
{
	struct proxy_listener *listener = &proxy->listeners[proxy->listener_count];
	const int error = proxy_address_listen(&listener->fd, port);

	listener->link = link;
	listener->server = server;
	proxy->listener_count += error == 0;
	return error;
}

static int open_link(struct proxy *proxy, size_t link)
{
	size_t length;
	FILE *out = open_memstream(&proxy->endpoints[link], &length);
	int error = 0;

	if (out == NULL)
		return ENOMEM;
	proxy->shared->meters[link].link = (uint32_t)link;
	proxy->shared->meters[link].last_grant = &proxy->shared->last_grant;
	for (size_t i = 0; error == 0 && i < proxy->server_count; i++) {
		const struct proxy_server *server = &proxy->servers[i];
		uint16_t port = 0;

		error = add_listener(proxy, link, server, &port);
		fprintf(out, "%s%s%s:%u%s", i > 0 ? "," : "", server->before, server->proxy_host,
		        port, server->after);
	}
	return fclose(out) == 0 ? error : ENOMEM;
}

static int open_links(struct proxy *proxy)
{
	uint16_t echo_port;
	int error = proxy_address_listen(&proxy->echo_fd, &echo_port);

	if (error != 0)
		return error;
	proxy->echo.addresses[proxy->echo.address_count++] = proxy_address_local(echo_port);
	error = add_listener(proxy, proxy->links, &proxy->echo, &proxy->probe_port);
	for (size_t i = 0; error == 0 && i < proxy->links; i++)
		error = open_link(proxy, i);
	return error;
}

/* The child's listeners are not the parent's. */
static void close_listeners(struct proxy *proxy)
{
	while (proxy->listener_count > 0)
		close(proxy->listeners[--proxy->listener_count].fd);
}

/* A short time slice lets the proxy preempt a busy process as soon as data is due, without a larger
 * share of the CPU and without privileges. Linux before 6.12 ignores the request. */
static void ask_for_short_slice(void)
{
	struct { /* struct sched_attr, which older C libraries lack */
		uint32_t size, policy;
		uint64_t flags;
		int32_t nice;
		uint32_t priority;
		uint64_t runtime_ns, deadline_ns, period_ns;
	} wish = { .size = sizeof(wish),
		   .policy = SCHED_OTHER,
		   .nice = getpriority(PRIO_PROCESS, 0),
		   .runtime_ns = 100000 };

	if (sched_getscheduler(0) == SCHED_OTHER)
		syscall(SYS_sched_setattr, 0, &wish, 0);
}

static int fork_relay(struct proxy *proxy, uint64_t seed)
{
	int ends[2], error = 0;

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0)
		return errno;
	fflush(NULL);
	if ((proxy->pid = child_fork(SIGKILL)) == 0) {
		const struct proxy_plan plan = { .listeners = proxy->listeners,
			                         .listener_count = proxy->listener_count,
			                         .links = proxy->links,
			                         .seed = seed,
			                         .delay = proxy->delay,
			                         .orders_fd = ends[1],
			                         .meters = proxy->shared->meters,
			                         .counts = &proxy->shared->counts };

		prctl(PR_SET_NAME, "proxy");
		ask_for_short_slice();
		interrupt_leave_to_parent();
		close(ends[0]);
		_exit(proxy->shared->counts.error = proxy_relay(&plan));
	}
	if (proxy->pid == -1)
		error = errno;
	close(ends[1]);
	proxy->orders_fd = ends[0];
	return error;
}

/* A worker costs the proxy three file descriptors or more, so it gets as many as are allowed. */
static int launch(struct proxy *proxy, uint64_t seed)
{
	struct rlimit limit;
	int error;

	proxy->listeners =
	    calloc(proxy->links * proxy->server_count + 1, sizeof(*proxy->listeners));
	proxy->endpoints = calloc(proxy->links + 1, sizeof(*proxy->endpoints));
	proxy->shared_bytes =
	    sizeof(struct shared) + (proxy->links + 1) * sizeof(struct proxy_meter);
	proxy->shared = mmap(NULL, proxy->shared_bytes, PROT_READ | PROT_WRITE,
	                     MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (proxy->listeners == NULL || proxy->endpoints == NULL || proxy->shared == MAP_FAILED)
		return ENOMEM;
	if (getrlimit(RLIMIT_NOFILE, &limit) != 0)
		return errno;
	setrlimit(RLIMIT_NOFILE, &(struct rlimit){ limit.rlim_max, limit.rlim_max });
	if ((error = open_links(proxy)) == 0)
		error = fork_relay(proxy, seed);
	close_listeners(proxy);
	setrlimit(RLIMIT_NOFILE, &limit);
	return error;
}

int proxy_start(const char *server, size_t links, uint64_t seed, struct proxy_delay delay,
                struct proxy **result, char *text, size_t room_bytes)
{
	struct proxy *proxy = calloc(1, sizeof(*proxy));
	const char *wrong;
	int error;

	if (proxy == NULL) {
		snprintf(text, room_bytes, "cannot start the proxy: out of memory");
		return ENOMEM;
	}
	proxy->orders_fd = proxy->echo_fd = -1;
	proxy->links = links;
	proxy->delay = delay;
	wrong = proxy_address_read(server, proxy->servers, &proxy->server_count);
	error = wrong != NULL ? EINVAL : launch(proxy, seed);
	if (error == 0) {
		*result = proxy;
		return 0;
	}
	if (wrong != NULL)
		snprintf(text, room_bytes, "the proxy cannot forward to %s: %s", server, wrong);
	else
		snprintf(text, room_bytes, "cannot start the proxy: %s", strerror(error));
	proxy_stop(&proxy);
	return error;
}

int proxy_measure(struct proxy *proxy, int64_t *rtt_ns)
{
	const int error = proxy_probe(proxy->probe_port, proxy->echo_fd, &proxy->delay, rtt_ns);

	proxy->shared->counts.server_rtt_ns = 0; /* the probes did not go to the server */
	return error;
}

const char *proxy_endpoint(const struct proxy *proxy, size_t link)
{
	return proxy->endpoints[link];
}

int proxy_order(struct proxy *proxy, enum proxy_order order, size_t link, int64_t length_ns)
{
	struct proxy_command command;
	ssize_t length;
	char obeyed;

	if (link >= proxy->links && link != PROXY_ALL)
		return EINVAL;
	memset(&command, 0, sizeof(command)); /* its padding is sent too */
	command.order = order;
	command.link = link;
	command.length_ns = length_ns;
	if (send(proxy->orders_fd, &command, sizeof(command), MSG_NOSIGNAL) != sizeof(command))
		return EPIPE;
	while ((length = recv(proxy->orders_fd, &obeyed, 1, 0)) == -1 && errno == EINTR)
		continue;
	return length == 1 ? 0 : EPIPE;
}

const volatile struct proxy_counts *proxy_counts(const struct proxy *proxy)
{
	return &proxy->shared->counts;
}

struct proxy_meter *proxy_meter(const struct proxy *proxy, size_t link)
{
	return proxy != NULL ? &proxy->shared->meters[link] : NULL;
}

void proxy_stop(struct proxy **address)
{
	struct proxy *proxy = *address;

	*address = NULL;
	if (proxy == NULL)
		return;
	if (proxy->pid > 0)
		child_stop(proxy->pid);
	if (proxy->orders_fd != -1)
		close(proxy->orders_fd);
	if (proxy->echo_fd != -1)
		close(proxy->echo_fd);
	if (proxy->shared != NULL && proxy->shared != MAP_FAILED)
		munmap(proxy->shared, proxy->shared_bytes);
	for (size_t i = 0; proxy->endpoints != NULL && i < proxy->links; i++)
		free(proxy->endpoints[i]);
	free(proxy->listeners);
	free(proxy->endpoints);
	free(proxy);
}
