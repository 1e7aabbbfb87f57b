/* proxy_connection.c: connects to the server for one client, and relays data in both directions. */
#include "proxy_connection.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <unistd.h>

#include "monitor/base/clock.h"

void proxy_connection_init(struct proxy_connection *connection, int client,
                           const struct proxy_server *server, struct proxy_network *network)
{
	*connection = (struct proxy_connection){ .fds = { client, -1 },
		                                 .server = server,
		                                 .connect_ns = proxy_network_due_ns(network) };
	proxy_address_no_delay(client);
	for (enum proxy_side side = 0; side < PROXY_SIDES; side++)
		proxy_flow_init(&connection->flows[side]);
}

void proxy_connection_fini(struct proxy_connection *connection)
{
	for (enum proxy_side side = 0; side < PROXY_SIDES; side++) {
		if (connection->fds[side] != -1)
			close(connection->fds[side]);
		proxy_flow_fini(&connection->flows[side]);
	}
}

static void note_failure(struct proxy_network *network, int error)
{
	if (network->counts->connect_error == 0)
		network->counts->connect_error = error;
}

/* Connect to the server's next address. If none is left, schedule an EOF for the client. */
static int begin_connecting(struct proxy_connection *connection, struct proxy_network *network)
{
	const struct proxy_server *server = connection->server;

	connection->connect_ns = INT64_MAX;
	while (connection->tried < server->address_count) {
		const struct proxy_address *address = &server->addresses[connection->tried++];
		const int family = address->socket.ss_family;
		/* A Unix domain socket cannot connect in the background. */
		const int flags = SOCK_CLOEXEC | (family == AF_UNIX ? 0 : SOCK_NONBLOCK);
		const int fd = socket(family, SOCK_STREAM | flags, 0);

		if (fd == -1 && errno == EAFNOSUPPORT)
			continue;
		if (fd == -1)
			return errno;
		proxy_address_no_delay(fd);
		if (connect(fd, (const struct sockaddr *)&address->socket, address->size_bytes) ==
		        0 ||
		    errno == EINPROGRESS) {
			connection->fds[PROXY_SERVER] = fd;
			connection->connecting = true;
			return 0;
		}
		note_failure(network, errno);
		close(fd);
	}
	connection->flows[PROXY_CLIENT].done = true;
	proxy_flow_end(&connection->flows[PROXY_SERVER], network);
	return 0;
}

/* Keep the lowest round-trip time to the server that the kernel measured in a TCP handshake. */
static void note_server_rtt(int fd, volatile struct proxy_counts *counts)
{
	struct tcp_info info;
	socklen_t length = sizeof(info);
	int64_t rtt_ns;

	if (getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &length) != 0)
		return;
	rtt_ns = info.tcpi_rtt * DMONITOR_NS_PER_US;
	if (counts->server_rtt_ns == 0 || rtt_ns < counts->server_rtt_ns)
		counts->server_rtt_ns = rtt_ns;
}

/* Handle the outcome of connect(2). After a failure, leave the next address to a later call, so
 * that the event loop notices the closed socket before its descriptor number is reused. */
static void end_connecting(struct proxy_connection *connection, struct proxy_network *network)
{
	int *fd = &connection->fds[PROXY_SERVER];
	int error = 0;
	socklen_t length = sizeof(error);

	connection->connecting = false;
	if (getsockopt(*fd, SOL_SOCKET, SO_ERROR, &error, &length) == 0 && error == 0) {
		note_server_rtt(*fd, network->counts);
		network->counts->connect_error = 0;
		return;
	}
	note_failure(network, error);
	close(*fd);
	*fd = -1;
	connection->connect_ns = network->now_ns;
}

static bool is_open(const struct proxy_connection *connection, enum proxy_side side)
{
	return connection->fds[side] != -1 && !(side == PROXY_SERVER && connection->connecting);
}

int proxy_connection_serve(struct proxy_connection *connection, enum proxy_side side,
                           uint32_t events, const struct proxy_fault *fault,
                           struct proxy_network *network)
{
	struct proxy_flow *flow = &connection->flows[side];
	int error = 0;

	if (connection->connect_ns <= network->now_ns)
		error = begin_connecting(connection, network);
	else if (side == PROXY_SERVER && connection->connecting && events != 0)
		end_connecting(connection, network);
	if (error == 0 && (events & ~(uint32_t)EPOLLOUT) != 0 && is_open(connection, side) &&
	    proxy_flow_reads(flow))
		error = proxy_flow_read(flow, connection->fds[side], fault, network);
	for (enum proxy_side to = 0; to < PROXY_SIDES; to++)
		if (is_open(connection, to))
			proxy_flow_send(&connection->flows[!to], connection->fds[to], network);
	return error;
}

uint32_t proxy_connection_events(const struct proxy_connection *connection, enum proxy_side side)
{
	if (!is_open(connection, side))
		return connection->connecting ? EPOLLOUT : 0;
	return (proxy_flow_reads(&connection->flows[side]) ? EPOLLIN : 0) |
	       (connection->flows[!side].blocked ? EPOLLOUT : 0);
}

int64_t proxy_connection_due_ns(const struct proxy_connection *connection)
{
	int64_t first_ns = connection->connect_ns;

	for (enum proxy_side to = 0; to < PROXY_SIDES; to++) {
		const int64_t due_ns = proxy_flow_due_ns(&connection->flows[!to]);

		if (is_open(connection, to) && due_ns < first_ns)
			first_ns = due_ns;
	}
	return first_ns;
}

bool proxy_connection_over(const struct proxy_connection *connection)
{
	const struct proxy_flow *up = &connection->flows[PROXY_CLIENT];
	const struct proxy_flow *down = &connection->flows[PROXY_SERVER];

	return (up->done && (down->done || up->broken)) || (down->done && down->broken);
}
