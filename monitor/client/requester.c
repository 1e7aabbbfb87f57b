/* requester.c: sends requests that need no session, over libzmq or TLS. */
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
#include "client_address.h"
#include "client_link.h"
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

/* Start a socket monitor to learn the descriptor of each connection. Failure is not fatal. */
static void open_events(struct requester *requester)
{
	char endpoint[64];

	/* Use a new inproc name each time: libzmq may not have released the previous one yet. */
	snprintf(endpoint, sizeof(endpoint), "inproc://events-%lld",
	         (long long)dmonitor_clock_now_ns());
	requester->connected = 0;
	requester->events = zmq_socket(requester->context, ZMQ_PAIR);
	if (requester->events == NULL)
		return;
	/* Make the event queue unlimited, so that unread events never block libzmq's thread. */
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
	dmonitor_link_close(&requester->link);
	dmonitor_address_close(&requester->where);
	dmonitor_bytes_forget(&requester->frames);
	if (requester->socket != NULL) {
		zmq_socket_monitor(requester->socket, NULL, 0);
		zmq_close(requester->socket);
	}
	if (requester->events != NULL)
		zmq_close(requester->events);
	requester->socket = requester->events = NULL;
}

/* When data last arrived at ${descriptor}, not counting a ZMTP handshake; 0: unknown. */
static int64_t arrival_ns(int descriptor)
{
	enum { HANDSHAKE_BYTES = 1024 };
	struct tcp_info info = { 0 };

	getsockopt(descriptor, IPPROTO_TCP, TCP_INFO, &info, &(socklen_t){ sizeof(info) });
	return info.tcpi_bytes_received > HANDSHAKE_BYTES
	           ? dmonitor_clock_now_ns() - info.tcpi_last_data_recv * DMONITOR_NS_PER_MS
	           : 0;
}

/* When data last arrived on any connection. Ask the kernel, as libzmq hides partial messages. */
static int64_t last_data_ns(struct requester *requester)
{
	const size_t room = sizeof(requester->connections) / sizeof(requester->connections[0]);
	unsigned char event[sizeof(uint16_t) + sizeof(int)];
	int64_t last_ns = 0;

	while (requester->events != NULL &&
	       zmq_recv(requester->events, event, sizeof(event), ZMQ_DONTWAIT) >= 0) {
		zmq_recv(requester->events, NULL, 0,
		         ZMQ_DONTWAIT); /* skip the event's second frame */
		memcpy(&requester->connections[requester->connected++ % room],
		       event + sizeof(uint16_t), sizeof(int));
	}
	for (size_t i = 0; i < MIN(requester->connected, room); i++) {
		const int64_t at_ns = arrival_ns(requester->connections[i]);

		last_ns = MAX(last_ns, at_ns);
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

/* ----- With TLS, which libzmq lacks ----- */

static bool try_address(struct requester *requester, int64_t due_ns)
{
	struct dmonitor_reply unused;

	if (dmonitor_link_open(requester->where, DMONITOR_NO_SPIN, &requester->link) != 0)
		return false;
	requester->link->raw = &requester->frames;
	requester->link->offered = true; /* skip our offer to accept fragmented replies */
	while (!dmonitor_link_is_open(requester->link)) {
		const int result = dmonitor_link_receive(requester->link, due_ns, NULL, &unused);

		if ((result != EAGAIN && result != EINTR) || dmonitor_clock_now_ns() >= due_ns) {
			dmonitor_link_close(&requester->link);
			return false;
		}
	}
	return true;
}

/* If authentication has failed at any endpoint, store the cause. Return ${result}. */
static int explain(struct requester *requester, int result)
{
	const char *endpoint = requester->endpoints;
	const char *cause = dmonitor_address_key_fault(requester->where, &endpoint);

	if (cause != NULL)
		sentence(requester->fault, sizeof(requester->fault),
		         "authentication failed at %s: %s", endpoint, cause);
	return result;
}

/* Wait between two passes over the endpoints. Wait longer after a certificate error: repeated
 * handshakes would keep that server too busy to show its certificate to other clients. */
static void pause_until_next_pass(const struct requester *requester, int64_t due_ns)
{
	const int64_t pause_ms =
	    dmonitor_address_tls_fault(requester->where, NULL) != NULL ? 250 : 20;
	const int64_t end_ns = dmonitor_clock_now_ns() + pause_ms * DMONITOR_NS_PER_MS;

	dmonitor_clock_sleep_until(MIN(due_ns, end_ns));
}

static int open_link(struct requester *requester, int64_t due_ns)
{
	int64_t timeout_ns = 250 * DMONITOR_NS_PER_MS;
	const int result =
	    dmonitor_address_open(requester->endpoints, &requester->where, requester->fault);

	if (result == EINVAL && requester->fault[0] == '\0')
		sentence(requester->fault, sizeof(requester->fault),
		         "invalid endpoint \"%s\": expected, for example, tls+tcp://HOST:5555",
		         requester->endpoints);
	if (result != 0)
		return result == EACCES ? ENOKEY : result;
	for (unsigned attempts = 1;; attempts++) {
		const int64_t end_ns = dmonitor_clock_now_ns() + timeout_ns;

		if (try_address(requester, MIN(due_ns, end_ns)))
			return 0;
		if (dmonitor_address_refuses(requester->where))
			return explain(requester, ENOKEY);
		if (dmonitor_clock_now_ns() >= due_ns)
			return explain(requester, ETIMEDOUT);
		if (dmonitor_clock_now_ns() >= end_ns)
			timeout_ns *= 2;
		else if (attempts % dmonitor_address_count(requester->where) == 0)
			pause_until_next_pass(requester, due_ns);
		dmonitor_address_advance(&requester->where);
	}
}

static int exchange_over_link(struct requester *requester, const char *request, int64_t due_ns,
                              zmq_msg_t *reply)
{
	const int64_t span_ns = due_ns - dmonitor_clock_now_ns();
	struct dmonitor_reply unused;
	int result;

	if (requester->link != NULL && dmonitor_link_has_ended(requester->link))
		close_socket(requester);
	if (requester->link == NULL && (result = open_link(requester, due_ns)) != 0)
		return result;
	dmonitor_bytes_forget(&requester->frames);
	if (dmonitor_link_send(requester->link, request, NULL) != 0)
		return ETIMEDOUT;
	for (;;) {
		short events;

		result = dmonitor_link_receive(requester->link, due_ns, NULL, &unused);
		if (result != EAGAIN && result != EINTR)
			break;
		const int64_t data_ns =
		    arrival_ns(requester->link->way->event_fd(requester->link, &events));

		due_ns = MAX(due_ns, data_ns + span_ns);
		if (dmonitor_clock_now_ns() >= due_ns)
			break;
	}
	if (result != 0)
		return result == ENOMEM ? ENOMEM : ETIMEDOUT;
	return requester_next(requester, reply);
}

/* ----- With either transport ----- */

int requester_next(struct requester *requester, zmq_msg_t *frame)
{
	struct dmonitor_bytes *frames = &requester->frames;
	size_t size_bytes;

	if (requester->link == NULL)
		return !zmq_msg_more(frame)                            ? ENOENT
		       : zmq_msg_recv(frame, requester->socket, 0) < 0 ? ETIMEDOUT
		                                                       : 0;
	if (dmonitor_bytes_size(frames) == 0)
		return ENOENT;
	memcpy(&size_bytes, frames->bytes + frames->at, sizeof(size_bytes));
	zmq_msg_close(frame);
	if (zmq_msg_init_size(frame, size_bytes) != 0) {
		zmq_msg_init(frame);
		return ENOMEM;
	}
	memcpy(zmq_msg_data(frame), frames->bytes + frames->at + sizeof(size_bytes), size_bytes);
	frames->at += sizeof(size_bytes) + size_bytes;
	return 0;
}

int requester_ask(struct requester *requester, const char *request, int64_t due_ns,
                  zmq_msg_t *reply)
{
	int error;

	requester->fault[0] = '\0';
	if (strstr(requester->endpoints, "tls+tcp://") != NULL)
		error = exchange_over_link(requester, request, due_ns, reply);
	else if ((error = requester->socket == NULL ? open_socket(requester) : 0) == 0)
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
