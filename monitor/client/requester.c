/* requester.c: see requester.h. */
#include "requester.h"

#include <errno.h>
#include <linux/tcp.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "monitor/base/clock.h"
#include "monitor/base/sentence.h"
#include "monitor/wire/endpoint.h"
#include "zeromq_socket.h"

static void set_option(struct requester *requester, int option, int value)
{
	zmq_setsockopt(requester->socket, option, &value, sizeof(value));
}

static int set_keys(struct requester *requester, const char *path)
{
	struct keys keys;

	if (path == NULL) {
		sentence(requester->fault, sizeof(requester->fault),
		         "%s needs a key file; append ?keys=FILE or set DMONITOR_KEYS",
		         requester->endpoints);
		return ENOKEY;
	}
	if (dmonitor_keys_read(path, &keys, requester->fault) != 0)
		return ENOKEY;
	dmonitor_zeromq_set_keys(requester->socket, &keys);
	dmonitor_keys_fini(&keys);
	return 0;
}

static int connect_to(struct requester *requester, char *address)
{
	const char *over_zeromq = endpoint_over_zeromq(address);
	const char *path = dmonitor_keys_of(address, requester->endpoints);

	if (endpoint_is_encrypted(address) && set_keys(requester, path) != 0)
		return ENOKEY;
	const int error = dmonitor_zeromq_connect_all(requester->socket,
	                                              over_zeromq != NULL ? over_zeromq : address);
	if (error == 0)
		return 0;
	if (strncmp(address, "tcp://", 6) == 0 && strstr(address, "?keys="))
		return sentence(requester->fault, sizeof(requester->fault),
		                "?keys= requires an encrypted endpoint; use curve+%s", address);
	return sentence(requester->fault, sizeof(requester->fault),
	                "invalid endpoint \"%s\": %s; expected, for example, tcp://HOST:5555",
	                address, zmq_strerror(error));
}

/* Have libzmq report the descriptor of each connection. The requests also work without that. */
static void open_events(struct requester *requester)
{
	char endpoint[64];

	/* libzmq releases the previous name asynchronously. */
	snprintf(endpoint, sizeof(endpoint), "inproc://events-%lld",
	         (long long)dmonitor_clock_now_ns());
	requester->connected = 0;
	requester->events = zmq_socket(requester->context, ZMQ_PAIR);
	if (requester->events == NULL)
		return;
	/* Without a limit, libzmq's thread never waits for an event to be read. */
	zmq_setsockopt(requester->events, ZMQ_RCVHWM, &(int){ 0 }, sizeof(int));
	if (zmq_connect(requester->events, endpoint) == 0)
		zmq_socket_monitor(requester->socket, endpoint, ZMQ_EVENT_CONNECTED);
}

static int open_socket(struct requester *requester)
{
	if (requester->context == NULL && (requester->context = zmq_ctx_new()) == NULL)
		return ENOMEM;
	if ((requester->socket = zmq_socket(requester->context, ZMQ_REQ)) == NULL)
		return ENOMEM;
	set_option(requester, ZMQ_LINGER, 0);
	open_events(requester);
	if (requester->reconnect_ms > 0)
		set_option(requester, ZMQ_RECONNECT_IVL, requester->reconnect_ms);

	char *list = strdup(requester->endpoints), *rest = list, *address;
	int error = list == NULL ? ENOMEM : 0;
	while (error == 0 && (address = endpoint_cut(&rest)) != NULL)
		error = connect_to(requester, address);
	free(list);
	return error;
}

static void close_socket(struct requester *requester)
{
	if (requester->socket != NULL) {
		zmq_socket_monitor(requester->socket, NULL, 0);
		zmq_close(requester->socket);
	}
	if (requester->events != NULL)
		zmq_close(requester->events);
	requester->socket = requester->events = NULL;
}

/* When data last arrived on any connection, not counting handshakes; 0: unknown. libzmq hides an
 * incomplete message, so this asks the kernel. */
static int64_t last_data_ns(struct requester *requester)
{
	enum { HANDSHAKE_BYTES = 1024 };
	const size_t room = sizeof(requester->connections) / sizeof(requester->connections[0]);
	unsigned char event[sizeof(uint16_t) + sizeof(int)];
	int64_t last_ns = 0;

	while (requester->events != NULL &&
	       zmq_recv(requester->events, event, sizeof(event), ZMQ_DONTWAIT) >= 0) {
		zmq_recv(requester->events, NULL, 0, ZMQ_DONTWAIT); /* the endpoint */
		memcpy(&requester->connections[requester->connected++ % room],
		       event + sizeof(uint16_t), sizeof(int));
	}
	for (size_t i = 0; i < MIN(requester->connected, room); i++) {
		struct tcp_info info = { 0 };

		getsockopt(requester->connections[i], IPPROTO_TCP, TCP_INFO, &info,
		           &(socklen_t){ sizeof(info) });
		const int64_t at_ns =
		    dmonitor_clock_now_ns() - info.tcpi_last_data_recv * DMONITOR_NS_PER_MS;

		if (info.tcpi_bytes_received > HANDSHAKE_BYTES && at_ns > last_ns)
			last_ns = at_ns;
	}
	return last_ns;
}

static int exchange(struct requester *requester, const char *request, int64_t due_ns,
                    zmq_msg_t *reply)
{
	const int64_t span_ns = due_ns - dmonitor_clock_now_ns();

	set_option(requester, ZMQ_SNDTIMEO, dmonitor_clock_milliseconds_to(due_ns));
	if (zmq_send(requester->socket, request, strlen(request), 0) < 0)
		return ETIMEDOUT;
	do {
		set_option(requester, ZMQ_RCVTIMEO, dmonitor_clock_milliseconds_to(due_ns));
		if (zmq_msg_recv(reply, requester->socket, 0) >= 0)
			return 0;
		const int64_t data_ns = zmq_errno() == EAGAIN ? last_data_ns(requester) : 0;

		due_ns = data_ns == 0 ? 0 : data_ns + span_ns;
	} while (due_ns > dmonitor_clock_now_ns());
	return ETIMEDOUT;
}

int requester_ask(struct requester *requester, const char *request, int64_t due_ns,
                  zmq_msg_t *reply)
{
	int error = requester->socket == NULL ? open_socket(requester) : 0;

	if (error == 0)
		error = exchange(requester, request, due_ns, reply);
	/* A REQ socket cannot send again after a lost reply. */
	if (error != 0)
		close_socket(requester);
	return error;
}

void requester_close(struct requester *requester)
{
	close_socket(requester);
	if (requester->context != NULL)
		zmq_ctx_term(requester->context);
	requester->context = NULL;
}
